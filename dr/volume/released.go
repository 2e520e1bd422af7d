package volume

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// A volume is released when its PVC is gone in the cluster where it is primary. Its images stay mirrored until the user
// prunes them, but the application has usually moved on, and must not find the old data after a failover.

const (
	// retirementDelay is how long a released volume keeps its standby PVC, in case its own PVC was deleted to stop the
	// application for a planned failover. It has no effect on which volumes a failover moves.
	retirementDelay = time.Hour
	// retireTimeout is how long a command waits for Kubernetes to remove a standby PVC.
	retireTimeout = 30 * time.Second
)

// FindRelease returns the release of the volume, or nil if it isn't released. It uses the images as they were last read
// and, if neither is known to be primary, the release that is recorded on the PersistentVolumes. A volume in a
// split-brain is never released, because it is unclear which cluster's PVC counts.
func (p Pair) FindRelease(now time.Time) *pvc.Release {
	switch primaries := Filter(p.Sides(), func(s *Side) bool { return s.Image.IsPrimary() }); len(primaries) {
	case 0:
		if p.From.Image.Exists() && p.To.Image.Exists() {
			// A planned failover is under way, or the volume isn't mirrored.
			return nil
		}
		if recorded := p.To.RecordedRelease(); recorded != nil {
			return recorded
		}
		return p.From.RecordedRelease()
	case 1:
		// A promotion that hasn't finished has to go on, with or without a PVC.
		if p.CheckNotSplit() == nil && primaries[0].Image.IsWritable() && !primaries[0].Image.IsHidden {
			return primaries[0].Release(p.Standby().RecordedRelease(), now)
		}
	}
	return nil
}

// Standby returns the side whose image isn't primary. If no primary image is known, that is the side that could be
// read.
func (p Pair) Standby() *Side {
	isOnlyCandidate := !p.From.Image.IsPrimary() && !p.To.Image.Exists()
	if p.To.Image.IsPrimary() || isOnlyCandidate {
		return p.From
	}
	return p.To
}

// Original returns the side that isn't the standby.
func (p Pair) Original() *Side {
	if p.Standby() == p.To {
		return p.From
	}
	return p.To
}

// HasSuccessor returns whether another volume's PVC has taken the name in the cluster where the volume is primary.
func (v *Volume) HasSuccessor() bool { return v.Original().HasSuccessor() }

// IsSuperseded returns whether a released volume has lost its name to a volume that is in use. The selected volumes
// must have their Release set.
func IsSuperseded(r *Runner, v *Volume) bool {
	isInUse := func(other *Volume) bool { return other.Release == nil }
	return v.HasSuccessor() || slices.ContainsFunc(r.Namesakes(v), isInUse)
}

// NeedsRetiring returns whether the standby PVC of a released volume should be deleted now, without waiting for a
// failover. That PVC is kept while the release could still be part of a planned failover, because deploying the
// application in the standby cluster would otherwise recreate it with an empty volume.
func (v *Volume) NeedsRetiring(release pvc.Release, now time.Time) bool {
	isOld := !release.Since.IsZero() && now.Sub(release.Since) > retirementDelay
	if v.HasSuccessor() {
		return true
	}
	return isOld && !v.isStandbyWanted()
}

// isStandbyWanted returns whether the PVC of a released volume can still be deployed in the standby cluster. Retiring
// the standby would then give the application an empty volume there.
func (v *Volume) isStandbyWanted() bool {
	return v.From.IsDeclared() || v.To.IsDeclared() || v.Standby().IsHidden()
}

// DescribeDeletion returns a clause that says where and when the PVC of a released volume was deleted.
func (v *Volume) DescribeDeletion() string {
	return fmt.Sprintf("its PVC in %s was deleted %s", v.Original().Cluster.Name, v.Release)
}

// DescribeRelease returns a clause that says that the volume is released, and why.
func (v *Volume) DescribeRelease() string { return "it is released, because " + v.DescribeDeletion() }

// DescribeRebind returns a sentence, without a period, that says how a released volume gets its PVC back where it was.
func (v *Volume) DescribeRebind() string {
	return fmt.Sprintf("To give it its PVC back, run volume rebind %s %s", v.Original().Cluster.Name, v.Arguments())
}

// Retire deletes the standby PVCs of released volumes, and waits until they are gone. If a standby PVC is still wanted
// and no other volume needs its name, Retire only records the release, so that a forced failover knows of it.
func Retire(ctx context.Context, r *Runner, released []*Volume) error {
	released = Filter(released, func(v *Volume) bool { return v.Standby().HasPV() })
	losesClaim := func(v *Volume) bool {
		isNameNeeded := IsSuperseded(r, v) || slices.ContainsFunc(r.Namesakes(v), (*Volume).IsActive)
		return isNameNeeded || !v.isStandbyWanted()
	}
	retiring := Filter(released, losesClaim)
	err := ForEach(released, func(v *Volume) error {
		s := v.Standby()
		if slices.Contains(retiring, v) {
			return s.Retire(ctx, r.Writer(s), *v.Release)
		}
		return s.MarkReleased(ctx, r.Writer(s), *v.Release)
	})
	if err != nil || r.DryRun {
		return err
	}
	return Await(ctx, r, min(r.Timeout, retireTimeout), retiring,
		func(v *Volume) error { return v.Standby().CheckClaimGone(ctx) })
}
