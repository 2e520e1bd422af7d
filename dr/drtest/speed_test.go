//go:build linux

package drtest

import (
	"os"
	"strings"
	"testing"
	"time"
)

// BenchmarkRehearsal measures how long it takes to create the rehearsal of a small and of a large volume.
func BenchmarkRehearsal(b *testing.B) {
	if os.Getenv("ROOK_CLUSTERSET_CEPH") != "20" {
		b.Skip("needs root and 10 GiB of memory: set ROOK_CLUSTERSET_CEPH to 20")
	}
	east, west, between := realReleases["Ceph 20"](b)
	w := newWorld(b, east, west, between)
	for _, size := range []string{"64M", "4G"} {
		name := strings.ToLower("of-" + size)
		w.east.provision(name, name, "--size="+size, "--object-size=4M")
		w.east.rbd("config image set pool/%s rbd_concurrent_management_ops 10", imageOf(name))
		w.east.rbd("bench pool/%s --io-type=write --io-size=4M --io-total=%s", imageOf(name), size)
		w.command(name).must(protectEvery("1d"))
		b.Run(size, func(b *testing.B) {
			for b.Loop() {
				c := w.command(name)
				c.Interval = time.Second / 2
				c.must(runRehearse)
				b.StopTimer()
				w.command().must(endRehearsal)
				b.StartTimer()
			}
		})
	}
}
