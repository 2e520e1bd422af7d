package volume

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// DefaultInterval is the time between two snapshots of an image that no schedule covers, as rbd writes it.
const DefaultInterval = "5m"

// IsInterval returns whether rbd accepts the text as the interval of a schedule.
func IsInterval(text string) bool { return rbd.ParseInterval(text) != 0 }

func intervalAnnotation(i rbd.Interval) map[string]string {
	return map[string]string{v1alpha1.SnapshotIntervalAnnotation: i.String()}
}

// schedule returns the schedule that applied to the image when the command first asked.
func (c *replica) schedule(ctx context.Context) (rbd.Schedule, error) {
	schedules, err := once(c, "schedules", func() ([]rbd.Schedule, error) {
		all, err := c.script().Schedules(ctx)
		return all, c.cluster.unreadable("ask Ceph", err)
	})
	return rbd.ScheduleFor(schedules, c.pool, c.imageName), err
}

// promisedInterval returns the interval that protect has stored, or zero.
func (c *replica) promisedInterval() rbd.Interval {
	return rbd.ParseInterval(c.PV.Annotations[v1alpha1.SnapshotIntervalAnnotation])
}

// interval returns the interval that an image should have, given the one that applies to it. That can be omitted.
func (c *replica) interval(applied ...rbd.Interval) rbd.Interval {
	if found := rbd.Shortest(append(applied, c.promisedInterval())...); found != 0 {
		return found
	}
	return rbd.ParseInterval(DefaultInterval)
}

// currentInterval is interval for an image that was already primary, whose admin can have chosen a shorter one.
func (c *replica) currentInterval(ctx context.Context) rbd.Interval {
	// The mgr has the schedules, and its failure is no reason to stop a failover.
	current, _ := c.schedule(ctx)
	return c.interval(current.Interval())
}

// ensureSchedule makes an interval apply to a primary image. Ceph doesn't mirror schedules, so each promotion needs
// this too. It only changes the schedule of the image itself.
func (r Run) ensureSchedule(ctx context.Context, c *replica, every rbd.Interval) error {
	current, err := c.schedule(ctx)
	if err != nil {
		return err
	}
	if current.Interval() == every {
		return nil
	}
	// The new item comes first, so that an interruption doesn't leave the image without a schedule.
	err = r.change(c, "schedule a snapshot every "+every.String(),
		func() error { return c.script().Schedule(ctx, "add", c.imageName, every.String(), "") })
	if err != nil {
		return err
	}
	return r.removeSchedules(ctx, c, current, every)
}

// removeSchedules removes the items of the image's own schedule, except for the interval to keep, which can be zero.
func (r Run) removeSchedules(ctx context.Context, c *replica, current rbd.Schedule, keep rbd.Interval) error {
	for _, item := range current.Items {
		if current.Image != c.imageName || rbd.ParseInterval(item.Interval) == keep {
			continue
		}
		err := r.change(c, "remove its schedule of "+item.Interval,
			func() error { return c.script().Schedule(ctx, "remove", c.imageName, item.Interval, item.StartTime) })
		if err != nil {
			return err
		}
	}
	return nil
}
