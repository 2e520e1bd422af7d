package volume

import (
	"context"
	"slices"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// With --wait-for-stop, a planned failover does its long work while the application still runs. This preparation makes
// the checks, compares and repairs the copies, and waits until the user has stopped the application. The ordinary
// failover in failover.go then starts from the beginning, but only reads the objects that have changed since.
//
// The preparation only holds the lock while it writes, and only in the cluster where the volumes are primary, so it
// never holds up a forced failover. Whenever it is interrupted, the volumes are still primary where they were, and have
// the same data. It can have taken snapshots, healed copies and recorded the result of the comparison.

// preparation is what the failover takes over from its preparation.
type preparation struct {
	// volumes has the volumes by their POOL/NAME.
	volumes   map[string]*volume
	decisions decisions
}

// prepareFailover returns when the application has stopped.
func prepareFailover(ctx context.Context, o Options, from, to Cluster, d decisions) (preparation, Report) {
	prepared := preparation{volumes: map[string]*volume{}, decisions: d}
	report := o.run(ctx, func(ctx context.Context, r *runner) error {
		f := &plannedFailover{runner: r, decisions: d}
		moves, err := f.findMoves(ctx, from, to, preparation{})
		if err != nil {
			return err
		}
		runSteps(ctx, r, moves, f.preparationSteps())
		for _, m := range moves {
			prepared.volumes[m.imageSpec()] = m.volume
		}
		return nil
	})
	return prepared, report
}

func (f *plannedFailover) preparationSteps() []step[*move] {
	repairs := needsRepair[*move]
	inspect := func(ctx context.Context, p pair) error { return p.inspect(ctx) }
	compare := func(ctx context.Context, moves []*move) error { return compareCopies(ctx, f.runner, moves, f.MaxRate) }
	return []step[*move]{
		{name: "check", all: f.checkAfter(inspect)},
		{name: "confirm", all: f.showAndConfirm},
		{name: "lock", all: lockSources[*move](f.runner), when: isLeaving},
		{name: "take a snapshot", each: forWhole[*move](f.runner, snapshotWhileInUse), when: isLeaving},
		{name: "unlock", all: unlock[*move](f.runner)},
		{name: "wait for the snapshot", each: forWhole[*move](f.runner, checkSnapshot), when: isLeaving},
		{name: "compare", all: compare, when: f.isCompared, needsWrites: true},
		{name: "plan the repair", each: f.planFullRepair, when: f.isCompared, needsWrites: true},
		{name: "check the space", all: checkRepairSpace[*move], when: repairs},
		{name: "postpone repairs", each: f.postponeUnproven, when: repairs},
		{name: "lock", all: lockSources[*move](f.runner), when: repairs},
		{name: "rewrite", each: forWhole[*move](f.runner, rewrite), when: repairs},
		{name: "take a snapshot", each: forWhole[*move](f.runner, snapshotWhileInUse), when: repairs},
		{name: "unlock", all: unlock[*move](f.runner)},
		{name: "wait for the snapshot", each: forWhole[*move](f.runner, checkSnapshot), when: repairs},
		{name: "compare again", all: compare, when: repairs},
		{name: "check the repair", each: f.checkRepaired, when: repairs, needsWrites: true},
		{name: "wait for the stop", all: f.awaitStop, when: isLeaving, needsWrites: true},
	}
}

// postponeUnproven leaves the repair of a volume to the failover if it isn't known to be safe while the volume is in
// use.
func (f *plannedFailover) postponeUnproven(_ context.Context, m *move) error {
	if kind := unprovenKind(m.from); kind != "" {
		f.warnOf(m, "%s can only be repaired while it is unused, so up to %s will be copied after the "+
			"application has stopped", kind, formatBytes(m.repairSize))
		m.toRewrite, m.repairSize = nil, 0
	}
	return nil
}

// checkRepaired keeps the user from stopping the application for a failover that would refuse the copy.
func (f *plannedFailover) checkRepaired(_ context.Context, m *move) error {
	if hasFailedToHeal(m.volume) {
		return errStillDifferent(m.volume)
	}
	return nil
}

// awaitStop waits until the volumes are unused, apart from a failed detach, which only the failover may retry.
func (f *plannedFailover) awaitStop(ctx context.Context, moves []*move) error {
	f.summary.flush()
	cluster := moves[0].from.cluster
	f.announce("You can stop the application in %s now. The failover continues when no pod uses these volumes.",
		cluster.Name)
	return awaitInRounds(ctx, f.runner, f.Timeout, moves, func() func(*move) error {
		read := sync.OnceValues(func() (users, error) { return readUsers(ctx, cluster, f.Namespace) })
		return func(m *move) error {
			found, err := read()
			if err == nil {
				err = checkStopped(ctx, m.from, found)
			}
			if err != nil && ctx.Err() == nil {
				// One failed request is no reason to throw away the comparison.
				return obstacle.Pending("%v", err)
			}
			return err
		}
	})
}

// checkStopped returns a pending error while a pod, a node or another client uses the volume.
func checkStopped(ctx context.Context, s *side, found users) error {
	if i := slices.IndexFunc(found.pods, s.IsUsedBy); i >= 0 {
		return obstacle.Pending("pod %s in %s still uses it", found.pods[i].Name, s.cluster.Name)
	}
	for _, a := range s.AttachmentsIn(found.attachments) {
		if !pvc.IsStuck(a) {
			return errAttached(s, a)
		}
	}
	return s.checkNoClient(ctx)
}
