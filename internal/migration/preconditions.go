package migration

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// precondition returns what blocks the step for a daemon, or an empty Reason.
type precondition func(f Input, d inventory.Daemon) reason.Reason

// The preconditions, in the order in which they are checked: those that need an admin come first.
var (
	beforeMon = slices.Concat(
		[]precondition{disabled, noFailover, restricted, rangeProblem, outsideNetwork, failedBefore, blocked, skipped},
		afterMon)
	beforeOSD = slices.Concat([]precondition{disabled, restricted, rangeProblem, outsideNetwork, monHostUnwritten},
		beforePodIP)
	// beforePodIP has to pass before an MDS or mgr of a disabled type gets its pod IP, also if migration is disabled.
	beforePodIP = slices.Concat([]precondition{blocked, notRewritten, skipped}, unrest)
	// afterMon has to pass after a mon was replaced, before the next one is stopped.
	afterMon = slices.Concat([]precondition{failoverRunning, monCount, otherMonsWrong}, unrest)
	// unrest contains the conditions under which no daemon may be stopped.
	unrest = []precondition{notReady, statusOld, unreachable, unhealthy, unavailable, settling}
)

// blocker returns the first reason that blocks the step for a daemon.
func (f Input) blocker(d inventory.Daemon) (reason.Reason, bool) {
	switch {
	case d.Daemon.Type == rook.Mon && f.movesMons():
		return f.moveBlocker(d)
	case d.Daemon.Type == rook.Mon:
		return first(f, d, beforeMon)
	case f.rollsBack():
		return first(f, d, slices.Concat([]precondition{disabled}, beforePodIP))
	case d.Disabled:
		return first(f, d, beforePodIP)
	}
	return first(f, d, beforeOSD)
}

func first(f Input, d inventory.Daemon, preconditions []precondition) (reason.Reason, bool) {
	for _, check := range preconditions {
		if why := check(f, d); why.Code != "" {
			return why, true
		}
	}
	return reason.Reason{}, false
}

func when(isBlocked bool, code reason.Code, format string, args ...any) reason.Reason {
	if !isBlocked {
		return reason.Reason{}
	}
	return reason.Reason{Code: code, Detail: fmt.Sprintf(format, args...)}
}

func disabled(f Input, _ inventory.Daemon) reason.Reason { return f.disabledReason() }

// noFailover returns why Rook cannot replace a mon.
func noFailover(f Input, _ inventory.Daemon) reason.Reason {
	why := ""
	switch {
	case f.Cluster.MonCount < minMons:
		why = fmt.Sprintf("spec.mon.count is %d: set it to %d", f.Cluster.MonCount, minMons)
	case f.Failover.External || f.List.External:
		why = "some mons run outside of Kubernetes: replace the others by hand"
	case f.Floating:
		why = "there is a floating mon: remove it from the CephCluster until all are replaced"
	case f.Failover.Off:
		why = "spec.healthCheck.daemonHealth.mon.disabled is true"
	case f.Failover.Timeout == 0:
		why = "spec.healthCheck.daemonHealth.mon.timeout is 0"
	case f.Failover.Stretch && !f.Cluster.ReplacesArbiter():
		why = fmt.Sprintf("Rook %s never replaces the arbiter of a stretch cluster: upgrade Rook to 1.15.6 or later",
			f.Cluster.RookVersion)
	}
	return when(why != "", reason.NoFailover, "%s", why)
}

// restricted blocks the whole cluster if the MCS implementation refuses one of its exports because of the namespace.
// Some exports can still be Valid, but that of a new mon would be refused.
func restricted(f Input, _ inventory.Daemon) reason.Reason {
	for _, d := range f.Daemons {
		if why := d.Export.NotReadyReason(d.Daemon); why != nil && why.Code == reason.NamespaceRestricted {
			return reason.Reason{Code: why.Code, Detail: why.Detail}
		}
	}
	return reason.Reason{}
}

// rangeProblem blocks the whole cluster while the provider loadbalancer would give a new mon no address.
func rangeProblem(f Input, _ inventory.Daemon) reason.Reason {
	if !f.Cluster.UsesLoadBalancers {
		return reason.Reason{}
	}
	return f.Cluster.RangeProblem
}

// outsideNetwork reports a setting with which Ceph would be at HEALTH_ERR after the first OSD was migrated.
func outsideNetwork(f Input, d inventory.Daemon) reason.Reason {
	ip := d.Export.GlobalIP
	return when(ip.IsValid() && !f.rollsBack() && !f.Cluster.Accepts(ip), reason.OutsideNetwork,
		"it is %s", f.Cluster.PublicNetwork)
}

// unreachable reports the same from Ceph, because public_network can also be set with ceph config set. An admin can
// mute the check.
func unreachable(f Input, _ inventory.Daemon) reason.Reason {
	const check = "OSD_UNREACHABLE"
	return when(f.Health.Status == rook.HealthError && slices.Contains(f.Health.Checks, check), reason.OutsideNetwork,
		"Ceph reports %s", check)
}

// failedBefore blocks all mons after Rook has not replaced one: for a while, and after maxFailed attempts until an
// admin replaces it.
func failedBefore(f Input, _ inventory.Daemon) reason.Reason {
	if mon, gaveUp := find(f.mons(), func(d inventory.Daemon) bool {
		return isOld(d) && d.Export.Migration.Failed >= maxFailed
	}); gaveUp {
		return reason.Reason{
			Code: reason.MonNotReplaced,
			Detail: fmt.Sprintf("%s is not tried again after %d attempts. Remove the cause, and "+
				"replace it by hand: with %s=%s on the namespace, status shows the command", mon.Daemon, maxFailed,
				v1alpha1.MigrateKey, v1alpha1.MigratePaused),
		}
	}
	at := f.retryAt(rook.Mon)
	return when(f.Now.Before(at), reason.MonNotReplaced, "it is tried again at %s", clock(at))
}

// skipped concerns the whole cluster, because the label on the Deployment of one mon disables the failover of all.
func skipped(f Input, _ inventory.Daemon) reason.Reason {
	if f.Failover.Skipped {
		return reason.Reason{Code: reason.ReconcileSkipped, Detail: "on the CephCluster"}
	}
	return about(f.mons(), reason.ReconcileSkipped, "on ", func(mon inventory.Daemon) bool {
		return mon.Rollout.Skipped
	})
}

func notReady(f Input, _ inventory.Daemon) reason.Reason {
	return when(!f.Cluster.IsReady(), reason.ClusterNotReady, "its phase is %s", f.Cluster.Phase)
}

func statusOld(f Input, _ inventory.Daemon) reason.Reason {
	if f.Health.Checked.IsZero() {
		return reason.Reason{Code: reason.StatusOld, Detail: "there is none"}
	}
	return when(f.Now.Sub(f.Health.Checked).Abs() > statusAge, reason.StatusOld, "it is of %s", clock(f.Health.Checked))
}

// unhealthy reports failed health checks with which no daemon may be stopped.
func unhealthy(f Input, d inventory.Daemon) reason.Reason {
	blocking := blockingChecks
	if d.Daemon.Type == rook.MDS {
		blocking = slices.Concat(blocking, fileSystemChecks)
	}
	isError := f.Health.Status == rook.HealthError
	var complaints []string
	for _, check := range f.Health.Checks {
		areOSDsDown := strings.HasPrefix(check, "OSD_") && strings.HasSuffix(check, "_DOWN")
		if isError || areOSDsDown || slices.Contains(blocking, check) {
			complaints = append(complaints, check)
		}
	}
	for _, mon := range f.List.OutOfQuorum {
		complaints = append(complaints, "mon "+mon+" out of quorum")
	}
	bad := isError || f.Health.Status == "" || len(complaints) > 0
	return when(bad, reason.CephUnhealthy, "%s", strings.Join(complaints, ", "))
}

// blockingChecks are names of Ceph's health checks, besides OSD_DOWN and OSD_<CRUSH type>_DOWN. Without a mgr, the mons
// report outdated checks of the data.
var blockingChecks = []string{
	"MON_DOWN", "MGR_DOWN",
	"OSDMAP_FLAGS", "OSD_FLAGS", "OSD_FULL", "OSD_BACKFILLFULL", "POOL_FULL",
	"PG_AVAILABILITY", "PG_DEGRADED", "PG_DAMAGED", "PG_RECOVERY_FULL", "PG_BACKFILL_FULL", "OBJECT_UNFOUND",
}

// fileSystemChecks are those with which no MDS may be stopped, besides blockingChecks.
var fileSystemChecks = []string{"FS_DEGRADED", "FS_WITH_FAILED_MDS"}

// failoverRunning reports a mon that Rook is creating, and a full reconcile to come, in which Rook would start a
// stopped mon.
func failoverRunning(f Input, _ inventory.Daemon) reason.Reason {
	switch {
	case f.needsReload():
		return reason.Reason{Code: reason.ClusterNotReady, Detail: "it has to read its mon endpoints again"}
	case f.Placing:
		return reason.Reason{Code: reason.ClusterNotReady, Detail: "it looks for a node for a mon"}
	}
	return about(f.Daemons, reason.ClusterNotReady, "it is about to create ", func(d inventory.Daemon) bool {
		return d.Listed.IsValid() && !d.Deployed
	})
}

func monCount(f Input, _ inventory.Daemon) reason.Reason {
	wanted, deployed := f.Cluster.MonCount, len(f.mons())
	return when(deployed != wanted || f.List.Mons != wanted || f.Health.Mons != wanted, reason.MonCountDiffers,
		"%d are wanted, %d deployed, %d listed by Rook, %d in quorum", wanted, deployed, f.List.Mons, f.Health.Mons)
}

func unavailable(f Input, _ inventory.Daemon) reason.Reason {
	return about(slices.Concat(f.Daemons, f.RolledBack), reason.Unavailable, "", func(d inventory.Daemon) bool {
		return d.Deployed && !f.isLeftover(d) && !d.Rollout.Available && !d.Rollout.Replaced
	})
}

// otherMonsWrong reports a migrated mon that is not healthy.
func otherMonsWrong(f Input, _ inventory.Daemon) reason.Reason {
	for _, mon := range f.mons() {
		if state := mon.State(); !isOld(mon) && state.Code != reason.OK {
			return reason.Reason{Code: state.Code, Detail: mon.Daemon.String() + ": " + state.Detail}
		}
	}
	return reason.Reason{}
}

// settling waits until Rook has read the health of Ceph some time after the last change of a daemon.
func settling(f Input, _ inventory.Daemon) reason.Reason {
	settled := f.lastStep().Add(f.Settings.Settle)
	return when(!f.Health.Checked.After(settled), reason.Settling,
		"it needs a status of the CephCluster that is newer than %s", clock(settled))
}

// notRewritten reports a daemon that was annotated, but whose address admission did not change.
func notRewritten(f Input, d inventory.Daemon) reason.Reason {
	asked, wanted := d.Export.Asked, d.Export.GlobalIP
	if d.Disabled {
		wanted = netip.Addr{}
	}
	return when(asked.For == wanted && f.Now.Sub(f.noted(asked.At)) < rewriteInterval, reason.NotRewritten,
		"at %s", clock(asked.At))
}

// rewriteInterval is the time until such a daemon is annotated again.
const rewriteInterval = 30 * time.Minute

// about returns the code and the names of the daemons for which the function returns true.
func about(
	daemons []inventory.Daemon, code reason.Code, prefix string, matches func(inventory.Daemon) bool,
) reason.Reason {
	var names []string
	for _, d := range inventory.Filter(daemons, matches) {
		names = append(names, d.Daemon.String())
	}
	return when(len(names) > 0, code, "%s%s", prefix, strings.Join(names, ", "))
}
