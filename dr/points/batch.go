package points

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Taking or deleting a point mostly waits for a commit of the mons, so the Keeper works on many volumes at the same
// time. The members of a group get their parts of a set under one lock. Other work locks one volume at a time, so that
// a command which has locked one of them doesn't hold up the rest.

const (
	// maxConcurrent limits the images that the agent has open for this.
	maxConcurrent = 16
	// maxStepTime is how long one step of a round begins new work. The rest waits for the next round, so that the
	// agent's other duties don't starve when thousands of volumes are due at the full hour.
	maxStepTime = time.Minute
)

// sideBySide calls work concurrently for the batches, in their order, until maxStepTime has passed. width returns the
// number of volumes in a batch. work gets the time after which it shouldn't begin anything.
func sideBySide[T any](batches []T, width func(T) int, work func(batch T, end time.Time) error) error {
	end := time.Now().Add(maxStepTime)
	slots := make(chan struct{}, maxConcurrent)
	errs := make([]error, len(batches))
	var running sync.WaitGroup
	for i, batch := range batches {
		needed := min(width(batch), maxConcurrent)
		for range needed {
			slots <- struct{}{}
		}
		if time.Now().After(end) {
			break
		}
		running.Go(func() {
			errs[i] = work(batch, end)
			for range needed {
				<-slots
			}
		})
	}
	running.Wait()
	return errors.Join(errs...)
}

func oneVolume[T any](T) int { return 1 }

// forEach calls work concurrently with each index below count, and returns an error or nil for each.
func forEach(count int, work func(int) error) []error {
	errs := make([]error, count)
	var running errgroup.Group
	running.SetLimit(maxConcurrent)
	for i := range count {
		running.Go(func() error {
			errs[i] = work(i)
			return nil
		})
	}
	_ = running.Wait()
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
	var errs []error
	err := k.WithLock(ctx, func(ctx context.Context, r *run.Runner) error {
		if err := r.LockOnDemand(ctx, sides...); err != nil {
			return err
		}
		errs = forEach(len(sides), func(i int) error { return work(ctx, r, i) })
		return nil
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

// rewrite stores the changed records of some points, unless they are locked. what describes the change, and takes the
// time of a point.
func (k *Keeper) rewrite(ctx context.Context, batch []target, what string) error {
	errs := k.changeLocked(ctx, batch, func(ctx context.Context, r *run.Runner, t target) error {
		return r.Change(ctx, t.To, fmt.Sprintf(what, t.point.DataTime),
			func() error { return records.Points.Put(ctx, t.To, t.point.Image, t.point) })
	})
	for i, t := range batch {
		if errs[i] == nil {
			at := slices.IndexFunc(t.points, func(p records.Point) bool { return p.Image == t.point.Image })
			t.points[at] = t.point
		}
		errs[i] = failureOf(t, errs[i])
	}
	return errors.Join(errs...)
}

// deleteAll deletes points, side by side for different volumes, and returns those that are gone. One that is in use or
// locked stays until a later round.
func (k *Keeper) deleteAll(ctx context.Context, targets []target) ([]target, error) {
	var mu sync.Mutex
	var deleted []target
	byVolume := groupBy(targets, func(t target) *subject { return t.subject })
	err := sideBySide(byVolume, oneVolume, func(batch []target, end time.Time) error {
		var failures []error
		for _, t := range batch {
			err := k.delete(ctx, t)
			if failures = append(failures, failureOf(t, err)); err == nil {
				mu.Lock()
				deleted = append(deleted, t)
				mu.Unlock()
			}
			if obstacle.IsPending(err) || time.Now().After(end) {
				break
			}
		}
		return errors.Join(failures...)
	})
	return deleted, err
}

// delete returns a refusal if the point is in use, and a pending error if its volume is locked.
func (k *Keeper) delete(ctx context.Context, t target) error {
	if err := CheckUnused(ctx, t.To, t.point); err != nil {
		return err
	}
	err := k.changeLocked(ctx, []target{t},
		func(ctx context.Context, r *run.Runner, t target) error { return Delete(ctx, r, t.To, t.point) })[0]
	if err == nil {
		t.points = slices.DeleteFunc(t.points, func(p records.Point) bool { return p.Image == t.point.Image })
	}
	return err
}

// failureOf returns nil for an error that only means that a point is in use or locked.
func failureOf(t target, err error) error {
	if obstacle.IsRefused(err) || obstacle.IsPending(err) {
		return nil
	}
	return volume.FailureOf(t.To, err)
}

// groupBy returns the items that have the same key together, in the order of their first items.
func groupBy[T any, K comparable](items []T, keyOf func(T) K) [][]T {
	var groups [][]T
	index := map[K]int{}
	for _, item := range items {
		key := keyOf(item)
		if _, exists := index[key]; !exists {
			index[key], groups = len(groups), append(groups, nil)
		}
		groups[index[key]] = append(groups[index[key]], item)
	}
	return groups
}
