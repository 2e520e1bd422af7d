// Package restore takes volumes back to a recovery point, which is what a forced failover does with --as-of. It first
// promotes the copies with the steps of package failover, and then overwrites the primary images. Taking and expiring
// the points belongs in package points, and trying one out in package rehearse.
package restore

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Nothing changes unless every volume has a recovery point and is unused (plan.go). The command then takes the steps of
// a forced failover up to "end shared history", which dr/failover/forced.go describes. The steps below follow under the
// same lock (write.go). They work on a primary image, so they also serve an image that was primary before, such as
// after a kill or when the user undoes a choice. The names in parentheses are the phases in package rbd.
//
//  1. "restore the data" only concerns an image that an earlier run has left hidden. It is step 4 for the point of that
//     run, even if the user has chosen another point since.
//
//  2. "save the point" clones the point as IMAGE-rook-clusterset-saved. After a kill, the image is primary with its
//     newest data, and the next command that changes the volume removes the saved image.
//
//  3. "hide" removes the image's snapshot schedule, and hides the image (Restoring). After a kill, step 1 of the next
//     run finishes the work. A forced failover without --as-of refuses the volume.
//
//  4. "restore the point" keeps the image's data as a new point, writes the saved point to the image, reveals the
//     image, and removes the saved image. A kill during this step never reveals a mix of both states.
//
//  5. "prepare for pods" and "schedule snapshots" are as in a forced failover. The last step also takes a mirror
//     snapshot, for a peer that follows the image.
//
// A volume whose image has been deleted gets a copy of its point in the failover's step "undelete", and then only needs
// step 5.

// Options are the user's choices for a restore.
type Options struct {
	// AsOf chooses the newest recovery point at or before that time.
	AsOf time.Time
	// Released says what becomes of released volumes.
	Released failover.ReleasedChoice
}

// Run makes the selected volumes primary in the second cluster, with the data of their recovery points there. It never
// writes to the first cluster, which doesn't have to answer.
func Run(ctx context.Context, o run.Options, from, to volume.Cluster, choices Options) run.Report {
	return o.Run(ctx, func(ctx context.Context, runner *run.Runner) error {
		r := restorer{Promoter: &failover.Promoter{Runner: runner, Released: choices.Released}, asOf: choices.AsOf}
		r.Wording = failover.Wording{
			ShowData: r.showDiscardedCopy, Flags: volume.AsOfFlags(r.asOf),
		}
		promotions, err := r.Find(ctx, from, to)
		r.RecordError(err)
		var tasks []*task
		for _, t := range promotions {
			tasks = append(tasks, &task{Promotion: t})
		}
		run.Steps(ctx, runner, tasks, r.steps())
		r.showUndo(tasks)
		r.WarnOfClosedWayBack(ctx, promotions)
		return nil
	})
}

type restorer struct {
	*failover.Promoter

	asOf time.Time
}

// steps returns the steps that are described at the top of this file.
func (r restorer) steps() []run.Step[*task] {
	needsRestore := (*task).needsRestore
	handToPods := func(ctx context.Context, t *task) error { return r.HandToPods(ctx, t.Promotion) }
	acceptDeleted := func(ctx context.Context, t *task) error { return r.AcceptDeleted(ctx, t.Promotion) }
	return slices.Concat(
		forTasks(r.SelectionSteps()),
		[]run.Step[*task]{{Name: "check", Each: acceptDeleted, IsIndependent: true}},
		forTasks(r.PlanningSteps()),
		[]run.Step[*task]{
			{Name: "choose the point", Each: r.choosePoint, IsIndependent: true},
			{Name: "check for pods", All: r.awaitUnused, IsIndependent: true},
			{Name: "check the space", All: checkSpace, When: (*task).getsOtherData},
			{Name: "confirm", All: r.confirm},
			{Name: "check for pods again", All: r.awaitUnused},
		},
		forTasks(r.PromotionSteps()),
		[]run.Step[*task]{
			{Name: "restore the data", Each: r.restorePoint, When: (*task).wasInterrupted, IsIndependent: true},
			{Name: "save the point", Each: r.savePoint, When: needsRestore, IsIndependent: true},
			{Name: "hide", Each: r.pauseAndHide, When: needsRestore, IsIndependent: true},
			{
				Name: "restore the point", Each: r.restorePoint, When: needsRestore, NeedsWrites: true,
				IsIndependent: true,
			},
			{Name: "prepare for pods", Each: handToPods, NeedsWrites: true, IsIndependent: true},
			{Name: "schedule snapshots", Each: r.schedule, IsIndependent: true},
		},
	)
}

// task is the way of one volume back to a recovery point.
type task struct {
	*failover.Promotion

	// point is the one that the volume gets, and existing are all finished points of the volume.
	point    records.Point
	existing points.List
	// isRepeated is true if an earlier run has given the image this point, or was interrupted while it did.
	isRepeated bool
	// isCopyUnverified is true if the image is a copy whose newest data may be damaged.
	isCopyUnverified bool
	// discarded is the point that has the first state that this run has overwritten, or nil.
	discarded *records.PointSummary
	// isDeleted is true if the volume had no image. It gets a new one from the point, so nothing is overwritten.
	isDeleted bool
}

func (t *task) getsOtherData() bool  { return !t.isRepeated }
func (t *task) needsRestore() bool   { return !t.isRepeated && !t.isDeleted }
func (t *task) wasInterrupted() bool { return t.InterruptedRestore != nil }

// forTasks adapts the steps of package failover.
func forTasks(steps []run.Step[*failover.Promotion]) []run.Step[*task] {
	return run.Adapt(steps, func(t *task) *failover.Promotion { return t.Promotion })
}
