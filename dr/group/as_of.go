package group

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Points has the finished recovery points of some volumes of a namespace, each from the oldest to the newest.
type Points map[volume.Location][]records.Point

// ForAsOf returns the points among which --as-of may choose for each of the volumes, which takes the newest one at or
// before the time. That leads to the newest set which they have in common. If all of them have newer points, because at
// least one has stopped getting sets, each gets its own newest point instead. Any point can be chosen by selecting only
// its volume.
//
// A volume without a point that is old enough is refused anyway, and doesn't count.
func (selected Points) ForAsOf(at time.Time) Points {
	isCandidate := func(p records.Point) bool { return p.DiscardedFor.IsZero() && !p.Time.After(at) }
	held := Holdings{}
	for location, points := range selected {
		if candidates := volume.Filter(points, isCandidate); len(candidates) > 0 {
			held[location] = PartsIn(candidates)
		}
	}
	// The user asks for a time, so a clock that has been set back mustn't hide a set behind a later one.
	var common Set
	for _, s := range held.Sets() {
		if len(s.holders) == len(held) && !s.Time.Before(common.Time) {
			common = s
		}
	}
	if !common.Exists() {
		return selected
	}
	eligible, haveAllMovedOn, hasOrdinary := Points{}, true, false
	for location, points := range selected {
		part := slices.IndexFunc(points, func(p records.Point) bool { return p.Set.Equal(common.ID) && isCandidate(p) })
		if eligible[location] = points; part < 0 {
			continue
		}
		later := points[part+1:]
		haveAllMovedOn = haveAllMovedOn && slices.ContainsFunc(later, isCandidate)
		hasOrdinary = hasOrdinary ||
			slices.ContainsFunc(later, func(p records.Point) bool { return p.Set.IsZero() && isCandidate(p) })
		eligible[location] = slices.Concat(points[:part+1],
			volume.Filter(later, func(p records.Point) bool { return !isCandidate(p) }))
	}
	if haveAllMovedOn && hasOrdinary {
		return selected
	}
	return eligible
}
