package run

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has everything that a command prints while it runs. Apart from routine progress, each line also becomes a
// part of the report.

// summarize switches to a summary of the progress if there are many volumes.
func (r *Runner) summarize(total int) {
	if total > manyVolumes && !r.Verbose && !r.DryRun {
		r.summary = startSummary(total, r.Print)
	}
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
	r.notes = append(r.notes, text)
	r.Print(text)
}

// Say tells the user something about a volume, even if the progress is summed up.
func (r *Runner) Say(item volume.Item, format string, args ...any) {
	v := item.GetVolume()
	text := fmt.Sprintf(format, args...)
	v.Notes = append(v.Notes, text)
	r.Print(v.Label + ": " + text)
}

// Advise is like Say, but ends the text with a colon and a command for the cluster of that side. Volumes that get the
// same advice share it, so the text must not name the volume.
func (r *Runner) Advise(s *volume.Side, command advice.Command, format string, args ...any) {
	r.warnOf(s.GetVolume(), advice.Warning{
		Text: fmt.Sprintf(format, args...), Command: command.For(s.Cluster.Connection), IsUnlabelled: true,
	})
}

// Warn warns about the command as a whole.
func (r *Runner) Warn(format string, args ...any) {
	r.WarnOfAll([]advice.Warning{{Text: fmt.Sprintf(format, args...)}})
}

// WarnOfAll shows warnings that aren't about one of the selected volumes. It merges similar warnings, and leaves out
// those that it has already shown.
func (r *Runner) WarnOfAll(warnings []advice.Warning) {
	for _, warning := range advice.MergeWarnings(warnings) {
		if !slices.Contains(r.notes, warning.String()) {
			r.notes = append(r.notes, warning.String())
			r.showWarning(warning)
		}
	}
}

// WarnOf warns about a volume, even if the progress is summed up. The text must not name the volume.
func (r *Runner) WarnOf(item volume.Item, format string, args ...any) {
	r.warnOf(item.GetVolume(), advice.Warning{Text: fmt.Sprintf(format, args...)})
}

func (r *Runner) warnOf(v *volume.Volume, warning advice.Warning) {
	warning.Subject = v.Label
	v.Notes = append(v.Notes, strings.TrimPrefix(warning.String(), v.Label+": "))
	r.showWarning(warning)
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
	r.Print(v.Label + ": skipped: " + v.Conclusion)
}

// waitPrinter returns a function that shows why volumes are waiting. It shows each reason only once.
func (r *Runner) waitPrinter() func(reasons []error) {
	if r.summary != nil {
		return r.summary.setWaiting
	}
	printed := sets.New[string]()
	return func(reasons []error) {
		for _, err := range reasons {
			if !printed.Has(err.Error()) {
				printed.Insert(err.Error())
				failure, _ := errors.AsType[volume.Failure](err)
				r.Print(failure.Volume.Label + ": waiting: " + failure.Err.Error())
			}
		}
	}
}
