// Package state decides which data a volume gets. List reads the states that one cluster has of some volumes, and
// Choose, which is pure, picks one for each of them. The forced failover, volume restore, rehearsals and volume status
// all go by that choice. Nothing in this package changes anything: packages failover and rehearse deliver the states.
package state

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Source says what holds the data of a State.
type Source string

// The values of Source.
const (
	// Primary is an image that is already primary.
	Primary Source = "primary"
	// Copy is a copy between two transfers.
	Copy Source = "copy"
	// HalfCopy is the last complete data of a copy whose transfer is unfinished.
	HalfCopy Source = "half-copy"
	// Point is a recovery point, which can be a part of a set or a state that has been discarded.
	Point Source = "point"
	// Trash is the copy of a deleted image.
	Trash Source = "trash"
)

// State is the data that a volume had at one time. The zero value stands for no data.
type State struct {
	Source Source
	// Origin has the image and the snapshot that hold the data, and its size.
	Origin rbd.Origin
	Time   rbd.DataTime
	// Set is the ID of the set that the data is a part of, or zero.
	Set time.Time
	// Doubts keep a command from handing out the data, unless the user accepts them.
	Doubts []volume.Doubt
	// IsUnverified is true if something may have damaged the data since it was last compared with the original.
	IsUnverified bool
	// UnfinishedSnapshots are the names of the user snapshots whose data hasn't arrived.
	UnfinishedSnapshots []string

	// Point is only set for the source Point.
	Point records.Point
	// IsInCopy is true for a Point that has no image and no record, because it is still in a snapshot of the copy.
	IsInCopy bool
	// Recovery is only set for the source HalfCopy, and only after Listing.Examine.
	Recovery rbd.Recovery
}

// Exists returns false for the zero State.
func (s State) Exists() bool { return s.Source != "" }

// MayBeTorn returns whether an interrupted transfer has left it uncertain which snapshot has the right data.
func (s State) MayBeTorn() bool { return s.Recovery.Alternative != 0 }

// DoubtsAboutPoint returns the doubt of a forced failover about a recovery point that was taken from suspect data. The
// user has already had the data of a discarded state, and known damage is a doubt of its own.
func (s State) DoubtsAboutPoint() []volume.Doubt {
	if s.Source != Point || !s.IsUnverified || !s.Point.DiscardedFor.IsZero() || s.Point.IsDamaged {
		return nil
	}
	return []volume.Doubt{unverifiedDoubt()}
}

func unverifiedDoubt() volume.Doubt {
	return volume.Doubt{
		Kind: volume.UnverifiedDoubt,
		Text: "rbd-mirror may have resumed a transfer of this data, which can leave a part of it out, and the data " +
			"hasn't been compared with the original",
	}
}

// Listing has the states of a volume in one cluster. The caller sets the first three fields, and List the others.
type Listing struct {
	// Side is the volume in that cluster. Its image must have been read.
	*volume.Side
	// Peer is the volume in the other cluster, whose image has the exact time of each snapshot. It can be nil.
	Peer *volume.Side
	// IsApart is true if the volume needn't get the same set as the other selected ones.
	IsApart bool

	// Newest is the newest data that the cluster has in full. If there is none, Missing says why.
	Newest  State
	Missing error
	// SetBefore is the copy's part of the set before that of Newest, as a Point. It can be zero.
	SetBefore State
	// Replay says whether a resumed transfer can have damaged the copy. ReplayErr says why that is unknown, in which
	// case the copy holds no sets.
	Replay    records.Replay
	ReplayErr error
	// Points are the finished recovery points, from the oldest to the newest. PointsErr says why they are unknown.
	Points    []State
	PointsErr error

	// Verification is the last result for the copy, or nil. VerificationErr says why it couldn't be read.
	Verification    *volume.Verification
	VerificationErr error
	// Restore describes the last command that took this image back to a point, or began to. It can be zero.
	Restore records.Restore
	// Interrupted is the point that a killed command was writing to the image, or nil.
	Interrupted *rbd.SavedPoint
	// Deletions are the entries of the trash for a volume without an image, and Trashed is the newest copy among them.
	Deletions []rbd.Deletion
	Trashed   rbd.Image

	// verified is the record of Verification, and seen has the sets that the agent has found in the copy.
	verified *records.Verification
	seen     records.SeenSets
	// lags is false if nobody has checked which data the snapshots of this Ceph release hold.
	lags bool
	// members are those of the sets in its copy. isManaged is true if somebody else mirrors the volume.
	members   group.Roster
	isManaged bool
	// hasLaterWrites is true if the volume no longer has the data that a finished Restore gave it. Settle sets it.
	hasLaterWrites bool
}

// Kept returns the records of the Points.
func (l *Listing) Kept() points.List {
	var kept points.List
	for _, s := range l.Points {
		kept = append(kept, s.Point)
	}
	return kept
}

// IsRestoreUnfinished returns whether the command that Restore describes was interrupted, and nothing has taken that
// back since.
func (l *Listing) IsRestoreUnfinished() bool {
	switch record := l.RecordedFailover(); {
	case !l.Restore.Exists():
		return false
	case !l.Image.Exists():
		return !l.Restore.IsWritten || record != nil && record.IsUndeleting
	case l.Restore.Returns && l.Image.Newest().IsDemotion():
		return true
	}
	return l.Image.IsHidden || l.IsBeingUndeleted()
}

// Way is how a state becomes the data of the volume's own image. The fourth way, a clone, is that of a rehearsal, which
// leaves that image alone.
type Way int

// The values of Way.
const (
	// Promote is for an image that already has the state.
	Promote Way = iota
	// Rewrite promotes the image while it is hidden from pods, and then writes the state into it.
	Rewrite
	// Create gives a volume whose image is gone a new one.
	Create
)

// Way returns how the volume gets the data of a choice.
func (l *Listing) Way(c Choice) Way {
	switch {
	case !l.Image.Exists() || l.IsBeingUndeleted():
		return Create
	case c.GoesBack() || l.Newest.Source == HalfCopy || l.Image.Phase() == rbd.Restoring:
		return Rewrite
	}
	return Promote
}
