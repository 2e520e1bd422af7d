//go:build linux

// Package volumes has the benchmarks of the volume commands and of the agent, which e2e/bench/README.md describes.
package volumes

import (
	"flag"
	"os"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/pluginsites"
)

var (
	measuredProgram = flag.String("program", "", "the absolute path of the plugin that TestDowntime measures")
	runsOfEachWay   = flag.Int("runs", 0, "how often TestDowntime repeats a failover (default: depends on the volume)")
	showsOutput     = flag.Bool("show-output", false, "print the plugin's output, with the time since the stop")
)

// toolboxMemory is in bytes.
const toolboxMemory = 256 << 20

// downtimeCase is a volume with 256 MiB of data.
type downtimeCase struct {
	name, size, objectSize string
	// runs is the number of failovers with the plugin, and of those by hand.
	runs int
	// limit is the highest ratio of the plugin's downtime to that by hand, or noLimit.
	limit          float64
	limitsMemory   bool
	measuresVerify bool
}

var downtimeCases = []downtimeCase{
	{name: "4GiB", size: "4G", objectSize: "4M", runs: 5},
	{name: "256GiB", size: "256G", objectSize: "4M", runs: 3, measuresVerify: true},
	{name: "65536-objects", size: "256M", objectSize: "4K", runs: 1},
	{name: "2TiB", size: "2T", objectSize: "4M", runs: 3, limit: 2, limitsMemory: true},
}

// TestDowntime is make bench-volumes, which e2e/bench/README.md describes. It isn't a Go benchmark, because it compares
// the plugin with the same work done by hand, and has limits.
func TestDowntime(t *testing.T) {
	if *measuredProgram == "" {
		t.Skip("it is a measurement: run make bench-volumes")
	}
	// Without a logger, envtest prints a stack trace in the middle of the results.
	log.SetLogger(logr.Discard())
	results := &downtimeResults{Name: "bench-volumes", Out: os.Stdout}
	results.Machine()
	for _, c := range downtimeCases {
		if *runsOfEachWay > 0 {
			c.runs = *runsOfEachWay
		}
		t.Run(c.name, func(t *testing.T) { c.compare(t, results) })
	}
	measureDisasters(t, results)
	measureCommands(t, results)
	results.print()
	if !t.Failed() {
		require.True(t, results.Conclude(), "a limit was missed")
	}
}

// compare lets the plugin go first, because a failover by hand doesn't update the PVs.
func (c downtimeCase) compare(t *testing.T, results *downtimeResults) {
	t.Helper()
	w := pluginsites.Start(t, plainceph.StartWithBlueStore)
	var limits []plainceph.MemoryLimit
	if c.limitsMemory {
		for _, toolbox := range w.Toolboxes {
			limit, err := toolbox.LimitMemory(toolboxMemory)
			require.NoError(t, err)
			limits = append(limits, limit)
		}
	}
	v := newMeasuredVolume(w, c.size, c.objectSize)
	v.protect()
	if c.measuresVerify {
		cpu, byHand := v.verify(), v.verifyByHand()
		results.add(c.name+": CPU time of verify, without Ceph's daemons", cpu.clients, byHand.clients, noLimit)
		results.add(c.name+": CPU time of verify, with Ceph's daemons", cpu.total, byHand.total, noLimit)
	}
	failovers := v.failOverRepeatedly(c.runs)
	var byHand []time.Duration
	for range c.runs {
		byHand = append(byHand, v.failOverByHand())
	}
	results.addFailovers(c, failovers, byHand)

	var highest int
	for _, limit := range limits {
		peak, err := limit.Peak()
		require.NoError(t, err)
		highest = max(highest, peak)
	}
	if c.limitsMemory {
		results.notef("%s: each toolbox was limited to %s, and used at most %s",
			c.name, measure.Mebibytes(toolboxMemory), measure.Mebibytes(int64(highest)))
	}
}
