package state

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file finds the newest state of a volume that has an image.

// SecondImagePage is the address of the documentation of the images that a forced failover leaves beside a volume.
const SecondImagePage = advice.Docs + "use/disaster.md#if-the-command-keeps-a-second-image"

// noteImage sets Newest or Missing from the image as it was last read.
func (l *Listing) noteImage() {
	i := l.Image
	l.Newest, l.SetBefore, l.Missing = State{Origin: rbd.Origin{ImageID: i.ID, Size: i.Size}}, State{}, nil
	if i.IsPrimary() && i.Phase() != rbd.Journaled || l.IsBeingUndeleted() {
		if l.Newest.Source = Primary; l.IsBeingUndeleted() {
			l.Newest.Source = Trash
		}
		if record := l.LastForcedFailover(); record != nil {
			l.Newest.Time, l.Newest.UnfinishedSnapshots = record.Data, record.UnfinishedSnapshots
			l.Newest.Set = record.Set
		}
		return
	}
	if l.Missing = l.checkCopy(); l.Missing != nil {
		l.Newest = State{}
		return
	}
	// An image that is hidden or orphaned can be half-copied too.
	if l.Newest.Source = Copy; i.IsHalfCopied() {
		l.Newest.Source = HalfCopy
	}
	l.Newest.Time, l.Newest.UnfinishedSnapshots = l.TimeOfCopy(), i.UnfinishedUserSnapshots()
	l.noteSets(i)
}

// checkCopy refuses an image that isn't a copy with consistent data.
func (l *Listing) checkCopy() error {
	if err := l.CheckMirrored(); err != nil {
		return err
	}
	_, hasCompleteData := l.Image.NewestComplete()
	switch {
	case volume.IsDiscarded(l.Side):
		return obstacle.Refuse("%s has no complete copy, but only the version that volume resync was about to "+
			"discard. To promote that one anyway, remove the annotation %s from PersistentVolume %s. Ceph will still "+
			"replace it with a new copy the next time it is demoted",
			l.Cluster.Name, v1alpha1.DiscardedImageAnnotation, l.PV.Name)
	case l.Peer != nil && volume.HasOverruled(l.Peer, l.Side) && !l.Image.NewestNonOrphan().IsOwn():
		return obstacle.Refuse("the image in %[1]s is a mix of its own version and that of %[2]s, which took the "+
			"volume over by force. Replace it with volume resync --discard %[1]s", l.Cluster.Name, l.Peer.Cluster.Name)
	case !hasCompleteData:
		return obstacle.Refuse("%s has no complete copy, so it isn't promoted", l.Cluster.Name)
	}
	return nil
}

// TimeOfCopy returns the time of the image's newest complete copy, or zero if it has none. After an interrupted forced
// failover, rbd-mirror no longer reports that time, so it comes from the annotation.
func (l *Listing) TimeOfCopy() rbd.DataTime {
	complete, exists := l.Image.NewestComplete()
	if !exists {
		return rbd.DataTime{}
	}
	if stopped, isKnown := l.TimeOfPlannedStop(); isKnown {
		return rbd.DataTime{Time: stopped}
	}
	found := *l.Image.DataTime(l.original())
	if earlier := l.LastForcedFailover(); earlier != nil && earlier.Snapshot == complete.ID && found.IsUpperBound {
		return earlier.Data
	}
	return found
}

// Examine brings Newest up to date with the image as it was last read, and finds the snapshot that has the data of an
// unfinished transfer. That asks for the version of every object, and can show that there is no such snapshot.
func (l *Listing) Examine(ctx context.Context) error {
	if !l.Image.Exists() {
		return l.examineTrash(ctx)
	}
	if l.Replay.ImageID == l.Image.ID && !l.Image.IsPrimary() {
		l.Replay = l.Replay.Follow(
			records.Look{Time: time.Now(), Image: l.Image, Original: l.original(), Verification: l.verified})
	}
	if l.noteImage(); l.Newest.Source == HalfCopy {
		complete, _ := l.Image.NewestComplete()
		comparison, err := l.Pool().Compare(ctx, l.OpenName(), complete.ID, l.Image.NewestNonOrphan().ID)
		if err != nil {
			return l.Cluster.Unreadable("compare its snapshots", err)
		}
		recovery, isUsable := rbd.PlanRecovery(l.Image, comparison)
		if !isUsable {
			l.Newest, l.Missing = State{}, obstacle.Refuse("%s has no complete copy, because an interrupted transfer "+
				"overwrote part of the only one. The volume isn't promoted (%s)", l.Cluster.Name, SecondImagePage)
			return nil
		}
		l.Newest.Recovery, l.Newest.Origin.Snapshot, l.Newest.Origin.Size = recovery, recovery.Snapshot, recovery.Size
		l.Newest.Time.IsUpperBound = l.Newest.Time.IsUpperBound || recovery.IsOlder
		if l.Newest.MayBeTorn() {
			l.Newest.Set = time.Time{}
		}
	}
	l.judge(l.Image)
	return nil
}
