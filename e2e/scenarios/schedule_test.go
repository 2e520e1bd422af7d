package scenarios_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/semaphore"
)

// longScenarios start first, because a late start would leave the machine idle at the end. printTimes shows which
// scenarios belong here. At most atOnce can start first.
var longScenarios = []string{"TestWithNetwork", "TestMonitoring"}

// waitForSlots skips the test if -short excludes it, and returns when it may run.
func waitForSlots(t *testing.T, slots *semaphore.Weighted, weight int64) {
	t.Helper()
	if testing.Short() && !slices.Contains(mainScenarios, t.Name()) {
		t.Skip("not a main scenario")
	}
	// No test continues before all have called Parallel.
	startsFirst := slices.Contains(longScenarios, t.Name()) && slots.TryAcquire(weight)
	t.Parallel()
	switch {
	case startsFirst:
	case weight >= alone:
		// In the queue, it would block those that can run together. The wait has no limit, because it lasts for all
		// other scenarios.
		for !slots.TryAcquire(weight) {
			time.Sleep(50 * time.Millisecond)
		}
	default:
		require.NoError(t, slots.Acquire(t.Context(), weight))
	}
	began := time.Now()
	t.Cleanup(func() {
		slots.Release(weight)
		times.Lock()
		defer times.Unlock()
		times.lines = append(times.lines,
			fmt.Sprintf("%5.0fs %5.0fs  %s\n", time.Since(began).Seconds(), began.Sub(runBegan).Seconds(), t.Name()))
	})
}

var (
	runBegan = time.Now()
	// times has a line for each scenario that has ended. The times of go test include the wait for a slot.
	times struct {
		sync.Mutex
		lines []string
	}
)

// printTimes prints how long each scenario ran and when it started, the longest first.
func printTimes() {
	slices.Sort(times.lines)
	slices.Reverse(times.lines)
	fmt.Print("  TIME  START  SCENARIO\n", strings.Join(times.lines, ""))
}
