// Package ending words the last lines of a command that changes volumes: its result, and the next step. It only looks
// at the command's report, so anything that needs to read a cluster belongs in the package of that command.
package ending

import (
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Hook returns the result and the next step of one command, for the volumes that have succeeded.
type Hook func(Success) advice.Text

// Success is what a Hook knows about the run.
type Success struct {
	// Volumes is how many have succeeded, such as "1 volume" or "6 volumes".
	Volumes string
	// HasChanged is false if the command has found nothing to do.
	HasChanged bool

	selection []string
	unready   []string
	// caution precedes the advice to stop the applications later.
	caution pvc.Caution
}

// ifReady returns the sentences that let the user start the applications in a cluster. If a namespace isn't ready
// there, it returns a sentence that says so instead.
func (s Success) ifReady(cluster, start string) string {
	switch len(s.unready) {
	case 0:
		return start
	case 1:
		return fmt.Sprintf("Namespace %s isn't ready in %s, so don't start its applications there yet.", s.unready[0],
			cluster)
	}
	return fmt.Sprintf("These namespaces aren't ready in %s, so don't start their applications there yet: %s.",
		cluster, volume.ListClaims(s.unready, false))
}

// command returns another volume command for the same selection.
func (s Success) command(words ...string) advice.Command {
	return advice.Volume(slices.Concat(words, s.selection)...)
}

// Of returns the last lines of a command, which are zero if there is nothing to add. hook is nil for a command that
// prints its own result. The errors of the report are printed after these lines.
func Of(o run.Options, report run.Report, hook Hook) advice.Text {
	hasFailed := report.Err() != nil
	switch {
	case o.DryRun && !hasFailed && count(report, run.Planned) > 0:
		next := "To go ahead, run"
		if report.IsInUse {
			next = "To go ahead, stop the application, and then run"
		}
		return o.Command.Replace(" --dry-run", "").After("This was a dry run, so nothing has changed. " + next)
	case report.HasExplained:
		return advice.Text{}
	}
	var parts []advice.Text
	succeeded := count(report, run.Succeeded)
	if !report.HasWritten {
		parts = append(parts, advice.Say("Nothing has changed."))
	}
	if succeeded > 0 && hook != nil {
		parts = append(parts, hook(Success{
			Volumes: volume.Count(succeeded), HasChanged: report.HasWritten, selection: o.Arguments(),
			unready: report.Unready, caution: stopCaution(report),
		}))
	}
	if hasFailed && report.HasWritten {
		parts = append(parts,
			o.Command.After("The command hasn't finished. When you have dealt with the errors below, run it again"))
	}
	return advice.Join(parts...)
}

func count(report run.Report, outcome run.Outcome) (n int) {
	for _, result := range report.Results {
		if result.Outcome == outcome {
			n++
		}
	}
	return n
}

func stopCaution(report run.Report) pvc.Caution {
	var claims []string
	for _, result := range report.Results {
		claims = append(claims, result.Claim)
	}
	return pvc.CautionForClaims(claims...)
}
