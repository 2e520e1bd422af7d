package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// protect mirrors volumes to the other cluster, and creates their PVs and PVCs there. It checks all volumes before it
// changes the first one, and a volume that fails doesn't stop the others.
//
// Running the command again continues after an interruption. The volume stays usable in the first cluster the whole
// time. These are the steps, and what an interruption after each one leaves behind:
//
//	plan the objects      Nothing.
//	lock                  An entry in the ConfigMap of locks in each cluster, which expires after 30 seconds.
//	read                  Nothing, except that it undoes a forced failover that was killed before its promotion.
//	retire                The standby of each released volume is marked, and may have lost its PVC. No other step
//	                      follows for those volumes.
//	check                 Nothing.
//	choose the work       Nothing. It skips the volumes that are mirrored in the other direction.
//	check the space       Nothing.
//	restore the PVC       This is the only step for a volume that can't be mirrored in this direction now, but whose
//	                      PVC was deleted in the second cluster. That PVC exists again.
//	flatten               With --flatten, a clone has its own copy of all data.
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
	// Interval is the time between two snapshots. If it is zero, a volume gets the interval in the annotation of its
	// PVC or its namespace, or else keeps the one that it has.
	Interval rbd.Interval
	// Flatten lets the command make a clone independent of its parent, which Ceph couldn't mirror otherwise.
	Flatten bool
	// OnlyProtected leaves out the PVCs that haven't been protected before. It is for a peer that has been rebuilt.
	OnlyProtected bool
}

// Protect mirrors the selected volumes from one cluster to the other.
func Protect(ctx context.Context, o Options, from, to Cluster, choices ProtectOptions) Report {
	return o.run(ctx, func(ctx context.Context, r *runner) error {
		p := protector{r, choices}
		first, second := readInventories(ctx, p.runner, from, to)
		if err := errors.Join(first.Err, second.Err); err != nil {
			return err
		}
		tasks, err := p.findTasks(ctx, first, second)
		if err != nil {
			return err
		}
		runSteps(ctx, r, tasks, p.steps())
		return reportMissingCopies(ctx, r, first)
	})
}

type protector struct {
	*runner

	choices ProtectOptions
}

func (p protector) steps() []step[*protectTask] {
	needsOnlyClaim := func(t *protectTask) bool { return t.onlyClaim }
	isMirrored := func(t *protectTask) bool { return !t.onlyClaim }
	isClone := func(t *protectTask) bool { return t.needsFlatten }
	return []step[*protectTask]{
		{name: "plan the objects", each: p.planObjects, isIndependent: true},
		{name: "lock", all: lockAvailable(p.runner, bothSides[*protectTask]), isIndependent: true},
		{name: "read", each: p.read, isIndependent: true},
		{name: "retire", all: p.retireReleased, isIndependent: true},
		{name: "check", each: p.check, isIndependent: true},
		{name: "choose the work", all: p.chooseWork},
		{name: "check the space", all: p.checkSpace, when: isMirrored, isIndependent: true},
		{name: "restore the PVC", each: p.restoreClaim, when: needsOnlyClaim, isIndependent: true},
		{name: "flatten", each: p.flattenSource, when: isClone, isIndependent: true},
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
	// needsFlatten is true for a clone that the command makes independent.
	needsFlatten bool
	// interval is the time between two snapshots that the volume gets.
	interval rbd.Interval
}

// findTasks returns the selected volumes of the first cluster that are in mirrored pools.
func (p protector) findTasks(ctx context.Context, from, to *inventory) ([]*protectTask, error) {
	found := find(ctx, p.runner, from, to)
	accepts := func(v *volume) bool {
		isCandidate := v.protection == unprotected || v.protection == undecided
		if isCandidate && p.choices.OnlyProtected && !v.from.IsMarked() {
			return false
		}
		return v.protection == protected || isCandidate && v.from.HasClaim()
	}
	var tasks []*protectTask
	for _, v := range found {
		switch {
		case accepts(v):
			v.accept()
			tasks = append(tasks, &protectTask{volume: v})
		case v.from.HasClaim() && len(p.Names) == 0:
			if v.protection == unprotected {
				v.reason = obstacle.Refuse("it hasn't been protected before")
			}
			p.skip(v, "%v", v.reason)
		}
	}
	if err := checkNames(p.runner, found, accepts); err != nil {
		return nil, err
	}
	warnOfUntestedReleases(ctx, p.runner, from, to)
	if len(tasks) == 0 {
		return nil, errNothingSelected(p.runner, nil, "PVC of "+from.Name+" in a mirrored pool")
	}
	return tasks, nil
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
	if t.protection == unprotected {
		if err := checkHidesNothing(ctx, t.from); err != nil {
			return err
		}
	}
	return completeObjects(ctx, t.pair, p.choices.StorageClass)
}

func (p protector) read(ctx context.Context, t *protectTask) error {
	return openPair(ctx, p.runner, t.pair)
}

// retireReleased tells the standbys of released volumes about that, and skips those volumes.
func (p protector) retireReleased(ctx context.Context, tasks []*protectTask) error {
	var due, recent []*volume
	for _, t := range tasks {
		switch t.release = t.findRelease(time.Now()); {
		case t.release == nil:
		case t.needsRetiring(time.Now()):
			due = append(due, t.volume)
		case t.standby().HasPV():
			recent = append(recent, t.volume)
		}
	}
	for _, v := range due {
		v.standby().FreeName()
	}
	err := errors.Join(retire(ctx, p.runner, due), forEach(recent, func(v *volume) error {
		return v.standby().MarkReleased(ctx, p.writer(v.standby()), *v.release)
	}))
	for _, t := range filter(tasks, func(t *protectTask) bool { return t.release != nil }) {
		p.skip(t, "%s", t.describeRelease())
		err = errors.Join(err, failureOf(t, t.checkNotHidden()))
	}
	return err
}

// check refuses a volume that Ceph wouldn't mirror or whose copy a pod couldn't use.
func (p protector) check(ctx context.Context, t *protectTask) error {
	if err := t.from.CheckNotHidden(); err != nil {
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
	if err := checkUsable(ctx, t.to, t.from); err != nil {
		return err
	}
	if t.onlyClaim {
		return nil
	}
	if err := checkMirrorable(ctx, t.pair); err != nil {
		return err
	}
	if t.to.image.Exists() {
		return nil
	}
	err := checkIndependent(ctx, t.from)
	if _, isClone := errors.AsType[flattenError](err); isClone && p.choices.Flatten {
		t.needsFlatten = true
		return nil
	}
	return err
}

// checkMirrorable refuses a volume that can't be mirrored in this direction. It doesn't look at the objects in the
// second cluster.
func checkMirrorable(ctx context.Context, p pair) error {
	if err := errors.Join(p.from.checkSource(), pvc.CheckNotHook(p.from.Claim)); err != nil {
		return err
	}
	if err := checkPools(ctx, p); err != nil {
		return err
	}
	return errors.Join(checkDataPool(ctx, p), p.checkNotSplit())
}

// wantsClaim returns false if the first cluster has no PVC for the volume. Only a failover brings it back then. It is
// also false if another PVC has the name in the second cluster: the volume is mirrored all the same, so that rebind has
// a copy to bind.
func (t *protectTask) wantsClaim() bool { return t.from.HasClaim() && !t.to.IsDisplaced() }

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
	if len(remaining) == 0 {
		return obstacle.Refuse("these volumes are primary in %s: list that cluster first", tasks[0].to.cluster.Name)
	}
	mirrored := filter(remaining, func(t *protectTask) bool { return !t.onlyClaim })
	warnOfUnsafeClasses(p.runner, bothSides(mirrored))
	warnOfImmediateBinding(p.runner, bothSides(mirrored))
	warnOfSharedPods(ctx, p.runner, sources(mirrored))
	warnOfUserIDs(ctx, p.runner, mirrored)
	return nil
}

// checkSpace refuses the first copies and the flattened clones that don't fit beside those that it has already
// accepted.
func (p protector) checkSpace(ctx context.Context, tasks []*protectTask) error {
	var copies, clones []pair
	var errs []error
	ctx = p.forLongRequest(ctx)
	for _, t := range filter(tasks, func(t *protectTask) bool { return !t.to.image.Exists() }) {
		err := checkCopySpace(ctx, copies, t.pair)
		if inPlace := (pair{t.from, t.from}); err == nil && t.needsFlatten {
			if err = checkCopySpace(ctx, clones, inPlace); err == nil {
				clones = append(clones, inPlace)
			}
		}
		if err == nil {
			copies = append(copies, t.pair)
		}
		errs = append(errs, failureOf(t, err))
	}
	return errors.Join(errs...)
}

func (p protector) flattenSource(ctx context.Context, t *protectTask) error {
	return flatten(ctx, p.runner, t.from)
}

// restoreClaim is all that the command does for a volume that can't be mirrored in the given direction.
func (p protector) restoreClaim(ctx context.Context, t *protectTask) error {
	if err := writeObjects(ctx, p.runner, t.pair, t.to.interval()); err != nil {
		return err
	}
	p.conclude(t, "%s has its PVC again. Its mirror and its interval are unchanged, because it can't be mirrored "+
		"from %s now", t.to.cluster.Name, t.from.cluster.Name)
	return t.checkNotSplit()
}

// markSource chooses the interval, and records the protection on the PersistentVolume and in the image.
func (p protector) markSource(ctx context.Context, t *protectTask) error {
	if err := p.markPV(ctx, t); err != nil {
		return err
	}
	return storePVInImage(ctx, p.runner, t.from)
}

// markPV is markSource without the write to the image. It also notes that a pod has used the volume since a failover.
func (p protector) markPV(ctx context.Context, t *protectTask) error {
	current, err := t.from.schedule(ctx)
	if err != nil {
		return err
	}
	asked := p.choices.Interval
	if asked == 0 {
		if asked, err = askedInterval(ctx, t.from); err != nil {
			return err
		}
	}
	t.interval = cmp.Or(asked, t.from.interval(current.Interval()))
	annotations := t.from.protectionAnnotations(t.interval)
	if t.from.IsUnused() {
		pod, err := t.from.RunningPod(ctx)
		if err != nil {
			return err
		}
		if pod != "" {
			annotations[v1alpha1.UnusedAnnotation] = ""
		}
	}
	return writePV(ctx, p.runner, t.from, annotations)
}

// startMirroring takes the snapshot for which checkCopy waits. Enabling mirroring takes the first one.
func (p protector) startMirroring(ctx context.Context, t *protectTask) error {
	if t.from.image.IsMirrored() {
		return takeSnapshot(ctx, p.runner, t.from)
	}
	if err := changeMirroring(ctx, p.runner, t.from, "enable mirroring", "enable"); err != nil {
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
	return writePV(ctx, p.runner, t.to, intervalAnnotation(t.interval))
}

func (p protector) schedule(ctx context.Context, t *protectTask) error {
	return ensureSchedule(ctx, p.runner, t.from, t.interval)
}

// checkCopy returns a pending error until the new snapshot has arrived.
func (p protector) checkCopy(ctx context.Context, t *protectTask) error {
	if err := t.to.read(ctx); err != nil {
		return err
	}
	if !t.hasArrived() {
		return t.awaitsTransfer(ctx, "hasn't received the snapshot yet")
	}
	t.data = t.to.image.DataTime(t.from.image)
	return nil
}

func (p protector) writePeerObjects(ctx context.Context, t *protectTask) error {
	if err := copyClaimMetadata(ctx, p.runner, t.pair); err != nil {
		return err
	}
	if err := writePeerPV(ctx, p.runner, t.pair, t.interval); err != nil {
		return err
	}
	if t.wantsClaim() {
		if err := t.to.WriteClaim(ctx, p.writer(t.to)); err != nil {
			return err
		}
	}
	if t.to.IsDisplaced() {
		return t.to.CheckClaimName()
	}
	for _, warning := range t.to.DeploymentWarnings(&t.from.Volume) {
		p.warnOf(t, "%s", warning)
	}
	p.conclude(t, "protected: %s has a complete copy, and gets a new one every %s", t.to.cluster.Name, t.interval)
	return nil
}
