package verify

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// meterInterval is the time between two lines about the progress of a comparison.
const meterInterval = 10 * time.Second

// meter shows how far the comparison of several volumes has come, and keeps it within a rate.
type meter struct {
	// stop ends the output.
	stop func()

	// done is the size of the ranges that have been compared, including those that had no data.
	done atomic.Int64

	mu sync.Mutex
	// paidUntil is the time until which the data that has been read uses up the rate.
	paidUntil time.Time
}

// startMeter prints the progress regularly. total is the size of all images in bytes, and earlier is how much of that
// had been compared before.
func startMeter(earlier, total int64, printLine func(string)) *meter {
	m := &meter{}
	began := time.Now()
	m.stop = run.Repeat(meterInterval,
		func() { printLine(describeProgress(earlier, m.done.Load(), total, time.Since(began))) })
	return m
}

func (m *meter) add(size int64) { m.done.Add(max(0, size)) }

// pace returns how long to pause after reading size bytes, so that all reads together stay within rate bytes per
// second. began is when the read began.
func (m *meter) pace(began time.Time, size, rate int64) time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.paidUntil.Before(began) {
		m.paidUntil = began
	}
	m.paidUntil = m.paidUntil.Add(time.Duration(float64(size) / float64(rate) * float64(time.Second)))
	return time.Until(m.paidUntil)
}

// describeProgress estimates the remaining time from the speed so far. done is what was compared in the elapsed time.
func describeProgress(earlier, done, total int64, elapsed time.Duration) string {
	if done <= 0 {
		return fmt.Sprintf("None of the %s has been compared yet. Volumes can only be read between transfers.",
			volume.FormatBytes(max(0, total-earlier)))
	}
	sum := min(earlier+done, total)
	remaining := time.Duration(float64(elapsed) * float64(total-sum) / float64(done))
	return fmt.Sprintf("Compared %s of %s, about %s to go.", volume.FormatBytes(sum), volume.FormatBytes(total),
		duration.HumanDuration(remaining))
}
