package observe

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// readNeed returns the reasons for and against a copy of a PVC. protected are the namespaces that have protected PVCs.
//
// If the namespaces can't be listed, only the labels of the PVC count. CheckNamespaces says whether that is the case.
func readNeed(
	ctx context.Context, i *volume.Inventory, claim *corev1.PersistentVolumeClaim, protected sets.Set[string],
) volume.Need {
	namespace, _ := i.Namespace(ctx, claim.Namespace)
	need := volume.Need{
		IsRequested: pvc.IsRequested(claim, namespace), LabelErr: pvc.CheckLabels(claim, namespace),
		HasProtectedNeighbor: protected.Has(claim.Namespace) && pvc.CheckNeedsCopy(claim) == nil,
	}
	if !need.IsRequired() {
		return need
	}
	if err := (&pvc.Volume{Cluster: i.Inventory, Claim: claim}).CheckUnmanaged(ctx); obstacle.IsRefused(err) {
		need.ManagedErr = err
	}
	return need
}

// CheckNamespaces returns why the labels of a cluster's namespaces are unknown, so that PVCs which ask for protection
// may have been overlooked. It returns nil for a cluster that doesn't answer at all.
func CheckNamespaces(ctx context.Context, i *volume.Inventory) error {
	if i.Claims == nil {
		return nil
	}
	if _, err := i.Namespace(ctx, ""); err != nil {
		return fmt.Errorf("it is unknown which namespaces ask for protection, so some PVCs may not be listed: %w", err)
	}
	return nil
}

// readNeeds sets the Need of each volume, and exempts those that don't need a copy. The volumes must be classified.
func readNeeds(ctx context.Context, found []*volume.Volume, from, to *volume.Inventory) {
	names, namespaces := volume.ProtectedClaims(from, to)
	for _, v := range volume.Filter(found, volume.IsProtected) {
		namespaces.Insert(v.Key.Namespace)
	}
	for _, v := range found {
		s := v.ClaimedSide()
		// A pending PVC from the application's manifests may only be waiting for the standby of a protected volume.
		isPlaceholder := func() bool {
			return v.From.PV == nil && v.To.PV == nil && names.Has(v.Key) && !hasReleased(s.Cluster, v.Key)
		}
		if s != nil && !s.Cluster.IsReadOnly && !isPlaceholder() {
			v.Need = readNeed(ctx, s.Cluster, s.Claim, namespaces)
		}
		v.ExemptIfUnneeded()
	}
	for _, v := range found {
		if s := v.ClaimedSide(); s != nil && !s.Cluster.IsReadOnly && v.LacksCopy() {
			v.Need.SharesPod = sharesPod(ctx, s, found)
		}
	}
}

// sharesPod returns the value of volume.Need.SharesPod, but only for a PVC that is young enough for that to matter. If
// the pods can't be listed, the age of a clone decides alone.
func sharesPod(ctx context.Context, s *volume.Side, found []*volume.Volume) bool {
	if time.Since(s.Claim.CreationTimestamp.Time) >= volume.CloneGracePeriod {
		return false
	}
	pods, _ := s.Cluster.Pods(ctx, s.Claim.Namespace)
	pods = volume.Filter(pods, s.IsUsedBy)
	if len(pods) == 0 {
		return false
	}
	neighbors := s.Cluster.MarkedSides()
	for _, v := range found {
		other := v.ClaimedSide()
		if other == nil || other == s || other.Cluster != s.Cluster {
			continue
		}
		if v.Protection == volume.Unprotected && other.Image.Parent == nil && !pvc.IsClone(other.Claim) {
			neighbors = append(neighbors, other)
		}
	}
	isUsedToo := func(other *volume.Side) bool { return slices.ContainsFunc(pods, other.IsUsedBy) }
	return slices.ContainsFunc(neighbors, isUsedToo)
}

// hasReleased returns whether a protected volume of the cluster has given up this name.
func hasReleased(i *volume.Inventory, key types.NamespacedName) bool {
	return slices.ContainsFunc(i.MarkedSides(), func(s *volume.Side) bool {
		return client.ObjectKeyFromObject(s.Claim) == key && s.Binding() == pvc.Released
	})
}

// ClaimsWithoutCopy returns the PVCs of a cluster that are required to have a copy, but whose PersistentVolumes aren't
// marked as protected. protected are the namespaces that have protected PVCs. It doesn't ask Ceph.
func ClaimsWithoutCopy(
	ctx context.Context, i *volume.Inventory, protected sets.Set[string],
) []*corev1.PersistentVolumeClaim {
	covered := sets.New[*corev1.PersistentVolumeClaim]()
	for _, s := range i.MarkedSides() {
		if s.Binding() != pvc.Released {
			covered.Insert(s.Claim)
		}
	}
	return volume.Filter(slices.Collect(maps.Values(i.Claims)), func(claim *corev1.PersistentVolumeClaim) bool {
		return !covered.Has(claim) && readNeed(ctx, i, claim, protected).IsRequired()
	})
}
