package observe

import (
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// ClaimsWithoutCopy returns the PVCs of a cluster that need a copy, but whose PersistentVolumes aren't marked as
// protected. It only looks in the given namespaces, and doesn't ask Ceph.
func ClaimsWithoutCopy(
	ctx context.Context, i *volume.Inventory, namespaces sets.Set[string],
) []*corev1.PersistentVolumeClaim {
	covered := sets.New[*corev1.PersistentVolumeClaim]()
	for _, s := range i.MarkedSides() {
		covered.Insert(s.Claim)
	}
	return volume.Filter(slices.Collect(maps.Values(i.Claims)), func(claim *corev1.PersistentVolumeClaim) bool {
		if covered.Has(claim) || !namespaces.Has(claim.Namespace) || pvc.CheckNeedsCopy(claim) != nil {
			return false
		}
		return !obstacle.IsRefused((&pvc.Volume{Cluster: i.Inventory, Claim: claim}).CheckUnmanaged(ctx))
	})
}
