package records

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// This file is the one place that decides whether rbd-mirror has resumed a transfer. Ceph doesn't record that, and it
// can do two kinds of harm:
//
//   - If the transfer had recorded progress, it skips an object, which stays wrong in all later data. See Suspicion.
//   - Otherwise, rbd-mirror replaces the transfer's snapshot with one that has a part of the new data. See Replay.Torn.
//
// The volume agent of the standby cluster looks at each copy in every round, and stores the result. Everybody else
// continues from that record with what they see themselves, so they don't depend on the agent's next round.

// Replay is what is known about the transfers into an image, as of the last look at it.
type Replay struct {
	// ImageID is empty if nobody has looked yet.
	ImageID string `json:"imageID"`
	// Newest and Complete are the IDs of the image's newest mirror snapshot, and of the newest complete one.
	Newest   uint64 `json:"newest,omitempty"`
	Complete uint64 `json:"complete,omitempty"`
	// Source is the ID of the original's snapshot that Complete is a copy of.
	Source uint64 `json:"source,omitempty"`
	// DataTime is a time up to which the copy has received the original's writes, or zero.
	DataTime time.Time `json:"dataTime,omitzero"`

	// Watchers and Restarted identify the replayer, which is the part of rbd-mirror that writes this image.
	Watchers  []string  `json:"watchers,omitempty"`
	Restarted time.Time `json:"restarted,omitzero"`
	// IsStopped is true if the replayer has ended, and its successor hasn't been seen yet. Failed is when it last
	// reported an error, unless it has recovered since.
	IsStopped bool      `json:"stopped,omitempty"`
	Failed    time.Time `json:"failed,omitzero"`

	// IsInterrupted is true if the unfinished transfer has lost its replayer. The data from before it is still right.
	IsInterrupted bool `json:"interrupted,omitempty"`
	// Torn is the ID of the newest snapshot that can have a part of its own transfer's data. Later ones don't.
	Torn uint64 `json:"torn,omitempty"`
	// Suspicion is zero unless the copy's complete data has to be compared with the original.
	Suspicion Suspicion `json:"suspicion,omitzero"`
}

// Suspicion describes the comparison that a copy needs after a resumed transfer.
type Suspicion struct {
	// Snapshot is the ID of the original's snapshot that the copy must have received when the comparison begins. If no
	// snapshot marks the event, the comparison mustn't begin before NotBefore.
	Snapshot  uint64    `json:"snapshot,omitempty"`
	NotBefore time.Time `json:"notBefore,omitzero"`
	// WrittenSince limits the comparison to the objects that have been written since then. Zero stands for all.
	WrittenSince time.Time `json:"writtenSince,omitzero"`
}

// Exists returns false for the zero Suspicion.
func (s Suspicion) Exists() bool { return s.Snapshot != 0 || !s.NotBefore.IsZero() }

// IsNewerThan returns whether the suspicion is about an event that the other one doesn't include.
func (s Suspicion) IsNewerThan(other Suspicion) bool {
	return s.Snapshot > other.Snapshot || s.NotBefore.After(other.NotBefore)
}

// Coverage says which suspicions a comparison settles. Its fields correspond to those of Suspicion.
type Coverage struct {
	Snapshot     uint64    `json:"snapshot,omitempty"`
	Began        time.Time `json:"began,omitzero"`
	WrittenSince time.Time `json:"writtenSince,omitzero"`
}

// IsPartial returns whether the comparison leaves out the objects that haven't been written lately.
func (c Coverage) IsPartial() bool { return !c.WrittenSince.IsZero() }

// Covers returns whether the comparison finds all damage that the suspicion is about.
func (c Coverage) Covers(s Suspicion) bool {
	return c.Snapshot >= s.Snapshot && !c.Began.Before(s.NotBefore) && !c.WrittenSince.After(s.WrittenSince)
}

// Look is what can be seen of an image at one time.
type Look struct {
	Time time.Time
	// Image is in the cluster that the other fields describe. Original is the other cluster's image, or zero.
	Image, Original rbd.Image
	// Restarted is when a pod of rbd-mirror last started or was killed.
	Restarted time.Time
	// Fenced are the runs of rbd-mirror that forced failovers have ended, from the oldest to the newest.
	Fenced []MirrorRun
	// WasUnwatched is true if the agent has been down since the last look.
	WasUnwatched bool
	// Verification is the last comparison of the two images, or nil.
	Verification *Verification
}

// lastStart is like Restarted, but leaves out the restarts by forced failovers that no transfer has followed.
func (l Look) lastStart() time.Time {
	began := rbd.ParseTime(l.Image.NewestNonOrphan().Timestamp)
	for _, run := range l.Fenced {
		if !began.After(run.Ended) {
			return run.Started
		}
	}
	return l.Restarted
}

// FollowReplay returns what is known about the transfers into an image, given its stored record and a new look.
func FollowReplay(stored Image, l Look) Replay {
	if stored.Replay.ImageID == l.Image.ID {
		return stored.Replay.Follow(l)
	}
	return firstLook(stored.Group, l)
}

// firstLook is for an image without a record, so any restart since its creation can have hit a transfer. Format 3 only
// has the two hints in the record of the group.
func firstLook(hints Group, l Look) Replay {
	i := l.Image
	next := Replay{}.describe(l)
	event := l.lastStart()
	if hints.Failed.After(event) {
		event = hints.Failed
	}
	if i.IsPrimary() || !event.After(rbd.ParseTime(i.Created)) {
		return next
	}
	next.IsInterrupted = i.IsHalfCopied() && !event.Before(rbd.ParseTime(i.NewestNonOrphan().Timestamp))
	hasSetInSnapshot := hints.Seen.Describes(i) && (i.IsHalfCopied() || len(hints.Seen.Sets) > 1)
	if !hasSetInSnapshot {
		next.Torn = next.Newest
	}
	if complete, _ := i.NewestComplete(); complete.IsCompleteCopy() {
		next.Suspicion = Suspicion{NotBefore: event}
	}
	return next.settle(l.Verification)
}

// Follow returns the record after another look at the same image. Two looks don't show in which order things have
// happened between them, so a transfer counts as resumed if a replayer has started between the same two looks.
func (r Replay) Follow(l Look) Replay {
	i := l.Image
	switch {
	case i.IsPrimary():
		return Replay{}.describe(l)
	case i.NewestNonOrphan().ID < r.Newest:
		// The image was read before the record.
		return r.settle(l.Verification)
	case r.hasBeenPrimary(l):
		r = Replay{ImageID: r.ImageID, Restarted: r.Restarted, IsStopped: true}
	}
	r = r.settle(l.Verification)
	next := r.describe(l)
	hasBegun, hasEnded := next.Newest > r.Newest, next.Complete > r.Complete
	hasNewWatcher := slices.ContainsFunc(i.Watchers, func(w string) bool { return !slices.Contains(r.Watchers, w) })
	hasNewPod := l.Restarted.After(r.Restarted)
	if !hasNewWatcher && (hasNewPod || r.IsStopped && !hasBegun && !hasEnded) {
		// The watch of a daemon outlasts it.
		next.IsStopped = true
	}

	// The replayer that follows one which has ended between two transfers has nothing to resume.
	hasRestarted := hasNewWatcher && !r.IsStopped || l.lastStart().After(r.Restarted) && len(r.Watchers) > 0
	hadFailed := !r.Failed.IsZero()
	mayHaveResumed := hasRestarted || hadFailed || r.IsInterrupted || r.hasMissedTransfer(l)
	next.IsInterrupted = i.IsHalfCopied() && (mayHaveResumed || next.IsStopped)
	if mayHaveResumed && hasBegun {
		next.Torn = next.Newest
	}
	complete, _ := i.NewestComplete()
	hasRecovered := hadFailed && next.Failed.IsZero()
	if complete.IsCompleteCopy() && (mayHaveResumed && hasEnded || hasRecovered && !i.IsHalfCopied()) {
		if !r.Suspicion.Exists() {
			next.Suspicion.WrittenSince = r.DataTime
		}
		next.Suspicion.Snapshot = complete.Namespace.PrimaryID
		if !hasEnded {
			// A replayer fails at its work, and can remove the snapshot that would show what that was.
			next.Suspicion.NotBefore = r.Failed
		}
	}
	return next.settle(l.Verification)
}

// hasMissedTransfer returns whether a transfer can have run while the agent was down. That can be ruled out if the only
// transfer since the last look has just begun.
func (r Replay) hasMissedTransfer(l Look) bool {
	newest := l.Image.NewestNonOrphan()
	isSource := func(s rbd.Snapshot) bool { return s.ID == newest.Namespace.PrimaryID }
	at := slices.IndexFunc(l.Original.Snapshots, isSource)
	isOnly := at > 0 && l.Original.Snapshots[at-1].ID == r.Source
	hasJustBegun := l.Time.Sub(rbd.ParseTime(newest.Timestamp)).Abs() < time.Minute
	return l.WasUnwatched && (!isOnly || !hasJustBegun)
}

// hasBeenPrimary returns whether the volume has failed over to the image and back since the last look.
func (r Replay) hasBeenPrimary(l Look) bool {
	isOwn := func(s rbd.Snapshot) bool { return s.IsOwn() && s.ID > r.Newest }
	isReceived := func(s rbd.Snapshot) bool { return !s.IsOwn() && s.Namespace.PrimaryID > r.Newest }
	return slices.ContainsFunc(l.Image.Snapshots, isOwn) || slices.ContainsFunc(l.Original.Snapshots, isReceived)
}

// describe returns the record with what a look shows by itself.
func (r Replay) describe(l Look) Replay {
	i := l.Image
	if l.Restarted.After(r.Restarted) {
		r.Restarted = l.Restarted
	}
	r.ImageID, r.IsStopped = i.ID, true
	if i.IsPrimary() {
		return r
	}
	complete, _ := i.NewestComplete()
	r.Newest, r.Complete, r.Watchers = i.NewestNonOrphan().ID, complete.ID, i.Watchers
	r.Source = complete.Namespace.PrimaryID
	if at := i.DataTime(l.Original); complete.IsCompleteCopy() && !at.IsUpperBound {
		r.DataTime = at.Time
	}
	if i.Report.IsError() {
		r.Failed = l.Time.UTC().Truncate(time.Second)
	} else if i.Report.State == rbd.Replaying {
		r.Failed = time.Time{}
	}
	r.IsStopped = len(i.Watchers) == 0 || i.Report.IsError()
	r.IsInterrupted = i.IsHalfCopied() && r.IsStopped
	return r
}

// settle ends a suspicion that a comparison has covered. If that has found damage, its own record says so.
func (r Replay) settle(last *Verification) Replay {
	if last == nil {
		return r
	}
	covered := last.Coverage
	if covered.Began.IsZero() {
		// This is format 3.
		covered.Began = last.Time
	}
	if last.Images[1] != r.ImageID {
		// The image was the original then, so the ID is from this cluster.
		covered.Snapshot = 0
	}
	if covered.Covers(r.Suspicion) {
		r.Suspicion = Suspicion{}
	}
	return r
}

// IsDataSuspect returns whether the newest data that the copy has in full can be damaged. During a transfer, that data
// is in the transfer's snapshot.
func (r Replay) IsDataSuspect() bool {
	return r.Suspicion.Exists() || r.Newest > r.Complete && r.Complete != 0 && r.Newest <= r.Torn
}

// AwaitsComparison returns whether the copy is suspect, or will be when its resumed transfer has ended.
func (r Replay) AwaitsComparison() bool {
	return r.IsDataSuspect() || r.IsInterrupted && !r.IsStopped && r.Complete != 0
}
