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

// minMonTimeout is the shortest mon failover timeout with which moves are allowed, so that Rook doesn't replace a mon
// that is only moving. We measured up to 54 s for a move with Rook 1.20.6 and Ceph 20.2.4, and a failed move needs a
// second restart.
const minMonTimeout = 3 * time.Minute

// The preconditions of a move. Each list is checked in order.
var (
	// untilRestart has to keep passing from the creation of the MonMove until the mon's Deployment is changed.
	untilRestart = method.Transient(
		method.BlockedBySettings, moveImpossible, noTarget, noQuorum, rookIsBusy, othersOutOfQuorum, othersSettling,
		othersUnchecked, newAddressUnreachable, nodeAway, unhealthyWithoutRepair, method.ReconcileSkipped)

	// beforeAnyMove is the part that repairs and ordinary moves have in common.
	beforeAnyMove = slices.Concat(
		method.Lasting(method.BlockedBySettings, moveImpossible, method.OutsideNetwork, previousMoveFailed),
		method.PerDaemon(method.DaemonBlocked, method.CannotStart),
		method.Lasting(noTarget, method.RookSkipsCluster),
		method.Transient(method.ReconcileSkipped),
		method.Lasting(noQuorum),
		method.Transient(method.FailoverRunning, rookIsBusy, method.StatusOld, othersOutOfQuorum, method.Settling),
		method.Lasting(othersUnchecked),
		method.AfterReconcile(nodeAway, monHostSpreading))
	// beforeRepair has to pass before a mon that has lost its address is moved. It doesn't wait for healthy data,
	// because the OSDs can be suffering from the same cause.
	beforeRepair = slices.Concat(beforeAnyMove, method.Lasting(newAddressUnreachable))
	beforeMove   = slices.Concat(
		method.Lasting(method.BlockedBySettings, method.FixedMonHost, method.OtherDaemonSkipped), beforeAnyMove,
		method.Transient(method.MonCountDiffers, method.OSDUnreachable, method.CephUnhealthy, method.Unavailable),
		method.Lasting(newAddressUnreachable))
)

// moveImpossible returns why none of the cluster's mons can be moved, or an empty Reason.
func moveImpossible(in method.Input, _ inventory.Daemon) reason.Reason {
	if why := cmp.Or(in.MoveProblem(), moveObstacle(in)); why.Code != "" {
		return why
	}
	return method.ReasonIf(in.Cluster.Settings.MonMethod == v1alpha1.MethodReplace, reason.MoveImpossible,
		"the namespace's %s label doesn't allow it", v1alpha1.MonMigrationLabel)
}

// nodeAway applies method.NodeAway, but only if all mons get new addresses. It doesn't hold back a mon that no longer
// answers, because that mon is of no use to a returning node.
func nodeAway(in method.Input, mon inventory.Daemon) reason.Reason {
	changesAll := changesAllMons(in, mon) || in.RookMemory.MonHost.Changing
	if !changesAll || isNotAnswering(in, mon) {
		return reason.Reason{}
	}
	return method.NodeAway(in, mon)
}

// unhealthyWithoutRepair applies method.CephUnhealthy unless the move is a repair. It is checked until the restart
// because a single failed connection is enough to begin a move as a repair, and the mon may have recovered since.
func unhealthyWithoutRepair(in method.Input, mon inventory.Daemon) reason.Reason {
	if isRepair(in, mon) {
		return reason.Reason{}
	}
	return method.CephUnhealthy(in, mon)
}

// moveObstacle returns why the move method isn't possible, regardless of whether the namespace has chosen it.
func moveObstacle(in method.Input) reason.Reason {
	why := unmetRequirement(in)
	if why == "" && in.MoveSupport.Missing != "" {
		why = "install " + in.MoveSupport.Missing
	}
	return cmp.Or(method.FloatingMon(in), method.ReasonIf(why != "", reason.MoveImpossible, "%s", why))
}

// unmetRequirement describes a permanent property of the cluster that rules out moves, or returns "". Only these
// properties make the migration fall back to the replace method. For any other problem, such as a missing policy or a
// blocked connection, it waits.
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
		why = fmt.Sprintf("Rook would replace a mon after %s: set %s to at least %s",
			in.Failover.Timeout, in.Failover.TimeoutSetting(), minMonTimeout)
	}
	return why
}

// noTarget returns why the mon is blocked or has no usable address to move to, or an empty Reason.
func noTarget(in method.Input, mon inventory.Daemon) reason.Reason {
	if why := cmp.Or(method.DaemonBlocked(in, mon), method.CannotStart(in, mon)); why.Code != "" {
		return why
	}
	to := in.TargetOf(mon).IP
	if !to.IsValid() || to.Is4() != mon.Address.Is4() {
		return reason.Reason{Code: reason.AddressUnknown, Detail: "no new address is available in the mon's IP family"}
	}
	// Only mons are compared. An OSD that still advertises the address does no harm, because it uses different ports.
	prefix := to.String() + " belongs to "
	return method.ReasonListing(in.Mons(), reason.UsedByAnother, prefix, func(other inventory.Daemon) bool {
		// +guard=move-to-free-address
		return other.Daemon != mon.Daemon && other.Address == to
	})
}

// previousMoveFailed blocks all mons after a move has failed. The block ends after a delay, but after
// method.MaxAttempts failures it stays until an admin lifts it.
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

// rookIsBusy blocks a move while Rook is reconciling or replacing a mon.
func rookIsBusy(in method.Input, mon inventory.Daemon) reason.Reason {
	if why := method.ClusterNotReady(in, mon); why.Code != "" {
		return why
	}
	wanted := in.Cluster.MonCount
	deployed := len(in.Mons())
	if deployed != wanted || in.List.Mons != wanted {
		return method.MonCountDiffers(in, mon)
	}
	if in.Placing {
		return reason.Reason{Code: reason.ClusterNotReady, Detail: "Rook is looking for a node for a new mon"}
	}
	return method.ReasonListing(in.Mons(), reason.ClusterNotReady, "Rook is replacing ",
		func(d inventory.Daemon) bool { return d.Stopped })
}

// monHostSpreading blocks a move until the pods have had time to see the mon addresses that Rook wrote last. At least
// one of those addresses then stays valid through the following moves, because NeedsReload makes Rook write them again
// before the last mon.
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

// newAddressUnreachable blocks a move until a connection has shown that the new address leads to the mon.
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
