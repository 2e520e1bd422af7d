package agent

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// act does the work that the round has decided on. One volume at a time keeps each lock short, and the load low.
func (r *round) act(ctx context.Context) {
	for _, v := range r.volumes {
		switch err := r.actOn(ctx, v); {
		case obstacle.IsPending(err):
			r.work[v.ImageSpec()] = status.Work{IsPostponed: true}
		case err != nil:
			r.work[v.ImageSpec()] = status.Work{Err: err}
		}
	}
	r.startFirstCopies(ctx)
}

// actOn does the work for a volume that is already mirrored. Only protect.FollowMode writes to a primary image.
func (r *round) actOn(ctx context.Context, v *agentVolume) error {
	if err := r.keepRestrictions(ctx, v); err != nil {
		return err
	}
	s := v.From
	switch v.action {
	case maintainPrimary:
		return r.withLockOnDemand(ctx, func(ctx context.Context, runner *run.Runner) error {
			if err := s.CheckUnmanaged(ctx); err != nil {
				return err
			}
			if err := protect.Maintain(ctx, runner, v.Volume); err != nil || v.pool.PeerErr != nil {
				return err
			}
			return protect.FollowMode(ctx, runner, v.Pair)
		})
	case followPrimary:
		return r.withLockOnDemand(ctx, func(ctx context.Context, runner *run.Runner) error {
			return protect.FollowPeer(ctx, runner, v.Reversed())
		})
	case markReleased:
		return r.withLockOnDemand(ctx, func(ctx context.Context, runner *run.Runner) error {
			return s.MarkReleased(ctx, runner.Writer(s), *v.Release)
		})
	case retireStandby:
		return r.withLockOnDemand(ctx, func(ctx context.Context, runner *run.Runner) error {
			return s.Retire(ctx, runner.Writer(s), *v.Release)
		})
	default:
		return nil
	}
}

// withLockOnDemand does some work on a volume. It only locks the volume if that work writes, and then checks that
// nothing has changed since the round has read it. It returns a pending error if a command has locked or changed the
// volume.
func (r *round) withLockOnDemand(ctx context.Context, work func(context.Context, *run.Runner) error) error {
	return r.withBriefLock(ctx, func(ctx context.Context, runner *run.Runner) error {
		lock := runner.LockOnDemand
		runner.LockOnDemand = func(ctx context.Context, sides ...*volume.Side) error {
			if err := lock(ctx, sides...); err != nil {
				return err
			}
			r.hasWritten = true
			for _, s := range sides {
				if err := s.CheckUnchanged(ctx); err != nil {
					runner.Unlock(ctx)
					return err
				}
			}
			return nil
		}
		return work(ctx, runner)
	})
}

// withBriefLock is like withLockOnDemand, for work that doesn't depend on the PV or the PVC.
func (a *Agent) withBriefLock(ctx context.Context, work func(context.Context, *run.Runner) error) error {
	ctx, cancel := context.WithTimeout(ctx, run.MaxBriefLockTime)
	defer cancel()
	return a.runOptions().Run(ctx, func(ctx context.Context, runner *run.Runner) error {
		a.lockOnDemand(runner)
		return work(ctx, runner)
	}).Err()
}

func (a *Agent) lockOnDemand(r *run.Runner) {
	r.LockOnDemand = func(ctx context.Context, sides ...*volume.Side) error {
		return r.TryLock(ctx, &a.locks, sides...)
	}
}

func (a *Agent) runOptions() run.Options {
	return run.Options{Print: a.Print, Holder: "the volume agent"}
}
