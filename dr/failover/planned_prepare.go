package failover

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/verify"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// With --wait-for-stop, a planned failover does its long work while the application still runs. This preparation makes
// the checks, compares and repairs the copies, and waits until the user has stopped the application. The ordinary
// failover in planned.go then starts from the beginning, but it only compares once, after the demotion, and only
// reads the objects that have changed since.
//
// The preparation tries the locks and the writes of the failover once, so that they aren't refused after the stop.
// After that, it only holds the lock while it writes, and only in the cluster where the volumes are primary, so it
// never holds up a forced failover. Whenever it is interrupted, the volumes are still primary where they were, and have
// the same data. It can have taken snapshots, healed copies, recorded the result of the comparison, and given a copy
// the PVC of an empty volume.

// stopInterval is the longest time between two checks for the application's stop.
const stopInterval = 200 * time.Millisecond

// preparation is what the failover takes over from its preparation.
type preparation struct {
	// volumes has the volumes by their POOL/NAME.
	volumes   map[string]*verify.Task
	decisions decisions
	// stopped is when the volumes were seen to be unused.
	stopped time.Time
}

// prepareFailover runs the preparation. Unless it fails or is a dry run, it only returns when the application has
// stopped.
func prepareFailover(
	ctx context.Context, o run.Options, from, to volume.Cluster, choices Options, d decisions,
) (preparation, run.Report) {
	prepared := preparation{volumes: map[string]*verify.Task{}, decisions: d}
	report := o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		f := &plannedFailover{Runner: r, choices: choices, decisions: d}
		r.WayBack = nothingDemoted
		moves, err := f.findMoves(ctx, from, to, preparation{})
		if err != nil {
			return err
		}
		run.Steps(ctx, r, moves, f.preparationSteps())
		prepared.stopped = f.downtime.stopped
		for _, m := range moves {
			prepared.volumes[m.ImageSpec()] = m.Task
		}
		return nil
	})
	return prepared, report
}

func (f *plannedFailover) preparationSteps() []run.Step[*move] {
	inspect := func(ctx context.Context, p volume.Pair) error { return observe.ReadPair(ctx, p) }
	repair := verify.Sequence[*move]{
		Runner: f.Runner, Options: fullRepair(f.choices.MaxRate), Locking: verify.LockForRepair, When: f.isCompared,
		PostponesUnproven: true,
	}
	transfer := []run.Step[*move]{
		{Name: "lock", All: run.LockSources[*move](f.Runner), When: isLeaving},
		{Name: "wait for the schedule", Each: awaitSchedule, When: isLeaving, NeedsWrites: true},
		{Name: "take a snapshot", All: f.downtime.beginTransfer},
		{Name: "take a snapshot", Each: run.ForVolume[*move](f.Runner, change.SnapshotWhileInUse), When: isLeaving},
		{Name: "unlock", All: run.Unlock[*move](f.Runner)},
		{Name: "wait for the snapshot", Each: run.ForVolume[*move](f.Runner, run.CheckSnapshot), When: isLeaving},
		{Name: "wait for the snapshot", All: f.downtime.endTransfer},
	}
	steps := slices.Concat([]run.Step[*move]{
		{Name: "check", All: f.checkAfter(inspect)},
		{Name: "check", Each: checkWritable},
		{Name: "lock", All: run.LockBothSides[*move](f.Runner)},
		{Name: "unlock", All: run.Unlock[*move](f.Runner)},
		{Name: "confirm", All: f.showAndConfirm},
		{Name: "lock", All: run.LockBothSides[*move](f.Runner), When: (*move).needsRebind},
		{Name: "rebind", Each: f.rebind, When: (*move).needsRebind},
		{Name: "unlock", All: run.Unlock[*move](f.Runner), When: (*move).needsRebind},
	}, transfer)
	if !f.DryRun {
		// The first transfer has all writes since the last scheduled snapshot, so only a second one is a fair measure.
		steps = append(steps, transfer...)
	}
	return slices.Concat(steps, repair.Steps(), []run.Step[*move]{
		{Name: "check the repair", Each: f.checkRepaired, When: (*move).NeedsRepair},
		{Name: "estimate the downtime", All: f.estimateDowntime, When: isLeaving},
		{Name: "wait for the stop", All: f.awaitStop, When: isLeaving, NeedsWrites: true},
	})
}

func checkWritable(ctx context.Context, m *move) error {
	err := errors.Join(m.From.CheckPVWritable(ctx), m.To.CheckPVWritable(ctx))
	if err == nil && m.To.HasClaim() && m.To.LacksMetadata(&m.From.Volume) {
		return m.To.CheckClaimWritable(ctx)
	}
	return err
}

// checkRepaired keeps the user from stopping the application for a failover that would refuse the copy.
func (f *plannedFailover) checkRepaired(_ context.Context, m *move) error {
	if m.HasFailedToHeal() {
		return m.StillDifferentError()
	}
	return nil
}

// awaitStop waits until the volumes are unused, apart from a failed detach, which only the failover may retry.
func (f *plannedFailover) awaitStop(ctx context.Context, moves []*move) error {
	f.FlushProgress()
	cluster := moves[0].From.Cluster
	for _, sentence := range run.StopCaution(ctx, volume.Sources(moves)) {
		f.Announce("%s", sentence)
	}
	f.Announce("You can stop the application in %s now. The failover continues when no pod uses these volumes.",
		cluster.Name)
	// However long the user takes, the time until we notice the stop is downtime.
	f.Interval = min(f.Interval, stopInterval)
	defer func() { f.downtime.stopped = time.Now() }()
	return run.AwaitInRounds(ctx, f.Runner, f.Timeout, moves, func() func(*move) error {
		read := sync.OnceValues(func() (observe.Users, error) { return observe.ReadUsers(ctx, cluster, f.Namespace) })
		return func(m *move) error {
			found, err := read()
			if err == nil {
				err = checkStopped(ctx, m.From, found)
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
func checkStopped(ctx context.Context, s *volume.Side, found observe.Users) error {
	if i := slices.IndexFunc(found.Pods, s.IsUsedBy); i >= 0 {
		return obstacle.Pending("pod %s in %s still uses it", found.Pods[i].Name, s.Cluster.Name)
	}
	for _, a := range s.AttachmentsIn(found.Attachments) {
		if !pvc.IsStuck(a) {
			return run.AttachedError(s, a)
		}
	}
	return observe.CheckNoClient(ctx, s)
}
