//go:build linux

package volumes

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// These benchmarks show what the peer's rbd_concurrent_management_ops costs and gains. `make bench-link` runs them.

var concurrencies = []int{1, 2, 4, 10}

func startWithDefaults(b *testing.B) (*drtest.World, *plainceph.Pair) {
	b.Helper()
	drtest.RequireRelease(b, drtest.CloningRelease())
	return drtest.StartPair(b, plainceph.StartWithDefaults, drtest.CloningRelease())
}

func setConcurrency(s *drtest.Site, objects int) {
	s.Exec("ceph config set client.%s %s %d", rbd.PeerClient("pool"), rbd.ConcurrencyOption, objects)
}

// writeToEachObject writes this many bytes to the start of the first objects of an image, which have 4 MiB.
func writeToEachObject(s *drtest.Site, name string, objects, size int) {
	_, err := s.Run(s.T.Context(), nil, "python3", "-c", fmt.Sprintf(`import os, rados, rbd
with rados.Rados(conffile="") as cluster, rbd.Image(cluster.open_ioctx("pool"), %q) as image:
    for number in range(%d):
        image.write(os.urandom(%d), number << 22)`, drtest.ImageOf(name), objects, size))
	require.NoError(s.T, err)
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
	setConcurrency(w.East, concurrency)
	var large []string
	for i := range transfers {
		large = append(large, fmt.Sprint("large", i))
		w.East.Provision(large[i], large[i], "--size=1G", "--object-size=4M")
	}
	w.WithVolumes("small").Command().Must(drtest.ProtectEvery("1d"))
	// This keeps the link full for more than five minutes.
	drtest.Together(b, large, func(name string) { writeToEachObject(w.East, name, 200/transfers, 4<<20) })
	c := (&drtest.Group{Agents: &drtest.Agents{World: w}, Names: []string{"small"}}).StartCounter()
	require.NoError(b, pair.Limit(b.Context(), 20))
	drtest.Together(b, large, func(name string) { w.East.Snapshot(name, "--skip-quiesce") })
	areAllUnderWay := func() bool {
		return !slices.ContainsFunc(large, func(name string) bool { return !w.West.Image(name).IsHalfCopied() })
	}
	w.Await("the transfers have begun", areAllUnderWay)
	time.Sleep(5 * time.Second)

	var pauses []float64
	failures := 0
	for began := time.Now(); len(pauses) < 2 || time.Since(began) < 40*time.Second; {
		pauses = append(pauses, longestPauseDuring(c, func() {
			_, err := w.East.Run(b.Context(), nil, "rbd", "mirror", "image", "snapshot",
				"pool/"+drtest.ImageOf("small"))
			if err != nil {
				require.ErrorContains(b, err, "timed out")
				failures++
			}
			// The write that has waited still has to get the lock back, which also takes notifications.
			before := w.East.Read("small")
			w.Await("the writes go on", func() bool { return !slices.Equal(before, w.East.Read("small")) })
			time.Sleep(time.Second)
		}))
	}
	require.True(b, areAllUnderWay(), "the link was full all the time")
	require.Empty(b, c.InKernel("cat /run/errors"))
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
	require.NoError(b, w.West.RestartMirror(b.Context()))
	w.East.Provision("a", "a", "--size=1G", "--object-size=4M")
	w.Command().Must(drtest.ProtectEvery("1d"))
	// transfer returns the seconds from the start of a transfer to its end, without the time to notice the snapshot.
	transfer := func(objects, size int) float64 {
		writeToEachObject(w.East, "a", objects, size)
		taken := w.East.Snapshot("a")
		var began time.Time
		for copied := w.West.Image("a"); !copied.HasReceived(taken.ID); copied = w.West.Image("a") {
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
			setConcurrency(w.East, concurrency)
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

// longestPauseDuring returns the seconds of the slowest write that has ended while the function ran.
func longestPauseDuring(c drtest.Counter, do func()) float64 {
	c.InKernel(": >/run/pauses")
	do()
	longest := 0
	for line := range strings.FieldsSeq(c.InKernel("cat /run/pauses")) {
		pause, err := strconv.Atoi(line)
		require.NoError(c.T, err)
		longest = max(longest, pause)
	}
	return float64(longest) / 1000
}
