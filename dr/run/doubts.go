package run

import (
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// SettleDoubts refuses each volume that has a doubt, unless the user has accepted its kind with --accept, or does so in
// answer to a question. The other volumes go on. action continues "Do you want to", as in "promote these volumes".
//
// A dry run doesn't ask, so it shows what a script would get.
func SettleDoubts[V volume.Item](r *Runner, items []V, action string) {
	var kinds []volume.DoubtKind
	doubts := map[volume.DoubtKind][]doubtOf{}
	for _, item := range items {
		for _, d := range item.GetVolume().Doubts {
			if doubts[d.Kind] == nil {
				kinds = append(kinds, d.Kind)
			}
			doubts[d.Kind] = append(doubts[d.Kind], doubtOf{item.GetVolume(), d})
		}
	}
	for _, kind := range kinds {
		if slices.Contains(r.AcceptedDoubts, kind) {
			for _, d := range doubts[kind] {
				r.warnOfAccepted(d)
			}
			continue
		}
		// An answer can't help a volume that has already been refused for another doubt.
		open := volume.Filter(doubts[kind], func(d doubtOf) bool { return d.volume.IsActive() })
		isAccepted := len(open) > 0 && r.askAbout(open, action)
		for _, d := range doubts[kind] {
			if isAccepted {
				d.volume.Notes = append(d.volume.Notes, "warning: "+d.Text)
			} else {
				r.RecordError(volume.FailureOf(d.volume, d.refusal()))
			}
		}
	}
}

// doubtOf is a doubt together with its volume.
type doubtOf struct {
	volume *volume.Volume
	volume.Doubt
}

// warnOfAccepted leaves a missing set at one line of a digest. A restart of rbd-mirror takes the sets of a whole site
// away, and the user can do nothing about any single volume.
func (r *Runner) warnOfAccepted(d doubtOf) {
	if d.Kind == volume.NoSetDoubt && r.Brief && r.HasDigest() {
		r.Say(d.volume, "warning: %s", d.Text)
		return
	}
	r.warnOf(d.volume, string(d.Kind), advice.Warning{Text: d.Text})
}

// askAbout shows doubts of one kind, and returns whether the user accepts them.
func (r *Runner) askAbout(doubts []doubtOf, action string) bool {
	if r.DryRun {
		return false
	}
	r.FlushProgress()
	r.EndDigest()
	var warnings []advice.Warning
	for _, d := range doubts {
		warnings = append(warnings,
			advice.Warning{Subject: d.volume.Label, Text: d.Text, Remedy: d.Remedy, Command: d.Command})
	}
	merged := advice.MergeWarnings(warnings)
	if r.Brief && len(merged) > fewVolumes {
		r.showWarning(merged[0])
		r.Print(fmt.Sprintf("%d volumes have a doubt of this kind. To see each of them, add --verbose.", len(doubts)))
		merged = nil
	}
	for _, warning := range merged {
		r.showWarning(warning)
	}
	isYes, err := r.Ask(fmt.Sprintf("Do you want to %s despite that (%s)? If you answer no, the command leaves "+
		"them as they are.", action, doubts[0].Kind))
	return err == nil && isYes
}

func (d doubtOf) refusal() error {
	text := fmt.Sprintf("%s. It was left as it is. To go ahead despite that, add --accept=%s", d.Text, d.Kind)
	if d.Remedy == "" {
		return obstacle.Refuse("%s", text)
	}
	refusal := obstacle.Refuse("%s. %s", text, d.Remedy)
	if d.Command == (advice.Command{}) {
		return refusal
	}
	return advice.Error{Err: refusal, Command: d.Command}
}
