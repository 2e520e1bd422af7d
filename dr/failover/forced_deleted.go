package failover

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file is about volumes whose original has been deleted, so that rbd-mirror has moved the copy to the trash. The
// failover undeletes such a volume instead of promoting it. forced.go explains where that fits in.

// remains is what one cluster still has of a volume whose image is gone from the surviving cluster.
type remains struct {
	cluster string
	image   rbd.Image
	trash   []rbd.Deletion
}

// readRemains returns the remains in the surviving cluster, and those in the other cluster if its Ceph answers.
func (p *Promoter) readRemains(ctx context.Context, t *Promotion) (own remains, others []remains, err error) {
	own.cluster = t.Cluster.Name
	if own.trash, err = t.Pool().Deletions(ctx, t.ImageName); err != nil {
		return own, nil, t.Cluster.Unreadable("read the trash", err)
	}
	// The PersistentVolume can have been deleted with the image, so this goes by the name of the pool.
	for _, pool := range volume.Filter(p.Lost.Pools(), func(s *volume.Side) bool { return s.PoolName == t.PoolName }) {
		if _, err := observe.PoolInfo(toolbox.WithRequestTimeout(ctx, peerTimeout), pool); err != nil {
			continue
		}
		other := remains{cluster: p.Lost.Name}
		if other.image, err = pool.Pool().Find(ctx, t.ImageName); err == nil {
			other.trash, err = pool.Pool().Deletions(ctx, t.ImageName)
		}
		if err != nil {
			return own, nil, p.Lost.Unreadable("look for its original", err)
		}
		others = append(others, other)
	}
	return own, others, nil
}

// readNewestCopy returns the copy that went to the trash last, and its entry there. Both are zero if there is none.
func (t *Promotion) readNewestCopy(ctx context.Context, own remains) (rbd.DeletedCopy, rbd.Deletion, error) {
	copies := volume.Filter(own.trash, func(entry rbd.Deletion) bool { return entry.IsCopy })
	if len(copies) == 0 {
		return rbd.DeletedCopy{}, rbd.Deletion{}, nil
	}
	newest := slices.MaxFunc(copies, func(a, b rbd.Deletion) int { return a.Moved.Compare(b.Moved) })
	deleted, err := t.Pool().DescribeDeleted(ctx, newest.ID)
	return deleted, newest, t.Cluster.Unreadable("read its copy in the trash", err)
}

// findInTrash plans to undelete the copy of a volume that has no image, or refuses the volume.
func (p *Promoter) findInTrash(ctx context.Context, t *Promotion) error {
	if t.Image.Exists() {
		return nil
	}
	own, others, err := p.readRemains(ctx, t)
	if err != nil {
		return err
	}
	deleted, entry, err := t.readNewestCopy(ctx, own)
	if err != nil {
		return err
	}
	if err := checkNoOriginal(t.Side, append(others, own), rbd.ParseTime(deleted.Created)); err != nil {
		return err
	}
	switch {
	case !deleted.Exists():
		return t.refuseTrash("the trash there has no copy of it")
	case deleted.WasResynced:
		return t.refuseTrash("its copy in the trash is one that a resync has discarded")
	case t.PV.DeletionTimestamp != nil || t.PV.CreationTimestamp.After(entry.Moved):
		// unprotect and prune delete the PersistentVolume of the copy that they give up.
		return t.refuseTrash("its copy in the trash is one that unprotect or prune has discarded")
	case t.HasFailedOverSince(entry.Moved):
		return t.refuseTrash("its copy in the trash is from before the last forced failover. A newer one can be in " +
			"the trash of " + p.Lost.Name + ", which a failover in the other direction uses")
	case len(deleted.Snapshots) == 0:
		return t.refuseTrash("Ceph has begun to delete its copy in the trash, so the time of that data is unknown")
	}
	t.trashed = deleted.AsReceived()
	// Once rbd-mirror has tried to delete the copy, Ceph refuses to restore it, even if recovery points keep it whole.
	t.undeletion = &rbd.Origin{ImageID: deleted.ID, NeedsCopy: !time.Now().Before(entry.Expires), Size: deleted.Size}
	return t.planUndeletion(p.ForLongRequest(ctx))
}

// checkNoOriginal refuses a volume whose original still exists, or can be restored, because that has newer data than
// any copy. An image that went to the trash before the copy was created isn't its original.
func checkNoOriginal(s *volume.Side, all []remains, copyCreated time.Time) error {
	for _, r := range all {
		if r.image.Exists() {
			return obstacle.Refuse("%s has no image %s, but %s still has one, which can be newer than anything in the "+
				"trash. Use that image, or rename it if it has the wrong data", s.Cluster.Name, s.Spec(), r.cluster)
		}
		for _, entry := range r.trash {
			if !entry.IsCopy && !entry.Moved.Before(copyCreated) {
				return obstacle.Refuse("its original is in the trash of %s with the ID %s, and has the newest data. "+
					"Restore it there, and then run volume protect (%s)", r.cluster, reason.Foreign(entry.ID),
					volume.TrashPage)
			}
		}
	}
	return nil
}

func (t *Promotion) refuseTrash(why string) error {
	return obstacle.Refuse("%s has no image %s, and %s. If the volume has recovery points, choose one with --as-of "+
		"(%s)", t.Cluster.Name, t.Spec(), why, volume.TrashPage)
}

// planUndeletion decides which data of the copy in the trash is from one time.
func (t *Promotion) planUndeletion(ctx context.Context) error {
	i := t.trashed
	newest := i.Newest()
	complete, hasCompleteData := i.NewestComplete()
	tornError := t.refuseTrash("its copy in the trash may be a mix of two states, or lack a part of the data")
	if !hasCompleteData || newest.IsOwn() || newest.IsOrphan() {
		return tornError
	}
	t.DataTime = *i.DataTime(rbd.Image{})
	// A standby only gets its PersistentVolume when the first copy is complete.
	isFirstCopyComplete := !t.PV.CreationTimestamp.Time.Before(rbd.ParseTime(i.Created))
	if !i.IsHalfCopied() {
		t.unfinishedSnapshots = i.UnfinishedUserSnapshots()
		if isFirstCopyComplete {
			return nil
		}
	}

	comparison, err := t.Pool().CompareDeleted(ctx, i.ID, complete.ID, newest.ID)
	if err != nil {
		return t.Cluster.Unreadable("compare the snapshots of its copy in the trash", err)
	}
	if !i.IsHalfCopied() {
		// Snapshots lag behind, so only that of a first copy is empty.
		if !comparison.CompleteHasData {
			return tornError
		}
		return nil
	}
	recovery, isUsable := rbd.PlanRecovery(i, comparison)
	if !isUsable || recovery.Alternative != 0 {
		return tornError
	}
	t.undeletion = &rbd.Origin{ImageID: i.ID, Snapshot: recovery.Snapshot, NeedsCopy: true, Size: recovery.Size}
	return nil
}

// AcceptDeleted lets a volume without an image pass the PlanningSteps. The caller then has to call UndeleteFrom. It
// refuses the volume if rbd-mirror is about to copy it again.
func (p *Promoter) AcceptDeleted(ctx context.Context, t *Promotion) error {
	if t.Image.Exists() {
		return nil
	}
	own, others, err := p.readRemains(ctx, t)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(others, func(r remains) bool { return r.image.IsMirrored() }) {
		return obstacle.Refuse("%s has no image %s, but %s still mirrors one. Run the command again when volume "+
			"status shows a complete copy", t.Cluster.Name, t.Spec(), p.Lost.Name)
	}
	if slices.ContainsFunc(others, func(r remains) bool { return r.image.Exists() }) {
		p.WarnOf(t, "%s still has a writable image under its name. Keep the application from running there, and "+
			"rename that image before you protect the volume again", p.Lost.Name)
	}
	deleted, _, err := t.readNewestCopy(ctx, own)
	t.trashed, t.undeletion = deleted.Image, &rbd.Origin{}
	return err
}

// UndeleteFrom gives a deleted volume the data of a recovery point. The image is never smaller than the last copy,
// because the PVC already has that size.
func (t *Promotion) UndeleteFrom(point rbd.Kept, at rbd.DataTime) {
	t.undeletion = &rbd.Origin{
		ImageID: point.ID, Snapshot: point.Snapshot, NeedsCopy: true, Size: max(point.Size, t.trashed.Size),
	}
	t.DataTime = at
}

func (t *Promotion) needsUndeletion() bool { return t.undeletion != nil }

// isCopiedBack returns whether the undeletion has to copy the data, which takes long for a large volume.
func (t *Promotion) isCopiedBack() bool { return t.needsUndeletion() && t.undeletion.NeedsCopy }

// showUndeletion tells the user which data a volume gets from the trash.
func (p *Promoter) showUndeletion(t *Promotion) {
	p.Say(t, "its original has been deleted, so %s takes the copy out of its trash", t.Cluster.Name)
	p.ShowPlan(t)
	if t.trashed.IsHalfCopied() {
		p.WarnOf(t, "its last transfer may lack data, because the original was deleted during it or just after it, so "+
			"it gets the one before. The newer state stays in the trash, where you can check it (%s)",
			advice.Docs+"use/delete.md#recover-a-copy-by-hand")
	}
	if t.isCopiedBack() {
		p.Say(t, "that data has to be copied into a new image, which takes time and space")
	}
	p.showVerification(t)
}

// undelete gives the volume a primary image with the planned data.
func (p *Promoter) undelete(ctx context.Context, t *Promotion) error {
	ctx = p.ForLongRequest(ctx)
	if t.isCopiedBack() {
		if err := p.copyBack(ctx, t); err != nil {
			return err
		}
	}
	// An interrupted failover can have saved older data of the same copy.
	if err := change.EndRecovery(ctx, p.Runner, t.Side); err != nil {
		return err
	}
	if err := p.restrict(ctx, t, t.undeletion.ImageID); err != nil {
		return err
	}
	p.recordFailover(ctx, t)
	err := p.Change(ctx, t.Side, "bring the image back as a primary one",
		func() error { return t.Pool().Undelete(ctx, t.ImageName, t.undeletion.ImageID) })
	if err != nil || p.DryRun {
		return err
	}
	t.undeletion, t.IsUnscheduled = nil, true
	t.Owner.Conclusion = "undeleted in " + t.Cluster.Name + ", but not finished: run the command again"
	if err := t.readPromoted(ctx); err != nil {
		return err
	}
	p.recordFailover(ctx, t)
	return nil
}

// copyBack copies the planned data into a new image, which then becomes the one to undelete.
func (p *Promoter) copyBack(ctx context.Context, t *Promotion) error {
	err := p.Change(ctx, t.Side, "copy its data into a new image", func() error {
		id, err := t.Pool().CopyForUndeletion(ctx, t.ImageName, *t.undeletion)
		if err != nil {
			return err
		}
		t.undeletion = &rbd.Origin{ImageID: id}
		// The volume agent doesn't add this once the image is mirrored.
		return t.Pool().SetMetadata(ctx, rbd.UndeletingName(t.ImageName), v1alpha1.VolumeMetadataKey, t.Encode())
	})
	if rbd.HasNumber(err, rbd.Busy) {
		return obstacle.Pending("an interrupted run still has its new image in %s open", t.Cluster.Name)
	}
	return err
}
