//go:build linux

package drtest

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

//go:embed testdata/trim_snapshots.py
var trimScript string

// spaceTestSize is the size of the volume in bytes. It is large enough that Ceph's own objects don't count.
const spaceTestSize = 8 << 20

// withSmallPool protects the volume a, which has data in its first objects, and asks for points. West's quota is in
// bytes.
func withSmallPool(t *testing.T, objects, quota int) *history {
	t.Helper()
	requireRelease(t, "20")
	w := startBlueStore(t, "20")
	// The test often waits for the statistics.
	w.west.run("ceph config set mgr mgr_tick_period 1")
	w.west.run("ceph config set mon mon_tick_interval 1")
	w.east.provision("a", "a", fmt.Sprintf("--size=%dK", spaceTestSize>>10),
		fmt.Sprintf("--object-size=%dK", spaceTestSize/objectCount>>10))
	require.NoError(t, w.east.Write(t.Context(), imageOf("a"), slices.Repeat([]*string{new("first")}, objects), false))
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

// requireRoomToOverwrite replaces all data of the volume a several times. Each state has to arrive within the quota,
// and the points have to stay.
func (h *history) requireRoomToOverwrite(times, quota int) {
	h.t.Helper()
	for i := range times {
		before := h.west.pointsOf("a")
		h.overwrite(0, objectCount, fmt.Sprint("overwrite ", i))
		h.snapshotAll()
		h.world.await("the snapshot has replaced the one before", func() bool {
			return h.hasCaughtUp() && len(h.west.image("a").Snapshots) == 1
		})
		peak := h.west.trimSnapshots()
		h.t.Logf("with %d points, the pool has used %.2f times the volume's size, of %.2f", len(before),
			float64(peak)/spaceTestSize, float64(quota)/spaceTestSize)
		require.Less(h.t, peak, quota, "the pool is full")
		h.round()
		require.Subset(h.t, h.west.pointsOf("a"), before)
	}
	requireData(h.t, h.east.read("a"), h.west.read("a"), "the copy")
	require.NotContains(h.t, string(h.west.run("ceph health detail")), "POOL_FULL")
	require.ErrorContains(h.t, h.ofWest.status("a").Points.Problem, "The existing points are kept")

	h.requireAllExact()
	oldest := h.west.pointsOf("a")[0]
	require.False(h.t, oldest.IsUnverified)
	require.Contains(h.t, h.west.readImage(oldest.Image), "first")
}

// If each state became a point, the fifth transfer would fill the pool.
func TestOverwritingEverythingNeitherFillsThePoolNorLosesPoints(t *testing.T) {
	t.Parallel()
	const quota = 13 * spaceTestSize / 2
	h := withSmallPool(t, objectCount, quota)
	h.requireRoomToOverwrite(7, quota)
	require.Greater(t, len(h.west.pointsOf("a")), 1)
}

// A point that still shares all data with the copy takes no space yet, so it has the most room to grow.
func TestPoolInWhichTheFirstPointJustFitsNeverFills(t *testing.T) {
	t.Parallel()
	for name, objects := range map[string]int{"a full volume": objectCount, "a thin volume": objectCount * 7 / 10} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			// Mirroring needs this much even without points.
			quota := 3 * spaceTestSize
			h := withSmallPool(t, objects, quota)
			h.transfer()
			require.Empty(t, h.west.pointsOf("a"))
			h.world.await("the first point fits", func() bool {
				quota += spaceTestSize / 8
				h.west.setQuota(quota)
				h.ofWest.round()
				return len(h.west.pointsOf("a")) > 0
			})
			h.requireRoomToOverwrite(4, quota)
		})
	}
}
