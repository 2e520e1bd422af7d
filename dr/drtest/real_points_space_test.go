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
	requireRelease(t, "20")
	w := startBlueStore(t, "20")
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
	requireRelease(t, "20")
	w := startBlueStore(t, "20")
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

// fill lowers the quota until the pool is full.
func (w *world) fill(s *site) {
	w.t.Helper()
	s.setQuota(spaceTestSize / 2)
	w.await("the pool is full", func() bool {
		return strings.Contains(string(s.run("ceph health detail")),
			"POOL_FULL")
	})
}

func TestFullPoolDoesNotBlockTheWayOut(t *testing.T) {
	t.Parallel()
	h := withSmallPool(t, 100*spaceTestSize, onlyLayering...)
	for _, label := range []string{"second", "third", "fourth"} {
		h.overwrite(0, 4, label)
		h.transfer()
	}
	require.Len(t, h.west.pointsOf("a"), 3)
	h.west.trimSnapshots()
	space, err := h.west.pool().FreeSpaceIn(t.Context(), plainceph.Pool)
	require.NoError(t, err)
	require.InDelta(t, 99*spaceTestSize, space.Available, spaceTestSize/4, "shared data counts once")

	h.fill(h.west)
	h.ofWest.round()
	require.Len(t, h.west.pointsOf("a"), 2, "the newest point is deleted early")
	require.ErrorContains(t, forceWest(h.command()), "pool is full. Add capacity")
	h.west.askForPoints("0")
	h.ofWest.round()
	require.Empty(t, h.west.pointsOf("a"))

	h.west.setQuota(0)
	h.world.await("the failover finds room", func() bool { return forceWest(h.command()) == nil })
	requireData(t, h.east.read("a"), h.west.read("a"), "the volume")
}
