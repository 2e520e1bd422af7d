package run

import (
	"maps"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has what Options.Brief leaves out or shortens, apart from the waits.

// fewVolumes is the number of volumes that brief output describes one by one before a question. Each of them can take
// six lines.
const fewVolumes = 3

// ShowStep is like Progress for a single step, which brief output leaves out.
func (r *Runner) ShowStep(item volume.Item, format string, args ...any) {
	if !r.Brief {
		r.Progress(item, format, args...)
	}
}

// Note adds a remark about the command to the report, without printing it.
func (r *Runner) Note(text string) { r.addNote(text) }

// WarnOfState is like WarnOf for a problem that volume status shows too. Brief output about many volumes therefore
// only names a few of those that have it, when the run ends.
func (r *Runner) WarnOfState(item volume.Item, problem error) {
	if !r.Brief || !r.IsSummedUp() {
		r.WarnOf(item, "%s", problem)
		return
	}
	v := item.GetVolume()
	v.Notes = append(v.Notes, "warning: "+problem.Error())
	r.notesMu.Lock()
	defer r.notesMu.Unlock()
	r.lasting = append(r.lasting, advice.Warning{Subject: v.Label, Text: problem.Error()})
}

func (r *Runner) showLasting() {
	labels := map[string][]string{}
	for _, warning := range r.lasting {
		labels[warning.Text] = append(labels[warning.Text], warning.Subject)
	}
	for _, text := range slices.Sorted(maps.Keys(labels)) {
		r.showWarning(advice.Warning{Subject: volume.ListLabels(labels[text]), Text: text})
	}
}

// everMoreRarely returns a function that passes a call on after half a minute, after two minutes, after eight and so
// on, so that work of any length only takes a few lines. The result isn't safe for concurrent use.
func everMoreRarely(do func()) func() {
	began, due := time.Now(), 30*time.Second
	return func() {
		if time.Since(began) >= due {
			due *= 4
			do()
		}
	}
}
