//go:build linux

package drtest

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

//go:embed testdata/trim_snapshots.py
var trimScript string

// spaceTestSize is the size of the volume in bytes. It is large enough that Ceph's own objects don't count.
const spaceTestSize = 8 << 20

// withSmallPool protects the volume a, which is full of data, and asks for points. West's quota is in
// bytes, and the flags are those of rbd create.
func withSmallPool(t *testing.T, quota int, flags ...string) *history {
	t.Helper()
	requireRelease(t, cloningRelease())
	w := startBlueStore(t, cloningRelease())
	// The test often waits for the statistics.
	w.west.run("ceph config set mgr mgr_tick_period 1")
	w.west.run("ceph config set mon mon_tick_interval 1")
	w.east.imageFlags = flags
	w.east.provision("a", "a", fmt.Sprintf("--size=%dK", spaceTestSize>>10),
		fmt.Sprintf("--object-size=%dK", spaceTestSize/objectCount>>10))
	require.NoError(t, w.east.Write(t.Context(), imageOf("a"), slices.Repeat([]*string{new("first")}, objectCount),
		false))
	w.west.setQuota(quota)
	h := w.keepPoints(everyPoint, "a")
	h.west.trimSnapshots()
	return h
}

func (s *site) setQuota(bytes int) {
	s.t.Helper()
	s.run("ceph osd pool set-quota pool max_bytes %d", bytes)
}

// trimSnapshots frees the space of removed snapshots, and returns the pool's highest usage since the last call in
// bytes. The statistics are up to date afterwards.
func (s *site) trimSnapshots() (peak int) {
	s.t.Helper()
	out, err := s.Run(s.t.Context(), nil, "python3", "-c", trimScript, plainceph.Pool)
	require.NoError(s.t, err)
	require.NoError(s.t, json.Unmarshal(out, &peak))
	return peak
}

// overwriteAll replaces all data of the volume a. The new state has to arrive within the quota.
func (h *history) overwriteAll(label string, quota int) {
	h.t.Helper()
	h.overwrite(0, objectCount, label)
	h.snapshotAll()
	h.world.await("the snapshot has replaced the one before", func() bool {
		return h.hasCaughtUp() && len(h.west.image("a").Snapshots) == 1
	})
	peak := h.west.trimSnapshots()
	h.t.Logf("with %d points, the pool has used %.2f times the volume's size, of %.2f", len(h.west.pointsOf("a")),
		float64(peak)/spaceTestSize, float64(quota)/spaceTestSize)
	require.Less(h.t, peak, quota, "the pool is full")
	h.round()
}

// The mirror alone needs three versions of the data. The quota has room for one more, and for the reserve.
func TestOverwritingEverythingNeitherFillsThePoolNorLosesTheOldestPoint(t *testing.T) {
	t.Parallel()
	const quota = 4 * spaceTestSize * 10 / 9
	h := withSmallPool(t, quota)
	for _, label := range []string{"second", "third"} {
		h.overwrite(0, 4, label)
		h.transfer()
	}
	before := h.west.pointsOf("a")
	require.Len(t, before, 2)
	h.overwriteAll("overwrite", quota)
	require.Subset(t, h.west.pointsOf("a"), before)
	for i := range 4 {
		h.overwriteAll(fmt.Sprint("overwrite ", i), quota)
	}
	requireData(t, h.east.read("a"), h.west.read("a"), "the copy")
	require.NotContains(t, string(h.west.run("ceph health detail")), "POOL_FULL")
	h.requireAllExact()
	require.Equal(t, before[0], h.west.pointsOf("a")[0])
}

func TestThinVolumesGetPointsInAPoolWithThreeTimesTheirDataFree(t *testing.T) {
	t.Parallel()
	requireRelease(t, cloningRelease())
	w := startBlueStore(t, cloningRelease())
	var names []string
	for n := range 20 {
		names = append(names, fmt.Sprint("thin", n))
	}
	const data = 4 << 20
	together(t, names, func(name string) {
		w.east.provision(name, name, "--size=50G", "--object-size=4M")
		require.NoError(t, w.east.Write(t.Context(), imageOf(name), []*string{new("first")}, false))
	})
	w.west.setQuota(4 * data * len(names))
	w.command().must(protectEvery("1d"))
	a := w.startAgents()
	w.west.askForPoints(everyPoint)
	for _, name := range names {
		a.await(name, status.Protected)
	}
	together(t, names, func(name string) { w.mirror(w.east, w.west, name) })
	a.round()
	for _, name := range names {
		require.Len(t, w.west.pointsOf(name), 1, "%s: %v", name, a.ofWest.status(name).Points.Problem)
	}
}

func (s *site) isFull() bool {
	return strings.Contains(string(s.run("ceph health detail")), "POOL_FULL")
}

// fill gives the pool a quota that is less than its one volume needs, and waits until it is full.
func (w *world) fill(s *site) { w.fillTo(s, spaceTestSize/2) }

func (w *world) fillTo(s *site, quota int) {
	w.t.Helper()
	s.setQuota(quota)
	w.await("the pool is full", s.isFull)
}

func TestAgentDeletesPointsInAFullPool(t *testing.T) {
	t.Parallel()
	for name, flags := range map[string][]string{"with the exclusive lock": nil, "with only layering": onlyLayering} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := withSmallPool(t, 100*spaceTestSize, flags...)
			for i, label := range []string{"second", "third", "fourth", "fifth"} {
				h.overwrite(4*i, 4*i+8, label)
				h.transfer()
			}
			require.Len(t, h.west.pointsOf("a"), 4)
			h.west.trimSnapshots()
			space, err := h.west.pool().FreeSpaceIn(t.Context(), plainceph.Pool)
			require.NoError(t, err)
			require.InDelta(t, 99*spaceTestSize, space.Available, spaceTestSize/4, "shared data counts once")

			h.fill(h.west)
			h.ofWest.round()
			require.Len(t, h.west.pointsOf("a"), 3, "the newest point is deleted early")
			require.ErrorContains(t, forceWest(h.command()), "pool is full. Add capacity")
			before := h.west.storedBytes()
			h.west.askForPoints("1x1s")
			h.ofWest.round()
			require.Len(t, h.west.pointsOf("a"), 1)
			h.requireAllExact()
			h.west.askForPoints("0")
			h.ofWest.round()
			require.Empty(t, h.west.pointsOf("a"))
			h.west.trimSnapshots()
			require.Less(t, h.west.storedBytes(), before)

			h.west.setQuota(0)
			h.overwrite(0, objectCount/2, "after")
			h.transfer()
			h.command().must(toWest)
			requireData(t, h.east.read("a"), h.west.read("a"), "the volume")
		})
	}
}

func TestCommandsThatFreeSpaceWorkInAFullPool(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		prepare func(*history)
		command action
		// isCopiedAgain is true if west gets a new copy.
		isCopiedAgain bool
	}{
		"unprotect": {command: runUnprotect, prepare: func(h *history) { h.east.editNamespace(withoutLabels) }},
		"prune": {command: runPrune, prepare: func(h *history) {
			h.east.deleteClaim("a")
			h.fill(h.east)
		}},
		"resync --permanently": {command: deleteNewerWest, isCopiedAgain: true, prepare: func(h *history) {
			// The new copy would otherwise need more room than the old one, for east's older snapshot.
			h.transfer()
			h.transfer()
			h.command().must(forceWest)
			h.west.write("a", "discarded")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := withSmallPool(t, 100*spaceTestSize)
			h.west.setDeleteDelay(0)
			for _, label := range []string{"second", "third"} {
				h.overwrite(0, objectCount, label)
				h.transfer()
			}
			c.prepare(h)
			h.west.trimSnapshots()
			old := h.west.image("a").ID
			h.fillTo(h.west, 2*spaceTestSize)

			// Ceph only frees the space of snapshots when the test asks for it, so the pool stays full until then.
			if err := c.command(h.command()); c.isCopiedAgain {
				require.ErrorContains(t, err, "Run the command again when Ceph has freed the space")
			} else {
				require.NoError(t, err)
			}
			require.Empty(t, h.west.pointsOf("a"))
			require.False(t, h.west.image("a").Exists())
			h.west.trimSnapshots()
			require.Zero(t, h.west.objectsOf(old))
			h.world.await("the pool has room", func() bool { return !h.west.isFull() })
			if !c.isCopiedAgain {
				return
			}
			h.command().must(c.command)
			requireData(t, h.east.read("a"), h.west.read("a"), "the new copy")
		})
	}
}
