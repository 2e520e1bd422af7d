package volume

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// DefaultInterval is the time in minutes between two snapshots of an image that no schedule covers.
const DefaultInterval rbd.Interval = 5

// scheduleTolerance is how late a scheduled snapshot may be. The mgr only looks for new primary images once a minute,
// and takes a limited number of snapshots at a time.
const scheduleTolerance = 2 * time.Minute

// CheckScheduleKept refuses a primary image in the named cluster if its schedule has missed a snapshot. The mgr keeps
// listing a schedule after it has stopped following it. every is the schedule's interval, or zero if there is none.
//
// Ceph can't take snapshots while the pool has no peer, so the age of an unlinked snapshot says nothing about the mgr.
func CheckScheduleKept(cluster string, i rbd.Image, every rbd.Interval, now time.Time) error {
	isScheduled := every != 0 && i.IsPrimary() && !i.IsUnlinked
	taken := rbd.ParseTime(i.Newest().Timestamp)
	if !isScheduled || now.Sub(taken) <= every.Duration()+scheduleTolerance {
		return nil
	}
	return obstacle.Refuse("%s hasn't taken a snapshot of it since %s, although it should take one every %s. The "+
		"scheduler in Ceph's mgr takes these snapshots. Unless the schedule has only just changed, restart the mgr "+
		`with "ceph mgr fail" in the toolbox of %[1]s`, cluster, taken.Format(time.RFC3339), every)
}

// IntervalAnnotation returns the annotation that records a snapshot interval on a PersistentVolume.
func IntervalAnnotation(i rbd.Interval) map[string]string {
	return map[string]string{v1alpha1.SnapshotIntervalAnnotation: i.String()}
}

// Schedule returns the snapshot schedule that applies to the image. The schedules are only read once, so the result
// doesn't include the command's own changes.
func (s *Side) Schedule(ctx context.Context) (rbd.Schedule, error) {
	schedules, err := Once(s, "schedules", func() ([]rbd.Schedule, error) {
		all, err := s.Pool().Schedules(ctx)
		return all, s.Cluster.Unreadable("ask Ceph", err)
	})
	return rbd.ScheduleFor(schedules, s.PoolName, s.ImageName), err
}

// PromisedInterval returns the interval that protect has stored on the PersistentVolume, or zero.
func (s *Side) PromisedInterval() rbd.Interval {
	return rbd.ParseInterval(s.PV.Annotations[v1alpha1.SnapshotIntervalAnnotation])
}

// Interval returns the interval that the image should have. That is the shortest of the promised interval and those in
// the arguments, or the default if there is none.
func (s *Side) Interval(applied ...rbd.Interval) rbd.Interval {
	if found := rbd.Shortest(append(applied, s.PromisedInterval())...); found != 0 {
		return found
	}
	return DefaultInterval
}

// CurrentInterval is like Interval, but also considers the schedule that applies to the image. Use it for an image that
// was already primary, because an admin may have chosen a shorter interval for it.
func (s *Side) CurrentInterval(ctx context.Context) rbd.Interval {
	// The mgr has the schedules, and its failure is no reason to stop a failover.
	current, _ := s.Schedule(ctx)
	return s.Interval(current.Interval())
}

// EnsureSchedule makes Ceph take a snapshot of a primary image at the interval. Ceph doesn't mirror schedules, so this
// is also needed after each promotion. It only changes the image's own schedule, never that of its pool.
func EnsureSchedule(ctx context.Context, r *Runner, s *Side, every rbd.Interval) error {
	current, err := s.Schedule(ctx)
	if err != nil {
		return err
	}
	lacksStart := func(item rbd.ScheduleItem) bool { return current.Image == s.ImageName && item.StartTime == "" }
	if current.Interval() == every && !slices.ContainsFunc(current.Items, lacksStart) {
		return nil
	}
	// The new item comes first, so that an interruption doesn't leave the image without a schedule.
	if err := AddSchedule(ctx, r, s, every); err != nil {
		return err
	}
	return RemoveSchedules(ctx, r, s, current, every)
}

// AddSchedule adds an interval to the image's own schedule, whatever that schedule has.
func AddSchedule(ctx context.Context, r *Runner, s *Side, every rbd.Interval) error {
	return r.Change(s, "schedule a snapshot every "+every.String(),
		func() error { return s.Pool().Schedule(ctx, "add", s.ImageName, every.String(), rbd.CommonStartTime) })
}

// RemoveSchedules removes the items of the image's own schedule, except for those that have a start time and the
// interval to keep, which can be zero.
func RemoveSchedules(ctx context.Context, r *Runner, s *Side, current rbd.Schedule, keep rbd.Interval) error {
	for _, item := range current.Items {
		isInherited := current.Image != s.ImageName
		isKept := rbd.ParseInterval(item.Interval) == keep && item.StartTime != ""
		if isInherited || isKept {
			continue
		}
		err := r.Change(s, "remove its "+item.Interval+" snapshot schedule",
			func() error { return s.Pool().Schedule(ctx, "remove", s.ImageName, item.Interval, item.StartTime) })
		if err != nil {
			return err
		}
	}
	return nil
}

// IntervalToKeep returns the snapshot interval that a volume should keep when it changes clusters: that of the sending
// image if it is still primary, and otherwise the one that is recorded on the receiving side.
func IntervalToKeep(ctx context.Context, p Pair) rbd.Interval {
	if !p.From.Image.IsPrimary() {
		return p.To.Interval()
	}
	return p.From.CurrentInterval(ctx)
}
