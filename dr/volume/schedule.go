package volume

import (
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
