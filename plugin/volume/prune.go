package volume

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// prune deletes released volumes in both clusters. It first does what unprotect does, and then deletes the original.
//
// Running the command again continues after an interruption. These are the steps, and what an interruption after each
// one leaves behind:
//
//	lock                  An entry in the ConfigMap of locks in each cluster, which expires after 30 seconds.
//	read                  Nothing, except that it undoes a forced failover that was killed before its promotion.
//	choose the volumes    Nothing. These steps check that the volume has no PVC and no snapshots, that its images
//	check                 agree, and that no client has either of them open. They check again after the question,
//	wait until unused     because the answer can take long.
//	wait for the mirror
//	confirm
//	check again
//	mark the PV           The original has a PV that no PVC can bind to. It leads the next run to the volume.
//	delete the objects    The copy has lost its PVC, the driver's record and its PV.
//	end mirroring         Mirroring is disabled, and rbd-mirror moves the copy to the trash.
//	wait for the removal  Only the original is left.
//	delete the original   Its image, the driver's record and its PV are gone, in that order.

// Prune deletes the selected volumes that are released, after the user has agreed. The order of the clusters doesn't
// matter.
func Prune(ctx context.Context, o Options, a, b Cluster) Report {
	return o.run(ctx, func(ctx context.Context, r *runner) error {
		volumes, err := findPairs(ctx, r, a, b, pvc.AnyClass, func(v *volume) bool {
			isMarked := v.protection == protected || v.from.IsMarked() || v.to.IsMarked()
			return isMarked && (len(r.Names) > 0 || !v.from.IsClaimed() || !v.to.IsClaimed())
		})
		if len(r.Names) == 0 && len(volumes) == 0 && obstacle.IsRefused(err) {
			r.announce("None of the selected volumes is released.")
			return nil
		}
		if err != nil {
			return err
		}
		runSteps(ctx, r, volumes, pruner{unprotector{r}}.steps())
		return nil
	})
}

type pruner struct{ unprotector }

func (p pruner) steps() []step[*volume] {
	return []step[*volume]{
		{name: "lock", all: lockBothSides[*volume](p.runner)},
		{name: "read", each: p.read},
		{name: "choose the volumes", each: p.choose, isIndependent: true},
		{name: "check", each: p.check, isIndependent: true},
		{name: "wait until unused", all: p.checkUnused, isIndependent: true},
		{name: "wait for the mirror", each: p.checkFollows, isIndependent: true},
		{name: "confirm", all: p.showAndConfirm},
		{name: "check again", all: p.checkAgain},
		{name: "mark the PV", each: p.markOriginal, isIndependent: true},
		{name: "delete the objects", each: p.deleteObjects, isIndependent: true},
		{name: "end mirroring", each: p.endMirroring, when: hasOriginal, isIndependent: true},
		{name: "wait for the removal", each: p.checkRemoved, needsWrites: true, isIndependent: true},
		{name: "delete the original", each: p.deleteOriginal, isIndependent: true},
	}
}

func hasOriginal(v *volume) bool { return v.from.image.Exists() }

// isAlmostPruned returns whether only the PersistentVolume of the original is left.
func isAlmostPruned(v *volume) bool {
	return !v.from.image.Exists() && !v.to.image.Exists() && v.from.HasPV() && !v.to.HasPV() && v.from.IsRetired()
}

// choose skips a volume that isn't released, and refuses one that only looks released because it is hidden.
func (p pruner) choose(_ context.Context, v *volume) error {
	if !v.from.HasPV() && !v.from.image.Exists() {
		v.pair = v.reversed()
	}
	if !v.from.image.IsWritable() && !isAlmostPruned(v) || v.checkNotSplit() != nil {
		return nil //nolint:nilerr // The next step refuses it.
	}
	// Unlike pair.findRelease, this also finds a volume whose mirroring an interrupted run has ended.
	v.release = v.from.Release(v.to.RecordedRelease(), time.Now())
	if v.release != nil || v.from.IsHidden() {
		return v.checkNotHidden()
	}
	hasNamesake := len(filter(p.volumes, func(other *volume) bool { return other.key == v.key })) > 1
	if len(p.Names) > 0 && !hasNamesake {
		return obstacle.Refuse("it isn't released, because it still has its PVC in %s", v.from.cluster.Name)
	}
	v.isSkipped, v.conclusion = true, "it isn't released"
	return nil
}

// check refuses a volume whose images disagree, or whose image other images depend on.
func (p pruner) check(ctx context.Context, v *volume) error {
	if isAlmostPruned(v) {
		return nil
	}
	if err := errors.Join(p.unprotector.check(ctx, v), checkOnlyPV(v.from), checkOnlyPV(v.to)); err != nil {
		return err
	}
	return checkNoDependents(ctx, v.from)
}

// checkNoDependents refuses an image that Ceph can't delete because of its snapshots or clones.
func checkNoDependents(ctx context.Context, s *side) error {
	descendants, err := s.pool().Descendants(ctx, s.imageName)
	switch {
	case err != nil:
		return s.cluster.unreadable("list its clones", err)
	case len(descendants) > 0:
		return obstacle.Refuse("VolumeSnapshots, clones or a rehearsal in %s still depend on it. Delete them, end the "+
			"rehearsal, or run rbd flatten for each of these images: %s", s.cluster.Name,
			strings.Join(descendants, ", "))
	case len(s.image.UserSnapshots) > 0:
		return obstacle.Refuse("its image in %s has snapshots. Remove those that rbd snap ls shows for %s",
			s.cluster.Name, s.spec())
	}
	return nil
}

// checkOnlyPV refuses an image that a second PersistentVolume leads to, because its data may still be wanted there.
func checkOnlyPV(s *side) error {
	for i := range s.cluster.Volumes {
		other := &s.cluster.Volumes[i]
		if l, _ := locate(other); other != s.PV && l == s.location {
			return obstacle.Refuse("PersistentVolume %s in %s uses the same image. If you no longer need the data, "+
				"set the reclaim policy of that PersistentVolume to Retain, and delete it", other.Name, s.cluster.Name)
		}
	}
	return nil
}

// checkUnused doesn't wait for long, because nothing should have a released volume open.
func (p pruner) checkUnused(ctx context.Context, volumes []*volume) error {
	return awaitUnusedFor(ctx, p.runner, min(p.Timeout, lateClientTimeout), bothSides(volumes))
}

// showAndConfirm shows what is deleted, and asks.
func (p pruner) showAndConfirm(ctx context.Context, volumes []*volume) error {
	for _, refusal := range splitErrors(p.report().Err()) {
		p.Print(refusal.Error())
	}
	for _, v := range volumes {
		deletion, err := describeRemoval(ctx, v.to)
		if err != nil {
			return failureOf(v, err)
		}
		p.say(v, "its PVC in %s was deleted %s. Image %s (%s) will be deleted there, and so will its copy in %s. %s",
			v.from.cluster.Name, v.release, v.from.spec(), formatBytes(v.from.image.Size), v.to.cluster.Name, deletion)
		if v.from.IsUnused() {
			p.warnOf(v, "no pod has been seen using it since it moved to %s, so a deployment tool may have "+
				"deleted its PVC by mistake", v.from.cluster.Name)
		}
	}
	return p.confirm("Delete the data of these volumes in both clusters?")
}

func (p pruner) checkAgain(ctx context.Context, volumes []*volume) error {
	err := forEach(volumes, func(v *volume) error {
		if err := errors.Join(v.from.read(ctx), v.to.read(ctx), v.from.CheckUnchanged(ctx)); err != nil {
			return err
		}
		return p.check(ctx, v)
	})
	if err != nil {
		return err
	}
	return p.checkUnused(ctx, volumes)
}

func (p pruner) markOriginal(ctx context.Context, v *volume) error {
	return writePV(ctx, p.runner, v.from, map[string]string{v1alpha1.ReleasedAnnotation: v.release.Annotation()})
}

// deleteOriginal deletes the PersistentVolume last, because it leads the next run to the rest.
func (p pruner) deleteOriginal(ctx context.Context, v *volume) error {
	s := v.from
	ctx = p.forLongRequest(ctx)
	if err := p.change(s, "delete its image", func() error { return s.pool().Remove(ctx, s.imageName) }); err != nil {
		return err
	}
	if _, isProvisioned := handleOf(s.PV); isProvisioned && s.Claim.Spec.DataSource != nil {
		err := p.change(s, "delete the image that the driver cloned it from",
			func() error { return s.pool().RemoveTemporaryImage(ctx, s.imageName) })
		if err != nil {
			return err
		}
	}
	if err := removeCSIRecord(ctx, p.runner, s); err != nil {
		return err
	}
	if err := s.DeletePV(ctx, p.writer(s)); err != nil {
		return err
	}
	p.conclude(v, "deleted in both clusters")
	return nil
}
