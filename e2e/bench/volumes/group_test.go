//go:build linux

package volumes

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

var groupSizes = flag.String("group-sizes", "2,5,10,20,40,80", "the numbers of volumes that BenchmarkGroup measures")

const (
	setsOfEachSize, ordinaryRuns = 5, 3
	// mgrConcurrency is how many scheduled snapshots the mgr takes at a time.
	mgrConcurrency = 10
)

// BenchmarkGroup measures how a writer's pause grows with the size of its group, with Ceph's default timeouts.
func BenchmarkGroup(b *testing.B) {
	var sizes []int
	for text := range strings.SplitSeq(*groupSizes, ",") {
		size, err := strconv.Atoi(text)
		require.NoError(b, err)
		sizes = append(sizes, size)
	}
	w, _ := startWithDefaults(b)
	var names []string
	for i := range slices.Max(sizes) {
		names = append(names, fmt.Sprint("v", i))
	}
	forEach(b, names, 4, func(name string) { w.East.Provision(name, name, drtest.LargeObjects...) })
	w.Command().Must(drtest.ProtectEvery("1d"))

	rows := [][]string{{"volumes", "longest pause of a set", "sum", "given up", "of ordinary snapshots", "sum"}}
	for _, size := range sizes {
		rows = append(rows, measureGroup(w, names[:size]))
		fmt.Printf("%s  %s\n", time.Now().Format(time.TimeOnly), strings.Join(rows[len(rows)-1], " | "))
	}
	report := measure.Report{Name: "bench-groups", Out: os.Stdout}
	report.Machine()
	report.Table("Medians, with the range of the runs", rows...)
	b.ReportMetric(0, "ns/op")
}

// measureGroup returns the row of the results for a group of these volumes.
func measureGroup(w *drtest.World, names []string) []string {
	app := startWriter(w.East, names)
	defer app.stop()
	// repeat leaves out the attempts that have timed out, and makes up for as many of them as it needs runs.
	repeat := func(runs int, take func() error) (longest, sums []time.Duration, givenUp int) {
		for len(longest) < runs && givenUp < runs {
			// The agent also waits until the last set has arrived.
			for _, name := range names {
				w.Await(name+" has arrived", func() bool { return !w.East.Image(name).IsAwaited })
			}
			var err error
			pause, sum := app.pausesDuring(func() { err = take() })
			if rbd.HasNumber(err, rbd.TimedOut) {
				givenUp++
				continue
			}
			require.NoError(w.T, err)
			longest, sums = append(longest, pause), append(sums, sum)
		}
		return longest, sums, givenUp
	}

	var members []rbd.SetMember
	for _, name := range names {
		members = append(members, rbd.SetMember{Pool: plainceph.Pool, Image: drtest.ImageOf(name)})
	}
	ofSets, sumsOfSets, givenUp := repeat(setsOfEachSize, func() error {
		_, err := rbd.TakeSet(w.T.Context(), w.East.Call, members)
		return err
	})
	ofOrdinary, sumsOfOrdinary, _ := repeat(ordinaryRuns, func() error {
		forEach(w.T, names, mgrConcurrency, func(name string) {
			require.NoError(w.T, w.East.Pool().Mirror(w.T.Context(), "snapshot", drtest.ImageOf(name)))
		})
		return nil
	})
	return []string{
		strconv.Itoa(len(names)), describeSamples(ofSets), describeSamples(sumsOfSets), strconv.Itoa(givenUp),
		describeSamples(ofOrdinary), describeSamples(sumsOfOrdinary),
	}
}
