package proof_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// connectPool creates the CephBlockPool and rbd-mirror in both clusters, and connects them with the command connect.
func (p *proof) connectPool(ctx context.Context, st rig.T) {
	manifest := fmt.Appendf(nil, "---\n{apiVersion: ceph.rook.io/v1, kind: CephBlockPool, metadata: {name: %s}, "+
		"spec: {mirroring: {enabled: true, mode: image}, statusCheck: {mirror: {interval: 10s}}}}", rig.Pool)
	for _, c := range []*rig.CephCluster{p.WestCeph, p.EastCeph} {
		rig.Need(c.API.Kubectl(ctx, manifest, "-n", c.Namespace, "apply", "-f", "-"))(st)
		startMirror(ctx, st, c)
		startRookToolbox(ctx, st, c)
	}
	before := p.mirrorPods(ctx, st)
	require.Contains(st, p.RunConnect(ctx, st, 1, "--dry-run"), "in west: would create Secret")
	started := time.Now()
	out := p.RunConnect(ctx, st, 0)
	require.Contains(st, out, "east can reach the 6 daemons in west")
	require.Contains(st, out, "west can reach the 6 daemons in east")
	require.Equal(st, 2, strings.Count(out, "Rook reports that mirroring works"), out)
	require.Equal(st, before, p.mirrorPods(ctx, st))
	for _, c := range []*rig.CephCluster{p.WestCeph, p.EastCeph} {
		require.Equal(st, "604800", strings.TrimSpace(
			rig.Need(c.Shell.Run(ctx, nil, "rbd", "config", "pool", "get", rig.Pool,
				"rbd_mirroring_delete_delay"))(st)))
	}
	st.Notef("connect has checked, probed and connected both clusters in %.0fs", time.Since(started).Seconds())
}

// renewToken replaces the remaining mons of the token of east, and repairs the mirror in west with connect.
func (p *proof) renewToken(ctx context.Context, st rig.T) {
	east, west, d := p.EastCeph, p.WestCeph, rig.Disk{Pool: rig.Pool, Image: "csi-vol-renewed"}
	startRookToolbox(ctx, st, west)
	require.NoError(st, checkTokensCurrent(ctx, east, "True"))
	replaceFirstMons(ctx, st, east)
	startRookToolbox(ctx, st, east)
	// A mgr that misses its beacons during a failover starts again with the first mons, and never returns.
	deletePod(ctx, st, east, rig.MgrLabels)
	east.WaitForMgr(ctx, st, realceph.Mgr{})
	require.NoError(st, rig.Until(ctx, func() error { return checkTokensCurrent(ctx, east, "False") }))
	require.NoError(st, checkTokensCurrent(ctx, west, "True"))
	st.Notef("in east, the condition PeersUpToDate is False")

	// kubectl waits until the old daemon has ended. Until then, it would copy the new image.
	rig.Need(west.API.Kubectl(ctx, nil, "-n", west.Namespace, "delete", "pods", "-l",
		"app="+rig.MirrorLabels["app"]))(st)
	require.NoError(st, rig.Until(ctx, func() error { return realceph.CheckCutOff(ctx, west.Shell, d.Pool) }))
	rig.Need(east.Shell.Run(ctx, nil, "rbd", "create", d.Spec(), "--size=64M"))(st)
	rig.Need(east.Shell.Run(ctx, nil, "rbd", "mirror", "image", "enable", d.Spec(), "snapshot"))(st)
	st.Notef("after a restart, rbd-mirror in west reports that it cannot connect to east")

	before := p.mirrorPods(ctx, st)
	out := p.RunConnect(ctx, st, 1, "--dry-run")
	require.Contains(st, out, "in west: would renew Secret cluster-peer-token-east-mirrored, which has old mons")
	require.Contains(st, out, "in east: the token is current")
	require.Equal(st, before, p.mirrorPods(ctx, st))
	require.NoError(st, checkTokensCurrent(ctx, east, "False"))
	require.NotContains(st, rig.Need(west.Shell.Run(ctx, nil, "rbd", "ls", d.Pool))(st), d.Image)

	started := time.Now()
	p.RunConnect(ctx, st, 0)
	renewed := p.mirrorPods(ctx, st)
	require.Equal(st, before[0], renewed[0], "the import in west doesn't concern rbd-mirror in east")
	require.NotEqual(st, before[1], renewed[1], "rbd-mirror in west")
	st.Notef("connect has renewed the token and restarted one mirror daemon in %.0fs", time.Since(started).Seconds())
	writeAndMirror(ctx, st, east, west, d, 0)
	writeAndMirror(ctx, st, west, east, p.Data, 0)
	require.NoError(st, rig.Until(ctx, func() error { return checkTokensCurrent(ctx, east, "True") }))

	out = p.RunConnect(ctx, st, 0, "--dry-run")
	require.NotContains(st, out, "in west: only the Secret is compared", "west has a toolbox, so Ceph's peer is read")
	p.RunConnect(ctx, st, 0, "--skip-checks")
	require.Equal(st, renewed, p.mirrorPods(ctx, st))
	st.Notef("PeersUpToDate is True again, --dry-run succeeds, and another run restarts no daemon")
}

// replaceFirstMons lets Rook replace the mons a to c, except the one that replace-mon has already replaced.
func replaceFirstMons(ctx context.Context, st rig.T, c *rig.CephCluster) {
	// Globalnet reuses a released address at once, unless another Service takes it first.
	c.MCS.SetFreshAddresses(true)
	st.Cleanup(func() { c.MCS.SetFreshAddresses(false) })
	for _, id := range []string{"a", "b", "c"} {
		if _, exists := c.Operator.Memory()[id]; exists {
			require.NoError(st, c.Operator.FailOver(ctx, id))
			c.Shell = c.Shell.To(rig.Need(rig.ReadAccess(ctx, c.API.Client, c.Namespace))(st))
			require.NoError(st, c.WaitForMemory(ctx))
		}
	}
	mons := rig.Need(realceph.MonDump(ctx, c.Shell))(st)
	require.Equal(st, []string{"d", "e", "f"}, slices.Sorted(maps.Keys(mons)))
	for id, mon := range mons {
		c.RequireGlobalIP(st, "rook-ceph-mon-"+id, mon.Addr())
		require.NotContains(st, c.FirstMonHost, mon.Addr().String()+":")
	}
	st.Notef("%s: the mons have moved from %s to %s", c.Name, c.FirstMonHost, c.Shell.Access.MonHost)
}

// checkTokensCurrent returns an error unless the condition PeersUpToDate has the status.
func checkTokensCurrent(ctx context.Context, c *rig.CephCluster, want string) error {
	got, err := c.API.Kubectl(ctx, nil, "-n", c.Namespace, "get", "cephclusteraddresses", c.Name, "-o",
		`jsonpath={.status.conditions[?(@.type=="PeersUpToDate")].status}`)
	if err == nil && got != want {
		err = fmt.Errorf("the condition PeersUpToDate of %s is %q, not %s", c.Name, got, want)
	}
	return err
}

// mirrorPods returns the names of the pods of rbd-mirror in east and in west.
func (p *proof) mirrorPods(ctx context.Context, st rig.T) (names []string) {
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		names = append(names, rig.Need(c.PodOf(ctx, rig.MirrorLabels))(st).Name)
	}
	return names
}

func startRookToolbox(ctx context.Context, st rig.T, c *rig.CephCluster) {
	rig.Need(c.API.Kubectl(ctx, realceph.Toolbox(node.CephImage), "-n", c.Namespace, "apply", "-f", "-"))(st)
	require.NoError(st, c.WaitForRollout(ctx, c.Namespace, "deployment/rook-ceph-tools"))
}
