package volume

import (
	"context"
	"regexp"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// DefaultInterval is the time between two snapshots of an image that no schedule covers, as rbd writes it.
const DefaultInterval = "5m"

// IsInterval returns whether rbd accepts the text as the interval of a schedule.
func IsInterval(text string) bool { return intervalPattern.MatchString(text) }

var intervalPattern = regexp.MustCompile(`^[1-9][0-9]{0,4}[mhd]$`)

// schedule has the intervals of the cluster, a pool, a RADOS namespace or an image. The value - stands for all.
type schedule struct {
	Pool      string `json:"pool"`
	Namespace string `json:"namespace"`
	Image     string `json:"image"`
	Items     []any  `json:"items"`
}

func (s schedule) covers(l location) bool {
	matches := func(level, name string) bool { return level == "-" || level == name }
	return len(s.Items) > 0 && matches(s.Pool, l.pool) && matches(s.Namespace, "") && matches(s.Image, l.imageName)
}

func (c *replica) isScheduled(ctx context.Context) (bool, error) {
	var schedules []schedule
	err := c.query(ctx, &schedules, "mirror", "snapshot", "schedule", "ls", "--recursive")
	return slices.ContainsFunc(schedules, func(s schedule) bool { return s.covers(c.location) }), err
}

// interval returns the interval that protect has stored.
func (c *replica) interval() string {
	if stored := c.pv.Annotations[v1alpha1.SnapshotIntervalAnnotation]; IsInterval(stored) {
		return stored
	}
	return DefaultInterval
}

// ensureSchedule adds a schedule for a primary image, unless one covers it. Ceph does not mirror schedules, so each
// promotion needs this too.
func (r Run) ensureSchedule(ctx context.Context, c *replica) error {
	isScheduled, err := c.isScheduled(ctx)
	if err != nil {
		return err
	}
	if isScheduled {
		return nil
	}
	return r.change(c, "schedule a snapshot every "+c.interval(),
		c.command(ctx, "mirror", "snapshot", "schedule", "add", "--pool="+c.pool, "--image="+c.imageName, c.interval()))
}
