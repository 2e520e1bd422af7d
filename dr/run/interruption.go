package run

import (
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has what a command tells the user when it ends between two of its writes.

// WayBack says how to take back what a command has done so far.
type WayBack struct {
	// Text has whole sentences, without the last period. It introduces the Commands, if there are any.
	Text     string
	Commands []advice.Command
}

// noteWrite remembers that a write has been sent, and whether its result is known.
func (r *Runner) noteWrite(s *volume.Side, what string, err error) {
	r.hasSentWrite.Store(true)
	r.written.Store(s.Owner, true)
	_, isFromCeph := errors.AsType[rbd.Error](err)
	var fromKubernetes apierrors.APIStatus
	if err == nil || isFromCeph || errors.As(err, &fromKubernetes) || obstacle.IsRefused(err) {
		return
	}
	r.unanswered.Store(s.Owner, what+" in "+s.Cluster.Name)
}

// HasWrittenTo returns whether this run has sent a write to the volume.
func (r *Runner) HasWrittenTo(v *volume.Volume) bool {
	_, isWritten := r.written.Load(v)
	return isWritten
}

// SayIfUnknown tells the user if a write to the volume has got no answer, and returns whether that is so. Such a write
// can still take effect, so reading the volume again wouldn't show its state.
func (r *Runner) SayIfUnknown(item volume.Item) bool {
	v := item.GetVolume()
	what, isUnanswered := r.unanswered.LoadAndDelete(v)
	if isUnanswered {
		v.Conclusion = ""
		r.Say(v, "its state is unknown, because the request to %s got no answer, and may still take effect", what)
	}
	return isUnanswered
}

// explainInterruption is only for a command that a user has run. The volume agent simply goes on in its next round.
func (r *Runner) explainInterruption() {
	if r.Command == (advice.Command{}) {
		return
	}
	if !r.hasSentWrite.Load() {
		r.WayBack = WayBack{Text: "This run hasn't changed any volume, so there is nothing to take back"}
	}
	r.ExplainUnfinished()
}

// ExplainUnfinished says how to finish the command, and how to go back. It only does so once.
func (r *Runner) ExplainUnfinished() {
	if r.hasExplained {
		return
	}
	r.hasExplained = true
	for _, v := range r.Volumes {
		r.SayIfUnknown(v)
	}
	r.FlushProgress()
	r.Advise("To finish, run the same command again", r.Command)
	if len(r.WayBack.Commands) == 0 && r.WayBack.Text != "" {
		r.Advise(r.WayBack.Text, advice.Command{})
	}
	for _, command := range r.WayBack.Commands {
		r.Advise(r.WayBack.Text, command)
	}
}

// Advise tells the user what to do. text has no last period, and introduces the command unless that is zero.
func (r *Runner) Advise(text string, command advice.Command) {
	if command == (advice.Command{}) {
		text += "."
	}
	note := advice.Warning{Text: text, Command: command, IsUnlabelled: true}
	r.addNote(note.String())
	r.showWarning(note)
}
