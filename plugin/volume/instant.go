package volume

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	// Windows and small images have no database of zones.
	_ "time/tzdata"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// This file reads the absolute times that other tools print.

var (
	// namedOffset is an offset with the name of a zone before or after it, which adds nothing.
	namedOffset = regexp.MustCompile(`(?:UTC|GMT)([+-]\d)|([+-]\d{4}) [A-Z]+$`)
	utcName     = regexp.MustCompile(`(\d) ?(UTC|GMT)\b`)
	zoneSuffix  = regexp.MustCompile(`(:\d\d(?:[.,]\d+)?) (Z|[+-]\d)`)
	// zoneName is a name of the IANA database at the end, with or without the brackets of RFC 9557.
	zoneName  = regexp.MustCompile(`(?: ?\[!?| ?\(| )([A-Za-z]+(?:/[\w+-]+)+)[\])]?$| ?\[!?(UTC)\]$`)
	yearFirst = regexp.MustCompile(`^(\d{4})[/.-](\d\d?)[/.-](\d\d?)(?:,? |[Tt]|$)`)
	// The remaining ones only choose the cause in an error.
	yearLast  = regexp.MustCompile(`^(\d\d?)[/.-](\d\d?)[/.-]\d{2,4}\b`)
	anyZone   = regexp.MustCompile(`\d:\d\d(?:[.,]\d+)? ?[A-Z]{3,5}\b`)
	onlyDate  = regexp.MustCompile(`^\d{4}-\d\d-\d\d( ?[A-Z]+)?$`)
	onlyClock = regexp.MustCompile(`^\d\d?:\d\d`)
	halfDay   = regexp.MustCompile(`\d ?[AP]M\b`)

	errUnreadable = errors.New("this isn't a time that we can read")
)

// timeLayouts are those of RFC 3339, databases, mail and HTTP, date and Git. A zone is never separated from its time.
var timeLayouts = []string{
	"2006-01-02 15:04:05ZONE", "2006-01-02 15:04ZONE",
	"Mon, 2 Jan 2006 15:04:05ZONE", "Mon Jan 2 15:04:05ZONE 2006", "Mon Jan 2 15:04:05 2006 ZONE",
}

// parseInstant needs a zone that has one meaning, because a guess would choose a recovery point that is hours off.
func parseInstant(text string) (time.Time, error) {
	var zone *time.Location
	if found := zoneName.FindStringSubmatch(text); found != nil {
		name := found[1] + found[2]
		var err error
		if zone, err = time.LoadLocation(name); err != nil {
			return time.Time{}, fmt.Errorf("there is no time zone %q", reason.Shorten(name, 40))
		}
		text = strings.TrimSuffix(text, found[0])
	}
	text = normalizeTime(text)
	at, err := parseLayouts(text, "Z07:00", "Z0700", "Z07")
	if err == nil {
		return at, checkOffset(at, text, zone)
	}
	clock, clockErr := parseLayouts(text, "")
	switch {
	case clockErr == nil && zone != nil:
		return instantIn(zone, clock)
	case clockErr == nil:
		return time.Time{}, errors.New("this time has no zone")
	}
	return time.Time{}, explainUnreadable(text, zone != nil, err)
}

// normalizeTime removes the differences between tools that don't change the meaning.
func normalizeTime(text string) string {
	if date := yearFirst.FindStringSubmatch(text); date != nil {
		rest := strings.TrimPrefix(text, date[0])
		text = strings.TrimSpace(fmt.Sprintf("%s-%02s-%02s %s", date[1], date[2], date[3], rest))
	}
	text = namedOffset.ReplaceAllString(strings.ToUpper(text), "$1$2")
	return zoneSuffix.ReplaceAllString(utcName.ReplaceAllString(text, "${1}Z"), "$1$2")
}

// parseLayouts tries each of the timeLayouts with each form of a zone.
func parseLayouts(text string, zones ...string) (time.Time, error) {
	cause := errUnreadable
	for _, layout := range timeLayouts {
		for _, zone := range zones {
			at, err := time.Parse(strings.TrimSpace(strings.Replace(layout, "ZONE", zone, 1)), text)
			if err == nil && !at.IsZero() {
				return at, nil
			}
			if failed, isParse := errors.AsType[*time.ParseError](err); isParse {
				if part, isRange := strings.CutSuffix(failed.Message, " out of range"); isRange {
					cause = fmt.Errorf("%w, because its %s is out of range", errUnreadable, strings.Trim(part, ": "))
				}
			}
		}
	}
	return time.Time{}, cause
}

// checkOffset refuses a time whose offset contradicts the name of its zone. As in RFC 9557, Z fits every zone.
func checkOffset(at time.Time, text string, zone *time.Location) error {
	if zone == nil || strings.Contains(text, "Z") {
		return nil
	}
	if given, actual := at.Format("-07:00"), at.In(zone).Format("-07:00"); given != actual {
		return fmt.Errorf("the offset is %s, but %s has %s at that time", given, zone, actual)
	}
	return nil
}

// instantIn returns when the clocks of a zone show the time that clock has in UTC, unless that is never or twice.
func instantIn(zone *time.Location, clock time.Time) (time.Time, error) {
	var found time.Time
	for _, shift := range []time.Duration{-24 * time.Hour, 24 * time.Hour} {
		_, offset := clock.Add(shift).In(zone).Zone()
		at := clock.Add(-time.Duration(offset) * time.Second).In(zone)
		if _, actual := at.Zone(); actual != offset {
			continue
		}
		if !found.IsZero() && !found.Equal(at) {
			return time.Time{}, fmt.Errorf("the clocks of %s are set back on that day, so this can be %s or %s", zone,
				found.Format(time.RFC3339), at.Format(time.RFC3339))
		}
		found = at
	}
	if found.IsZero() {
		return found, fmt.Errorf("the clocks of %s skip this time, because they are set forward on that day", zone)
	}
	return found, nil
}

// explainUnreadable returns the fault of a text that fits no layout, or else the error of parseLayouts.
func explainUnreadable(text string, hasZone bool, err error) error {
	if date := yearLast.FindStringSubmatch(text); date != nil {
		// The pattern only matches short numbers.
		first, _ := strconv.Atoi(date[1])
		second, _ := strconv.Atoi(date[2])
		if first <= 12 && second <= 12 && first != second {
			return errors.New("the order of day and month in this date is ambiguous, so write the year first")
		}
		return errors.New("the date has to begin with the four digits of the year")
	}
	switch {
	case onlyDate.MatchString(text) && len(text) == len(time.DateOnly) && !hasZone:
		return errors.New("this date has no time of day and no zone")
	case onlyDate.MatchString(text):
		return errors.New("this date has no time of day")
	case onlyClock.MatchString(text):
		return errors.New("this time has no date")
	case halfDay.MatchString(text):
		return errors.New("the hour has to be from 0 to 23, without AM or PM")
	case anyZone.MatchString(text):
		return errors.New("an abbreviation can stand for several zones, so only UTC, GMT and names such as " +
			"Europe/Berlin are accepted")
	}
	return err
}
