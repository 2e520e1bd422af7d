package volume

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAsOfTakesTimesAsPeopleTypeAndPasteThem(t *testing.T) {
	want := time.Date(2027, 1, 8, 14, 0, 0, 0, time.UTC)
	for _, text := range []string{
		"2027-01-08T14:00:00Z", "2027-01-08T14:00Z", "2027-01-08t14:00:00z", "2027-01-08 14:00:00+00",
		"2027-01-08 14:00:00.123456+00", "2027-01-08 15:00:00 +0100", "2027-01-08 14:00 UTC",
		"2027-01-08T15:00:00+01:00", "2027-01-08 08:30 -05:30", "2027-01-08 14:00:00,5 utc", "2027-01-08 14:00:00 Z",
		"2027-01-08 14:00:00 +0000 UTC", "2027-01-08 15:00:00 +0100 CET", "2027-01-08 15:00:00 GMT+01:00",
		"Fri, 08 Jan 2027 14:00:00 GMT", "Fri, 8 Jan 2027 15:00:00 +0100", "Fri Jan  8 14:00:00 UTC 2027",
		"Fri Jan 8 15:00:00 2027 +0100", " 2027-01-08T14:00:00Z.\r\n", `"2027-01-08T14:00:00Z",`,
		"2027-01-08\u00a014:00\u00a0UTC", "26h", "1560m", "1d2h", "25h 60m", "26H ago",
	} {
		wish, err := parseAsOf(text, want.Add(26*time.Hour))
		if assert.NoError(t, err, text) {
			assert.Equal(t, want, wish.AsOf.Truncate(time.Second), text)
		}
	}
}

func TestAsOfNeverGuesses(t *testing.T) {
	for text, cause := range map[string]string{
		"": "empty", "2027-01-08T14:00:00": "no zone", "2027-01-08 14:00": "no zone", "2027-01-08": "no zone",
		"2027-01-08 14:00 CST": "several zones", "Fri Jan  8 14:00:00 CET 2027": "several zones",
		"01/08/2027": "ambiguous", "01/08/2027 14:00 UTC": "ambiguous", "0": "can read", "-2h": "can read",
		"+2h": "can read", "2": "can read", "yesterday": "can read", "2027-02-30T14:00Z": "can read",
		"0001-01-01T00:00:00Z": "can read", "2M": "months",
	} {
		_, err := parseAsOf(text, time.Now())
		require.ErrorContains(t, err, cause, text)
		assert.ErrorContains(t, err, "such as 2027-01-31T14:00:00Z", text)
	}
}

func TestAsOfTakesNamedZonesAndSlashes(t *testing.T) {
	for _, text := range []string{
		"2027-01-31 15:00 Europe/Berlin", "2027-01-31T15:00:00+01:00[Europe/Berlin]", "2027/01/31 14:00:00 UTC",
		"2027-01-31T14:00:00Z[Europe/Berlin]", "2027-01-31T15:00[Europe/Berlin]", "2027-01-31T14:00Z[UTC]",
		"2027/1/31 11:00 America/Argentina/Buenos_Aires", "2027.01.31 14:00 Etc/UTC", "2027-01-31 13:00 Etc/GMT+1",
		"2027-01-31 15:00:00 (Europe/Berlin)",
	} {
		wish, err := parseAsOf(text, time.Now())
		if assert.NoError(t, err, text) {
			assert.Equal(t, time.Date(2027, 1, 31, 14, 0, 0, 0, time.UTC), wish.AsOf, text)
		}
	}
}

func TestRefusedTimeNamesItsFault(t *testing.T) {
	for text, cause := range map[string]string{
		"2027-01-31 15:00 Europe/Berlim":           `no time zone "Europe/Berlim"`,
		"2027-07-31T15:00:00+01:00[Europe/Berlin]": "the offset is +01:00, but Europe/Berlin has +02:00",
		"2027-10-31 02:30 Europe/Berlin":           "2027-10-31T02:30:00+02:00 or 2027-10-31T02:30:00+01:00",
		"2027-03-28 02:30 Europe/Berlin":           "skip this time",
		"2027/01/31 14:00:00":                      "has no zone",
		"Fri Jan 8 14:00:00 2027":                  "has no zone",
		"2027/01/31 14:00 CET":                     "several zones",
		"2027/02/30 14:00 UTC":                     "its day is out of range",
		"2027-01-31 25:00 Europe/Berlin":           "its hour is out of range",
		"2027-01-31 Europe/Berlin":                 "no time of day.",
		"31/01/2027 14:00 UTC":                     "begin with the four digits of the year",
		"01.02.2027 14:00 UTC":                     "ambiguous",
		"14:00 UTC":                                "no date",
		"2027-01-31 3:00 PM UTC":                   "AM or PM",
		"n/a":                                      "can read",
	} {
		_, err := parseAsOf(text, time.Now())
		assert.ErrorContains(t, err, cause, text)
	}
}
