package move

import (
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
)

// isOut returns whether a mon is known to be out of quorum. Rook's mon check and the Deployment can both be the first
// to show it.
func isOut(f method.Input, mon inventory.Daemon) bool {
	return mon.Rollout.Down || slices.Contains(f.List.OutOfQuorum, mon.Daemon.ID)
}

// isLost returns whether the other mons and the clients cannot count on a mon. A mon at an address that leads nowhere
// stays in the quorum through the connections that it opens itself (measured with Ceph 20.2.4).
func isLost(f method.Input, mon inventory.Daemon) bool {
	return isOut(f, mon) || isSilent(f, mon)
}

// isSilent returns whether a mon that does not move fails to answer at its address.
func isSilent(f method.Input, mon inventory.Daemon) bool {
	return mon.Move == nil && f.Probes.Problem(mon, mon.Address, mon.Address) != ""
}

// others returns the other mons, and those of them that are lost.
func others(f method.Input, mon inventory.Daemon) (all, lost []inventory.Daemon) {
	all = inventory.Filter(f.Mons(), func(other inventory.Daemon) bool { return other.Daemon != mon.Daemon })
	return all, inventory.Filter(all, func(d inventory.Daemon) bool { return isLost(f, d) })
}

// noQuorum reports that the other mons have no quorum without this one. A move needs theirs, and would cost the last
// working mon.
func noQuorum(f method.Input, mon inventory.Daemon) reason.Reason {
	all, lost := others(f, mon)
	// +guard=move-needs-quorum
	if 2*(len(all)-len(lost)) > len(all)+1 {
		return reason.Reason{}
	}
	code := reason.NoQuorum
	if hasQuorumWithIt := !isLost(f, mon) && 2*(len(all)-len(lost)+1) > len(all)+1; hasQuorumWithIt {
		code = reason.CephUnhealthy
	}
	return aboutLost(lost, code)
}

// othersOutOfQuorum reports another mon that is not in quorum. The move of a mon that is lost itself takes nothing from
// the quorum, so it only needs that the status of Ceph agrees with what is known of the others.
func othersOutOfQuorum(f method.Input, mon inventory.Daemon) reason.Reason {
	_, lost := others(f, mon)
	if !isLost(f, mon) && len(lost) > 0 {
		return aboutLost(lost, reason.CephUnhealthy)
	}
	return unexplainedAbsence(f)
}

// othersSettling reports another mon that has just started. It is Ready and answers before it is in quorum.
func othersSettling(f method.Input, mon inventory.Daemon) reason.Reason {
	all, _ := others(f, mon)
	return method.About(all, reason.Settling, "after the start of ", func(d inventory.Daemon) bool {
		return !d.Rollout.Down && !f.Health.Checked.After(f.Noted(d.Rollout.AvailableSince).Add(f.Settings.Settle))
	})
}

// unexplainedAbsence reports that the quorum in the status of the CephCluster lacks a mon that is not known to be out.
func unexplainedAbsence(f method.Input) reason.Reason {
	if why := method.StatusOld(f, inventory.Daemon{}); why.Code != "" {
		return why
	}
	if slices.Contains(f.Health.Checks, "error") {
		return reason.Reason{Code: reason.CephUnhealthy, Detail: "Rook gets no answer from the mons"}
	}
	// Rook's list can still name a mon that has joined again, so the numbers can agree while another mon is missing.
	missing := method.About(f.Mons(), reason.CephUnhealthy, "MON_DOWN, without ", func(mon inventory.Daemon) bool {
		return len(f.Health.Quorum) > 0 && !slices.Contains(f.Health.Quorum, mon.Daemon.ID) && !isOut(f, mon)
	})
	if missing.Code != "" {
		return missing
	}
	all, out := len(f.Mons()), inventory.Filter(f.Mons(), func(d inventory.Daemon) bool { return isOut(f, d) })
	if f.Health.Mons >= all-len(out) && (len(out) > 0 || !slices.Contains(f.Health.Checks, "MON_DOWN")) {
		return reason.Reason{}
	}
	return reason.Reason{
		Code: reason.CephUnhealthy, Detail: fmt.Sprintf("MON_DOWN, %d of %d mons", f.Health.Mons, all),
	}
}

// mayRestart returns why the mon that moves must not restart now: all other mons have to be in quorum.
func mayRestart(f method.Input, mon inventory.Daemon) reason.Reason {
	_, lost := others(f, mon)
	// A drifted mon is in quorum without an answer, and cannot be repaired before this move ends.
	isOnlyDrifted := len(lost) == 1 && lost[0].HasDrifted() && !isOut(f, lost[0])
	// +guard=return-needs-all-others
	if len(lost) > 0 && !isOnlyDrifted {
		return aboutLost(lost, reason.CephUnhealthy)
	}
	if why := unexplainedAbsence(f); why.Code != "" {
		return why
	}
	if why := othersUnknown(f, mon); why.Code != "" {
		return why
	}
	// A mon that has just come back can be Ready before it is in quorum.
	return method.Settling(f, mon)
}

// othersUnknown reports that Rook or the pods may know no mon but the one that moves, because Rook has replaced others
// during the move. They lose nothing if a mon restarts that is out of quorum.
func othersUnknown(f method.Input, mon inventory.Daemon) reason.Reason {
	if isOut(f, mon) {
		return reason.Reason{}
	}
	if rookKnowsOnly(f, mon.Daemon.ID) {
		return reason.Reason{Code: reason.ClusterNotReady, Detail: "it has to read its mon endpoints again"}
	}
	return spreading(f, mon)
}

// rookKnowsOnly returns whether Rook's memory has an outdated address for each mon besides the one with this ID.
func rookKnowsOnly(f method.Input, id string) bool {
	return !slices.ContainsFunc(f.Mons(), func(other inventory.Daemon) bool {
		isOutdated := func(e monlist.Endpoint) bool { return e.ID == other.Daemon.ID }
		return other.Daemon.ID != id && !slices.ContainsFunc(f.RookMemory.Mons, isOutdated)
	})
}

func aboutLost(lost []inventory.Daemon, code reason.Code) reason.Reason {
	return method.About(lost, code, "out of quorum, or no answer at its address: ", func(inventory.Daemon) bool {
		return true
	})
}
