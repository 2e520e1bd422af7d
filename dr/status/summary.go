package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// These limits keep the verdict and the next command on one screen. They don't apply with --verbose.
const (
	maxRows              = 25
	maxRowsInDisaster    = 10
	maxDetailsInDisaster = 5
	maxNamedVolumes      = 4
)

// View says how people want to see a Report.
type View struct {
	// Namespace is the selected one. If it is empty, each volume is named with its own.
	Namespace string
	// IsVerbose asks for all messages, and for what doesn't need attention.
	IsVerbose bool
	// HasAllRows asks for the whole table, however long it is.
	HasAllRows bool
}

// Summary is what volume status tells people, in the order in which it is printed.
type Summary struct {
	// Verdict is about the pair. Any entries after the first have its evidence.
	Verdict []string
	// LeftOut has the positions in Report.Volumes of those that don't fit into the table.
	LeftOut sets.Set[int]
	// Details are the causes, each of them once, and then the notes.
	Details []advice.Text
	// Next is empty unless there is one obvious thing to do.
	Next advice.Text
}

// CountFailed returns the number of volumes that may not be protected, although they should be.
func (report *Report) CountFailed() int { return len(volume.Filter(report.Volumes, hasFailed)) }

func hasFailed(s Status) bool {
	return !slices.Contains([]State{Protected, Released, NewClone}, s.State)
}

// Summarize decides what people get to see of the report.
func (report *Report) Summarize(view View, now time.Time) Summary {
	h := report.headline(now)
	byClaim := volume.GroupBy(report.Volumes, claimKey)
	var all []finding
	var urgent, others, folded []int
	foldsReleased := report.foldsReleased(view)
	for i, v := range report.Volumes {
		if v.IsOnlyCounted && view.Namespace == "" {
			continue
		}
		found := report.findingsOf(v, h, view.IsVerbose)
		isFolded := foldsReleased && isOnlyReleased(v)
		for _, f := range found {
			switch {
			case f.kind == plainRelease && isFolded:
				continue
			case (f.kind == plainRelease || f.kind == unusedRelease) && isOnlyReleased(v) && !isFolded:
				// Each of a few volumes keeps its own way back.
				f.kind = ""
			}
			f.subject = LabelOf(v, byClaim[claimKey(v)], view.Namespace)
			all = append(all, f)
		}
		switch {
		case isFolded:
			folded = append(folded, i)
		case len(found) > 0 && hasFailed(v):
			urgent = append(urgent, i)
		default:
			others = append(others, i)
		}
	}

	s := Summary{Verdict: h.verdict, Next: h.next, Details: mergeFindings(all, view.IsVerbose)}
	if splits := report.Splits(); len(splits) > 0 && !h.isDisaster {
		s.Verdict[0] += " " + describeSplits(splits)
		for _, split := range splits {
			s.Details = append(s.Details, report.explainSplit(split, view.IsVerbose))
		}
	}
	for _, note := range report.notes(view, h, now) {
		s.Details = append(s.Details, advice.Text{Words: note})
	}
	if sum := report.sumUpReleased(view, h, now); !sum.IsZero() {
		s.Details = append(s.Details, sum)
	}
	if view.IsVerbose {
		return s
	}
	limit := maxRows
	if h.isDisaster {
		limit = maxRowsInDisaster
		if more := len(s.Details) - maxDetailsInDisaster; more > 1 {
			s.Details = append(s.Details[:maxDetailsInDisaster], advice.Say("--verbose shows %d more messages.", more))
		}
	}
	if view.HasAllRows {
		return s
	}
	s.LeftOut = sets.New(folded...)
	if rows := len(urgent) + len(others); rows > limit {
		s.LeftOut.Insert(others...).Insert(urgent[min(limit, len(urgent)):]...)
		s.Details = slices.Insert(s.Details, 0,
			advice.Say("To list all %d volumes, add -o wide or --verbose.", rows+len(folded)))
	}
	return s
}

func claimKey(s Status) string { return s.Namespace + "/" + s.Claim }

// LabelOf returns the name of a volume in messages. It includes the PersistentVolume if another volume is among those
// that have had the same PVC.
func LabelOf(v Status, ofSameClaim []Status, namespace string) string {
	label := v.Claim
	if namespace == "" {
		label = claimKey(v)
	}
	hasNamesake := slices.ContainsFunc(ofSameClaim,
		func(other Status) bool { return other.PersistentVolume != v.PersistentVolume })
	if hasNamesake && v.PersistentVolume != "" {
		return volume.LabelWithVolume(label, v.PersistentVolume)
	}
	return label
}

// finding is one message about one volume.
type finding struct {
	subject   string
	text      advice.Text
	kind      causeKind
	isProblem bool
}

// isSilent returns whether the verdict already says that the named cluster can't be read.
func (report *Report) isSilent(cluster string) bool {
	return slices.ContainsFunc(report.Sites[:], func(s Site) bool { return s.Name == cluster && s.Err != nil })
}

// findingsOf returns the messages about a volume, without those that follow from the verdict.
func (report *Report) findingsOf(v Status, h headline, isVerbose bool) []finding {
	var found []finding
	add := func(text string, kind causeKind, isProblem bool) {
		found = append(found,
			finding{text: advice.Text{Words: text, Commands: v.Commands}, kind: kind, isProblem: isProblem})
	}
	if d := v.Disaster; d != nil && h.isOutage {
		if d.Refusal != "" {
			add("a forced failover would refuse it: "+d.Refusal, "", true)
		} else if d.withoutSet != "" && !isVerbose {
			add("in a forced failover, "+d.withoutSet, missingSet, true)
		}
	}
	if v.FirstCopy != nil && !h.isOutage {
		add("its first copy has reached "+v.FirstCopy.String(), "", true)
	}
	expectsNoTransfers := h.isOutage || awaitsFailback(v)
	for _, message := range v.messages() {
		t := v.traits[message]
		isExpected := t.isAboutTransfers && expectsNoTransfers && !isVerbose
		if !isExpected && !report.isSilent(t.unreadable) {
			add(message, t.kind, !slices.Contains(v.Warnings, message))
		}
	}
	for _, unchecked := range v.NotChecked {
		if !report.isSilent(unchecked.Cluster) {
			add(unchecked.String(), "", false)
		}
	}
	for _, kept := range v.RecoveryPoints {
		if kind := kept.concern(); isVerbose || kind != "" && !h.isDisaster {
			add(kept.String(), kind, false)
		}
	}
	return found
}

// concern returns why the points need attention, or "" if they don't.
func (p Points) concern() causeKind {
	switch {
	case p.shortage != nil:
		return crampedPoints
	case slices.ContainsFunc(p.List, func(point records.PointSummary) bool { return point.IsExpendable }):
		return expendablePoints
	case p.Spared > 0:
		return sparedPoints
	}
	return ""
}

// mergeFindings returns one text for each cause, with the problems before the warnings.
func mergeFindings(all []finding, isVerbose bool) []advice.Text {
	type cause struct {
		kind  causeKind
		words string
	}
	var merged [][]finding
	positions := map[cause]int{}
	for _, f := range all {
		key := cause{words: f.text.Words}
		if f.kind != "" && !isVerbose {
			key = cause{kind: f.kind}
		}
		i, isKnown := positions[key]
		if !isKnown {
			i, merged = len(merged), append(merged, nil)
			positions[key] = i
		}
		merged[i] = append(merged[i], f)
	}
	var problems, warnings []advice.Text
	for _, alike := range merged {
		if text := describeCause(alike, isVerbose); alike[0].isProblem {
			problems = append(problems, text)
		} else {
			warnings = append(warnings, text)
		}
	}
	return append(problems, warnings...)
}

// describeCause uses the words of the first finding, and only puts them after the volumes for which they are exact.
func describeCause(alike []finding, isVerbose bool) advice.Text {
	text := alike[0].text
	var exact, similar []string
	for _, f := range alike {
		if f.text.Words == text.Words {
			exact = append(exact, f.subject)
		} else {
			similar = append(similar, f.subject)
		}
	}
	text = advice.Say("%s: %s", listVolumes(exact, isVerbose), text)
	if len(similar) > 0 {
		text.Words = fmt.Sprintf("%s. The same cause affects %s.", strings.TrimSuffix(text.Words, "."),
			listVolumes(similar, isVerbose))
	}
	return text
}

func listVolumes(names []string, isComplete bool) string {
	if more := len(names) - maxNamedVolumes; more > 1 && !isComplete {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNamedVolumes], ", "), more)
	}
	return strings.Join(names, ", ")
}
