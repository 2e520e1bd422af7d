package proof_test

import (
	"context"
	"fmt"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// shortMonTimeout is the time after which Rook replaces a mon of the plain cluster. A mon that only restarts is
// back before that. It is too short for a move, so the migration replaces the mons.
const shortMonTimeout = 30 * time.Second

// migrated is the image that clients use during the migration.
var migrated = rig.Disk{Pool: "moved", Image: "disk"}

// migrate migrates the plain cluster by labelling its namespace, while clients use it.
func (p *proof) migrate(ctx context.Context, st rig.T) {
	c := p.Plain
	require.NoError(st, realceph.CreatePool(ctx, c.Shell, migrated.Pool))
	require.NoError(st, realceph.CreateImage(ctx, c.Shell, migrated.Pool, migrated.Image, rig.ImageSize))
	watcher := c.ObserveMigration(st)
	clients := c.StartClients(ctx, st, migrated, time.Second)
	require.Equal(st, []string{"mon a", "mon b", "mon c", "osd 0", "osd 1", "osd 2"}, watcher.Up())

	started := time.Now()
	c.Label(ctx, st, rig.EnabledLabel)
	require.NoError(st, rig.Until(ctx, func() error { return checkMonsReplaced(c) }))
	replaced := time.Since(started)
	require.NoError(st, rig.Until(ctx, func() error { return checkMemoryIsGlobal(c) }))
	require.NoError(st, rig.Until(ctx, func() error { return c.CheckOSDsMigrated(ctx) }))
	took := time.Since(started)
	watcher.WaitForReason(ctx, st, "migration_done")
	all := clients.Stop(ctx, st)
	st.Notef("%s: 3 mons were migrated %.0fs after the namespace got the label, and 3 OSDs after %.0fs",
		c.Name, replaced.Seconds(), took.Seconds())

	a := rig.Need(rig.ReadAccess(ctx, c.API.Client, c.Namespace))(st)
	c.Shell = c.Shell.To(a)
	c.CheckAddresses(ctx, st)
	require.Empty(st, watcher.Violations())
	require.Equal(st, map[string]int{
		"mon a": 1, "mon b": 2, "mon c": 2, "mon d": 2, "mon e": 2, "mon f": 1, "osd 0": 2, "osd 1": 2, "osd 2": 2,
	}, watcher.PodCounts())
	require.Zero(st, c.Operator.Journal().Count(rookstandin.FailoverReverted))
	c.FailMgr(ctx, st)
	require.Equal(st, 2, watcher.MgrPodCount(), "pods of the mgr")
	st.Notef("at most one mon or OSD was down at any time; four mons, each OSD and the mgr restarted once")
	rig.CheckClients(st, all)
}

// checkMonsReplaced returns an error until Rook has removed three mons, each after its replacement was in quorum.
func checkMonsReplaced(c *rig.CephCluster) error {
	if removed := c.Operator.Journal().Count(rookstandin.MonRemoved); removed < 3 {
		return fmt.Errorf("Rook has removed %d mons of %s", removed, c.Name)
	}
	return nil
}

// checkMemoryIsGlobal returns an error until Rook has the global IPs of all mons in memory.
func checkMemoryIsGlobal(c *rig.CephCluster) error {
	for id, endpoint := range c.Operator.Memory() {
		if !c.Cluster.Global.Contains(endpoint.Addr()) {
			return fmt.Errorf("Rook uses mon %s of %s at %s", id, c.Name, endpoint)
		}
	}
	return nil
}
