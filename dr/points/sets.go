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

// membersOf returns the members of the group among the volumes of one namespace.
func membersOf(subjects []*subject) []*subject {
	return volume.Filter(subjects, func(s *subject) bool { return s.Members != nil })
}

// chooseSet returns the missing parts of the newest set that can be cloned for all members, if any of them needs a
// point.
func chooseSet(members []*subject, now time.Time) []choice {
	isBlocked := func(s *subject) bool { return !s.canTake() || now.Before(s.memory.retry) || s.hasGivenUpOnSet() }
	if len(members) == 0 || len(members) < len(members[0].Members) || slices.ContainsFunc(members, isBlocked) {
		return nil
	}
	available := make([][]time.Time, len(members))
	for i, s := range members {
		for _, part := range volume.Filter(s.Parts, s.canClone) {
			available[i] = append(available[i], part.Set)
		}
	}
	set := group.NewestCommon(available)
	if set.IsZero() {
		return nil
	}
	var missing []choice
	isNeeded := false
	for _, s := range members {
		isPart := func(part group.Part) bool { return part.Set.Equal(set) && s.canClone(part) }
		part := s.Parts[slices.IndexFunc(s.Parts, isPart)]
		// A member that Ceph can't clone always needs a point, and the others would clone their parts in vain.
		isNeeded = isNeeded || !IsUnable(s.memory.err) && s.policy.needsPoint(s.points.lastRegular(), part.Time)
		isTaken := func(p records.Point) bool { return p.IsFinished() && p.Set.Equal(set) }
		if !slices.ContainsFunc(s.points, isTaken) {
			missing = append(missing, choice{subject: s, snapshot: part.Snapshot, time: part.Time, set: set})
		}
	}
	if !isNeeded {
		return nil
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
	return s.Members != nil && isRecent && now.Sub(s.memory.ready) < s.setPatience()
}

// hasGivenUpOnSet returns whether a member has already tried a set after its patience had run out. It then takes an
// ordinary point.
func (s *subject) hasGivenUpOnSet() bool {
	_, isDue := s.dueCandidate()
	return isDue && !s.memory.ready.IsZero() && s.memory.triedSet.Sub(s.memory.ready) >= s.setPatience()
}

// noteKeptSet gives the members of a group their keptSet.
func noteKeptSet(members []*subject) {
	if len(members) == 0 {
		return
	}
	kept := group.Points{}
	for _, location := range members[0].Members {
		kept[location] = nil
	}
	for _, s := range members {
		kept[s.To.Location] = s.points.Finished()
	}
	newest := kept.NewestComplete()
	for _, s := range members {
		s.keptSet = newest
	}
}

// hasLostKeptSet returns whether its part of keptSet has been deleted or superseded since that was noted.
func (s *subject) hasLostKeptSet() bool {
	isPart := func(p records.Point) bool { return p.Set.Equal(s.keptSet.ID) && !p.IsSuperseded }
	return s.keptSet.Exists() && !slices.ContainsFunc(s.points, isPart)
}

// newestSet returns the time of the newest set that the copies or the points of all members have, or zero.
func (s *subject) newestSet() time.Time { return later(s.NewestSet, s.keptSet.Time) }

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// partsToKeep returns the temporary parts of the newest complete set as regular points. It leaves out a set of format
// 2, which wasn't taken because the policy needed it.
func partsToKeep(members []*subject) []target {
	var parts []target
	for _, s := range members {
		if p := s.keptSet.Points[s.To.Location]; p.IsTemporary && p.RequestedBy != "" && s.canTake() {
			p.IsTemporary = false
			parts = append(parts, target{s, p})
		}
	}
	return parts
}

// supersededParts returns the parts of sets that have to be marked, because their volume has failed over.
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
	case s.Members == nil:
		return mayDelete
	case p.RequestedBy == "":
		// A set of format 2 is all that a failover has until the copies hold a newer one.
		return mayDelete && s.newestSet().After(p.Time)
	}
	return s.policy.Mode == None || mayDelete && !p.Set.Equal(s.keptSet.ID)
}
