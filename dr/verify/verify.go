package verify

import (
	"context"
	"errors"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// verify compares each copy with its original while the application runs, and repairs it on request. A volume that
// fails doesn't stop the others. Only a repair locks the volumes, and only in the cluster where they are primary, so
// the command never holds up a forced failover to the copy.
//
// An interruption never harms the data, and the next run starts from the beginning. These are the steps, and what an
// interruption after each one leaves behind:
//
//	check                  Nothing.
//	compare                The result is recorded in both clusters. Without --repair, only the last step follows.
//	plan the repair        Nothing.
//	check the space        Nothing.
//	lock                   An entry in the ConfigMap of locks, which expires after 30 seconds.
//	rewrite                The primary image has the same data as before. The next snapshot heals the copy, but the
//	take a snapshot        record shows the damage until the copy has been compared again.
//	unlock
//	wait for the snapshot
//	compare again          The new result is recorded in both clusters.
//	conclude               The finished verification.

// Options are the user's choices for Verify.
type Options struct {
	// Repair heals the copies that differ.
	Repair bool
	// FillZeroed lets a repair also write the ranges that are zero in the original, which allocates space.
	FillZeroed bool
}

// Run compares the copies of the selected volumes with their originals. The order of the clusters doesn't matter.
// A volume only succeeds if all of it was compared, and it isn't damaged in the end.
func Run(ctx context.Context, o volume.Options, a, b volume.Cluster, choices Options) volume.Report {
	return o.Run(ctx, func(ctx context.Context, r *volume.Runner) error {
		volumes, err := volume.FindPairs(ctx, r, a, b, pvc.AnyClass, volume.IsProtected)
		for _, v := range r.Volumes {
			v.Verification = &volume.Verification{Result: volume.NotChecked}
			if v.Protection == volume.Unprotected && !volume.ConcernsCommand(err) {
				r.Skip(v, "%v", v.Reason)
			}
		}
		if endsCommand := r.RecordError(err); !endsCommand {
			volume.RunSteps(ctx, r, volumes, Verifier{r, choices}.Steps())
		}
		return nil
	})
}

type Verifier struct {
	*volume.Runner

	Choices Options
}

func (c Verifier) Steps() []volume.Step[*volume.Volume] {
	repairs, differs := NeedsRepair[*volume.Volume],
		func(v *volume.Volume) bool { return len(v.Comparison.Differences) > 0 }
	return []volume.Step[*volume.Volume]{
		{Name: "check", Each: c.check, IsIndependent: true},
		{Name: "compare", All: c.compare, IsIndependent: true},
		{Name: "plan the repair", Each: c.plan, When: differs, IsIndependent: true},
		{Name: "check the space", All: c.checkSpace, When: repairs, IsIndependent: true},
		{Name: "lock", All: volume.LockSources[*volume.Volume](c.Runner), When: repairs},
		{
			Name: "rewrite", Each: volume.ForVolume[*volume.Volume](c.Runner, Rewrite), When: repairs,
			IsIndependent: true,
		},
		{
			Name: "take a snapshot", Each: volume.ForVolume[*volume.Volume](c.Runner, volume.SnapshotWhileInUse),
			When: repairs, IsIndependent: true,
		},
		{Name: "unlock", All: volume.Unlock[*volume.Volume](c.Runner)},
		{
			Name: "wait for the snapshot", Each: volume.ForVolume[*volume.Volume](c.Runner, volume.CheckSnapshot),
			When: repairs, NeedsWrites: true, IsIndependent: true,
		},
		{Name: "compare again", All: c.compare, When: repairs, NeedsWrites: true, IsIndependent: true},
		{Name: "conclude", Each: c.judge, IsIndependent: true},
	}
}

// check reads both images, and orders the sides so that from is the original and to is the copy.
func (c Verifier) check(ctx context.Context, v *volume.Volume) error {
	if err := v.Inspect(ctx); err != nil {
		return err
	}
	if err := errors.Join(v.From.CheckMirrored(), v.To.CheckMirrored(), v.CheckNotSplit()); err != nil {
		return err
	}
	if v.To.Image.IsPrimary() {
		v.Pair = v.Reversed()
	}
	if !v.From.Image.IsPrimary() {
		return obstacle.Refuse("it is primary in neither cluster: finish with volume failover")
	}
	return nil
}

func (c Verifier) compare(ctx context.Context, volumes []*volume.Volume) error {
	return CompareCopies(ctx, c.Runner, volumes, c.MaxRate)
}

func (c Verifier) plan(_ context.Context, v *volume.Volume) error {
	if c.Choices.Repair {
		PlanRepair(c.Runner, v, c.Choices.FillZeroed)
	}
	return nil
}

// checkSpace refuses all repairs together, and leaves the other volumes alone.
func (c Verifier) checkSpace(ctx context.Context, volumes []*volume.Volume) error {
	err := CheckRepairSpace(ctx, volumes)
	return volume.ForEach(volumes, func(*volume.Volume) error { return err })
}

// judge refuses a volume whose copy is damaged.
func (c Verifier) judge(_ context.Context, v *volume.Volume) error {
	result, isBlock := *v.Verification, pvc.IsBlock(v.From.PV)
	switch {
	case HasFailedToHeal(v) && !c.DryRun:
		return ErrStillDifferent(v)
	case result.Result == volume.Different:
		return obstacle.Refuse("different: %s of the copy in %s doesn't match the original. To repair the copy, run "+
			"volume verify with %s",
			volume.FormatBytes(result.Damage(isBlock)), v.To.Cluster.Name, result.RepairFlags(isBlock))
	case result.ZeroedBytes > 0:
		c.WarnOf(v, "%s", result.DescribeZeroed())
		c.Conclude(v, "equal: apart from those ranges, the copy in %s matches the original", v.To.Cluster.Name)
	default:
		c.Conclude(v, "equal: the copy in %s matches the original", v.To.Cluster.Name)
	}
	return nil
}
