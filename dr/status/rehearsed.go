package status

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// maxRehearsedNames is the size above which the largest group of namespaces is only counted.
const maxRehearsedNames = 5

// DescribeLastRehearsals says on which day each namespace with a mirrored volume was last rehearsed. Namespaces are
// usually rehearsed together, so those of one day share a sentence. It returns "" if there is no such namespace.
func (report *Report) DescribeLastRehearsals() string {
	var namespaces []string
	for _, v := range report.Volumes {
		if v.Released == nil && (v.CopyIn != "" || len(v.Primary) > 0) {
			namespaces = append(namespaces, v.Namespace)
		}
	}
	slices.Sort(namespaces)
	byDay := volume.GroupBy(slices.Compact(namespaces), func(namespace string) string {
		if at, isRehearsed := report.Journal.LastRehearsals[namespace]; isRehearsed {
			return at.UTC().Format(time.DateOnly)
		}
		return ""
	})
	days := slices.Sorted(maps.Keys(byDay))
	slices.SortStableFunc(days, func(a, b string) int { return len(byDay[a]) - len(byDay[b]) })
	var sentences []string
	for i, day := range days {
		names := byDay[day]
		subject, verb := "namespaces "+strings.Join(names, ", "), "were"
		switch isCounted := i == len(days)-1 && len(names) > maxRehearsedNames; {
		case len(names) == 1:
			subject, verb = "namespace "+names[0], "was"
		case isCounted && i == 0:
			subject = "these " + strconv.Itoa(len(names)) + " namespaces"
		case isCounted:
			subject = "the other " + strconv.Itoa(len(names)) + " namespaces"
		}
		if day == "" {
			sentences = append(sentences, "No rehearsal of "+subject+" is on record.")
			continue
		}
		subject = strings.ToUpper(subject[:1]) + subject[1:]
		sentences = append(sentences, subject+" "+verb+" last rehearsed on "+day+".")
	}
	return strings.Join(sentences, " ")
}
