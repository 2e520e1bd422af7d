//go:build linux

package volumes

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/agent"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// BenchmarkManyVolumes measures a round of the agent beside volume status -A, with 200 protected volumes. The CPU time
// is that of this process and of the scripts in both Ceph clusters, without Ceph's daemons.
// e2e/bench/README.md has the command.
func BenchmarkManyVolumes(b *testing.B) {
	w := drtest.StartRelease(b, drtest.CloningRelease())
	const count = 200
	for i := range count {
		w.East.Provision(fmt.Sprint("v", i), fmt.Sprint("v", i))
	}
	w.Command().Must(drtest.ProtectEvery("1d"))
	sites := []*drtest.Site{w.East, w.West}
	// restartScripts gives the next requests new processes. The old ones stay idle.
	restartScripts := func() {
		for _, s := range sites {
			c := s.Ceph.(drtest.RealCeph)
			s.Ceph = drtest.RealCeph{Site: c.Site, Session: rbd.NewSession(c.Stream)}
		}
	}
	cpuTime := func() time.Duration {
		var own syscall.Rusage
		require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &own))
		total := time.Duration(own.Utime.Nano() + own.Stime.Nano())
		for _, s := range sites {
			used, err := s.Ceph.(drtest.RealCeph).ScriptCPUTime(b.Context())
			require.NoError(b, err)
			total += used
		}
		return total
	}
	measure := func(name string, run func()) {
		b.Run(name, func(b *testing.B) {
			began := cpuTime()
			for b.Loop() {
				run()
			}
			b.ReportMetric((cpuTime()-began).Seconds()/float64(b.N), "CPU-s/op")
		})
	}
	measure("volume status -A", func() {
		restartScripts()
		require.Len(b, w.Command().Everywhere().Status(), count)
	})

	var limits []plainceph.MemoryLimit
	for _, s := range sites {
		limit, err := s.Ceph.(drtest.RealCeph).LimitMemory(1 << 30)
		require.NoError(b, err)
		limits = append(limits, limit)
	}
	restartScripts()
	a := w.StartAgents()
	w.Await("all volumes are protected", func() bool {
		a.Round()
		isProtected := func(s agent.VolumeStatus) bool { return s.State == status.Protected }
		return len(volume.Filter(a.OfEast.Last.Volumes, isProtected)) == count
	})
	for _, s := range sites {
		measure("first round in "+s.Name, func() { w.NewAgent(s, sites[2-s.PoolID]).RunRound() })
	}
	for _, agent := range []*drtest.Agent{a.OfEast, a.OfWest} {
		a.Round()
		agent.VolumeWrites()
		measure("idle round in "+agent.Site.Name, agent.RunRound)
		require.Empty(b, agent.VolumeWrites())
	}

	_, err := a.OfEast.VerifyNext(b.Context())
	require.NoError(b, err)
	var own syscall.Rusage
	require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &own))
	b.Logf("peak memory of this process, with both agents and both fake API servers: %d MiB", own.Maxrss>>10)
	for i, limit := range limits {
		peak, err := limit.Peak()
		require.NoError(b, err)
		b.Logf("peak memory of the script for %s: %d MiB", sites[i].Name, peak>>20)
	}
}
