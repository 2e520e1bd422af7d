package volume

import "github.com/rook-clusterset/rook-clusterset/dr/rbd"

// FindStep is the step that is reported for a volume which the command has selected, but not begun to work on.
const FindStep = "find"

// History is what has happened to a volume during a command. Only the goroutine that works on the volume changes it.
type History struct {
	// Step is the name of the last step that was begun. It is empty unless the command has accepted the volume.
	Step string
	// RemainingSteps is the number of steps that the volume hasn't passed yet.
	RemainingSteps int
	IsSkipped      bool
	// Conclusion is the last statement about the state of the volume, such as "primary in west".
	Conclusion string
	// DataTime, Verification and Notes become the fields of the same names in the command's result.
	DataTime     *rbd.DataTime
	Verification *Verification
	Notes        []string
	Errors       []error
	// Doubts are those that the command has found, whether or not the user has accepted them.
	Doubts []Doubt
}

// AddDoubt notes a doubt for Runner.SettleDoubts in package run.
func (h *History) AddDoubt(d Doubt) { h.Doubts = append(h.Doubts, d) }

// Accept marks a volume as one that the command means to work on.
func (h *History) Accept() { h.Step, h.RemainingSteps = FindStep, 1 }

// IsAccepted returns whether the command has meant to work on the volume, whatever has happened since.
func (h *History) IsAccepted() bool { return h.Step != "" }

// MarkSkipped leaves a volume out of the remaining steps, and sets the message of its result. Unlike Runner.Skip in
// package run, it doesn't print anything, and is only for a volume that the user hasn't asked for by name.
func (h *History) MarkSkipped(why string) {
	h.IsSkipped = true
	h.Conclusion = why
}

// IsActive returns whether the volume still takes part in the steps, because it hasn't failed or been skipped.
func (h *History) IsActive() bool { return !h.IsSkipped && len(h.Errors) == 0 }
