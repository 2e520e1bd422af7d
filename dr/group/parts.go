package group

import (
	"cmp"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
)

// This file recognizes the sets that a copy holds, from nothing but the standby cluster.
//
// rbd-mirror creates a snapshot before it transfers the data, so the snapshot holds the transfer before. A copy
// therefore has up to two sets:
//
//	between transfers    The head has the newest set, and the newest snapshot has the set before it.
//	during a transfer    The incomplete snapshot has the set that arrived last.

// Part is the data of one volume in a set.
type Part struct {
	// Set is the ID of the set, and Time is the time of its data. IsUpperBound is true if Time is only when the
	// transfer began, because the primary's clock is ahead.
	Set, Time    time.Time
	IsUpperBound bool
	// IsUnusable is true if the part only shows that the volume belongs to the set.
	IsUnusable bool

	// These fields are for a part in a copy. Members is empty in format 3.
	Members Roster
	// Snapshot is the ID of the copy's snapshot that has the data, or rbd.Head.
	Snapshot uint64
	// IsNewest is true if the copy has no newer complete data.
	IsNewest bool

	// These fields are for a part in a recovery point, and are those of its record.
	Size        int
	IsTemporary bool
}

// Evidence is what decides whether a copy holds the sets that its label names.
type Evidence struct {
	// Torn is as in records.Replay.
	Torn uint64
	// Seen is what the volume agent has proved while it could read the original.
	Seen records.SeenSets
	// Original is the image in the primary cluster, or zero. Its snapshots have their times by the label's clock.
	Original rbd.Image
}

// hasSeen returns whether the agent has found a set in the copy, and no transfer has begun or ended since.
func (e Evidence) hasSeen(i rbd.Image, set time.Time) bool {
	return e.Seen.Describes(i) && slices.ContainsFunc(e.Seen.Sets, set.Equal)
}

// takenAt returns when the original took the snapshot that a copy has received, or else when its transfer began.
func (e Evidence) takenAt(copied rbd.Snapshot) time.Time {
	isSource := func(s rbd.Snapshot) bool { return s.ID == copied.Namespace.PrimaryID && s.IsOwn() }
	if i := slices.IndexFunc(e.Original.Snapshots, isSource); i >= 0 {
		return rbd.ParseTime(e.Original.Snapshots[i].Timestamp)
	}
	return rbd.ParseTime(copied.Timestamp)
}

// Witness returns the record that a copy holds these parts in its present state.
func Witness(i rbd.Image, parts []Part) records.SeenSets {
	last := i.NewestNonOrphan()
	seen := records.SeenSets{ImageID: i.ID, Snapshot: last.ID, IsComplete: last.Namespace.Complete}
	for _, part := range parts {
		seen.Sets = append(seen.Sets, part.Set)
	}
	return seen
}

// PartsOf returns the parts of sets that a copy is certain to hold, from the oldest to the newest. namespace is that of
// its PVC.
func PartsOf(i rbd.Image, namespace string, e Evidence) []Part {
	complete, _ := i.NewestComplete()
	label := i.Label()
	received, before := setsOf(i, label, namespace, e)
	began := rbd.ParseTime(complete.Timestamp)
	part := func(set instant, snapshot uint64) Part {
		return Part{
			Set: set.id, Time: slices.MinFunc([]time.Time{set.at, began}, time.Time.Compare), Snapshot: snapshot,
			IsUpperBound: began.Before(set.at), IsNewest: set == received, Members: Roster(label.Members),
		}
	}
	last := i.NewestNonOrphan()
	switch {
	case received.id.IsZero():
		return nil
	case i.IsHalfCopied() && (last.ID <= e.Torn || i.CanTransferChangeItsSnapshot()):
		return nil
	case i.IsHalfCopied():
		return []Part{part(received, last.ID)}
	case last.ID != complete.ID:
		return nil
	}
	// The image was created by this cluster's clock, so what the primary's is known to be ahead is taken off.
	since := before.at.Add(-max(0, received.at.Sub(began)))
	// The snapshot of a first copy is empty, whatever the primary believes the standby to have had.
	isProved := rbd.ParseTime(i.Created).Before(since) || e.hasSeen(i, before.id)
	if before.id.IsZero() || !isProved || complete.ID <= e.Torn || len(i.UserSnapshots) > label.UserSnapshots {
		return []Part{part(received, rbd.Head)}
	}
	return []Part{part(before, complete.ID), part(received, rbd.Head)}
}

// instant is the ID of a set, and its time by the primary's clock.
type instant struct{ id, at time.Time }

// setsOf returns the sets that the newest complete transfer and the one before it have brought. Each is zero unless the
// label of the copy proves it.
func setsOf(i rbd.Image, label rbd.SetLabel, namespace string, e Evidence) (received, before instant) {
	complete, _ := i.NewestComplete()
	// In format 3, the ID of a set is also its time.
	own := instant{label.Set, cmp.Or(label.Time, label.Set)}
	previous := instant{label.PreviousSet, cmp.Or(label.PreviousTime, label.PreviousSet)}
	// A label outlasts a forced promotion, and a clone inherits it. A copy in the trash has no global ID.
	isOfImage := label.GlobalID == i.Mirroring.GlobalID || i.Mirroring.GlobalID == ""
	isOwn := isOfImage && label.Namespace == namespace && label.MirrorUUID == complete.Namespace.PrimaryUUID
	switch source := complete.Namespace.PrimaryID; {
	case !isOwn || i.IsPrimary() || !complete.IsCompleteCopy() || complete.IsDemotion():
	case source == label.Previous:
		// The label arrives just before its snapshot is marked as complete.
		return previous, instant{}
	case source > label.Previous && (!e.takenAt(complete).After(label.Until) || e.hasSeen(i, label.Set)):
		return own, previous
	}
	return instant{}, instant{}
}
