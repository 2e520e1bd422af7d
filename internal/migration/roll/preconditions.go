package roll

import (
	"cmp"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

var (
	// beforeRestart is the part that all restarts except repairs have in common.
	beforeRestart = slices.Concat(
		method.PerDaemon(blocked, failedBefore), method.AfterReconcile(notRewritten, rookPaused),
		method.Transient(method.ReconcileSkipped),
		method.ClusterHealthy)
	beforeGlobalIP = slices.Concat(
		method.Lasting(
			method.BlockedBySettings, method.NamespaceRestricted, method.ProviderProblem, method.OutsideNetwork,
			osdFailedBefore),
		method.AfterReconcile(monHostUnwritten),
		beforeRestart, method.PerDaemon(method.RouteProblem), method.Transient(notChecked))
	beforeRollback = slices.Concat(method.Lasting(method.BlockedBySettings), beforeRestart)
	// beforeRepair is for an OSD that has lost its global IP. It doesn't wait for a healthy cluster, because the OSD's
	// clients are blocked in the meantime.
	beforeRepair = slices.Concat(
		method.Lasting(method.BlockedBySettings, method.OutsideNetwork), method.PerDaemon(blocked),
		method.AfterReconcile(notRewritten, rookPaused),
		method.Transient(method.ClusterNotReady, method.StatusOld, method.RedundancyAtRisk),
		method.PerDaemon(method.RouteProblem), method.Transient(notChecked))
	// beforeCutOff is for an OSD that leaves a global IP which doesn't work. It doesn't wait for a healthy cluster, or
	// for anything that concerns that address.
	beforeCutOff = slices.Concat(
		method.Lasting(method.BlockedBySettings), method.PerDaemon(blocked),
		method.AfterReconcile(notRewritten, rookPaused),
		method.Transient(method.StatusOld, method.RedundancyAtRisk))
	// beforeDisabling is for an MDS or mgr whose type has been disabled. Such a daemon returns to its pod IP even while
	// the migration is suspended.
	beforeDisabling = slices.Concat(method.Lasting(method.InvalidSetting, method.UnsupportedRook), beforeRestart)
)

// blocked returns why this daemon has to wait while the others go ahead, or an empty Reason.
func blocked(in method.Input, d inventory.Daemon) reason.Reason {
	staysDown := IsRepair(d) && d.Rollout.Down && IsOverdue(in, d)
	return cmp.Or(method.DaemonBlocked(in, d), method.CannotStart(in, d), skippedByRook(in, d),
		method.ReasonIf(staysDown, reason.Unavailable, "%s", d.Daemon))
}

// skippedByRook delays an OSD that Rook didn't restart while it was marked. Marking it again immediately would keep
// Rook reconciling forever.
func skippedByRook(in method.Input, d inventory.Daemon) reason.Reason {
	asked := d.Export.Asked
	retryAt := in.PastOrZero(asked.At).Add(rewriteInterval)
	wasMarked := asked.Stage == inventory.Marked && asked.For == in.TargetOf(d).IP && !d.IsMarked()
	// If the OSD has restarted since, Rook did give it the address, and an admin has reverted that.
	hasRestarted := d.Rollout.AvailableSince.After(asked.At)
	return method.ReasonIf(wasMarked && !hasRestarted && in.Now.Before(retryAt), reason.OSDSkipped,
		"the next attempt is after %s", method.FormatTime(retryAt))
}

// failedBefore delays all MDS daemons or all mgrs after one of them has failed at its global IP, because the next one
// would probably fail for the same reason.
func failedBefore(in method.Input, d inventory.Daemon) reason.Reason {
	if d.Daemon.Type == rook.OSD || in.LeavesGlobalIP(d) {
		return reason.Reason{}
	}
	return retryDelayed(in, d.Daemon.Type)
}

// osdFailedBefore does the same as failedBefore for OSDs. It is a separate precondition so that it isn't evaluated for
// each of what can be thousands of OSDs.
func osdFailedBefore(in method.Input, d inventory.Daemon) reason.Reason {
	if d.Daemon.Type != rook.OSD {
		return reason.Reason{}
	}
	return retryDelayed(in, rook.OSD)
}

func retryDelayed(in method.Input, kind rook.Type) reason.Reason {
	at := in.RetryAt(kind)
	return method.ReasonIf(in.Now.Before(at), reason.NotStarted, "the next attempt is after %s", method.FormatTime(at))
}

// rookPaused blocks a restart while Rook is still paused, because the end of the pause starts a reconcile that the
// restart has to wait for.
func rookPaused(in method.Input, _ inventory.Daemon) reason.Reason {
	return method.ReasonIf(in.Cluster.Paused(), reason.ClusterNotReady, "Rook is being unpaused")
}

// notChecked blocks the restart of a daemon that has changed since the leader tested the addresses.
func notChecked(in method.Input, d inventory.Daemon) reason.Reason {
	return method.ReasonIf(in.Route(d).Verdict == reach.NotChecked, reason.Settling,
		"its address hasn't been checked yet")
}

// monHostUnwritten blocks a restart until Rook has written the new mon addresses, so that the daemon's new pod starts
// with them.
func monHostUnwritten(in method.Input, _ inventory.Daemon) reason.Reason {
	return method.ReasonIf(in.AwaitsMonHost(), reason.ClusterNotReady,
		"Rook has to write the new mon addresses")
}

// notRewritten delays a daemon that was recently annotated, but whose address the webhook didn't change.
func notRewritten(in method.Input, d inventory.Daemon) reason.Reason {
	asked := d.Export.Asked
	wanted := in.TargetOf(d).IP
	// A confirmed daemon did have the address, so the webhook worked and someone has reverted the change since.
	isConfirmed := asked.Stage == "" && asked.For.IsValid()
	if isConfirmed || asked.Stage == inventory.Marking || asked.Stage == inventory.Marked {
		return reason.Reason{}
	}
	isRecent := in.Now.Sub(in.PastOrZero(asked.At)) < rewriteInterval
	return method.ReasonIf(asked.For == wanted && isRecent, reason.NotRewritten,
		"last attempt at %s", method.FormatTime(asked.At))
}

// rewriteInterval is the delay before a daemon is annotated or marked again after an attempt that had no effect.
const rewriteInterval = 30 * time.Minute
