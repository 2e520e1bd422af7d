// Package progress estimates how far long work has come and how long it still takes, with pure functions. Measuring
// belongs in package run and in the volume agent, and drawing a bar in the plugin.
package progress

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Amount is a part of some work.
type Amount struct {
	DoneBytes  int64 `json:"doneBytes"`
	TotalBytes int64 `json:"totalBytes"`
}

// Percent is rounded down, so that it is only 100 if nothing is left.
func (a Amount) Percent() int {
	if a.TotalBytes <= 0 {
		return 0
	}
	return int(100 * min(1, max(0, float64(a.DoneBytes)/float64(a.TotalBytes))))
}

// Below returns how much of an image's data lies before an offset.
func Below(usage rbd.Usage, offset int64) Amount {
	if len(usage.Offsets) == 0 {
		return Amount{}
	}
	passed, _ := slices.BinarySearch(usage.Offsets, offset)
	share := float64(passed) / float64(len(usage.Offsets))
	return Amount{DoneBytes: int64(share * float64(usage.Bytes)), TotalBytes: usage.Bytes}
}

const (
	// window is how far back the rate looks. It spans several rounds of the agent and several batches of a slow
	// verification, and still follows a link that has become faster or slower.
	window = 3 * time.Minute
	// maxLeft is the longest time that is worth predicting.
	maxLeft = 1000 * 24 * time.Hour
)

// Sample is the value of a counter of processed bytes at one time.
type Sample struct {
	Time  time.Time
	Bytes int64
}

// Samples are the recent values of one counter, from the oldest to the newest.
type Samples []Sample

// With returns the samples that matter after another one. A counter or a clock that goes back begins a new series,
// because the work has started again.
func (s Samples) With(next Sample) Samples {
	if len(s) == 0 || next.Bytes < s[len(s)-1].Bytes || next.Time.Before(s[len(s)-1].Time) {
		return Samples{next}
	}
	for len(s) > 1 && next.Time.Sub(s[1].Time) >= window {
		s = s[1:]
	}
	return append(slices.Clip(s), next)
}

// Estimate is the state of unfinished work.
type Estimate struct {
	Amount

	// BytesPerSecond is zero if nothing has moved lately, and SecondsLeft is zero if that time is unknown.
	BytesPerSecond int64 `json:"bytesPerSecond,omitempty"`
	SecondsLeft    int64 `json:"secondsLeft,omitempty"`
}

// Estimate assumes that the rest of the work goes as fast as the samples did.
func (s Samples) Estimate(amount Amount) Estimate {
	e := Estimate{Amount: amount}
	if len(s) == 0 {
		return e
	}
	first, last := s[0], s[len(s)-1]
	if elapsed := last.Time.Sub(first.Time); elapsed > 0 {
		e.BytesPerSecond = int64(float64(last.Bytes-first.Bytes) / elapsed.Seconds())
	}
	if left := amount.TotalBytes - amount.DoneBytes; left > 0 && e.BytesPerSecond > 0 {
		e.SecondsLeft = min((left-1)/e.BytesPerSecond+1, int64(maxLeft.Seconds()))
	}
	return e
}

// String returns a text such as "42% of 360Mi at 4.4Mi/s, about 48s left", without the parts that are unknown.
func (e Estimate) String() string {
	text := fmt.Sprintf("%d%% of %s", e.Percent(), volume.FormatBytes(e.TotalBytes))
	if e.BytesPerSecond > 0 {
		text += " at " + volume.FormatBytes(e.BytesPerSecond) + "/s"
	}
	if e.SecondsLeft > 0 {
		text += ", about " + duration.HumanDuration(time.Duration(e.SecondsLeft)*time.Second) + " left"
	}
	return text
}
