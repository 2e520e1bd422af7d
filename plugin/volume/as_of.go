package volume

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// asOfFlag is the value of --as-of. It prints as an absolute time, so that the advice to run a command again means the
// same instant.
type asOfFlag struct{ state.Wish }

func (f *asOfFlag) addTo(cmd *cobra.Command, usage string) {
	cmd.Flags().Var(f, "as-of", usage+" the newest recovery point at or before this time, such as "+
		"2027-01-31T14:00:00Z, or 2h for two hours ago")
}

// Type implements pflag.Value.
func (*asOfFlag) Type() string { return "time" }

// String implements pflag.Value.
func (f *asOfFlag) String() string {
	if f.IsNewest() {
		return ""
	}
	return volume.FormatAsOf(f.AsOf)
}

// Set implements pflag.Value.
func (f *asOfFlag) Set(text string) (err error) {
	f.Wish, err = parseAsOf(text, time.Now())
	return err
}

const timeExamples = "such as 2027-01-31T14:00:00Z, '2027-01-31 15:00 +01:00', or 2h for two hours ago"

var days = regexp.MustCompile(`^(\d{1,4})d`)

// parseAsOf reads a time as people type and paste it. An empty text is an error, so that an unset variable in a script
// doesn't select the newest data, which is what the user wants to avoid.
func parseAsOf(text string, now time.Time) (state.Wish, error) {
	text = strings.Trim(strings.Join(strings.Fields(text), " "), `"'.,`)
	var at time.Time
	var err error
	switch ago, isRelative := parseAgo(strings.ToLower(text)); {
	case text == "":
		err = errors.New("it is empty")
	case isRelative && strings.Contains(text, "M"):
		err = errors.New("a capital M could mean months, so write m for minutes")
	case isRelative:
		return state.Wish{AsOf: now.Add(-ago).UTC().Truncate(time.Second), Ago: ago}, nil
	default:
		at, err = parseInstant(text)
	}
	if err != nil {
		return state.Wish{}, fmt.Errorf("%w. Use a time with its offset from UTC, %s", err, timeExamples)
	}
	return state.Wish{AsOf: at.UTC()}, nil
}

// parseAgo reads a positive duration such as 90m, 1d12h or "2h ago".
func parseAgo(text string) (time.Duration, bool) {
	text = strings.ReplaceAll(strings.TrimSuffix(text, "ago"), " ", "")
	text = days.ReplaceAllStringFunc(text, func(whole string) string {
		count, _ := strconv.Atoi(strings.TrimSuffix(whole, "d"))
		return strconv.Itoa(24*count) + "h"
	})
	ago, err := time.ParseDuration(text)
	return ago, err == nil && ago > 0 && !strings.HasPrefix(text, "+")
}
