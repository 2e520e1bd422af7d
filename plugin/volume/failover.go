package volume

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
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
//	                       leaves out the released volumes that stay.
//	confirm                Nothing.
//	retire                 The standbys of those released volumes have lost their PVCs.
//	wait until unused      Nothing, except that a detach that had failed may have been retried.
//	take a snapshot        One more mirror snapshot. The volume is still primary where it was, and this remains true
//	wait for the snapshot  until the demotion.
//	compare                The result of the comparison is recorded in both clusters.
//	plan the repair        These steps only run if the copy differs. The ranges that differ are written to the primary
//	check the space        image again, with the same data, and the next snapshot heals the copy.
//	rewrite
//	take a snapshot
//	wait for the snapshot
//	compare again
//	check again            Nothing.
//	write the objects      The PV and the PVC exist in the receiving cluster, with the right size and labels. The
//	                       records of earlier forced failovers are gone.
//	demote                 The volume is primary in neither cluster, so no pod can mount it. The demoted image has all
//	wait for the demotion  data, and this remains true until the promotion.
//	check for late writes  The result of one more comparison, of the objects that have changed since, is recorded.
//	promote                The volume is primary in the receiving cluster, and pods can mount it there.
//	prepare for pods       Its PVC has the size of the image, and the PV that stays behind waits for its next PVC. The
//	                       user has seen "primary in CLUSTER". Nothing is mirrored back until the next step.
//	schedule snapshots     The finished failover.

// Failover makes the selected volumes primary in the cluster to. Both clusters have to work.
func Failover(ctx context.Context, o Options, from, to Cluster) Report {
	prepared, report := preparation{decisions: newDecisions(time.Now())}, Report{}
	if o.WaitsForStop {
		prepared, report = prepareFailover(ctx, o, from, to, prepared.decisions)
	}
	isOnlyPrepared := o.WaitsForStop && (o.DryRun || report.Err() != nil)
	if !isOnlyPrepared {
		notes := report.Notes
		report = o.run(ctx, func(ctx context.Context, r *runner) error {
			r.notes = notes
			f := &plannedFailover{runner: r, decisions: prepared.decisions}
			moves, err := f.findMoves(ctx, from, to, prepared)
			if err != nil {
				return err
			}
			runSteps(ctx, r, moves, f.steps())
			return f.explainFailure(ctx, moves)
		})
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

type plannedFailover struct {
	*runner
	decisions

	// staying are the released volumes that don't move.
	staying []*volume
	// wayBack says how to take the failover back. It is empty until the demotion begins.
	wayBack string
	// hasLateWrites is true if a demoted image has data that its copy lacks, or a client that can still write to it.
	hasLateWrites bool
}

// decisions are what the user has decided so far. The failover takes them over from its preparation.
type decisions struct {
	// began is when the user started the command.
	began time.Time
	// confirmed has the risks that the user has agreed to.
	confirmed sets.Set[string]
	// answers says for a released volume, by its POOL/NAME, whether the user wants it to move.
	answers map[string]bool
}

func newDecisions(now time.Time) decisions {
	return decisions{began: now, confirmed: sets.New[string](), answers: map[string]bool{}}
}

func (f *plannedFailover) steps() []step[*move] {
	repairs := needsRepair[*move]
	open := func(ctx context.Context, p pair) error { return openPair(ctx, f.runner, p) }
	return []step[*move]{
		{name: "lock", all: lockBothSides[*move](f.runner)},
		{name: "check", all: f.checkAfter(open)},
		{name: "confirm", all: f.showAndConfirm},
		{name: "retire", all: f.retireStaying, when: func(*move) bool { return len(f.staying) > 0 }},
		{name: "wait until unused", all: f.awaitSourcesUnused, when: isLeaving},
		{name: "take a snapshot", each: f.snapshot, when: isLeaving},
		{name: "wait for the snapshot", each: forWhole[*move](f.runner, checkSnapshot), when: isLeaving},
		{name: "compare", all: f.compare, when: f.isCompared, needsWrites: true},
		{name: "plan the repair", each: f.planFullRepair, when: f.isCompared, needsWrites: true},
		{name: "check the space", all: checkRepairSpace[*move], when: repairs},
		{name: "rewrite", each: forWhole[*move](f.runner, rewrite), when: repairs},
		{name: "take a snapshot", each: f.snapshot, when: repairs},
		{name: "wait for the snapshot", each: forWhole[*move](f.runner, checkSnapshot), when: repairs},
		{name: "compare again", all: f.checkHealed, when: repairs},
		{name: "check again", all: f.awaitSourcesUnused, when: isLeaving},
		{name: "write the objects", each: f.writePeerObjects},
		{name: "demote", all: f.demote},
		{name: "wait for the demotion", each: f.checkDemotion, needsWrites: true},
		{name: "check for late writes", all: f.checkLateWrites, when: (*move).isBetweenClusters, needsWrites: true},
		{name: "promote", each: f.promote, isIndependent: true},
		{name: "prepare for pods", each: f.handToPods, needsWrites: true, isIndependent: true},
		{name: "schedule snapshots", each: f.schedule, isIndependent: true},
	}
}

// move is the planned failover of one volume.
type move struct {
	*volume

	// wasPrimary is true if the image was primary in the first cluster when the command began. It is false if an
	// earlier run has already demoted it.
	wasPrimary bool
	// interval is the snapshot interval that the image gets in the receiving cluster.
	interval rbd.Interval
}

// findMoves returns the selected volumes, with what the preparation has found out about their data.
func (f *plannedFailover) findMoves(ctx context.Context, from, to Cluster, prepared preparation) ([]*move, error) {
	volumes, err := findPairs(ctx, f.runner, from, to, "", isProtected)
	var moves []*move
	for _, v := range volumes {
		if earlier := prepared.volumes[v.imageSpec()]; earlier != nil {
			v.comparison, v.notes = earlier.comparison, earlier.notes
			// Two Ceph clusters can have images of the same name, which must not share a comparison.
			delete(prepared.volumes, v.imageSpec())
		}
		moves = append(moves, &move{volume: v})
	}
	return moves, err
}

func isLeaving(m *move) bool { return m.wasPrimary }

func (f *plannedFailover) isCompared(m *move) bool { return m.wasPrimary && !f.SkipComparison }

// isBetweenClusters returns whether the image has been demoted in the first cluster, and not promoted in the second.
func (m *move) isBetweenClusters() bool {
	return m.from.image.Phase() == rbd.Demoted && !m.to.image.IsPrimary()
}

// checkAfter returns the step that reads both images with the given function, and then checks them.
func (f *plannedFailover) checkAfter(read func(context.Context, pair) error) func(context.Context, []*move) error {
	return func(ctx context.Context, moves []*move) error {
		if err := forEach(moves, func(m *move) error { return read(ctx, m.pair) }); err != nil {
			return err
		}
		if err := f.chooseReleased(moves); err != nil {
			return err
		}
		moves = filter(moves, (*move).isActive)
		receivers := objectsOf(destinations(moves))
		return forEach(moves, func(m *move) error {
			m.wasPrimary = m.from.image.IsPrimary()
			return f.check(ctx, m, receivers)
		})
	}
}

// chooseReleased leaves out the released volumes that don't move.
func (f *plannedFailover) chooseReleased(moves []*move) error {
	for _, m := range moves {
		m.release = m.findRelease(time.Now())
	}
	var errs []error
	for _, m := range filter(moves, func(m *move) bool { return m.release != nil }) {
		isMoving, err := f.isMoving(m.volume)
		switch {
		case err != nil:
			errs = append(errs, failureOf(m, err))
		case isMoving:
			f.say(m, "%s, and it gets a new one in %s", m.describeDeletion(), m.to.cluster.Name)
		default:
			f.staying = append(f.staying, m.volume)
		}
	}
	return errors.Join(append(errs, leaveReleased(f.runner, f.staying, len(moves)))...)
}

// isMoving decides about a released volume, and asks the user if the time of the release is unknown.
func (f *plannedFailover) isMoving(v *volume) (bool, error) {
	if isAlreadyThere := v.to.image.IsPrimary(); isSuperseded(f.runner, v) || isAlreadyThere && f.Released != MoveReleased {
		return false, nil
	}
	choice := chooseForRelease(f.Released, *v.release, f.began)
	if choice != DecideByTime {
		return choice == MoveReleased, nil
	}
	if answer, isAnswered := f.answers[v.imageSpec()]; isAnswered {
		return answer, nil
	}
	answer, err := f.Ask(fmt.Sprintf("%s: %s. If that was to stop the application, the volume should move. If the "+
		"application had given it up before, it should stay. Move it to %s?", v.label, v.describeDeletion(),
		v.to.cluster.Name))
	if err != nil {
		return false, obstacle.Refuse("%s, so it is unclear whether the application still needs it. Decide with "+
			"--released=move or --released=leave", v.describeDeletion())
	}
	f.answers[v.imageSpec()] = answer
	return answer, nil
}

func (f *plannedFailover) retireStaying(ctx context.Context, _ []*move) error {
	return retire(ctx, f.runner, filter(f.staying, func(v *volume) bool { return v.from.image.IsPrimary() }))
}

// check refuses a volume that a pod couldn't use after the failover. receivers are all volumes that move.
func (f *plannedFailover) check(ctx context.Context, m *move, receivers []*pvc.Volume) error {
	if err := errors.Join(m.from.checkMirrored(), m.to.checkMirrored(), m.checkNotSplit()); err != nil {
		return err
	}
	if f.SkipComparison && !m.to.image.IsPrimary() {
		last, err := lastVerification(ctx, m.sides()...)
		if err != nil {
			return err
		}
		if last != nil && last.Result == Different {
			return obstacle.Refuse("its copy was found to be damaged at %s. Leave out --skip-comparison, so that the "+
				"failover repairs it", last.Time.Format(time.RFC3339))
		}
	}
	if err := m.to.CheckOneVolumePerClaim(receivers); err != nil {
		return err
	}
	if err := m.to.CheckClaimable(ctx); err != nil {
		return err
	}
	return checkUsable(ctx, m.to, m.from)
}

// showAndConfirm asks once if a whole site moves, if a PVC stays behind, or if nothing will be mirrored back. It
// doesn't ask again for what the user has confirmed during the preparation.
func (f *plannedFailover) showAndConfirm(ctx context.Context, moves []*move) error {
	risks := sets.New[string]()
	for _, v := range f.volumes {
		switch {
		case v.protection == protected || !v.from.HasClaim():
		case v.lacksCopy:
			risks.Insert(v.label + " stays")
			v.isSkipped, v.conclusion = true, v.reason.Error()
			f.warnOf(v, "it stays in %s, because %v", v.from.cluster.Name, v.reason)
		default:
			f.skip(v, "%v", v.reason)
		}
	}
	unconfirmed := filter(f.staying, func(v *volume) bool {
		_, isAnswered := f.answers[v.imageSpec()]
		return v.from.image.IsPrimary() && f.Released == DecideByTime && !isAnswered
	})
	for _, v := range unconfirmed {
		risks.Insert(v.imageSpec() + " stays")
	}
	leaving := filter(moves, isLeaving)
	err := forEach(leaving, func(m *move) error { return m.from.checkReceives(ctx) })
	if obstacle.IsRefused(err) {
		risks.Insert("one-way")
		f.announce("The mirror is one-way: after the failover, these volumes won't have a second copy, and you can't " +
			"fail them back.")
	} else if err != nil {
		return err
	}
	if isWholeSite := f.Namespace == ""; isWholeSite {
		for _, m := range leaving {
			risks.Insert(m.label + " moves")
		}
	}
	if len(leaving)+len(unconfirmed) == 0 || f.confirmed.IsSuperset(risks) {
		return nil
	}
	f.confirmed.Insert(risks.UnsortedList()...)
	for _, m := range leaving {
		f.say(m, "will move to %s", m.to.cluster.Name)
	}
	return f.confirm(fmt.Sprintf("Fail these volumes over to %s?", moves[0].to.cluster.Name))
}

func (f *plannedFailover) awaitSourcesUnused(ctx context.Context, moves []*move) error {
	return awaitUnused(ctx, f.runner, sources(moves))
}

// snapshot takes a snapshot whose arrival proves that the mirror works. Sending most of the data now also shortens the
// time in which neither image is primary.
func (f *plannedFailover) snapshot(ctx context.Context, m *move) error {
	return takeSnapshot(ctx, f.runner, m.from)
}

// compare has no rate limit, because the application is down.
func (f *plannedFailover) compare(ctx context.Context, moves []*move) error {
	return compareCopies(ctx, f.runner, moves, 0)
}

// planFullRepair also chooses the zeroed ranges, because the promoted image has to equal the old one byte for byte.
func (f *plannedFailover) planFullRepair(_ context.Context, m *move) error {
	planRepair(f.runner, m.volume, true)
	return nil
}

func (f *plannedFailover) checkHealed(ctx context.Context, moves []*move) error {
	return f.checkEqual(ctx, moves, func(m *move) error { return errStillDifferent(m.volume) })
}

// checkEqual compares the volumes, and returns the refusal for each one whose images differ in any way.
func (f *plannedFailover) checkEqual(ctx context.Context, moves []*move, refusal func(*move) error) error {
	err := f.compare(ctx, moves)
	different := filter(moves, func(m *move) bool { return len(m.comparison.differences) > 0 })
	return errors.Join(err, forEach(different, refusal))
}

func (f *plannedFailover) writePeerObjects(ctx context.Context, m *move) error {
	if err := writeObjects(ctx, f.runner, m.pair, intervalToKeep(ctx, m.pair)); err != nil {
		return err
	}
	if !m.wasPrimary {
		return nil
	}
	return f.forgetForcedFailovers(ctx, m.pair)
}

// forgetForcedFailovers removes the records of forced failovers from a volume whose images agree. The record of one
// that was given up would make the next promotion look forced.
func (f *plannedFailover) forgetForcedFailovers(ctx context.Context, p pair) error {
	for _, s := range p.sides() {
		if err := removeAnnotation(ctx, f.runner, s, v1alpha1.ForcedFailoverAnnotation); err != nil {
			return err
		}
	}
	return nil
}

func (f *plannedFailover) demote(ctx context.Context, moves []*move) error {
	f.wayBack = describeWayBack(moves)
	return forEach(moves, func(m *move) error {
		if !m.wasPrimary {
			return nil
		}
		return changeMirroring(ctx, f.runner, m.from, "demote the image", "demote")
	})
}

// checkDemotion reads both images. It returns nil if the receiving image is already primary, or if it has all data and
// can be promoted.
func (f *plannedFailover) checkDemotion(ctx context.Context, m *move) error {
	if m.to.image.Phase() == rbd.Demoted {
		// The promotion of an interrupted failover can still be running in the other toolbox.
		if err := m.from.checkNoClient(ctx); err != nil {
			return err
		}
	}
	if err := m.refresh(ctx); err != nil {
		return err
	}
	if err := m.checkNotSplit(); err != nil {
		return err
	}
	if m.to.image.IsPrimary() {
		return nil
	}
	from, to := m.from.image, m.to.image
	switch from.Phase() {
	case rbd.Restoring, rbd.Promoting, rbd.Primary:
		return obstacle.Refuse("another client has promoted it in %s again", m.from.cluster.Name)
	case rbd.Orphaned, rbd.Hidden:
		return obstacle.Refuse("a forced promotion has begun in %s: finish it with --force", m.from.cluster.Name)
	case rbd.FirstCopy, rbd.CompleteCopy, rbd.HalfCopied:
		if to.Phase() == rbd.Demoted {
			// The first cluster was never promoted, so this failover takes back a demotion.
			return nil
		}
	case rbd.Demoted:
		if to.Phase() != rbd.CompleteCopy || to.Newest().Namespace.PrimaryID != from.Newest().ID {
			break
		}
		// A daemon that still works on the image would delete a snapshot that the other cluster needs, which ends in a
		// split-brain (seen with Ceph 20.2.4).
		if to.Report.State != rbd.BothDemoted {
			return m.awaitsTransfer(ctx, "has the last snapshot, but hasn't confirmed the demotion yet")
		}
		return nil
	case rbd.Absent, rbd.Unmirrored, rbd.Unlinked, rbd.Journaled:
		return m.from.checkMirrored()
	}
	return m.awaitsTransfer(ctx, "hasn't received the last snapshot yet")
}

// checkLateWrites refuses demoted images that have data which their copies lack.
func (f *plannedFailover) checkLateWrites(ctx context.Context, moves []*move) error {
	err := checkNoLateWrites(ctx, f.runner, sources(moves))
	if err == nil && !f.SkipComparison {
		// A client can have come and gone since the comparison, or an earlier run has demoted the image. It can't be
		// repaired until it is primary again.
		err = f.checkEqual(ctx, moves, func(m *move) error {
			return obstacle.Refuse("the copy in %s lacks some of the writes in %s, although Ceph reports it as "+
				"complete", m.to.cluster.Name, m.from.cluster.Name)
		})
	}
	f.hasLateWrites = obstacle.IsRefused(err)
	return err
}

func (f *plannedFailover) promote(ctx context.Context, m *move) error {
	if !f.DryRun {
		// The check for late writes can have taken long.
		if err := f.checkDemotion(ctx, m); err != nil {
			return err
		}
	}
	if m.to.image.IsPrimary() {
		m.interval = m.to.currentInterval(ctx)
		// An earlier promotion can have been killed.
		if err := m.to.read(ctx); err != nil {
			return err
		}
		return m.to.checkWritable()
	}
	m.interval = m.to.interval()
	if err := f.forgetForcedFailovers(ctx, m.pair); err != nil {
		return err
	}
	return changeMirroring(ctx, f.runner, m.to, "promote the image", "promote")
}

// handToPods tells the user that the volume is ready, and removes what could delay its pods now or after a failback.
func (f *plannedFailover) handToPods(ctx context.Context, m *move) error {
	f.conclude(m, "primary in %s", m.to.cluster.Name)
	prepareForPods(ctx, f.runner, m.to)
	if err := m.from.Reserve(ctx, f.writer(m.from), m.from.unusedAnnotation()); err != nil {
		f.warnOf(m, "%v", err)
	}
	return nil
}

// schedule gives the image its snapshot schedule, and checks that nobody has deleted its PVC in the meantime.
func (f *plannedFailover) schedule(ctx context.Context, m *move) error {
	err := ensureSchedule(ctx, f.runner, m.to, m.interval)
	if f.DryRun {
		return err
	}
	return errors.Join(err, m.to.CheckStillClaimed(ctx))
}
