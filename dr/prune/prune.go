// Package prune deletes released volumes in both clusters, for volume prune. Removing the copy belongs in package
// unprotect, so this package only adds its own checks and the deletion of the original.
package prune

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/unprotect"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// volume prune first does what volume unprotect does, and then deletes the original.
//
// Running the command again continues after an interruption. These are the steps, and what an interruption after each
// one leaves behind:
//
//	lock                  An entry in the ConfigMap of locks in each cluster, which expires after 30 seconds.
//	read                  Nothing, except that it undoes a forced failover that was killed before its promotion.
//	choose the volumes    Nothing. These steps check that the volume has no PVC and no snapshots, that its images
//	check the names       agree, and that nothing uses either of them or a recovery point. They check again after the
//	check the hold        question, because the answer can take long. Only --older-than checks the hold.
//	check
//	wait until unused
//	wait for the mirror
//	confirm
//	check again
//	check the hold again
//	mark the PV           The original has a PV that no PVC can bind to. It leads the next run to the volume.
//	delete the points     The recovery points are gone in both clusters.
//	delete the objects    The copy has lost its PVC, the driver's record and its PV.
//	end mirroring         Mirroring is disabled, and rbd-mirror moves the copy to the trash.
//	wait for the removal  The copy is in the trash, and its PV is gone.
//	delete the copy       A copy without a delete delay is gone from the trash.
//	delete the original   Its image, the driver's record and its PV are gone, in that order.

// Run deletes the selected volumes that are released, after the user has agreed. The order of the clusters doesn't
// matter.
func Run(ctx context.Context, o run.Options, a, b volume.Cluster) run.Report {
	return RunOlderThan(ctx, o, a, b, 0)
}

// RunOlderThan is Run for a schedule. It only deletes volumes that are known to have been released for longer than age,
// and whose recovery points aren't on hold. With an age of zero, it is the same as Run.
func RunOlderThan(ctx context.Context, o run.Options, a, b volume.Cluster, age time.Duration) run.Report {
	return o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		volumes, err := run.FindPairs(ctx, r, a, b, pvc.AnyClass, func(v *volume.Volume) bool {
			if !isMarked(v) {
				return false
			}
			return len(r.Names) > 0 || v.From.Binding() != pvc.Claimed || v.To.Binding() != pvc.Claimed
		})
		if len(r.Names) == 0 && len(volumes) == 0 && obstacle.IsRefused(err) {
			r.Announce("None of the selected volumes is released.")
			return nil
		}
		if err != nil {
			return err
		}
		r.WayBack.Text = "To keep a volume whose original hasn't been deleted yet, run volume rebind for it, " +
			"and then volume protect"
		run.Steps(ctx, r, volumes, pruner{Runner: r, olderThan: age}.steps())
		return nil
	})
}

// recentRelease is how long the deletion of a PVC may still be an unnoticed mistake, or a part of a planned failover.
const recentRelease = time.Hour

type pruner struct {
	unprotect.Remover

	// olderThan is zero without --older-than.
	olderThan time.Duration
}

func (p pruner) steps() []run.Step[*volume.Volume] {
	isScheduled := func(*volume.Volume) bool { return p.olderThan > 0 }
	return []run.Step[*volume.Volume]{
		{Name: "lock", All: run.LockBothSides[*volume.Volume](p.Runner)},
		{Name: "read", Each: p.Read},
		{Name: "choose the volumes", Each: p.choose, IsIndependent: true},
		{Name: "check the names", All: p.checkNames, IsIndependent: true},
		{Name: "check the hold", All: p.skipHeld, When: isScheduled, IsIndependent: true},
		{Name: "check", Each: p.check, IsIndependent: true},
		{Name: "wait until unused", All: p.checkUnused, IsIndependent: true},
		{Name: "wait for the mirror", Each: p.CheckFollows, IsIndependent: true},
		{Name: "confirm", All: p.showAndConfirm},
		{Name: "check again", All: p.checkAgain},
		{Name: "check the hold again", All: p.skipHeld, When: isScheduled, IsIndependent: true},
		{Name: "mark the PV", Each: p.markOriginal, IsIndependent: true},
		{Name: "delete the points", Each: p.DeletePoints, IsIndependent: true},
		{Name: "delete the objects", Each: p.DeleteObjects, IsIndependent: true},
		{Name: "end mirroring", Each: p.EndMirroring, When: hasOriginal, IsIndependent: true},
		{Name: "wait for the removal", Each: p.CheckRemoved, NeedsWrites: true, IsIndependent: true},
		{Name: "delete the copy", Each: p.DeleteCopy, IsIndependent: true},
		{Name: "delete the original", Each: p.deleteOriginal, IsIndependent: true},
	}
}

// isMarked returns whether a volume is protected, or was before an interrupted run ended its mirroring.
func isMarked(v *volume.Volume) bool {
	return v.Protection == volume.Protected || v.From.IsMarked() || v.To.IsMarked()
}

func hasOriginal(v *volume.Volume) bool { return v.From.Image.Exists() }

// isAlmostPruned returns whether only the PersistentVolume of the original is left.
func isAlmostPruned(v *volume.Volume) bool {
	return !v.From.Image.Exists() && !v.To.Image.Exists() && v.From.HasPV() && !v.To.HasPV() &&
		v.From.IsMarkedReleased()
}

// choose skips a volume that isn't released, that isn't old enough, or that a failback has set aside and the user
// hasn't named. It refuses one that only looks released because it is shadowed.
func (p pruner) choose(_ context.Context, v *volume.Volume) error {
	if !v.From.HasPV() && !v.From.Image.Exists() {
		v.Pair = v.Reversed()
	}
	if isSetAside := v.From.IsSetAside() || v.To.IsSetAside(); isSetAside && (len(p.Names) == 0 || p.olderThan > 0) {
		why := "a failback has given its name to another volume, and it can hold the only real data. To delete it, " +
			"run the command with " + v.Arguments()
		if p.olderThan > 0 {
			why += ", and without --older-than"
		}
		return p.leave(v, why)
	}
	// A schedule doesn't fail because of a volume that it wouldn't have deleted anyway.
	onlyWantsOld := p.olderThan > 0 && len(p.Names) == 0
	lacksWritableImage := !v.From.Image.IsWritable() && !isAlmostPruned(v)
	if lacksWritableImage || v.CheckNotSplit() != nil {
		if onlyWantsOld {
			return p.leave(v, "it isn't primary in exactly one cluster, so it is unknown whether it is released")
		}
		return nil
	}
	// Unlike FindRelease, this also finds a volume whose mirroring an interrupted run has ended.
	v.Release = v.From.Release(v.To.RecordedRelease(), time.Now())
	if v.Release != nil && p.olderThan > 0 {
		if why := explainAge(v, p.olderThan, time.Now()); why != "" {
			return p.leave(v, why)
		}
	}
	if v.Release != nil || v.From.Binding() == pvc.Shadowed && !onlyWantsOld {
		return v.CheckNotShadowed()
	}
	// Unlike Namesakes, this also counts a volume whose mirroring an interrupted run has ended.
	hasNamesake := slices.ContainsFunc(p.Volumes, func(other *volume.Volume) bool {
		return other != v && other.Key == v.Key && isMarked(other)
	})
	mayMeanAnother := hasNamesake && !p.NamesVolumeOf(v)
	if len(p.Names) > 0 && !mayMeanAnother {
		return obstacle.Refuse("it isn't released, because it still has its PVC in %s", v.From.Cluster.Name)
	}
	v.MarkSkipped("it isn't released")
	return nil
}

// leave keeps a volume, and says why. That is only a failure if the user has asked for it by name.
func (p pruner) leave(v *volume.Volume, why string) error {
	if len(p.Names) > 0 {
		return obstacle.Refuse("%s", why)
	}
	v.MarkSkipped(why)
	p.Progress(v, "skipped: %s", why)
	return nil
}

// checkNames refuses released volumes that the user has named by a PVC which several of them have had.
func (p pruner) checkNames(_ context.Context, volumes []*volume.Volume) error {
	isReleased := func(v *volume.Volume) bool { return v.Release != nil }
	return volume.ForEach(volumes, func(v *volume.Volume) error {
		isNamedByClaim := len(p.Names) > 0 && !p.NamesVolumeOf(v)
		if isNamedByClaim && slices.ContainsFunc(p.Namesakes(v), isReleased) {
			return volume.AmbiguousNameError(v)
		}
		return nil
	})
}

// check refuses a volume whose images disagree, or whose image has other clones than unused recovery points.
func (p pruner) check(ctx context.Context, v *volume.Volume) error {
	if err := p.CheckPoints(ctx, v); err != nil {
		return err
	}
	if isAlmostPruned(v) {
		return nil
	}
	if err := errors.Join(p.Remover.Check(ctx, v), volume.CheckOnlyPV(v.From), volume.CheckOnlyPV(v.To)); err != nil {
		return err
	}
	found, err := points.ReadOf(ctx, v.From)
	if err != nil {
		return err
	}
	return observe.CheckNoDependents(ctx, v.From, found.Specs(v.From.PoolName)...)
}

// checkUnused refuses volumes that are in use. It only waits briefly, because nothing should have a released volume
// open.
func (p pruner) checkUnused(ctx context.Context, volumes []*volume.Volume) error {
	return run.AwaitUnusedWithin(ctx, p.Runner, min(p.Timeout, run.LateClientTimeout), volume.BothSides(volumes))
}

// showAndConfirm shows what is deleted, and asks.
func (p pruner) showAndConfirm(ctx context.Context, volumes []*volume.Volume) error {
	for _, refusal := range volume.SplitErrors(p.Report().Err()) {
		p.Print(refusal.Error())
	}
	for _, v := range volumes {
		if err := p.PlanDeletion(ctx, v); err != nil {
			return volume.FailureOf(v, err)
		}
		p.Say(v, "its PVC in %s was deleted %s. Image %s (%s) will be deleted there, and so will its copy in %s. %s",
			v.From.Cluster.Name, v.Release, v.From.Spec(), volume.FormatBytes(v.From.Image.Size), v.To.Cluster.Name,
			v.To.Deletion.Describe(time.Now()))
		if err := p.AnnouncePoints(ctx, v); err != nil {
			return volume.FailureOf(v, err)
		}
		if err := p.doubtDeletion(ctx, v); err != nil {
			return volume.FailureOf(v, err)
		}
	}
	run.SettleDoubts(p.Runner, volumes, "delete these volumes")
	if !slices.ContainsFunc(volumes, (*volume.Volume).IsActive) {
		return nil
	}
	return p.RequireConfirmation("Delete the data of these volumes in both clusters?")
}

// doubtDeletion doubts a volume whose PVC doesn't seem to have been deleted on purpose.
func (p pruner) doubtDeletion(ctx context.Context, v *volume.Volume) error {
	s := v.From
	pods, err := s.Cluster.Pods(ctx, v.Key.Namespace)
	if err != nil {
		return err
	}
	waiting := slices.IndexFunc(pods, func(pod corev1.Pod) bool { return pvc.Uses(pod, v.Key.Name) })
	isRecent := s.IsReleaseUnnoticed() || time.Since(v.Release.Since) < recentRelease
	doubt := volume.Doubt{Kind: volume.DeletedByMistakeDoubt, Remedy: v.DescribeRebind()}
	switch {
	case isAlmostPruned(v):
		return nil
	case s.IsUnused():
		doubt.Text = fmt.Sprintf("no pod has been seen using it since it moved to %s, so a deployment tool may have "+
			"deleted its PVC by mistake", s.Cluster.Name)
	case s.Rival() != nil:
		doubt.Text = fmt.Sprintf("a new PVC of the same name in %s doesn't have this volume, so a deployment tool may "+
			"have deleted the PVC by mistake and created it again", s.Cluster.Name)
	case waiting >= 0:
		doubt.Text = fmt.Sprintf("pod %s in %s is waiting for its PVC, which may have been deleted by mistake",
			pods[waiting].Name, s.Cluster.Name)
	case isRecent && p.olderThan == 0:
		doubt.Text = fmt.Sprintf("its PVC in %s was deleted less than an hour ago, which may have been a mistake or "+
			"a step of a planned failover", s.Cluster.Name)
	default:
		return nil
	}
	v.AddDoubt(doubt)
	return nil
}

func (p pruner) checkAgain(ctx context.Context, volumes []*volume.Volume) error {
	err := volume.ForEach(volumes, func(v *volume.Volume) error {
		if err := errors.Join(observe.ReadImage(ctx, v.From), observe.ReadImage(ctx, v.To),
			v.From.CheckUnchanged(ctx)); err != nil {
			return err
		}
		return p.check(ctx, v)
	})
	if err != nil {
		return err
	}
	return p.checkUnused(ctx, volumes)
}

func (p pruner) markOriginal(ctx context.Context, v *volume.Volume) error {
	return change.WritePV(ctx, p.Runner, v.From, map[string]string{v1alpha1.ReleasedAnnotation: v.Release.Annotation()})
}

// deleteOriginal deletes the image, the CSI driver's record and the PersistentVolume. The PersistentVolume goes last,
// because the next run needs it to find the others after an interruption.
func (p pruner) deleteOriginal(ctx context.Context, v *volume.Volume) error {
	s := v.From
	ctx = p.ForLongRequest(ctx)
	if err := p.Change(ctx, s, "delete its image",
		func() error { return s.Pool().Remove(ctx, s.ImageName) }); err != nil {
		return err
	}
	if _, isProvisioned := volume.HandleOf(s.PV); isProvisioned && s.Claim.Spec.DataSource != nil {
		err := p.Change(ctx, s, "delete the image that the driver cloned it from",
			func() error { return s.Pool().RemoveTemporaryImage(ctx, s.ImageName) })
		if err != nil {
			return err
		}
	}
	if err := change.RemoveCSIRecord(ctx, p.Runner, s); err != nil {
		return err
	}
	if err := s.DeletePV(ctx, p.Writer(s)); err != nil {
		return err
	}
	if v.To.Deletion.IsPermanent {
		p.Conclude(v, "deleted in both clusters")
	} else {
		p.Conclude(v, "deleted, but its copy may still take up space in the trash in %s", v.To.Cluster.Name)
	}
	return nil
}
