package agent

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// keepRestrictions does this cluster's half of change.PassOnRestrictions. It reads them from the original itself, so it
// doesn't wait for the other agent or for the end of the first copy. It only writes to a copy, without its exclusive
// lock.
func (r *round) keepRestrictions(ctx context.Context, v *agentVolume) error {
	// If the peer doesn't answer, its image is as it was last seen.
	isOriginalRead := v.role == PrimaryRole || v.role == StandbyRole && v.pool.PeerErr == nil
	if !v.isSettled || !isOriginalRead {
		return nil
	}
	return r.withBriefLock(ctx, func(ctx context.Context, runner *run.Runner) error {
		lock := runner.LockOnDemand
		runner.LockOnDemand = func(ctx context.Context, sides ...*volume.Side) error {
			if err := v.From.CheckUnmanaged(ctx); err != nil {
				return err
			}
			r.hasWritten = true
			return lock(ctx, sides...)
		}
		if v.role == PrimaryRole {
			return change.RecordRestrictions(ctx, runner, v.From, v.From.Image.Restrictions)
		}
		return change.ReceiveRestrictions(ctx, runner, v.Reversed())
	})
}
