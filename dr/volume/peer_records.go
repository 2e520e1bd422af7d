package volume

import (
	"context"
	"encoding/json"
	"maps"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbdmirror"
)

// The clusters tell each other about their volumes through records in the omaps of two RADOS objects, RecordsObject and
// PeerRecordsObject. Each value is JSON. Code that reads a record has to assume that it may be wrong or malicious.

// The keys of the records.
const (
	// VolumeKeyPrefix, followed by the name of an image, is the key of an ImageRecord.
	VolumeKeyPrefix = "volume/"
	// claimKeyPrefix, followed by NAMESPACE/NAME of a PVC, is the key of a claimRecord.
	claimKeyPrefix = "claim/"
	// AgentKey is the key of the AgentRecord.
	AgentKey = "agent"
)

// Records are the entries of one omap.
type Records map[string]string

// AgentRecord shows that a cluster has an agent for the pool.
type AgentRecord struct {
	// Time changes with each round, which shows that the agent is alive.
	Time time.Time `json:"time"`
	// MirrorRestarted is when an rbd-mirror of that cluster last started or was killed.
	MirrorRestarted time.Time `json:"mirrorRestarted,omitzero"`
	// MirrorState is what the pods of that rbd-mirror show, which the other agent can't see for itself.
	MirrorState rbdmirror.State `json:"mirrorState,omitempty"`
}

// ImageRecord is what a cluster knows about one of its mirrored images.
type ImageRecord struct {
	GlobalID string `json:"globalID"`

	// PV is the result of pvc.Volume.Encode. It and the next two fields are only set where the image is primary.
	PV       json.RawMessage `json:"pv,omitempty"`
	Released *pvc.Release    `json:"released,omitempty"`
	// ForcedFailover is the value of ForcedFailoverAnnotation.
	ForcedFailover string `json:"forcedFailover,omitempty"`

	// HasStandby is true if a pod could use the copy after a failover. Otherwise, Problem can say why not.
	HasStandby bool   `json:"hasStandby,omitempty"`
	Problem    string `json:"problem,omitempty"`
	// PointsProblem says why the copy doesn't get the recovery points that its Namespace asks for.
	PointsProblem string `json:"pointsProblem,omitempty"`
}

// QuoteAgent makes a message from an agent's record safe to show, and limits its length.
func QuoteAgent(message string) string {
	const maxBytes = 700
	return reason.Foreign(reason.Shorten(message, maxBytes))
}

// claimRecord stands for a PVC that has no copy.
type claimRecord struct {
	Labels map[string]string `json:"labels,omitempty"`
}

// Volume returns the record for an image with this name and global ID, or the zero record.
func (r Records) Volume(image, globalID string) ImageRecord {
	var record ImageRecord
	if json.Unmarshal([]byte(r[VolumeKeyPrefix+image]), &record) != nil || record.GlobalID != globalID {
		return ImageRecord{}
	}
	return record
}

// Agent returns the heartbeat of the agent that has written the records, or the zero record if there is none.
func (r Records) Agent() AgentRecord {
	var record AgentRecord
	_ = json.Unmarshal([]byte(r[AgentKey]), &record)
	return record
}

// DecodePV returns the PersistentVolume of the image POOL/NAME, or nil if the record has none for that image.
func (r ImageRecord) DecodePV(spec string) *corev1.PersistentVolume {
	pv := DecodePV(string(r.PV), spec)
	if pv == nil {
		return nil
	}
	metav1.SetMetaDataAnnotation(&pv.ObjectMeta, v1alpha1.ForcedFailoverAnnotation, r.ForcedFailover)
	delete(pv.Annotations, v1alpha1.ReleasedAnnotation)
	if r.Released != nil {
		pv.Annotations[v1alpha1.ReleasedAnnotation] = r.Released.Annotation()
	}
	return pv
}

// AboutVolumes returns the records about images and PVCs.
func (r Records) AboutVolumes() Records {
	found := maps.Clone(r)
	maps.DeleteFunc(found, func(key, _ string) bool {
		return !strings.HasPrefix(key, VolumeKeyPrefix) && !strings.HasPrefix(key, claimKeyPrefix)
	})
	return found
}

// MissingClaims returns the PVCs that have no copy, with only their names and labels.
func (r Records) MissingClaims() []*corev1.PersistentVolumeClaim {
	var claims []*corev1.PersistentVolumeClaim
	for key, text := range r {
		path, isClaim := strings.CutPrefix(key, claimKeyPrefix)
		namespace, name, _ := strings.Cut(path, "/")
		isValid := len(validation.IsDNS1123Label(namespace))+len(validation.IsDNS1123Subdomain(name)) == 0
		var record claimRecord
		if isClaim && isValid && json.Unmarshal([]byte(text), &record) == nil {
			claims = append(claims, &corev1.PersistentVolumeClaim{
				ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, Labels: record.Labels},
			})
		}
	}
	return claims
}

// WithMissingClaims returns a copy of the records in which claims replace the PVCs that are listed as having no copy.
// It only replaces those of one namespace, unless namespace is empty.
func (r Records) WithMissingClaims(namespace string, claims []*corev1.PersistentVolumeClaim) Records {
	prefix := claimKeyPrefix
	if namespace != "" {
		prefix += namespace + "/"
	}
	changed := Records{}
	maps.Copy(changed, r)
	maps.DeleteFunc(changed, func(key, _ string) bool { return strings.HasPrefix(key, prefix) })
	for _, claim := range claims {
		changed[claimKeyPrefix+claim.Namespace+"/"+claim.Name] = pvc.Encode(claimRecord{claim.Labels})
	}
	return changed
}

// ReadRecords reads the omap of an object in the side's pool.
func ReadRecords(ctx context.Context, s *Side, object string) (Records, error) {
	found, err := s.Pool().WholeOmap(ctx, object)
	return found, s.Cluster.Unreadable("read "+object+" of pool "+s.PoolName, err)
}

// LearnedRecords returns the records that the side's cluster has last received from the other cluster. They are only
// read once for each pool.
func LearnedRecords(ctx context.Context, s *Side) (Records, error) {
	return Once(s, "learned records of "+s.PoolName,
		func() (Records, error) { return ReadRecords(ctx, s, v1alpha1.PeerRecordsObject) })
}

// maxRecordsWrite keeps one write well below the size that an OSD accepts.
const maxRecordsWrite = 4 << 20

// StoreRecords changes an omap in the side's pool from the stored records to the wanted ones. It doesn't change any
// volume, so it doesn't need the lock.
func StoreRecords(ctx context.Context, s *Side, object string, stored, wanted Records) error {
	changes := Records{}
	for key := range stored {
		changes[key] = ""
	}
	maps.Copy(changes, wanted)
	maps.DeleteFunc(changes, func(key, text string) bool { return stored[key] == text })
	for len(changes) > 0 {
		batch := map[string]string{}
		size := 0
		for key, text := range changes {
			batch[key] = text
			delete(changes, key)
			if size += len(text); size > maxRecordsWrite {
				break
			}
		}
		if err := s.Pool().SetOmap(ctx, object, batch); err != nil {
			return s.Cluster.Unreadable("write "+object+" of pool "+s.PoolName, err)
		}
	}
	return nil
}
