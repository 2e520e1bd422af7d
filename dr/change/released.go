package change

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// retireTimeout is how long a command waits for Kubernetes to remove a standby PVC.
const retireTimeout = 30 * time.Second

// Retire deletes the standby PVCs of released volumes, and waits until they are gone. If a standby PVC is still wanted
// and no other volume needs its name, Retire only records the release, so that a forced failover knows of it.
func Retire(ctx context.Context, r *run.Runner, released []*volume.Volume) error {
	released = volume.Filter(released, func(v *volume.Volume) bool { return v.Standby().HasPV() })
	losesClaim := func(v *volume.Volume) bool {
		isNameNeeded := run.IsSuperseded(r, v) || slices.ContainsFunc(r.Namesakes(v), (*volume.Volume).IsActive)
		return isNameNeeded || !v.IsStandbyWanted()
	}
	retiring := volume.Filter(released, losesClaim)
	err := volume.ForEach(released, func(v *volume.Volume) error {
		s := v.Standby()
		if slices.Contains(retiring, v) {
			return s.Retire(ctx, r.Writer(s), *v.Release)
		}
		return s.MarkReleased(ctx, r.Writer(s), *v.Release)
	})
	if err != nil || r.DryRun {
		return err
	}
	return run.Await(ctx, r, min(r.Timeout, retireTimeout), retiring,
		func(v *volume.Volume) error { return v.Standby().CheckClaimGone(ctx) })
}
