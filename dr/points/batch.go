package points

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Taking or deleting a point mostly waits for a commit of the mons. A consistency group needs that for all of its
// volumes in every interval, so the Keeper works on them at the same time, under one lock. Other volumes go one by one,
// so that a command which has locked one of them doesn't hold up the rest.

// maxConcurrent limits the images that the agent has open for this.
const maxConcurrent = 16

// inBatches calls work for all items together or for each one alone, and returns an error or nil for each item.
func inBatches[T any](items []T, isTogether bool, work func([]T) []error) []error {
	if isTogether {
		return work(items)
	}
	var errs []error
	for batch := range slices.Chunk(items, 1) {
		errs = append(errs, work(batch)...)
	}
	return errs
}

// forEachLocked locks the volumes, and calls work concurrently with the index of each. It returns an error or nil for
// each volume.
func (k *Keeper) forEachLocked(
	ctx context.Context, sides []*volume.Side, work func(context.Context, *run.Runner, int) error,
) []error {
	if len(sides) == 0 {
		return nil
	}
	errs := make([]error, len(sides))
	err := k.WithLock(ctx, func(ctx context.Context, r *run.Runner) error {
		if err := r.LockOnDemand(ctx, sides...); err != nil {
			return err
		}
		var running errgroup.Group
		running.SetLimit(maxConcurrent)
		for i := range sides {
			running.Go(func() error {
				errs[i] = work(ctx, r, i)
				return nil
			})
		}
		return running.Wait()
	})
	if err != nil {
		return slices.Repeat([]error{err}, len(sides))
	}
	return errs
}

// changeLocked locks the volumes and then changes each point, unless a command has finished or deleted it in the
// meantime. It returns an error or nil for each point.
func (k *Keeper) changeLocked(
	ctx context.Context, batch []target, change func(context.Context, *run.Runner, target) error,
) []error {
	var sides []*volume.Side
	for _, t := range batch {
		sides = append(sides, t.To)
		if t.To.Image.Exists() {
			continue
		}
		// The agent only reads mirrored images, and the lock is refused for an image that isn't as it was read.
		if err := observe.ReadImage(ctx, t.To); err != nil {
			return slices.Repeat([]error{err}, len(batch))
		}
	}
	return k.forEachLocked(ctx, sides, func(ctx context.Context, r *run.Runner, i int) error {
		t := batch[i]
		current, err := readOne(ctx, t.To, t.point.Image)
		if err != nil {
			return err
		}
		if len(current) == 0 || current[0].Kept != t.point.Kept {
			return obstacle.Pending("a command has changed its recovery points")
		}
		return change(ctx, r, t)
	})
}

// rewrite stores the changed records of some points. what describes the change, and takes the time of a point.
func (k *Keeper) rewrite(ctx context.Context, batch []target, what string) []error {
	errs := k.changeLocked(ctx, batch, func(ctx context.Context, r *run.Runner, t target) error {
		return r.Change(ctx, t.To, fmt.Sprintf(what, t.point.DataTime),
			func() error { return records.Points.Put(ctx, t.To, t.point.Image, t.point) })
	})
	for i, t := range batch {
		if errs[i] == nil {
			at := slices.IndexFunc(t.points, func(p records.Point) bool { return p.Image == t.point.Image })
			t.points[at] = t.point
		}
	}
	return errs
}
