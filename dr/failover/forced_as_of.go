package failover

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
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
	return f.Change(t.Side, "clone the recovery point as image "+t.PoolName+"/"+savedName,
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
		return rbd.DataTime{Time: newest.Time, IsUpperBound: true}
	}
	return at
}

// pauseAndHide keeps the mix of two states that the image is about to have from being mirrored or mounted. The schedule
// comes first, because the mgr can't find a hidden image by its name.
func (f *forcedFailover) pauseAndHide(ctx context.Context, t *takeover) error {
	current, err := t.Schedule(ctx)
	if err != nil {
		return err
	}
	if err := volume.RemoveSchedules(ctx, f.Runner, t.Side, current, 0); err != nil {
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
	discarded := points.Summary{
		Image: saved.DiscardedImage, DataTime: saved.DiscardedData, DiscardedFor: saved.AsOf,
		IsUnverified: saved.IsDiscardedUnverified,
	}
	// Once that point is finished, an interrupted run may have begun to overwrite the image.
	isKept := slices.ContainsFunc(existing.Finished(), func(p points.Point) bool { return p.Image == discarded.Image })
	if !isKept {
		if _, err := points.Take(ctx, f.Runner, t.Side, rbd.Head, discarded); err != nil {
			return err
		}
	}
	err = f.Change(t.Side, "write the data as of "+saved.Data.String()+" back",
		func() error { return t.Pool().Restore(ctx, t.OpenName(), rbd.SavedName(t.ImageName)) })
	if err != nil {
		return err
	}
	t.discarded = &discarded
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
		t.volumeErr = volume.WritePV(ctx, f.Runner, t.Side,
			map[string]string{v1alpha1.ForcedFailoverAnnotation: pvc.Encode(record)})
	}
}

// showUndo says how to get the discarded data back, if volumes have gone back to a point.
func (f *forcedFailover) showUndo(takeovers []*takeover) {
	var discarded []points.Summary
	for _, t := range takeovers {
		if t.discarded != nil {
			discarded = append(discarded, *t.discarded)
		}
	}
	if len(discarded) > 0 && !f.DryRun {
		f.Announce("The discarded data is kept as recovery points. To get it back, run the failover for the volumes "+
			"that went back with --force --as-of %s", undoTime(discarded).Format(time.RFC3339))
	}
}

// undoTime returns a value of --as-of that chooses all of these discarded states, of which there is at least one.
func undoTime(discarded []points.Summary) time.Time {
	at := slices.MaxFunc(discarded, func(a, b points.Summary) int { return a.Time.Compare(b.Time) }).Time
	// List.AsOf passes over a state that was discarded for the same value.
	for slices.ContainsFunc(discarded, func(s points.Summary) bool { return s.DiscardedFor.Equal(at) }) {
		at = at.Add(time.Second)
	}
	return at.UTC()
}
