package risk

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// WarnOfUntestedReleases warns once about each Ceph cluster with a mirrored pool that runs a major release with which
// the script hasn't been tested. The user should learn that now, and not during a disaster. A cluster that doesn't
// answer is left out, because the command reports that anyway.
func WarnOfUntestedReleases(ctx context.Context, r *run.Runner, a, b *volume.Inventory) {
	var warnings []advice.Warning
	asked := sets.New[[2]string]()
	for _, s := range append(a.Pools(), b.Pools()...) {
		cluster := [2]string{s.Cluster.Name, s.RookNamespace}
		if info, _ := observe.PoolInfo(ctx, s); !info.IsMirrored() || asked.Has(cluster) {
			continue
		}
		asked.Insert(cluster)
		versions, err := observe.CephVersions(ctx, s)
		if err != nil {
			warnings = append(warnings,
				advice.Warning{Subject: s.Cluster.Name, Text: fmt.Sprint("the Ceph release is unknown: ", err)})
		}
		for _, version := range versions {
			if release := version.Major; !slices.Contains(rbd.TestedReleases, release) {
				warnings = append(warnings, advice.Warning{
					Subject: s.Cluster.Name,
					Text:    fmt.Sprintf("these commands haven't been tested with Ceph %d", release),
					Remedy: "They depend on internal objects of RBD, so try a planned and a forced failover with a " +
						"test volume before you rely on them (" +
						advice.Docs + "use/protect.md#ceph-releases).",
				})
			}
		}
	}
	r.WarnOfAll(warnings)
}
