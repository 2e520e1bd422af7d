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

// isOut returns whether a mon is known to be out of quorum. Rook's mon check and the Deployment can both be the first
// to show it.
func isOutOfQuorum(in method.Input, mon inventory.Daemon) bool {
	return mon.Rollout.Down || slices.Contains(in.List.OutOfQuorum, mon.Daemon.ID)
}

// isLost returns whether the other mons and the clients cannot count on a mon. A mon at an address that leads nowhere
// stays in the quorum through the connections that it opens itself (measured with Ceph 20.2.4).
func isLost(in method.Input, mon inventory.Daemon) bool {
	return isOutOfQuorum(in, mon) || isNotAnswering(in, mon)
}

// isSilent returns whether a mon that does not move fails to answer at its address.
func isNotAnswering(in method.Input, mon inventory.Daemon) bool {
	return mon.Move == nil && in.Probes.Result(mon, mon.Address, mon.Address).Verdict == reach.Fails
}

// othersUnchecked reports another mon that Ceph has in quorum, but that the leader reaches at none of its addresses.
// That doesn't make it lost, but a restart needs to know that it isn't.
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

func uncheckedReason(mon inventory.Daemon, result reach.Result) reason.Reason {
	return *reason.Errorf(reason.AddressUnchecked, "%s, %s; %s", mon.Daemon, result.Problem, reach.AllowMons())
}

// others returns the other mons, and those of them that are lost.
func otherMons(in method.Input, mon inventory.Daemon) (all, lost []inventory.Daemon) {
	all = inventory.Filter(in.Mons(), func(other inventory.Daemon) bool { return other.Daemon != mon.Daemon })
	return all, inventory.Filter(all, func(d inventory.Daemon) bool { return isLost(in, d) })
}

// noQuorum reports that the other mons have no quorum without this one. A move needs theirs, and would cost the last
// working mon.
func noQuorum(in method.Input, mon inventory.Daemon) reason.Reason {
	// If the mons aren't answering Rook either, a mon that answers the leader nowhere counts as lost.
	hasError := slices.Contains(in.Health.Checks, "error")
	isGone := func(d inventory.Daemon) bool {
		isUnchecked := d.Move == nil && in.Probes.Result(d, d.Address, d.Address).Verdict == reach.Unknown
		return isLost(in, d) || hasError && isUnchecked
	}
	all, _ := otherMons(in, mon)
	lost := inventory.Filter(all, isGone)
	// +guard=move-needs-quorum
	if 2*(len(all)-len(lost)) > len(all)+1 {
		return reason.Reason{}
	}
	// The leader's own node can be at fault, and the recovery of a lost quorum would stop all mons.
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

func isMissingFromQuorum(in method.Input, mon inventory.Daemon) bool {
	return isOutOfQuorum(in, mon) || len(in.Health.Quorum) > 0 && !slices.Contains(in.Health.Quorum, mon.Daemon.ID)
}

// othersOutOfQuorum reports another mon that is not in quorum. The move of a mon that is lost itself takes nothing from
// the quorum, so it only needs that the status of Ceph agrees with what is known of the others.
func othersOutOfQuorum(in method.Input, mon inventory.Daemon) reason.Reason {
	_, lost := otherMons(in, mon)
	if !isLost(in, mon) && len(lost) > 0 {
		return lostMonsReason(lost, reason.CephUnhealthy)
	}
	return unexplainedAbsence(in, mon)
}

// othersSettling reports another mon that has just started. It is Ready and answers before it is in quorum.
func othersSettling(in method.Input, mon inventory.Daemon) reason.Reason {
	all, _ := otherMons(in, mon)
	return method.ReasonListing(all, reason.Settling, "recently started: ", func(d inventory.Daemon) bool {
		return !d.Rollout.Down && !in.Health.Checked.After(in.PastOrZero(d.Rollout.AvailableSince).Add(in.Settings.Settle))
	})
}

// unexplainedAbsence reports that the quorum in the status of the CephCluster lacks a mon that is not known to be out.
// The mon that restarts next, if any, may be missing if it has lost its address, because that restart is its repair.
func unexplainedAbsence(in method.Input, next inventory.Daemon) reason.Reason {
	if why := method.StatusOld(in, inventory.Daemon{}); why.Code != "" {
		return why
	}
	if slices.Contains(in.Health.Checks, "error") {
		return reason.Reason{Code: reason.CephUnhealthy, Detail: "the mons aren't answering Rook"}
	}
	isExplained := func(mon inventory.Daemon) bool {
		return isOutOfQuorum(in, mon) || mon.Daemon == next.Daemon && mon.HasDrifted() && isMissingFromQuorum(in, mon)
	}
	// Rook's list can still name a mon that has joined again, so the numbers can agree while another mon is missing.
	missing := method.ReasonListing(in.Mons(), reason.CephUnhealthy, "MON_DOWN, out of quorum: ",
		func(mon inventory.Daemon) bool {
			return isMissingFromQuorum(in, mon) && !isExplained(mon)
		})
	if missing.Code != "" {
		return missing
	}
	all, out := len(in.Mons()), inventory.Filter(in.Mons(), isExplained)
	if in.Health.Mons >= all-len(out) && (len(out) > 0 || !slices.Contains(in.Health.Checks, "MON_DOWN")) {
		return reason.Reason{}
	}
	return reason.Reason{
		Code: reason.CephUnhealthy, Detail: fmt.Sprintf("MON_DOWN, %d of %d mons in quorum", in.Health.Mons, all),
	}
}

// mayRestart returns why the mon that moves must not restart now: all other mons have to be in quorum.
func restartBlocker(in method.Input, mon inventory.Daemon) reason.Reason {
	if why := method.CannotStart(in, mon); why.Code != "" {
		return why
	}
	_, lost := otherMons(in, mon)
	// A drifted mon is in quorum without an answer, and cannot be repaired before this move ends.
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
	// A mon that has just come back can be Ready before it is in quorum.
	return method.Settling(in, mon)
}

// othersUnknown reports that Rook or the pods may know no mon but the one that moves, because Rook has replaced others
// during the move. They lose nothing if a mon restarts that is out of quorum.
func onlyKnownMon(in method.Input, mon inventory.Daemon) reason.Reason {
	if isOutOfQuorum(in, mon) {
		return reason.Reason{}
	}
	if rookKnowsOnly(in, mon.Daemon.ID) {
		return reason.Reason{Code: reason.ClusterNotReady, Detail: "Rook has to reload the mon endpoints"}
	}
	return monHostSpreading(in, mon)
}

// rookKnowsOnly returns whether Rook's memory has an outdated address for each mon besides the one with this ID.
func rookKnowsOnly(in method.Input, id string) bool {
	return !slices.ContainsFunc(in.Mons(), func(other inventory.Daemon) bool {
		isOutdated := func(e monlist.Endpoint) bool { return e.ID == other.Daemon.ID }
		return other.Daemon.ID != id && !slices.ContainsFunc(in.RookMemory.Mons, isOutdated)
	})
}

func lostMonsReason(lost []inventory.Daemon, code reason.Code) reason.Reason {
	return method.ReasonListing(lost, code, "out of quorum or not answering: ", func(inventory.Daemon) bool {
		return true
	})
}
