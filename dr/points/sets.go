package points

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the rules for the points of a consistency group, as pure functions. When the group needs a point, each
// member gets its part of one set as a temporary point. Those become regular once all members have theirs, so a set of
// which only some parts could be cloned never counts.

// membersOf returns the volumes of one namespace that are in its group.
func membersOf(subjects []*subject) []*subject {
	return volume.Filter(subjects, func(s *subject) bool { return s.IsInGroup })
}

// chooseSet returns the missing parts of the newest whole set that can be cloned, if one of its volumes needs a point.
// A volume that can't get points at all doesn't count.
func chooseSet(members []*subject, now time.Time) []choice {
	able := volume.Filter(members, func(s *subject) bool { return s.canTake() && !IsUnable(s.memory.err) })
	held := group.Holdings{}
	for _, s := range able {
		parts := slices.Clone(s.Parts)
		for i := range parts {
			parts[i].IsUnusable = !s.canClone(parts[i])
		}
		held[s.To.Location] = parts
	}
	set := held.NewestWhole()
	holders := volume.Filter(able, func(s *subject) bool { return set.Has(s.To.Location) })
	isBlocked := func(s *subject) bool { return now.Before(s.memory.retry) || s.hasGivenUpOnSet() }
	needsPoint := func(s *subject) bool { return s.policy.needsPoint(s.points.lastRegular(), set.Time) }
	if slices.ContainsFunc(holders, isBlocked) || !slices.ContainsFunc(holders, needsPoint) {
		return nil
	}
	var missing []choice
	for _, s := range holders {
		isTaken := func(p records.Point) bool { return p.IsFinished() && p.Set.Equal(set.ID) }
		if !slices.ContainsFunc(s.points, isTaken) {
			missing = append(missing, choice{
				subject: s, snapshot: set.Parts[s.To.Location].Snapshot, time: set.Time,
				set: set.ID, setSize: len(holders),
			})
		}
	}
	return missing
}

// canClone returns false for the head of the copy, which rbd-mirror can write at any time. It also does so for data
// from before a repair, whose point would pass for a verified one.
func (s *subject) canClone(part group.Part) bool {
	isFromBeforeRepair := s.IsVerified && !part.Time.After(s.memory.lastUnverified)
	return part.Snapshot != rbd.Head && !isFromBeforeRepair
}

// setPatience is how long a member waits for a set. The other cluster chooses the interval, so it can't depend on that
// alone.
func (s *subject) setPatience() time.Duration { return min(s.policy.apart(), group.MaxAge(s.Interval)) }

// awaitsSet returns whether a set is still expected instead of an ordinary point with the data of this time. Sets that
// arrive but can never be cloned only delay a point.
func (s *subject) awaitsSet(data, now time.Time) bool {
	isRecent := data.Sub(s.memory.lastSet) < s.setPatience()
	return s.IsInGroup && isRecent && now.Sub(s.memory.ready) < s.setPatience()
}

// hasGivenUpOnSet returns whether a member has already tried a set after its patience had run out. It then takes an
// ordinary point.
func (s *subject) hasGivenUpOnSet() bool {
	_, isDue := s.dueCandidate()
	return isDue && !s.memory.ready.IsZero() && s.memory.triedSet.Sub(s.memory.ready) >= s.setPatience()
}

// noteKeptSet gives the members of a group their keptSet.
func noteKeptSet(members []*subject) {
	kept := group.Holdings{}
	for _, s := range members {
		kept[s.To.Location] = group.PartsIn(s.points)
	}
	newest := kept.NewestWhole()
	for _, s := range members {
		if s.keptSet = (group.Set{}); newest.Has(s.To.Location) {
			s.keptSet = newest
		}
	}
}

// noteLastSet tells the members of a group that sets are arriving. One that is joining should wait for its first.
func noteLastSet(members []*subject) {
	var newest time.Time
	for _, s := range members {
		newest = later(newest, s.newestSet())
	}
	for _, s := range volume.Filter(members, (*subject).canTake) {
		s.memory.lastSet = later(s.memory.lastSet, newest)
	}
}

// hasLostKeptSet returns whether its part of keptSet has been deleted or superseded since that was noted.
func (s *subject) hasLostKeptSet() bool {
	isPart := func(p records.Point) bool { return p.Set.Equal(s.keptSet.ID) && !p.IsSuperseded }
	return s.keptSet.Exists() && !slices.ContainsFunc(s.points, isPart)
}

// newestSet returns the time of the newest set that is whole and has the volume, in the copies or as
// points, or zero.
func (s *subject) newestSet() time.Time { return later(s.NewestSet, s.keptSet.Time) }

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// partsToKeep returns the temporary parts of the newest whole set as regular points. It leaves out a set of format 2,
// which wasn't taken because the policy needed it.
func partsToKeep(members []*subject) []target {
	var parts []target
	for _, s := range volume.Filter(members, (*subject).canTake) {
		for _, p := range s.points.Finished() {
			if p.IsTemporary && p.RequestedBy != "" && p.Set.Equal(s.keptSet.ID) {
				p.IsTemporary = false
				parts = append(parts, target{s, p})
			}
		}
	}
	return parts
}

// supersededParts returns the parts of sets that have to be marked, because something other than our commands has
// promoted their volume.
func (s *subject) supersededParts() []target {
	var parts []target
	for _, p := range s.points {
		if s.IsMirroredBack && isRegular(p) && !p.Set.IsZero() && !p.IsSuperseded {
			p.IsSuperseded = true
			parts = append(parts, target{s, p})
		}
	}
	return parts
}

// isTemporaryOver returns whether a temporary point is no longer needed. After a failover, it stays until the volume is
// mirrored back, because the user can still choose its set with --as-of.
func (s *subject) isTemporaryOver(p records.Point) bool {
	mayDelete := s.IsFollowing || s.policy.Mode == None
	switch {
	case s.IsMirroredBack:
		return true
	case !s.IsInGroup:
		return mayDelete
	case p.RequestedBy == "":
		// A set of format 2 is all that a failover has until the copies hold a newer one.
		return mayDelete && s.newestSet().After(p.Time)
	}
	return s.policy.Mode == None || mayDelete && !p.Set.Equal(s.keptSet.ID)
}
