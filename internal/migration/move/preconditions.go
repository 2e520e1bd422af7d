package move

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// minMonTimeout is the shortest time after which Rook may replace a mon that is out of quorum. A move took up to 54 s
// (measured with Rook 1.20.6 and Ceph 20.2.4), and one that fails needs a second restart.
const minMonTimeout = 3 * time.Minute

// The preconditions of a move, in the order in which they are checked.
var (
	// whileListed has to pass from the decision for a move until the Deployment of the mon is written.
	untilRestart = method.Transient(
		method.BlockedBySettings, moveImpossible, noTarget, noQuorum, rookIsBusy, othersOutOfQuorum, othersSettling,
		othersUnchecked, newAddressUnreachable, nodeAway, unhealthyWithoutRepair)

	beforeAnyMove = slices.Concat(
		method.Lasting(method.BlockedBySettings, moveImpossible, method.OutsideNetwork, previousMoveFailed),
		method.PerDaemon(method.DaemonBlocked, method.CannotStart),
		method.Lasting(noTarget),
		method.Transient(method.ReconcileSkipped),
		method.Lasting(noQuorum),
		method.Transient(method.FailoverRunning, rookIsBusy, method.StatusOld, othersOutOfQuorum, method.Settling),
		method.Lasting(othersUnchecked),
		method.AfterReconcile(nodeAway, monHostSpreading))
	// beforeRepair has to pass before a mon moves that has lost its address. It does not wait for healthy data, because
	// the data can be unhealthy for the same reason.
	beforeRepair = slices.Concat(beforeAnyMove, method.Lasting(newAddressUnreachable))
	beforeMove   = slices.Concat(beforeAnyMove,
		method.Transient(method.MonCountDiffers, method.OSDUnreachable, method.CephUnhealthy, method.Unavailable),
		method.Lasting(newAddressUnreachable))
)

// noMove returns why no mon of the cluster can move.
func moveImpossible(in method.Input, _ inventory.Daemon) reason.Reason {
	if why := cmp.Or(in.MoveProblem(), moveObstacle(in)); why.Code != "" {
		return why
	}
	return method.ReasonIf(in.Cluster.Settings.MonMethod == v1alpha1.MethodReplace, reason.MoveImpossible,
		"the namespace's %s label doesn't allow it", v1alpha1.MonMigrationLabel)
}

// nodeAway is method.NodeAway if all mons get other addresses. A mon that no longer answers is of no use to a node.
func nodeAway(in method.Input, mon inventory.Daemon) reason.Reason {
	changesAll := changesAllMons(in, mon) || in.RookMemory.MonHost.Changing
	if !changesAll || isNotAnswering(in, mon) {
		return reason.Reason{}
	}
	return method.NodeAway(in, mon)
}

// unhealthyWithoutRepair is method.Unhealthy for a mon that needs no repair. One failed connection is enough to begin a
// move as a repair, and the mon can answer again before its restart.
func unhealthyWithoutRepair(in method.Input, mon inventory.Daemon) reason.Reason {
	if isRepair(in, mon) {
		return reason.Reason{}
	}
	return method.CephUnhealthy(in, mon)
}

// moveObstacle returns why the move method is not possible, whether the namespace has chosen it or not.
func moveObstacle(in method.Input) reason.Reason {
	why := unmetRequirement(in)
	if why == "" && in.MoveSupport.Missing != "" {
		why = "install " + in.MoveSupport.Missing
	}
	return method.ReasonIf(why != "", reason.MoveImpossible, "%s", why)
}

// unmetRequirement returns the lasting property of the cluster that excludes a move, or "". Only these select the other
// method. For anything else, such as a missing policy or a blocked connection, the migration waits.
func unmetRequirement(in method.Input) string {
	replacesEarly := !in.Failover.Off && in.Failover.Timeout > 0 && in.Failover.Timeout < minMonTimeout
	hasOldPort := slices.ContainsFunc(in.Mons(), func(mon inventory.Daemon) bool {
		return !slices.Contains([]uint16{0, rook.MonPortV1, rook.MonPortV2}, mon.Port)
	})
	why := ""
	switch {
	case in.MoveSupport.IsTooOld:
		why = "this requires " + in.MoveSupport.Missing
	case in.Settings.NoProbes:
		why = "the manager doesn't connect to the daemons, so it can't check the new address"
	case in.Cluster.MonCount < method.MinMons:
		why = fmt.Sprintf("spec.mon.count is %d: set it to %d", in.Cluster.MonCount, method.MinMons)
	case in.Failover.Stretch:
		why = "moves haven't been tested in stretch clusters"
	case in.Failover.External || in.List.External:
		why = "some mons run outside of Kubernetes"
	case in.Floating:
		why = "there is a floating mon"
	case hasOldPort:
		why = "a mon still uses the port from Rook 0.9: let Rook replace that mon"
	case replacesEarly:
		why = fmt.Sprintf(
			"Rook would replace a mon after %s: set spec.healthCheck.daemonHealth.mon.timeout to at least %s",
			in.Failover.Timeout, minMonTimeout)
	}
	return why
}

// noTarget returns why the mon has no address to move to.
func noTarget(in method.Input, mon inventory.Daemon) reason.Reason {
	if why := cmp.Or(method.DaemonBlocked(in, mon), method.CannotStart(in, mon)); why.Code != "" {
		return why
	}
	to := in.TargetOf(mon).IP
	if !to.IsValid() || to.Is4() != mon.Address.Is4() {
		return reason.Reason{Code: reason.AddressUnknown, Detail: "no new address is available in the mon's IP family"}
	}
	// An OSD can still advertise the address, because it has other ports.
	return method.ReasonListing(in.Mons(), reason.UsedByAnother, to.String()+" belongs to ", func(other inventory.Daemon) bool {
		// +guard=move-to-free-address
		return other.Daemon != mon.Daemon && other.Address == to
	})
}

// movedInVain blocks all mons after a move has failed: for a while, and after MaxFailed attempts until an admin acts.
func previousMoveFailed(in method.Input, _ inventory.Daemon) reason.Reason {
	for _, mon := range in.Mons() {
		failure := mon.Export.Migration
		switch {
		case !in.NeedsMigration(mon) && !mon.HasLostMove():
		case failure.Failed >= method.MaxAttempts:
			return in.RetriesExhausted(reason.MonNotMoved, mon.Daemon)
		case in.IsDelayed(failure.RetryAt):
			return reason.Reason{Code: reason.MonNotMoved, Detail: fmt.Sprintf(
				"moving %s will be retried at %s; see the CephCluster's events for the cause",
				mon.Daemon, method.FormatTime(failure.RetryAt))}
		}
	}
	return reason.Reason{}
}

// rookIsBusy reports a reconcile of Rook, and the replacement of a mon.
func rookIsBusy(in method.Input, mon inventory.Daemon) reason.Reason {
	if why := method.ClusterNotReady(in, mon); why.Code != "" {
		return why
	}
	wanted, deployed := in.Cluster.MonCount, len(in.Mons())
	if deployed != wanted || in.List.Mons != wanted {
		return method.MonCountDiffers(in, mon)
	}
	if in.Placing {
		return reason.Reason{Code: reason.ClusterNotReady, Detail: "Rook is looking for a node for a new mon"}
	}
	return method.ReasonListing(in.Mons(), reason.ClusterNotReady, "Rook is replacing ",
		func(d inventory.Daemon) bool { return d.Stopped })
}

// spreading waits until the pods have read the mon addresses that Rook last wrote. Each of the following moves then
// leaves one of them alive, because NeedsReload stops before the last one.
func monHostSpreading(in method.Input, _ inventory.Daemon) reason.Reason {
	memory := in.RookMemory
	if !memory.Known() || memory.Stale() {
		return reason.Reason{}
	}
	if memory.TokenCorrectSince.IsZero() {
		return reason.Reason{Code: reason.MonHostSpreading, Detail: "Rook hasn't written the addresses yet"}
	}
	until := in.PastOrZero(memory.TokenCorrectSince).Add(in.Settings.Spread)
	return method.ReasonIf(in.Now.Before(until), reason.MonHostSpreading, "until %s", method.FormatTime(until))
}

// newAddressSilent reports a new address that does not lead to the mon.
func newAddressUnreachable(in method.Input, mon inventory.Daemon) reason.Reason {
	to := in.TargetOf(mon).IP
	switch result := in.Probes.Result(mon, to, mon.Address); {
	case result.Verdict == reach.Works:
		return reason.Reason{}
	case result.Verdict == reach.Fails:
		return *reason.Errorf(reason.NewAddressUnreachable, "%s: %s", to, result.Problem)
	case mon.Rollout.Down:
		return reason.Reason{Code: reason.Unavailable, Detail: mon.Daemon.String()}
	default:
		return uncheckedReason(mon, result)
	}
}
