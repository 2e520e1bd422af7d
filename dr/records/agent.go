package records

import (
	"encoding/json"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/progress"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbdmirror"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Heartbeat shows that a cluster has a volume agent for the pool.
type Heartbeat struct {
	// Time changes with each round, which shows that the agent is alive.
	Time time.Time `json:"time"`
	// MirrorRestarted is when an rbd-mirror of that cluster last started or was killed.
	MirrorRestarted time.Time `json:"mirrorRestarted,omitzero"`
	// MirrorState is what the pods of that rbd-mirror show, which the other agent can't see for itself.
	MirrorState rbdmirror.State `json:"mirrorState,omitempty"`
	// GuardProblem says why the agent couldn't bring its StandbyClaims up to date in that round.
	GuardProblem string `json:"guardProblem,omitempty"`
	// PeerProblem says why the agent couldn't read the pool in the other cluster, without which it verifies nothing.
	PeerProblem string `json:"peerProblem,omitempty"`
	// PeerRead is when the agent last could read that pool, by its own clock. It is zero if that is unknown.
	PeerRead time.Time `json:"peerRead,omitzero"`
	// ImageFault is the result of rbd.Preflight.ImageFault for the agent's container.
	ImageFault string `json:"imageFault,omitempty"`
}

// Image is what the volume agent of a cluster knows about one of its mirrored images.
type Image struct {
	GlobalID string `json:"globalID"`

	// PV is the result of pvc.Volume.Encode. It and the next three fields are only set where the image is primary.
	PV       json.RawMessage `json:"pv,omitempty"`
	Released *pvc.Release    `json:"released,omitempty"`
	// ForcedFailover is the value of ForcedFailoverAnnotation.
	ForcedFailover string `json:"forcedFailover,omitempty"`
	// FirstCopy is nil unless the other cluster is receiving its first copy.
	FirstCopy *progress.Estimate `json:"firstCopy,omitempty"`

	// PrimarySince is when the agent first saw the image primary, and is zero for a copy.
	PrimarySince time.Time `json:"primarySince,omitzero"`
	// RepairProblem says why the agent puts off the repair of the copy in the other cluster.
	RepairProblem string `json:"repairProblem,omitempty"`

	// PointLoss is empty unless a promotion of the copy would cost it recovery points.
	PointLoss PointLoss `json:"pointLoss,omitempty"`
	// HasStandby is true if a pod could use the copy after a failover.
	HasStandby bool `json:"hasStandby,omitempty"`
	// Problem has the faults in this cluster that the other agent can't see for itself, and NotChecked what this agent
	// couldn't check there. Neither is ever about the state of the images, which the other agent reads itself, and
	// which can have changed by then.
	Problem    string           `json:"problem,omitempty"`
	NotChecked []volume.Subject `json:"notChecked,omitempty"`
	// IsUnknown is true if Problem only has failed requests, which leave the state of the volume unknown.
	IsUnknown bool `json:"isUnknown,omitempty"`
	// PointsProblem says why the copy doesn't get its recovery points. CannotKeepPoints is true if Ceph can't clone it.
	PointsProblem    string `json:"pointsProblem,omitempty"`
	CannotKeepPoints bool   `json:"cannotKeepPoints,omitempty"`
	Group            Group  `json:"group,omitzero"`
	// Replay is zero in format 3.
	Replay Replay `json:"replay,omitzero"`
}

// PointLoss says when a volume begins to lose recovery points after its promotion.
type PointLoss string

// The values of PointLoss.
const (
	AtOnce    PointLoss = "at-once"
	AfterADay PointLoss = "after-a-day"
)

// ImageIn returns the record for the image with this name and global ID from the omap of Images or PeerImages, or the
// zero record.
func ImageIn(stored Omap, name, globalID string) Image {
	if record := Images.Lookup(stored, name); record.GlobalID == globalID {
		return record
	}
	return Image{}
}

// DecodePV returns the PersistentVolume of the image POOL/NAME, or nil if the record has none for that image.
func (r Image) DecodePV(spec string) *corev1.PersistentVolume {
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

// QuoteAgent makes a message from an agent's record safe to show, and limits its length.
func QuoteAgent(message string) string {
	const maxBytes = 700
	return reason.Foreign(reason.Shorten(message, maxBytes))
}

// AboutVolumes returns the part of an agent's omap that its peer keeps a copy of.
func AboutVolumes(stored Omap) Omap {
	found := Images.Part(stored)
	maps.Copy(found, MissingClaims.Part(stored))
	return found
}

// Mons has the addresses that the peer's mons had when the agent last asked them.
type Mons struct {
	// Given is the mon_host in the Secret at that time. The record no longer applies when connect has changed that.
	Given     string   `json:"given"`
	Addresses []string `json:"addresses"`
}
