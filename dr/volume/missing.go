package volume

import (
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// This file decides which PVCs an application would miss after a failover, when it would silently get an empty volume
// for each of them. volume status, the volume agent and both failovers use the same rule.

// OptOutAdvice tells the user how to stop the warnings about a PVC that has no copy.
const OptOutAdvice = "if it doesn't need a copy, give the PVC the label " + v1alpha1.ProtectLabel + "=false"

// ProtectedClaims returns the names of the PVCs for which one of the clusters has a protected PersistentVolume, and
// their namespaces.
func ProtectedClaims(clusters ...*Inventory) (sets.Set[types.NamespacedName], sets.Set[string]) {
	names, namespaces := sets.New[types.NamespacedName](), sets.New[string]()
	for _, cluster := range clusters {
		for _, s := range cluster.MarkedSides() {
			names.Insert(client.ObjectKeyFromObject(s.Claim))
			namespaces.Insert(s.Claim.Namespace)
		}
	}
	return names, namespaces
}

// Need is the reasons for and against a copy of a PVC.
type Need struct {
	// IsRequested is the result of pvc.IsRequested, and LabelErr that of pvc.CheckLabels.
	IsRequested bool
	LabelErr    error
	// HasProtectedNeighbor is true if the PVC passes pvc.CheckNeedsCopy, and its namespace has protected PVCs.
	HasProtectedNeighbor bool
	// SharesPod is true if a pod uses the PVC together with a volume that is protected, or is about to be. It is only
	// set for a volume without a copy.
	SharesPod bool
	// ManagedErr refuses a PVC that another tool mirrors. It is only set if there is a reason for a copy.
	ManagedErr error
}

// IsRequired returns whether the PVC has to be either protected or reported. That another tool manages it is no excuse
// if it asks for protection, because whoever has labeled it relies on our failover and our alerts.
func (n Need) IsRequired() bool {
	isBesideProtected := n.HasProtectedNeighbor && n.ManagedErr == nil
	return n.IsRequested || isBesideProtected
}

// ClaimedSide returns the first side whose PVC exists, or nil.
func (p Pair) ClaimedSide() *Side {
	for _, s := range p.Sides() {
		if s.HasClaim() {
			return s
		}
	}
	return nil
}

// IsMarked returns whether the volume has been protected, in either cluster.
func (p Pair) IsMarked() bool { return p.From.IsMarked() || p.To.IsMarked() }

// ExemptIfUnneeded exempts a PVC that has opted out, is temporary, or is mirrored by another tool. None of that ends a
// protection that has begun.
func (v *Volume) ExemptIfUnneeded() {
	s := v.ClaimedSide()
	if v.Protection == Protected || v.IsMarked() || s == nil {
		return
	}
	if err := pvc.CheckNeedsCopy(s.Claim); err != nil {
		v.Protection, v.Reason = Exempt, err
	} else if v.Need.ManagedErr != nil {
		v.Protection, v.Reason = Exempt, v.Need.ManagedErr
	}
}

// LacksCopy returns whether the volume is known to have no copy, although it is required to have one or is in a
// mirrored pool.
func (v *Volume) LacksCopy() bool {
	switch v.Protection {
	case Unprotected:
		return true
	case OtherStorage, Exempt:
		return v.Need.IsRequired()
	case Undecided, Protected:
	}
	return false
}
