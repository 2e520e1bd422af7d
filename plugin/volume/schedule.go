package volume

import (
	"context"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// defaultInterval is the time in minutes between two snapshots of an image that no schedule covers.
const defaultInterval rbd.Interval = 5

func intervalAnnotation(i rbd.Interval) map[string]string {
	return map[string]string{v1alpha1.SnapshotIntervalAnnotation: i.String()}
}

// schedule returns the schedule that applied to the image when the command first asked.
func (s *side) schedule(ctx context.Context) (rbd.Schedule, error) {
	schedules, err := once(s, "schedules", func() ([]rbd.Schedule, error) {
		all, err := s.pool().Schedules(ctx)
		return all, s.cluster.unreadable("ask Ceph", err)
	})
	return rbd.ScheduleFor(schedules, s.poolName, s.imageName), err
}

// askedInterval returns the interval in the annotation of the PVC or else of its namespace, or zero if there is none.
func askedInterval(ctx context.Context, s *side) (rbd.Interval, error) {
	text, owner := s.Claim.Annotations[v1alpha1.SnapshotIntervalAnnotation], "its PVC"
	if text == "" {
		namespace, err := s.cluster.Namespace(ctx, s.Claim.Namespace)
		if err != nil && !isDenied(err) {
			return 0, err
		}
		text, owner = namespace.Annotations[v1alpha1.SnapshotIntervalAnnotation], "its namespace"
	}
	every := rbd.ParseInterval(text)
	if text != "" && every == 0 {
		return 0, obstacle.Refuse("the annotation %s of %s is %q, but it must be in minutes, hours or days, such as "+
			"5m, 2h or 1d", v1alpha1.SnapshotIntervalAnnotation, owner, reason.Foreign(text))
	}
	return every, nil
}

// promisedInterval returns the interval that protect has stored on the PersistentVolume, or zero.
func (s *side) promisedInterval() rbd.Interval {
	return rbd.ParseInterval(s.PV.Annotations[v1alpha1.SnapshotIntervalAnnotation])
}

// interval returns the interval that the image should have. That is the shortest of the promised interval and those in
// the arguments, or the default if there is none.
func (s *side) interval(applied ...rbd.Interval) rbd.Interval {
	if found := rbd.Shortest(append(applied, s.promisedInterval())...); found != 0 {
		return found
	}
	return defaultInterval
}

// currentInterval also considers the image's own schedule. It is for an image that was already primary, because an
// admin may have chosen a shorter interval for it.
func (s *side) currentInterval(ctx context.Context) rbd.Interval {
	// The mgr has the schedules, and its failure is no reason to stop a failover.
	current, _ := s.schedule(ctx)
	return s.interval(current.Interval())
}

// ensureSchedule makes an interval apply to a primary image. Ceph doesn't mirror schedules, so each promotion needs
// this too. It only changes the schedule of the image itself.
func ensureSchedule(ctx context.Context, r *runner, s *side, every rbd.Interval) error {
	current, err := s.schedule(ctx)
	if err != nil {
		return err
	}
	lacksStart := func(item rbd.ScheduleItem) bool { return current.Image == s.imageName && item.StartTime == "" }
	if current.Interval() == every && !slices.ContainsFunc(current.Items, lacksStart) {
		return nil
	}
	// The new item comes first, so that an interruption doesn't leave the image without a schedule.
	err = r.change(s, "schedule a snapshot every "+every.String(),
		func() error { return s.pool().Schedule(ctx, "add", s.imageName, every.String(), rbd.CommonStartTime) })
	if err != nil {
		return err
	}
	return removeSchedules(ctx, r, s, current, every)
}

// removeSchedules removes the items of the image's own schedule, except for those that have a start time and the
// interval to keep, which can be zero.
func removeSchedules(ctx context.Context, r *runner, s *side, current rbd.Schedule, keep rbd.Interval) error {
	for _, item := range current.Items {
		if current.Image != s.imageName || rbd.ParseInterval(item.Interval) == keep && item.StartTime != "" {
			continue
		}
		err := r.change(s, "remove its "+item.Interval+" snapshot schedule",
			func() error { return s.pool().Schedule(ctx, "remove", s.imageName, item.Interval, item.StartTime) })
		if err != nil {
			return err
		}
	}
	return nil
}

// intervalToKeep returns the interval that a volume has in the cluster that it leaves.
func intervalToKeep(ctx context.Context, p pair) rbd.Interval {
	if !p.from.image.IsPrimary() {
		return p.to.interval()
	}
	return p.from.currentInterval(ctx)
}
