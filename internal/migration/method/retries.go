package method

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// RetryDelays holds the delays after the first, the second and each later failed attempt to migrate a daemon.
var RetryDelays = []time.Duration{30 * time.Minute, 2 * time.Hour, 12 * time.Hour}

// AfterFailure returns the progress to store after an attempt has failed: one more failure, and the time of the next
// attempt.
func (in Input) AfterFailure(attempt inventory.Migration) inventory.Migration {
	delay := RetryDelays[min(attempt.Failed, len(RetryDelays)-1)]
	return inventory.Migration{Failed: attempt.Failed + 1, RetryAt: in.Now.UTC().Add(delay).Truncate(time.Second)}
}

// RetriesExhausted returns the reason to report after MaxAttempts failures of a mon. It includes the command with which
// an admin resets the count, by deleting the CephClusterAddresses object that stores it. The leader rebuilds the rest.
func (in Input) RetriesExhausted(code reason.Code, mon rook.Daemon) reason.Reason {
	why := reason.Errorf(code, "gave up on %s after %d attempts; see the CephCluster's events for the causes",
		mon, MaxAttempts)
	why.Command = advice.DeleteAddresses(in.Namespace, in.Cluster.Name)
	return *why
}

// RetryAt returns the time until which earlier failures delay all daemons of the type, or the zero time if they aren't
// delayed. It ignores the records of daemons that have been removed.
func (in Input) RetryAt(kind rook.Type) time.Time {
	var latest time.Time
	for _, d := range in.Daemons {
		at := d.Export.Migration.RetryAt
		// A mon that Rook has replaced can leave its Deployment behind.
		isRemoved := !d.Deployed || in.IsLeftBehind(d)
		if d.Daemon.Type == kind && !isRemoved && in.IsDelayed(at) && at.After(latest) {
			latest = at
		}
	}
	return latest
}

// IsDelayed reports whether the time of the next attempt is still ahead. It ignores a time beyond the longest delay,
// which can only come from a wrong clock.
func (in Input) IsDelayed(retryAt time.Time) bool {
	latestPlausible := in.Now.Add(slices.Max(RetryDelays))
	return in.Now.Before(inventory.IgnoreFuture(retryAt, latestPlausible))
}
