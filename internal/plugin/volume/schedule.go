package volume

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// DefaultInterval is the time between two snapshots of an image that no schedule covers, as rbd writes it.
const DefaultInterval = "5m"

// IsInterval returns whether rbd accepts the text as the interval of a schedule.
func IsInterval(text string) bool { return parseInterval(text) != 0 }

// interval is the time between two mirror snapshots, in minutes. It is zero if there is no schedule.
type interval int

const (
	hour interval = 60
	day           = 24 * hour
)

var intervalPattern = regexp.MustCompile(`^([1-9][0-9]{0,4})([mhd])$`)

// parseInterval returns zero unless the text has the form that rbd uses.
func parseInterval(text string) interval {
	parts := intervalPattern.FindStringSubmatch(text)
	if parts == nil {
		return 0
	}
	number, _ := strconv.Atoi(parts[1])
	return interval(number) * map[string]interval{"m": 1, "h": hour, "d": day}[parts[2]]
}

func (i interval) String() string {
	switch {
	case i%day == 0:
		return fmt.Sprintf("%dd", i/day)
	case i%hour == 0:
		return fmt.Sprintf("%dh", i/hour)
	}
	return fmt.Sprintf("%dm", int(i))
}

func (i interval) duration() time.Duration { return time.Duration(i) * time.Minute }

func (i interval) annotation() map[string]string {
	return map[string]string{v1alpha1.SnapshotIntervalAnnotation: i.String()}
}

// shortest returns the shortest interval that isn't zero, or zero.
func shortest(intervals ...interval) interval {
	intervals = slices.DeleteFunc(intervals, func(i interval) bool { return i == 0 })
	if len(intervals) == 0 {
		return 0
	}
	return slices.Min(intervals)
}

// schedule has the intervals of the cluster, a pool, a RADOS namespace or an image. The value - stands for all.
type schedule struct {
	Pool      string         `json:"pool"`
	Namespace string         `json:"namespace"`
	Image     string         `json:"image"`
	Items     []scheduleItem `json:"items"`
}

type scheduleItem struct {
	Interval  string `json:"interval"`
	StartTime string `json:"start_time"`
}

// scheduleFor returns the schedule that applies to an image. Ceph only uses the most specific one.
func scheduleFor(schedules []schedule, l location) schedule {
	for _, level := range [][3]string{
		{l.pool, "", l.imageName}, {l.pool, "", "-"}, {l.pool, "-", "-"}, {"-", "-", "-"},
	} {
		for _, s := range schedules {
			if [3]string{s.Pool, s.Namespace, s.Image} == level && len(s.Items) > 0 {
				return s
			}
		}
	}
	return schedule{}
}

// interval returns the longest time that can pass without a snapshot, as far as one item guarantees it.
func (s schedule) interval() (found interval) {
	for _, item := range s.Items {
		found = shortest(found, parseInterval(item.Interval))
	}
	return found
}

func (c *replica) readSchedules(ctx context.Context) (schedules []schedule, err error) {
	return schedules, c.query(ctx, &schedules, "mirror", "snapshot", "schedule", "ls", "--recursive")
}

// schedule returns the schedule that applied to the image when the command first asked.
func (c *replica) schedule(ctx context.Context) (schedule, error) {
	schedules, err := once(c, "schedules", func() ([]schedule, error) { return c.readSchedules(ctx) })
	return scheduleFor(schedules, c.location), err
}

// promisedInterval returns the interval that protect has stored, or zero.
func (c *replica) promisedInterval() interval {
	return parseInterval(c.pv.Annotations[v1alpha1.SnapshotIntervalAnnotation])
}

// interval returns the interval that an image should have, given the one that applies to it. That can be omitted.
func (c *replica) interval(applied ...interval) interval {
	if found := shortest(append(applied, c.promisedInterval())...); found != 0 {
		return found
	}
	return parseInterval(DefaultInterval)
}

// currentInterval is interval for an image that was already primary, whose admin can have chosen a shorter one.
func (c *replica) currentInterval(ctx context.Context) interval {
	// The mgr has the schedules, and its failure is no reason to stop a failover.
	current, _ := c.schedule(ctx)
	return c.interval(current.interval())
}

// ensureSchedule makes an interval apply to a primary image. Ceph doesn't mirror schedules, so each promotion needs
// this too. It only changes the schedule of the image itself.
func (r Run) ensureSchedule(ctx context.Context, c *replica, every interval) error {
	current, err := c.schedule(ctx)
	if err != nil {
		return err
	}
	if current.interval() == every {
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
func (r Run) removeSchedules(ctx context.Context, c *replica, current schedule, keep interval) error {
	for _, item := range current.Items {
		if current.Image != c.imageName || parseInterval(item.Interval) == keep {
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
