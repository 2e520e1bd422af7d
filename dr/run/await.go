package run

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Await is ForEach, but calls the function again for each volume for which it returns a pending error. All volumes wait
// at the same time. A volume that is still pending after the timeout is refused. A dry run doesn't wait.
func Await[T volume.Item](ctx context.Context, r *Runner, timeout time.Duration, volumes []T, try func(T) error) error {
	return AwaitInRounds(ctx, r, timeout, volumes, func() func(T) error { return try })
}

// AwaitInRounds is like Await, but calls round at the start of each round to get the function for the volumes. That
// lets them share a request, such as listing the pods.
func AwaitInRounds[T volume.Item](
	ctx context.Context, r *Runner, timeout time.Duration, volumes []T, round func() func(T) error,
) error {
	var failed []error
	show := r.waitPrinter()
	// The timeout only starts after the first round, which can include other work than waiting.
	var deadline time.Time
	for began := time.Now(); ; {
		roundBegan := time.Now()
		// Decide this before the round, which can take long. A volume may only be refused for a state that was read
		// after the deadline.
		isOverdue := !deadline.IsZero() && !time.Now().Before(deadline)
		isLast := r.DryRun || timeout == 0 || isOverdue
		var waiting []T
		var reasons []error
		for i, err := range volume.CallConcurrently(volume.MaxParallel, volumes, round()) {
			if obstacle.IsPending(err) {
				waiting = append(waiting, volumes[i])
				reasons = append(reasons, err)
			} else {
				failed = append(failed, err)
			}
		}
		if isLast {
			show(nil)
			return errors.Join(append(failed, giveUp(ctx, reasons))...)
		}
		if deadline.IsZero() {
			deadline = time.Now().Add(timeout)
		}
		show(reasons)
		volumes = waiting
		if len(volumes) == 0 {
			return errors.Join(failed...)
		}
		if err := Sleep(ctx, pause(time.Since(began), time.Since(roundBegan), r.Interval)); err != nil {
			return errors.Join(append(failed, err)...)
		}
	}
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
