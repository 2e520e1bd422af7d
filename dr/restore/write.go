package restore

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the writes with which a primary image goes back to a recovery point. restore.go explains their order.

// savePoint makes the chosen point the saved image. That also marks the point as in use.
func (r restorer) savePoint(ctx context.Context, t *task) error {
	return points.Save(ctx, r.Runner, t.Side, t.point, rbd.SavedPoint{
		AsOf: r.asOf, DiscardedData: t.timeOfDiscarded(time.Now()), IsDiscardedUnverified: t.isCopyUnverified,
	})
}

// timeOfDiscarded returns the time of the image's present data.
func (t *task) timeOfDiscarded(now time.Time) rbd.DataTime {
	at := t.DataTime
	if t.WasPrimary() {
		at = rbd.DataTime{Time: now.UTC().Truncate(time.Second)}
	}
	at = t.existing.TimeOfDiscarded(at)
	if t.discarded != nil && !at.Time.After(points.UndoTime(*t.discarded)) {
		// This run has also finished an interrupted one, whose discarded state needs a time of its own.
		at = rbd.DataTime{Time: points.UndoTime(*t.discarded).Add(time.Second), IsUpperBound: true}
	}
	return at
}

// pauseAndHide keeps the mix of two states that the image is about to have from being mirrored or mounted. The schedule
// comes first, because the mgr can't find a hidden image by its name.
func (r restorer) pauseAndHide(ctx context.Context, t *task) error {
	current, err := observe.Schedule(ctx, t.Side)
	if err != nil {
		return err
	}
	if err := change.RemoveSchedules(ctx, r.Runner, t.Side, current, 0); err != nil {
		return err
	}
	t.IsUnscheduled = t.IsUnscheduled || current.Image == t.ImageName
	return change.Hide(ctx, r.Runner, t.Side)
}

func (r restorer) restorePoint(ctx context.Context, t *task) error {
	discarded, err := r.RestorePoint(ctx, t.Promotion)
	t.discarded = cmp.Or(t.discarded, discarded)
	return err
}

func (r restorer) schedule(ctx context.Context, t *task) error {
	return errors.Join(r.Schedule(ctx, t.Promotion), r.sendPoint(r.ForLongRequest(ctx), t))
}

// sendPoint takes a mirror snapshot of an image that has gone back to a point. A peer that follows the image would
// otherwise keep the discarded data until the next scheduled snapshot.
func (r restorer) sendPoint(ctx context.Context, t *task) error {
	pool, err := observe.PoolInfo(ctx, t.Side)
	if err != nil {
		return err
	}
	// Ceph only takes a mirror snapshot if the pool sends to a peer.
	if !slices.ContainsFunc(pool.Peers, func(p rbd.MirrorPeer) bool { return p.Direction != rbd.OnlyReceives }) {
		return nil
	}
	return change.Mirroring(ctx, r.Runner, t.Side, "take a snapshot", "snapshot")
}

// showUndo says how to get back the data that this run has discarded, and that of earlier runs with the same time. One
// of those may have been killed before it could say so.
func (r restorer) showUndo(tasks []*task) {
	for _, t := range tasks {
		show := func(what string, p records.PointSummary) {
			r.Say(t, "%s is kept as a recovery point, which lacks any writes that never left %s. To get that data "+
				"back, run the failover with only %s %s", what, r.Lost.Name, t.Owner.Arguments(),
				volume.AsOfFlags(points.UndoTime(p)))
		}
		for _, p := range t.existing {
			if p.DiscardedFor.Equal(r.asOf) && (t.discarded == nil || p.Image != t.discarded.Image) {
				show("the data that an earlier run has discarded", p.PointSummary)
			}
		}
		if t.discarded != nil {
			show("the data that it had in "+t.Cluster.Name, *t.discarded)
		}
	}
}
