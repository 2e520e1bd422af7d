package scenarios_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// drift gives the Services of mons other global IPs, and waits until fallback Services serve the old ones.
func (c *cluster) drift(mons ...string) {
	c.t.Helper()
	for _, id := range mons {
		c.World.MCS.Reallocate(c.Namespace, "rook-ceph-mon-"+id)
	}
	for _, id := range mons {
		c.waitUntil("mon "+id+" is reported and served", func() bool {
			return c.addresses().Unhealthy["mon-"+id] == "address_drifted" &&
				c.served()["mon-"+id] == c.Ceph.Monmap()[id].String()
		})
	}
}

func (c *cluster) waitUntilHealed() {
	c.t.Helper()
	c.waitForGlobalIPs(1)
	c.waitUntilMgrsKnowTheMons()
	c.waitUntilMovesEnd()
	c.waitUntilReady()
	c.waitForFallbacks(nil)
}

func driftHeals(t *testing.T) {
	c := withNetwork.newNamespace(t, 1, true)
	c.createClusterForMoves("10m")
	c.waitUntilReady()

	c.step("one mon moves, and no mgr restarts", func(t *testing.T) {
		moves := c.observeMoves()
		c.label("migrate", "false")
		c.drift("b")
		c.label("migrate", "true")
		c.waitUntilHealed()
		require.Equal(t, map[string]int{"mon-b": 1}, moves.end())
	})
	c.step("without a quorum, nothing restarts", func(t *testing.T) {
		c.label("migrate", "false")
		c.drift("a", "b", "c")
		templates := c.templates()
		c.Ceph.Kill("a")
		c.Ceph.Kill("b")
		c.label("migrate", "true")
		c.waitForMigration("no_quorum")
		require.Contains(t, c.status().Out, "docs/operate/recovery.md")
		c.waitForRookStatus()
		require.Nil(t, c.move())
		require.Equal(t, templates, c.templates())
		c.label("migrate", "false")
		c.Ceph.Revive("a")
		c.Ceph.Revive("b")
	})
	c.step("all mons move, and the mgrs restart", func(t *testing.T) {
		moves := c.observeMoves()
		c.label("migrate", "true")
		c.waitUntilHealed()
		require.Equal(t, map[string]int{"mon-a": 1, "mon-b": 1, "mon-c": 1, "mgr-a": 1, "mgr-b": 1}, moves.end())
		moves.requireStandbyFirst()
		c.requireMonStates("ok")
	})
}

// replacementOfMons has a timeout that is too short for a move, so the mons are replaced without a label.
func replacementOfMons(t *testing.T) {
	c := withNetwork.newNamespace(t, 1, false)
	c.createClusterForMoves("15s")
	c.step("four mons restart around the replacements, and then the mgrs", func(t *testing.T) {
		moves := c.observeMoves()
		c.label("enabled", "true")
		c.waitUntilHealed()
		require.Equal(t, map[string]int{
			"mon-b": 1, "mon-c": 1, "mon-d": 2, "mon-e": 2, "mon-f": 1, "osd-0": 1, "mgr-a": 1, "mgr-b": 1,
		}, moves.end())
		moves.requireStandbyFirst()
	})
	c.step("no mgr restarts after a failover", func(t *testing.T) {
		moves := c.observeMoves()
		require.NoError(t, c.Operator.FailOver(t.Context(), "d"))
		c.reconcile()
		c.waitUntilHealed()
		c.waitForRookStatus()
		require.Equal(t, map[string]int{"mon-g": 1}, moves.end())
	})
}

func driftedMonIsReplaced(t *testing.T) {
	// No other scenario may take the released address.
	c := withNetwork.newNamespace(t, networkSlots, true)
	c.label("mon-migration", "replace")
	c.createClusterForMoves("10m")
	c.waitUntilReady()
	c.World.MCS.SetFreshAddresses(false)
	defer c.World.MCS.SetFreshAddresses(true)
	released := c.Ceph.Monmap()["b"]
	c.drift("b")

	c.waitUntil("Rook has replaced mon b", func() bool { return c.Operator.FailOver(t.Context(), "b") == nil })
	c.waitUntil("an event reports it", func() bool { return slices.Contains(c.events(), "AddressesSwapped") })
	c.waitUntilHealed()
	require.NotContains(t, slices.Collect(maps.Values(c.Ceph.Monmap())), released)
}
