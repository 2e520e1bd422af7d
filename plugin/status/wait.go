package status

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

const (
	// minPause and maxPause limit the time between two reads. status polls, because a state also changes with the time,
	// and so that it needs no right to watch.
	minPause = 2 * time.Second
	maxPause = 20 * time.Second
	// pausePerRead makes the pause longer for a large cluster, as a multiple of the duration of a read.
	pausePerRead = 4
	// repeatAfter is when an unchanged line is printed again, to show that the command is still running.
	repeatAfter = time.Minute
)

// waiter shows the progress until the cluster is healthy or needs the admin. It has no timeout, because every state has
// a limit: either its patience, or the time after which the diagnosis calls it unhealthy.
type waiter struct {
	read func(context.Context) (Form, error)
	// renewed returns when the leader last renewed its Lease. It returns false if that can't be read.
	renewed func(context.Context) (time.Time, bool)
	// show prints the last status.
	show   func(Form) error
	errOut io.Writer
	now    func() time.Time
	sleep  func(context.Context, time.Duration)
}

// run returns the error that gives the command its exit code.
func (w waiter) run(ctx context.Context) error {
	var printed string
	var printedAt time.Time
	// since has the start of the current failures, by their patience. An outage of the API server therefore doesn't use
	// up the time for the problems that it leaves behind.
	since := map[time.Duration]time.Time{}
	var leader heartbeat
	for {
		began := w.now()
		form, err := w.read(ctx)
		renewed, isKnown := w.renewed(ctx)
		now := w.now()
		if ctx.Err() != nil {
			return output.InProgress(errors.New("the wait was interrupted, which doesn't stop a migration"))
		}
		if apierrors.IsForbidden(err) {
			return err
		}
		a := assess(form, err)
		// A problem in the status, such as a webhook without pods, says more than the missing leader.
		if leader.hasStopped(now, renewed, isKnown) && form.Class == reason.InProgress && err == nil {
			a = assessment{failure: errNoLeader}
		}
		// A brief problem is over once the state has a longer patience, but it doesn't reset the time of that state.
		maps.DeleteFunc(since, func(patience time.Duration, _ time.Time) bool {
			return a.failure == nil || patience < a.patience
		})
		if a.failure != nil && since[a.patience].IsZero() {
			since[a.patience] = now
		}
		hasGivenUp := a.failure != nil && now.Sub(since[a.patience]) >= a.patience
		if a.isHealthy || hasGivenUp {
			if err != nil {
				return err
			}
			return errors.Join(w.show(form), a.failure)
		}
		if text := fmt.Sprint(a.lines); text != printed || now.Sub(printedAt) >= repeatAfter {
			for _, line := range a.lines {
				output.PrintText(w.errOut, now.Format(time.TimeOnly)+" ", line)
			}
			printed, printedAt = text, now
		}
		w.sleep(ctx, min(max(minPause, pausePerRead*now.Sub(began)), maxPause))
	}
}

var errNoLeader = output.Unhealthy(errors.New("no pod of the manager is the leader, so nothing makes progress. See " +
	advice.Docs + "operate/operations.md#the-manager-is-down"))

// heartbeat follows the Lease of the leader. It only looks for changes, so that the clock of this machine may be wrong.
type heartbeat struct{ renewed, seen time.Time }

// hasStopped notes a read of the Lease, and returns whether the Lease has stayed the same for too long.
func (h *heartbeat) hasStopped(now, renewed time.Time, isKnown bool) bool {
	if !isKnown || h.seen.IsZero() || !renewed.Equal(h.renewed) {
		h.renewed, h.seen = renewed, now
	}
	return now.Sub(h.seen) >= shortPatience
}

// readRenewal returns when the leader last renewed its Lease, which is the zero time if there has never been a leader.
func readRenewal(ctx context.Context, c cluster.Connection) (renewed time.Time, isKnown bool) {
	lease := &coordinationv1.Lease{}
	err := c.Get(ctx, client.ObjectKey{Namespace: c.ManagerNamespace, Name: v1alpha1.LeaseName}, lease)
	if lease.Spec.RenewTime != nil {
		renewed = lease.Spec.RenewTime.Time
	}
	return renewed, client.IgnoreNotFound(err) == nil
}

// failingWithAnyRequest makes a read fail if one of its requests has. Otherwise that would only be a warning or an
// unknown state, and the status could be healthy although the webhook wasn't checked.
func failingWithAnyRequest(read func(context.Context) (Form, error)) func(context.Context) (Form, error) {
	return func(ctx context.Context) (Form, error) {
		ctx, failure := cluster.TrackRequests(ctx)
		form, err := read(ctx)
		if err != nil {
			return Form{}, err
		}
		return form, failure()
	}
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
