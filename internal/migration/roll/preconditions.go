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
	beforeRestart = slices.Concat(
		method.PerDaemon(blocked, failedBefore), method.AfterReconcile(notRewritten, rookPaused),
		method.Transient(method.ReconcileSkipped),
		method.ClusterHealthy)
	beforeGlobalIP = slices.Concat(
		method.Lasting(method.BlockedBySettings, method.NamespaceRestricted, method.ProviderProblem, method.OutsideNetwork, osdFailedBefore),
		method.AfterReconcile(monHostUnwritten),
		beforeRestart, method.PerDaemon(method.RouteProblem), method.Transient(notChecked))
	beforeRollback = slices.Concat(method.Lasting(method.BlockedBySettings), beforeRestart)
	// beforeRepair doesn't wait for a healthy cluster, because the clients of the OSD are waiting.
	beforeRepair = slices.Concat(
		method.Lasting(method.BlockedBySettings, method.OutsideNetwork), method.PerDaemon(blocked),
		method.AfterReconcile(notRewritten, rookPaused),
		method.Transient(method.ClusterNotReady, method.StatusOld, method.RedundancyAtRisk),
		method.PerDaemon(method.RouteProblem), method.Transient(notChecked))
	// beforeCutOff waits neither for a healthy cluster, nor for anything about the address that the OSD leaves.
	beforeCutOff = slices.Concat(
		method.Lasting(method.BlockedBySettings), method.PerDaemon(blocked), method.AfterReconcile(notRewritten, rookPaused),
		method.Transient(method.StatusOld, method.RedundancyAtRisk))
	// beforeDisabling is for an MDS or mgr of a disabled type. It also gets its pod IP if the migration is off.
	beforeDisabling = slices.Concat(method.Lasting(method.InvalidSetting, method.UnsupportedRook), beforeRestart)
)

// blocked returns why this daemon has to wait while the others go on.
func blocked(in method.Input, d inventory.Daemon) reason.Reason {
	staysDown := IsRepair(d) && d.Rollout.Down && IsOverdue(in, d)
	return cmp.Or(method.DaemonBlocked(in, d), method.CannotStart(in, d), skippedByRook(in, d),
		method.ReasonIf(staysDown, reason.Unavailable, "%s", d.Daemon))
}

// skippedByRook delays an OSD that was marked, and is neither marked nor at its target now. Marking it again at once
// would keep Rook reconciling.
func skippedByRook(in method.Input, d inventory.Daemon) reason.Reason {
	asked := d.Export.Asked
	retryAt := in.PastOrZero(asked.At).Add(rewriteInterval)
	wasMarked := asked.Stage == inventory.Marked && asked.For == in.TargetOf(d).IP && !d.IsMarked()
	// If it has restarted since, Rook has given it the address, and the admin has taken it back.
	hasRestarted := d.Rollout.AvailableSince.After(asked.At)
	return method.ReasonIf(wasMarked && !hasRestarted && in.Now.Before(retryAt), reason.OSDSkipped,
		"the next attempt is after %s", method.FormatTime(retryAt))
}

// failedBefore delays all daemons of a type after one was down at its global IP. The next would probably fail for the
// same reason.
func failedBefore(in method.Input, d inventory.Daemon) reason.Reason {
	if d.Daemon.Type == rook.OSD || in.LeavesGlobalIP(d) {
		return reason.Reason{}
	}
	return retryDelayed(in, d.Daemon.Type)
}

// osdFailedBefore is failedBefore for OSDs. It is checked once for all, because there can be thousands.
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

// paused waits for the reconcile that the end of a pause starts.
func rookPaused(in method.Input, _ inventory.Daemon) reason.Reason {
	return method.ReasonIf(in.Cluster.Paused(), reason.ClusterNotReady, "Rook is being unpaused")
}

// notChecked reports a daemon that has changed since the leader checked the addresses.
func notChecked(in method.Input, d inventory.Daemon) reason.Reason {
	return method.ReasonIf(in.Route(d).Verdict == reach.NotChecked, reason.Settling, "its address hasn't been checked yet")
}

// monHostUnwritten lets a daemon wait for the new addresses of the mons, so that it starts with them.
func monHostUnwritten(in method.Input, _ inventory.Daemon) reason.Reason {
	return method.ReasonIf(in.AwaitsMonHost(), reason.ClusterNotReady,
		"Rook has to write the new mon addresses")
}

// notRewritten reports a daemon that was annotated, but whose address admission did not change.
func notRewritten(in method.Input, d inventory.Daemon) reason.Reason {
	asked, wanted := d.Export.Asked, in.TargetOf(d).IP
	// A daemon that was confirmed has had the address, so somebody has taken it back since.
	isConfirmed := asked.Stage == "" && asked.For.IsValid()
	if isConfirmed || asked.Stage == inventory.Marking || asked.Stage == inventory.Marked {
		return reason.Reason{}
	}
	return method.ReasonIf(asked.For == wanted && in.Now.Sub(in.PastOrZero(asked.At)) < rewriteInterval, reason.NotRewritten,
		"last attempt at %s", method.FormatTime(asked.At))
}

// rewriteInterval is the time until such a daemon is annotated or marked again.
const rewriteInterval = 30 * time.Minute
