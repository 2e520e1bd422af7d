package failover

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/journal"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/verify"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// volume restore takes volumes back to a recovery point in the cluster where they are primary, their home. The points
// are in the standby cluster, so each volume goes there with the steps of a planned failover, is rewritten, and returns
// in the same way. The two images never diverge, so the link only carries what differs. The PVs and the PVCs stay as
// they are, and the standby's image is hidden for as long as it is primary.
//
// After an interruption, the same command continues. These are the steps, and what an interruption after each one
// leaves behind:
//
//	lock ... confirm    Nothing (restore_check.go).
//	record the choice   The record in the standby cluster, which keeps the next run to the same points.
//	take a snapshot     The steps of planned.go compare and repair the copies. The volumes are primary at home, with
//	... check again     the data that they had.
//	hide                The standby's image is hidden and has no schedule. Any other command that changes the volume
//	                    reveals it.
//	demote ...          No pod can mount the volume in either cluster until it is back. Before the next step, a
//	                    planned failover to the home cluster still takes everything back.
//	promote, rewrite    The standby's image is primary and hidden (rewrite.go), and other commands refuse it, except
//	                    for a forced failover with --as-of. The record says when the point has been written.
//	turn around ...     The same steps of planned.go in the other direction, which only compare what has changed.
//	reveal              Both images are demoted, and have the point's data.
//	promote             The finished restore.

// Restore gives the selected volumes the data of their recovery points in the standby cluster, and leaves them primary
// in the home cluster. Both clusters have to work.
func Restore(ctx context.Context, o run.Options, home, standby volume.Cluster, wish state.Wish) run.Report {
	defer journal.Begin(ctx, &o, records.RestoreKind, standby.Name, home.Name)()
	wish.Returns = true
	return o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		f := &restorer{
			Runner: r, home: home.Name, standby: standby.Name, wish: wish,
			began: time.Now().UTC().Truncate(time.Second),
		}
		r.IsRestore, r.WayBack = true, nothingDemoted
		volumes, err := run.FindPairs(ctx, r, home, standby, "", volume.IsProtected)
		var tasks []*restoreTask
		for _, v := range volumes {
			listing := &state.Listing{Side: v.To, Peer: v.From}
			tasks = append(tasks, &restoreTask{
				move: &move{Task: &verify.Task{Volume: v}}, home: v.From, standby: delivery{Listing: listing},
			})
		}
		if r.RecordError(err); err == nil {
			run.Steps(ctx, r, tasks, f.steps())
		}
		return f.conclude(ctx, tasks)
	})
}

type restorer struct {
	plannedFailover

	home, standby string
	wish          state.Wish
	// began is the time of the data that is discarded, because the application has stopped before.
	began time.Time
	// isConfirmed is true once the checks have passed, and the user has agreed.
	isConfirmed bool
}

// restoreTask is the restore of one volume. The sides of its move swap when it turns around.
type restoreTask struct {
	*move

	home    *volume.Side
	standby delivery
	// needsForce is true if the volume can't be restored, but a forced failover may still take it back.
	needsForce bool
}

func (t *restoreTask) goesBack() bool { return t.standby.choice.GoesBack() }
func (t *restoreTask) isAway() bool   { return !t.home.Image.IsPrimary() }

// steps returns the steps that are described at the top of this file.
func (f *restorer) steps() []run.Step[*restoreTask] {
	goesBack, isAway := (*restoreTask).goesBack, (*restoreTask).isAway
	demotion := slices.Concat([]run.Step[*move]{{Name: "demote", Each: f.demoteImage}}, f.demotedSteps())
	// A dry run ends with the question, because every later step relies on the one before.
	writing := slices.Concat(
		[]run.Step[*restoreTask]{{Name: "record the choice", Each: f.record, When: goesBack}},
		onlyIf(goesBack, f.transferSteps(f.awaitSourcesUnused)),
		[]run.Step[*restoreTask]{{Name: "hide", All: f.hide, When: goesBack}},
		onlyIf(goesBack, demotion),
		[]run.Step[*restoreTask]{
			{Name: "promote", All: f.supersedeSets, When: goesBack},
			{Name: "promote", Each: f.promoteReceiver, When: goesBack},
			{Name: "rewrite", Each: f.rewrite, When: goesBack},
			{Name: "turn around", Each: f.turnAround},
		},
		// A pod that waits in the standby cluster doesn't count as a user, because it can't open the image.
		onlyIf(isAway, f.transferSteps(func(context.Context, []*move) error { return nil })),
		onlyIf(isAway, demotion),
		[]run.Step[*restoreTask]{
			{Name: "reveal", Each: f.reveal},
			{Name: "promote", Each: f.promoteReceiver, IsIndependent: true},
			{Name: "prepare for pods", Each: f.handToPods, IsIndependent: true},
		})
	for i := range writing {
		writing[i].NeedsWrites = true
	}
	return append(f.checkingSteps(), writing...)
}

// onlyIf limits the steps of a planned failover to some volumes.
func onlyIf(applies func(*restoreTask) bool, steps []run.Step[*move]) []run.Step[*restoreTask] {
	adapted := run.Adapt(steps, func(t *restoreTask) *move { return t.move })
	for i, s := range adapted {
		adapted[i].When = func(t *restoreTask) bool { return applies(t) && (s.When == nil || s.When(t)) }
	}
	return adapted
}

func (f *restorer) record(ctx context.Context, t *restoreTask) error {
	t.standby.discardedTime = f.began
	return recordChoice(ctx, f.Runner, &t.standby, t.standby.Image.ID, false)
}

func (f *restorer) hide(ctx context.Context, tasks []*restoreTask) error {
	f.hasBegunToDemote = true
	f.WayBack = run.WayBack{Text: "To get the present data back, finish first. The command then says how to undo it"}
	return volume.ForEach(tasks, func(t *restoreTask) error {
		d := &t.standby
		// The record of a forced failover that was given up would make the promotion look forced.
		if err := change.RemoveAnnotation(ctx, f.Runner, d.Side, v1alpha1.ForcedFailoverAnnotation); err != nil {
			return err
		}
		if err := hideForPoint(ctx, f.Runner, d); err != nil {
			return err
		}
		return unschedule(ctx, f.Runner, d)
	})
}

// supersedeSets keeps a disaster from bringing back the newest set, which has the discarded data.
func (f *restorer) supersedeSets(ctx context.Context, tasks []*restoreTask) error {
	return points.SupersedeSets(ctx, f.Runner, volume.Destinations(tasks)...)
}

// promoteReceiver makes the side To primary and writable, unless it already is.
func (f *restorer) promoteReceiver(ctx context.Context, t *restoreTask) error {
	if !t.To.Image.IsPrimary() {
		// The check for late writes can have taken long.
		if err := f.checkDemotion(ctx, t.move); err != nil {
			return err
		}
	}
	if !t.To.Image.IsPrimary() {
		if err := change.Mirroring(ctx, f.Runner, t.To, "promote the image", "promote"); err != nil {
			return err
		}
	}
	if err := observe.ReadImage(ctx, t.To); err != nil {
		return err
	}
	return finishPromotion(ctx, f.Runner, t.To)
}

func (f *restorer) rewrite(ctx context.Context, t *restoreTask) error {
	return rewrite(f.ForLongRequest(ctx), f.Runner, &t.standby)
}

// turnAround begins the way back.
func (f *restorer) turnAround(ctx context.Context, t *restoreTask) error {
	if d := &t.standby; t.isAway() {
		if err := change.RemoveSaved(f.ForLongRequest(ctx), f.Runner, d.Side); err != nil {
			return err
		}
		if err := observe.RefreshPair(ctx, t.Pair); err != nil {
			return err
		}
	}
	t.TurnAround()
	t.wasPrimary = t.From.Image.IsPrimary()
	return nil
}

func (f *restorer) reveal(ctx context.Context, t *restoreTask) error {
	return change.EndRecovery(ctx, f.Runner, t.standby.Side)
}

func (f *restorer) handToPods(ctx context.Context, t *restoreTask) error {
	if t.standby.choice.HasLaterWrites {
		f.Conclude(t, "primary in %s, with what was written since an earlier run took it back", f.home)
	} else {
		f.Conclude(t, "restored in %s", f.home)
	}
	prepareForPods(ctx, f.Runner, t.home)
	// The volume agents mustn't continue a comparison from before the rewrite.
	err := errors.Join(change.ForgetCheckpoint(ctx, f.Runner, t.From), change.ForgetCheckpoint(ctx, f.Runner, t.To))
	if err != nil {
		f.WarnOf(t, "the volume agent's unfinished verification couldn't be discarded: %v", err)
	}
	return nil
}
