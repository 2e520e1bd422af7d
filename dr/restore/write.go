package restore

import (
	"context"
	"errors"
	"fmt"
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
	point, savedName, now := t.point, rbd.SavedName(t.ImageName), time.Now()
	record := rbd.Saved{
		ImageID: t.Image.ID, Snapshot: point.Kept.Snapshot, Size: point.Kept.Size,
		Point: &rbd.SavedPoint{
			Image: point.Image, ParentSnapshot: point.Kept.ParentSnapshot, Data: point.DataTime, AsOf: r.asOf,
			DiscardedImage: points.ImageName(t.ImageName, now), DiscardedData: t.timeOfDiscarded(now),
			IsDiscardedUnverified: t.isCopyUnverified,
		},
	}
	return r.Change(ctx, t.Side, "clone the recovery point as image "+t.PoolName+"/"+savedName,
		func() error { return t.Pool().Save(r.ForLongRequest(ctx), point.Image, savedName, record) })
}

// timeOfDiscarded returns the time of the image's present data. It is never before that of a point, even if the clocks
// differ, because --as-of has to find the discarded state as the newest point.
func (t *task) timeOfDiscarded(now time.Time) rbd.DataTime {
	at := t.DataTime
	if t.WasPrimary() {
		at = rbd.DataTime{Time: now.UTC().Truncate(time.Second)}
	}
	if newest := t.existing[len(t.existing)-1]; newest.Time.After(at.Time) {
		at = rbd.DataTime{Time: newest.Time, IsUpperBound: true}
	}
	if t.discarded != nil && !at.Time.After(undoTime(*t.discarded)) {
		// This run has also finished an interrupted one, whose discarded state needs a time of its own.
		at = rbd.DataTime{Time: undoTime(*t.discarded).Add(time.Second), IsUpperBound: true}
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

// restorePoint gives a hidden image the data of the saved point, and reveals it.
func (r restorer) restorePoint(ctx context.Context, t *task) error {
	return r.RevealAfter(ctx, t.Takeover, func(ctx context.Context, saved rbd.Saved) error {
		if saved.Point == nil {
			return fmt.Errorf("image %s/%s is no longer the clone of its recovery point", t.PoolName,
				rbd.SavedName(t.ImageName))
		}
		if !t.Image.IsHidden {
			// The restore has ended, and pods may have written to the image since.
			return nil
		}
		return r.overwrite(ctx, t, *saved.Point)
	})
}

// overwrite keeps the data of a hidden image as a recovery point, and then writes the saved point to the image.
func (r restorer) overwrite(ctx context.Context, t *task, saved rbd.SavedPoint) error {
	existing, err := points.ReadOf(ctx, t.Side)
	if err != nil {
		return err
	}
	discarded := records.PointSummary{
		Image: saved.DiscardedImage, DataTime: saved.DiscardedData, DiscardedFor: saved.AsOf,
		IsUnverified: saved.IsDiscardedUnverified,
	}
	// Once that point is finished, an interrupted run may have begun to overwrite the image.
	isKept := slices.ContainsFunc(existing.Finished(), func(p records.Point) bool { return p.Image == discarded.Image })
	if !isKept {
		if _, err := points.Take(ctx, r.Runner, t.Side, rbd.Head, records.Point{PointSummary: discarded}); err != nil {
			return err
		}
	}
	err = r.Change(ctx, t.Side, "write the data as of "+saved.Data.String()+" back",
		func() error { return t.Pool().Restore(ctx, t.OpenName(), rbd.SavedName(t.ImageName)) })
	if err != nil {
		return err
	}
	if t.discarded == nil && !r.DryRun {
		t.discarded = &discarded
	}
	r.RecordDataTime(ctx, t.Takeover, saved.Data)
	return nil
}

func (r restorer) schedule(ctx context.Context, t *task) error {
	return errors.Join(r.Schedule(ctx, t.Takeover), r.sendPoint(r.ForLongRequest(ctx), t))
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
				volume.AsOfFlags(undoTime(p)))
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

// undoTime returns the value of --as-of that chooses a discarded state.
func undoTime(discarded records.PointSummary) time.Time {
	if discarded.DiscardedFor.Equal(discarded.Time) {
		// List.AsOf passes over a state that was discarded for the same value.
		return discarded.Time.Add(time.Second)
	}
	return discarded.Time
}
