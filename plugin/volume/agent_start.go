package volume

import (
	"context"
	"errors"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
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
}

// isInFirstCopy returns whether the sending image is being copied for the first time, and that copy isn't stuck.
func isInFirstCopy(p pair, now time.Time) bool {
	if !p.from.image.IsPrimary() {
		return false
	}
	if p.to.image.Exists() {
		return p.to.image.Phase() == rbd.FirstCopy && p.to.image.Report.State != "up+error"
	}
	snapshots := p.from.image.Snapshots
	return len(snapshots) > 0 && now.Sub(rbd.ParseTime(snapshots[0].Timestamp)) < copyStartTimeout
}

// startFirstCopies protects PVCs that ask for it, as long as only a few first copies are under way.
func (w *round) startFirstCopies(ctx context.Context) {
	var underWay []pair
	for _, t := range w.volumes {
		if isInFirstCopy(t.pair, w.now) {
			underWay = append(underWay, t.pair)
		}
	}
	for _, t := range w.volumes {
		if !t.isWaiting || t.status.Role != NoRole || t.pool == nil || t.from.Claim.DeletionTimestamp != nil {
			continue
		}
		if t.reason = t.pool.peerErr; t.reason != nil {
			continue
		}
		earlier := w.refusals[t.from.spec()]
		if t.reason = earlier.err; len(underWay) >= w.MaxFirstCopies || w.now.Sub(earlier.at) < retryDelay {
			continue
		}
		delete(w.refusals, t.from.spec())
		t.reason = nil
		err := w.start(ctx, t, underWay)
		if t.from.image.IsPrimary() {
			t.status.Role = PrimaryRole
			underWay = append(underWay, t.pair)
		} else if err != nil && !obstacle.IsPending(err) {
			t.reason, w.refusals[t.from.spec()] = err, refusal{err, w.now}
		}
	}
}

// start runs the steps of protect that concern the first cluster. It doesn't wait for the copy.
func (w *round) start(ctx context.Context, t *tended, underWay []pair) error {
	s := t.from
	if err := errors.Join(pvc.CheckFilled(s.Claim), s.read(ctx), t.to.read(ctx)); err != nil {
		return err
	}
	if s.image.IsMirrored() {
		return obstacle.Pending("a command has just protected it")
	}
	if err := errors.Join(t.checkSameData(), checkMirrorable(ctx, t.pair)); err != nil {
		return err
	}
	if err := checkIndependent(ctx, s); err != nil {
		return err
	}
	if err := checkCopySpace(ctx, underWay, t.pair); err != nil {
		return err
	}
	return w.work(ctx, func(ctx context.Context, p protector) error {
		if _, err := checkNodesReady(ctx, p.runner, s); err != nil {
			return err
		}
		task := &protectTask{volume: t.volume}
		if err := p.markSource(ctx, task); err != nil {
			return err
		}
		if err := p.startMirroring(ctx, task); err != nil {
			return err
		}
		return p.schedule(ctx, task)
	})
}
