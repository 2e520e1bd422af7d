//go:build linux

package points_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// The mirror alone needs three versions of the data. The quota has room for one more, and for the reserve.
func TestOverwritingEverythingNeitherFillsThePoolNorLosesTheOldestPoint(t *testing.T) {
	t.Parallel()
	const quota = 4 * drtest.SpaceTestSize * 10 / 9
	h := drtest.WithSmallPool(t, quota)
	for _, label := range []string{"second", "third"} {
		h.Overwrite(0, 4, label)
		h.Transfer()
	}
	before := h.West.PointsOf("a")
	require.Len(t, before, 2)
	h.OverwriteAll("overwrite", quota)
	require.Subset(t, h.West.PointsOf("a"), before)
	for i := range 4 {
		h.OverwriteAll(fmt.Sprint("overwrite ", i), quota)
	}
	drtest.RequireData(t, h.East.Read("a"), h.West.Read("a"), "the copy")
	require.NotContains(t, string(h.West.Exec("ceph health detail")), "POOL_FULL")
	requireAllExact(h)
	require.Equal(t, before[0], h.West.PointsOf("a")[0])
}

func TestThinVolumesGetPointsInAPoolWithThreeTimesTheirDataFree(t *testing.T) {
	t.Parallel()
	w := drtest.StartBlueStore(t, drtest.CloningRelease())
	var names []string
	for n := range 20 {
		names = append(names, fmt.Sprint("thin", n))
	}
	const data = 4 << 20
	drtest.Together(t, names, func(name string) {
		w.East.Provision(name, name, "--size=50G", "--object-size=4M")
		require.NoError(t, w.East.WriteObjects(t.Context(), drtest.ImageOf(name), []*string{new("first")}, false))
	})
	w.West.SetQuota(4 * data * len(names))
	w.Command().Must(drtest.ProtectEvery("1d"))
	a := w.StartAgents()
	w.West.AskForPoints(drtest.EveryPoint)
	for _, name := range names {
		a.Await(name, status.Protected)
	}
	drtest.Together(t, names, func(name string) { w.Mirror(w.East, w.West, name) })
	a.Round()
	for _, name := range names {
		require.Len(t, w.West.PointsOf(name), 1, "%s: %v", name, a.OfWest.Status(name).Points.Problem)
	}
}

// fill gives the pool a quota that is less than its one volume needs, and waits until it is full.
func fill(w *drtest.World, s *drtest.Site) { fillTo(w, s, drtest.SpaceTestSize/2) }

func fillTo(w *drtest.World, s *drtest.Site, quota int) {
	w.T.Helper()
	s.SetQuota(quota)
	w.Await("the pool is full", s.IsFull)
}

func TestAgentDeletesPointsInAFullPool(t *testing.T) {
	t.Parallel()
	for name, flags := range map[string][]string{
		"with the exclusive lock": nil, "with only layering": drtest.OnlyLayering,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := drtest.WithSmallPool(t, 100*drtest.SpaceTestSize, flags...)
			for i, label := range []string{"second", "third", "fourth", "fifth"} {
				h.Overwrite(4*i, 4*i+8, label)
				h.Transfer()
			}
			require.Len(t, h.West.PointsOf("a"), 4)
			h.West.TrimSnapshots()
			space, err := h.West.Pool().FreeSpaceIn(t.Context(), plainceph.Pool)
			require.NoError(t, err)
			require.InDelta(t, 99*drtest.SpaceTestSize, space.Available, drtest.SpaceTestSize/4,
				"shared data counts once")

			fill(h.World, h.West)
			h.OfWest.RunRound()
			require.Len(t, h.West.PointsOf("a"), 3, "the newest point is deleted early")
			require.ErrorContains(t, drtest.ForceWest(h.Command()), "pool is full. Add capacity")
			before := h.West.StoredBytes()
			h.West.AskForPoints("1x1s")
			h.OfWest.RunRound()
			require.Len(t, h.West.PointsOf("a"), 1)
			requireAllExact(h)
			h.West.AskForPoints("0")
			h.OfWest.RunRound()
			require.Empty(t, h.West.PointsOf("a"))
			h.West.TrimSnapshots()
			require.Less(t, h.West.StoredBytes(), before)

			h.West.SetQuota(0)
			h.Overwrite(0, drtest.ObjectCount/2, "after")
			h.Transfer()
			h.Command().Must(drtest.ToWest)
			drtest.RequireData(t, h.East.Read("a"), h.West.Read("a"), "the volume")
		})
	}
}

func TestCommandsThatFreeSpaceWorkInAFullPool(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		prepare func(*drtest.History)
		command drtest.Action
		// isCopiedAgain is true if west gets a new copy.
		isCopiedAgain bool
	}{
		"unprotect": {
			command: drtest.RunUnprotect,
			prepare: func(h *drtest.History) { h.East.EditNamespace(drtest.WithoutLabels) },
		},
		"prune": {command: drtest.PruneRecent, prepare: func(h *drtest.History) {
			h.East.DeleteClaim("a")
			fill(h.World, h.East)
		}},
		"resync --permanently": {
			command: drtest.DeleteNewerWest, isCopiedAgain: true, prepare: func(h *drtest.History) {
				// The new copy would otherwise need more room than the old one, for east's older snapshot.
				h.Transfer()
				h.Transfer()
				h.Command().Must(drtest.ForceWest)
				h.West.Write("a", "discarded")
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := drtest.WithSmallPool(t, 100*drtest.SpaceTestSize)
			h.West.SetDeleteDelay(0)
			for _, label := range []string{"second", "third"} {
				h.Overwrite(0, drtest.ObjectCount, label)
				h.Transfer()
			}
			c.prepare(h)
			h.West.TrimSnapshots()
			old := h.West.Image("a").ID
			fillTo(h.World, h.West, 2*drtest.SpaceTestSize)

			// Ceph only frees the space of snapshots when the test asks for it, so the pool stays full until then.
			if err := c.command(h.Command()); c.isCopiedAgain {
				require.ErrorContains(t, err, "Run the command again when Ceph has freed the space")
			} else {
				require.NoError(t, err)
			}
			require.Empty(t, h.West.PointsOf("a"))
			require.False(t, h.West.Image("a").Exists())
			h.West.TrimSnapshots()
			require.Zero(t, h.West.ObjectsOf(old))
			h.World.Await("the pool has room", func() bool { return !h.West.IsFull() })
			if !c.isCopiedAgain {
				return
			}
			h.Command().Must(c.command)
			drtest.RequireData(t, h.East.Read("a"), h.West.Read("a"), "the new copy")
		})
	}
}
