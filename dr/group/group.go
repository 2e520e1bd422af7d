// Package group has the rules of consistency groups. A group is the protected volumes of one namespace, and a set is
// their data at one instant. Nothing in this package sends a request.
//
// In each interval, the agent of the primary cluster takes a labeled mirror snapshot of every member while none of them
// can be written. These sets take the place of the scheduled snapshots, and the next one waits until all members have
// received the last (taking.go). The copies in the standby cluster therefore always have a set in common (parts.go),
// and package points keeps some of those as recovery points. Each set records its members and its place in the order,
// so a volume that can't be in a set doesn't take it from the others (sets.go).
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

// IsGroup returns whether a namespace with this number of protected volumes is a group. One volume has nothing to fit
// together with.
func (a Annotations) IsGroup(members int) bool { return members > 1 && !slices.Contains(a, off) }

// MaxSize is the number of volumes above which a group needs an admin's consent, because a set might then make the
// application wait for more than five seconds. It is the largest size for which make bench-groups has ruled that out.
const MaxSize = 160

// maxConsentedSize is the number of members whose Roster still fits into a label.
const maxConsentedSize = 2000

// OptOut ends a message about a namespace that can't get sets.
const OptOut = "If its volumes needn't fit together after a disaster, annotate the namespace with " +
	v1alpha1.ConsistencyGroupAnnotation + "=false"

// CheckSize refuses a group that is too large, unless an admin has asked for it.
func (a Annotations) CheckSize(members int) error {
	if members > maxConsentedSize {
		return obstacle.Refuse("the namespace has %d protected volumes, and a set can have at most %d. %s", members,
			maxConsentedSize, OptOut)
	}
	if members <= MaxSize || slices.Contains(a, on) {
		return nil
	}
	return obstacle.Refuse("the namespace has %d protected volumes, and a set of more than %d may make their writes "+
		"wait for over five seconds. To accept that, annotate the namespace with %s=true. %s", members, MaxSize,
		v1alpha1.ConsistencyGroupAnnotation, OptOut)
}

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

// Interval returns the time between two sets, which is the shortest interval of the members.
func Interval(members []*volume.Side) (shortest rbd.Interval) {
	for _, s := range members {
		shortest = rbd.Shortest(shortest, s.Interval())
	}
	return shortest
}

// MaxAge returns how much older than the present, or than the newest copies, a set may be.
func MaxAge(interval time.Duration) time.Duration { return 3 * interval }
