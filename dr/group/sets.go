package group

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Points has the finished recovery points of each member of a group in one cluster, from the oldest to the newest.
// Every member has an entry, even if it has no points.
type Points map[volume.Location][]records.Point

// Set is a set that a cluster has kept.
type Set struct {
	// ID is the field Set of its points, and Time is the time of their data.
	ID, Time time.Time
	Points   map[volume.Location]records.Point
}

// Exists returns false for the zero Set.
func (s Set) Exists() bool { return !s.ID.IsZero() }

// Latest returns the earliest value of --as-of that chooses the set.
func (s Set) Latest() time.Time {
	latest := s.Time
	for _, p := range s.Points {
		latest = slices.MaxFunc([]time.Time{latest, p.Time}, time.Time.Compare)
	}
	return latest
}

// WholeSets returns the sets that have all the volumes which were members at their time, from the oldest to the newest.
// A volume that has left the group no longer counts.
func (all Points) WholeSets() []Set {
	byID := map[int64]*Set{}
	// joined has the first time at which each member is known to have been in the group.
	joined := map[volume.Location]time.Time{}
	for member, points := range all {
		for _, p := range points {
			if _, isKnown := joined[member]; !isKnown && (p.IsWithoutSet || !p.Set.IsZero()) {
				joined[member] = cmp.Or(p.Set, p.Time)
			}
			if p.Set.IsZero() {
				continue
			}
			s := byID[p.Set.Unix()]
			if s == nil {
				s = &Set{ID: p.Set, Time: p.Time, Points: map[volume.Location]records.Point{}}
				byID[p.Set.Unix()] = s
			}
			s.Points[member] = p
			// The times only differ if the primary's clock is ahead.
			s.Time = slices.MinFunc([]time.Time{s.Time, p.Time}, time.Time.Compare)
		}
	}
	var whole []Set
	for _, s := range byID {
		expected := 0
		for _, first := range joined {
			if !first.After(s.ID) {
				expected++
			}
		}
		if len(s.Points) == expected {
			whole = append(whole, *s)
		}
	}
	slices.SortFunc(whole, func(a, b Set) int { return a.Time.Compare(b.Time) })
	return whole
}

// NewestComplete returns the newest set that has all present members and isn't superseded, or the zero Set.
func (all Points) NewestComplete() Set {
	for _, s := range slices.Backward(all.WholeSets()) {
		isSuperseded := slices.ContainsFunc(slices.Collect(maps.Values(s.Points)),
			func(p records.Point) bool { return p.IsSuperseded })
		if len(s.Points) == len(all) && !isSuperseded {
			return s
		}
	}
	return Set{}
}

// ForAsOf returns the points among which --as-of may choose for a member. It leaves out the parts of sets that aren't
// whole. It also leaves out the ordinary points after the newest set, unless every member of that set has one.
func (all Points) ForAsOf(member volume.Location, at time.Time) []records.Point {
	sets := volume.Filter(all.WholeSets(), func(s Set) bool { return !s.Latest().After(at) })
	var newest Set
	if len(sets) > 0 {
		newest = sets[len(sets)-1]
	}
	isInsteadOfSet := func(p records.Point) bool {
		return p.Set.IsZero() && p.DiscardedFor.IsZero() && p.Time.After(newest.Time) && !p.Time.After(at)
	}
	haveAllMovedOn := true
	for other := range newest.Points {
		haveAllMovedOn = haveAllMovedOn && slices.ContainsFunc(all[other], isInsteadOfSet)
	}
	_, isInNewest := newest.Points[member]
	return volume.Filter(all[member], func(p records.Point) bool {
		if p.Set.IsZero() || p.Time.After(at) {
			return haveAllMovedOn || !isInNewest || !isInsteadOfSet(p)
		}
		return slices.ContainsFunc(sets, func(s Set) bool { return s.ID.Equal(p.Set) })
	})
}
