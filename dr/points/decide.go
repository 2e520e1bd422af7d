package points

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the rules for taking points, as pure functions.

// baseline is a state of a copy that the agent has seen. Only snapshots from after it can become points, because the
// agent knows what came before them.
type baseline struct {
	imageID string
	// newest is the copy's newest snapshot, which can be incomplete.
	newest rbd.Snapshot
	// wasVerified is as in Volume.IsVerified.
	wasVerified bool
}

// appliesTo returns false if the copy has been replaced, or has been verified since. A later snapshot can still have
// the data from before a repair.
func (b baseline) appliesTo(v Volume) bool {
	hasBeenVerified := v.IsVerified && !b.wasVerified
	return b.imageID == v.To.Image.ID && !hasBeenVerified
}

// candidate is a snapshot of a copy that can become a point.
type candidate struct {
	snapshot uint64
	// time is when the original had the snapshot's data.
	time time.Time
}

// findCandidate returns the copy's newest complete snapshot, if it is certain which data that snapshot holds.
//
// rbd-mirror creates a snapshot before it writes the data of the transfer, so the snapshot has the data of the transfer
// before. The original's snapshot of that earlier transfer has its time.
func findCandidate(original, copied rbd.Image, since baseline) (candidate, bool) {
	s, exists := copied.NewestComplete()
	at := slices.IndexFunc(original.Snapshots, func(o rbd.Snapshot) bool { return o.ID == s.Namespace.PrimaryID })
	if !exists || !s.IsCompleteCopy() || s.ID <= since.newest.ID || at < 1 {
		return candidate{}, false
	}
	previous := original.Snapshots[at-1]
	wasReceived := previous.IsOwn() && !previous.IsDemotion() && previous.ID >= since.newest.Namespace.PrimaryID
	// The snapshot has the size of its own transfer.
	isCutShort := s.Size < previous.Size
	if !wasReceived || isCutShort || hasUserSnapshotBetween(original, copied, previous, s) {
		return candidate{}, false
	}
	// A clock that is ahead in the other cluster must neither expire points early nor keep later ones from being taken.
	times := []time.Time{rbd.ParseTime(previous.Timestamp), rbd.ParseTime(s.Timestamp)}
	return candidate{snapshot: s.ID, time: slices.MinFunc(times, time.Time.Compare)}, true
}

// hasUserSnapshotBetween returns whether the copy's snapshot s can hold the data of a user snapshot, instead of that of
// the original's snapshot previous.
func hasUserSnapshotBetween(original, copied rbd.Image, previous, s rbd.Snapshot) bool {
	isBetween := func(user rbd.UserSnapshot) bool { return previous.ID < user.ID && user.ID < s.Namespace.PrimaryID }
	wasRemoved := func(user rbd.UserSnapshot) bool {
		hasName := func(other rbd.UserSnapshot) bool { return other.Name == user.Name }
		return user.ID < s.ID && !slices.ContainsFunc(original.UserSnapshots, hasName)
	}
	return slices.ContainsFunc(original.UserSnapshots, isBetween) ||
		slices.ContainsFunc(copied.UserSnapshots, wasRemoved)
}

// needsPoint returns whether a volume whose newest regular point is from last should get one for the data of this
// time. The periods are aligned with the clock, so all volumes with the same schedule get their points from the same
// snapshots.
func (p Policy) needsPoint(last, data time.Time) bool {
	return slices.ContainsFunc(p.Tiers, func(t Tier) bool { return data.Truncate(t.Apart).After(last) })
}

// patience is how long the volumes of a namespace wait for one whose transfer is late.
func (p Policy) patience() time.Duration { return min(p.apart()/2, 30*time.Minute) }

// maxAge is the age that a volume's newest point never reaches while all is well. The data of a point is up to two
// snapshot intervals old when it is taken, and a resumed transfer costs one more. A snapshot interval that is too
// long for the annotation is no excuse. The default makes do with it, as long as it allows for its longest period.
func (p Policy) maxAge(interval time.Duration) time.Duration {
	const margin = 15 * time.Minute
	apart := p.apart()
	if p.Mode == Default {
		apart = min(max(apart, interval), p.Tiers[len(p.Tiers)-1].Apart)
	}
	return apart + p.patience() + 3*min(interval, apart) + margin
}

// choice is a point that is about to be taken.
type choice struct {
	*subject
	candidate

	// set is zero unless the point is a part of a set, and setSize is the number of its parts.
	set     time.Time
	setSize int
}

// chooseTogether returns the ordinary points that the volumes of one namespace get in this round. It returns none for a
// while if another volume with the same snapshot interval needs a point for the same period, but can't get it yet.
// Waiting for a volume with a longer interval would only move the times of their points apart.
func chooseTogether(subjects []*subject, now time.Time) []choice {
	var chosen []choice
	// late has the time of the last point of the volume that is furthest behind, by the snapshot interval.
	late := map[time.Duration]time.Time{}
	for _, s := range subjects {
		if !s.canTake() || now.Before(s.memory.retry) {
			continue
		}
		if next, isDue := s.dueCandidate(); isDue && !s.awaitsSet(next.time, now) {
			chosen = append(chosen, choice{subject: s, candidate: next})
			continue
		}
		last := s.points.lastRegular()
		if other, exists := late[s.Interval]; s.Interval <= s.policy.apart() && (!exists || last.Before(other)) {
			late[s.Interval] = last
		}
	}
	for _, c := range chosen {
		hasWaitedEnough := now.Sub(c.memory.ready) >= c.policy.patience()
		if hasWaitedEnough {
			return chosen
		}
		if last, exists := late[c.Interval]; exists && c.policy.needsPoint(last, c.time) {
			return nil
		}
	}
	return chosen
}

// dueCandidate is findCandidate with all that is known about the snapshots which the original has already removed. It
// returns false unless the policy needs that point.
func (s *subject) dueCandidate() (candidate, bool) {
	next, exists := findCandidate(s.memory.succession.complete(s.From.Image), s.To.Image, s.memory.baseline)
	// A part of a set has the time of its set. With its own, which is a moment later, it could be kept twice.
	if i := slices.IndexFunc(s.Parts, func(part group.Part) bool { return part.Snapshot == next.snapshot }); i >= 0 {
		next.time = s.Parts[i].Time
	}
	isCertain := exists && s.memory.baseline.imageID != "" && next.snapshot > s.Torn
	return next, isCertain && s.policy.needsPoint(s.points.lastRegular(), next.time)
}

// chooseAll returns the points to take in this round, from the most overdue to the least. Each batch is either one
// ordinary point, or the parts of one set.
func chooseAll(namespaces [][]*subject, now time.Time) [][]choice {
	var batches [][]choice
	for _, subjects := range namespaces {
		parts := chooseSet(membersOf(subjects), now)
		if len(parts) > 0 {
			batches = append(batches, parts)
			subjects = volume.Filter(subjects, func(s *subject) bool { return !s.IsInGroup })
		}
		batches = slices.AppendSeq(batches, slices.Chunk(chooseTogether(subjects, now), 1))
	}
	slices.SortStableFunc(batches, func(a, b []choice) int { return a[0].due().Compare(b[0].due()) })
	return batches
}

// due returns when the first period without a point has begun.
func (s *subject) due() time.Time {
	return s.points.lastRegular().Truncate(s.policy.apart()).Add(s.policy.apart())
}
