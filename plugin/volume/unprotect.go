package volume

import (
	"context"
	"errors"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// unprotect ends the mirroring of volumes. Each volume stays in the cluster where it is primary, and the other cluster
// loses its copy with the PVC, the PV and the CSI driver's record. The application can keep running.
//
// Running the command again continues after an interruption. These are the steps, and what an interruption after each
// one leaves behind:
//
//	lock                  An entry in the ConfigMap of locks in each cluster, which expires after 30 seconds.
//	read                  Nothing, except that it undoes a forced failover that was killed before its promotion.
//	check                 Nothing. These steps check that there is exactly one writable image, that its PVC doesn't
//	check the labels      ask for protection, that its copy follows it, and that no pod uses the copy. They check
//	wait until unused     again after the question, because the answer can take long.
//	wait for the mirror
//	confirm
//	check again
//	delete the objects    The copy has lost its PVC, the driver's record and its PV, in that order. It is still
//	                      mirrored, and a forced failover would still find it through its metadata.
//	end mirroring         The schedule is gone, mirroring is disabled, and rbd-mirror moves the copy to the trash.
//	wait for the removal  The copy and its PV are gone. The remaining PV still has our annotations, which lead the
//	                      next run to the volume, and the reclaim policy Retain.
//	unmark the PV         The remaining PV is an ordinary one again.

// Unprotect ends the mirroring of the selected volumes, after the user has agreed. The order of the clusters doesn't
// matter.
func Unprotect(ctx context.Context, o Options, a, b Cluster) Report {
	return o.run(ctx, func(ctx context.Context, r *runner) error {
		volumes, err := findPairs(ctx, r, a, b, pvc.AnyClass, func(v *volume) bool {
			return v.protection == protected || v.from.IsMarked() || v.to.IsMarked()
		})
		if err != nil {
			return err
		}
		runSteps(ctx, r, volumes, unprotector{r}.steps())
		return nil
	})
}

type unprotector struct{ *runner }

func (u unprotector) steps() []step[*volume] {
	return []step[*volume]{
		{name: "lock", all: lockBothSides[*volume](u.runner)},
		{name: "read", each: u.read},
		{name: "check", each: u.check},
		{name: "check the labels", each: u.checkLabels},
		{name: "wait until unused", all: u.awaitCopiesUnused},
		{name: "wait for the mirror", each: u.checkFollows},
		{name: "confirm", all: u.showAndConfirm},
		{name: "check again", all: u.checkAgain},
		{name: "delete the objects", each: u.deleteObjects},
		{name: "end mirroring", each: u.endMirroring},
		{name: "wait for the removal", each: u.checkRemoved, needsWrites: true, isIndependent: true},
		{name: "unmark the PV", each: u.unmark, isIndependent: true},
	}
}

// read reads both images, and orders the sides so that from is kept and to is removed.
func (u unprotector) read(ctx context.Context, v *volume) error {
	if err := errors.Join(open(ctx, u.runner, v.from), open(ctx, u.runner, v.to)); err != nil {
		return err
	}
	if v.to.image.IsWritable() && !v.from.image.IsWritable() {
		v.pair = v.reversed()
	}
	return nil
}

// check refuses a volume if removing one side could remove the only good data.
func (u unprotector) check(ctx context.Context, v *volume) error {
	kept, removed := v.from, v.to
	switch kept.image.Phase() {
	case rbd.Primary:
		return errors.Join(v.checkSameData(), v.checkNotSplit(), checkPools(ctx, v.pair))
	case rbd.Unmirrored:
		// An interrupted run has already disabled the mirroring.
		if removed.image.IsWritable() {
			return obstacle.Refuse("both clusters have a writable image %s, and they aren't copies of each other. "+
				"Check which one you need, and remove the other one with its PVC and its PersistentVolume", kept.spec())
		}
		return nil
	case rbd.Journaled:
		return kept.checkMirrored()
	case rbd.Absent, rbd.Unlinked, rbd.FirstCopy, rbd.CompleteCopy, rbd.HalfCopied, rbd.Demoted, rbd.Orphaned,
		rbd.Hidden, rbd.Restoring, rbd.Promoting:
	}
	return obstacle.Refuse("it is primary in neither cluster, so nothing is removed: finish with volume failover")
}

// checkLabels refuses a volume that the volume agent would protect again.
func (u unprotector) checkLabels(ctx context.Context, v *volume) error {
	s := v.from
	if !s.IsClaimed() {
		return nil
	}
	namespace, err := s.cluster.Namespace(ctx, s.Claim.Namespace)
	if err != nil {
		return err
	}
	if pvc.AsksForProtection(s.Claim, namespace) {
		return obstacle.Refuse("its PVC or its namespace in %s still asks for protection. To opt out, give the PVC "+
			"the label %s=false, also in the manifest that it comes from", s.cluster.Name, v1alpha1.ProtectLabel)
	}
	return nil
}

func (u unprotector) awaitCopiesUnused(ctx context.Context, volumes []*volume) error {
	return awaitUnused(ctx, u.runner, destinations(volumes))
}

// checkFollows returns a pending error until the copy has begun to follow its primary after a failover. rbd-mirror
// would never delete it otherwise (findings/rbd-mirror-keeps-a-demoted-image.sh).
func (u unprotector) checkFollows(ctx context.Context, v *volume) error {
	if !v.from.image.IsMirrored() {
		return nil
	}
	if err := v.to.read(ctx); err != nil {
		return err
	}
	if newest := v.to.image.Newest(); newest.Namespace.State == "demoted" || newest.IsOrphan() {
		return v.awaitsTransfer(ctx, "doesn't follow the primary yet")
	}
	return nil
}

// showAndConfirm shows what is removed, and asks.
func (u unprotector) showAndConfirm(ctx context.Context, volumes []*volume) error {
	err := forEach(volumes, func(v *volume) error {
		deletion, err := describeRemoval(ctx, v.to)
		if err != nil {
			return err
		}
		u.say(v, "stays in %s. The copy in %s will be deleted, along with its PVC and PersistentVolume. %s",
			v.from.cluster.Name, v.to.cluster.Name, deletion)
		return nil
	})
	if err != nil {
		return err
	}
	return u.confirm("Remove these copies? The volumes will no longer survive the loss of their cluster.")
}

// describeRemoval says what becomes of a copy when its mirroring ends now.
func describeRemoval(ctx context.Context, s *side) (string, error) {
	if !s.image.Exists() {
		return "Its image there is already gone", nil
	}
	delay, err := s.pool().DeleteDelay(ctx, s.openName())
	return describeDeletion(delay, time.Now()), s.cluster.unreadable("read "+rbd.DeleteDelayOption, err)
}

func (u unprotector) checkAgain(ctx context.Context, volumes []*volume) error {
	err := forEach(volumes, func(v *volume) error {
		if err := errors.Join(v.from.read(ctx), v.to.read(ctx)); err != nil {
			return err
		}
		return u.check(ctx, v)
	})
	if err != nil {
		return err
	}
	return u.awaitCopiesUnused(ctx, volumes)
}

// deleteObjects deletes the PersistentVolume last, because it leads the next run to the other objects.
func (u unprotector) deleteObjects(ctx context.Context, v *volume) error {
	s := v.to
	if err := s.DeleteClaim(ctx, u.writer(s)); err != nil {
		return err
	}
	if err := s.ReleaseAttachments(ctx, u.writer(s)); err != nil {
		return err
	}
	if err := removeCSIRecord(ctx, u.runner, s); err != nil {
		return err
	}
	if err := errors.Join(forgetVerification(ctx, u.runner, s), forgetVerification(ctx, u.runner, v.from)); err != nil {
		return err
	}
	return s.DeletePV(ctx, u.writer(s))
}

// endMirroring makes rbd-mirror move the copy to the trash.
func (u unprotector) endMirroring(ctx context.Context, v *volume) error {
	s := v.from
	// Ceph only finds the schedule of an image that is mirrored.
	if s.image.IsMirrored() {
		current, err := s.schedule(ctx)
		if err != nil {
			return err
		}
		if err := removeSchedules(ctx, u.runner, s, current, 0); err != nil {
			return err
		}
	}
	// An interrupted run can leave the state "disabling".
	if s.image.Mirroring.State != "" {
		if err := changeMirroring(ctx, u.runner, s, "disable mirroring", "disable"); err != nil {
			return err
		}
	}
	return u.change(s, "remove the PersistentVolume from the image's metadata",
		func() error { return s.pool().SetMetadata(ctx, s.imageName, v1alpha1.VolumeMetadataKey, "") })
}

// checkRemoved returns a pending error while the copy or its PersistentVolume exists.
func (u unprotector) checkRemoved(ctx context.Context, v *volume) error {
	if err := v.to.read(ctx); err != nil {
		return err
	}
	if v.to.image.Exists() {
		return v.awaitsDaemon("rbd-mirror in %s hasn't removed the copy yet", v.to.cluster.Name)
	}
	return v.to.CheckDeleted(ctx)
}

func (u unprotector) unmark(ctx context.Context, v *volume) error {
	s := v.from
	found, err := s.Unmark(ctx, u.writer(s))
	if err != nil {
		return err
	}
	if found.KeepsRetain {
		u.say(v, "PersistentVolume %s in %s isn't bound, so it keeps the reclaim policy Retain. With its original "+
			"policy Delete, its data would be deleted now", s.PV.Name, s.cluster.Name)
	}
	if !found.HasPV {
		u.say(v, "%s keeps its image %s, which has no PersistentVolume", s.cluster.Name, s.spec())
	}
	u.conclude(v, "no longer protected; it now only exists in %s", s.cluster.Name)
	return nil
}
