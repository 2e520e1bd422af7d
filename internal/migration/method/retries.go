package method

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// RetryDelays are the delays after each failed replacement of a mon, or failed start of an MDS at its global IP.
var RetryDelays = []time.Duration{30 * time.Minute, 2 * time.Hour, 12 * time.Hour}

// Failed returns the record of a daemon whose migration failed.
func (in Input) AfterFailure(attempt inventory.Migration) inventory.Migration {
	delay := RetryDelays[min(attempt.Failed, len(RetryDelays)-1)]
	return inventory.Migration{Failed: attempt.Failed + 1, RetryAt: in.Now.UTC().Add(delay).Truncate(time.Second)}
}

// GaveUp returns why no further attempt follows after MaxFailed, with the command that starts the attempts again.
func (in Input) RetriesExhausted(code reason.Code, mon rook.Daemon) reason.Reason {
	return *reason.Errorf(code,
		"gave up on %s after %d attempts; see the CephCluster's events for the causes. Once they are "+
			"fixed: %s", mon, MaxAttempts, advice.DeleteAddresses(in.Namespace, in.Cluster.Name))
}

// RetryAt returns when the next daemon of the type can be migrated. It ignores the records of removed daemons.
func (in Input) RetryAt(kind rook.Type) time.Time {
	var latest time.Time
	for _, d := range in.Daemons {
		at := d.Export.Migration.RetryAt
		if d.Daemon.Type == kind && d.Deployed && !in.IsLeftBehind(d) && in.IsDelayed(at) && at.After(latest) {
			latest = at
		}
	}
	return latest
}

// IsDelayed returns whether the time of the next attempt has yet to come. No leader has stored a time beyond the
// longest delay, unless its clock was wrong.
func (in Input) IsDelayed(retryAt time.Time) bool {
	return in.Now.Before(inventory.IgnoreFuture(retryAt, in.Now.Add(slices.Max(RetryDelays))))
}
