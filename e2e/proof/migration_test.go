package proof_test

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// maxPause is the time after which a client that waits for Ceph counts as failed. An election takes up to 15 s, and
// longer on a busy machine.
const maxPause = 2 * time.Minute

// shortMonTimeout is the time after which Rook replaces a mon of the plain cluster. A mon that only restarts is
// back before that. It is too short for a move, so the migration replaces the mons.
const shortMonTimeout = 30 * time.Second

// migrated is the image that clients use during the migration.
var migrated = disk{pool: "moved", image: "disk"}

// migrate migrates the plain cluster by labelling its namespace, while clients use it.
func (p *proof) migrate(ctx context.Context, pt point) {
	c := p.plain
	require.NoError(pt, realceph.CreatePool(ctx, c.shell, migrated.pool))
	require.NoError(pt, realceph.CreateImage(ctx, c.shell, migrated.pool, migrated.image, imageSize))
	watcher := c.observeMigration(pt)
	clients := c.startClients(ctx, pt, migrated, time.Second)
	require.Equal(pt, []string{"mon a", "mon b", "mon c", "osd 0", "osd 1", "osd 2"}, watcher.Up())

	started := time.Now()
	c.label(ctx, pt, enabledLabel)
	require.NoError(pt, until(ctx, c.checkMonsReplaced))
	p.replacements = time.Since(started)
	require.NoError(pt, until(ctx, c.checkMemoryIsGlobal))
	require.NoError(pt, until(ctx, func() error { return c.checkOSDsMigrated(ctx) }))
	took := time.Since(started)
	watcher.waitForReason(ctx, pt, "migration_done")
	all := clients.stop(ctx, pt)
	pt.logf("%s: 3 mons were migrated %.0fs after the namespace got the label, and 3 OSDs after %.0fs",
		c.name, p.replacements.Seconds(), took.Seconds())

	a := need(readAccess(ctx, c.node.Client, c.namespace))(pt)
	c.shell = c.shell.to(a)
	c.checkAddresses(ctx, pt)
	require.Empty(pt, watcher.Violations())
	require.Equal(pt, map[string]int{
		"mon a": 1, "mon b": 2, "mon c": 2, "mon d": 2, "mon e": 2, "mon f": 1, "osd 0": 2, "osd 1": 2, "osd 2": 2,
	}, watcher.PodCounts())
	require.Zero(pt, c.operator.Journal().Count(rookstandin.FailoverReverted))
	c.failMgr(ctx, pt)
	require.Equal(pt, 2, watcher.mgrPodCount(), "pods of the mgr")
	pt.logf("at most one mon or OSD was down at any time; four mons, each OSD and the mgr restarted once")
	checkClients(pt, all)
}

// checkMonsReplaced returns an error until Rook has removed three mons, each after its replacement was in quorum.
func (c *cephCluster) checkMonsReplaced() error {
	if removed := c.operator.Journal().Count(rookstandin.MonRemoved); removed < 3 {
		return fmt.Errorf("Rook has removed %d mons of %s", removed, c.name)
	}
	return nil
}

// checkMemoryIsGlobal returns an error until Rook has the global IPs of all mons in memory.
func (c *cephCluster) checkMemoryIsGlobal() error {
	for id, endpoint := range c.operator.Memory() {
		if !c.cluster.global.Contains(endpoint.Addr()) {
			return fmt.Errorf("Rook uses mon %s of %s at %s", id, c.name, endpoint)
		}
	}
	return nil
}

// checkOSDsMigrated returns an error until all OSDs use their global IPs.
func (c *cephCluster) checkOSDsMigrated(ctx context.Context) error {
	a, err := readAccess(ctx, c.node.Client, c.namespace)
	if err != nil {
		return err
	}
	osds, err := realceph.OSDDump(ctx, c.shell.to(a))
	for id, osd := range osds {
		if osd.Up != 1 || !c.cluster.global.Contains(osd.Public.Addr()) {
			return fmt.Errorf("osd.%s of %s is up: %d, at %s", id, c.name, osd.Up, osd.Public.Addr())
		}
	}
	return err
}

// checkClients asserts that no client failed or waited too long, and that the quorum was never lost for long.
func checkClients(pt point, all []request) {
	for what, doing := range map[string]string{
		"image":  "a connected client wrote and read an RBD image",
		"object": "a connected client wrote and read an object",
		"new":    "new clients wrote and read an object",
		"status": "the mons returned the status",
	} {
		times, took, failures := slowest(all, what)
		require.Empty(pt, failures, what)
		require.Greater(pt, times, 30, what)
		require.Less(pt, took, maxPause, what)
		pt.logf("%s %d times, the slowest in %.1fs", doing, times, took.Seconds())
	}
	checkQuorumOverTime(pt, slices.DeleteFunc(slices.Clone(all), func(r request) bool { return r.Kind != "status" }))
}

// checkQuorumOverTime asserts that at most one mon was out of quorum. Exception: while a new mon joins, there is no
// quorum for a short time, because the monmap already contains the new mon besides the removed one. Connected clients
// continue.
func checkQuorumOverTime(pt point, requests []request) {
	fewest, slowest, since := requests[0].OSDsUp, 0.0, requests[0].Start
	for _, r := range requests {
		fewest = min(fewest, r.OSDsUp)
		if r.Quorum == 0 {
			slowest = max(slowest, r.Start+r.Took-since)
			continue
		}
		since = r.Start
		require.LessOrEqual(pt, r.Mons-r.Quorum, 1, "mons out of quorum: %+v", r)
		require.Greater(pt, 2*r.Quorum, r.Mons, "%+v", r)
	}
	pt.logf("at most one mon was out of quorum; while a mon joined, there was no quorum for up to %.0fs", slowest)
	require.Less(pt, slowest, maxPause.Seconds(), "time without quorum")
	require.GreaterOrEqual(pt, fewest, 2)
}

// mirrorMigrated checks that west gets the data that was written during and after the migration.
func (p *proof) mirrorMigrated(ctx context.Context, pt point) {
	c := p.plain
	require.NoError(pt, realceph.CreatePool(ctx, p.westCeph.shell, migrated.pool))
	require.NoError(pt, realceph.Peer(ctx, c.shell, p.westCeph.shell, migrated.pool))
	written := need(realceph.ImageSum(ctx, c.shell, migrated.pool, migrated.image))(pt)
	started := time.Now()
	require.NoError(pt, p.westCeph.waitForImage(ctx, migrated, written))
	pt.logf("the data of the migration is in west after %.0fs, SHA-256 %s...",
		time.Since(started).Seconds(), written[:16])
	c.writeAndMirror(ctx, pt, p.westCeph, migrated, writeSize)
}
