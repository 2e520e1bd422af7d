package inventory

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// IgnoreFuture returns at, or the zero time if at is in the future. A stored time in the future comes from a wrong
// clock or a manual edit, and must not make anything wait. It tolerates clocks that differ by up to rook.MaxHealthAge.
func IgnoreFuture(at, now time.Time) time.Time {
	if at.After(now.Add(rook.MaxHealthAge)) {
		return time.Time{}
	}
	return at
}
