package run

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Await is ForEach, but calls the function again for each volume for which it returns a pending error. Each volume
// waits on its own, so a slow call for one never delays the next call for another. The first calls begin in the order
// of the volumes. A volume that is still pending after the timeout is refused. A dry run doesn't wait.
func Await[T volume.Item](ctx context.Context, r *Runner, timeout time.Duration, volumes []T, try func(T) error) error {
	return awaitEach(ctx, r, timeout, make(chan struct{}, volume.MaxParallel), volumes, try)
}

// awaitEach is Await with a given semaphore. A volume only has one of its slots during a call.
func awaitEach[T volume.Item](
	ctx context.Context, r *Runner, timeout time.Duration, slots chan struct{}, volumes []T, try func(T) error,
) error {
	show := r.waitPrinter()
	errs := make([]error, len(volumes))
	var isCancelled atomic.Bool
	var running sync.WaitGroup
	for i, v := range volumes {
		slots <- struct{}{}
		running.Go(func() {
			defer show(v, nil)
			for w := newWait(r, timeout); ; slots <- struct{}{} {
				isLast := w.beginRound()
				err := volume.FailureOf(v, try(v))
				<-slots
				if isLast || !obstacle.IsPending(err) {
					errs[i] = err
					return
				}
				show(v, err)
				if w.endRound(ctx) != nil {
					isCancelled.Store(true)
					return
				}
			}
		})
	}
	running.Wait()
	reasons := volume.Filter(errs, obstacle.IsPending)
	failed := slices.DeleteFunc(errs, obstacle.IsPending)
	if isCancelled.Load() {
		failed = append(failed, ctx.Err())
	}
	return errors.Join(append(failed, giveUp(ctx, reasons))...)
}

// AwaitInRounds is like Await, but the volumes make their calls together. It calls round at the start of each round to
// get the function for the volumes. That lets them share a request, such as listing the pods.
func AwaitInRounds[T volume.Item](
	ctx context.Context, r *Runner, timeout time.Duration, volumes []T, round func() func(T) error,
) error {
	var failed []error
	show := r.waitPrinter()
	for w := newWait(r, timeout); ; {
		isLast := w.beginRound()
		var waiting []T
		var reasons []error
		for i, err := range volume.CallConcurrently(volume.MaxParallel, volumes, round()) {
			if isLast || !obstacle.IsPending(err) {
				show(volumes[i], nil)
			}
			if !obstacle.IsPending(err) {
				failed = append(failed, err)
				continue
			}
			waiting, reasons = append(waiting, volumes[i]), append(reasons, err)
			if !isLast {
				show(volumes[i], err)
			}
		}
		if volumes = waiting; isLast || len(volumes) == 0 {
			return errors.Join(append(failed, giveUp(ctx, reasons))...)
		}
		if err := w.endRound(ctx); err != nil {
			return errors.Join(append(failed, err)...)
		}
	}
}

// wait keeps the time for a loop that checks something until it is true.
type wait struct {
	timeout, interval time.Duration
	began, roundBegan time.Time
	// deadline is only set after the first round, which can include other work than waiting.
	deadline time.Time
}

func newWait(r *Runner, timeout time.Duration) *wait {
	if r.DryRun {
		timeout = 0
	}
	return &wait{timeout: timeout, interval: r.Interval, began: time.Now()}
}

// beginRound returns whether the round is the last one. That has to be decided before the round, which can take long,
// because a volume may only be refused for a state that was read after the deadline.
func (w *wait) beginRound() (isLast bool) {
	w.roundBegan = time.Now()
	return w.timeout == 0 || !w.deadline.IsZero() && !w.roundBegan.Before(w.deadline)
}

// endRound sleeps until the next round. It returns the context's error if the context ends first.
func (w *wait) endRound(ctx context.Context) error {
	if w.deadline.IsZero() {
		w.deadline = time.Now().Add(w.timeout)
	}
	return Sleep(ctx, pause(time.Since(w.began), time.Since(w.roundBegan), w.interval))
}

// pause returns the time between two rounds of a wait, which is at most the interval. Most waits are over within a
// second or two, and an application can be down during them, so the pause starts short and grows with the time that
// has been waited. It isn't shorter than the last round, so that many volumes don't keep the clusters busy.
func pause(waited, lastRound, interval time.Duration) time.Duration {
	const shortest = 50 * time.Millisecond
	return min(interval, max(shortest, waited/8, lastRound))
}

// giveUp turns the pending errors of a wait that has timed out into refusals.
func giveUp(ctx context.Context, reasons []error) error {
	var errs []error
	for _, reason := range reasons {
		failure, _ := errors.AsType[volume.Failure](reason)
		errs = append(errs, volume.FailureOf(failure.Volume, obstacle.RefusedError{Err: failure.Err}))
	}
	return errors.Join(append(errs, observe.ExplainLateTransfers(ctx, reasons))...)
}

// Sleep waits for the duration. It returns the context's error if the context ends first.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// Repeat calls a function in the background at an interval. stop ends that, and waits for a call that is still running.
func Repeat(interval time.Duration, do func()) (stop func()) {
	done := make(chan struct{})
	var running sync.WaitGroup
	running.Go(func() {
		for ticks := time.Tick(interval); ; {
			select {
			case <-ticks:
				do()
			case <-done:
				return
			}
		}
	})
	return func() {
		close(done)
		running.Wait()
	}
}

// CheckSnapshot returns a pending error until the snapshot that the command has taken has arrived.
func CheckSnapshot(ctx context.Context, r *Runner, v *volume.Volume) error {
	if err := observe.Refresh(ctx, v.To); err != nil {
		return err
	}
	if v.To.Image.IsPrimary() {
		// With the last read of the other image, a planned failover would look like a split-brain.
		return observe.CheckNotOvertaken(ctx, v.Pair)
	}
	if err := v.CheckNotSplit(); err != nil {
		return err
	}
	if hasArrived := r.DryRun || v.HasArrived(); !hasArrived || v.To.Image.Report.State != rbd.Replaying {
		return observe.TransferPendingError(ctx, v.Pair, "hasn't confirmed the snapshot yet")
	}
	return nil
}
