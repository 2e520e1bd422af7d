//go:build linux

package volumes

import (
	"flag"
	"fmt"
	"os"
	"strings"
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
	baselineProgram = flag.String("baseline", "", "the absolute path of the plugin with which TestDowntime compares it")
	runsOfEachBuild = flag.Int("runs", 0, "how often TestDowntime repeats a failover (default: depends on the volume)")
	showsOutput     = flag.Bool("show-output", false, "print the plugin's output, with the time since the stop")
)

const (
	// toolboxMemory is in bytes.
	toolboxMemory = 256 << 20
	// verifyLimit is the share of the baseline's CPU time that verify may use.
	verifyLimit = 0.1
)

// downtimeCase is a volume with 256 MiB of data.
type downtimeCase struct {
	name, size, objectSize string
	// runs and referenceRuns are the numbers of failovers with the measured program and with its reference.
	runs, referenceRuns int
	// limit is the highest ratio of the program's downtime to that of the reference.
	limit float64
	// isTooLargeForBaseline makes a failover by hand the reference, and limits the memory of the toolboxes.
	isTooLargeForBaseline bool
	measuresVerify        bool
}

// The limits are meant for a baseline that asks for every possible object, such as the default in the Makefile. Such a
// baseline takes minutes for 65,536 objects, which hardly depends on the moment of the stop, so one run is enough.
var downtimeCases = []downtimeCase{
	{name: "4GiB", size: "4G", objectSize: "4M", runs: 5, referenceRuns: 5, limit: 0.6},
	{name: "256GiB", size: "256G", objectSize: "4M", runs: 3, referenceRuns: 1, limit: 0.05, measuresVerify: true},
	{name: "65536-objects", size: "256M", objectSize: "4K", runs: 1, referenceRuns: 1, limit: 0.4},
	{name: "2TiB", size: "2T", objectSize: "4M", runs: 3, referenceRuns: 3, limit: 2, isTooLargeForBaseline: true},
}

// TestDowntime is make bench-volumes, which e2e/README.md describes. It isn't a Go benchmark, because it
// compares two programs and has limits.
func TestDowntime(t *testing.T) {
	if *measuredProgram == "" {
		t.Skip("it is a measurement: run make bench-volumes")
	}
	// Without a logger, envtest prints a stack trace in the middle of the results.
	log.SetLogger(logr.Discard())
	results := &downtimeResults{Name: "bench-volumes", Out: os.Stdout}
	results.Machine()
	for _, c := range downtimeCases {
		if *runsOfEachBuild > 0 {
			c.runs, c.referenceRuns = *runsOfEachBuild, *runsOfEachBuild
		}
		t.Run(c.name, func(t *testing.T) {
			if c.isTooLargeForBaseline {
				c.compareWithFailoverByHand(t, results)
			} else {
				c.compareWithBaseline(t, results)
			}
		})
	}
	measureDisasters(t, results)
	if *baselineProgram == "" || *disasterBaseline == "" {
		results.notes = append(results.notes, "The limits that depend on the baseline weren't checked.")
	}
	results.print()
	if !t.Failed() {
		require.True(t, results.Conclude(), "a limit was missed")
	}
}

// compareWithBaseline lets the baseline go first, because it needn't understand what a later build has recorded.
func (c downtimeCase) compareWithBaseline(t *testing.T, results *downtimeResults) {
	t.Helper()
	v := newMeasuredVolume(pluginsites.Start(t, plainceph.StartWithBlueStore), c.size, c.objectSize)
	var referenceCPU, cpu verifyCPU
	var reference []time.Duration
	if *baselineProgram == "" {
		v.protect(*measuredProgram)
	} else {
		v.protect(*baselineProgram)
		if c.measuresVerify {
			referenceCPU = v.verify(*baselineProgram)
		}
		reference = downtimesOf(v.failOverRepeatedly(*baselineProgram, c.referenceRuns))
	}
	if c.measuresVerify {
		cpu = v.verify(*measuredProgram)
	}
	results.addFailovers(c, v.failOverRepeatedly(*measuredProgram, c.runs), "baseline", reference)
	if c.measuresVerify {
		results.addCPU(c.name+": CPU time of verify, without Ceph's daemons", cpu.clients, referenceCPU.clients)
		results.addCPU(c.name+": CPU time of verify, with Ceph's daemons", cpu.total, referenceCPU.total)
	}
}

// compareWithFailoverByHand lets the program go first, because a failover by hand doesn't update the PVs.
func (c downtimeCase) compareWithFailoverByHand(t *testing.T, results *downtimeResults) {
	t.Helper()
	w := pluginsites.Start(t, plainceph.StartWithBlueStore)
	var limits []plainceph.MemoryLimit
	for _, toolbox := range w.Toolboxes {
		limit, err := toolbox.LimitMemory(toolboxMemory)
		require.NoError(t, err)
		limits = append(limits, limit)
	}
	v := newMeasuredVolume(w, c.size, c.objectSize)
	v.protect(*measuredProgram)
	failovers := v.failOverRepeatedly(*measuredProgram, c.runs)
	var reference []time.Duration
	for range c.referenceRuns {
		reference = append(reference, v.failOverByHand())
	}
	results.addFailovers(c, failovers, "by hand", reference)

	var highest int
	for _, limit := range limits {
		peak, err := limit.Peak()
		require.NoError(t, err)
		highest = max(highest, peak)
	}
	results.notes = append(results.notes, fmt.Sprintf("%s: each toolbox was limited to %s, and used at most %s",
		c.name, measure.Mebibytes(toolboxMemory), measure.Mebibytes(int64(highest))))
}

// comparison is a row of the results. reference is empty if the baseline was left out.
type comparison struct {
	what, referenceName string
	measured, reference []time.Duration
	limit               float64
}

func (c comparison) ratio() float64 {
	return measure.Percentile(c.measured, 50).Seconds() / measure.Percentile(c.reference, 50).Seconds()
}

type downtimeResults struct {
	measure.Report

	comparisons []comparison
	notes       []string
}

func (r *downtimeResults) addFailovers(c downtimeCase, runs []timedFailover, name string, reference []time.Duration) {
	r.comparisons = append(r.comparisons, comparison{
		what: c.name + ": downtime", measured: downtimesOf(runs), referenceName: name, reference: reference,
		limit: c.limit,
	})
	for _, run := range runs {
		for _, line := range run.output {
			if strings.Contains(line.text, "downtime") {
				note := fmt.Sprintf("%s, measured %.2f s: %s", c.name, run.downtime.Seconds(), line.text)
				r.notes = append(r.notes, note)
			}
		}
	}
}

// addCPU takes a reference of zero if the baseline was left out.
func (r *downtimeResults) addCPU(what string, measured, reference time.Duration) {
	c := comparison{what: what, measured: []time.Duration{measured}, referenceName: "baseline", limit: verifyLimit}
	if reference > 0 {
		c.reference = []time.Duration{reference}
	}
	r.comparisons = append(r.comparisons, c)
}

func (r *downtimeResults) print() {
	rows := [][]string{{"measurement", "this build", "reference", "ratio", "limit"}}
	for _, c := range r.comparisons {
		reference, ratio := "left out", "not checked"
		if len(c.reference) > 0 {
			reference, ratio = c.referenceName+": "+describeSamples(c.reference), fmt.Sprintf("%.3f", c.ratio())
		}
		rows = append(rows, []string{c.what, describeSamples(c.measured), reference, ratio, fmt.Sprint(c.limit)})
	}
	r.Table("Medians, with the range of the runs", rows...)
	for _, note := range r.notes {
		fmt.Fprintln(r.Out, "  ", note)
	}
	fmt.Fprintln(r.Out)
	for _, c := range r.comparisons {
		if len(c.reference) > 0 {
			r.CheckLimit(c.what, c.ratio(), c.limit, "")
		}
	}
}

func describeSamples(samples []time.Duration) string {
	percentile := func(p int) float64 { return measure.Percentile(samples, p).Seconds() }
	if len(samples) == 1 {
		return fmt.Sprintf("%.2f s", percentile(50))
	}
	return fmt.Sprintf("%.2f s (%.2f to %.2f, %d runs)", percentile(50), percentile(0), percentile(100), len(samples))
}
