package volume

import (
	"context"
	"errors"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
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

// VerifyOptions are the user's choices for Verify.
type VerifyOptions struct {
	// Repair heals the copies that differ.
	Repair bool
	// FillZeroed lets a repair also write the ranges that are zero in the original, which allocates space.
	FillZeroed bool
}

// Verify compares the copies of the selected volumes with their originals. The order of the clusters doesn't matter.
// A volume only succeeds if all of it was compared, and it isn't damaged in the end.
func Verify(ctx context.Context, o Options, a, b Cluster, choices VerifyOptions) Report {
	return o.run(ctx, func(ctx context.Context, r *runner) error {
		volumes, err := findPairs(ctx, r, a, b, pvc.AnyClass, isProtected)
		for _, v := range r.volumes {
			v.verification = &Verification{Result: NotChecked}
			if v.protection == unprotected && !concernsCommand(err) {
				r.skip(v, "%v", v.reason)
			}
		}
		if endsCommand := r.record(err); !endsCommand {
			runSteps(ctx, r, volumes, verifier{r, choices}.steps())
		}
		return nil
	})
}

type verifier struct {
	*runner

	choices VerifyOptions
}

func (c verifier) steps() []step[*volume] {
	repairs, differs := needsRepair[*volume], func(v *volume) bool { return len(v.comparison.differences) > 0 }
	return []step[*volume]{
		{name: "check", each: c.check, isIndependent: true},
		{name: "compare", all: c.compare, isIndependent: true},
		{name: "plan the repair", each: c.plan, when: differs, isIndependent: true},
		{name: "check the space", all: c.checkSpace, when: repairs, isIndependent: true},
		{name: "lock", all: lockSources[*volume](c.runner), when: repairs},
		{name: "rewrite", each: forWhole[*volume](c.runner, rewrite), when: repairs, isIndependent: true},
		{name: "take a snapshot", each: forWhole[*volume](c.runner, snapshotWhileInUse), when: repairs, isIndependent: true},
		{name: "unlock", all: unlock[*volume](c.runner)},
		{name: "wait for the snapshot", each: forWhole[*volume](c.runner, checkSnapshot), when: repairs, needsWrites: true, isIndependent: true},
		{name: "compare again", all: c.compare, when: repairs, needsWrites: true, isIndependent: true},
		{name: "conclude", each: c.judge, isIndependent: true},
	}
}

// check reads both images, and orders the sides so that from is the original and to is the copy.
func (c verifier) check(ctx context.Context, v *volume) error {
	if err := v.inspect(ctx); err != nil {
		return err
	}
	if err := errors.Join(v.from.checkMirrored(), v.to.checkMirrored(), v.checkNotSplit()); err != nil {
		return err
	}
	if v.to.image.IsPrimary() {
		v.pair = v.reversed()
	}
	if !v.from.image.IsPrimary() {
		return obstacle.Refuse("it is primary in neither cluster: finish with volume failover")
	}
	return nil
}

func (c verifier) compare(ctx context.Context, volumes []*volume) error {
	return compareCopies(ctx, c.runner, volumes, c.MaxRate)
}

func (c verifier) plan(_ context.Context, v *volume) error {
	if c.choices.Repair {
		planRepair(c.runner, v, c.choices.FillZeroed)
	}
	return nil
}

// checkSpace refuses all repairs together, and leaves the other volumes alone.
func (c verifier) checkSpace(ctx context.Context, volumes []*volume) error {
	err := checkRepairSpace(ctx, volumes)
	return forEach(volumes, func(*volume) error { return err })
}

// judge refuses a volume whose copy is damaged.
func (c verifier) judge(_ context.Context, v *volume) error {
	result, isBlock := *v.verification, pvc.IsBlock(v.from.PV)
	switch {
	case hasFailedToHeal(v) && !c.DryRun:
		return errStillDifferent(v)
	case result.Result == Different:
		return obstacle.Refuse("different: %s of the copy in %s doesn't match the original. To repair the copy, run "+
			"volume verify with %s",
			formatBytes(result.damage(isBlock)), v.to.cluster.Name, result.repairFlags(isBlock))
	case result.ZeroedBytes > 0:
		c.warnOf(v, "%s", result.describeZeroed())
		c.conclude(v, "equal: apart from those ranges, the copy in %s matches the original", v.to.cluster.Name)
	default:
		c.conclude(v, "equal: the copy in %s matches the original", v.to.cluster.Name)
	}
	return nil
}
