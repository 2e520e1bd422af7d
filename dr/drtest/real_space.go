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

	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

//go:embed testdata/trim_snapshots.py
var trimScript string

// SpaceTestSize is the size of the volume in bytes. It is large enough that Ceph's own objects don't count.
const SpaceTestSize = 8 << 20

// WithSmallPool protects the volume a, which is full of data, and asks for points. West's quota is in
// bytes, and the flags are those of rbd create.
func WithSmallPool(t *testing.T, quota int, flags ...string) *History {
	t.Helper()
	w := StartBlueStore(t, CloningRelease())
	// The test often waits for the statistics.
	w.West.Exec("ceph config set mgr mgr_tick_period 1")
	w.West.Exec("ceph config set mon mon_tick_interval 1")
	w.East.ImageFlags = flags
	w.East.Provision("a", "a", fmt.Sprintf("--size=%dK", SpaceTestSize>>10),
		fmt.Sprintf("--object-size=%dK", SpaceTestSize/ObjectCount>>10))
	require.NoError(
		t,
		w.East.WriteObjects(t.Context(), ImageOf("a"), slices.Repeat([]*string{new("first")}, ObjectCount),
			false),
	)
	w.West.SetQuota(quota)
	h := w.KeepPoints(EveryPoint, "a")
	h.West.TrimSnapshots()
	return h
}

// SetQuota limits the size of the mirrored pool.
func (s *Site) SetQuota(bytes int) {
	s.T.Helper()
	s.Exec("ceph osd pool set-quota pool max_bytes %d", bytes)
}

// TrimSnapshots frees the space of removed snapshots, and returns the pool's highest usage since the last call in
// bytes. The statistics are up to date afterwards.
func (s *Site) TrimSnapshots() (peak int) {
	s.T.Helper()
	out, err := s.Run(s.T.Context(), nil, "python3", "-c", trimScript, plainceph.Pool)
	require.NoError(s.T, err)
	require.NoError(s.T, json.Unmarshal(out, &peak))
	return peak
}

// OverwriteAll replaces all data of the volume a. The new state has to arrive within the quota.
func (h *History) OverwriteAll(label string, quota int) {
	h.T.Helper()
	h.Overwrite(0, ObjectCount, label)
	h.SnapshotAll()
	h.World.Await("the snapshot has replaced the one before", func() bool {
		return h.HasCaughtUp() && len(h.West.Image("a").Snapshots) == 1
	})
	peak := h.West.TrimSnapshots()
	h.T.Logf("with %d points, the pool has used %.2f times the volume's size, of %.2f", len(h.West.PointsOf("a")),
		float64(peak)/SpaceTestSize, float64(quota)/SpaceTestSize)
	require.Less(h.T, peak, quota, "the pool is full")
	h.Round()
}

// IsFull returns whether Ceph reports a full pool.
func (s *Site) IsFull() bool {
	return strings.Contains(string(s.Exec("ceph health detail")), "POOL_FULL")
}
