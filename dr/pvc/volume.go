// Package pvc manages the Kubernetes side of a mirrored RBD volume in one cluster: its PersistentVolume, its PVC, and
// the pods and VolumeAttachments that use them. It never talks to Ceph, which is the job of package rbd, and it leaves
// the order of an operation's steps to its callers.
//
// An Inventory holds the objects of a cluster, and a Volume pairs a PersistentVolume with its PVC. Where a function
// takes a source, that is the same volume in the cluster that the data comes from. A standby is a volume whose image is
// the read-only copy. All writes go through a Writer.
//
// Errors follow package obstacle. A "refusal" is an obstacle.RefusedError, whose message is written for the user, and a
// "pending error" is an obstacle.PendingError, which can clear up by itself. A failed read is an
// obstacle.UnreadableError.
package pvc

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// Volume is a PersistentVolume and its PVC in one cluster.
type Volume struct {
	Cluster *Inventory
	// Claim and PV are either the objects in the cluster, or the ones that a command would create: see HasClaim and
	// HasPV. If the cluster doesn't have a PersistentVolume, both are nil until the caller builds them.
	//
	// They can point into the Inventory, so they must not be changed in place. A write replaces them with new objects.
	Claim *corev1.PersistentVolumeClaim
	PV    *corev1.PersistentVolume
	// Minimum is the size that the volume is known to have, although its objects may not show it yet.
	Minimum Size
	// followed has the other changes that WritePV makes to an existing PersistentVolume.
	followed followedFields
}

// Writer wraps each write to a cluster, so that the caller can report it, or skip it in a dry run. what describes the
// write, such as "create the PVC".
type Writer func(ctx context.Context, what string, write func() error) error

// VolumeOf pairs a PersistentVolume with its PVC. If the PVC doesn't exist or belongs to another volume, Claim is
// reconstructed with FormerClaim.
func (i *Inventory) VolumeOf(pv *corev1.PersistentVolume) Volume {
	if renamed := i.renamed[pv.Name]; renamed != nil {
		return Volume{Cluster: i, PV: pv, Claim: renamed.DeepCopy(), followed: fieldsToBind(pv, renamed)}
	}
	v := Volume{Cluster: i, PV: pv, Claim: FormerClaim(pv)}
	// Anyone can put the name of somebody else's volume in a PVC, so only the PVC that the PersistentVolume names
	// counts.
	if stored := i.Claims[client.ObjectKeyFromObject(v.Claim)]; stored != nil && belongTogether(pv, stored) {
		v.Claim = stored
	}
	return v
}

// detach replaces a volume's object with a copy that the caller may change, and returns the original.
func detach[T interface{ DeepCopy() T }](object *T) (original T) {
	original = *object
	*object = original.DeepCopy()
	return original
}

// HasPV returns whether the PersistentVolume exists in the cluster, as opposed to only being planned.
func (v *Volume) HasPV() bool { return v.PV != nil && IsStored(v.PV) }

// HasClaim returns whether the PVC exists in the cluster, as opposed to only being planned.
func (v *Volume) HasClaim() bool { return v.Claim != nil && IsStored(v.Claim) }

// IsMarked returns whether the PersistentVolume has SnapshotIntervalAnnotation, which marks it as protected.
func (v *Volume) IsMarked() bool {
	return v.PV != nil && v.PV.Annotations[v1alpha1.SnapshotIntervalAnnotation] != ""
}

// belongTogether returns whether a PVC and a PersistentVolume are bound to each other, or are about to be. It assumes
// that the PersistentVolume's claimRef has the name of the PVC. A reservation isn't meant for a PVC that an operator
// would initialize.
func belongTogether(pv *corev1.PersistentVolume, claim *corev1.PersistentVolumeClaim) bool {
	if claim.Spec.VolumeName != "" {
		return claim.Spec.VolumeName == pv.Name
	}
	ref := pv.Spec.ClaimRef
	if ref == nil {
		return false
	}
	if ref.UID == "" {
		return !awaitsInitialization(claim)
	}
	return ref.UID == claim.UID
}

// IsStored returns whether an object came from the API server, rather than having been built in memory.
func IsStored(object client.Object) bool { return object.GetResourceVersion() != "" }
