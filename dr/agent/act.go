package agent

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// act does the work that the round has decided on. One volume at a time keeps each lock short, and the load low.
func (r *round) act(ctx context.Context) {
	for _, v := range r.volumes {
		v.actErr = r.actOn(ctx, v)
	}
	r.startFirstCopies(ctx)
}

// actOn does the work for a volume that is already mirrored. It never writes to the image.
func (r *round) actOn(ctx context.Context, v *agentVolume) error {
	s := v.From
	switch v.action {
	case maintainPrimary:
		return r.withLockOnDemand(ctx, func(ctx context.Context, run *volume.Runner) error {
			if err := s.CheckUnmanaged(ctx); err != nil {
				return err
			}
			return protect.Maintain(ctx, run, v.Volume)
		})
	case followPrimary:
		return r.withLockOnDemand(ctx, func(ctx context.Context, run *volume.Runner) error {
			return protect.FollowPeer(ctx, run, v.Reversed())
		})
	case markReleased:
		return r.withLockOnDemand(ctx, func(ctx context.Context, run *volume.Runner) error {
			return s.MarkReleased(ctx, run.Writer(s), *v.release)
		})
	case retireStandby:
		return r.withLockOnDemand(ctx, func(ctx context.Context, run *volume.Runner) error {
			return s.Retire(ctx, run.Writer(s), *v.release)
		})
	default:
		return nil
	}
}

// withLockOnDemand does some work on a volume. It only locks the volume if that work writes, and then checks that
// nothing has changed since the round has read it. It returns a pending error if a command has locked or changed the
// volume.
func (a *Agent) withLockOnDemand(ctx context.Context, work func(context.Context, *volume.Runner) error) error {
	return a.withBriefLock(ctx, func(ctx context.Context, run *volume.Runner) error {
		lock := run.LockOnDemand
		run.LockOnDemand = func(s *volume.Side) error {
			if err := lock(s); err != nil {
				return err
			}
			err := s.CheckUnchanged(ctx)
			if err != nil {
				run.Unlock()
			}
			return err
		}
		return work(ctx, run)
	})
}

// withBriefLock is like withLockOnDemand, for work that doesn't depend on the PV or the PVC.
func (a *Agent) withBriefLock(ctx context.Context, work func(context.Context, *volume.Runner) error) error {
	ctx, cancel := context.WithTimeout(ctx, volume.MaxBriefLockTime)
	defer cancel()
	return a.runOptions().Run(ctx, func(ctx context.Context, run *volume.Runner) error {
		run.LockOnDemand = func(s *volume.Side) error { return run.TryLock(ctx, s, &a.locks) }
		return work(ctx, run)
	}).Err()
}

func (a *Agent) runOptions() volume.Options {
	return volume.Options{Print: a.Print, Holder: "the volume agent"}
}
