package pvc

import (
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// Binding says what has become of the name of a volume's PVC in one cluster. A volume has exactly one at a time:
//
//	                                     The volume is kept for its PVC    It isn't
//	The volume's own PVC has the name    Claimed                           (the same)
//	No PVC has the name                  Reserved                          Released
//	Another volume's PVC has the name    Shadowed                          Replaced
//
// The marks on the PersistentVolume (IsUnused, IsDeclared and IsMarkedReleased) say what has happened earlier, and
// are independent of it.
type Binding int

const (
	// NoVolume means that the cluster has no PersistentVolume for the volume, and none has been planned.
	NoVolume Binding = iota
	// Claimed means that the volume's own PVC exists. Kubernetes may not have bound the two yet: see CheckBindable.
	Claimed
	// Shadowed means that the application has yet to use the volume, and a PVC that won't bind to it has taken the
	// name. The application would start on that PVC without any error. A PVC whose ReplacesAnnotation names the volume
	// doesn't shadow it.
	Shadowed
	// Reserved means that the PersistentVolume waits for its PVC to be created, as it does after a failover that
	// couldn't create one.
	Reserved
	// Replaced means that the volume's PVC is gone, and its successor is bound to another PersistentVolume.
	Replaced
	// Released means that the volume's PVC is gone, and a new one wouldn't bind to it.
	Released
)

// Binding returns the state of the name of the volume's PVC. The first case that applies decides.
func (v *Volume) Binding() Binding {
	if v.PV == nil {
		return NoVolume
	}
	other := v.claimWithSameName()
	switch {
	case v.hasOwnClaim():
		return Claimed
	case other != nil && v.isShadowedBy(other):
		return Shadowed
	case v.isReserved():
		return Reserved
	case other != nil && other.Spec.VolumeName != "" && other.Spec.VolumeName != v.PV.Name:
		return Replaced
	}
	return Released
}

// IsBound returns whether the volume has its PVC, even if that is in a namespace that the Inventory hasn't listed.
func (v *Volume) IsBound() bool {
	isUnlisted := v.Cluster.namespace != "" && v.Claim.Namespace != v.Cluster.namespace
	if isUnlisted {
		return v.PV.Status.Phase == corev1.VolumeBound
	}
	return v.Binding() == Claimed
}

// hasOwnClaim is like HasClaim, but is false for a newer PVC with the same name that is still waiting for a volume.
func (v *Volume) hasOwnClaim() bool {
	if !v.HasClaim() {
		return false
	}
	claimNamesVolume := v.Claim.Spec.VolumeName == v.PV.Name
	isReservedForClaim := v.HasPV() && belongTogether(v.PV, v.Claim)
	return claimNamesVolume || isReservedForClaim
}

func (v *Volume) isShadowedBy(other *corev1.PersistentVolumeClaim) bool {
	isReplacedOnPurpose := other.Annotations[v1alpha1.ReplacesAnnotation] == v.PV.Name
	return v.AwaitsApplication() && !belongTogether(v.PV, other) && !isReplacedOnPurpose
}

// isReserved is also true for a volume that is only being kept from an operator's PVC, until WritePV finds that gone.
func (v *Volume) isReserved() bool {
	ref := v.PV.Spec.ClaimRef
	return v.HasPV() && !v.IsMarkedReleased() && ref != nil && (ref.UID == "" || ref.UID == withheldUID)
}

// claimWithSameName returns the PVC in the Inventory that has the namespace and name of v.Claim, or nil if there is
// none. That can be the volume's own PVC, or the PVC of another volume.
func (v *Volume) claimWithSameName() *corev1.PersistentVolumeClaim {
	return v.Cluster.Claims[client.ObjectKeyFromObject(v.Claim)]
}

// CheckBindable returns a refusal if a PVC asks for the volume by name, but Kubernetes will never bind the two, because
// the claimRef of the PersistentVolume still has the UID of an earlier PVC. WritePV corrects that.
func (v *Volume) CheckBindable() error {
	if !v.HasPV() || !v.hasOwnClaim() {
		return nil
	}
	if ref := v.PV.Spec.ClaimRef; ref != nil && ref.UID != "" && ref.UID != v.Claim.UID {
		return obstacle.NeedsProtect("the PVC in %s can't bind, because the claimRef of PersistentVolume %s still "+
			"refers to an earlier PVC", v.Cluster.Name, v.PV.Name)
	}
	return nil
}
