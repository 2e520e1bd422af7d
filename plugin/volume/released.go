package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// A volume is released when its PVC is gone in the cluster where it is primary. Its images stay mirrored until the user
// prunes them, but the application has usually moved on, and must not find the old data after a failover.

// ReleasedChoice says what a failover does with released volumes.
type ReleasedChoice string

// The values of ReleasedChoice.
const (
	// DecideByTime lets a planned failover move the volumes whose PVCs were deleted to stop the application. A forced
	// failover leaves all released volumes behind.
	DecideByTime  ReleasedChoice = ""
	MoveReleased  ReleasedChoice = "move"
	LeaveReleased ReleasedChoice = "leave"
)

const (
	// stopWindow is how long before a planned failover the deletion of a PVC counts as a part of stopping the
	// application.
	stopWindow = time.Hour
	// retireTimeout is how long a command waits for Kubernetes to remove a standby PVC.
	retireTimeout = 30 * time.Second
)

// chooseForRelease decides about one volume in a planned failover that began at the given time. It only returns
// DecideByTime if the user has to be asked.
func chooseForRelease(choice ReleasedChoice, release pvc.Release, began time.Time) ReleasedChoice {
	switch {
	case choice != DecideByTime:
		return choice
	case release.Since.IsZero():
		return DecideByTime
	case began.Sub(release.Since) <= stopWindow:
		return MoveReleased
	}
	return LeaveReleased
}

// findRelease returns nil unless the volume is released, as far as its images have been read. If no primary image is
// known, it relies on what the standby was told. A volume in a split-brain is never released, because it is unclear
// which cluster counts.
func (p pair) findRelease(now time.Time) *pvc.Release {
	switch primaries := filter(p.sides(), func(s *side) bool { return s.image.IsPrimary() }); len(primaries) {
	case 0:
		if p.from.image.Exists() && p.to.image.Exists() {
			// A planned failover is under way, or the volume isn't mirrored.
			return nil
		}
		if recorded := p.to.RecordedRelease(); recorded != nil {
			return recorded
		}
		return p.from.RecordedRelease()
	case 1:
		// A promotion that hasn't finished has to go on, with or without a PVC.
		if p.checkNotSplit() == nil && primaries[0].image.IsWritable() && !primaries[0].image.IsHidden {
			return primaries[0].Release(p.standby().RecordedRelease(), now)
		}
	}
	return nil
}

// standby returns the side whose image isn't primary. If no primary image is known, that is the side that could be
// read.
func (p pair) standby() *side {
	if p.to.image.IsPrimary() || !p.from.image.IsPrimary() && !p.to.image.Exists() {
		return p.from
	}
	return p.to
}

// original returns the side that isn't the standby.
func (p pair) original() *side {
	if p.standby() == p.to {
		return p.from
	}
	return p.to
}

// hasSuccessor returns whether another volume's PVC has taken the name in the cluster where the volume is primary.
func (v *volume) hasSuccessor() bool {
	s := v.original()
	other := s.cluster.Claims[v.key]
	return other != nil && s.PV != nil && other.Spec.VolumeName != "" && other.Spec.VolumeName != s.PV.Name
}

// isSuperseded returns whether a released volume has lost its name to a volume that is in use, or that was released
// later. Only one of them can get the PVC, so this one never moves.
func isSuperseded(r *runner, v *volume) bool {
	return v.hasSuccessor() || slices.ContainsFunc(r.volumes, func(other *volume) bool {
		isNamesake := other != v && other.key == v.key && other.protection == protected
		return isNamesake && (other.release == nil || other.release.Since.After(v.release.Since))
	})
}

// needsRetiring returns whether the standby PVC of a released volume should go without a failover. It stays as long as
// the deletion could be a part of a planned failover. A deployment in the standby cluster would otherwise recreate the
// PVC with an empty volume.
func (v *volume) needsRetiring(now time.Time) bool {
	isOld := chooseForRelease(DecideByTime, *v.release, now) == LeaveReleased
	return v.hasSuccessor() || isOld && !v.isStandbyWanted()
}

// isStandbyWanted returns whether the PVC of a released volume can still be deployed in the standby cluster. Retiring
// the standby would then give the application an empty volume there.
func (v *volume) isStandbyWanted() bool {
	return v.from.IsDeclared() || v.to.IsDeclared() || v.standby().IsHidden()
}

func (v *volume) describeDeletion() string {
	return fmt.Sprintf("its PVC in %s was deleted %s", v.original().cluster.Name, v.release)
}

func (v *volume) describeRelease() string { return "it is released, because " + v.describeDeletion() }

// leaveReleased takes released volumes out of a failover of so many volumes, and names each of them. It refuses the
// ones that the user has asked for by name, or all of them if nothing else is left.
func leaveReleased(r *runner, staying []*volume, total int) error {
	var errs []error
	for _, v := range staying {
		isWanted := len(r.Names) > 0 && r.Released == DecideByTime
		remedy := "To bring it back, run the failover for it with --released=move"
		if isSuperseded(r, v) {
			isWanted = false
			// A forced failover only knows the PersistentVolume of one cluster.
			remedy = "Another volume has taken its name, and its data stays in PersistentVolume " +
				cmp.Or(v.standby().PV, v.original().PV).Name
		} else {
			errs = append(errs, failureOf(v, v.checkNotHidden()))
		}
		if isWanted || len(staying) == total {
			errs = append(errs, failureOf(v, obstacle.Refuse("%s. %s", v.describeRelease(), remedy)))
		} else {
			r.skip(v, "%s. %s", v.describeRelease(), remedy)
		}
	}
	for _, v := range staying {
		v.standby().FreeName()
	}
	return errors.Join(errs...)
}

// retire deletes the standby PVCs of released volumes, and waits until they are gone. It leaves those that are still
// wanted, unless another volume needs the name.
func retire(ctx context.Context, r *runner, released []*volume) error {
	released = filter(released, func(v *volume) bool {
		return v.standby().HasPV() && (isSuperseded(r, v) || !v.isStandbyWanted())
	})
	if err := forEach(released, func(v *volume) error { return retireStandby(ctx, r, v) }); err != nil || r.DryRun {
		return err
	}
	return await(ctx, r, min(r.Timeout, retireTimeout), released,
		func(v *volume) error { return v.standby().CheckClaimGone(ctx) })
}

func retireStandby(ctx context.Context, r *runner, v *volume) error {
	s := v.standby()
	return s.Retire(ctx, r.writer(s), *v.release)
}
