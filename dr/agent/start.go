package agent

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

const (
	// retryDelay is how long the agent waits before it checks a PVC again that it couldn't protect. Some of the checks
	// are slow.
	retryDelay = 2 * time.Minute
	// copyStartTimeout is how long rbd-mirror may take to begin a first copy. After that, the volume no longer keeps
	// others from starting.
	copyStartTimeout = 10 * time.Minute
)

// refusal is why the agent couldn't start to protect a volume.
type refusal struct {
	err error
	at  time.Time
	// image is what the agent read then. A round only reads mirrored images, but has to know whether this is a clone.
	image rbd.Image
}

// isInFirstCopy returns whether the sending image is being copied for the first time, and that copy isn't stuck.
func isInFirstCopy(p volume.Pair, now time.Time) bool {
	if !p.From.Image.IsPrimary() {
		return false
	}
	if p.To.Image.Exists() {
		return p.To.Image.Phase() == rbd.FirstCopy && !p.To.Image.Report.IsError()
	}
	snapshots := p.From.Image.Snapshots
	return len(snapshots) > 0 && now.Sub(rbd.ParseTime(snapshots[0].Timestamp)) < copyStartTimeout
}

// startFirstCopies protects the PVCs that the round has chosen, as long as only a few first copies are under way.
func (r *round) startFirstCopies(ctx context.Context) {
	maps.DeleteFunc(r.refusals, func(_ string, earlier refusal) bool { return r.now.Sub(earlier.at) > time.Hour })
	stillWaiting := map[string]time.Time{}
	for _, v := range r.volumes {
		if v.action == startFirstCopy {
			stillWaiting[v.ImageSpec()] = cmp.Or(r.waitingSince[v.ImageSpec()], r.now)
		}
	}
	r.waitingSince = stillWaiting
	// The first copies of other tools load the link too.
	var underWay []volume.Pair
	for _, v := range r.reading.Volumes {
		if isInFirstCopy(v.Pair, r.now) {
			underWay = append(underWay, v.Pair)
		}
	}
	for _, v := range r.volumes {
		if v.action != startFirstCopy || v.From.Claim.DeletionTimestamp != nil {
			continue
		}
		spec := v.ImageSpec()
		if err := errors.Join(v.pool.PeerErr, observe.CheckShadowsNothing(ctx, v.From)); err != nil {
			r.work[spec] = status.Work{Err: err}
			continue
		}
		if len(underWay) >= r.MaxFirstCopies || r.now.Sub(r.refusals[spec].at) < retryDelay {
			continue
		}
		if err := r.checkWorthMirroring(ctx, v); err != nil {
			if !obstacle.IsPending(err) {
				r.work[spec] = status.Work{Err: err}
			}
			continue
		}
		delete(r.refusals, spec)
		err := r.start(ctx, v.Volume, underWay)
		if v.From.Image.IsPrimary() {
			underWay = append(underWay, v.Pair)
		} else if err != nil && !obstacle.IsPending(err) {
			r.refusals[spec] = refusal{err: err, at: r.now, image: v.From.Image}
		}
	}
}

// start does the half of volume protect that concerns the first cluster. It doesn't wait for the copy.
func (r *round) start(ctx context.Context, v *volume.Volume, underWay []volume.Pair) error {
	if err := errors.Join(observe.ReadImage(ctx, v.From),
		observe.ReadImage(ctx, v.To)); err != nil {
		return err
	}
	if v.From.Image.IsMirrored() {
		return obstacle.Pending("a command has just protected it")
	}
	err := protect.CheckFirstCopy(ctx, v.Pair, underWay)
	if protect.OnlyNeedsFlattening(err) && r.mayFlatten(ctx, v) {
		return r.queueFlattening(ctx, v, underWay)
	}
	if err != nil {
		return err
	}
	return r.withLockOnDemand(ctx, func(ctx context.Context, runner *run.Runner) error {
		return protect.StartFirstCopy(ctx, runner, v)
	})
}
