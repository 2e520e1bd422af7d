// Package verify compares copies with their originals and repairs them, for volume verify, the planned failover and
// the volume agent. Reading the recorded result belongs in package volume, because every command shows it.
//
// The command compares while the application runs, and a volume that fails doesn't stop the others. Only a repair locks
// the volumes, and only in the cluster where they are primary, so the command never holds up a forced failover to the
// copy. An interruption never harms the data, and the next run starts from the beginning. sequence.go lists the steps.
// The volume agent runs them for one part of a volume at a time, so that it can continue: see resume.go.
package verify

import (
	"context"
	"errors"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Options are the choices for a comparison.
type Options struct {
	// Repair heals the copies that differ.
	Repair bool
	// FillZeroed lets a repair also write zeros into trimmed space, which allocates that space again.
	FillZeroed bool
	// MaxRate limits the bytes per second that each cluster reads. Zero means no limit.
	MaxRate int64
}

// Run compares the copies of the selected volumes with their originals. The order of the clusters doesn't matter.
// A volume only succeeds if all of it was compared, and it isn't damaged in the end.
func Run(ctx context.Context, o run.Options, a, b volume.Cluster, choices Options) run.Report {
	return o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		volumes, err := run.FindPairs(ctx, r, a, b, pvc.AnyClass, volume.IsProtected)
		for _, v := range r.Volumes {
			v.Verification = &volume.Verification{Result: volume.NotChecked}
			if v.Protection == volume.Unprotected && !volume.ConcernsCommand(err) {
				r.Skip(v, "%v", v.Reason)
			}
		}
		if endsCommand := r.RecordError(err); endsCommand {
			return nil
		}
		var tasks []*Task
		for _, v := range volumes {
			tasks = append(tasks, &Task{Volume: v, detail: choices.detail()})
		}
		run.Steps(ctx, r, tasks, commandSteps(r, choices))
		return nil
	})
}

// commandSteps returns the steps of volume verify, which end with a refusal for each damaged copy.
func commandSteps(r *run.Runner, choices Options) []run.Step[*Task] {
	sequence := Sequence[*Task]{Runner: r, Options: choices, Locking: LockForRepair, IsIndependent: true}
	conclude := func(_ context.Context, t *Task) error { return concludeVerification(r, t) }
	return slices.Concat(
		[]run.Step[*Task]{{Name: "check", Each: findOriginal, IsIndependent: true}},
		sequence.Steps(),
		[]run.Step[*Task]{{Name: "conclude", Each: conclude, IsIndependent: true}},
	)
}

// findOriginal reads both images, and orders the sides so that From is the original and To is the copy.
func findOriginal(ctx context.Context, t *Task) error {
	if err := observe.ReadPair(ctx, t.Pair); err != nil {
		return err
	}
	if err := errors.Join(observe.CheckBothMirrored(ctx, t.Pair), t.CheckNotSplit()); err != nil {
		return err
	}
	if t.To.Image.IsPrimary() {
		t.Pair = t.Reversed()
	}
	if !t.From.Image.IsPrimary() {
		return obstacle.Refuse("it is primary in neither cluster: finish with volume failover")
	}
	return nil
}

// concludeVerification refuses a volume whose copy is damaged, and otherwise says that the copy is equal.
func concludeVerification(r *run.Runner, t *Task) error {
	result := *t.Verification
	switch {
	case t.HasFailedToHeal() && !r.DryRun:
		return t.StillDifferentError()
	case result.Result == volume.Different:
		return obstacle.Refuse("different: %s of the copy in %s doesn't match the original. To repair the copy, run "+
			"volume verify with --repair", volume.FormatBytes(result.DifferentBytes), t.To.Cluster.Name)
	case result.TrimmedBytes > 0:
		r.WarnOf(t, "%s", result.DescribeTrimmed())
		r.Conclude(t, "equal: apart from those ranges, the copy in %s matches the original", t.To.Cluster.Name)
	default:
		r.Conclude(t, "equal: the copy in %s matches the original", t.To.Cluster.Name)
	}
	return nil
}
