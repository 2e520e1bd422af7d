package volume

import (
	"fmt"
	"slices"
	"strings"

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
	// IsRequested is the result of pvc.IsRequested, and LabelErr that of pvc.CheckLabels or pvc.CheckAllowed.
	IsRequested bool
	LabelErr    error
	// IsKeptLocal is the result of pvc.HasOptedOut. Such a PVC only gets a copy if an admin selects it in a command.
	IsKeptLocal bool
	// Counts is true for each PVC except those for which pvc.IsExcused is. HasProtectedNeighbor is true if it counts,
	// and its namespace has protected PVCs.
	Counts, HasProtectedNeighbor bool
	// SharesPod is true if a pod uses the PVC together with a volume that is protected, or is about to be. It is only
	// set for a volume without a copy.
	SharesPod bool
	// ManagedErr refuses a PVC that another tool mirrors. It is only set for a PVC that counts.
	ManagedErr error
}

// IsRequired returns whether somebody relies on a copy of the PVC, so that its lack is a fault of that PVC. That
// another tool manages it is no excuse if it asks for protection, because whoever has labeled it relies on our failover
// and our alerts.
func (n Need) IsRequired() bool {
	isBesideProtected := n.HasProtectedNeighbor && n.ManagedErr == nil
	return n.IsRequested || isBesideProtected
}

// IsUndecided returns whether nobody has said yet if the PVC, or any other in its namespace, needs a copy.
func (n Need) IsUndecided() bool { return n.Counts && n.ManagedErr == nil && !n.IsRequired() }

// IsExpected returns whether the PVC has to be either protected or reported.
func (n Need) IsExpected() bool { return n.IsRequired() || n.IsUndecided() }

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
	isAskedFor := v.Need.IsRequested || v.Need.HasProtectedNeighbor
	if err := pvc.CheckNeedsCopy(s.Claim); err != nil {
		v.Protection, v.Reason = Exempt, err
	} else if isAskedFor && v.Need.ManagedErr != nil {
		v.Protection, v.Reason = Exempt, v.Need.ManagedErr
	}
}

// IsMirroredByOthers returns whether another tool mirrors the volume, so that it probably has a copy, although not
// from us.
func (v *Volume) IsMirroredByOthers() bool {
	return v.Need.ManagedErr != nil && v.Protection != Protected && !v.IsMarked()
}

// LacksCopy returns whether the volume is known to have no copy, although it is expected to have one or has had one.
func (v *Volume) LacksCopy() bool {
	switch v.Protection {
	case Unprotected:
		return v.IsMarked() || v.Need.Counts || v.ClaimedSide() == nil
	case OtherStorage, Exempt:
		return v.Need.IsExpected()
	case Undecided, Protected:
	}
	return false
}

// maxNamedClaims is the number of PVCs that a line about one namespace names.
const maxNamedClaims = 10

// ListClaims returns the names of some PVCs for a message, in ascending order. It only counts those beyond the first
// few, unless isComplete is true.
func ListClaims(names []string, isComplete bool) string {
	names = slices.Sorted(slices.Values(names))
	if !isComplete && len(names) > maxNamedClaims+1 {
		names = append(names[:maxNamedClaims], fmt.Sprintf("and %d more", len(names)-maxNamedClaims))
	}
	return strings.Join(names, ", ")
}
