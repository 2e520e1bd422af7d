package run

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has everything that a command prints while it runs. Apart from routine progress, each line also becomes a
// part of the report.

// summarize switches to a summary of the progress if there are many volumes.
func (r *Runner) summarize(total int) {
	if isCounted := r.Brief && r.IsPrelude && total > 1; isCounted || r.areTooManyToShow(total) {
		r.summary = startSummary(total, r.Brief, r.Print)
	}
}

func (r *Runner) areTooManyToShow(volumes int) bool {
	return volumes > manyVolumes && !r.Verbose && !r.DryRun
}

// FlushProgress prints the progress that has been summed up but not shown yet, so that it appears before the next
// message. It does nothing if each volume shows its own progress.
func (r *Runner) FlushProgress() { r.summary.flush() }

// InheritNotes makes this run continue the notes of an earlier run of the same command. They become part of the
// report without being printed again. Call it before the run has any notes of its own.
func (r *Runner) InheritNotes(notes []string) { r.notes = notes }

// Announce tells the user something about the command as a whole.
func (r *Runner) Announce(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	r.addNote(text)
	r.Print(text)
}

// Inform is like Announce for a message that is repeated for many namespaces, so a digest only shows the first one. It
// doesn't show the same text twice.
func (r *Runner) Inform(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); r.addNote(text) {
		r.PrintLike(format, text)
	}
}

// addNote adds a note about the command to the report, and returns whether it is new.
func (r *Runner) addNote(text string) (isNew bool) {
	r.notesMu.Lock()
	defer r.notesMu.Unlock()
	if isNew = !slices.Contains(r.notes, text); isNew {
		r.notes = append(r.notes, text)
	}
	return isNew
}

// Say tells the user something about a volume, even if the progress is summed up.
func (r *Runner) Say(item volume.Item, format string, args ...any) {
	v := item.GetVolume()
	text := fmt.Sprintf(format, args...)
	v.Notes = append(v.Notes, text)
	r.PrintLike(format, v.Label+": "+text)
}

// SayDetail is like Say for a fact that is different for each volume, such as a time. A digest leaves it out, because
// one example could be taken for all volumes.
func (r *Runner) SayDetail(item volume.Item, format string, args ...any) {
	if r.digest == nil {
		r.Say(item, format, args...)
		return
	}
	v := item.GetVolume()
	v.Notes = append(v.Notes, fmt.Sprintf(format, args...))
}

// Warn warns about the command as a whole.
func (r *Runner) Warn(format string, args ...any) {
	if warning := (advice.Warning{Text: fmt.Sprintf(format, args...)}); r.addNote(warning.String()) {
		r.warnLike(format, warning)
	}
}

// WarnOfAll shows warnings that aren't about one of the selected volumes. It merges similar warnings, and leaves out
// those that it has already shown.
func (r *Runner) WarnOfAll(warnings []advice.Warning) {
	for _, merged := range advice.MergeWarnings(warnings) {
		switch {
		case !r.addNote(merged.String()):
		case r.digest == nil:
			r.showWarning(merged)
		default:
			for _, warning := range volume.Filter(warnings, merged.IsLike) {
				r.warnLike(warning.Text, warning)
			}
		}
	}
}

// WarnOf warns about a volume, even if the progress is summed up. The text must not name the volume.
func (r *Runner) WarnOf(item volume.Item, format string, args ...any) {
	r.warnOf(item.GetVolume(), format, advice.Warning{Text: fmt.Sprintf(format, args...)})
}

func (r *Runner) warnOf(v *volume.Volume, kind string, warning advice.Warning) {
	warning.Subject = v.Label
	v.Notes = append(v.Notes, strings.TrimPrefix(warning.String(), v.Label+": "))
	r.warnLike(kind, warning)
}

func (r *Runner) showWarning(warning advice.Warning) {
	if r.PrintWarning == nil {
		r.Print(warning.String())
		return
	}
	r.PrintWarning(warning)
}

// Progress shows a routine line about a volume. If there are many volumes, it only counts those that have reached the
// same text, so the text must not name the volume.
func (r *Runner) Progress(item volume.Item, format string, args ...any) {
	v := item.GetVolume()
	text := fmt.Sprintf(format, args...)
	if r.summary == nil {
		r.Print(v.Label + ": " + text)
		return
	}
	r.summary.add(v.Label, text)
}

// IsSummedUp returns whether there are so many volumes that their progress only appears as numbers.
func (r *Runner) IsSummedUp() bool { return r.summary != nil }

// Conclude sets the message of a volume's result. It also shows the message at once, so that the user can start an
// application while the command is still working on other volumes. It does nothing in a dry run.
func (r *Runner) Conclude(item volume.Item, format string, args ...any) {
	if r.DryRun {
		return
	}
	v := item.GetVolume()
	v.Conclusion = fmt.Sprintf(format, args...)
	r.Progress(v, "%s", v.Conclusion)
}

// Skip leaves a volume out of the remaining steps, and tells the user why. If the user has named the volume, it is
// refused instead, so that the command fails. The text should therefore say how to go on. Skip looks at the other
// volumes, so the Each function of a step must not call it.
func (r *Runner) Skip(item volume.Item, format string, args ...any) {
	v := item.GetVolume()
	if r.IsNamed(v) {
		r.RecordError(volume.FailureOf(v, obstacle.Refuse(format, args...)))
		return
	}
	v.MarkSkipped(fmt.Sprintf(format, args...))
	r.PrintLike("skipped: "+format, v.Label+": skipped: "+v.Conclusion)
}

// waitPrinter returns a function that shows why a volume is waiting, or takes nil if it no longer is. It shows each
// reason only once, and is safe for concurrent use.
func (r *Runner) waitPrinter() func(item volume.Item, reason error) {
	if r.Brief {
		return newBriefWait(r.Print).update
	}
	if r.summary != nil {
		return r.summary.setWaiting
	}
	var printed sync.Map
	return func(_ volume.Item, reason error) {
		if reason == nil {
			return
		}
		if _, isOld := printed.LoadOrStore(reason.Error(), true); !isOld {
			failure, _ := errors.AsType[volume.Failure](reason)
			r.Print(failure.Volume.Label + ": waiting: " + failure.Err.Error())
		}
	}
}
