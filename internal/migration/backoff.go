package migration

import "time"

// longestBackoff is the longest delay between two pauses for a step that keeps failing.
const longestBackoff = 10 * time.Minute

// backoff delays the next pause after a step has failed during a pause although its dry run had succeeded. Without the
// delay, Rook would reconcile constantly, because the end of every pause starts a full reconcile. The zero value
// doesn't delay anything.
type backoff struct {
	delay time.Duration
	until time.Time
}

// afterFailure returns the backoff after another failure. The delay begins at first, and doubles each time.
func (b backoff) afterFailure(now time.Time, first time.Duration) backoff {
	delay := min(max(2*b.delay, first), longestBackoff)
	return backoff{delay: delay, until: now.Add(delay)}
}
