package rook_test

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// rollbackSteps takes a cluster back to ClusterIPs with the method that every release of Kubernetes has.
func (p *part) rollbackSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "east runs, with Rook and rook-clusterset",
			p.startEast("--migrate-settle=10s", "--orphan-grace=5s")),
		rig.NewStep("ceph", "a new Ceph cluster has global IPs, and pools of size 3", p.createAtGlobalIPs),
		rig.NewStep("rollback", "it goes back to ClusterIPs while Rook replaces its mons and clients write",
			p.rollBackByReplacement),
	}
}

func (p *part) createAtGlobalIPs(ctx context.Context, pt rig.Point) {
	rig.Need(p.East.Node.Kubectl(ctx, nil, "label", "namespace", rig.CephNamespace, rig.EnabledLabel,
		"rook-clusterset.io/mon-migration=replace"))(pt)
	// The timeout is the shortest in which a mon that only restarts is safely back.
	p.createOnThreeHosts(ctx, pt, 3,
		`healthCheck: {daemonHealth: {mon: {interval: 10s, timeout: 60s}, status: {interval: 10s}}}`)
	p.EastCeph.CheckAddresses(ctx, pt)
}

func (p *part) rollBackByReplacement(ctx context.Context, pt rig.Point) {
	c, d, t := p.EastCeph, rig.Disk{Pool: "volumes", Image: "disk"}, p.terminalOfEast(ctx, pt)
	require.NoError(pt, realceph.CreateImage(ctx, c.Shell, d.Pool, d.Image, rig.ImageSize))
	observer := c.ObserveMigration(pt)
	clients := c.StartClients(ctx, pt, d, 10*time.Second)

	c.Label(ctx, pt, "rook-clusterset.io/rollback=true")
	observer.WaitForReason(ctx, pt, "rollback_done")
	require.Contains(pt, t.RunPages("await-rollback"), "3 at_cluster_ip")
	rig.CheckClients(pt, clients.Stop(ctx, pt))

	c.Shell = c.WithCurrentMons(ctx, pt).Shell
	mons := rig.Need(realceph.MonDump(ctx, c.Shell))(pt)
	require.Equal(pt, []string{"d", "e", "f"}, slices.Sorted(maps.Keys(mons)))
	for id, mon := range mons {
		clusterIP := c.Kubectl(ctx, pt, "get", "service/rook-ceph-mon-"+id, "-o", "jsonpath={.spec.clusterIP}")
		require.Equal(pt, clusterIP, mon.Addr().String(), "mon.%s", id)
	}
	require.NoError(pt, c.CheckConnection(ctx, mons))
	c.CheckOSDsAtPodIPs(ctx, pt)
	require.Empty(pt, observer.Violations())
	require.Equal(pt, map[string]int{
		"mon a": 1, "mon b": 2, "mon c": 2, "mon d": 2, "mon e": 2, "mon f": 1, "osd 0": 2, "osd 1": 2, "osd 2": 2,
	}, observer.PodCounts(), "two mons restart before the replacements, and two after them")
	c.FailMgr(ctx, pt)

	t.Run("while kubectl -n rook-ceph get services -l rook-clusterset.io/managed=true | grep .; do sleep 1; done")
	require.Contains(pt, t.RunPages("list-exports", rig.Edit{Pattern: `serviceexports\S+,`, Text: ""}),
		"No resources found")
	c.Label(ctx, pt, "rook-clusterset.io/enabled=false", "rook-clusterset.io/rollback-")
	t.RunPages("check-uninstall")
}
