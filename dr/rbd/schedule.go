package rbd

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Interval is the time between two mirror snapshots, in minutes. It is zero if there is no schedule.
type Interval int

const (
	hour Interval = 60
	day           = 24 * hour
)

var intervalPattern = regexp.MustCompile(`^([1-9][0-9]{0,4})([mhd])$`)

// ParseInterval parses an interval in the format of rbd, such as 5m, 2h or 1d. It returns zero for any other text.
func ParseInterval(text string) Interval {
	parts := intervalPattern.FindStringSubmatch(text)
	if parts == nil {
		return 0
	}
	number, _ := strconv.Atoi(parts[1])
	return Interval(number) * map[string]Interval{"m": 1, "h": hour, "d": day}[parts[2]]
}

// String returns the interval in the format of rbd, using the largest unit that divides it evenly.
func (i Interval) String() string {
	switch {
	case i%day == 0:
		return fmt.Sprintf("%dd", i/day)
	case i%hour == 0:
		return fmt.Sprintf("%dh", i/hour)
	}
	return fmt.Sprintf("%dm", int(i))
}

// Duration converts the interval to a time.Duration.
func (i Interval) Duration() time.Duration { return time.Duration(i) * time.Minute }

// Shortest returns the shortest interval that isn't zero, or zero if there is none. It can modify a slice that is
// passed to it.
func Shortest(intervals ...Interval) Interval {
	intervals = slices.DeleteFunc(intervals, func(i Interval) bool { return i == 0 })
	if len(intervals) == 0 {
		return 0
	}
	return slices.Min(intervals)
}

// Schedule is the mirror snapshot schedule of the whole cluster, a pool, a RADOS namespace or an image. In Pool,
// Namespace and Image, the value "-" means all.
type Schedule struct {
	Pool      string         `json:"pool"`
	Namespace string         `json:"namespace"`
	Image     string         `json:"image"`
	Items     []ScheduleItem `json:"items"`
	// SetsEvery is only set if the schedule is a fallback, which the volume agent postpones after each set or single
	// snapshot. It is the time between those.
	SetsEvery Interval `json:"-"`
	// AwaySince is when the agent began to wait for a node that holds a lock and doesn't answer, or zero.
	AwaySince time.Time `json:"-"`
}

// CommonStartTime is the start time to give to every schedule. Images with the same interval and start time get their
// snapshots at the same moment, whereas Ceph 21 spreads out schedules that have no start time. The time is in UTC,
// because the mgr applies the offset of any other time zone in the wrong direction.
const CommonStartTime = "1970-01-01T00:00:00+00:00"

// ScheduleItem is one entry of a Schedule. Its StartTime is optional.
type ScheduleItem struct {
	Interval  string `json:"interval"`
	StartTime string `json:"start_time"`
}

// Every returns the item's interval, or zero if its format is unknown. Ceph after release 21 shows 7d as 1w.
func (i ScheduleItem) Every() Interval {
	if number, isInWeeks := strings.CutSuffix(i.Interval, "w"); isInWeeks {
		return 7 * ParseInterval(number+"d")
	}
	return ParseInterval(i.Interval)
}

// FallbackItem returns an item that is due at the given minute, and silent for at least this interval before it.
func FallbackItem(every Interval, due time.Time) ScheduleItem {
	every = startingOnFirstDay(every, due)
	period := int64(every.Duration().Seconds())
	// The start is never at midnight, which tells the item from those with the CommonStartTime.
	start := time.Unix((due.Unix()-1)%period+1, 0).UTC()
	if start.Hour() == 0 && start.Minute() == 0 {
		start = start.Add(-time.Minute)
	}
	return ScheduleItem{Interval: every.String(), StartTime: start.Format("2006-01-02T15:04:00+00:00")}
}

// startingOnFirstDay returns the shortest interval, from the given one on, with which an item that is due at this
// minute can start on 1 January 1970. Up to Ceph 20, the mgr drops the date of a start time, and counts from that day.
func startingOnFirstDay(every Interval, due time.Time) Interval {
	if every <= day {
		return every
	}
	minute := Interval(due.Unix() / 60)
	for longer := every; longer < 2*every; longer++ {
		start := minute % longer
		if start > 0 && start < day && ParseInterval(longer.String()) != 0 {
			return longer
		}
	}
	return every
}

// MayBeFallback returns whether FallbackItem can have made the item.
func (i ScheduleItem) MayBeFallback() bool {
	return i.StartTime != "" && !strings.Contains(i.StartTime, "00:00:00")
}

// ScheduleFor returns the schedule that applies to an image in the default RADOS namespace, or the zero Schedule if
// there is none. Ceph only uses the most specific schedule.
func ScheduleFor(schedules []Schedule, pool, image string) Schedule {
	for _, level := range [][3]string{
		{pool, "", image}, {pool, "", "-"}, {pool, "-", "-"}, {"-", "-", "-"},
	} {
		for _, s := range schedules {
			if [3]string{s.Pool, s.Namespace, s.Image} == level && len(s.Items) > 0 {
				return s
			}
		}
	}
	return Schedule{}
}

// Interval returns the shortest interval among the items, or zero if there is none. Several items together can take
// snapshots more often than that.
func (s Schedule) Interval() (found Interval) {
	for _, item := range s.Items {
		found = Shortest(found, item.Every())
	}
	return found
}

// IsFallback returns whether the volume agent's snapshots take the place of the schedule's.
func (s Schedule) IsFallback() bool { return s.SetsEvery != 0 }

// Chosen is like Interval, but returns zero for a fallback, whose interval nobody has asked for.
func (s Schedule) Chosen() Interval {
	if s.IsFallback() {
		return 0
	}
	return s.Interval()
}

// Schedule does what `rbd mirror snapshot schedule ACTION` does for one image. The action is add or remove, and
// startTime can be empty.
func (p Pool) Schedule(ctx context.Context, action, image, interval, startTime string) error {
	return p.do(ctx, "schedule", action, image, interval, startTime)
}

// AwaitSchedule waits for a scheduled snapshot of the image that is in progress or due within 10 seconds. It stops
// waiting, without an error, 30 seconds after the snapshot was due.
func (p Pool) AwaitSchedule(ctx context.Context, image string) error {
	return p.do(ctx, "await_schedule", image)
}

// Schedules returns the mirror snapshot schedules of the whole Ceph cluster. It needs a working mgr.
func (p Pool) Schedules(ctx context.Context) ([]Schedule, error) {
	return query[[]Schedule](ctx, p, "mirror", "snapshot", "schedule", "ls", "--recursive")
}
