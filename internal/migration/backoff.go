package migration

import "time"

// longestBackoff limits the time between two pauses for a step that keeps failing.
const longestBackoff = 10 * time.Minute

// backoff delays the next pause after a step has failed during one, which its dry run did not predict. The end of each
// pause starts a full reconcile of Rook. The zero value delays nothing.
type backoff struct {
	delay time.Duration
	until time.Time
}

// afterFailure returns the backoff with twice the delay. The first delay is the given one.
func (b backoff) afterFailure(now time.Time, first time.Duration) backoff {
	delay := min(max(2*b.delay, first), longestBackoff)
	return backoff{delay: delay, until: now.Add(delay)}
}
