package failover

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/journal"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/rebind"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/risk"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/verify"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// A planned failover makes the volumes primary in the other cluster without losing any data. It doesn't demote any
// volume before all of them are unused and have a correct copy, and it doesn't promote any before all demotions have
// arrived. So the volumes of an application move together.
//
// After an interruption, the same command continues, and the command with the clusters swapped goes back. These are the
// steps, and what an interruption after each one leaves behind:
//
//	lock                   An entry in the ConfigMap of locks in each cluster, which expires after 30 seconds.
//	check                  Nothing, except that it undoes a forced failover that was killed before its promotion. It
//	                       asks about released volumes, and leaves out those that stay.
//	estimate the downtime  Nothing.
//	confirm                Nothing.
//	retire                 The standbys of those released volumes have lost their PVCs.
//	rebind                 A PVC that had an empty volume in the receiving cluster leads to the copy, or is gone, and
//	                       the copy is reserved for its name. The empty volume is retained.
//	wait until unused      Nothing, except that a detach that had failed may have been retried.
//	take a snapshot        One more mirror snapshot. The volume is still primary where it was, and this remains true
//	wait for the snapshot  until the demotion.
//	compare                These are the steps of verify.Sequence. The result of the comparison is recorded in both
//	...                    clusters. If the copy differs, those ranges are written to the primary image again, with
//	compare again          the same data, and the next snapshot heals the copy. They are left out for a copy that the
//	                       preparation has found to be equal.
//	check the repair       Nothing.
//	wait for the schedule  Nothing.
//	check again            Nothing.
//	write the objects      The PV and the PVC exist in the receiving cluster, with the right size and labels. The
//	                       record of an earlier forced failover to that cluster is gone.
//	demote                 The volume is primary in neither cluster, so no pod can mount it. The demoted image has all
//	wait for the demotion  data, and this remains true until the promotion.
//	check for late writes  The result of one more comparison, of the objects that have changed since, is recorded.
//	go back                Only after a preparation, and if that comparison has found a difference. The volume is
//	                       primary where it was. The loop in failOver then repeats the steps from "wait until unused",
//	                       this time with the repair. The volumes only go back once.
//	promote                Only --as-of chooses the sets that the receiving cluster has kept. The volume is primary
//	                       there, and pods can mount it.
//	prepare for pods       Its PVC has the size of the image, and the PV that stays behind waits for its next PVC. The
//	                       user has seen "primary in CLUSTER". Nothing is mirrored back until the next step.
//	schedule snapshots     The finished failover.

// Planned makes the selected volumes primary in the second cluster without losing any data. Both clusters have to work.
func Planned(ctx context.Context, o run.Options, from, to volume.Cluster, choices Options) run.Report {
	defer journal.Begin(ctx, &o, records.PlannedFailoverKind, from.Name, to.Name)()
	prepared := preparation{decisions: newDecisions()}
	var report run.Report
	if choices.WaitsForStop {
		prepared, report = prepareFailover(ctx, o, from, to, choices, prepared.decisions)
	}
	cannotContinue := o.DryRun || report.Err() != nil
	isOnlyPrepared := choices.WaitsForStop && cannotContinue
	if !isOnlyPrepared {
		notes, hasPrepared := report.Notes, report.HasWritten
		report = o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
			r.InheritNotes(notes)
			f := &plannedFailover{Runner: r, choices: choices, decisions: prepared.decisions}
			f.downtime.stopped = prepared.stopped
			r.WayBack = nothingDemoted
			moves, err := f.findMoves(ctx, from, to, prepared)
			if err != nil {
				return err
			}
			f.failOver(ctx, moves)
			f.reportDowntime(moves)
			return f.explainFailure(ctx, moves)
		})
		report.HasWritten = report.HasWritten || hasPrepared
	}
	if ctx.Err() == nil && seemsDown(report.Err(), from.Name) {
		report.Errors = append(report.Errors, fmt.Errorf("a planned failover needs both clusters, and %[1]s doesn't "+
			"answer. If %[1]s is down, add --force, which loses the writes that haven't reached %[2]s (%[3]s)",
			from.Name, to.Name, advice.Docs+"use/disaster.md"))
	} else if ctx.Err() == nil && seemsDown(report.Err(), to.Name) {
		report.Errors = append(report.Errors, fmt.Errorf("a planned failover needs both clusters, and %[2]s doesn't "+
			"answer. The cluster that takes over comes second, so if %[2]s is down and %[1]s should take over, run "+
			"the command with %[2]s before %[1]s, and add --force", from.Name, to.Name))
	}
	return report
}

var nothingDemoted = run.WayBack{Text: "This run hasn't demoted any volume, so there is nothing to take back"}

type plannedFailover struct {
	*run.Runner
	decisions

	choices Options
	// staying are the released volumes that don't move.
	staying          []*volume.Volume
	hasBegunToDemote bool
	// hasLateWrites is true if a demoted image has data that its copy lacks, or a client that can still write to it.
	hasLateWrites bool
	// mustGoBack is true if the volumes have to return to the first cluster, to be repaired there and to leave again.
	// hasGoneBack keeps that from happening twice.
	mustGoBack, hasGoneBack bool
	downtime                downtime
	// handover is set before the first promotion.
	handover *handover
}

// decisions are what the user has decided so far. The failover takes them over from its preparation.
type decisions struct {
	// confirmed has the risks that the user has agreed to.
	confirmed sets.Set[string]
	// answers says for a released volume, by its POOL/NAME, whether the user wants it to move.
	answers map[string]bool
}

func newDecisions() decisions {
	return decisions{confirmed: sets.New[string](), answers: map[string]bool{}}
}

// failOver takes the volumes through the steps that are described at the top of this file.
func (f *plannedFailover) failOver(ctx context.Context, moves []*move) {
	course := run.Begin(f.Runner, moves)
	if !course.Continue(ctx, f.checkingSteps()) {
		return
	}
	for {
		if !course.Continue(ctx, f.leavingSteps()) {
			return
		}
		if !f.mustGoBack {
			break
		}
		f.mustGoBack, f.hasGoneBack = false, true
		if !course.Continue(ctx, []run.Step[*move]{{Name: "go back", All: f.goBack, When: (*move).isBetweenClusters}}) {
			return
		}
	}
	if !course.Continue(ctx, []run.Step[*move]{{Name: "promote", All: f.supersedeSets}}) {
		return
	}
	f.handover = newHandover(f.Runner)
	defer f.handover.conclude(ctx, f.handover.adviseMove)
	course.Finish(ctx, []run.Step[*move]{
		{Name: "promote", Each: f.promote, IsIndependent: true},
		{Name: "prepare for pods", Each: f.handToPods, NeedsWrites: true, IsIndependent: true},
		{Name: "schedule snapshots", Each: f.schedule, IsIndependent: true},
	})
	f.forgetTakeoverOfStaying(ctx)
}

// checkingSteps lock the volumes, and settle which of them move.
func (f *plannedFailover) checkingSteps() []run.Step[*move] {
	open := func(ctx context.Context, p volume.Pair) error { return change.OpenPair(ctx, f.Runner, p) }
	isUnprepared := func(m *move) bool { return isLeaving(m) && !f.choices.WaitsForStop }
	return []run.Step[*move]{
		{Name: "lock", All: run.LockBothSides[*move](f.Runner)},
		{Name: "check", All: f.checkAfter(open)},
		{Name: "estimate the downtime", All: f.estimateDowntime, When: isUnprepared},
		{Name: "confirm", All: f.showAndConfirm},
		{Name: "retire", All: f.retireStaying, When: func(*move) bool { return len(f.staying) > 0 }},
		{Name: "rebind", Each: f.rebind, When: (*move).needsRebind},
	}
}

// leavingSteps demote the volumes, and make sure that their copies have all data.
func (f *plannedFailover) leavingSteps() []run.Step[*move] {
	return slices.Concat(f.transferSteps(f.awaitSourcesUnused), []run.Step[*move]{
		{Name: "write the objects", Each: f.writePeerObjects},
		{Name: "demote", All: f.demote},
	}, f.demotedSteps())
}

// transferSteps make each copy equal to its original, which is still primary. awaitUnused comes before and after that.
func (f *plannedFailover) transferSteps(awaitUnused func(context.Context, []*move) error) []run.Step[*move] {
	checkSnapshot := run.ForVolume[*move](f.Runner, run.CheckSnapshot)
	// The comparison has no rate limit, because the application is down.
	repair := verify.Sequence[*move]{
		Runner: f.Runner, Options: fullRepair(0), Locking: verify.AlreadyLocked, When: f.isCompared,
	}
	return slices.Concat([]run.Step[*move]{
		{Name: "wait until unused", All: awaitUnused, When: isLeaving},
		{Name: "take a snapshot", Each: f.snapshot, When: isLeaving},
		{Name: "wait for the snapshot", Each: checkSnapshot, When: isLeaving},
	}, repair.Steps(), []run.Step[*move]{
		{Name: "check the repair", Each: checkHealed, When: f.isCompared},
		{Name: "wait for the schedule", Each: awaitSchedule, When: isLeaving, NeedsWrites: true},
		{Name: "check again", All: awaitUnused, When: isLeaving},
	})
}

// demotedSteps follow the demotion. After them, the copies have all data, and can be promoted.
func (f *plannedFailover) demotedSteps() []run.Step[*move] {
	return []run.Step[*move]{
		{Name: "wait for the demotion", Each: f.checkDemotion, NeedsWrites: true},
		{Name: "check for late writes", All: f.checkLateWrites, When: (*move).isBetweenClusters, NeedsWrites: true},
	}
}

// fullRepair also fills trimmed space, because the promoted image has to equal the old one byte for byte.
func fullRepair(maxRate int64) verify.Options {
	return verify.Options{Repair: true, FillZeroed: true, MaxRate: maxRate}
}

// move is the planned failover of one volume.
type move struct {
	*verify.Task

	// wasPrimary is true if the image was primary in the first cluster when the command began. It is false if an
	// earlier run has already demoted it.
	wasPrimary bool
	// wasEqual is true if the preparation has found the copy to be equal, and nothing has shown otherwise since.
	wasEqual bool
	// interval is the snapshot interval that the image gets in the receiving cluster.
	interval rbd.Interval
	// promoted is when the user was told that the volume is primary in the receiving cluster.
	promoted time.Time
	// replacement is nil unless an empty volume has, or has had, the PVC in the receiving cluster.
	replacement *rebind.Replacement
}

// findMoves returns the selected volumes, with what the preparation has found out about their data.
func (f *plannedFailover) findMoves(
	ctx context.Context, from, to volume.Cluster, prepared preparation,
) ([]*move, error) {
	volumes, err := run.FindPairs(ctx, f.Runner, from, to, "", volume.IsProtected)
	risk.WarnOfPartialGroups(ctx, f.Runner, volume.Destinations(volumes))
	if f.choices.Check != nil && err == nil {
		err = volume.ForEach(f.Volumes, f.choices.Check)
	}
	var moves []*move
	for _, v := range volumes {
		m := &move{Task: &verify.Task{Volume: v}}
		if earlier := prepared.volumes[v.ImageSpec()]; earlier != nil {
			m.BuildOn(earlier)
			m.wasEqual = earlier.Verification != nil && !earlier.Differs()
			v.Notes = earlier.Notes
			// Two Ceph clusters can have images of the same name, which must not share a comparison.
			delete(prepared.volumes, v.ImageSpec())
		}
		moves = append(moves, m)
	}
	return moves, err
}

// isLeaving returns whether the volume still has to be demoted in the first cluster.
func isLeaving(m *move) bool { return m.wasPrimary }

// isCompared returns whether the copy is compared with its original before the demotion. A dry run doesn't compare,
// because it hasn't taken the snapshot that the comparison needs.
func (f *plannedFailover) isCompared(m *move) bool {
	return m.wasPrimary && !m.wasEqual && !f.choices.SkipComparison && !f.DryRun
}

// isBetweenClusters returns whether the image has been demoted in the first cluster, and not promoted in the second.
func (m *move) isBetweenClusters() bool {
	return m.From.Image.MirrorPhase() == rbd.Demoted && !m.To.Image.IsPrimary()
}

// checkAfter returns the step that reads both images with the given function, and then checks them.
func (f *plannedFailover) checkAfter(
	read func(context.Context, volume.Pair) error,
) func(context.Context, []*move) error {
	return func(ctx context.Context, moves []*move) error {
		if err := volume.ForEach(moves, func(m *move) error { return read(ctx, m.Pair) }); err != nil {
			return err
		}
		if err := f.chooseReleased(moves); err != nil {
			return err
		}
		moves = volume.Filter(moves, (*move).IsActive)
		receivers := objectsOf(volume.Destinations(moves))
		return volume.ForEach(moves, func(m *move) error {
			m.wasPrimary = m.From.Image.IsPrimary()
			return f.check(ctx, m, receivers)
		})
	}
}

// check refuses a volume that a pod couldn't use after the failover. receivers are all volumes that move.
func (f *plannedFailover) check(ctx context.Context, m *move, receivers []*pvc.Volume) error {
	if err := errors.Join(observe.CheckBothMirrored(ctx, m.Pair), m.CheckNotSplit()); err != nil {
		return err
	}
	if m.To.Image.IsPrimary() && m.Reversed().HasDiverged() {
		// Ceph takes a while to report the split-brain after one of two primary images has been demoted.
		return obstacle.Refuse("it is already primary in %s, but lacks data that %s has (split-brain): discard one "+
			"version with volume resync", m.To.Cluster.Name, m.From.Cluster.Name)
	}
	if isLeaving(m) {
		err := errors.Join(observe.CheckWayOpen(ctx, m.Pair), m.To.CheckAdopted(m.From.Cluster.Inventory))
		if err != nil {
			return err
		}
	}
	if f.choices.SkipComparison && !m.To.Image.IsPrimary() {
		last, err := records.LastVerification(ctx, m.Sides()...)
		if err != nil {
			return err
		}
		if last != nil && last.Result == volume.Different {
			return obstacle.Refuse("its copy was found to be damaged at %s. Leave out --skip-comparison, so that the "+
				"failover repairs it", last.Time.Format(time.RFC3339))
		}
	}
	if err := checkNameFree(m); err != nil {
		return err
	}
	if err := m.To.CheckOneVolumePerClaim(receivers); err != nil {
		return err
	}
	m.replacement = rebind.PlanReplacement(ctx, f.Runner, m.To)
	if err := checkClaimable(ctx, m.To, m.replacement); err != nil {
		return err
	}
	return observe.CheckUsable(ctx, m.To, m.From)
}

// showAndConfirm asks once if a whole site moves, if a PVC stays behind, or if nothing will be mirrored back. It
// doesn't ask again for what the user has confirmed during the preparation.
func (f *plannedFailover) showAndConfirm(ctx context.Context, moves []*move) error {
	f.BeginDigest(len(moves))
	defer f.EndDigest()
	risks := sets.New[string]()
	for _, v := range f.Volumes {
		switch {
		case v.Protection == volume.Protected || !v.From.HasClaim():
		case v.LacksCopy():
			risks.Insert(v.Label + " stays")
			v.MarkSkipped(v.Reason.Error())
			f.WarnOf(v, "it stays in %s, because %v", v.From.Cluster.Name, v.Reason)
		default:
			f.Skip(v, "%v", v.Reason)
		}
	}
	leaving := volume.Filter(moves, isLeaving)
	risk.WarnOfPointLoss(ctx, f.Runner, volume.Destinations(leaving))
	for _, m := range leaving {
		if back := m.Reversed(); observe.IsWayClosed(ctx, back) {
			risks.Insert("closed way back of " + m.From.PoolName)
			f.WarnOfAll([]advice.Warning{{
				Text: fmt.Sprintf("The way back is closed for pool %s. After the failover, its volumes won't have a "+
					"second copy, and you can't fail them back.", m.From.PoolName),
				Remedy: "To keep a second copy, open it first", Command: observe.OpenWay(back),
			}})
		}
	}
	if isWholeSite := f.Namespace == ""; isWholeSite {
		for _, m := range leaving {
			risks.Insert(m.Label + " moves")
		}
	}
	if len(leaving) == 0 || f.confirmed.IsSuperset(risks) {
		return nil
	}
	f.confirmed.Insert(risks.UnsortedList()...)
	say, volumes := f.Say, "these volumes"
	if f.Brief && f.HasDigest() && len(leaving) > 1 {
		say, volumes = f.SayDetail, fmt.Sprint(len(leaving), " volumes")
	}
	for _, m := range leaving {
		say(m, "will move to %s", m.To.Cluster.Name)
	}
	question := fmt.Sprintf("Fail %s over to %s?", volumes, moves[0].To.Cluster.Name)
	if f.choices.WaitsForStop {
		question = "The move waits for you to stop the application. " + question
	}
	return f.RequireConfirmation(question)
}

func (f *plannedFailover) awaitSourcesUnused(ctx context.Context, moves []*move) error {
	return run.AwaitUnused(ctx, f.Runner, volume.Sources(moves))
}

// snapshot takes a snapshot whose arrival proves that the mirror works. Sending most of the data now also shortens the
// time in which neither image is primary.
func (f *plannedFailover) snapshot(ctx context.Context, m *move) error {
	return change.TakeSnapshot(ctx, f.Runner, m.From)
}

// awaitSchedule lets a scheduled snapshot finish. A snapshot or a demotion would wait for it anyway, but by then the
// checks that precede them would be outdated, and the wait would count as part of a transfer.
func awaitSchedule(ctx context.Context, m *move) error {
	return m.From.Cluster.Unreadable("ask Ceph", m.From.Pool().AwaitSchedule(ctx, m.From.OpenName()))
}

// checkHealed refuses a copy that differs in any way after the repair.
func checkHealed(_ context.Context, m *move) error {
	if m.Differs() {
		return m.StillDifferentError()
	}
	return nil
}

func (f *plannedFailover) writePeerObjects(ctx context.Context, m *move) error {
	if err := change.PassOnRestrictions(ctx, f.Runner, m.Pair); err != nil {
		return err
	}
	if err := change.WriteObjects(ctx, f.Runner, m.Pair, observe.IntervalToKeep(ctx, m.Pair)); err != nil {
		return err
	}
	if !m.wasPrimary {
		return nil
	}
	// The record in the first cluster stays until the promotion, because volume failback goes by it.
	return change.RemoveAnnotation(ctx, f.Runner, m.To, v1alpha1.ForcedFailoverAnnotation)
}

// forgetForcedFailovers removes the records of forced failovers from a volume whose images agree. The record of one
// that was given up would make the next promotion look forced.
func (f *plannedFailover) forgetForcedFailovers(ctx context.Context, p volume.Pair) error {
	for _, s := range p.Sides() {
		if err := change.RemoveAnnotation(ctx, f.Runner, s, v1alpha1.ForcedFailoverAnnotation); err != nil {
			return err
		}
	}
	return nil
}

func (f *plannedFailover) demote(ctx context.Context, moves []*move) error {
	f.hasBegunToDemote, f.WayBack = true, f.wayBack(moves)
	return volume.ForEach(moves, func(m *move) error { return f.demoteImage(ctx, m) })
}

func (f *plannedFailover) demoteImage(ctx context.Context, m *move) error {
	if !m.wasPrimary {
		return nil
	}
	if err := change.WritePV(ctx, f.Runner, m.From, volume.PlannedDemotion(time.Now())); err != nil {
		return err
	}
	return change.Mirroring(ctx, f.Runner, m.From, "demote the image", "demote")
}

// checkDemotion reads both images. It returns nil if the receiving image is already primary, or if it has all data and
// can be promoted.
func (f *plannedFailover) checkDemotion(ctx context.Context, m *move) error {
	if m.To.Image.MirrorPhase() == rbd.Demoted {
		// The promotion of an interrupted failover can still be running in the other toolbox.
		if err := observe.CheckNoClient(ctx, m.From); err != nil {
			return err
		}
	}
	if err := observe.RefreshPair(ctx, m.Pair); err != nil {
		return err
	}
	if err := m.CheckNotSplit(); err != nil {
		return err
	}
	if m.To.Image.IsPrimary() {
		return nil
	}
	from, to := m.From.Image, m.To.Image
	switch from.MirrorPhase() {
	case rbd.Restoring, rbd.Promoting, rbd.Primary:
		return obstacle.Refuse("another client has promoted it in %s again", m.From.Cluster.Name)
	case rbd.Orphaned, rbd.Hidden:
		return obstacle.Refuse("a forced promotion has begun in %s: finish it with --force", m.From.Cluster.Name)
	case rbd.FirstCopy, rbd.CompleteCopy, rbd.HalfCopied:
		if to.MirrorPhase() == rbd.Demoted {
			// The first cluster was never promoted, so this failover takes back a demotion.
			return nil
		}
	case rbd.Demoted:
		if to.MirrorPhase() != rbd.CompleteCopy || to.Newest().Namespace.PrimaryID != from.Newest().ID {
			break
		}
		// A daemon that still works on the image would delete a snapshot that the other cluster needs, which ends in a
		// split-brain (seen with Ceph 20.2.4).
		if to.Report.State != rbd.BothDemoted {
			return observe.TransferPendingError(ctx, m.Pair, "has the last snapshot, but hasn't confirmed the "+
				"demotion yet")
		}
		return nil
	case rbd.Absent, rbd.Unmirrored, rbd.Unlinked, rbd.Journaled:
		return m.From.CheckMirrored()
	}
	return observe.TransferPendingError(ctx, m.Pair, "hasn't received the last snapshot yet")
}

// supersedeSets keeps a disaster after the way back from returning to a set from before this failover.
func (f *plannedFailover) supersedeSets(ctx context.Context, moves []*move) error {
	return points.SupersedeSets(ctx, f.Runner, volume.Destinations(moves)...)
}

func (f *plannedFailover) promote(ctx context.Context, m *move) error {
	if !f.DryRun {
		// The check for late writes can have taken long.
		if err := f.checkDemotion(ctx, m); err != nil {
			return err
		}
	}
	if m.To.Image.IsPrimary() {
		m.interval = observe.CurrentInterval(ctx, m.To)
		// An earlier promotion can have been killed.
		if err := observe.ReadImage(ctx, m.To); err != nil {
			return err
		}
		return m.To.CheckWritable()
	}
	m.interval = m.To.Interval()
	// The restrictions can have changed until the demotion.
	if err := change.PassOnRestrictions(ctx, f.Runner, m.Pair); err != nil {
		return err
	}
	if err := f.forgetForcedFailovers(ctx, m.Pair); err != nil {
		return err
	}
	return change.Mirroring(ctx, f.Runner, m.To, "promote the image", "promote")
}

// handToPods tells the user that the volume is ready, and removes what could delay its pods now or after a failback.
func (f *plannedFailover) handToPods(ctx context.Context, m *move) error {
	f.Conclude(m, "primary in %s", m.To.Cluster.Name)
	m.promoted = time.Now()
	prepareForPods(ctx, f.Runner, m.To)
	f.handover.markReady(ctx, m.To)
	if err := m.From.Reserve(ctx, f.Writer(m.From), m.From.UnusedAnnotation()); err != nil {
		f.WarnOf(m, "%v", err)
	}
	return nil
}

// schedule gives the image its snapshot schedule, and checks that nobody has deleted its PVC in the meantime.
func (f *plannedFailover) schedule(ctx context.Context, m *move) error {
	err := change.EnsureSchedule(ctx, f.Runner, m.To, m.interval)
	if f.DryRun {
		return err
	}
	// The agent in the first cluster may be down until the volume is back, and mustn't continue where it has stopped.
	if err := change.ForgetCheckpoint(ctx, f.Runner, m.From); err != nil {
		f.WarnOf(m, "the volume agent's unfinished verification couldn't be discarded: %v", err)
	}
	return errors.Join(err, m.To.CheckStillClaimed(ctx))
}
