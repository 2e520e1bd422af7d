package run

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/progress"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the calls with which steps tell the meter about their work.

// ShowingFirstCopy wraps a step that reads the side To and waits for a snapshot. It shows the progress for as long as
// that side has no complete copy. A later transfer isn't shown, because nothing says how much it has to send.
func ShowingFirstCopy[V volume.Item](r *Runner, check func(context.Context, V) error) func(context.Context, V) error {
	return func(ctx context.Context, item V) error {
		err := check(ctx, item)
		v := item.GetVolume()
		phase := v.To.Image.MirrorPhase()
		isFirstCopy := phase == rbd.Absent || phase == rbd.Unlinked || phase == rbd.FirstCopy
		if isFirstCopy && obstacle.IsPending(err) {
			r.meter.advance("Copying", v, v.To.Image.CopiedOffset(), gaugeOfImage(v.From))
		} else {
			r.EndWork(v, !isFirstCopy)
		}
		return err
	}
}

// ShowComparison shows that the comparison of a volume has reached an offset. Call EndWork afterwards.
func (r *Runner) ShowComparison(v *volume.Volume, offset int64) {
	r.meter.advance("Comparing", v, offset, gaugeOfImage(v.From))
}

// ShowRestore shows the progress of rbd.Pool.Restore for a side. Call EndWork afterwards.
func (r *Runner) ShowRestore(s *volume.Side) {
	pool, name := s.Pool(), s.OpenName()
	r.meter.advance("Restoring", s.GetVolume(), 0, &gauge{
		read: func(ctx context.Context, _ int64) (progress.Amount, error) {
			done, total, err := pool.RestoreProgress(ctx, name)
			return progress.Amount{DoneBytes: done, TotalBytes: total}, err
		},
	})
}

// EndWork ends the progress of a volume. Unless isComplete is true, its remaining work no longer counts.
func (r *Runner) EndWork(item volume.Item, isComplete bool) {
	r.meter.end(item.GetVolume(), isComplete)
}

// gaugeOfImage returns the gauge for work that goes through the data of an image in order.
func gaugeOfImage(s *volume.Side) *gauge {
	pool, name := s.Pool(), s.OpenName()
	var usage *rbd.Usage
	return &gauge{read: func(ctx context.Context, offset int64) (_ progress.Amount, err error) {
		if usage == nil {
			// A cluster that has trouble isn't asked again.
			usage = &rbd.Usage{}
			*usage, err = pool.Usage(ctx, name)
		}
		return progress.Below(*usage, offset), err
	}}
}
