package inventory

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// IgnoreFuture returns a stored time, or none if it is in the future. Such a time comes from a wrong clock or a manual change,
// and must not make anything wait. Clocks may differ by rook.MaxHealthAge.
func IgnoreFuture(at, now time.Time) time.Time {
	if at.After(now.Add(rook.MaxHealthAge)) {
		return time.Time{}
	}
	return at
}
