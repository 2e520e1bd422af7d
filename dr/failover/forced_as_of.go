package failover

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the writes with which a primary image goes back to a recovery point. forced.go explains their order.

// savePoint makes the chosen point the saved image. That also marks the point as in use.
func (f *forcedFailover) savePoint(ctx context.Context, t *takeover) error {
	point, savedName, now := t.rewind.point, rbd.SavedName(t.ImageName), time.Now()
	record := rbd.Saved{
		ImageID: t.Image.ID, Snapshot: point.Kept.Snapshot, Size: point.Kept.Size,
		Point: &rbd.SavedPoint{
			Image: point.Image, ParentSnapshot: point.Kept.ParentSnapshot, Data: point.DataTime, AsOf: f.choices.AsOf,
			DiscardedImage: points.ImageName(t.ImageName, now), DiscardedData: t.timeOfDiscarded(now),
			IsDiscardedUnverified: t.rewind.isCopyUnverified,
		},
	}
	return f.Change(ctx, t.Side, "clone the recovery point as image "+t.PoolName+"/"+savedName,
		func() error { return t.Pool().Save(f.ForLongRequest(ctx), point.Image, savedName, record) })
}

// timeOfDiscarded returns the time of the image's present data. It is never before that of a point, even if the clocks
// differ, because --as-of has to find the discarded state as the newest point.
func (t *takeover) timeOfDiscarded(now time.Time) rbd.DataTime {
	at := t.dataTime
	if t.wasPrimary() {
		at = rbd.DataTime{Time: now.UTC().Truncate(time.Second)}
	}
	if newest := t.rewind.existing[len(t.rewind.existing)-1]; newest.Time.After(at.Time) {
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
func (f *forcedFailover) pauseAndHide(ctx context.Context, t *takeover) error {
	current, err := observe.Schedule(ctx, t.Side)
	if err != nil {
		return err
	}
	if err := change.RemoveSchedules(ctx, f.Runner, t.Side, current, 0); err != nil {
		return err
	}
	t.isUnscheduled = current.Image == t.ImageName
	return hide(ctx, f.Runner, t.Side)
}

// restorePoint keeps the data of a hidden image as a recovery point, and then overwrites it with the saved point.
func (f *forcedFailover) restorePoint(ctx context.Context, t *takeover, saved rbd.SavedPoint) error {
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
		if _, err := points.Take(ctx, f.Runner, t.Side, rbd.Head, discarded); err != nil {
			return err
		}
	}
	err = f.Change(ctx, t.Side, "write the data as of "+saved.Data.String()+" back",
		func() error { return t.Pool().Restore(ctx, t.OpenName(), rbd.SavedName(t.ImageName)) })
	if err != nil {
		return err
	}
	if t.discarded == nil && !f.DryRun {
		t.discarded = &discarded
	}
	f.recordDataTime(ctx, t, saved.Data)
	return nil
}

// recordDataTime corrects the annotation of the failover. Like recordFailover, it keeps its error for the last step.
func (f *forcedFailover) recordDataTime(ctx context.Context, t *takeover, at rbd.DataTime) {
	record := t.LastForcedFailover()
	if record == nil {
		record = &volume.FailoverRecord{At: time.Now().UTC().Truncate(time.Second), ImageID: t.Image.ID}
	}
	record.Data = at
	if t.volumeErr == nil {
		t.volumeErr = change.WritePV(ctx, f.Runner, t.Side,
			map[string]string{v1alpha1.ForcedFailoverAnnotation: pvc.Encode(record)})
	}
}

// sendPoint takes a mirror snapshot of an image that has gone back to a point. A peer that follows the image would
// otherwise keep the discarded data until the next scheduled snapshot.
func (f *forcedFailover) sendPoint(ctx context.Context, t *takeover) error {
	if t.rewind == nil {
		return nil
	}
	pool, err := observe.PoolInfo(ctx, t.Side)
	if err != nil {
		return err
	}
	// Ceph only takes a mirror snapshot if the pool sends to a peer.
	if !slices.ContainsFunc(pool.Peers, func(p rbd.MirrorPeer) bool { return p.Direction != rbd.OnlyReceives }) {
		return nil
	}
	return change.Mirroring(ctx, f.Runner, t.Side, "take a snapshot", "snapshot")
}

// showUndo says how to get the discarded data back, for each volume that has gone back to a point in this run.
func (f *forcedFailover) showUndo(takeovers []*takeover) {
	for _, t := range takeovers {
		if t.discarded != nil {
			f.Say(t, "the data that it had in %s is kept as a recovery point, which lacks any writes that never left "+
				"%s. To get that data back, run the failover with only %s %s",
				t.Cluster.Name, f.lost.Name, t.Owner.Arguments(), asOfFlags(undoTime(*t.discarded)))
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

// asOfFlags returns the flags of a failover that goes back to a time.
func asOfFlags(at time.Time) string { return "--force --as-of " + at.UTC().Format(time.RFC3339Nano) }
