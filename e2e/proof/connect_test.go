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
func (p *proof) connectPool(ctx context.Context, pt rig.Point) {
	manifest := fmt.Appendf(nil, "---\n{apiVersion: ceph.rook.io/v1, kind: CephBlockPool, metadata: {name: %s}, "+
		"spec: {mirroring: {enabled: true, mode: image}, statusCheck: {mirror: {interval: 10s}}}}", rig.Pool)
	for _, c := range []*rig.CephCluster{p.WestCeph, p.EastCeph} {
		rig.Need(c.Node.Kubectl(ctx, manifest, "-n", c.Namespace, "apply", "-f", "-"))(pt)
		startMirror(ctx, pt, c)
		startRookToolbox(ctx, pt, c)
	}
	before := p.mirrorPods(ctx, pt)
	require.Contains(pt, p.RunConnect(ctx, pt, 1, "--dry-run"), "in west: would create Secret")
	started := time.Now()
	out := p.RunConnect(ctx, pt, 0)
	require.Contains(pt, out, "east can reach the 6 daemons in west")
	require.Contains(pt, out, "west can reach the 6 daemons in east")
	require.Equal(pt, 2, strings.Count(out, "Rook reports that mirroring works"), out)
	require.Equal(pt, before, p.mirrorPods(ctx, pt))
	for _, c := range []*rig.CephCluster{p.WestCeph, p.EastCeph} {
		require.Equal(pt, "604800", strings.TrimSpace(
			rig.Need(c.Shell.Run(ctx, nil, "rbd", "config", "pool", "get", rig.Pool,
				"rbd_mirroring_delete_delay"))(pt)))
	}
	pt.Notef("connect has checked, probed and connected both clusters in %.0fs", time.Since(started).Seconds())
}

// renewToken replaces the remaining mons of the token of east, and repairs the mirror in west with connect.
func (p *proof) renewToken(ctx context.Context, pt rig.Point) {
	east, west, d := p.EastCeph, p.WestCeph, rig.Disk{Pool: rig.Pool, Image: "csi-vol-renewed"}
	startRookToolbox(ctx, pt, west)
	require.NoError(pt, checkTokensCurrent(ctx, east, "True"))
	replaceFirstMons(ctx, pt, east)
	startRookToolbox(ctx, pt, east)
	// A mgr that misses its beacons during a failover starts again with the first mons, and never returns.
	deletePod(ctx, pt, east, rig.MgrLabels)
	east.WaitForMgr(ctx, pt, realceph.Mgr{})
	require.NoError(pt, rig.Until(ctx, func() error { return checkTokensCurrent(ctx, east, "False") }))
	require.NoError(pt, checkTokensCurrent(ctx, west, "True"))
	pt.Notef("in east, the condition PeersUpToDate is False")

	// kubectl waits until the old daemon has ended. Until then, it would copy the new image.
	rig.Need(west.Node.Kubectl(ctx, nil, "-n", west.Namespace, "delete", "pods", "-l",
		"app="+rig.MirrorLabels["app"]))(pt)
	require.NoError(pt, rig.Until(ctx, func() error { return realceph.CheckCutOff(ctx, west.Shell, d.Pool) }))
	rig.Need(east.Shell.Run(ctx, nil, "rbd", "create", d.Spec(), "--size=64M"))(pt)
	rig.Need(east.Shell.Run(ctx, nil, "rbd", "mirror", "image", "enable", d.Spec(), "snapshot"))(pt)
	pt.Notef("after a restart, rbd-mirror in west reports that it cannot connect to east")

	before := p.mirrorPods(ctx, pt)
	out := p.RunConnect(ctx, pt, 1, "--dry-run")
	require.Contains(pt, out, "in west: would renew Secret cluster-peer-token-east-mirrored, which has old mons")
	require.Contains(pt, out, "in east: the token is current")
	require.Equal(pt, before, p.mirrorPods(ctx, pt))
	require.NoError(pt, checkTokensCurrent(ctx, east, "False"))
	require.NotContains(pt, rig.Need(west.Shell.Run(ctx, nil, "rbd", "ls", d.Pool))(pt), d.Image)

	started := time.Now()
	p.RunConnect(ctx, pt, 0)
	renewed := p.mirrorPods(ctx, pt)
	require.Equal(pt, before[0], renewed[0], "the import in west doesn't concern rbd-mirror in east")
	require.NotEqual(pt, before[1], renewed[1], "rbd-mirror in west")
	pt.Notef("connect has renewed the token and restarted one mirror daemon in %.0fs", time.Since(started).Seconds())
	writeAndMirror(ctx, pt, east, west, d, 0)
	writeAndMirror(ctx, pt, west, east, p.Data, 0)
	require.NoError(pt, rig.Until(ctx, func() error { return checkTokensCurrent(ctx, east, "True") }))

	out = p.RunConnect(ctx, pt, 0, "--dry-run")
	require.NotContains(pt, out, "in west: only the Secret is compared", "west has a toolbox, so Ceph's peer is read")
	p.RunConnect(ctx, pt, 0, "--skip-checks")
	require.Equal(pt, renewed, p.mirrorPods(ctx, pt))
	pt.Notef("PeersUpToDate is True again, --dry-run succeeds, and another run restarts no daemon")
}

// replaceFirstMons lets Rook replace the mons a to c, except the one that replace-mon has already replaced.
func replaceFirstMons(ctx context.Context, pt rig.Point, c *rig.CephCluster) {
	// Globalnet reuses a released address at once, unless another Service takes it first.
	c.MCS.SetFreshAddresses(true)
	pt.Cleanup(func() { c.MCS.SetFreshAddresses(false) })
	for _, id := range []string{"a", "b", "c"} {
		if _, exists := c.Operator.Memory()[id]; exists {
			require.NoError(pt, c.Operator.FailOver(ctx, id))
			c.Shell = c.Shell.To(rig.Need(rig.ReadAccess(ctx, c.Node.Client, c.Namespace))(pt))
			require.NoError(pt, c.WaitForMemory(ctx))
		}
	}
	mons := rig.Need(realceph.MonDump(ctx, c.Shell))(pt)
	require.Equal(pt, []string{"d", "e", "f"}, slices.Sorted(maps.Keys(mons)))
	for id, mon := range mons {
		c.RequireGlobalIP(pt, "rook-ceph-mon-"+id, mon.Addr())
		require.NotContains(pt, c.FirstMonHost, mon.Addr().String()+":")
	}
	pt.Notef("%s: the mons have moved from %s to %s", c.Name, c.FirstMonHost, c.Shell.Access.MonHost)
}

// checkTokensCurrent returns an error unless the condition PeersUpToDate has the status.
func checkTokensCurrent(ctx context.Context, c *rig.CephCluster, want string) error {
	got, err := c.Node.Kubectl(ctx, nil, "-n", c.Namespace, "get", "cephclusteraddresses", c.Name, "-o",
		`jsonpath={.status.conditions[?(@.type=="PeersUpToDate")].status}`)
	if err == nil && got != want {
		err = fmt.Errorf("the condition PeersUpToDate of %s is %q, not %s", c.Name, got, want)
	}
	return err
}

// mirrorPods returns the names of the pods of rbd-mirror in east and in west.
func (p *proof) mirrorPods(ctx context.Context, pt rig.Point) (names []string) {
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		names = append(names, rig.Need(c.PodOf(ctx, rig.MirrorLabels))(pt).Name)
	}
	return names
}

func startRookToolbox(ctx context.Context, pt rig.Point, c *rig.CephCluster) {
	rig.Need(c.Node.Kubectl(ctx, realceph.Toolbox(node.CephImage), "-n", c.Namespace, "apply", "-f", "-"))(pt)
	require.NoError(pt, c.WaitForRollout(ctx, c.Namespace, "deployment/rook-ceph-tools"))
}
