package recipes_test

import (
	"context"
	"maps"
	"net/netip"
	"strconv"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// The object that is written before the takeover, and read from west after it.
const (
	takeoverObject  = "before"
	takeoverContent = "written in Rook's own mode"
)

func (p *recipe) takeoverSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "both clusters run with the stand-in of Submariner, and east has Rook",
			p.startClustersetWithRook),
		rig.NewStep("ceph", "Rook's multiClusterService gives a new Ceph cluster in east its global IPs",
			p.createInRooksMode),
		rig.NewStep("advice", "plan, status and check give the safe order of a takeover", p.adviseTakeover),
		rig.NewStep("takeover", "all addresses stay, no mon or mgr restarts, and each OSD restarts once", p.takeOver),
		rig.NewStep("peer-access", "a pod in west reaches every daemon, and reads the data", p.readAfterTakeover),
	}
}

// createInRooksMode creates a Ceph cluster in a namespace that isn't enabled. Rook looks up each global IP in the DNS
// server of the stand-in, which all pods use.
func (p *recipe) createInRooksMode(ctx context.Context, st rig.T) {
	p.EastCeph = sites.NewRookCluster(ctx, st, p.East, 3)
	c := p.EastCeph
	sites.CreateCephCluster(ctx, st, c, sites.FastStatus,
		"network: {multiClusterService: {enabled: true, clusterID: "+c.ID+"}}")
	// Rook creates each OSD without its global IP, and doesn't wait for the pod that has it.
	for id := range c.OSDs {
		require.NoError(st, c.WaitForRollout(ctx, c.Namespace, "deployment/rook-ceph-osd-"+strconv.Itoa(id)))
	}
	require.NoError(st, rig.Until(ctx, func() error { return c.CheckOSDsMigrated(ctx) }))
	// With all copies on one host, no OSD would ever be ok-to-stop.
	sites.SpreadOverThreeHosts(ctx, st, c)
	sites.CreateVolumesPool(ctx, st, c, "host")
	require.NoError(st, realceph.PutObject(ctx, c.Shell, "volumes", takeoverObject, strings.NewReader(takeoverContent)))
	sites.WaitForIdleRook(ctx, st, c)
	c.CheckAddresses(ctx, st)
}

func (p *recipe) adviseTakeover(ctx context.Context, st rig.T) {
	p.terminalOfEast(ctx, st).RunPages("takeover-plan")
	requireAdvice(ctx, st, p.EastCeph, "Enable the namespace first")
}

// requireAdvice asserts that plan, status and check all give the next step of the takeover, and its effects.
func requireAdvice(ctx context.Context, st rig.T, c *rig.CephCluster, step string) {
	for command, wantedCode := range map[string]int{"plan": 0, "status": 1, "check": 1} {
		out, code, err := c.Command(ctx, command)
		require.NoError(st, err)
		require.Equal(st, wantedCode, code, "%s:\n%s", command, out)
		for _, want := range []string{step, "All addresses stay the same, and no mon stops", "restarts each OSD once"} {
			require.Contains(st, rig.OneLine(out), want, command)
		}
	}
	st.Notef("plan, status and check say: %s", step)
}

func (p *recipe) takeOver(ctx context.Context, st rig.T) {
	c, t := p.EastCeph, p.terminalOfEast(ctx, st)
	mons, osds := rig.Need(realceph.MonDump(ctx, c.Shell))(st), osdAddresses(ctx, st, c)
	firstEpoch := rig.Need(realceph.OSDEpoch(ctx, c.Shell))(st)
	pods := sites.DaemonRestarts(ctx, st, c)
	observer := c.ObserveMigration(st)

	t.RunPages("takeover-enable")
	requireAdvice(ctx, st, c, "To finish the takeover")
	require.Equal(st, pods, sites.DaemonRestarts(ctx, st, c), "enabling the namespace must not restart anything")

	t.RunPages("takeover-switch")
	sites.WaitForIdleRook(ctx, st, c)
	require.NoError(st, rig.Until(ctx, func() error { return c.CheckAllUp(ctx) }))
	t.RunPages("takeover-check")
	require.Contains(st, t.RunPages("takeover-plan"), "Nothing to migrate.")

	c.CheckAddresses(ctx, st)
	require.Equal(st, mons, rig.Need(realceph.MonDump(ctx, c.Shell))(st))
	lastEpoch := rig.Need(realceph.OSDEpoch(ctx, c.Shell))(st)
	for epoch := firstEpoch; epoch <= lastEpoch; epoch++ {
		require.Equal(st, osds, osdAddresses(ctx, st, c, strconv.Itoa(epoch)), "epoch %d of the osdmap", epoch)
	}
	require.Equal(st, withoutOSDs(pods), withoutOSDs(sites.DaemonRestarts(ctx, st, c)), "restarts of the mons and mgrs")
	require.Equal(st, map[string]int{"mon a": 1, "mon b": 1, "mon c": 1, "osd 0": 2, "osd 1": 2, "osd 2": 2},
		observer.PodCounts(), "pods of each daemon")
	st.Notef("each OSD restarted once, and had the same address in the epochs %d to %d", firstEpoch, lastEpoch)
}

// osdAddresses returns the address of each OSD for clients, in an epoch of the osdmap or else in the latest one.
func osdAddresses(ctx context.Context, st rig.T, c *rig.CephCluster, epoch ...string) map[string]netip.Addr {
	addresses := map[string]netip.Addr{}
	for id, osd := range rig.Need(realceph.OSDDump(ctx, c.Shell, epoch...))(st) {
		addresses[id] = osd.Public.Addr()
	}
	return addresses
}

// withoutOSDs returns the result of sites.DaemonRestarts without the pods of OSDs.
func withoutOSDs(restarts map[string]int32) map[string]int32 {
	others := maps.Clone(restarts)
	maps.DeleteFunc(others, func(pod string, _ int32) bool { return strings.HasPrefix(pod, "rook-ceph-osd-") })
	return others
}

func (p *recipe) readAfterTakeover(ctx context.Context, st rig.T) {
	inWest := p.WestCeph.Shell.To(p.EastCeph.Shell.Access)
	p.ReachAllDaemons(ctx, st, inWest)
	require.Equal(st, rig.SumOf([]byte(takeoverContent)),
		rig.Need(realceph.ObjectSum(ctx, inWest, "volumes", takeoverObject))(st))
}
