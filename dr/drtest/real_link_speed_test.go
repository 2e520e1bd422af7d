//go:build linux

package drtest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// These benchmarks show what the peer's rbd_concurrent_management_ops costs and gains. `make bench-link` runs them.

var concurrencies = []int{1, 2, 4, 10}

func startWithDefaults(b *testing.B) (*world, *plainceph.Pair) {
	b.Helper()
	requireRelease(b, "20")
	pair, err := plainceph.StartWithDefaults(b.Context(), "20")
	require.NoError(b, err)
	b.Cleanup(pair.Stop)
	return newWorld(b, realCeph{pair.East, rbd.NewSession(pair.East.Stream)},
		realCeph{pair.West, rbd.NewSession(pair.West.Stream)}, pair), pair
}

func (s *site) setConcurrency(objects int) {
	s.run("ceph config set client.%s %s %d", rbd.PeerClient("pool"), rbd.ConcurrencyOption, objects)
}

// writeToEachObject writes this many bytes to the start of the first objects of an image, which have 4 MiB.
func (s *site) writeToEachObject(name string, objects, size int) {
	_, err := s.Run(s.t.Context(), nil, "python3", "-c", fmt.Sprintf(`import os, rados, rbd
with rados.Rados(conffile="") as cluster, rbd.Image(cluster.open_ioctx("pool"), %q) as image:
    for number in range(%d):
        image.write(os.urandom(%d), number << 22)`, imageOf(name), objects, size))
	require.NoError(s.t, err)
}

// BenchmarkPauseOnAFullLink lets a kernel client write to a small volume, and takes snapshots of it as Ceph's schedule
// does. Meanwhile, other volumes fill a link of 20 Mbit/s. rbd-mirror never transfers more than five at a time.
func BenchmarkPauseOnAFullLink(b *testing.B) {
	for _, concurrency := range concurrencies {
		for _, transfers := range []int{1, 5} {
			b.Run(fmt.Sprintf("%d-objects/%d-transfers", concurrency, transfers), func(b *testing.B) {
				measurePause(b, concurrency, transfers)
			})
		}
	}
}

func measurePause(b *testing.B, concurrency, transfers int) {
	b.Helper()
	w, pair := startWithDefaults(b)
	w.east.setConcurrency(concurrency)
	var large []string
	for i := range transfers {
		large = append(large, fmt.Sprint("large", i))
		w.east.provision(large[i], large[i], "--size=1G", "--object-size=4M")
	}
	w.withVolumes("small").command().must(protectEvery("1d"))
	// This keeps the link full for more than five minutes.
	together(b, large, func(name string) { w.east.writeToEachObject(name, 200/transfers, 4<<20) })
	c := (&testGroup{agents: &agents{world: w}, names: []string{"small"}}).startCounter()
	require.NoError(b, pair.Limit(b.Context(), 20))
	together(b, large, func(name string) { w.east.snapshot(name, "--skip-quiesce") })
	areAllUnderWay := func() bool {
		return !slices.ContainsFunc(large, func(name string) bool { return !w.west.image(name).IsHalfCopied() })
	}
	w.await("the transfers have begun", areAllUnderWay)
	time.Sleep(5 * time.Second)

	var pauses []float64
	failures := 0
	for began := time.Now(); len(pauses) < 2 || time.Since(began) < 40*time.Second; {
		pauses = append(pauses, c.longestPauseDuring(func() {
			_, err := w.east.Run(b.Context(), nil, "rbd", "mirror", "image", "snapshot", "pool/"+imageOf("small"))
			if err != nil {
				require.ErrorContains(b, err, "timed out")
				failures++
			}
			// The write that has waited still has to get the lock back, which also takes notifications.
			before := w.east.read("small")
			w.await("the writes go on", func() bool { return !slices.Equal(before, w.east.read("small")) })
			time.Sleep(time.Second)
		}))
	}
	require.True(b, areAllUnderWay(), "the link was full all the time")
	require.Empty(b, c.inKernel("cat /run/errors"))
	b.Logf("the pauses were %v s", pauses)
	b.ReportMetric(slices.Max(pauses), "longest-pause-s")
	b.ReportMetric(float64(failures), "failed-snapshots")
	b.ReportMetric(0, "ns/op")
}

// BenchmarkTransferOnALongLink transfers one volume over a link with a round trip of 50 ms. Whole objects are typical
// of a first copy, and small changes in many objects of a database. rbd-mirror isn't restarted for a new value.
func BenchmarkTransferOnALongLink(b *testing.B) {
	w, pair := startWithDefaults(b)
	require.NoError(b, pair.Delay(b.Context(), b.TempDir(), 50*time.Millisecond))
	// TCP remembers the round trip of the old link.
	require.NoError(b, w.west.RestartMirror(b.Context()))
	w.east.provision("a", "a", "--size=1G", "--object-size=4M")
	w.command().must(protectEvery("1d"))
	// transfer returns the seconds from the start of a transfer to its end, without the time to notice the snapshot.
	transfer := func(objects, size int) float64 {
		w.east.writeToEachObject("a", objects, size)
		taken := w.east.snapshot("a")
		var began time.Time
		for copied := w.west.image("a"); !copied.HasReceived(taken.ID); copied = w.west.image("a") {
			if began.IsZero() && copied.IsHalfCopied() {
				began = time.Now()
			}
			time.Sleep(100 * time.Millisecond)
		}
		require.False(b, began.IsZero(), "the transfer was seen")
		return time.Since(began).Seconds()
	}
	transfer(16, 4<<20)
	for _, concurrency := range concurrencies {
		b.Run(fmt.Sprintf("%d-objects", concurrency), func(b *testing.B) {
			w.east.setConcurrency(concurrency)
			var whole, scattered []float64
			for range 3 {
				whole = append(whole, 48*(4<<20)*8/1e6/transfer(48, 4<<20))
				scattered = append(scattered, 128/transfer(128, 4<<10))
			}
			b.Logf("%.0f Mbit/s for whole objects, and %.1f objects/s for small changes", whole, scattered)
			b.ReportMetric(slices.Sorted(slices.Values(whole))[1], "Mbit/s")
			b.ReportMetric(slices.Sorted(slices.Values(scattered))[1], "changed-objects/s")
			b.ReportMetric(0, "ns/op")
		})
	}
}
