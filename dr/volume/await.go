package volume

import (
	"context"
	"errors"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// MaxParallel limits the number of volumes that are worked on at the same time. Most of that work is waiting for the
// mons, which commit the changes of many images together.
const MaxParallel = 64

// ForEach calls a function for all volumes concurrently, even if some of the calls fail. Each error is marked with its
// volume.
func ForEach[T Item](volumes []T, do func(T) error) error {
	return errors.Join(CallConcurrently(MaxParallel, volumes, do)...)
}

// CallConcurrently is like ForEach, but makes at most limit calls at a time. The result has one error or nil for each
// volume, in the same order.
func CallConcurrently[T Item](limit int, volumes []T, do func(T) error) []error {
	errs := make([]error, len(volumes))
	var group errgroup.Group
	group.SetLimit(limit)
	for i, v := range volumes {
		group.Go(func() error {
			errs[i] = FailureOf(v, do(v))
			return nil
		})
	}
	_ = group.Wait()
	return errs
}

// Await is ForEach, but calls the function again for each volume for which it returns a pending error. All volumes wait
// at the same time. A volume that is still pending after the timeout is refused. A dry run doesn't wait.
func Await[T Item](ctx context.Context, r *Runner, timeout time.Duration, volumes []T, try func(T) error) error {
	return AwaitInRounds(ctx, r, timeout, volumes, func() func(T) error { return try })
}

// AwaitInRounds is like Await, but calls round at the start of each round to get the function for the volumes. That
// lets them share a request, such as listing the pods.
func AwaitInRounds[T Item](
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
		for i, err := range CallConcurrently(MaxParallel, volumes, round()) {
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
		failure, _ := errors.AsType[volumeError](reason)
		errs = append(errs, FailureOf(failure.volume, obstacle.RefusedError{Err: failure.err}))
	}
	return errors.Join(append(errs, explainLateTransfers(ctx, reasons))...)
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
