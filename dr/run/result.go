package run

import (
	"cmp"
	"errors"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Outcome says how a command has ended for one volume.
type Outcome string

// The values of Outcome.
const (
	// Succeeded means that the volume has passed all steps of the command.
	Succeeded Outcome = "succeeded"
	// Planned means that the volume has passed a dry run, so nothing was changed.
	Planned Outcome = "planned"
	// Skipped means that the command doesn't apply to the volume.
	Skipped Outcome = "skipped"
	// Refused means that the state of the volume doesn't allow a step, or that the required state didn't come in time.
	Refused Outcome = "refused"
	// Failed means that a step has ended with any other error, for example because a cluster didn't answer.
	Failed Outcome = "failed"
	// Stopped means that the command has ended early for a reason that lies outside of this volume.
	Stopped Outcome = "stopped"
)

// Result is what a command has done to one volume.
type Result struct {
	// Namespace and Claim identify the PVC. If the PVC is unknown, Claim names the image or the pool instead.
	Namespace string `json:"namespace"`
	Claim     string `json:"claim"`
	// PersistentVolume tells apart volumes whose PVCs have the same name. It is empty for a PVC that isn't bound.
	PersistentVolume string `json:"persistentVolume,omitempty"`
	// Image is POOL/NAME. It is empty for a PVC that isn't an RBD volume.
	Image string `json:"image,omitempty"`
	// Step is the name of the last step that was begun for the volume.
	Step    string  `json:"step"`
	Outcome Outcome `json:"outcome"`
	// DataTime is the time of the data that a forced failover promotes, or of the copy that protect or resync has
	// waited for. It is nil for the other commands.
	DataTime *rbd.DataTime `json:"dataTime,omitempty"`
	// Verification is the result of the comparison that verify or a planned failover has made. For a forced failover,
	// it is the last recorded result, or nil if there is none.
	Verification *volume.Verification `json:"verification,omitempty"`
	// Released is set if the PVC is gone in the cluster where the volume was primary when the command began.
	Released *pvc.Release `json:"released,omitempty"`
	// Doubts are the kinds of doubt that the command has found, whether or not the user has accepted them.
	Doubts []volume.DoubtKind `json:"doubts,omitempty"`
	// Message explains the outcome. It has one line for each error.
	Message string `json:"message"`
	// Notes are the warnings and other remarks about the volume.
	Notes []string `json:"notes,omitempty"`

	// errs are the errors in Message. Their text begins with the name of the volume.
	errs []error
}

// Report is the result of a command that changes volumes.
type Report struct {
	// Results are sorted by namespace and name.
	Results []Result
	// Notes and Errors concern the command as a whole.
	Notes  []string
	Errors []error
	// HasWritten is true if the command has sent a write for any volume, whether or not that has succeeded.
	HasWritten bool
	// HasExplained is true if the command has already told the user how to finish it.
	HasExplained bool
	// IsInUse is true if a dry run has found workloads that have to stop before the real one.
	IsInUse bool
	// Unready are the namespaces in which a failover has left protected PVCs that pods can't mount, in ascending order.
	Unready []string
}

// Err returns all errors of the command and its volumes, or nil if there are none.
func (r Report) Err() error {
	var errs []error
	for _, result := range r.Results {
		errs = append(errs, result.errs...)
	}
	return errors.Join(append(errs, r.Errors...)...)
}

func outcomeOf(h *volume.History, isDryRun bool) Outcome {
	switch {
	case slices.ContainsFunc(h.Errors, obstacle.IsRefused):
		return Refused
	case len(h.Errors) > 0:
		return Failed
	case h.IsSkipped || !h.IsAccepted():
		return Skipped
	case h.RemainingSteps > 0:
		return Stopped
	case isDryRun:
		return Planned
	}
	return Succeeded
}

func resultOf(v *volume.Volume, isDryRun bool) Result {
	result := Result{
		Namespace: v.Key.Namespace, Claim: v.Key.Name, PersistentVolume: v.VolumeName(), Image: v.ImageSpec(),
		Step: cmp.Or(v.Step, volume.FindStep), Outcome: outcomeOf(&v.History, isDryRun), DataTime: v.DataTime,
		Verification: v.Verification,
		Released:     v.Release, Message: v.Conclusion, Notes: slices.Clone(v.Notes),
	}
	for _, d := range v.Doubts {
		if !slices.Contains(result.Doubts, d.Kind) {
			result.Doubts = append(result.Doubts, d.Kind)
		}
	}
	switch result.Outcome {
	case Refused, Failed:
		// An image can be primary although a later step has failed.
		if v.Conclusion != "" {
			result.Notes = append(result.Notes, v.Conclusion)
		}
		result.Message = errors.Join(v.Errors...).Error()
		for _, err := range v.Errors {
			result.errs = append(result.errs, volume.FailureOf(v, err))
		}
	case Stopped:
		result.Message = cmp.Or(v.Conclusion, "the command ended before it had finished with this volume")
	case Planned:
		result.Message = "the checks passed, and nothing was changed"
	case Skipped:
		if v.Conclusion == "" && v.Reason != nil {
			result.Message = v.Reason.Error()
		}
		result.Message = cmp.Or(result.Message, "nothing to do")
	case Succeeded:
	}
	return result
}

// Report returns the results so far.
func (r *Runner) Report() Report {
	report := Report{
		Notes: r.notes, Errors: r.errs, HasWritten: r.hasSentWrite.Load(), HasExplained: r.hasExplained,
		Unready: r.Unready, IsInUse: r.isInUse,
	}
	for _, v := range r.Volumes {
		report.Results = append(report.Results, resultOf(v, r.DryRun))
	}
	return report
}

// RecordError stores each of the joined errors with its volume or with the command. It returns whether one of them
// concerns the command.
func (r *Runner) RecordError(err error) bool {
	for _, part := range volume.SplitErrors(err) {
		if failure, isOfVolume := errors.AsType[volume.Failure](part); isOfVolume {
			failure.Volume.Errors = append(failure.Volume.Errors, volume.SplitErrors(failure.Err)...)
		} else {
			r.errs = append(r.errs, part)
		}
	}
	return volume.ConcernsCommand(err)
}
