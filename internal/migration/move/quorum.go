package move

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
)

// isOutOfQuorum reports whether a mon is known to be out of quorum. It looks at both the Deployment and the result of
// Rook's mon health check, because either can be the first to show it.
func isOutOfQuorum(in method.Input, mon inventory.Daemon) bool {
	return mon.Rollout.Down || slices.Contains(in.List.OutOfQuorum, mon.Daemon.ID)
}

// isLost reports whether the other mons and the clients can't rely on the mon. Being in quorum isn't enough, because a
// mon whose address leads nowhere stays in quorum through its outgoing connections (observed with Ceph 20.2.4).
func isLost(in method.Input, mon inventory.Daemon) bool {
	return isOutOfQuorum(in, mon) || isNotAnswering(in, mon)
}

// isNotAnswering reports whether connections to the mon's current address fail. It is false for a mon that is being
// moved.
func isNotAnswering(in method.Input, mon inventory.Daemon) bool {
	return mon.Move == nil && in.Probes.Result(mon, mon.Address, mon.Address).Verdict == reach.Fails
}

// othersUnchecked blocks a restart if another mon seems to be in quorum, but the leader can't reach it at any of its
// addresses. That doesn't prove that the mon is lost, but a restart requires proof that it isn't.
func othersUnchecked(in method.Input, mon inventory.Daemon) reason.Reason {
	all, _ := otherMons(in, mon)
	for _, other := range all {
		result := in.Probes.Result(other, other.Address, other.Address)
		if result.Verdict == reach.Unknown && !isOutOfQuorum(in, other) {
			return uncheckedReason(other, result)
		}
	}
	return reason.Reason{}
}

// uncheckedReason explains that the test of a mon's address was inconclusive, and how to allow the connection.
func uncheckedReason(mon inventory.Daemon, result reach.Result) reason.Reason {
	return *reason.Errorf(reason.AddressUnchecked, "%s, %s; %s", mon.Daemon, result.Problem, reach.AllowMons())
}

// otherMons returns all mons except the given one, and the lost ones among them.
func otherMons(in method.Input, mon inventory.Daemon) (all, lost []inventory.Daemon) {
	all = inventory.Filter(in.Mons(), func(other inventory.Daemon) bool { return other.Daemon != mon.Daemon })
	return all, inventory.Filter(all, func(d inventory.Daemon) bool { return isLost(in, d) })
}

// noQuorum blocks a move if the other mons wouldn't have a quorum without this one. They need a quorum to change the
// monmap, and the move would take down a mon that may be the last one working.
func noQuorum(in method.Input, mon inventory.Daemon) reason.Reason {
	// If Rook can't reach the mons either, a mon that doesn't answer the leader at any address counts as lost.
	hasError := slices.Contains(in.Health.Checks, "error")
	isGone := func(d inventory.Daemon) bool {
		isUnchecked := d.Move == nil && in.Probes.Result(d, d.Address, d.Address).Verdict == reach.Unknown
		answersNobody := hasError && isUnchecked
		return isLost(in, d) || answersNobody
	}
	all, _ := otherMons(in, mon)
	lost := inventory.Filter(all, isGone)
	// +guard=move-needs-quorum
	if 2*(len(all)-len(lost)) > len(all)+1 {
		return reason.Reason{}
	}
	// Don't report a lost quorum on the leader's word alone. Its own node may be at fault, and the procedure for
	// recovering a quorum would stop all mons.
	silent := inventory.Filter(lost, func(d inventory.Daemon) bool { return !isMissingFromQuorum(in, d) })
	switch hasQuorumWithIt := !isGone(mon) && 2*(len(all)-len(lost)+1) > len(all)+1; {
	case len(silent) > 0 && !hasError:
		problem := in.Probes.Result(silent[0], silent[0].Address, silent[0].Address).Problem
		return *reason.Errorf(reason.MonUnreachable, "%s, %s; Ceph doesn't report it as down",
			silent[0].Daemon, problem)
	case hasQuorumWithIt:
		return lostMonsReason(lost, reason.CephUnhealthy)
	}
	return lostMonsReason(lost, reason.NoQuorum)
}

// isMissingFromQuorum is like isOutOfQuorum, but also consults the quorum in the CephCluster's status.
func isMissingFromQuorum(in method.Input, mon inventory.Daemon) bool {
	isMissingInStatus := len(in.Health.Quorum) > 0 && !slices.Contains(in.Health.Quorum, mon.Daemon.ID)
	return isOutOfQuorum(in, mon) || isMissingInStatus
}

// othersOutOfQuorum blocks a move while another mon is lost or missing from the quorum. Moving a mon that is itself
// lost doesn't weaken the quorum, so in that case it is enough that every absence in Ceph's status is a known one.
func othersOutOfQuorum(in method.Input, mon inventory.Daemon) reason.Reason {
	_, lost := otherMons(in, mon)
	if !isLost(in, mon) && len(lost) > 0 {
		return lostMonsReason(lost, reason.CephUnhealthy)
	}
	return unexplainedAbsence(in, mon)
}

// othersSettling blocks a move while another mon has only just started, because a mon is Ready and answers connections
// before it has joined the quorum.
func othersSettling(in method.Input, mon inventory.Daemon) reason.Reason {
	all, _ := otherMons(in, mon)
	return method.ReasonListing(all, reason.Settling, "recently started: ", func(d inventory.Daemon) bool {
		settled := in.PastOrZero(d.Rollout.AvailableSince).Add(in.Settings.Settle)
		return !d.Rollout.Down && !in.Health.Checked.After(settled)
	})
}

// unexplainedAbsence returns a reason if the CephCluster's status is unusable, or if its quorum lacks a mon that isn't
// known to be out. next is the mon that is about to restart, or the zero value. That mon may be missing if it has lost
// its address, because the restart is what repairs it.
func unexplainedAbsence(in method.Input, next inventory.Daemon) reason.Reason {
	if why := method.StatusOld(in, inventory.Daemon{}); why.Code != "" {
		return why
	}
	if slices.Contains(in.Health.Checks, "error") {
		return reason.Reason{Code: reason.CephUnhealthy, Detail: "the mons aren't answering Rook"}
	}
	isExplained := func(mon inventory.Daemon) bool {
		awaitsRepair := mon.Daemon == next.Daemon && mon.HasDrifted() && isMissingFromQuorum(in, mon)
		return isOutOfQuorum(in, mon) || awaitsRepair
	}
	// Compare the names before the numbers. Rook's list can still name a mon that has rejoined, so the numbers can
	// match even though a different mon is missing.
	missing := method.ReasonListing(in.Mons(), reason.CephUnhealthy, "MON_DOWN, out of quorum: ",
		func(mon inventory.Daemon) bool {
			return isMissingFromQuorum(in, mon) && !isExplained(mon)
		})
	if missing.Code != "" {
		return missing
	}
	all := len(in.Mons())
	out := inventory.Filter(in.Mons(), isExplained)
	hasAllOthers := in.Health.Mons >= all-len(out)
	isHealthExplained := len(out) > 0 || !slices.Contains(in.Health.Checks, "MON_DOWN")
	if hasAllOthers && isHealthExplained {
		return reason.Reason{}
	}
	return reason.Reason{
		Code: reason.CephUnhealthy, Detail: fmt.Sprintf("MON_DOWN, %d of %d mons in quorum", in.Health.Mons, all),
	}
}

// restartBlocker returns why the moving mon must not be restarted now, or an empty Reason. Above all, the other mons
// have to be in quorum.
func restartBlocker(in method.Input, mon inventory.Daemon) reason.Reason {
	if why := method.CannotStart(in, mon); why.Code != "" {
		return why
	}
	_, lost := otherMons(in, mon)
	// Tolerate one drifted mon that is still in quorum. It doesn't answer, but it can't be repaired until this move has
	// ended.
	isOnlyDrifted := len(lost) == 1 && lost[0].HasDrifted() && !isOutOfQuorum(in, lost[0])
	// +guard=return-needs-all-others
	if len(lost) > 0 && !isOnlyDrifted {
		return lostMonsReason(lost, reason.CephUnhealthy)
	}
	if why := unexplainedAbsence(in, mon); why.Code != "" {
		return why
	}
	if why := cmp.Or(othersUnchecked(in, mon), onlyKnownMon(in, mon)); why.Code != "" {
		return why
	}
	// A mon that has just come back can be Ready before it has joined the quorum.
	return method.Settling(in, mon)
}

// onlyKnownMon blocks a restart while the moving mon may be the only one that Rook or the pods know, which happens if
// Rook has replaced the others during the move. If the mon is out of quorum anyway, they lose nothing by its restart.
func onlyKnownMon(in method.Input, mon inventory.Daemon) reason.Reason {
	if isOutOfQuorum(in, mon) {
		return reason.Reason{}
	}
	if rookKnowsOnly(in, mon.Daemon.ID) {
		return reason.Reason{Code: reason.ClusterNotReady, Detail: "Rook has to reload the mon endpoints"}
	}
	return monHostSpreading(in, mon)
}

// rookKnowsOnly reports whether Rook remembers an outdated address for every mon except the one with this ID.
func rookKnowsOnly(in method.Input, id string) bool {
	return !slices.ContainsFunc(in.Mons(), func(other inventory.Daemon) bool {
		isOutdated := func(e monlist.Endpoint) bool { return e.ID == other.Daemon.ID }
		return other.Daemon.ID != id && !slices.ContainsFunc(in.RookMemory.Mons, isOutdated)
	})
}

// lostMonsReason returns a reason with the given code that names the lost mons.
func lostMonsReason(lost []inventory.Daemon, code reason.Code) reason.Reason {
	return method.ReasonListing(lost, code, "out of quorum or not answering: ", func(inventory.Daemon) bool {
		return true
	})
}
