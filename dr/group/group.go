// Package group has the rules of consistency groups. A group is the protected volumes of one namespace, and a set is
// their data at one instant. Nothing in this package sends a request.
//
// Shortly before each scheduled snapshot, the agent of the primary cluster takes a mirror snapshot of every member
// while none of them can be written, and publishes their IDs. In the standby cluster, the copy of the scheduled
// snapshot then holds that data, because snapshots lag by one transfer. Package points keeps it as one recovery point
// for each member, and a forced failover goes back to those points.
package group

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Page is the address of the documentation of consistency groups.
const Page = advice.Docs + "use/consistency-groups.md"

// The values of ConsistencyGroupAnnotation.
const (
	on  = "true"
	off = "false"
)

// Annotations are the values that ConsistencyGroupAnnotation has on a namespace in the two clusters. Both count, so
// that a group goes on after a failover.
type Annotations []string

// IsOn returns whether the namespace is a group.
func (a Annotations) IsOn() bool { return slices.Contains(a, on) && !a.IsOff() }

// IsOff returns whether an admin has decided that the namespace needs no group.
func (a Annotations) IsOff() bool { return slices.Contains(a, off) }

// CheckAnnotation refuses a value that is neither empty nor valid.
func CheckAnnotation(value, namespace, cluster string) error {
	if value == "" || value == on || value == off {
		return nil
	}
	return obstacle.Refuse(`the annotation %s of namespace %s in %s is "%s". Set it to true or false`,
		v1alpha1.ConsistencyGroupAnnotation, namespace, cluster, reason.Foreign(reason.Shorten(value, 40)))
}

// Members returns the protected volumes of a namespace that aren't marked as released, without their images. A standby
// cluster only has the PersistentVolume once the first copy is complete, so that is when a volume joins its group
// there. The caller must not modify the result.
func Members(cluster *volume.Inventory, namespace string) []*volume.Side {
	all, _ := pvc.Once(cluster.Inventory, "members of groups", func() (map[string][]*volume.Side, error) {
		byNamespace := map[string][]*volume.Side{}
		for _, s := range cluster.MarkedSides() {
			if !s.IsMarkedReleased() {
				byNamespace[s.Claim.Namespace] = append(byNamespace[s.Claim.Namespace], s)
			}
		}
		return byNamespace, nil
	})
	return all[namespace]
}

// CheckMembers refuses primary volumes of which no set can be taken.
func CheckMembers(members []*volume.Side) error {
	for _, s := range members {
		if !s.Image.HasLock() {
			return obstacle.Refuse("the image of PVC %s lacks the feature %s: run volume protect", s.Claim.Name,
				rbd.LockFeature)
		}
		if first := members[0]; s.Interval() != first.Interval() {
			return obstacle.Refuse("PVC %s has a snapshot interval of %s, but PVC %s has %s. Give them the same "+
				"annotation %s", first.Claim.Name, first.Interval(), s.Claim.Name, s.Interval(),
				v1alpha1.SnapshotIntervalAnnotation)
		}
	}
	return nil
}

// MaxAge returns how much older than the present, or than the newest copies, a set may be.
func MaxAge(interval time.Duration) time.Duration { return 3 * interval }

// Due returns the time of the scheduled snapshot before which a set should be taken now, and false if none should.
//
// The set has to be finished 10 seconds before that snapshot, because the script then leaves the images to the mgr.
// Taking it much earlier would cost data in a disaster, and leave the standby less time to keep the set before it.
func Due(interval rbd.Interval, now time.Time) (time.Time, bool) {
	const earliest, latest = 30 * time.Second, 10 * time.Second
	// Schedules begin at rbd.CommonStartTime, which is the Unix epoch.
	period := int64(interval.Duration().Seconds())
	next := time.Unix((now.Unix()/period+1)*period, 0)
	left := next.Sub(now)
	return next, latest < left && left <= min(earliest, interval.Duration()/3)
}
