// Package unprotect ends the mirroring of volumes and removes their copies, for volume unprotect and as the first part
// of volume prune. It never deletes the original, which only package prune does.
package unprotect

import (
	"context"
	"errors"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// volume unprotect ends the mirroring of volumes. Each volume stays in the cluster where it is primary, and the other
// cluster loses its copy with the PVC, the PV and the CSI driver's record. The application can keep running.
//
// Running the command again continues after an interruption. These are the steps, and what an interruption after each
// one leaves behind:
//
//	lock                  An entry in the ConfigMap of locks in each cluster, which expires after 30 seconds.
//	read                  Nothing, except that it undoes a forced failover that was killed before its promotion.
//	choose the volumes    Nothing.
//	check                 Nothing. These steps check that there is exactly one writable image, that its PVC doesn't
//	check the labels      ask for protection, that its copy follows it, and that nothing uses the copy or a recovery
//	check the points      point. They check again after the question, because the answer can take long.
//	wait until unused
//	wait for the mirror
//	confirm
//	check again
//	delete the points     The recovery points are gone in both clusters. The volume is still protected.
//	delete the objects    The copy has lost its PVC, the driver's record and its PV, in that order. It is still
//	                      mirrored, and a forced failover would still find it through its metadata. If it has no
//	                      delete delay, its ID has been recorded first.
//	end mirroring         The schedule is gone, mirroring is disabled, and rbd-mirror moves the copy to the trash.
//	                      The original then gets its former map options back.
//	wait for the removal  The copy is in the trash, and its PV is gone. The remaining PV still has our annotations,
//	                      which lead the next run to the volume, and the reclaim policy Retain.
//	delete the copy       A copy without a delete delay is gone from the trash, and so is the record of its ID.
//	unmark the PV         The remaining PV is an ordinary one again.

// Run ends the mirroring of the selected volumes, after the user has agreed. The order of the clusters doesn't
// matter.
func Run(ctx context.Context, o run.Options, a, b volume.Cluster) run.Report {
	return o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		volumes, err := run.FindPairs(ctx, r, a, b, pvc.AnyClass, func(v *volume.Volume) bool {
			return v.Protection == volume.Protected || v.From.IsMarked() || v.To.IsMarked()
		})
		if err != nil {
			return err
		}
		r.WayBack.Text = "To go back, finish first, and then run volume protect, which copies the volumes again"
		run.Steps(ctx, r, volumes, Remover{r}.steps())
		return nil
	})
}

// Remover has the steps that remove the copy of a volume. Package prune uses the exported ones too.
type Remover struct{ *run.Runner }

func (r Remover) steps() []run.Step[*volume.Volume] {
	return []run.Step[*volume.Volume]{
		{Name: "lock", All: run.LockBothSides[*volume.Volume](r.Runner)},
		{Name: "read", Each: r.Read},
		{Name: "choose the volumes", All: r.skipEarlierVolumes},
		{Name: "check", Each: r.Check},
		{Name: "check the labels", Each: r.checkLabels},
		{Name: "check the points", Each: r.CheckPoints},
		{Name: "wait until unused", All: r.awaitCopiesUnused},
		{Name: "wait for the mirror", Each: r.CheckFollows},
		{Name: "confirm", All: r.showAndConfirm},
		{Name: "check again", All: r.checkAgain},
		{Name: "delete the points", Each: r.DeletePoints},
		{Name: "delete the objects", Each: r.DeleteObjects},
		{Name: "end mirroring", Each: r.endMirroringAndAdvise},
		{Name: "wait for the removal", Each: r.CheckRemoved, NeedsWrites: true, IsIndependent: true},
		{Name: "delete the copy", Each: r.deleteSpareCopy, IsIndependent: true},
		{Name: "unmark the PV", Each: r.unmark, IsIndependent: true},
	}
}

// Read reads both images, and orders the sides so that From is kept and To is removed.
func (r Remover) Read(ctx context.Context, v *volume.Volume) error {
	if err := errors.Join(change.Open(ctx, r.Runner, v.From), change.Open(ctx, r.Runner, v.To)); err != nil {
		return err
	}
	if v.To.Image.IsWritable() && !v.From.Image.IsWritable() {
		v.Pair = v.Reversed()
	}
	return nil
}

// skipEarlierVolumes leaves out a released volume if the user has named its PVC, and another volume has that PVC now.
func (r Remover) skipEarlierVolumes(_ context.Context, volumes []*volume.Volume) error {
	for _, v := range volume.Filter(volumes, func(v *volume.Volume) bool { return len(r.Names) > 0 && !r.IsNamed(v) }) {
		r.Skip(v, "it is released. To unprotect it, run the command with %s", v.Arguments())
	}
	return nil
}

// Check refuses a volume if removing one side could remove the only good data.
func (r Remover) Check(ctx context.Context, v *volume.Volume) error {
	if err := v.CheckNotHalfDeleted(); err != nil {
		return err
	}
	kept, removed := v.From, v.To
	switch kept.Image.Phase() {
	case rbd.Primary:
		return errors.Join(v.CheckSameData(), v.CheckNotSplit(), observe.CheckPools(ctx, v.Pair))
	case rbd.Unmirrored:
		// An interrupted run has already disabled the mirroring.
		if removed.Image.IsWritable() {
			return obstacle.Refuse("both clusters have a writable image %s, and they aren't copies of each other. "+
				"Check which one you need, and remove the other one with its PVC and its PersistentVolume", kept.Spec())
		}
		return nil
	case rbd.Journaled:
		return kept.CheckMirrored()
	case rbd.Absent, rbd.Unlinked, rbd.FirstCopy, rbd.CompleteCopy, rbd.HalfCopied, rbd.Demoted, rbd.Orphaned,
		rbd.Hidden, rbd.Restoring, rbd.Promoting:
	}
	if err := observe.CheckNotDeleted(ctx, kept, removed); err != nil {
		return err
	}
	return obstacle.Refuse("it is primary in neither cluster, so nothing is removed: finish with volume failover")
}

// checkLabels refuses a volume that the volume agent would protect again.
func (r Remover) checkLabels(ctx context.Context, v *volume.Volume) error {
	s := v.From
	if s.Binding() != pvc.Claimed {
		return nil
	}
	namespace, err := s.Cluster.Namespace(ctx, s.Claim.Namespace)
	if err != nil {
		return err
	}
	if pvc.AsksForProtection(s.Claim, namespace) {
		return obstacle.Refuse("its PVC or its namespace in %s still asks for protection. To opt out, give the PVC "+
			"the label %s=false, also in the manifest that it comes from", s.Cluster.Name, v1alpha1.ProtectLabel)
	}
	return nil
}

func (r Remover) awaitCopiesUnused(ctx context.Context, volumes []*volume.Volume) error {
	return run.AwaitUnused(ctx, r.Runner, volume.Destinations(volumes))
}

// CheckFollows returns a pending error until the copy has begun to follow its primary after a failover. rbd-mirror
// would never delete it otherwise (findings/rbd-mirror-keeps-a-demoted-image.sh).
func (r Remover) CheckFollows(ctx context.Context, v *volume.Volume) error {
	if !v.From.Image.IsMirrored() {
		return nil
	}
	if err := observe.ReadImage(ctx, v.To); err != nil {
		return err
	}
	if newest := v.To.Image.Newest(); newest.IsDemotion() || newest.IsOrphan() {
		return observe.TransferPendingError(ctx, v.Pair, "doesn't follow the primary yet")
	}
	return nil
}

// showAndConfirm shows what is removed, and asks.
func (r Remover) showAndConfirm(ctx context.Context, volumes []*volume.Volume) error {
	err := volume.ForEach(volumes, func(v *volume.Volume) error {
		if err := r.PlanDeletion(ctx, v); err != nil {
			return err
		}
		r.Say(v, "stays in %s. The copy in %s will be deleted, along with its PVC and PersistentVolume. %s",
			v.From.Cluster.Name, v.To.Cluster.Name, v.To.Deletion.Describe(time.Now()))
		return r.AnnouncePoints(ctx, v)
	})
	if err != nil {
		return err
	}
	return r.RequireConfirmation("Remove these copies? The volumes will no longer survive the loss of their cluster.")
}

func (r Remover) checkAgain(ctx context.Context, volumes []*volume.Volume) error {
	err := volume.ForEach(volumes, func(v *volume.Volume) error {
		if err := errors.Join(observe.ReadImage(ctx, v.From), observe.ReadImage(ctx, v.To)); err != nil {
			return err
		}
		return errors.Join(r.Check(ctx, v), r.CheckPoints(ctx, v))
	})
	if err != nil {
		return err
	}
	return r.awaitCopiesUnused(ctx, volumes)
}

// DeleteObjects deletes the PVC, the CSI driver's record and the PersistentVolume of the copy, and the results of its
// verification. The PersistentVolume goes last, because the next run needs it to find the others after an interruption.
func (r Remover) DeleteObjects(ctx context.Context, v *volume.Volume) error {
	s := v.To
	if err := change.RecordDeletion(ctx, r.Runner, s); err != nil {
		return err
	}
	if err := s.DeleteClaim(ctx, r.Writer(s)); err != nil {
		return err
	}
	if err := s.ReleaseAttachments(ctx, r.Writer(s)); err != nil {
		return err
	}
	if err := change.RemoveCSIRecord(ctx, r.Runner, s); err != nil {
		return err
	}
	err := errors.Join(change.ForgetVerification(ctx, r.Runner, s), change.ForgetVerification(ctx, r.Runner, v.From))
	if err != nil {
		return err
	}
	return s.DeletePV(ctx, r.Writer(s))
}

// EndMirroring removes the schedule of the original and disables its mirroring, which makes rbd-mirror move the copy to
// the trash.
func (r Remover) EndMirroring(ctx context.Context, v *volume.Volume) error {
	s := v.From
	// Ceph only finds the schedule of an image that is mirrored.
	if s.Image.IsMirrored() {
		current, err := observe.Schedule(ctx, s)
		if err != nil {
			return err
		}
		if err := change.RemoveSchedules(ctx, r.Runner, s, current, 0); err != nil {
			return err
		}
	}
	// An interrupted run can leave the state "disabling".
	if s.Image.Mirroring.State != "" {
		if err := change.Mirroring(ctx, r.Runner, s, "disable mirroring", "disable"); err != nil {
			return err
		}
	}
	for _, side := range v.Sides() {
		if err := change.RecordRestrictions(ctx, r.Runner, side, rbd.Restrictions{}); err != nil {
			return err
		}
		if err := change.ForgetSets(ctx, r.Runner, side); err != nil {
			return err
		}
		if err := change.ForgetRemap(ctx, r.Runner, side); err != nil {
			return err
		}
	}
	if err := change.RestoreMapOptions(ctx, r.Runner, s); err != nil {
		return err
	}
	return r.Change(ctx, s, "remove the PersistentVolume from the image's metadata",
		func() error { return s.Pool().SetMetadata(ctx, s.ImageName, v1alpha1.VolumeMetadataKey, "") })
}

// CheckRemoved returns a pending error while the copy or its PersistentVolume exists. In a full pool, rbd-mirror can't
// remove the copy, so one that is to be deleted permanently is left to DeleteCopy.
func (r Remover) CheckRemoved(ctx context.Context, v *volume.Volume) error {
	if err := observe.ReadImage(ctx, v.To); err != nil {
		return err
	}
	isLeftToUs := v.To.Deletion.IsPermanent && v.To.Image.ID == v.To.Deletion.ImageID && observe.IsPoolFull(ctx, v.To)
	if v.To.Image.Exists() && !isLeftToUs {
		return observe.DaemonPendingError(ctx, v.Pair, "rbd-mirror in %s hasn't removed the copy yet",
			v.To.Cluster.Name)
	}
	return v.To.CheckDeleted(ctx)
}

// DeleteCopy deletes a copy without a delete delay from the trash, where it could otherwise wait for older entries.
func (r Remover) DeleteCopy(ctx context.Context, v *volume.Volume) error {
	return change.FinishDeletion(ctx, r.Runner, v.To)
}

// deleteSpareCopy is like DeleteCopy, but leaves the copy if the original has disappeared since the last check.
func (r Remover) deleteSpareCopy(ctx context.Context, v *volume.Volume) error {
	if !v.To.Deletion.IsPermanent {
		return nil
	}
	if err := observe.ReadImage(ctx, v.From); err != nil {
		return err
	}
	if !v.From.Image.Exists() {
		return obstacle.Refuse("its image in %s has disappeared in the meantime, so the copy isn't deleted. The copy "+
			"has no delete delay, so recover it from the trash in %s right away (%s)", v.From.Cluster.Name,
			v.To.Cluster.Name, volume.TrashPage)
	}
	return r.DeleteCopy(ctx, v)
}

func (r Remover) unmark(ctx context.Context, v *volume.Volume) error {
	s := v.From
	found, err := s.Unmark(ctx, r.Writer(s))
	if err != nil {
		return err
	}
	if found.KeepsRetain {
		r.Say(v, "PersistentVolume %s in %s isn't bound, so it keeps the reclaim policy Retain. With its original "+
			"policy Delete, its data would be deleted now", s.PV.Name, s.Cluster.Name)
	}
	if !found.HasPV {
		r.Say(v, "%s keeps its image %s, which has no PersistentVolume", s.Cluster.Name, s.Spec())
	}
	r.Conclude(v, "no longer protected; it now only exists in %s", s.Cluster.Name)
	return nil
}
