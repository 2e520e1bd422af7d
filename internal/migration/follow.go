package migration

import (
	"fmt"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// follow returns the next step for a mon whose replacement is under way.
func (f Input) follow(mon inventory.Daemon) (Step, reason.Reason) {
	attempt := mon.Export.Migration
	wait := Step{Daemon: mon.Daemon}
	switch {
	case !mon.Deployed, f.isLeftover(mon):
		return f.finish(mon)
	case mon.Rollout.Skipped && mon.Rollout.Replicas == 0:
		// An admin works on the store of the mon, which a running mon would open too.
		return wait, reason.Reason{Code: reason.ReconcileSkipped, Detail: "on " + mon.Daemon.Name()}
	case !attempt.RetryAt.IsZero():
		return f.giveUp(mon)
	case mon.Rollout.Replicas > 0:
		return f.resume(mon)
	case f.quorumLost(mon):
		return f.restart(mon, "without it there is no quorum, because another mon failed")
	case f.Now.Before(f.noted(attempt.Since).Add(f.replacementTimeout())):
		return wait, reason.Reason{
			Code: reason.MonStopped, Detail: fmt.Sprintf("since %s; Rook takes %s to begin, and has until %s",
				clock(attempt.Since), f.Failover.Timeout, clock(attempt.Since.Add(f.replacementTimeout()))),
		}
	}
	return f.restart(mon, "it was stopped at "+clock(attempt.Since))
}

// restart starts a mon that was not replaced. The replacement stays under way until the mon runs, so that a new leader
// does not leave it stopped.
func (f Input) restart(mon inventory.Daemon, why string) (Step, reason.Reason) {
	attempt, failed := mon.Export.Migration, f.failed(mon.Export.Migration)
	attempt.Failed = failed.Failed
	attempt.RetryAt = failed.RetryAt
	return Step{Action: StartMon, Daemon: mon.Daemon, Migration: attempt},
		reason.Reason{Code: reason.MonNotReplaced, Detail: why}
}

// quorumLost returns whether the mons have no quorum without the stopped one. Without a quorum, Rook replaces no mon.
// Mons that were created since do not count, because they may not have joined.
func (f Input) quorumLost(stopped inventory.Daemon) bool {
	all, up := 0, 0
	for _, mon := range f.mons() {
		if isLater(mon.Daemon.ID, stopped.Export.Migration.Newest) {
			continue
		}
		all++
		if mon.Daemon != stopped.Daemon && !mon.Rollout.Down {
			up++
		}
	}
	return 2*up <= all
}

// giveUp starts a mon again that was not replaced in time.
func (f Input) giveUp(mon inventory.Daemon) (Step, reason.Reason) {
	attempt := mon.Export.Migration
	why := reason.Reason{Code: reason.MonNotReplaced, Detail: "it is tried again at " + clock(attempt.RetryAt)}
	if attempt.Failed >= maxFailed {
		why = failedBefore(f, mon)
	}
	if mon.Rollout.Replicas == 0 {
		return Step{Action: StartMon, Daemon: mon.Daemon, Migration: attempt}, why
	}
	return Step{
		Action: StoreProgress, Daemon: mon.Daemon,
		Migration: inventory.Migration{Failed: attempt.Failed, RetryAt: attempt.RetryAt},
	}, why
}

// resume continues with a mon that runs during its replacement: it was not stopped yet, or Rook has started it again.
func (f Input) resume(mon inventory.Daemon) (Step, reason.Reason) {
	attempt := mon.Export.Migration
	undone := mon.Rollout.Generation > attempt.Generation
	switch off := f.disabledReason(); {
	case !f.remains(mon), f.movesMons():
		// A backup can have restored the progress of an earlier migration, or the admin has chosen the other method.
		return Step{Action: StoreProgress, Daemon: mon.Daemon}, reason.Reason{Code: reason.AlreadyRight}
	case off.Code != "":
		return Step{
			Action: StoreProgress, Daemon: mon.Daemon, Migration: inventory.Migration{Failed: attempt.Failed},
		}, off
	case undone && attempt.Undone >= maxUndone:
		return Step{Action: StoreProgress, Daemon: mon.Daemon, Migration: f.failed(attempt)},
			reason.Reason{Code: reason.MonNotReplaced}
	}
	if why, isBlocked := f.blocker(mon); isBlocked {
		return Step{Daemon: mon.Daemon}, why
	}
	if !undone {
		return f.stop(mon, attempt), reason.Reason{Code: reason.MonStopped}
	}
	attempt.Undone++
	return f.stop(mon, attempt), reason.Reason{
		Code: reason.MonStopped, Detail: fmt.Sprintf("for time %d of %d", attempt.Undone, maxUndone),
	}
}

// finish ends the replacement when the new mon is in quorum at its global IP.
func (f Input) finish(mon inventory.Daemon) (Step, reason.Reason) {
	attempt := mon.Export.Migration
	if mon.Listed.IsValid() {
		return Step{Daemon: mon.Daemon}, reason.Reason{Code: reason.MonStopped, Detail: "Rook is about to remove it"}
	}
	if wrong, ok := f.createdWrong(mon); ok {
		// Otherwise the migration would replace one new mon after the other.
		return Step{Action: StoreProgress, Daemon: wrong.Daemon, Migration: f.failed(attempt)},
			reason.Reason{Code: reason.NotRewritten}
	}
	if why, isBlocked := first(f, mon, afterMon); isBlocked {
		return Step{Daemon: mon.Daemon}, why
	}
	code := reason.MonReplaced
	if mon.Deployed {
		code = reason.MonLeftBehind
	}
	return Step{Action: StoreProgress, Daemon: mon.Daemon}, reason.Reason{Code: code, Detail: f.successor(mon)}
}

// createdWrong returns the new mon if it was not created with its global IP, unless that is recorded already.
func (f Input) createdWrong(after inventory.Daemon) (inventory.Daemon, bool) {
	return find(f.mons(), func(d inventory.Daemon) bool {
		return isLater(d.Daemon.ID, after.Export.Migration.Newest) && isOld(d) && d.Export.Migration.RetryAt.IsZero()
	})
}

// successor describes the mon that Rook created last, for messages.
func (f Input) successor(gone inventory.Daemon) string {
	for _, mon := range f.mons() {
		if isLater(mon.Daemon.ID, gone.Export.Migration.Newest) {
			return fmt.Sprintf("by %s at %s", mon.Daemon, mon.Address)
		}
	}
	return ""
}

// isLater returns whether Rook created mon a after mon b. It gives each new mon the next letter.
func isLater(a, b string) bool {
	return len(a) > len(b) || len(a) == len(b) && a > b
}

// retryDelays are the delays after each failed replacement of a mon, or failed start of an MDS at its global IP.
var retryDelays = []time.Duration{30 * time.Minute, 2 * time.Hour, 12 * time.Hour}

// failed returns the record of a daemon whose migration failed.
func (f Input) failed(attempt inventory.Migration) inventory.Migration {
	delay := retryDelays[min(attempt.Failed, len(retryDelays)-1)]
	return inventory.Migration{Failed: attempt.Failed + 1, RetryAt: f.Now.UTC().Add(delay).Truncate(time.Second)}
}

// retryAt returns when the next daemon of the type can be migrated. It ignores the records of removed daemons.
func (f Input) retryAt(kind rook.Type) time.Time {
	var latest time.Time
	for _, d := range f.Daemons {
		if d.Daemon.Type == kind && d.Deployed && !f.isLeftover(d) && d.Export.Migration.RetryAt.After(latest) {
			latest = d.Export.Migration.RetryAt
		}
	}
	return latest
}

func clock(t time.Time) string { return t.UTC().Format(time.RFC3339) }
