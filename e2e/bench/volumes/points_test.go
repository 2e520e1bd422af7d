//go:build linux

package volumes

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

//go:embed testdata/change_all.py
var changeAllScript string

// change is a write to each object of all volumes. The offset and length are in bytes, and the seed selects the data.
type change struct{ seed, offset, length int }

// BenchmarkTransferWithPoints compares a transfer of 20 volumes that have 24 points each with the same transfer in a
// second pair of clusters without points. e2e/bench/README.md has the command.
func BenchmarkTransferWithPoints(b *testing.B) {
	release := drtest.CloningRelease()
	const volumeCount, pointCount, maxRatio = 20, 24, 1.2
	const wholeObject, piece = 4 << 20, 128 << 10
	var names []string
	for i := range volumeCount {
		names = append(names, fmt.Sprint("v", i))
	}
	with, without := drtest.StartBlueStore(b, release), drtest.StartBlueStore(b, release)
	drtest.Together(b, []*drtest.World{with, without}, func(w *drtest.World) {
		require.NoError(b, w.West.Ceph.(drtest.RealCeph).UseDefaultConcurrency(b.Context()))
		for _, name := range names {
			w.East.Provision(name, name, drtest.LargeObjects...)
		}
		changeAll(w.East, change{length: wholeObject}, false)
		w.Command().Must(drtest.ProtectEvery("1d"))
	})
	seed := 0
	for i := range pointCount {
		seed++
		next := change{seed, i * piece, piece}
		changeAll(without.East, next, false)
		timeTransfer(with, next)
		drtest.Together(b, names, func(name string) { takePoint(with.West, name) })
	}
	require.Len(b, with.West.PointsOf(names[0]).Finished(), pointCount)
	// After this, both pairs have the same data in west, and have nothing left to do.
	drtest.Together(b, []*drtest.World{with, without}, func(w *drtest.World) { timeTransfer(w, change{length: piece}) })

	for _, length := range []int{piece, wholeObject} {
		b.Run(volume.FormatBytes(int64(length))+" of each object", func(b *testing.B) {
			times := map[*drtest.World][]time.Duration{}
			order := []*drtest.World{with, without}
			for b.Loop() {
				seed++
				for _, w := range order {
					// Ceph frees the snapshots of the last transfer in the background, on the same cores.
					time.Sleep(time.Second)
					times[w] = append(times[w], timeTransfer(w, change{seed: seed, length: length}))
				}
				slices.Reverse(order)
			}
			b.Logf("with points: %v, without: %v", times[with], times[without])
			median := func(w *drtest.World) float64 { return slices.Sorted(slices.Values(times[w]))[b.N/2].Seconds() }
			ratio := median(with) / median(without)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(median(with), "s-with-points")
			b.ReportMetric(median(without), "s-without")
			b.ReportMetric(ratio, "ratio")
			require.LessOrEqual(b, ratio, maxRatio)
		})
	}
	require.NoError(b, drtest.RunVerify(with.Command(names[0])))
}

// changeAll returns how long the snapshots took to arrive, and their IDs by the name of the image.
func changeAll(s *drtest.Site, c change, takesSnapshots bool) (time.Duration, map[string]uint64) {
	s.T.Helper()
	out, err := s.Run(s.T.Context(), nil, "python3", "-c", changeAllScript, plainceph.Pool,
		fmt.Sprint(c.seed), fmt.Sprint(c.offset), fmt.Sprint(c.length), fmt.Sprint(takesSnapshots))
	require.NoError(s.T, err)
	var result struct {
		Elapsed   time.Duration
		Snapshots map[string]uint64
	}
	require.NoError(s.T, json.Unmarshal(out, &result))
	return result.Elapsed, result.Snapshots
}

// timeTransfer makes a change in east, and returns the time from its snapshots until all of them have arrived.
func timeTransfer(w *drtest.World, c change) time.Duration {
	w.T.Helper()
	elapsed, snapshots := changeAll(w.East, c, true)
	for image, id := range snapshots {
		require.True(w.T, w.West.ImageNamed(image).HasReceived(id), image)
	}
	return elapsed.Round(time.Millisecond)
}

// takePoint keeps the newest snapshot of a copy, without the agent's checks and lock.
func takePoint(s *drtest.Site, name string) {
	s.T.Helper()
	side, snapshot := s.SideOf(name), s.Image(name).Newest()
	side.IsThrowaway = true
	owner := &volume.Volume{From: side.Cluster.EmptySide(), To: side}
	owner.Identify(types.NamespacedName{Namespace: "shop", Name: name}, side.Spec())
	summary := records.PointSummary{
		Image: points.ImageName(side.ImageName, time.Now()), Time: time.Now(),
	}
	options := run.Options{Print: func(string) {}}
	report := options.Run(s.T.Context(), func(ctx context.Context, r *run.Runner) error {
		_, err := points.Take(ctx, r, side, snapshot.ID, records.Point{PointSummary: summary})
		return err
	})
	require.NoError(s.T, report.Err())
}
