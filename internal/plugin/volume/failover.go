package volume

import (
	"context"
	"errors"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// A planned failover makes the volumes primary in the other cluster without losing any data. It doesn't demote any
// volume before all of them are unused and have a correct copy, and it doesn't promote any before all demotions have
// arrived. So the volumes of an application move together.
//
// After an interruption, the same command continues, and the command with the clusters swapped goes back. These are the
// steps, and what an interruption after each one leaves behind:
//
//	lock                   An entry in the ConfigMap of locks in each cluster, which expires after 30 seconds.
//	check                  Nothing, except that it undoes a forced failover that was killed before its promotion.
//	confirm                Nothing.
//	wait until unused      Nothing, except that a detach that had failed may have been retried.
//	take a snapshot        One more mirror snapshot. The volume is still primary where it was, and this remains true
//	wait for the snapshot  until the demotion.
//	compare                Nothing.
//	repair                 The parts in which the copy differed were written again with the same data, and sent.
//	check again            Nothing.
//	write the objects      The PV and the PVC exist in the receiving cluster, with the right size and labels. The
//	                       records of earlier forced failovers are gone.
//	demote                 The volume is primary in neither cluster, so no pod can mount it. The demoted image has all
//	wait for the demotion  data, and this remains true until the promotion.
//	check for late writes
//	promote                The volume is primary in the receiving cluster, and pods can mount it there.
//	prepare for pods       Its PVC has the size of the image, and the PV that stays behind waits for its next PVC. The
//	                       user has seen "primary in CLUSTER". Nothing is mirrored back until the next step.
//	schedule snapshots     The finished failover.

// Failover makes the selected volumes primary in the cluster to. Both clusters have to work.
func (o Options) Failover(ctx context.Context, from, to Cluster) Report {
	report := o.run(ctx, func(ctx context.Context, r *runner) error {
		volumes, err := r.findPairs(ctx, from, to, "", isProtected)
		if err != nil {
			return err
		}
		var moves []*move
		for _, v := range volumes {
			moves = append(moves, &move{volume: v})
		}
		f := &plannedFailover{runner: r}
		runSteps(ctx, r, moves, f.steps())
		return f.explainFailure(ctx, moves)
	})
	if ctx.Err() == nil && seemsDown(report.Err(), from.Name) {
		report.Errors = append(report.Errors, fmt.Errorf("a planned failover needs both clusters, and %[1]s doesn't "+
			"answer. If %[1]s is down, add --force, which loses the writes that haven't reached %[2]s (%[3]s)",
			from.Name, to.Name, advice.Docs+"disaster.md"))
	}
	return report
}

type plannedFailover struct {
	*runner

	// wayBack says how to take the failover back. It is empty until the demotion begins.
	wayBack string
	// hasLateWrites is true if a demoted image has data that its copy lacks, or a client that can still write to it.
	hasLateWrites bool
}

func (f *plannedFailover) steps() []step[*move] {
	isLeaving := func(m *move) bool { return m.wasPrimary }
	isDamaged := func(m *move) bool { return len(m.differences) > 0 }
	return []step[*move]{
		{name: "lock", all: lockBothSides[*move](f.runner)},
		{name: "check", all: f.check},
		{name: "confirm", all: f.showAndConfirm},
		{name: "wait until unused", all: f.awaitSourcesUnused, when: isLeaving},
		{name: "take a snapshot", each: f.snapshot, when: isLeaving},
		{name: "wait for the snapshot", each: f.checkSnapshot, when: isLeaving},
		{name: "compare", all: f.compare, when: isLeaving, needsWrites: true},
		{name: "repair", all: f.repair, when: isDamaged},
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
	// differences are the offsets of the chunks in which the copy differs from its original.
	differences []int64
	// interval is the snapshot interval that the image gets in the receiving cluster.
	interval rbd.Interval
}

// isBetweenClusters returns whether the image has been demoted in the first cluster, and not promoted in the second.
func (m *move) isBetweenClusters() bool {
	return m.from.image.Phase() == rbd.Demoted && !m.to.image.IsPrimary()
}

// check reads both images, and refuses a volume that a pod couldn't use after the failover.
func (f *plannedFailover) check(ctx context.Context, moves []*move) error {
	receivers := objectsOf(destinations(moves))
	return forEach(moves, func(m *move) error {
		if err := f.openPair(ctx, m.pair); err != nil {
			return err
		}
		m.wasPrimary = m.from.image.IsPrimary()
		if err := errors.Join(m.from.checkMirrored(), m.to.checkMirrored(), m.checkNotSplit()); err != nil {
			return err
		}
		if err := m.to.CheckOneVolumePerClaim(receivers); err != nil {
			return err
		}
		if err := m.to.CheckClaimable(ctx); err != nil {
			return err
		}
		return m.to.checkUsable(ctx, m.from)
	})
}

// showAndConfirm asks once if a whole site moves, if a PVC stays behind, or if nothing will be mirrored back.
func (f *plannedFailover) showAndConfirm(ctx context.Context, moves []*move) error {
	isRisky := false
	for _, v := range f.volumes {
		switch {
		case v.protection == protected || !v.from.HasClaim():
		case v.protection == unprotected:
			isRisky = true
			v.isSkipped, v.conclusion = true, v.reason.Error()
			f.say(v, "warning: it stays in %s, because %v", v.from.cluster.Name, v.reason)
		default:
			f.skip(v, "%v", v.reason)
		}
	}
	leaving := filter(moves, func(m *move) bool { return m.wasPrimary })
	err := forEach(leaving, func(m *move) error { return m.from.checkReceives(ctx) })
	if obstacle.IsRefused(err) {
		isRisky = true
		f.announce("The mirror is one-way: after the failover, these volumes won't have a second copy, and you can't " +
			"fail them back.")
	} else if err != nil {
		return err
	}
	isWholeSite := f.Namespace == ""
	if len(leaving) == 0 || !isRisky && !isWholeSite {
		return nil
	}
	for _, m := range leaving {
		f.say(m, "will move to %s", m.to.cluster.Name)
	}
	return f.confirm(fmt.Sprintf("Fail these volumes over to %s?", leaving[0].to.cluster.Name))
}

func (f *plannedFailover) awaitSourcesUnused(ctx context.Context, moves []*move) error {
	return f.awaitUnused(ctx, sources(moves))
}

// snapshot takes a snapshot whose arrival proves that the mirror works. Sending most of the data now also shortens the
// time in which neither image is primary.
func (f *plannedFailover) snapshot(ctx context.Context, m *move) error {
	return f.takeSnapshot(ctx, m.from)
}

// checkSnapshot returns a pending error until the newest snapshot has arrived.
func (f *plannedFailover) checkSnapshot(ctx context.Context, m *move) error {
	if err := errors.Join(m.to.refresh(ctx), m.checkNotSplit()); err != nil {
		return err
	}
	if hasArrived := f.DryRun || m.hasArrived(); !hasArrived || m.to.image.Report.State != rbd.Replaying {
		return m.awaitsTransfer(ctx, "hasn't confirmed the snapshot")
	}
	return nil
}

func (f *plannedFailover) writePeerObjects(ctx context.Context, m *move) error {
	if err := f.writeObjects(ctx, m.pair, m.intervalToKeep(ctx)); err != nil {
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
		if err := f.removeAnnotation(ctx, s, v1alpha1.ForcedFailoverAnnotation); err != nil {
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
		return f.mirror(ctx, m.from, "demote", "demote")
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
			return m.awaitsTransfer(ctx, "has the last snapshot")
		}
		return nil
	case rbd.Absent, rbd.Unmirrored, rbd.Unlinked, rbd.Journaled:
		return m.from.checkMirrored()
	}
	return m.awaitsTransfer(ctx, "doesn't have the last snapshot")
}

// checkLateWrites refuses demoted images that have data which their copies lack.
func (f *plannedFailover) checkLateWrites(ctx context.Context, moves []*move) error {
	err := f.checkNoLateWrites(ctx, sources(moves))
	if err == nil {
		// These haven't been compared, and can't be repaired until they are primary again.
		demotedEarlier := filter(moves, func(m *move) bool { return !m.wasPrimary })
		err = f.checkEqual(ctx, demotedEarlier, func(m *move) error {
			return obstacle.Refuse("the copy in %s lacks some of the writes in %s, although Ceph calls it complete",
				m.to.cluster.Name, m.from.cluster.Name)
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
	return f.mirror(ctx, m.to, "promote", "promote")
}

// handToPods tells the user that the volume is ready, and removes what could delay its pods now or after a failback.
func (f *plannedFailover) handToPods(ctx context.Context, m *move) error {
	f.conclude(m, "primary in %s", m.to.cluster.Name)
	f.prepareForPods(ctx, m.to)
	if err := m.from.Reserve(ctx, f.writer(m.from)); err != nil {
		f.say(m, "warning: %v", err)
	}
	return nil
}

// schedule gives the image its snapshot schedule, and checks that nobody has deleted its PVC in the meantime.
func (f *plannedFailover) schedule(ctx context.Context, m *move) error {
	err := f.ensureSchedule(ctx, m.to, m.interval)
	if f.DryRun {
		return err
	}
	return errors.Join(err, m.to.CheckStillClaimed(ctx))
}
