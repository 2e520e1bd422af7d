package replace

import (
	"fmt"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// maxRepeatedStops limits how often a mon is stopped again after Rook has started it during its replacement.
const maxRepeatedStops = 3

// follow returns the next step for a mon whose replacement is under way.
func follow(in method.Input, mon inventory.Daemon) (method.Step, reason.Reason) {
	attempt := mon.Export.Migration
	wait := method.Step{Daemon: mon.Daemon}
	switch {
	case !mon.Deployed, in.IsLeftBehind(mon):
		return finish(in, mon)
	case mon.Rollout.Skipped && mon.Rollout.Replicas == 0:
		// The label suggests that an admin is working on the mon's store, which a running mon would open as well.
		return wait, reason.Reason{Code: reason.ReconcileSkipped, Detail: "the label is on " + mon.Daemon.Name()}
	case !attempt.RetryAt.IsZero():
		return giveUp(in, mon)
	case mon.Rollout.Replicas > 0:
		return handleRunningMon(in, mon)
	case quorumLost(in, mon):
		return startAgain(in, mon, "another mon failed, so this one is needed for quorum")
	case in.Now.Before(in.PastOrZero(attempt.Since).Add(replacementTimeout(in))):
		return wait, reason.Reason{
			Code: reason.MonStopped, Detail: fmt.Sprintf("since %s; Rook starts after %s and has until %s to finish",
				method.FormatTime(attempt.Since), in.Failover.Timeout,
				method.FormatTime(attempt.Since.Add(replacementTimeout(in)))),
		}
	}
	return startAgain(in, mon, "the mon was stopped at "+method.FormatTime(attempt.Since))
}

// startAgain returns the step that starts a mon which Rook hasn't replaced, and records the failure. The replacement
// counts as under way until the mon has been scaled up, so that a new leader doesn't leave it stopped.
func startAgain(in method.Input, mon inventory.Daemon, why string) (method.Step, reason.Reason) {
	attempt := mon.Export.Migration
	failed := in.AfterFailure(attempt)
	attempt.Failed = failed.Failed
	attempt.RetryAt = failed.RetryAt
	return method.Step{Action: method.StartMon, Daemon: mon.Daemon, Migration: attempt},
		reason.Reason{Code: reason.MonNotReplaced, Detail: why}
}

// quorumLost reports whether the other mons have lost their quorum while this one is stopped, in which case Rook can't
// replace it. Mons that were created after the stop aren't counted, because they may not have joined yet.
func quorumLost(in method.Input, stopped inventory.Daemon) bool {
	var all, up int
	for _, mon := range in.Mons() {
		if isNewer(mon.Daemon.ID, stopped.Export.Migration.Newest) {
			continue
		}
		all++
		if mon.Daemon != stopped.Daemon && !mon.Rollout.Down {
			up++
		}
	}
	return 2*up <= all
}

// giveUp ends a replacement whose failure is already recorded. It first makes sure that the mon has been scaled up
// again.
func giveUp(in method.Input, mon inventory.Daemon) (method.Step, reason.Reason) {
	attempt := mon.Export.Migration
	why := reason.Reason{
		Code: reason.MonNotReplaced, Detail: "the next attempt is at " + method.FormatTime(attempt.RetryAt),
	}
	if attempt.Failed >= method.MaxAttempts {
		why = failedBefore(in, mon)
	}
	if mon.Rollout.Replicas == 0 {
		return method.Step{Action: method.StartMon, Daemon: mon.Daemon, Migration: attempt}, why
	}
	return method.Step{
		Action: method.StoreProgress, Daemon: mon.Daemon,
		Migration: inventory.Migration{Failed: attempt.Failed, RetryAt: attempt.RetryAt},
	}, why
}

// handleRunningMon continues a replacement whose mon is running, either because it hasn't been stopped yet or because
// Rook has started it again.
func handleRunningMon(in method.Input, mon inventory.Daemon) (method.Step, reason.Reason) {
	attempt := mon.Export.Migration
	undone := mon.Rollout.Generation > attempt.Generation
	switch off := method.BlockedBySettings(in, mon); {
	case !in.NeedsMigration(mon), in.MethodFor(rook.Mon) != Method{}:
		// Either a backup has restored the progress of an earlier migration, or the admin has switched to the other
		// method.
		return method.Step{Action: method.StoreProgress, Daemon: mon.Daemon}, reason.Reason{Code: reason.AlreadyRight}
	case off.Code != "":
		return method.Step{
			Action: method.StoreProgress, Daemon: mon.Daemon, Migration: inventory.Migration{Failed: attempt.Failed},
		}, off
	case undone && attempt.Undone >= maxRepeatedStops:
		return method.Step{Action: method.StoreProgress, Daemon: mon.Daemon, Migration: in.AfterFailure(attempt)},
			reason.Reason{Code: reason.MonNotReplaced}
	}
	if why, isBlocked := method.FirstBlocker(in, mon, beforeStop); isBlocked {
		return method.Step{Daemon: mon.Daemon}, why
	}
	if !undone {
		return stop(in, mon, attempt), reason.Reason{Code: reason.MonStopped}
	}
	attempt.Undone++
	return stop(in, mon, attempt), reason.Reason{
		Code: reason.MonStopped,
		Detail: fmt.Sprintf("stopped again after being scaled back up, retry %d of %d",
			attempt.Undone, maxRepeatedStops),
	}
}

// finish ends the replacement once the old mon is gone and the new one is in quorum at its target.
func finish(in method.Input, mon inventory.Daemon) (method.Step, reason.Reason) {
	attempt := mon.Export.Migration
	if mon.Listed.IsValid() {
		return method.Step{Daemon: mon.Daemon},
			reason.Reason{Code: reason.MonStopped, Detail: "Rook is about to remove the mon"}
	}
	if wrong, ok := createdOffTarget(in, mon); ok {
		// Record a failure. Otherwise the migration would keep replacing one new mon after another.
		return method.Step{Action: method.StoreProgress, Daemon: wrong.Daemon, Migration: in.AfterFailure(attempt)},
			reason.Reason{Code: reason.NotRewritten}
	}
	if why, isBlocked := method.FirstBlocker(in, mon, afterReplacement); isBlocked {
		return method.Step{Daemon: mon.Daemon}, why
	}
	code := reason.MonReplaced
	if mon.Deployed {
		code = reason.MonLeftBehind
	}
	return method.Step{Action: method.StoreProgress, Daemon: mon.Daemon},
		reason.Reason{Code: code, Detail: successor(in, mon)}
}

// createdOffTarget returns a mon that was created during the replacement of after, but not at its target. It skips a
// mon for which that failure is already recorded.
func createdOffTarget(in method.Input, after inventory.Daemon) (inventory.Daemon, bool) {
	return inventory.Find(in.Mons(), func(d inventory.Daemon) bool {
		return isNewer(d.Daemon.ID, after.Export.Migration.Newest) && needsReplacement(in, d) &&
			d.Export.Migration.RetryAt.IsZero()
	})
}

// needsReplacement reports whether this method would replace the mon, regardless of which method the namespace
// currently selects.
func needsReplacement(in method.Input, mon inventory.Daemon) bool {
	return in.Cluster.IsOffTarget(mon) && Method{}.Handles(in, mon)
}

// successor describes the mon that Rook has created in place of gone, for use in messages. It returns "" if there isn't
// one.
func successor(in method.Input, gone inventory.Daemon) string {
	for _, mon := range in.Mons() {
		if isNewer(mon.Daemon.ID, gone.Export.Migration.Newest) {
			return fmt.Sprintf("its replacement is %s at %s", mon.Daemon, mon.Address)
		}
	}
	return ""
}

// isNewer reports whether Rook created the mon with ID a after the one with ID b. Rook assigns the IDs in the order a
// to z, aa, ab and so on.
func isNewer(a, b string) bool {
	if len(a) != len(b) {
		return len(a) > len(b)
	}
	return a > b
}

// monBeingReplaced returns the mon whose record shows a replacement that is under way.
func monBeingReplaced(in method.Input) (inventory.Daemon, bool) {
	return inventory.Find(in.Daemons, func(d inventory.Daemon) bool { return d.Export.Migration.UnderWay() })
}

// stoppedMon returns a mon that this or an earlier leader has scaled to 0. It doesn't rely on the mon's record, which
// can be lost with the CephClusterAddresses, because nothing but rook-clusterset would start that mon again.
func stoppedMon(in method.Input) (inventory.Daemon, bool) {
	return inventory.Find(in.Mons(), func(mon inventory.Daemon) bool {
		return mon.Rollout.ScaledByMigration && mon.Rollout.Replicas == 0 && !mon.Rollout.Skipped
	})
}

// replacementTimeout returns how long a mon stays stopped before its replacement counts as failed.
func replacementTimeout(in method.Input) time.Duration {
	return in.Failover.Timeout + in.Settings.Slack
}

// stop returns the step that stops a mon, whether for the first time or after Rook has started it again.
func stop(in method.Input, mon inventory.Daemon, attempt inventory.Migration) method.Step {
	attempt.Since = in.Timestamp()
	attempt.Generation = mon.Rollout.Generation
	attempt.RetryAt = time.Time{}
	attempt.Newest = ""
	for _, other := range in.Mons() {
		if isNewer(other.Daemon.ID, attempt.Newest) {
			attempt.Newest = other.Daemon.ID
		}
	}
	return method.Step{
		Action: method.StopMon, NeedsPause: true, Exception: method.Replacement, Daemon: mon.Daemon, Migration: attempt,
	}
}
