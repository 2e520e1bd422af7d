package status

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
)

// Group is the state of a volume's consistency group.
type Group struct {
	// NewestSet is the time of the newest complete set, and AgeSeconds is its age when it was read, which is the RPO of
	// the group. Both are empty if there is no such set.
	NewestSet  time.Time `json:"newestSet,omitzero"`
	AgeSeconds *int64    `json:"ageSeconds,omitempty"`
	// IsLeftOut is true if the volume has no part of that set.
	IsLeftOut bool `json:"leftOut,omitempty"`
}

func groupWithSet(newest, now time.Time) *Group {
	if newest.IsZero() {
		return &Group{}
	}
	return &Group{NewestSet: newest, AgeSeconds: new(int64(max(0, now.Sub(newest)).Seconds()))}
}

// Describe returns a note about the group of this namespace.
func (g Group) Describe(namespace string) string {
	if g.AgeSeconds == nil {
		return fmt.Sprintf("The consistency group %s has no complete set.", namespace)
	}
	return fmt.Sprintf("The consistency group %s has an RPO of %s: its newest set is from %s.", namespace,
		duration.HumanDuration(time.Duration(*g.AgeSeconds)*time.Second), rbd.DataTime{Time: g.NewestSet})
}

// checkGroup checks that a consistency group gets its sets. It goes by the records of the agents, one of
// which takes the sets, and the other one of which sees for how long they have been missing.
func checkGroup(v *verdict) {
	if v.Released != nil {
		return
	}
	for _, d := range v.seen.Directions() {
		v.add(group.CheckAnnotation(d.Here.GroupAnnotation(), v.Namespace, d.Here.Cluster.Name))
	}
	if !v.seen.GroupAnnotations().IsGroup(v.seen.Members) {
		return
	}
	v.Group = &Group{}
	for _, d := range v.seen.Directions() {
		if d.Here.HasCopy() && d.Here.IsRead && (d.There.Image.IsPrimary() || !d.There.IsRead) {
			v.aboutTransfers(func() { checkSets(v, d.There, d.Here) })
		}
	}
}

func checkSets(v *verdict, primary, standby *observe.Site) {
	sent, kept := primary.Agent.Record.Group, standby.Agent.Record.Group
	v.Group = groupWithSet(kept.NewestSet, v.now)
	_, interval := intervalsOf(v)
	// A group that is new, or has changed its direction or its members, gets the same time for its first set.
	isRecent := func(at time.Time) bool { return v.now.Sub(at) <= group.MaxAge(interval.Duration()) }
	isStarting := isRecent(kept.Since) || kept.Since.IsZero()
	isMissing := func(s *observe.Site) bool { return s.IsRead && s.Agent.IsSilent }
	switch {
	case isMissing(primary) || isMissing(standby):
		// checkAgents reports that.
	case sent.Refusal != "" && !primary.Agent.IsSilent:
		v.addProblem("it gets no set of its consistency group in %s: %s", primary.Cluster.Name,
			records.QuoteAgent(sent.Refusal))
	case isRecent(kept.NewestSet):
	case isStarting:
		v.addWarning("it is waiting for a complete set of its consistency group. Until then, a forced failover " +
			"only offers data that may not fit together, or an older recovery point")
	default:
		v.addProblem("it has had no complete set of its consistency group for more than three intervals. %s",
			explainMissingSets(primary, standby))
	}
}

func explainMissingSets(primary, standby *observe.Site) string {
	for _, s := range []*observe.Site{standby, primary} {
		if why := s.Agent.Record.Group.Skipped; why != "" {
			return fmt.Sprintf(`The volume agent in %s reports: "%s"`, s.Cluster.Name, records.QuoteAgent(why))
		}
	}
	return "Check that the volume agents run, and that the copies of all its volumes keep up (" + group.Page + ")"
}
