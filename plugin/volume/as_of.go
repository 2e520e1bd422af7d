package volume

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
)

// parseAsOf returns the value of the flag --as-of, or the zero time if the flag isn't given. The time needs a zone,
// because a guess would choose a recovery point that is hours off. An empty value is an error, so that an unset
// variable in a script doesn't select the newest data, which is what the user wants to avoid.
func parseAsOf(cmd *cobra.Command) (time.Time, error) {
	flag := cmd.Flags().Lookup("as-of")
	if !flag.Changed {
		return time.Time{}, nil
	}
	text := flag.Value.String()
	if text == "" {
		return time.Time{}, errors.New("--as-of is empty, but it must be a time such as 2027-01-31T14:00:00Z")
	}
	at, err := time.Parse(time.RFC3339, text)
	if err != nil || at.IsZero() {
		return time.Time{}, fmt.Errorf("--as-of is %q, but it must be a time with its zone, such as "+
			"2027-01-31T14:00:00Z or 2027-01-31T15:00:00+01:00. volume status shows the times of the recovery points",
			text)
	}
	return at.UTC(), nil
}
