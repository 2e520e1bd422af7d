package points

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the writes with which a volume goes back to a point, for --as-of and for the set of a group.

// Save makes a point the saved image of its volume, which also marks the point as in use. plan says what has been asked
// for and what is discarded. Save sets the fields about the point and the name of the discarded state itself.
func Save(ctx context.Context, r *run.Runner, s *volume.Side, p records.Point, plan *rbd.SavedPoint) error {
	plan.Image, plan.ParentSnapshot, plan.Data = p.Image, p.Kept.ParentSnapshot, p.DataTime
	plan.DiscardedImage = ImageName(s.ImageName, time.Now())
	savedName := rbd.SavedName(s.ImageName)
	record := rbd.Saved{ImageID: s.Image.ID, Snapshot: p.Kept.Snapshot, Size: p.Kept.Size, Point: plan}
	source := p.Image
	if isInCopy := p.Kept.ID == s.Image.ID; isInCopy {
		source = s.OpenName()
	}
	return r.Change(ctx, s, "clone the recovery point as image "+s.PoolName+"/"+savedName,
		func() error { return s.Pool().Save(r.ForLongRequest(ctx), source, savedName, record) })
}

// WriteBack keeps the data of a hidden primary image as a point, and then overwrites it with the saved point. It
// returns the new point, and can be repeated.
func WriteBack(ctx context.Context, r *run.Runner, s *volume.Side, saved rbd.SavedPoint) (records.PointSummary, error) {
	discarded := records.PointSummary{
		Image: saved.DiscardedImage, DataTime: saved.DiscardedData, DiscardedFor: saved.AsOf,
		IsUnverified: saved.IsDiscardedUnverified,
	}
	existing, err := readOne(ctx, s, discarded.Image)
	// Once that point is finished, an interrupted run may have begun to overwrite the image.
	if err == nil && len(existing.Finished()) == 0 {
		_, err = Take(ctx, r, s, rbd.Head, records.Point{PointSummary: discarded, RequestedBy: records.ByCommand})
	}
	if err != nil {
		return discarded, err
	}
	return discarded, r.Change(ctx, s, "write the data as of "+saved.Data.String()+" back",
		func() error { return s.Pool().Restore(ctx, s.OpenName(), rbd.SavedName(s.ImageName)) })
}

// ForgetRestore removes the side's record in records.Restores.
func ForgetRestore(ctx context.Context, r *run.Runner, s *volume.Side) error {
	return r.Change(ctx, s, "forget its last way back to a recovery point",
		func() error { return records.Restores.Delete(ctx, s, s.ImageName) })
}

// SupersedeSets marks the parts of sets among the points of volumes that are about to be promoted, so that only --as-of
// chooses them from now on. It reads and writes each pool once.
func SupersedeSets(ctx context.Context, r *run.Runner, sides ...*volume.Side) error {
	byPool := groupBy(sides, func(s *volume.Side) [2]string { return [2]string{s.RookNamespace, s.PoolName} })
	for _, inPool := range byPool {
		var images []string
		for _, s := range inPool {
			images = append(images, s.ImageName)
		}
		stored, err := ReadVolumes(ctx, inPool[0], images...)
		if err != nil {
			return err
		}
		kept := slices.Concat(slices.Collect(maps.Values(stored.Points))...)
		if err := Supersede(ctx, r, inPool[0], kept); err != nil {
			return err
		}
	}
	return nil
}

// Supersede is like SupersedeSets, for points in the side's pool that have been read with the lock.
func Supersede(ctx context.Context, r *run.Runner, s *volume.Side, kept List) error {
	changed := records.Omap{}
	for _, p := range kept.Finished() {
		if !p.Set.IsZero() && !p.IsSuperseded {
			p.IsSuperseded = true
			records.Points.Set(changed, p.Image, p)
		}
	}
	if len(changed) == 0 {
		return nil
	}
	return r.Change(ctx, s, "mark the sets from before this promotion",
		func() error { return records.UpdateOmap(ctx, s, records.Points.Object, nil, changed) })
}

// TimeOfDiscarded returns the time to record for a state that has the data as of at. It is never before that of one of
// the volume's points, even if the clocks differ, because --as-of has to find the discarded state as the newest point.
func (l List) TimeOfDiscarded(at rbd.DataTime) rbd.DataTime {
	for _, p := range slices.Backward(l) {
		if p.Time.After(at.Time) {
			return rbd.DataTime{Time: p.Time, IsUpperBound: true}
		}
	}
	return at
}

// UndoTime returns the value of --as-of that chooses a discarded state.
func UndoTime(discarded records.PointSummary) time.Time {
	if discarded.DiscardedFor.Equal(discarded.Time) {
		// List.AsOf passes over a state that was discarded for the same value.
		return discarded.Time.Add(time.Second)
	}
	return discarded.Time
}
