package replace

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

var (
	// beforeStop has to pass before a mon is stopped. The problems that need an admin come first, so that they are the
	// ones reported.
	beforeStop = slices.Concat(
		method.Lasting(
			method.BlockedBySettings, noFailover, noNewGlobalIP, method.OutsideNetwork, failedBefore, timeoutTooShort,
			method.FixedMonHost, closesMsgr1, method.RookSkipsCluster, method.OtherDaemonSkipped),
		method.PerDaemon(method.DaemonBlocked, method.CannotStartOnItsNode),
		method.Lasting(otherMonCannotRestart),
		method.Transient(method.ReconcileSkipped),
		afterReplacement,
		method.AfterReconcile(method.NodeAway))
	// beforeRestart has to pass before the pod of a mon is evicted (see restarts.go). beforeStop includes all of these
	// checks.
	beforeRestart = slices.Concat(
		method.Transient(method.BlockedBySettings, timeoutTooShort),
		method.Transient(method.FailoverRunning, method.MonCountDiffers, monAddressProblem),
		method.ClusterHealthy)
	// afterReplacement has to pass after a mon has been replaced, and again before the next one is stopped.
	afterReplacement = slices.Concat(
		method.Transient(method.FailoverRunning, method.MonCountDiffers, monAddressProblem),
		method.ClusterHealthy)
)

// noFailover returns why Rook can't replace a mon in this cluster, or an empty Reason.
func noFailover(in method.Input, _ inventory.Daemon) reason.Reason {
	why := ""
	switch {
	case in.Cluster.MonCount < method.MinMons:
		why = fmt.Sprintf("spec.mon.count is %d: set it to %d", in.Cluster.MonCount, method.MinMons)
	case in.Failover.External || in.List.External:
		why = "some mons run outside of Kubernetes: remove them from the CephCluster until all other mons are replaced"
	case in.Failover.Off:
		why = "spec.healthCheck.daemonHealth.mon.disabled is true"
	case in.Failover.Timeout == 0:
		why = in.Failover.TimeoutSetting() + " is 0"
	}
	return cmp.Or(method.FloatingMon(in), method.ReasonIf(why != "", reason.NoFailover, "%s", why))
}

// closesMsgr1 blocks the replacement of a mon that still serves msgr1 if its successor wouldn't, as after an upgrade to
// the chart of Rook 1.21. A kernel client keeps the protocol that it mounted with, so it would be left without any mon.
// We can't see the clients, so an admin confirms that there are none by selecting this method explicitly.
func closesMsgr1(in method.Input, mon inventory.Daemon) reason.Reason {
	servesMsgr1 := mon.Port != 0 && mon.Port != rook.MonPortV2
	isConfirmed := in.Cluster.Settings.MonMethod == v1alpha1.MethodReplace
	return method.ReasonIf(in.Cluster.RequiresMsgr2 && servesMsgr1 && !isConfirmed, reason.LegacyClients,
		"spec.network.connections of the CephCluster requires msgr2, so a new mon wouldn't listen on port %d", mon.Port)
}

// noNewGlobalIP returns why the mon that Rook would create wouldn't get the global IP that it needs, or an empty
// Reason.
func noNewGlobalIP(in method.Input, mon inventory.Daemon) reason.Reason {
	if in.LeavesGlobalIP(mon) {
		return reason.Reason{}
	}
	return cmp.Or(method.NamespaceRestricted(in, mon), method.ProviderProblem(in, mon))
}

// failedBefore blocks all mons after Rook has failed to replace one. The block ends after a delay, but after
// method.MaxAttempts failures it stays until an admin lifts it.
func failedBefore(in method.Input, _ inventory.Daemon) reason.Reason {
	if mon, gaveUp := inventory.Find(in.Mons(), func(d inventory.Daemon) bool {
		return needsReplacement(in, d) && d.Export.Migration.Failed >= method.MaxAttempts
	}); gaveUp {
		return in.RetriesExhausted(reason.MonNotReplaced, mon.Daemon)
	}
	at := in.RetryAt(rook.Mon)
	return method.ReasonIf(in.Now.Before(at), reason.MonNotReplaced, "the next attempt is at %s", method.FormatTime(at))
}

// monAddressProblem blocks a step while a mon's global IP has a problem, because that mon may not rejoin the quorum
// after a restart. A rollback accepts a mon whose address a fallback Service serves, since the rollback is the way out
// of that state.
func monAddressProblem(in method.Input, _ inventory.Daemon) reason.Reason {
	for _, mon := range in.Mons() {
		if mon.LacksGlobalIP() {
			// This mon has no global IP that could be broken.
			continue
		}
		isServedUntilItLeaves := in.LeavesGlobalIP(mon) && mon.HasFallbackFor(mon.Address)
		if state := in.StateOf(mon); state.Code != reason.OK && !isServedUntilItLeaves {
			return reason.Reason{Code: state.Code, Detail: mon.Daemon.String() + ": " + state.Detail}
		}
	}
	return reason.Reason{}
}

// timeoutTooShort blocks a step if Rook's failover timeout is so short that Rook would replace a mon that is merely
// restarting. With the default settings it requires 90 s, as we measured up to 54 s for a restart with Rook 1.20.6.
func timeoutTooShort(in method.Input, _ inventory.Daemon) reason.Reason {
	least := 3 * in.Settings.Settle
	isTooShort := !in.Failover.Off && in.Failover.Timeout > 0 && in.Failover.Timeout < least
	return method.ReasonIf(isTooShort, reason.NoFailover,
		"after %s, Rook would also replace a mon that is only restarting: set %s to at least %s",
		in.Failover.Timeout, in.Failover.TimeoutSetting(), least)
}
