package group

import (
	"maps"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file puts the parts that a cluster has together to sets, and says who belongs to each.

// Holdings has the parts of sets that one cluster has of each volume of a namespace, in its copy or as points. A volume
// without any part has an entry too, unless it can't be in a set, which is how it stops counting against one.
type Holdings map[volume.Location][]Part

// Set is what a cluster has of a set.
type Set struct {
	// ID identifies the set within its namespace, and later sets have greater IDs. Time is the time of its data.
	ID, Time time.Time
	// Parts has the first usable part of each volume that has one. That can include a volume which was still joining.
	Parts map[volume.Location]Part
	// IsWhole is true if none of its members lacks its part.
	IsWhole bool

	rosters []Roster
	// size is the number of points that it was kept with, and holders has the volumes with a part, usable or not.
	size    int
	holders map[volume.Location]bool
	// isUnfinished is true if the agent is still cloning its parts.
	isUnfinished bool
}

// Exists returns false for the zero Set.
func (s Set) Exists() bool { return !s.ID.IsZero() }

// Has returns whether a volume has its part of the set.
func (s Set) Has(l volume.Location) bool {
	_, has := s.Parts[l]
	return has
}

// Latest returns the earliest value of --as-of that chooses the set for all of its volumes.
func (s Set) Latest() time.Time {
	latest := s.Time
	for _, p := range s.Parts {
		latest = slices.MaxFunc([]time.Time{latest, p.Time}, time.Time.Compare)
	}
	return latest
}

// Sets returns all sets of which there is a part, in the order in which they were taken.
func (h Holdings) Sets() []Set {
	byID := map[int64]*Set{}
	first := map[volume.Location]time.Time{}
	for location, parts := range h {
		for _, p := range parts {
			if earliest, isKnown := first[location]; !isKnown || p.Set.Before(earliest) {
				first[location] = p.Set
			}
			s := byID[p.Set.UnixNano()]
			if s == nil {
				s = &Set{
					ID: p.Set, Time: p.Time, Parts: map[volume.Location]Part{}, holders: map[volume.Location]bool{},
					isUnfinished: true,
				}
				byID[p.Set.UnixNano()] = s
			}
			s.add(location, p)
		}
	}
	var sets []Set
	for _, id := range slices.Sorted(maps.Keys(byID)) {
		s := byID[id]
		s.IsWhole = !s.isUnfinished || len(s.holders) >= s.size
		for location := range h {
			s.IsWhole = s.IsWhole && (s.Has(location) || !s.hasMember(location, first[location]))
		}
		sets = append(sets, *s)
	}
	return sets
}

func (s *Set) add(location volume.Location, p Part) {
	if !s.Has(location) && !p.IsUnusable {
		s.Parts[location] = p
	}
	if p.Members != "" && !slices.Contains(s.rosters, p.Members) {
		s.rosters = append(s.rosters, p.Members)
	}
	s.holders[location], s.size = true, max(s.size, p.Size)
	s.isUnfinished = s.isUnfinished && p.IsTemporary
	// The times only differ if the primary's clock is ahead.
	s.Time = slices.MinFunc([]time.Time{s.Time, p.Time}, time.Time.Compare)
}

// hasMember is the one place that says who belongs to a set. first is the ID of the volume's oldest part, or zero.
func (s *Set) hasMember(l volume.Location, first time.Time) bool {
	switch {
	case len(s.rosters) > 0:
		return slices.ContainsFunc(s.rosters, func(r Roster) bool { return r.has(l) })
	case s.size > 0 && len(s.holders) >= s.size:
		return s.holders[l]
	}
	// Formats 2 and 3 don't record the members, and a point that is gone leaves no name behind.
	return !first.IsZero() && !first.After(s.ID)
}

// NewestWhole returns the newest set of which all members have their parts, or the zero Set.
func (h Holdings) NewestWhole() Set {
	for _, s := range slices.Backward(h.Sets()) {
		if s.IsWhole && len(s.Parts) > 0 {
			return s
		}
	}
	return Set{}
}

// PartIn returns the part of a set that a recovery point holds. A superseded one is unusable.
func PartIn(p records.Point) Part {
	return Part{
		Set: p.Set, Time: p.Time, Size: p.SetSize, IsTemporary: p.IsTemporary, IsUnusable: p.IsSuperseded,
	}
}

// PartsIn returns the parts of sets among a volume's finished points.
func PartsIn(points []records.Point) []Part {
	var parts []Part
	for _, p := range points {
		if p.IsFinished() && !p.Set.IsZero() {
			parts = append(parts, PartIn(p))
		}
	}
	return parts
}
