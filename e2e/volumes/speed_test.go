//go:build linux

package volumes

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// BenchmarkLargeVolume measures verify and the downtime of a planned failover, for a volume with 4 GiB of data of which
// 64 MiB change just before the application stops. The CPU time is that of all processes in both Ceph clusters, which
// keep their data in memory. docs/reference/testing.md has the command and the results.
func BenchmarkLargeVolume(b *testing.B) {
	release := os.Getenv("ROOK_CLUSTERSET_CEPH")
	if len(strings.Fields(release)) != 1 {
		b.Skip("needs root and 10 GiB of memory: set ROOK_CLUSTERSET_CEPH to one release of Ceph, such as 20")
	}
	east, west, between := realReleases["Ceph "+release](b)
	w := newWorld(b, east, west, between)
	w.east.provision("a", "a", "--size=4G", "--object-size=4M")
	// The mirror daemon of package plainceph is slowed down for other tests. This is Ceph's default.
	w.east.rbd("config image set pool/%s rbd_concurrent_management_ops 10", imageOf("a"))
	write := func(s *site, size string) {
		s.rbd("bench pool/%s --io-type=write --io-size=4M --io-total=%s", imageOf("a"), size)
	}
	write(w.east, "4G")
	w.command().must(protectEvery("1d"))

	cpuTime := func() (total time.Duration) {
		for _, s := range []*site{w.east, w.west} {
			used, err := s.ceph.(realCeph).CPUTime(b.Context())
			require.NoError(b, err)
			total += used
		}
		return total
	}
	// measure runs a function, which calls begin when the application stops.
	measure := func(name string, run func(begin func())) {
		b.Run(name, func(b *testing.B) {
			var elapsed, cpu time.Duration
			for b.Loop() {
				var began time.Time
				run(func() { cpu, began = cpu-cpuTime(), time.Now() })
				elapsed += time.Since(began)
				cpu += cpuTime()
			}
			b.ReportMetric(float64(elapsed.Nanoseconds())/float64(b.N), "ns/op")
			b.ReportMetric(cpu.Seconds()/float64(b.N), "CPU-s/op")
		})
	}
	from, to := w.east, w.west
	failOver := func(c *command) {
		require.NoError(b, failover.Planned(b.Context(), c.Options, from.cluster(c), to.cluster(c), c.choices).Err(),
			c.output())
		from, to = to, from
	}
	stop := func(begin func()) {
		// The mirror has long been idle when an application is stopped.
		w.mirror(from, to, "a")
		w.await("rbd-mirror reports", func() bool { return to.image("a").Report.State == rbd.Replaying })
		write(from, "64M")
		begin()
	}
	measure("verify", func(begin func()) {
		begin()
		w.command().must(runVerify)
	})
	measure("failover with --wait-for-stop", func(begin func()) {
		failOver(w.command().stopWhenAsked(func() { stop(begin) }))
	})
	for _, skips := range []bool{false, true} {
		measure(fmt.Sprint("failover with --skip-comparison=", skips), func(begin func()) {
			c := w.command()
			c.choices.SkipComparison = skips
			stop(begin)
			failOver(c)
		})
	}
}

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
