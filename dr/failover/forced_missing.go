package failover

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// warnOfMissingCopies names the selected PVCs of the lost cluster that a forced failover can't bring back. It relies on
// what the survivor last learned, except for the PVCs that the lost cluster's API server still shows. It returns
// those PVCs.
func warnOfMissingCopies(
	ctx context.Context, r *run.Runner, lost, survivor *volume.Inventory, found []*volume.Volume,
) sets.Set[types.NamespacedName] {
	images := sets.New[string]()
	inUse := sets.New[types.NamespacedName]()
	for _, v := range volume.Filter(found, volume.IsProtected) {
		images.Insert(v.ImageSpec())
		if !v.To.IsMarkedReleased() && !v.From.IsMarkedReleased() {
			inUse.Insert(v.Key)
		}
	}
	if err := observe.CheckNamespaces(ctx, lost); err != nil {
		r.Warn("%v", err)
	}
	_, namespaces := volume.ProtectedClaims(lost, survivor)
	missing := observe.ClaimsWithoutCopy(ctx, lost, namespaces)
	for _, s := range lost.MarkedSides() {
		if s.Binding() == pvc.Claimed && !images.Has(s.Spec()) {
			missing = append(missing, s.Claim)
		}
	}
	for _, pool := range survivor.Pools() {
		if info, _ := observe.PoolInfo(ctx, pool); !info.IsMirrored() {
			continue
		}
		learned, err := observe.Omap(ctx, pool, records.PeerImages.Object)
		if err != nil {
			r.Warn("it is unknown whether %s had PVCs without a copy: %v", lost.Name, err)
		}
		stillMissing := volume.Filter(records.MissingClaimsIn(learned), func(claim *corev1.PersistentVolumeClaim) bool {
			// The record can be older than the protection.
			key := client.ObjectKeyFromObject(claim)
			return lost.Claims[key] == nil && !inUse.Has(key)
		})
		missing = append(missing, stillMissing...)
	}
	keys := sets.New[types.NamespacedName]()
	names := sets.New[string]()
	for _, claim := range volume.Filter(missing, r.Selects) {
		keys.Insert(client.ObjectKeyFromObject(claim))
		names.Insert(r.Label(client.ObjectKeyFromObject(claim)))
	}
	var warnings []advice.Warning
	for _, name := range sets.List(names) {
		warnings = append(warnings, advice.Warning{
			Subject: name,
			Text: fmt.Sprintf("the PVC had no copy when %s last heard from %s, so the failover can't recover it.",
				survivor.Name, lost.Name),
		})
	}
	r.WarnOfAll(warnings)
	return keys
}
