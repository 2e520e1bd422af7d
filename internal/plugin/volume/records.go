package volume

import (
	"encoding/json"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/pvc"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// decodeVolume returns the volume of encodeVolume without a cluster, or nil for any other text.
func decodeVolume(text string) *replica {
	pv := &corev1.PersistentVolume{}
	if json.Unmarshal([]byte(text), pv) != nil {
		return nil
	}
	l, err := locate(pv)
	if err != nil {
		return nil
	}
	pv.ResourceVersion = ""
	return &replica{Volume: pvc.Volume{PV: pv, Claim: pvc.FormerClaim(pv)}, location: l}
}

// forcedFailover is the value of ForcedFailoverAnnotation.
type forcedFailover struct {
	At time.Time `json:"at"`
	// ImageID and Snapshot identify the complete copy that was promoted, and Data is its time.
	ImageID  string       `json:"imageID"`
	Snapshot uint64       `json:"snapshot"`
	Data     rbd.DataTime `json:"data"`
	// PeerDemoted is when this cluster began to copy the demotion of the peer's image. It is zero if that image was
	// still primary, and after a resync has replaced it.
	PeerDemoted time.Time `json:"peerDemoted,omitzero"`
}

// lastForcedFailover returns the record for the current image, or nil. A resync replaces the image.
func (c *replica) lastForcedFailover() *forcedFailover {
	var record forcedFailover
	err := json.Unmarshal([]byte(c.PV.Annotations[v1alpha1.ForcedFailoverAnnotation]), &record)
	if err != nil || record.ImageID != c.image.ID {
		return nil
	}
	return &record
}

// hasOverruled returns whether a forced failover has promoted this image after the other one was demoted, and no resync
// has replaced that one since. Ceph takes this for a planned failover, so it can let the other image follow and call
// it a complete copy. But that image can have late writes, or data that never arrived here.
func (c *replica) hasOverruled(other *replica) bool {
	record := c.lastForcedFailover()
	if record == nil || !record.hasPromoted(c.image) || !other.image.Exists() {
		return false
	}
	return rbd.ParseTime(other.image.Created).Before(record.PeerDemoted)
}

// hasPromoted returns false if the forced failover was given up after it had written the record.
func (f forcedFailover) hasPromoted(i rbd.Image) bool {
	return slices.ContainsFunc(i.Snapshots, func(s rbd.Snapshot) bool { return s.IsOwn() && s.ID > f.Snapshot })
}

// discardedImage is the value of DiscardedImageAnnotation.
type discardedImage struct {
	ImageID string `json:"imageID"`
	// Snapshot was the newest one of the image.
	Snapshot uint64 `json:"snapshot"`
}

// isDiscarded returns whether a resync has discarded the image, and it hasn't received a copy since.
func (c *replica) isDiscarded() bool {
	var record discardedImage
	err := json.Unmarshal([]byte(c.PV.Annotations[v1alpha1.DiscardedImageAnnotation]), &record)
	isNewer := func(s rbd.Snapshot) bool { return s.IsCompleteCopy() && s.ID > record.Snapshot }
	return err == nil && record.ImageID == c.image.ID && !slices.ContainsFunc(c.image.Snapshots, isNewer)
}

// encode returns the JSON of a record. None has a type that can fail.
func encode(record any) string {
	text, _ := json.Marshal(record)
	return string(text)
}
