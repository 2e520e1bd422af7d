package volume

import (
	"errors"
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

var (
	// namedOffset is an offset with the name of a zone before or after it, which adds nothing.
	namedOffset = regexp.MustCompile(`(?:UTC|GMT)([+-]\d)|([+-]\d{4}) [A-Z]+$`)
	utcName     = regexp.MustCompile(`(\d) ?(UTC|GMT)\b`)
	zoneSuffix  = regexp.MustCompile(`(:\d\d(?:[.,]\d+)?) (Z|[+-]\d)`)
	days        = regexp.MustCompile(`^(\d{1,4})d`)
	// anyZone and anyClock only choose the cause in an error.
	anyZone  = regexp.MustCompile(`\d:\d\d(?:[.,]\d+)? ?[A-Z]{3,5}\b`)
	anyClock = regexp.MustCompile(`^\d{4}-\d\d-\d\d([T ]\d\d?:\d\d(:\d\d([.,]\d+)?)?)?$`)
)

// timeLayouts are those of RFC 3339, databases, mail and HTTP, date and Git. A zone is never separated from its time.
var timeLayouts = []string{
	"2006-01-02T15:04:05ZONE", "2006-01-02T15:04ZONE", "2006-01-02 15:04:05ZONE", "2006-01-02 15:04ZONE",
	"Mon, 2 Jan 2006 15:04:05ZONE", "Mon Jan 2 15:04:05ZONE 2006", "Mon Jan 2 15:04:05 2006 ZONE",
}

// parseAsOf reads a time as people type and paste it. It needs a zone that has one meaning, because a guess would
// choose a recovery point that is hours off. An empty text is an error, so that an unset variable in a script doesn't
// select the newest data, which is what the user wants to avoid.
func parseAsOf(text string, now time.Time) (state.Wish, error) {
	typed := strings.Trim(strings.Join(strings.Fields(text), " "), `"'.,`)
	text = strings.ToUpper(typed)
	ago, isRelative := parseAgo(strings.ToLower(text))
	if isRelative && !strings.Contains(typed, "M") {
		return state.Wish{AsOf: now.Add(-ago).UTC().Truncate(time.Second), Ago: ago}, nil
	}
	plain := namedOffset.ReplaceAllString(text, "$1$2")
	plain = zoneSuffix.ReplaceAllString(utcName.ReplaceAllString(plain, "${1}Z"), "$1$2")
	for _, layout := range timeLayouts {
		for _, zone := range []string{"Z07:00", "Z0700", "Z07"} {
			if at, err := time.Parse(strings.Replace(layout, "ZONE", zone, 1), plain); err == nil && !at.IsZero() {
				return state.Wish{AsOf: at.UTC()}, nil
			}
		}
	}
	cause := "this isn't a time that we can read"
	switch {
	case text == "":
		cause = "it is empty"
	case isRelative:
		cause = "M could mean months, so write m for minutes"
	case strings.Contains(text, "/"):
		cause = "the order of day and month in this date is ambiguous"
	case anyClock.MatchString(text):
		cause = "this time has no zone"
	case anyZone.MatchString(plain):
		cause = "an abbreviation can stand for several zones, so only UTC and GMT are accepted"
	}
	return state.Wish{}, errors.New(cause + ". Use a time with its offset from UTC, " + timeExamples)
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
