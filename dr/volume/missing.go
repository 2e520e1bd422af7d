package volume

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// This file is about the PVCs that have no copy, although others in their namespace have one. After a failover, the
// application would silently get an empty volume for each of them.

// OptOutAdvice tells the user how to stop the warnings about a PVC that has no copy.
const OptOutAdvice = "if it doesn't need a copy, give the PVC the label " + v1alpha1.ProtectLabel + "=false"

// claim returns the PVC that exists in one of the clusters, or nil.
func (p Pair) claim() *corev1.PersistentVolumeClaim {
	for _, s := range p.Sides() {
		if s.HasClaim() {
			return s.Claim
		}
	}
	return nil
}

// ExemptIfUnneeded exempts a PVC that has opted out or is temporary. Opting out never ends a protection that has begun.
func (v *Volume) ExemptIfUnneeded() {
	if v.Protection == Protected || v.From.IsMarked() || v.To.IsMarked() || v.claim() == nil {
		return
	}
	if err := pvc.CheckNeedsCopy(v.claim()); err != nil {
		v.Protection, v.Reason = Exempt, err
	}
}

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

// MarkMissingCopies sets Volume.LacksCopy.
func MarkMissingCopies(found []*Volume, from, to *Inventory) {
	names, namespaces := ProtectedClaims(from, to)
	for _, v := range Filter(found, IsProtected) {
		namespaces.Insert(v.Key.Namespace)
	}
	for _, v := range found {
		// A pending PVC from the application's manifests may only be waiting for the standby of a protected volume.
		isWaiting := v.From.PV == nil && v.To.PV == nil && names.Has(v.Key)
		isOther := v.Protection == OtherStorage && v.claim() != nil && !isWaiting
		isBesideProtected := isOther && namespaces.Has(v.Key.Namespace)
		v.LacksCopy = v.Protection == Unprotected || isBesideProtected
	}
}
