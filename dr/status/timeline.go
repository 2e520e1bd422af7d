package status

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file turns the recovery points of single volumes into the times to which their namespace can go back.

// maxPointSpread is how far the points of different volumes can be apart, and still be listed as one time. It is below
// the shortest snapshot interval.
const maxPointSpread = 30 * time.Second

// Timeline has the times to which a namespace can go back with the points in one cluster, beginning with the oldest. If
// no cluster has any, only Namespace is set.
type Timeline struct {
	Namespace, Cluster string
	Times              []PointTime
}

// PointTime is a value for --as-of, and what the volumes get with it.
type PointTime struct {
	AsOf time.Time
	// Marks are those of the points, each with its PVCs unless all points have it.
	Marks []string
	// Older are the PVCs that lack this time and get an older point, and Lacking are those that have none that old.
	Older, Lacking []string
	// HeldBack are the PVCs that only get this time if they are selected without the others, because --as-of prefers an
	// older set. Released are the released volumes that have this time, which always have to be named.
	HeldBack, Released []string
}

// Remarks returns what the user should know about the time, or "".
func (t PointTime) Remarks() string {
	remarks := slices.Clone(t.Marks)
	add := func(format string, names []string) {
		if len(names) > 0 {
			remarks = append(remarks, fmt.Sprintf(format, listVolumes(names, false)))
		}
	}
	add("only an older point for %s", t.Older)
	add("no point for %s", t.Lacking)
	add("an older set is used unless you select only %s", t.HeldBack)
	add("released, so only by name: %s", t.Released)
	return strings.Join(remarks, "; ")
}

// Timelines returns one for each namespace with protected volumes, and each cluster that has points of it.
func (report *Report) Timelines() []Timeline {
	isProtected := func(v Status) bool {
		return len(v.RecoveryPoints) > 0 || v.State != Unprotected && v.State != NewClone
	}
	protected := volume.Filter(report.Volumes, isProtected)
	byNamespace := volume.GroupBy(protected, func(v Status) string { return v.Namespace })
	var all []Timeline
	for _, namespace := range slices.Sorted(maps.Keys(byNamespace)) {
		before := len(all)
		for _, site := range report.Sites {
			if times := timesOf(membersIn(site.Name, byNamespace[namespace])); len(times) > 0 {
				all = append(all, Timeline{Namespace: namespace, Cluster: site.Name, Times: times})
			}
		}
		if len(all) == before {
			all = append(all, Timeline{Namespace: namespace})
		}
	}
	return all
}

// member is a volume with its points in one cluster.
type member struct {
	label      string
	isReleased bool
	points     points.List
}

// key tells the members of a namespace apart.
func (m member) key() volume.Location { return volume.Location{ImageName: m.label} }

func membersIn(cluster string, volumes []Status) []member {
	byClaim := volume.GroupBy(volumes, claimKey)
	var members []member
	for _, v := range volumes {
		m := member{label: LabelOf(v, byClaim[claimKey(v)], v.Namespace), isReleased: v.Released != nil}
		for _, kept := range volume.Filter(v.RecoveryPoints, func(p Points) bool { return p.Cluster == cluster }) {
			for _, summary := range kept.List {
				// A report only has finished points.
				m.points = append(m.points, records.Point{PointSummary: summary, Kept: rbd.Kept{ID: summary.Image}})
			}
		}
		members = append(members, m)
	}
	return members
}

// moment has points of different members that belong together.
type moment struct {
	first records.Point
	// asOf is the earliest time that selects all of the points.
	asOf    time.Time
	holders map[string]bool
}

func (m *moment) takes(p records.Point, holder string) bool {
	isAlike := p.Set.Equal(m.first.Set) && p.DiscardedFor.Equal(m.first.DiscardedFor)
	isNear := !p.Set.IsZero() || p.Time.Sub(m.first.Time) <= maxPointSpread
	return isAlike && isNear && !m.holders[holder]
}

// findMoments returns them from the oldest to the newest.
func findMoments(members []member) []*moment {
	type held struct {
		records.Point
		holder string
	}
	var all []held
	for _, m := range members {
		for _, p := range m.points {
			all = append(all, held{p, m.label})
		}
	}
	slices.SortStableFunc(all, func(a, b held) int { return a.Time.Compare(b.Time) })
	var moments []*moment
	for _, p := range all {
		var found *moment
		for _, m := range slices.Backward(moments) {
			if m.takes(p.Point, p.holder) {
				found = m
				break
			}
		}
		if found == nil {
			found = &moment{first: p.Point, holders: map[string]bool{}}
			moments = append(moments, found)
		}
		found.holders[p.holder] = true
		if at := points.UndoTime(p.PointSummary); at.After(found.asOf) {
			found.asOf = at
		}
	}
	slices.SortStableFunc(moments, func(a, b *moment) int { return a.asOf.Compare(b.asOf) })
	return slices.CompactFunc(moments, func(a, b *moment) bool { return a.asOf.Equal(b.asOf) })
}

// timesOf chooses the points for each moment as --as-of does, so that the list can't promise anything else.
func timesOf(members []member) (times []PointTime) {
	together := group.Points{}
	for _, m := range members {
		if !m.isReleased {
			together[m.key()] = m.points
		}
	}
	for _, moment := range findMoments(members) {
		t, eligible := PointTime{AsOf: moment.asOf}, together.ForAsOf(moment.asOf)
		marked, holders := map[string][]string{}, 0
		for _, m := range members {
			own, err := m.points.AsOf(t.AsOf, "")
			hasTime := err == nil && !own.Time.Before(moment.first.Time)
			chosen, _ := points.List(eligible[m.key()]).AsOf(t.AsOf, "")
			switch {
			case m.isReleased && hasTime:
				t.Released = append(t.Released, m.label)
			case m.isReleased:
			case err != nil:
				t.Lacking = append(t.Lacking, m.label)
			case !hasTime:
				t.Older = append(t.Older, m.label)
			case chosen.Image != own.Image:
				t.HeldBack = append(t.HeldBack, m.label)
			}
			if hasTime {
				holders++
				for _, mark := range marksOf(own.PointSummary) {
					marked[mark] = append(marked[mark], m.label)
				}
			}
		}
		for _, mark := range slices.Sorted(maps.Keys(marked)) {
			if names := marked[mark]; len(names) < holders {
				mark += " (" + listVolumes(names, false) + ")"
			}
			t.Marks = append(t.Marks, mark)
		}
		times = append(times, t)
	}
	return times
}

// marksOf adds the marks that only matter while the user compares points.
func marksOf(p records.PointSummary) []string {
	marks := p.Marks()
	for mark, applies := range map[string]bool{
		"set": !p.Set.IsZero(), "damaged": p.IsDamaged, "expendable": p.IsExpendable,
		"the data is somewhat older": p.IsUpperBound,
	} {
		if applies {
			marks = append(marks, mark)
		}
	}
	return marks
}
