package group

import (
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

// Part is the data of one volume in a set, as its copy holds it.
type Part struct {
	// Set is the ID of the set, and Time is the time of its data. They only differ if the primary's clock is ahead.
	Set, Time time.Time
	// Snapshot is the ID of the copy's snapshot that has the data, or rbd.Head.
	Snapshot uint64
	// IsNewest is true if the copy has no newer complete data.
	IsNewest bool
}

// Restarts is what is known about the starts of the rbd-mirror that writes a copy. A daemon that is killed during a
// transfer can replace the transfer's snapshot with one that has a part of the new data, or can skip an object.
type Restarts struct {
	// Last is when the daemon last started or was killed.
	Last time.Time
	// Fenced are the runs of the daemon that forced failovers have ended, from the oldest to the newest. Such a restart
	// doesn't count against the snapshots from before it, so that the namespaces which fail over later keep their sets.
	Fenced []records.MirrorRun
	// Failed is when the daemon was last seen to have given up on this copy. Its next attempt is like a restart.
	Failed time.Time
}

// hasRunSince returns whether the same daemon has been copying since a time, and has created the snapshot.
func (r Restarts) hasRunSince(since time.Time, s rbd.Snapshot) bool {
	for _, run := range r.Fenced {
		if !rbd.ParseTime(s.Timestamp).After(run.Ended) {
			return run.Started.Before(since) && (r.Failed.Before(since) || r.Failed.After(run.Ended))
		}
	}
	return r.Last.Before(since) && r.Failed.Before(since)
}

// PartsOf returns the parts of sets that a copy is certain to hold, from the oldest to the newest. namespace is that of
// its PVC.
func PartsOf(i rbd.Image, namespace string, restarts Restarts) []Part {
	complete, _ := i.NewestComplete()
	received, before := setsOf(i, complete, namespace)
	began := rbd.ParseTime(complete.Timestamp)
	part := func(set time.Time, snapshot uint64) Part {
		at := slices.MinFunc([]time.Time{set, began}, time.Time.Compare)
		return Part{Set: set, Time: at, Snapshot: snapshot, IsNewest: set.Equal(received)}
	}
	last := i.NewestNonOrphan()
	switch {
	case received.IsZero() || !restarts.hasRunSince(began, last):
		return nil
	case i.IsHalfCopied() && i.CanTransferChangeItsSnapshot():
		return nil
	case i.IsHalfCopied():
		return []Part{part(received, last.ID)}
	case last.ID != complete.ID:
		return nil
	}
	// The snapshot of a first copy is empty, whatever the primary believes the standby to have had.
	hasSetBefore := !before.IsZero() && rbd.ParseTime(i.Created).Before(before) && restarts.hasRunSince(before, last)
	if !hasSetBefore || len(i.UserSnapshots) > i.Label().UserSnapshots {
		return []Part{part(received, rbd.Head)}
	}
	return []Part{part(before, complete.ID), part(received, rbd.Head)}
}

// setsOf returns the IDs of the sets that the newest complete transfer and the one before it have brought. Each is
// zero unless the label of the copy proves it.
func setsOf(i rbd.Image, complete rbd.Snapshot, namespace string) (received, before time.Time) {
	label := i.Label()
	// A label outlasts a forced promotion, and a clone inherits it. A copy in the trash has no global ID.
	isOfImage := label.GlobalID == i.Mirroring.GlobalID || i.Mirroring.GlobalID == ""
	isOwn := isOfImage && label.Namespace == namespace && label.MirrorUUID == complete.Namespace.PrimaryUUID
	switch source := complete.Namespace.PrimaryID; {
	case !isOwn || i.IsPrimary() || !complete.IsCompleteCopy() || complete.IsDemotion():
	case source == label.Previous:
		// The label arrives just before its snapshot is marked as complete.
		return label.PreviousSet, time.Time{}
	case source > label.Previous && !rbd.ParseTime(complete.Timestamp).After(label.Until):
		return label.Set, label.PreviousSet
	}
	return time.Time{}, time.Time{}
}

// NewestCommon returns the ID of the newest set that all members have, or zero. Each element has the sets of one
// member.
func NewestCommon(members [][]time.Time) time.Time {
	var newest time.Time
	if len(members) == 0 {
		return newest
	}
	for _, set := range members[0] {
		lacksSet := func(sets []time.Time) bool { return !slices.ContainsFunc(sets, set.Equal) }
		if set.After(newest) && !slices.ContainsFunc(members, lacksSet) {
			newest = set
		}
	}
	return newest
}
