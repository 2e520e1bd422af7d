// Package points keeps recovery points, which are earlier states of a volume in its standby cluster. Mirroring copies
// a mistake as faithfully as any other write, and a point is the way back.
//
// A point is a clone of one of the copy's mirror snapshots, so it only takes the space of the data that has changed
// since. The volume agent takes and expires points through a Keeper. Choosing a point belongs in package state, and
// using it in packages failover and rehearse.
package points

import (
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Page is the address of the documentation of recovery points.
const Page = advice.Docs + "use/recovery-points.md"

// nameInfix and a time follow the name of the volume's image in the name of each point.
const nameInfix = "-point-"

// ImageName returns the name for the point of a volume that is taken at a time.
func ImageName(volume string, taken time.Time) string {
	return volume + nameInfix + taken.UTC().Format("20060102-150405.000")
}

// List is a list of points, from the oldest to the newest.
type List []records.Point

// Finished returns the points whose data can be used.
func (l List) Finished() List { return volume.Filter(l, records.Point.IsFinished) }

// Summaries describes the finished points.
func (l List) Summaries() []records.PointSummary {
	var summaries []records.PointSummary
	for _, p := range l.Finished() {
		summaries = append(summaries, p.PointSummary)
	}
	return summaries
}

// AsOf returns the newest finished point at or before a time, from the list of one volume. It passes over a state that
// a failover to that same time has discarded, so repeating a command gives the same result. If there is no such point,
// it returns a refusal that lists the times. cluster is the name of the cluster that has the list.
func (l List) AsOf(at time.Time, cluster string) (records.Point, error) {
	var times []string
	for _, p := range slices.Backward(l.Finished()) {
		if !p.Time.After(at) && !p.DiscardedFor.Equal(at) {
			return p, nil
		}
		times = append(times, p.String())
	}
	if len(times) == 0 {
		return records.Point{}, obstacle.Refuse("it has no recovery points in %s. The volume agent takes them while "+
			"that cluster is the standby, unless the annotation %s of the namespace there is 0 or hold (%s)", cluster,
			v1alpha1.RecoveryPointsAnnotation, Page)
	}
	slices.Reverse(times)
	return records.Point{}, obstacle.Refuse("it has no recovery point at or before %s. %s has points for these times: "+
		"%s",
		at.UTC().Format(time.RFC3339), cluster, strings.Join(times, ", "))
}

// AdviseOnOthers follows the refusals of the volumes without a point for a time. It has the command for the other
// volumes of their namespace. words are the name of that command, its contexts and its flags.
func AdviseOnOthers(others pvc.Selection, words ...string) error {
	return advice.Error{
		Err:     obstacle.Refuse("to select only the volumes of namespace %s that have a point, run", others.Namespace),
		Command: advice.Volume(slices.Concat(words, others.Arguments())...),
	}
}
