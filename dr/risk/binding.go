package risk

import (
	"maps"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// WarnOfImmediateBinding warns once for each StorageClass that would give a PVC from Git an empty volume before the
// copy has arrived. Either cluster can become the standby.
func WarnOfImmediateBinding(r *run.Runner, sides []*volume.Side) {
	classes := map[string]bool{}
	for _, s := range sides {
		if s.PV == nil || s.Cluster.Err != nil || !s.BindsImmediately() {
			continue
		}
		isAtRisk := func(one *volume.Side) bool {
			_, isFromGit := one.GitOpsOwner()
			isDisplaced := one.PV != nil && one.IsDisplaced()
			return isFromGit || isDisplaced
		}
		if slices.ContainsFunc(s.Owner.Sides(), isAtRisk) {
			classes["StorageClass "+s.PV.Spec.StorageClassName+" in "+s.Cluster.Name] = true
		}
	}
	var warnings []advice.Warning
	for _, class := range slices.Sorted(maps.Keys(classes)) {
		warnings = append(warnings, advice.Warning{
			Subject: class,
			Text: "without volumeBindingMode: WaitForFirstConsumer, a PVC that you deploy to both clusters gets an " +
				"empty volume in the standby cluster, which shadows its copy (" +
				advice.Docs + "set-up/gitops.md#the-storageclass).",
		})
	}
	r.WarnOfAll(warnings)
}
