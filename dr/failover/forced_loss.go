package failover

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// describeLoss returns a sentence about how much data a forced failover loses, given the times of the data that it
// promotes. Nothing shows when the other cluster stopped writing, so the sentence goes by the present time.
func describeLoss(times []rbd.DataTime, now time.Time) string {
	if len(times) == 0 {
		return "All later writes are lost."
	}
	oldest := slices.MinFunc(times, func(a, b rbd.DataTime) int { return a.Time.Compare(b.Time) })
	age := formatRoundedUp(now.Sub(oldest.Time))
	if slices.ContainsFunc(times, func(t rbd.DataTime) bool { return t.IsUpperBound }) {
		return fmt.Sprintf("You lose the writes of the last %s, and possibly more, because Ceph doesn't know exactly "+
			"how old the data is.", age)
	}
	return fmt.Sprintf("You lose up to %s of writes, because that is the age of the oldest data.", age)
}

func formatRoundedUp(d time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case d <= time.Minute:
		return "1 minute"
	case d <= 3*time.Hour:
		return fmt.Sprintf("%.0f minutes", math.Ceil(d.Minutes()))
	case d <= 3*day:
		return fmt.Sprintf("%.0f hours", math.Ceil(d.Hours()))
	}
	return fmt.Sprintf("%.0f days", math.Ceil(d.Hours()/day.Hours()))
}
