package volume

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// This file has everything that a command prints while it runs. Apart from routine progress, each line also becomes a
// part of the report.

// summarize switches to a summary of the progress if there are many volumes.
func (r *runner) summarize(total int) {
	if total > manyVolumes && !r.Verbose && !r.DryRun {
		r.summary = startSummary(total, r.Print)
	}
}

// announce tells the user something about the command as a whole.
func (r *runner) announce(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	r.notes = append(r.notes, text)
	r.Print(text)
}

// say tells the user something about a volume, even if the progress is summed up.
func (r *runner) say(m member, format string, args ...any) {
	v, text := m.whole(), fmt.Sprintf(format, args...)
	v.notes = append(v.notes, text)
	r.Print(v.label + ": " + text)
}

// warn warns about the command as a whole.
func (r *runner) warn(format string, args ...any) {
	r.warnOfAll([]advice.Warning{{Text: fmt.Sprintf(format, args...)}})
}

// warnOfAll shows warnings whose subjects aren't selected volumes. Those that are alike become one.
func (r *runner) warnOfAll(warnings []advice.Warning) {
	for _, warning := range advice.MergeWarnings(warnings) {
		if !slices.Contains(r.notes, warning.String()) {
			r.notes = append(r.notes, warning.String())
			r.showWarning(warning)
		}
	}
}

// warnOf warns about a volume, even if the progress is summed up. The text must not name the volume.
func (r *runner) warnOf(m member, format string, args ...any) {
	v := m.whole()
	warning := advice.Warning{Subject: v.label, Text: fmt.Sprintf(format, args...)}
	v.notes = append(v.notes, strings.TrimPrefix(warning.String(), v.label+": "))
	r.showWarning(warning)
}

func (r *runner) showWarning(warning advice.Warning) {
	if r.Warn == nil {
		r.Print(warning.String())
		return
	}
	r.Warn(warning)
}

// progress shows a routine line, whose text is the same for many volumes.
func (r *runner) progress(m member, format string, args ...any) {
	v, text := m.whole(), fmt.Sprintf(format, args...)
	if r.summary == nil {
		r.Print(v.label + ": " + text)
		return
	}
	r.summary.add(v.label, text)
}

// ongoing turns "create the PVC" into "creating the PVC". It can't handle verbs that double their last letter, such as
// "set" or "stop".
func ongoing(action string) string {
	verb, object, _ := strings.Cut(action, " ")
	return strings.TrimSuffix(verb, "e") + "ing " + object
}

// conclude sets the message of a volume's result. It shows the message at once, because the user can start an
// application while other volumes are still at work. A dry run has nothing to conclude.
func (r *runner) conclude(m member, format string, args ...any) {
	if r.DryRun {
		return
	}
	v := m.whole()
	v.conclusion = fmt.Sprintf(format, args...)
	r.progress(v, "%s", v.conclusion)
}

// skip leaves a volume out of the remaining steps, and tells the user why.
func (r *runner) skip(m member, format string, args ...any) {
	v := m.whole()
	v.isSkipped, v.conclusion = true, fmt.Sprintf(format, args...)
	r.Print(v.label + ": skipped: " + v.conclusion)
}

// waitPrinter returns a function that shows why volumes are waiting. It shows each reason only once.
func (r *runner) waitPrinter() func(reasons []error) {
	if r.summary != nil {
		return r.summary.setWaiting
	}
	printed := sets.New[string]()
	return func(reasons []error) {
		for _, err := range reasons {
			if !printed.Has(err.Error()) {
				printed.Insert(err.Error())
				failure, _ := errors.AsType[volumeError](err)
				r.Print(failure.volume.label + ": waiting: " + failure.err.Error())
			}
		}
	}
}
