//go:build linux

package drtest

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
// second pair of clusters without points. e2e/README.md has the command.
func BenchmarkTransferWithPoints(b *testing.B) {
	requireRelease(b, "20")
	const volumeCount, pointCount, maxRatio = 20, 24, 1.2
	const wholeObject, part = 4 << 20, 128 << 10
	var names []string
	for i := range volumeCount {
		names = append(names, fmt.Sprint("v", i))
	}
	with, without := startBlueStore(b, "20"), startBlueStore(b, "20")
	together(b, []*world{with, without}, func(w *world) {
		require.NoError(b, w.west.ceph.(realCeph).UseDefaultConcurrency(b.Context()))
		for _, name := range names {
			w.east.provision(name, name, largeObjects...)
		}
		w.east.changeAll(change{length: wholeObject}, false)
		w.command().must(protectEvery("1d"))
	})
	seed := 0
	for i := range pointCount {
		seed++
		next := change{seed, i * part, part}
		without.east.changeAll(next, false)
		with.timeTransfer(next)
		together(b, names, with.west.takePoint)
	}
	require.Len(b, with.west.pointsOf(names[0]).Finished(), pointCount)
	// After this, both pairs have the same data in west, and have nothing left to do.
	together(b, []*world{with, without}, func(w *world) { w.timeTransfer(change{length: part}) })

	for _, length := range []int{part, wholeObject} {
		b.Run(volume.FormatBytes(int64(length))+" of each object", func(b *testing.B) {
			times := map[*world][]time.Duration{}
			order := []*world{with, without}
			for b.Loop() {
				seed++
				for _, w := range order {
					// Ceph frees the snapshots of the last transfer in the background, on the same cores.
					time.Sleep(time.Second)
					times[w] = append(times[w], w.timeTransfer(change{seed: seed, length: length}))
				}
				slices.Reverse(order)
			}
			b.Logf("with points: %v, without: %v", times[with], times[without])
			median := func(w *world) float64 { return slices.Sorted(slices.Values(times[w]))[b.N/2].Seconds() }
			ratio := median(with) / median(without)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(median(with), "s-with-points")
			b.ReportMetric(median(without), "s-without")
			b.ReportMetric(ratio, "ratio")
			require.LessOrEqual(b, ratio, maxRatio)
		})
	}
	require.NoError(b, runVerify(with.command(names[0])))
}

// changeAll returns how long the snapshots took to arrive, and their IDs by the name of the image.
func (s *site) changeAll(c change, takesSnapshots bool) (time.Duration, map[string]uint64) {
	s.t.Helper()
	out, err := s.Run(s.t.Context(), nil, "python3", "-c", changeAllScript, plainceph.Pool,
		fmt.Sprint(c.seed), fmt.Sprint(c.offset), fmt.Sprint(c.length), fmt.Sprint(takesSnapshots))
	require.NoError(s.t, err)
	var result struct {
		Elapsed   time.Duration
		Snapshots map[string]uint64
	}
	require.NoError(s.t, json.Unmarshal(out, &result))
	return result.Elapsed, result.Snapshots
}

// timeTransfer makes a change in east, and returns the time from its snapshots until all of them have arrived.
func (w *world) timeTransfer(c change) time.Duration {
	w.t.Helper()
	elapsed, snapshots := w.east.changeAll(c, true)
	for image, id := range snapshots {
		require.True(w.t, w.west.imageNamed(image).HasReceived(id), image)
	}
	return elapsed.Round(time.Millisecond)
}

// takePoint keeps the newest snapshot of a copy, without the agent's checks and lock.
func (s *site) takePoint(name string) {
	s.t.Helper()
	side, snapshot := s.sideOf(name), s.image(name).Newest()
	side.IsThrowaway = true
	owner := &volume.Volume{From: side.Cluster.EmptySide(), To: side}
	owner.Identify(types.NamespacedName{Namespace: "shop", Name: name}, side.Spec())
	summary := records.PointSummary{
		Image: points.ImageName(side.ImageName, time.Now()), Time: time.Now(),
	}
	options := run.Options{Print: func(string) {}}
	report := options.Run(s.t.Context(), func(ctx context.Context, r *run.Runner) error {
		_, err := points.Take(ctx, r, side, snapshot.ID, records.Point{PointSummary: summary})
		return err
	})
	require.NoError(s.t, report.Err())
}
