//go:build linux

package volumes

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

// BenchmarkGroup compares a group with the same volumes without one, with Ceph's default timeouts and its real
// schedule.
func BenchmarkGroup(b *testing.B) {
	w, _ := startWithDefaults(b)
	c := w.WithCounter("1m")

	stopSets := drtest.KeepRunning(func() {
		if err := c.OfEast.TakeSets(b.Context(), time.Now()); err != nil {
			b.Log(err)
		}
		time.Sleep(time.Second)
	})
	defer stopSets()
	var ofSets, ofSchedule []float64
	// Each minute has a set at second 40, and ends with the scheduled snapshots.
	minute := time.Now().Add(25 * time.Second).Truncate(time.Minute).Add(time.Minute)
	time.Sleep(time.Until(minute.Add(-25 * time.Second)))
	for range 5 {
		ofSets = append(ofSets, longestPauseUntil(c, minute.Add(-time.Second)))
		ofSchedule = append(ofSchedule, longestPauseUntil(c, minute.Add(15*time.Second)))
		c.Round()
		minute = minute.Add(time.Minute)
	}
	stopSets()
	b.Logf("the longest pauses were %v s for sets, and %v s for scheduled snapshots", ofSets, ofSchedule)
	b.ReportMetric(slices.Sorted(slices.Values(ofSets))[2]/slices.Sorted(slices.Values(ofSchedule))[2], "pause-ratio")

	// Both disasters come at the same second of the minute, when no transfer is under way.
	failOver := func() ([]int, time.Duration) {
		time.Sleep(time.Until(time.Now().Add(8 * time.Second).Truncate(time.Minute).Add(52 * time.Second)))
		c.Disaster()
		return c.FailOverAndBack()
	}
	numbers, withSet := failOver()
	require.True(b, drtest.IsInOrder(numbers), numbers)
	c.West.AskForGroup("false")
	_, without := failOver()
	b.Logf("a forced failover took %s with the set, and %s without", withSet, without)
	b.ReportMetric(withSet.Seconds()/without.Seconds(), "failover-ratio")
	b.ReportMetric(0, "ns/op")
}

// longestPauseUntil returns the longest time in seconds for which a write has waited from now until the given time.
func longestPauseUntil(c drtest.Counter, end time.Time) float64 {
	return longestPauseDuring(c, func() { time.Sleep(time.Until(end)) })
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
