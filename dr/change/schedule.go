package change

import (
	"context"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// EnsureSchedule makes Ceph take a snapshot of a primary image at the interval. Ceph doesn't mirror schedules, so this
// is also needed after each promotion. It only changes the image's own schedule, never that of its pool. It
// also replaces a fallback, until the volume agent takes its next snapshot.
func EnsureSchedule(ctx context.Context, r *run.Runner, s *volume.Side, every rbd.Interval) error {
	current, err := observe.Schedule(ctx, s)
	if err != nil {
		return err
	}
	// Ceph 21 runs such a schedule at a different time for each image, also if the image has inherited it.
	lacksStart := func(item rbd.ScheduleItem) bool { return item.StartTime == "" }
	if current.Interval() == every && !slices.ContainsFunc(current.Items, lacksStart) && !current.IsFallback() {
		return nil
	}
	if current.IsFallback() && s.Image.SetLabel != "" {
		// A killed agent has left a label that only expires in time for the fallback.
		err := r.Change(ctx, s, "remove the label of an unfinished set",
			func() error { return s.Pool().SetMetadata(ctx, s.ImageName, v1alpha1.SetMetadataKey, "") })
		if err != nil {
			return err
		}
	}
	// The new item comes first, so that an interruption doesn't leave the image without a schedule.
	if err := AddSchedule(ctx, r, s, every); err != nil {
		return err
	}
	return RemoveSchedules(ctx, r, s, current, every)
}

// AddSchedule adds an interval to the image's own schedule, whatever that schedule has.
func AddSchedule(ctx context.Context, r *run.Runner, s *volume.Side, every rbd.Interval) error {
	return r.Change(ctx, s, "schedule a snapshot every "+every.String(),
		func() error { return s.Pool().Schedule(ctx, "add", s.ImageName, every.String(), rbd.CommonStartTime) })
}

// RemoveSchedules removes the items of the image's own schedule, except for those that have a start time and the
// interval to keep, which can be zero. It never keeps a fallback.
func RemoveSchedules(
	ctx context.Context, r *run.Runner, s *volume.Side, current rbd.Schedule, keep rbd.Interval,
) error {
	for _, item := range current.Items {
		isInherited := current.Image != s.ImageName
		isFallback := current.IsFallback() && item.MayBeFallback()
		isKept := item.Every() == keep && item.StartTime != "" && !isFallback
		if isInherited || isKept {
			continue
		}
		err := r.Change(ctx, s, "remove its "+item.Interval+" snapshot schedule",
			func() error { return s.Pool().Schedule(ctx, "remove", s.OpenName(), item.Interval, item.StartTime) })
		if err != nil {
			return err
		}
	}
	return nil
}
