package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/pvc"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// protect mirrors volumes to the other cluster, and creates their PVs and PVCs there. It checks all volumes before it
// changes the first one. After that, a volume that fails doesn't stop the others.
//
// Running the command again continues after an interruption. The volume stays usable in the first cluster the whole
// time. These are the steps, and what an interruption after each one leaves behind:
//
//	plan the objects      Nothing.
//	lock                  An entry in the ConfigMap of locks in each cluster, which expires after 30 seconds.
//	check                 Nothing, except that it undoes a forced failover that was killed before its promotion.
//	choose the work       Nothing. It skips the volumes that are mirrored in the other direction.
//	restore the PVC       This is the only step for a volume that can't be mirrored in this direction now, but whose
//	                      PVC was deleted in the second cluster. That PVC exists again.
//	mark the PV           In the first cluster, the PV has the reclaim policy Retain and our annotations, and the
//	                      image has a description of the PV in its metadata. Nothing is mirrored yet.
//	start mirroring       Ceph copies the image once. When that copy has arrived, a forced failover finds it through
//	                      its metadata, although the second cluster has no objects for it.
//	pass on the interval  If the second cluster already has a PV for the volume, that PV has the new interval.
//	schedule snapshots    Ceph keeps the copy up to date.
//	wait for the copy     The second cluster has a complete copy.
//	write the objects     The second cluster has the CSI driver's record, the PV and the PVC. They come last, so that
//	                      a PVC there always has a complete copy behind it.

// ProtectOptions are the user's choices for Protect. All of them are optional.
type ProtectOptions struct {
	// StorageClass names the class in the second cluster that supplies the driver and the Secrets.
	StorageClass string
	// Interval is the time between two snapshots. If it is zero, a volume keeps the interval that it has.
	Interval rbd.Interval
	// OnlyNew is for a run on a schedule. Such a run neither locks nor changes a volume that has been protected before,
	// and a volume that fails its checks doesn't hold up the others.
	OnlyNew bool
}

// Protect mirrors the selected volumes from one cluster to the other.
func (o Options) Protect(ctx context.Context, from, to Cluster, choices ProtectOptions) Report {
	return o.run(ctx, func(ctx context.Context, r *runner) error {
		p := protector{r, choices}
		tasks, err := p.findTasks(ctx, from, to)
		if err != nil {
			return err
		}
		runSteps(ctx, r, tasks, p.steps())
		return nil
	})
}

type protector struct {
	*runner

	choices ProtectOptions
}

func (p protector) steps() []step[*protectTask] {
	needsOnlyClaim := func(t *protectTask) bool { return t.onlyClaim }
	isMirrored := func(t *protectTask) bool { return !t.onlyClaim }
	return []step[*protectTask]{
		{name: "plan the objects", each: p.planObjects, isIndependent: p.choices.OnlyNew},
		{name: "lock", all: lockBothSides[*protectTask](p.runner)},
		{name: "check", each: p.check, isIndependent: p.choices.OnlyNew},
		{name: "choose the work", all: p.chooseWork},
		{name: "restore the PVC", each: p.restoreClaim, when: needsOnlyClaim, isIndependent: true},
		{name: "mark the PV", each: p.markSource, when: isMirrored, isIndependent: true},
		{name: "start mirroring", each: p.startMirroring, when: isMirrored, isIndependent: true},
		{name: "pass on the interval", each: p.passOnInterval, when: isMirrored, isIndependent: true},
		{name: "schedule snapshots", each: p.schedule, when: isMirrored, isIndependent: true},
		{name: "wait for the copy", each: p.checkCopy, when: isMirrored, needsWrites: true, isIndependent: true},
		{name: "write the objects", each: p.writePeerObjects, when: isMirrored, isIndependent: true},
	}
}

// protectTask is the protection of one volume.
type protectTask struct {
	*volume

	// onlyClaim is true if the command only restores the PVC in the second cluster.
	onlyClaim bool
	// interval is the time between two snapshots that the volume gets.
	interval rbd.Interval
}

// findTasks returns the selected volumes of the first cluster that are in mirrored pools.
func (p protector) findTasks(ctx context.Context, a, b Cluster) ([]*protectTask, error) {
	from, to := p.readInventories(ctx, a, b)
	if err := errors.Join(from.Err, to.Err); err != nil {
		return nil, err
	}
	found := p.find(ctx, from, to)
	accepts := func(v *volume) bool {
		return v.protection == protected || v.protection != otherStorage && v.from.HasClaim()
	}
	var tasks []*protectTask
	for _, v := range found {
		// The second cluster only gets its PersistentVolume when the first copy has arrived.
		isNew := v.from.HasClaim() && (!v.from.IsMarked() || !v.to.IsMarked())
		switch {
		case accepts(v) && (isNew || !p.choices.OnlyNew):
			v.accept()
			tasks = append(tasks, &protectTask{volume: v})
		case !accepts(v) && v.from.HasClaim() && len(p.Names) == 0:
			p.skip(v, "%v", v.reason)
		}
	}
	if err := p.checkNames(found, accepts); err != nil {
		return nil, err
	}
	p.warnOfUntestedReleases(ctx, from, to)
	if len(tasks) > 0 {
		return tasks, nil
	}
	if !p.choices.OnlyNew {
		return nil, p.errNothingSelected(nil, "PVC of "+a.Name+" in a mirrored pool")
	}
	p.announce("%s has no new volume to protect.", a.Name)
	return nil, nil
}

// planObjects builds the objects that the second cluster lacks, without writing them.
func (p protector) planObjects(ctx context.Context, t *protectTask) error {
	if t.protection == undecided {
		return t.reason
	}
	if t.from.PV != nil {
		if _, err := locate(t.from.PV); err != nil {
			return err
		}
	}
	return t.completeObjects(ctx, p.choices.StorageClass)
}

// check reads both images, and refuses a volume that Ceph wouldn't mirror or whose copy a pod couldn't use.
func (p protector) check(ctx context.Context, t *protectTask) error {
	if err := p.openPair(ctx, t.pair); err != nil {
		return err
	}
	t.onlyClaim = t.needsOnlyClaim()
	if t.isReversed() && !t.onlyClaim && len(p.Names) == 0 {
		// The next step skips it.
		return nil
	}
	if t.wantsClaim() {
		if err := t.to.CheckClaimable(ctx); err != nil {
			return err
		}
	}
	if err := t.to.checkUsable(ctx, t.from); err != nil {
		return err
	}
	if t.onlyClaim {
		return nil
	}
	if err := errors.Join(t.from.checkSource(), pvc.CheckNotHook(t.from.Claim)); err != nil {
		return err
	}
	if t.to.image.Phase() == rbd.Absent {
		if err := t.from.checkIndependent(ctx); err != nil {
			return err
		}
	}
	if err := t.checkPools(ctx); err != nil {
		return err
	}
	return errors.Join(t.checkDataPool(ctx), t.checkNotSplit())
}

// wantsClaim returns false if the user has deleted the PVC in the first cluster. Only a failover brings it back then.
func (t *protectTask) wantsClaim() bool { return t.from.HasClaim() }

func (t *protectTask) isReversed() bool { return t.to.image.IsPrimary() && !t.from.image.IsPrimary() }

// needsOnlyClaim returns whether the second cluster has lost the PVC of a protected volume, and can't receive the
// volume's data now.
func (t *protectTask) needsOnlyClaim() bool {
	hasLostClaim := t.wantsClaim() && !t.to.HasClaim() && t.to.image.IsMirrored()
	canReceive := t.from.image.IsPrimary() && t.checkNotSplit() == nil
	return hasLostClaim && !canReceive
}

// checkSource refuses an image that can't be the source of a mirror.
func (s *side) checkSource() error {
	switch s.image.Phase() {
	case rbd.Unmirrored, rbd.Restoring, rbd.Promoting, rbd.Primary:
	case rbd.Absent, rbd.Unlinked, rbd.Journaled:
		return s.checkMirrored()
	case rbd.FirstCopy, rbd.CompleteCopy, rbd.HalfCopied, rbd.Demoted, rbd.Orphaned, rbd.Hidden:
		return obstacle.Refuse("it is not primary in %s: list the cluster where it is primary first", s.cluster.Name)
	}
	return nil
}

// chooseWork skips the volumes that are mirrored in the other direction, and warns about risks to the
// others.
func (p protector) chooseWork(ctx context.Context, tasks []*protectTask) error {
	for _, t := range tasks {
		if t.isReversed() && !t.onlyClaim {
			// After a failover, this is routine for many volumes.
			t.isSkipped = true
			t.conclusion = fmt.Sprintf("it is mirrored from %s to %s", t.to.cluster.Name, t.from.cluster.Name)
			p.progress(t, "skipped: %s", t.conclusion)
		}
	}
	remaining := filter(tasks, (*protectTask).isActive)
	if len(remaining) == 0 && !p.choices.OnlyNew {
		return obstacle.Refuse("these volumes are primary in %s: list that cluster first", tasks[0].to.cluster.Name)
	}
	mirrored := filter(remaining, func(t *protectTask) bool { return !t.onlyClaim })
	p.warnOfUnsafeClasses(bothSides(mirrored))
	p.warnOfSharedPods(ctx, sources(mirrored))
	return nil
}

// restoreClaim is all that the command does for a volume that can't be mirrored in the given direction.
func (p protector) restoreClaim(ctx context.Context, t *protectTask) error {
	if err := p.writeObjects(ctx, t.pair, t.to.interval()); err != nil {
		return err
	}
	p.conclude(t, "%s has its PVC again. Its mirror and its interval are unchanged, because it can't be mirrored "+
		"from %s now", t.to.cluster.Name, t.from.cluster.Name)
	return t.checkNotSplit()
}

// markSource chooses the interval, and records the protection on the PersistentVolume and in the image.
func (p protector) markSource(ctx context.Context, t *protectTask) error {
	current, err := t.from.schedule(ctx)
	if err != nil {
		return err
	}
	t.interval = cmp.Or(p.choices.Interval, t.from.interval(current.Interval()))
	if err := p.writePV(ctx, t.from, intervalAnnotation(t.interval)); err != nil {
		return err
	}
	return p.storePVInImage(ctx, t.from)
}

// startMirroring takes the snapshot for which checkCopy waits. Enabling mirroring takes the first one.
func (p protector) startMirroring(ctx context.Context, t *protectTask) error {
	if t.from.image.IsMirrored() {
		return p.takeSnapshot(ctx, t.from)
	}
	if err := p.mirror(ctx, t.from, "enable mirroring", "enable"); err != nil {
		return err
	}
	return t.from.read(ctx)
}

// passOnInterval updates the interval in the second cluster right away. A disaster can come before the snapshot has
// arrived, and a forced failover only knows the annotation in that cluster.
func (p protector) passOnInterval(ctx context.Context, t *protectTask) error {
	if !t.to.IsMarked() || !t.to.HasPV() {
		return nil
	}
	return p.writePV(ctx, t.to, intervalAnnotation(t.interval))
}

func (p protector) schedule(ctx context.Context, t *protectTask) error {
	return p.ensureSchedule(ctx, t.from, t.interval)
}

// checkCopy returns a pending error until the new snapshot has arrived.
func (p protector) checkCopy(ctx context.Context, t *protectTask) error {
	if err := t.to.read(ctx); err != nil {
		return err
	}
	if !t.hasArrived() {
		return t.awaitsTransfer(ctx, "hasn't received the snapshot")
	}
	t.data = t.to.image.DataTime(t.from.image)
	return nil
}

func (p protector) writePeerObjects(ctx context.Context, t *protectTask) error {
	if err := p.copyClaimMetadata(ctx, t.pair); err != nil {
		return err
	}
	if err := p.writePeerPV(ctx, t.pair, t.interval); err != nil {
		return err
	}
	if t.wantsClaim() {
		if err := t.to.WriteClaim(ctx, p.writer(t.to)); err != nil {
			return err
		}
	}
	for _, warning := range t.to.DeploymentWarnings(&t.from.Volume) {
		p.say(t, "warning: %s", warning)
	}
	p.conclude(t, "protected: %s has a complete copy, and gets a new one every %s", t.to.cluster.Name, t.interval)
	return nil
}
