package failover

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rebind"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the steps with which both failovers take the name of a PVC from an empty volume. Package rebind decides
// whether they may, and does the writes.

// rebindTimeout is how long a forced failover waits for the PVC of an empty volume to go away.
const rebindTimeout = time.Minute

// checkClaimable refuses a volume that can't get its PVC. The replacement is nil unless that takes a rebind.
func checkClaimable(ctx context.Context, s *volume.Side, replacement *rebind.Replacement) error {
	if replacement != nil {
		return nil
	}
	return s.CheckClaimable(ctx)
}

func (m *move) needsRebind() bool { return m.replacement != nil }

// rebind comes before the demotion, so that a failure leaves the volume primary where it was.
func (f *plannedFailover) rebind(ctx context.Context, m *move) error {
	if !m.To.HasPV() && !f.DryRun {
		if err := change.WritePeerPV(ctx, f.Runner, m.Pair, observe.IntervalToKeep(ctx, m.Pair)); err != nil {
			return err
		}
	}
	return m.replacement.Continue(ctx)
}

func (t *promotion) needsRebind() bool { return t.replacement != nil }

// rebind keeps its error for the last step, because the image is already primary, and still needs its schedule.
func (f *forcedFailover) rebind(ctx context.Context, t *promotion) error {
	if t.volumeErr != nil {
		t.claimErr = t.CheckClaimName()
		return nil //nolint:nilerr // The last step reports both errors.
	}
	if t.rebindBy.IsZero() {
		t.rebindBy = time.Now().Add(min(rebindTimeout, f.Timeout/2))
	}
	err := t.replacement.Continue(ctx)
	if !obstacle.IsPending(err) {
		t.claimErr = err
		return nil
	}
	if time.Now().Before(t.rebindBy) {
		return err
	}
	t.claimErr = obstacle.Refuse("%v. Run this command again before you start the application", err)
	return nil
}
