package state

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file finds the newest state of a volume whose original has been deleted, so that rbd-mirror has moved the copy
// to the trash.

const mayBeTorn = "its copy in the trash may be a mix of two states, or lack a part of the data"

// readTrash sets Newest or Missing from the copy that went to the trash last.
func (l *Listing) readTrash(ctx context.Context) error {
	var deleted rbd.DeletedCopy
	var entry rbd.Deletion
	var err error
	l.Deletions, err = l.Pool().Deletions(ctx, l.ImageName)
	if copies := volume.Filter(l.Deletions, func(e rbd.Deletion) bool { return e.IsCopy }); len(copies) > 0 {
		entry = slices.MaxFunc(copies, func(a, b rbd.Deletion) int { return a.Moved.Compare(b.Moved) })
		deleted, err = l.Pool().DescribeDeleted(ctx, entry.ID)
	}
	if err != nil {
		l.Missing = l.Cluster.Unreadable("read the trash", err)
		return l.Missing
	}
	l.Trashed = deleted.AsReceived()
	l.readVerification(ctx, l.Trashed)
	if why := l.whyUnusable(deleted, entry); why != "" {
		l.giveUpTrash(why)
		return nil
	}
	l.Newest = State{
		Source: Trash, Time: *l.Trashed.DataTime(rbd.Image{}),
		// Once rbd-mirror has tried to delete the copy, Ceph refuses to restore it, even if points keep it whole.
		Origin: rbd.Origin{ImageID: deleted.ID, NeedsCopy: !time.Now().Before(entry.Expires), Size: deleted.Size},
	}
	if !l.Trashed.IsHalfCopied() {
		l.Newest.UnfinishedSnapshots = l.Trashed.UnfinishedUserSnapshots()
	}
	l.readReplay(ctx, l.Trashed)
	l.noteSets(l.Trashed)
	l.judge(l.Trashed)
	return nil
}

// whyUnusable returns "" if the copy in the trash may have the volume's newest data.
func (l *Listing) whyUnusable(deleted rbd.DeletedCopy, entry rbd.Deletion) string {
	_, hasCompleteData := l.Trashed.NewestComplete()
	switch newest := l.Trashed.Newest(); {
	case !deleted.Exists():
		return "the trash there has no copy of it"
	case deleted.WasResynced:
		return "its copy in the trash is one that a resync has discarded"
	case l.PV.DeletionTimestamp != nil || l.PV.CreationTimestamp.After(entry.Moved):
		// unprotect and prune delete the PersistentVolume of the copy that they give up.
		return "its copy in the trash is one that unprotect or prune has discarded"
	case l.HasFailedOverSince(entry.Moved):
		return "its copy in the trash is from before the last forced failover. A newer one can be in the trash of " +
			"the other cluster, which a failover in the other direction uses"
	case len(deleted.Snapshots) == 0:
		return "Ceph has begun to delete its copy in the trash, so the time of that data is unknown"
	case !hasCompleteData || newest.IsOwn() || newest.IsOrphan():
		return mayBeTorn
	}
	return ""
}

func (l *Listing) giveUpTrash(why string) {
	l.Newest, l.Missing = State{}, obstacle.Refuse("%s has no image %s, and %s. If the volume has recovery points, "+
		"choose one with --as-of (%s)", l.Cluster.Name, l.Spec(), why, volume.TrashPage)
}

// examineTrash finds out which data of the copy in the trash is from one time.
func (l *Listing) examineTrash(ctx context.Context) error {
	i := l.Trashed
	// A standby only gets its PersistentVolume when the first copy is complete.
	isFirstCopyComplete := !l.PV.CreationTimestamp.Time.Before(rbd.ParseTime(i.Created))
	if !l.Newest.Exists() || !i.IsHalfCopied() && isFirstCopyComplete {
		return nil
	}
	complete, _ := i.NewestComplete()
	comparison, err := l.Pool().CompareDeleted(ctx, i.ID, complete.ID, i.Newest().ID)
	if err != nil {
		return l.Cluster.Unreadable("compare the snapshots of its copy in the trash", err)
	}
	if !i.IsHalfCopied() {
		// Snapshots lag behind, so only that of a first copy is empty.
		if !comparison.CompleteHasData {
			l.giveUpTrash(mayBeTorn)
		}
		return nil
	}
	recovery, isUsable := rbd.PlanRecovery(i, comparison)
	if !isUsable || recovery.Alternative != 0 {
		l.giveUpTrash(mayBeTorn)
		return nil
	}
	l.Newest.Origin = rbd.Origin{ImageID: i.ID, Snapshot: recovery.Snapshot, NeedsCopy: true, Size: recovery.Size}
	return nil
}
