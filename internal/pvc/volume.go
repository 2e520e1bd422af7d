// Package pvc has the Kubernetes side of a mirrored volume: its PersistentVolume, its PVC and their users.
package pvc

import (
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// Volume is a PersistentVolume and its PVC in one cluster.
type Volume struct {
	Cluster *Inventory
	// Claim and PV are the stored objects, or those that a command would create. Both are nil until the caller has
	// built them for a cluster that has no PersistentVolume.
	Claim *corev1.PersistentVolumeClaim
	PV    *corev1.PersistentVolume
	// Minimum is the size that the volume is known to have, although its objects may not show it yet.
	Minimum Size
}

// Writer makes one write, or leaves it out in a dry run. what describes the write, such as "create the PVC".
type Writer func(what string, write func() error) error

// VolumeOf returns the volume of a PersistentVolume. Its claim is built from the PersistentVolume if the PVC is gone.
func (i *Inventory) VolumeOf(pv *corev1.PersistentVolume) Volume {
	v := Volume{Cluster: i, PV: pv, Claim: FormerClaim(pv)}
	// Any user can name the volume of another one in a PVC, so the PersistentVolume decides.
	if stored := i.Claims[client.ObjectKeyFromObject(v.Claim)]; stored != nil && isFor(pv, stored) {
		v.Claim = stored
	}
	return v
}

func (v *Volume) HasPV() bool { return v.PV != nil && IsStored(v.PV) }

func (v *Volume) HasClaim() bool { return v.Claim != nil && IsStored(v.Claim) }

// IsMarked returns whether protect has annotated the PersistentVolume.
func (v *Volume) IsMarked() bool {
	return v.PV != nil && v.PV.Annotations[v1alpha1.SnapshotIntervalAnnotation] != ""
}

// isFor returns whether a PVC and a PersistentVolume with its name in claimRef are bound, or want to be.
func isFor(pv *corev1.PersistentVolume, claim *corev1.PersistentVolumeClaim) bool {
	if claim.Spec.VolumeName != "" {
		return claim.Spec.VolumeName == pv.Name
	}
	ref := pv.Spec.ClaimRef
	return ref != nil && (ref.UID == "" || ref.UID == claim.UID)
}

func IsStored(object client.Object) bool { return object.GetResourceVersion() != "" }
