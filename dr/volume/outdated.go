package volume

import "time"

// TookOver returns when a forced failover made the receiving image primary. It returns false if there was no such
// failover, or if a later one has promoted the sending image.
func (p Pair) TookOver() (time.Time, bool) {
	own, other := p.To.LastForcedFailover(), p.From.LastForcedFailover()
	if own == nil {
		return time.Time{}, false
	}
	if wasTakenBack := other != nil && other.At.After(own.At); wasTakenBack {
		return time.Time{}, false
	}
	return own.At, true
}
