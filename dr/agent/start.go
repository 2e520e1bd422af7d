package agent

import (
	"context"
	"errors"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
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
}

// isInFirstCopy returns whether the sending image is being copied for the first time, and that copy isn't stuck.
func isInFirstCopy(p volume.Pair, now time.Time) bool {
	if !p.From.Image.IsPrimary() {
		return false
	}
	if p.To.Image.Exists() {
		return p.To.Image.Phase() == rbd.FirstCopy && p.To.Image.Report.State != "up+error"
	}
	snapshots := p.From.Image.Snapshots
	return len(snapshots) > 0 && now.Sub(rbd.ParseTime(snapshots[0].Timestamp)) < copyStartTimeout
}

// startFirstCopies protects PVCs that ask for it, as long as only a few first copies are under way.
func (w *round) startFirstCopies(ctx context.Context) {
	var underWay []volume.Pair
	for _, t := range w.volumes {
		if isInFirstCopy(t.Pair, w.now) {
			underWay = append(underWay, t.Pair)
		}
	}
	for _, t := range w.volumes {
		if !t.isWaiting || t.status.Role != NoRole || t.pool == nil || t.From.Claim.DeletionTimestamp != nil {
			continue
		}
		if t.Reason = t.pool.peerErr; t.Reason != nil {
			continue
		}
		earlier := w.refusals[t.From.Spec()]
		if t.Reason = earlier.err; len(underWay) >= w.MaxFirstCopies || w.now.Sub(earlier.at) < retryDelay {
			continue
		}
		delete(w.refusals, t.From.Spec())
		t.Reason = nil
		err := w.start(ctx, t, underWay)
		if t.From.Image.IsPrimary() {
			t.status.Role = PrimaryRole
			underWay = append(underWay, t.Pair)
		} else if err != nil && !obstacle.IsPending(err) {
			t.Reason, w.refusals[t.From.Spec()] = err, refusal{err, w.now}
		}
	}
}

// start runs the steps of protect that concern the first cluster. It doesn't wait for the copy.
func (w *round) start(ctx context.Context, t *agentVolume, underWay []volume.Pair) error {
	s := t.From
	if err := errors.Join(pvc.CheckFilled(s.Claim), s.ReadImage(ctx), t.To.ReadImage(ctx)); err != nil {
		return err
	}
	if s.Image.IsMirrored() {
		return obstacle.Pending("a command has just protected it")
	}
	if err := errors.Join(t.CheckSameData(), protect.CheckMirrorable(ctx, t.Pair)); err != nil {
		return err
	}
	if err := protect.CheckIndependent(ctx, s); err != nil {
		return err
	}
	if err := protect.CheckCopySpace(ctx, underWay, t.Pair); err != nil {
		return err
	}
	return w.work(ctx, func(ctx context.Context, p protect.Protector) error {
		if _, err := volume.CheckNodesReady(ctx, p.Runner, s); err != nil {
			return err
		}
		task := &protect.Task{Volume: t.Volume}
		if err := p.MarkSource(ctx, task); err != nil {
			return err
		}
		if err := p.StartMirroring(ctx, task); err != nil {
			return err
		}
		return p.Schedule(ctx, task)
	})
}
