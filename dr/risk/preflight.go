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

// releasesPage is the URL of the page that says what the script needs.
const releasesPage = advice.Docs + "reference/limits.md#ceph-releases"

// RunPreflight warns about the toolbox and the release of each Ceph cluster with a mirrored pool. The user should learn
// now, and not during a disaster, that the commands may fail there. A cluster that doesn't answer is left out, because
// the command reports that anyway.
func RunPreflight(ctx context.Context, r *run.Runner, a, b *volume.Inventory) {
	r.WarnOfAll(preflightWarnings(ctx, a, b, ToolboxWarnings))
}

// WarnOfReleases is RunPreflight without the faults of the toolbox, which volume status reports as problems.
func WarnOfReleases(ctx context.Context, r *run.Runner, a, b *volume.Inventory) {
	r.WarnOfAll(preflightWarnings(ctx, a, b, releaseWarnings))
}

func preflightWarnings(
	ctx context.Context, a, b *volume.Inventory, judge func(rbd.Preflight, string) []advice.Warning,
) (warnings []advice.Warning) {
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
			warnings = append(warnings, judge(found, s.Cluster.Name)...)
		}
	}
	return warnings
}

// ToolboxWarnings returns the warnings about the named cluster, for a preflight that has run in its toolbox.
func ToolboxWarnings(p rbd.Preflight, cluster string) (warnings []advice.Warning) {
	if fault := p.ImageFault(); fault != "" {
		warnings = append(warnings,
			advice.Warning{Subject: cluster, Text: "the image of Rook's toolbox " + fault, Remedy: toolboxRemedy + "."})
	}
	return append(warnings, releaseWarnings(p, cluster)...)
}

const toolboxRemedy = "Give Deployment rook-ceph-tools the image of the CephCluster, or the volume commands may fail " +
	"in a disaster (" + releasesPage + ")"

func releaseWarnings(p rbd.Preflight, cluster string) (warnings []advice.Warning) {
	add := func(text, remedy string) {
		warning := advice.Warning{Subject: cluster, Text: text, Remedy: remedy + " (" + releasesPage + ")."}
		if !slices.ContainsFunc(warnings, func(other advice.Warning) bool { return other.Text == text }) {
			warnings = append(warnings, warning)
		}
	}
	for _, v := range p.Versions() {
		switch {
		case v.HasKnownFaults() && slices.Contains(p.Daemons, v):
			add(fmt.Sprintf("Ceph %s can crash in a forced failover, and can hang when mirroring is disabled", v),
				"Upgrade the CephCluster, the toolbox and the volume agent to 19.2.3 or later")
		case !v.IsTested() && !v.HasKnownFaults():
			add(fmt.Sprintf("the volume commands haven't been tested with Ceph %d", v.Major), "They depend on "+
				"internal objects of RBD, so try a planned and a forced failover with a test volume before you rely "+
				"on them")
		}
	}
	return warnings
}

// DescribeAgentFault returns a message for the ImageFault of a volume agent. agent names it, as in "the volume agent in
// west".
func DescribeAgentFault(agent, fault string) string {
	return fmt.Sprintf("the image of %s %s. Give it the image of the CephCluster (%s)", agent, fault, releasesPage)
}
