package risk

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// RunPreflight warns about the toolbox and the release of each Ceph cluster with a mirrored pool. The user should learn
// now, and not during a disaster, that the commands may fail there. A cluster that doesn't answer is left out, because
// the command reports that anyway.
func RunPreflight(ctx context.Context, r *run.Runner, a, b *volume.Inventory) {
	var warnings []advice.Warning
	asked := sets.New[[2]string]()
	for _, s := range append(a.Pools(), b.Pools()...) {
		cluster := [2]string{s.Cluster.Name, s.RookNamespace}
		if info, _ := observe.PoolInfo(ctx, s); !info.IsMirrored() || asked.Has(cluster) {
			continue
		}
		asked.Insert(cluster)
		if found, err := observe.Preflight(ctx, s); err != nil {
			warnings = append(warnings,
				advice.Warning{Subject: s.Cluster.Name, Text: fmt.Sprint("the Ceph release is unknown: ", err)})
		} else {
			warnings = append(warnings, found.ToolboxWarnings(s.Cluster.Name)...)
		}
	}
	r.WarnOfAll(warnings)
}
