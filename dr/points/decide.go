package points

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the rules for taking and expiring points, as pure functions.

// baseline is a state of a copy that the agent has seen. Only snapshots from after it can become points, because the
// agent knows what came before them.
type baseline struct {
	imageID string
	// newest is the copy's newest snapshot, which can be incomplete.
	newest rbd.Snapshot
	// watchers are the mirror daemons that had the copy open. If one of them opens the image again during a transfer,
	// it can replace that transfer's snapshot with one that already has a part of the new data.
	watchers []rbd.Client
	// wasVerified is the result of IsVerified.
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
	// source is the ID of the original's snapshot with that data.
	source uint64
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
	wasReceived := previous.IsOwn() && previous.ID >= since.newest.Namespace.PrimaryID
	// The snapshot has the size of its own transfer.
	isCutShort := s.Size < previous.Size
	if !wasReceived || isCutShort || hasUserSnapshotBetween(original, copied, previous, s) {
		return candidate{}, false
	}
	// A clock that is ahead in the other cluster must neither expire points early nor keep later ones from being taken.
	times := []time.Time{rbd.ParseTime(previous.Timestamp), rbd.ParseTime(s.Timestamp)}
	return candidate{snapshot: s.ID, time: slices.MinFunc(times, time.Time.Compare), source: previous.ID}, true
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

// IsVerified returns whether nothing is known to have damaged a copy. last is the result of its last verification, or
// nil. created is when the copy was created, and restarted is when its rbd-mirror last started.
func IsVerified(last *volume.Verification, created, restarted time.Time) bool {
	switch {
	case last != nil && last.Result == volume.Different:
		return false
	case !restarted.After(created):
		return true
	}
	return last != nil && last.Result == volume.Equal && last.Time.After(restarted)
}

// needsPoint returns whether a volume with these points should get one for the data of this time. The periods are
// aligned with the clock, so all volumes with the same schedule get their points from the same snapshots.
func (p Policy) needsPoint(existing List, data time.Time) bool {
	regular := existing.regular()
	if len(regular) == 0 {
		return true
	}
	return data.Truncate(p.Apart).After(regular[len(regular)-1].Time.Truncate(p.Apart))
}

// ofAgent returns the finished points that the agent has taken.
func (l List) ofAgent() List {
	return volume.Filter(l.Finished(), func(p records.Point) bool { return p.DiscardedFor.IsZero() })
}

// regular returns the points that count towards the number in a Policy.
func (l List) regular() List {
	return volume.Filter(l.ofAgent(), func(p records.Point) bool { return !p.IsTemporary })
}

// expired returns the points of one volume that should be deleted. isFollowing is false while the original is gone or
// out of reach, in a split-brain, and where the volume is primary.
func (p Policy) expired(existing List, isFollowing bool) List {
	if p.DeletesAll() {
		return slices.Clone(existing)
	}
	// The states that failovers have discarded don't count, so that looking for the right point doesn't expire any.
	regular := existing.regular()
	isComplete := p.IsSet && isFollowing && len(regular) >= p.Count
	return volume.Filter(existing, func(point records.Point) bool {
		isTooOld := isComplete && point.Time.Before(regular[len(regular)-p.Count].Time)
		return isTooOld || !point.IsFinished()
	})
}

// patience is how long the volumes of a namespace wait for one whose transfer is late.
func (p Policy) patience() time.Duration { return min(p.Apart/2, 30*time.Minute) }

// maxAge is the age that a volume's newest point never reaches while all is well. The data of a point is up to two
// snapshot intervals old when it is taken, and a restart of rbd-mirror costs one more. A snapshot interval that is too
// long for the policy is no excuse.
func (p Policy) maxAge(interval time.Duration) time.Duration {
	const margin = 15 * time.Minute
	return p.Apart + p.patience() + 3*min(interval, p.Apart) + margin
}
