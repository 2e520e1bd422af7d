package proof_test

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

// rollbackSteps takes a cluster back to ClusterIPs with the method that every release of Kubernetes has.
func (p *proof) rollbackSteps() []step {
	return []step{
		{"clusters", "east runs, with Rook and rook-clusterset", p.startEast("--migrate-settle=10s", "--orphan-grace=5s")},
		{"ceph", "a new Ceph cluster has global IPs, and pools of size 3", p.createAtGlobalIPs},
		{"rollback", "it goes back to ClusterIPs while Rook replaces its mons and clients write", p.rollBackByReplacement},
	}
}

func (p *proof) createAtGlobalIPs(ctx context.Context, pt point) {
	need(p.east.node.Kubectl(ctx, nil, "label", "namespace", cephNamespace, enabledLabel,
		"rook-clusterset.io/mon-migration=replace"))(pt)
	// The timeout is the shortest in which a mon that only restarts is safely back.
	p.createOnThreeHosts(ctx, pt, 3,
		`healthCheck: {daemonHealth: {mon: {interval: 10s, timeout: 60s}, status: {interval: 10s}}}`)
	p.eastCeph.checkAddresses(ctx, pt)
}

func (p *proof) rollBackByReplacement(ctx context.Context, pt point) {
	c, d, t := p.eastCeph, disk{pool: "volumes", image: "disk"}, p.terminalOfEast(ctx, pt)
	require.NoError(pt, realceph.CreateImage(ctx, c.shell, d.pool, d.image, imageSize))
	observer := c.observeMigration(pt)
	clients := c.startClients(ctx, pt, d, 10*time.Second)

	c.label(ctx, pt, "rook-clusterset.io/rollback=true")
	observer.waitForReason(ctx, pt, "rollback_done")
	require.Contains(pt, t.runPages("await-rollback"), "3 at_cluster_ip")
	checkClients(pt, clients.stop(ctx, pt))

	c.shell = c.withCurrentMons(ctx, pt).shell
	mons := need(realceph.MonDump(ctx, c.shell))(pt)
	require.Equal(pt, []string{"d", "e", "f"}, slices.Sorted(maps.Keys(mons)))
	for id, mon := range mons {
		clusterIP := c.kubectl(ctx, pt, "get", "service/rook-ceph-mon-"+id, "-o", "jsonpath={.spec.clusterIP}")
		require.Equal(pt, clusterIP, mon.Addr().String(), "mon.%s", id)
	}
	require.NoError(pt, c.checkConnection(ctx, mons))
	c.checkOSDsAtPodIPs(ctx, pt)
	require.Empty(pt, observer.Violations())
	require.Equal(pt, map[string]int{
		"mon a": 1, "mon b": 2, "mon c": 2, "mon d": 2, "mon e": 2, "mon f": 1, "osd 0": 2, "osd 1": 2, "osd 2": 2,
	}, observer.PodCounts(), "two mons restart before the replacements, and two after them")
	c.failMgr(ctx, pt)

	t.run("while kubectl -n rook-ceph get services -l rook-clusterset.io/managed=true | grep .; do sleep 1; done")
	require.Contains(pt, t.runPages("list-exports", edit{`serviceexports\S+,`, ""}), "No resources found")
	c.label(ctx, pt, "rook-clusterset.io/enabled=false", "rook-clusterset.io/rollback-")
	t.runPages("check-uninstall")
}
