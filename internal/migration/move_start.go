package migration

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// minMonTimeout is the shortest time after which Rook may replace a mon that is out of quorum. A move takes up to half
// of it (measured: 22 to 30 s, Rook 1.20.6 and Ceph 20.2.4).
const minMonTimeout = time.Minute

// The preconditions of a move, in the order in which they are checked.
var (
	// whileListed has to pass from the decision for a move until the Deployment of the mon is written.
	whileListed = []precondition{
		disabled, noMove, noTarget, noQuorum, rookIsBusy, othersOutOfQuorum, othersSettling, newAddressSilent,
	}
	// beforeRepair has to pass before a mon moves that has lost its address. It does not wait for healthy data, because
	// the data can be unhealthy for the same reason.
	beforeRepair = []precondition{
		disabled, noMove, outsideNetwork, movedInVain, noTarget, skipped, noQuorum, failoverRunning, rookIsBusy,
		statusOld, othersOutOfQuorum, settling, spreading, newAddressSilent,
	}
	beforeMove = slices.Concat(beforeRepair[:len(beforeRepair)-1],
		[]precondition{monCount, unreachable, unhealthy, unavailable, newAddressSilent})
)

// movesMons returns whether the namespace has the method in-place. A rollback has no other.
func (f Input) movesMons() bool { return f.NamespaceSettings.MovesMons || f.rollsBack() }

func (f Input) rollsBack() bool { return f.Cluster != nil && f.Cluster.RollsBack }

// target returns the address that a mon has to move to, or none if it is not known.
func (f Input) target(mon inventory.Daemon) netip.Addr {
	if !f.rollsBack() {
		return mon.Export.GlobalIP
	}
	for _, clusterIP := range mon.ClusterIPs {
		if clusterIP.Is4() == mon.Address.Is4() {
			return clusterIP
		}
	}
	return netip.Addr{}
}

// hasDrifted returns whether a mon advertises a global IP that its export no longer has.
func hasDrifted(mon inventory.Daemon) bool {
	return mon.Address.IsValid() && !mon.KeepsClusterIP() && mon.Export.Ready() && mon.Address != mon.Export.GlobalIP
}

// moveBlocker returns the first reason that blocks the move of a mon.
func (f Input) moveBlocker(mon inventory.Daemon) (reason.Reason, bool) {
	if hasDrifted(mon) || f.isLost(mon) {
		return first(f, mon, beforeRepair)
	}
	return first(f, mon, beforeMove)
}

// startMove returns the step that begins the move of a mon.
func (f Input) startMove(mon inventory.Daemon) (Step, reason.Reason) {
	move := inventory.Move{
		Mon: mon.Daemon.ID, From: mon.Address, To: f.target(mon), Since: f.Now.UTC().Truncate(time.Second),
	}
	step := Step{
		Action: StartMove, Daemon: mon.Daemon, Move: move,
		Migration: inventory.Migration{Failed: mon.Export.Migration.Failed},
	}
	return step, moving(move, "")
}

func moving(move inventory.Move, progress string) reason.Reason {
	detail := fmt.Sprintf("from %s to %s", move.From, move.To)
	if move.IsReturn() {
		detail = fmt.Sprintf("back to %s, because %s", move.To, move.ReturnCause)
	}
	if progress != "" {
		detail += "; " + progress
	}
	return reason.Reason{Code: reason.MonMoving, Detail: detail}
}

// noMove returns why no mon of the cluster can move in place.
func noMove(f Input, _ inventory.Daemon) reason.Reason {
	if !f.NamespaceSettings.MovesMons {
		return reason.Reason{Code: reason.MoveImpossible, Detail: fmt.Sprintf(
			"a rollback needs the label %s=%s on the namespace",
			v1alpha1.MonMigrationLabel, v1alpha1.MonMigrationInPlace)}
	}
	return f.moveObstacle()
}

// moveObstacle returns why the method in-place is not possible, whether the namespace has chosen it or not.
func (f Input) moveObstacle() reason.Reason {
	replacesEarly := !f.Failover.Off && f.Failover.Timeout > 0 && f.Failover.Timeout < minMonTimeout
	hasOldPort := slices.ContainsFunc(f.mons(), func(mon inventory.Daemon) bool {
		return !slices.Contains([]uint16{0, rook.MonPortV1, rook.MonPortV2}, mon.Port)
	})
	why := ""
	switch {
	case f.MissingForMoves != "":
		why = "install " + f.MissingForMoves
	case f.Settings.NoProbes:
		why = "--connect-to-mons of the manager is false, so it cannot check the new address"
	case f.Cluster.MonCount < minMons:
		why = fmt.Sprintf("spec.mon.count is %d: set it to %d", f.Cluster.MonCount, minMons)
	case f.Failover.Stretch:
		why = "it was not tried in a stretch cluster"
	case f.Failover.External || f.List.External:
		why = "some mons run outside of Kubernetes"
	case f.Floating:
		why = "there is a floating mon"
	case hasOldPort:
		why = "a mon has the port of Rook 0.9: let Rook replace it"
	case replacesEarly:
		why = fmt.Sprintf(
			"Rook would replace a mon after %s: set spec.healthCheck.daemonHealth.mon.timeout to at least %s",
			f.Failover.Timeout, minMonTimeout)
	}
	return when(why != "", reason.MoveImpossible, "%s", why)
}

// noTarget returns why the mon has no address to move to.
func noTarget(f Input, mon inventory.Daemon) reason.Reason {
	if why := blocked(f, mon); why.Code != "" {
		return why
	}
	to := f.target(mon)
	if !to.IsValid() || to.Is4() != mon.Address.Is4() {
		return reason.Reason{Code: reason.AddressUnknown, Detail: "it has no other address of its IP family"}
	}
	// An OSD can still advertise the address, because it has other ports.
	return about(f.mons(), reason.UsedByAnother, to.String()+" is that of ", func(other inventory.Daemon) bool {
		// +guard=move-to-free-address
		return other.Daemon != mon.Daemon && other.Address == to
	})
}

// movedInVain blocks all mons after a move has failed: for a while, and after maxFailed attempts until an admin acts.
func movedInVain(f Input, _ inventory.Daemon) reason.Reason {
	for _, mon := range f.mons() {
		failure := mon.Export.Migration
		switch {
		case !f.remains(mon):
		case failure.Failed >= maxFailed:
			return reason.Reason{Code: reason.MonNotMoved, Detail: fmt.Sprintf(
				"%s is not tried again after %d attempts; the events of the CephCluster have their causes. When "+
					"these are solved: kubectl -n %s delete %s %s",
				mon.Daemon, maxFailed, f.Namespace, v1alpha1.AddressesResource, f.Cluster.Name)}
		case f.Now.Before(failure.RetryAt):
			return reason.Reason{Code: reason.MonNotMoved, Detail: fmt.Sprintf(
				"%s is tried again at %s; the events of the CephCluster have the cause",
				mon.Daemon, clock(failure.RetryAt))}
		}
	}
	return reason.Reason{}
}

// rookIsBusy reports a reconcile of Rook, and the replacement of a mon.
func rookIsBusy(f Input, mon inventory.Daemon) reason.Reason {
	if why := notReady(f, mon); why.Code != "" {
		return why
	}
	wanted, deployed := f.Cluster.MonCount, len(f.mons())
	if deployed != wanted || f.List.Mons != wanted {
		return monCount(f, mon)
	}
	if f.Placing {
		return reason.Reason{Code: reason.ClusterNotReady, Detail: "it looks for a node for a mon"}
	}
	return about(f.mons(), reason.ClusterNotReady, "it replaces ", func(d inventory.Daemon) bool { return d.Stopped })
}

// spreading waits until the pods have read the mon addresses that Rook last wrote. Each of the following moves then
// leaves one of them alive, because needsReload stops before the last one.
func spreading(f Input, _ inventory.Daemon) reason.Reason {
	memory := f.RookMemory
	if !memory.Known() || memory.Stale() {
		return reason.Reason{}
	}
	if memory.TokenCorrectSince.IsZero() {
		return reason.Reason{Code: reason.MonHostSpreading, Detail: "Rook has not written them yet"}
	}
	until := f.noted(memory.TokenCorrectSince).Add(f.Settings.Spread)
	return when(f.Now.Before(until), reason.MonHostSpreading, "until %s", clock(until))
}

// newAddressSilent reports a new address that does not lead to the mon.
func newAddressSilent(f Input, mon inventory.Daemon) reason.Reason {
	to := f.target(mon)
	problem := f.Probes.problem(mon, to, mon.Address)
	return when(problem != "", reason.NewAddressUnreachable, "%s: %s", to, problem)
}
