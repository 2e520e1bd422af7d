package group

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// This file decides when the volume agent takes the snapshots of volumes that aren't in a set.

const (
	// singlesOffset keeps those snapshots away from the full minutes, at which the mgr takes its own.
	singlesOffset = 30 * time.Second
	// maxFewSingles is the number of single volumes in a pool, with one interval, that may each get commands to the
	// mgr. The cost of a command grows with the number of all schedules.
	maxFewSingles = 20
)

// PeriodOfSingles is like PeriodOf. All single volumes start together, so that they can share one fallback.
func PeriodOfSingles(every rbd.Interval, at time.Time) time.Time {
	period, offset := int64(every.Duration().Seconds()), int64(singlesOffset.Seconds())
	return time.Unix((at.Unix()-offset)/period*period+offset, 0)
}

// AreManySingles returns whether this number of single volumes in a pool, with one interval, copy their fallback from
// one of them.
func AreManySingles(count int) bool { return count > maxFewSingles }

// PaceOfManySingles returns the interval from which such volumes get their fallback. It leaves the mgr the time to read
// the copies.
func PaceOfManySingles(every rbd.Interval) rbd.Interval {
	return max(every, rbd.Interval((2 * reloadTime).Minutes()))
}
