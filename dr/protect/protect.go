// Package protect starts to mirror volumes and creates their standby PersistentVolumes and PVCs, for volume protect and
// the volume agent. Deciding which PVCs the agent protects belongs in package agent, and ending the mirroring in
// package unprotect.
package protect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/risk"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// volume protect mirrors volumes to the other cluster, and creates their PVs and PVCs there. It checks all volumes
// before it changes the first one, and a volume that fails doesn't stop the others.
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
//	check the writers     Nothing. It asks before a volume that several nodes have mapped gets the lock.
//	check the space       Nothing.
//	restore the PVC       This is the only step for a volume that can't be mirrored in this direction now, but whose
//	                      PVC was deleted in the second cluster. That PVC exists again.
//	flatten               With --flatten, a clone has its own copy of all data.
//	mark the PV           In the first cluster, the PV has the reclaim policy Retain and our annotations, and the
//	                      image has a description of the PV in its metadata. Nothing is mirrored yet.
//	make it safe          The image has the map options and the lock that mirroring needs. If a mapping can lack them,
//	                      a record says so first, and the volume isn't called protected.
//	list the mappings     That record has the mappings that have to end, or is gone if no copy can be damaged.
//	pass on the           Both clusters have a record of the allowed ServiceAccounts and the I/O limits, so a forced
//	restrictions          failover keeps them however early it comes. A copy that exists has them too.
//	start mirroring       Ceph copies the image once. When that copy has arrived, a forced failover finds it through
//	                      its metadata, although the second cluster has no objects for it.
//	pass on the interval  If the second cluster already has a PV for the volume, that PV has the new interval.
//	schedule snapshots    Ceph keeps the copy up to date.
//	wait for the copy     The second cluster has a complete copy.
//	write the objects     The second cluster has the CSI driver's record, the PV and the PVC. They come last, so that
//	                      a PVC there always has a complete copy behind it. A volume whose schedule has missed a
//	                      snapshot only fails after this step, because a failover needs the objects all the same.

// Options are the user's choices for Run. All of them are optional.
type Options struct {
	// StorageClass names the class in the second cluster that supplies the driver and the Secrets.
	StorageClass string
	// Interval is the time between two snapshots. If it is zero, a volume gets the interval in the annotation of its
	// PVC or its namespace, or else keeps the one that it has.
	Interval rbd.Interval
	// Flatten lets the command make a clone independent of its parent, which Ceph couldn't mirror otherwise.
	Flatten bool
	// OnlyProtected leaves out the PVCs that haven't been protected before. It is for a peer that has been rebuilt.
	OnlyProtected bool
	// PrecedesFailover leaves a PVC that shadows the new copy to that failover, which either rebinds or refuses it.
	PrecedesFailover bool
}

// Run mirrors the selected volumes from one cluster to the other.
func Run(ctx context.Context, o run.Options, from, to volume.Cluster, choices Options) run.Report {
	return o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		p := protector{r, choices}
		r.WayBack.Text = "To go back, run volume unprotect for the PVCs that weren't protected before"
		first, second := run.ReadInventories(ctx, p.Runner, from, to)
		if err := errors.Join(first.Err, second.Err); err != nil {
			return err
		}
		tasks, err := p.findTasks(ctx, first, second)
		if err != nil {
			return err
		}
		run.Steps(ctx, r, tasks, p.steps())
		status.Conclude(ctx, r, from, to, volume.Filter(tasks, func(t *task) bool { return !t.onlyClaim }),
			func(t *task) string {
				return fmt.Sprintf("%s has a complete copy, and gets a new one every %s", to.Name, t.interval)
			})
		return reportMissingCopies(ctx, r, from, to)
	})
}

type protector struct {
	*run.Runner

	choices Options
}

func (p protector) steps() []run.Step[*task] {
	needsOnlyClaim := func(t *task) bool { return t.onlyClaim }
	isMirrored := func(t *task) bool { return !t.onlyClaim }
	isClone := func(t *task) bool { return t.needsFlatten }
	checkCopy := run.ShowingFirstCopy(p.Runner, p.checkCopy)
	return []run.Step[*task]{
		{Name: "plan the objects", Each: p.planObjects, IsIndependent: true},
		{Name: "lock", All: run.LockAvailable(p.Runner, volume.BothSides[*task]), IsIndependent: true},
		{Name: "read", Each: p.read, IsIndependent: true},
		{Name: "retire", All: p.retireReleased, IsIndependent: true},
		{Name: "check", Each: p.check, IsIndependent: true},
		{Name: "choose the work", All: p.chooseWork},
		{Name: "check the writers", All: p.askAboutLocks, When: isMirrored, IsIndependent: true},
		{Name: "check the space", All: p.checkSpace, When: isMirrored, IsIndependent: true},
		{Name: "restore the PVC", Each: p.restoreClaim, When: needsOnlyClaim, IsIndependent: true},
		{Name: "flatten", Each: p.flattenSource, When: isClone, IsIndependent: true},
		{Name: "mark the PV", Each: p.markSource, When: isMirrored, IsIndependent: true},
		{Name: "make it safe", Each: p.makeSafe, When: isMirrored, IsIndependent: true},
		{Name: "list the mappings", All: p.listOldMappings, When: (*task).hasUnlistedMappings, IsIndependent: true},
		{Name: "pass on the restrictions", Each: p.passOnRestrictions, When: isMirrored, IsIndependent: true},
		{Name: "start mirroring", Each: p.startMirroring, When: isMirrored, IsIndependent: true},
		{Name: "pass on the interval", Each: p.passOnInterval, When: isMirrored, IsIndependent: true},
		{Name: "schedule snapshots", Each: p.schedule, When: isMirrored, IsIndependent: true},
		{Name: "wait for the copy", Each: checkCopy, When: isMirrored, NeedsWrites: true, IsIndependent: true},
		{Name: "write the objects", Each: p.writePeerObjects, When: isMirrored, IsIndependent: true},
	}
}

// task is the protection of one volume.
type task struct {
	*volume.Volume

	// onlyClaim is true if the command only restores the PVC in the second cluster.
	onlyClaim bool
	// needsFlatten is true for a clone that the command makes independent.
	needsFlatten bool
	// interval is the time between two snapshots that the volume gets.
	interval rbd.Interval
	// scheduleErr refuses a volume whose schedule had missed a snapshot when the command began.
	scheduleErr error
	// remap is nil unless the volume has, or has had, a mapping without the settings that mirroring needs.
	remap *records.Remap
}

// findTasks returns the selected volumes of the first cluster that are in mirrored pools.
func (p protector) findTasks(ctx context.Context, from, to *volume.Inventory) ([]*task, error) {
	found := run.Find(ctx, p.Runner, from, to)
	accepts := func(v *volume.Volume) bool {
		isCandidate := v.Protection == volume.Unprotected || v.Protection == volume.Undecided
		if isCandidate && p.choices.OnlyProtected && !v.From.IsMarked() {
			return false
		}
		if isCandidate && p.Namespace == "" && isInExcusedNamespace(v) {
			return false
		}
		canBeProtected := isCandidate && v.From.HasClaim()
		return v.Protection == volume.Protected || canBeProtected
	}
	if areOnlyInSecond(found) {
		return nil, p.swappedError(fmt.Sprintf("the selected PVCs are in %s, and not in %s", to.Name, from.Name),
			from.Name, to.Name)
	}
	var tasks []*task
	for _, v := range found {
		switch {
		case accepts(v):
			if reason := p.reasonToSkipClone(ctx, v); reason != nil {
				p.Skip(v, "%v", reason)
				p.WarnOf(v, "%s", volume.NewCloneNotice)
				continue
			}
			v.Accept()
			tasks = append(tasks, &task{Volume: v})
		case v.From.HasClaim() && len(p.Names) == 0:
			if isInExcusedNamespace(v) {
				v.Reason = obstacle.Refuse("its namespace has opted out with the label %s=false", v1alpha1.ProtectLabel)
			} else if v.Protection == volume.Unprotected {
				v.Reason = obstacle.Refuse("it hasn't been protected before")
			}
			p.Skip(v, "%v", v.Reason)
		}
	}
	if err := run.CheckNames(p.Runner, found, accepts); err != nil {
		return nil, err
	}
	risk.RunPreflight(ctx, p.Runner, from, to)
	if len(tasks) == 0 {
		return nil, run.NothingSelectedError(p.Runner, nil, "PVC of "+from.Name+" in a mirrored pool")
	}
	return tasks, nil
}

// isInExcusedNamespace returns whether the command only protects the volume if the user has selected its namespace.
func isInExcusedNamespace(v *volume.Volume) bool {
	isKeptLocal := v.Need.IsKeptLocal && !v.IsMarked()
	return v.Protection == volume.Unprotected && (isKeptLocal || !v.LacksCopy())
}

// planObjects builds the objects that the second cluster lacks, without writing them.
func (p protector) planObjects(ctx context.Context, t *task) error {
	if t.Protection == volume.Undecided {
		return t.Reason
	}
	if t.From.PV != nil {
		if _, err := volume.Locate(t.From.PV); err != nil {
			return err
		}
	}
	if t.Protection == volume.Unprotected {
		if err := observe.CheckShadowsNothing(ctx, t.From); err != nil {
			return err
		}
	}
	return observe.PlanMissingObjects(ctx, t.Pair, p.choices.StorageClass)
}

func (p protector) read(ctx context.Context, t *task) error {
	return change.OpenPair(ctx, p.Runner, t.Pair)
}

// retireReleased skips the released volumes, after it has marked their standbys as released or, if it is time for that,
// deleted their standby PVCs.
func (p protector) retireReleased(ctx context.Context, tasks []*task) error {
	var due, recent []*volume.Volume
	for _, t := range tasks {
		switch t.Release = t.FindRelease(time.Now()); {
		case t.Release == nil:
		case t.NeedsRetiring(*t.Release, time.Now()):
			due = append(due, t.Volume)
		case t.Standby().HasPV():
			recent = append(recent, t.Volume)
		}
	}
	for _, v := range due {
		v.Standby().FreeName()
	}
	err := errors.Join(change.Retire(ctx, p.Runner, due), volume.ForEach(recent, func(v *volume.Volume) error {
		return v.Standby().MarkReleased(ctx, p.Writer(v.Standby()), *v.Release)
	}))
	for _, t := range volume.Filter(tasks, func(t *task) bool { return t.Release != nil }) {
		p.Skip(t, "%s. %s", t.DescribeRelease(), t.DescribeRebind())
		err = errors.Join(err, volume.FailureOf(t, t.CheckNotShadowed()))
	}
	return err
}

// check refuses a volume that Ceph wouldn't mirror or whose copy a pod couldn't use.
func (p protector) check(ctx context.Context, t *task) error {
	if t.Protection == volume.Protected {
		if err := observe.CheckNotDeleted(ctx, t.Sides()...); err != nil {
			return err
		}
	}
	if err := t.From.CheckNotShadowed(); err != nil {
		return err
	}
	t.onlyClaim = t.needsOnlyClaim()
	if t.isReversed() && !t.onlyClaim && len(p.Names) == 0 {
		// The next step skips it.
		return nil
	}
	if t.wantsClaim() {
		if err := t.To.CheckClaimable(ctx); err != nil {
			return err
		}
	}
	if err := observe.CheckUsable(ctx, t.To, t.From); err != nil {
		return err
	}
	if t.onlyClaim {
		return nil
	}
	if err := checkMirrorable(ctx, t.Pair); err != nil {
		return err
	}
	if t.To.Image.Exists() {
		return nil
	}
	err := checkIndependent(ctx, t.From)
	if _, isClone := errors.AsType[flattenError](err); isClone && p.choices.Flatten {
		t.needsFlatten = true
		return checkSafeToFlatten(ctx, t.From)
	}
	return err
}

// checkMirrorable refuses a volume that can't be mirrored in this direction. It doesn't look at the objects in the
// second cluster.
func checkMirrorable(ctx context.Context, p volume.Pair) error {
	if err := errors.Join(p.From.CheckSource(), pvc.CheckNotHook(p.From.Claim)); err != nil {
		return err
	}
	if err := observe.CheckPools(ctx, p); err != nil {
		return err
	}
	return errors.Join(observe.CheckDataPool(ctx, p), observe.CheckPeerReadsData(ctx, p), p.CheckNotSplit())
}

// wantsClaim returns whether the second cluster should get a standby PVC. It shouldn't if the first cluster has no PVC
// for the volume, because only a failover brings such a volume back. It also shouldn't if another PVC already has the
// name there. The volume is still mirrored then, so that volume rebind has a copy to bind.
func (t *task) wantsClaim() bool { return t.From.HasClaim() && !t.To.IsDisplaced() }

func (t *task) isReversed() bool { return t.To.Image.IsPrimary() && !t.From.Image.IsPrimary() }

// needsOnlyClaim returns whether the second cluster has lost the PVC of a protected volume, and can't receive the
// volume's data now.
func (t *task) needsOnlyClaim() bool {
	hasLostClaim := t.wantsClaim() && !t.To.HasClaim() && t.To.Image.IsMirrored()
	canReceive := t.From.Image.IsPrimary() && t.CheckNotSplit() == nil
	return hasLostClaim && !canReceive
}

// chooseWork skips the volumes that are mirrored in the other direction, and warns about risks to the others.
func (p protector) chooseWork(ctx context.Context, tasks []*task) error {
	from, to := tasks[0].From.Cluster.Name, tasks[0].To.Cluster.Name
	reversed := volume.Filter(tasks, func(t *task) bool { return t.isReversed() && !t.onlyClaim })
	for _, t := range reversed {
		t.MarkSkipped(fmt.Sprintf("it is mirrored from %s to %s", to, from))
	}
	remaining := volume.Filter(tasks, (*task).IsActive)
	if len(remaining) == 0 {
		return p.swappedError("these volumes are primary in "+to, from, to)
	}
	for _, t := range reversed {
		// After a failover, this is routine for many volumes.
		p.Progress(t, "skipped: %s", t.Conclusion)
	}
	mirrored := volume.Filter(remaining, func(t *task) bool { return !t.onlyClaim })
	risk.WarnOfUserIDs(ctx, p.Runner, mirrored)
	return nil
}

// checkSpace refuses the first copies and the flattened clones that don't fit beside those that it has already
// accepted.
func (p protector) checkSpace(ctx context.Context, tasks []*task) error {
	var copies, clones []volume.Pair
	var errs []error
	ctx = p.ForLongRequest(ctx)
	for _, t := range volume.Filter(tasks, func(t *task) bool { return !t.To.Image.Exists() }) {
		err := checkCopySpace(ctx, copies, t.Pair)
		if inPlace := (volume.Pair{From: t.From, To: t.From}); err == nil && t.needsFlatten {
			if err = checkCopySpace(ctx, clones, inPlace); err == nil {
				clones = append(clones, inPlace)
			}
		}
		if err == nil {
			copies = append(copies, t.Pair)
		}
		errs = append(errs, volume.FailureOf(t, err))
	}
	return errors.Join(errs...)
}

func (p protector) flattenSource(ctx context.Context, t *task) error {
	return flatten(ctx, p.Runner, t.From)
}

// restoreClaim is all that the command does for a volume that can't be mirrored in the given direction.
func (p protector) restoreClaim(ctx context.Context, t *task) error {
	if err := change.WriteObjects(ctx, p.Runner, t.Pair, t.To.Interval()); err != nil {
		return err
	}
	p.Conclude(t, "%s has its PVC again. Its mirror and its interval are unchanged, because it can't be mirrored "+
		"from %s now", t.To.Cluster.Name, t.From.Cluster.Name)
	return t.CheckNotSplit()
}

// markSource chooses the interval, and records the protection on the PersistentVolume and in the image.
func (p protector) markSource(ctx context.Context, t *task) error {
	if err := p.markPV(ctx, t); err != nil {
		return err
	}
	return change.StorePVInImage(ctx, p.Runner, t.From)
}

// markPV chooses the interval, and records the protection on the PersistentVolume. It also removes the mark of an
// unused volume if a pod is now using it.
func (p protector) markPV(ctx context.Context, t *task) error {
	current, err := observe.Schedule(ctx, t.From)
	if err != nil {
		return err
	}
	asked := p.choices.Interval
	if asked == 0 {
		if asked, err = askedInterval(ctx, t.From); err != nil {
			return err
		}
	}
	t.interval = cmp.Or(asked, t.From.Interval(current.Chosen()))
	annotations := t.From.ProtectionAnnotations(t.interval)
	if t.From.IsUnused() {
		pod, err := t.From.RunningPod(ctx)
		if err != nil {
			return err
		}
		if pod != "" {
			annotations[v1alpha1.UnusedAnnotation] = ""
		}
	}
	return change.WritePV(ctx, p.Runner, t.From, annotations)
}

func (p protector) passOnRestrictions(ctx context.Context, t *task) error {
	return change.PassOnRestrictions(ctx, p.Runner, t.Pair)
}

// startMirroring takes the snapshot for which checkCopy waits. Enabling mirroring takes the first one.
func (p protector) startMirroring(ctx context.Context, t *task) error {
	if t.From.Image.IsMirrored() {
		return p.snapshotIfOnSchedule(ctx, t)
	}
	if err := change.Mirroring(ctx, p.Runner, t.From, "enable mirroring", "enable"); err != nil {
		return err
	}
	return observe.ReadImage(ctx, t.From)
}

// snapshotIfOnSchedule takes a snapshot, unless the schedule has missed one. A snapshot of the command would then hide
// the fault from volume status and from the alerts for three intervals, without repairing it.
func (p protector) snapshotIfOnSchedule(ctx context.Context, t *task) error {
	current, err := observe.Schedule(ctx, t.From)
	if err != nil {
		return err
	}
	t.scheduleErr = volume.CheckScheduleKept(t.From.Cluster.Name, t.From.Image, current.Interval(), time.Now())
	if isOnSchedule := t.scheduleErr == nil; isOnSchedule {
		return change.TakeSnapshot(ctx, p.Runner, t.From)
	}
	return nil
}

// passOnInterval updates the interval in the second cluster right away. A disaster can come before the snapshot has
// arrived, and a forced failover only knows the annotation in that cluster.
func (p protector) passOnInterval(ctx context.Context, t *task) error {
	if !t.To.IsMarked() || !t.To.HasPV() {
		return nil
	}
	return change.WritePV(ctx, p.Runner, t.To, volume.IntervalAnnotation(t.interval))
}

func (p protector) schedule(ctx context.Context, t *task) error {
	return change.EnsureSchedule(ctx, p.Runner, t.From, t.interval)
}

// checkCopy returns a pending error until the new snapshot has arrived.
func (p protector) checkCopy(ctx context.Context, t *task) error {
	if err := observe.ReadImage(ctx, t.To); err != nil {
		return err
	}
	if !t.HasArrived() {
		return observe.TransferPendingError(ctx, t.Pair, "hasn't received the snapshot yet")
	}
	t.DataTime = t.To.Image.DataTime(t.From.Image)
	return nil
}

func (p protector) writePeerObjects(ctx context.Context, t *task) error {
	// A first copy didn't exist when this was done before.
	if err := p.passOnRestrictions(ctx, t); err != nil {
		return err
	}
	if err := change.CopyClaimMetadata(ctx, p.Runner, t.Pair); err != nil {
		return err
	}
	if err := change.WritePeerPV(ctx, p.Runner, t.Pair, t.interval); err != nil {
		return err
	}
	if t.wantsClaim() {
		if err := t.To.WriteClaim(ctx, p.Writer(t.To)); err != nil {
			return err
		}
	}
	if t.To.IsDisplaced() && !p.choices.PrecedesFailover {
		return t.To.CheckClaimName()
	}
	if !t.To.Image.IsPrimary() {
		if err := t.To.CheckAdopted(t.From.Cluster.Inventory); err != nil {
			return err
		}
	}
	for _, warning := range t.To.DeploymentWarnings(ctx, &t.From.Volume) {
		p.WarnOf(t, "%s", warning)
	}
	for _, difference := range t.To.Differences(ctx, &t.From.Volume) {
		p.WarnOf(t, "%s", difference.Text)
	}
	if t.scheduleErr != nil {
		return t.scheduleErr
	}
	return status.RefuseDamagedCopy(ctx, t.Pair)
}
