package volume

import (
	"fmt"
	"time"
)

// parseAsOf returns the value of the flag --as-of, or the zero time if it is empty. The time needs a zone, because a
// guess would choose a recovery point that is hours off.
func parseAsOf(text string) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	at, err := time.Parse(time.RFC3339, text)
	if err != nil || at.IsZero() {
		return time.Time{}, fmt.Errorf("--as-of is %q, but it must be a time with its zone, such as "+
			"2027-01-31T14:00:00Z or 2027-01-31T15:00:00+01:00. volume status shows the times of the recovery points",
			text)
	}
	return at.UTC(), nil
}
