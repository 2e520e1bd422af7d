package method

import (
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// ClusterHealthy lists the preconditions that have to pass before a working daemon is stopped.
var ClusterHealthy = Transient(ClusterNotReady, StatusOld, OSDUnreachable, CephUnhealthy, Unavailable, Settling)

// ClusterNotReady blocks a step while the CephCluster isn't Ready, which means that a reconcile is running or has
// failed.
func ClusterNotReady(in Input, _ inventory.Daemon) reason.Reason {
	return ReasonIf(!in.Cluster.IsReady(), reason.ClusterNotReady, "its phase is %s", in.Cluster.Phase)
}

// StatusOld blocks a step while Ceph's health is unknown, because Rook hasn't reported it recently.
func StatusOld(in Input, _ inventory.Daemon) reason.Reason {
	if in.Health.Checked.IsZero() {
		return reason.Reason{Code: reason.StatusOld, Detail: "Ceph's health hasn't been reported yet"}
	}
	return ReasonIf(in.Now.Sub(in.Health.Checked).Abs() > MaxStatusAge, reason.StatusOld,
		"the status was last updated at %s", FormatTime(in.Health.Checked))
}

// OSDUnreachable blocks a step while Ceph reports OSDs outside its public_network. OutsideNetwork looks for the same
// problem, but can't see a network that was set with "ceph config set". An admin can override this precondition by
// muting the health check.
func OSDUnreachable(in Input, _ inventory.Daemon) reason.Reason {
	return ReasonIf(in.Health.Status == rook.HealthError && slices.Contains(in.Health.Checks, rook.OSDUnreachable),
		reason.OutsideNetwork, "Ceph reports %s", rook.OSDUnreachable)
}

// CephUnhealthy blocks a step while Ceph's health is unknown or HEALTH_ERR, a mon is out of quorum, or a health check
// fails that makes it unsafe to stop the daemon.
func CephUnhealthy(in Input, d inventory.Daemon) reason.Reason {
	blocking := blockingChecks
	if d.Daemon.Type == rook.MDS {
		blocking = slices.Concat(blocking, fileSystemChecks)
	}
	isError := in.Health.Status == rook.HealthError
	var problems []string
	for _, check := range in.Health.Checks {
		areOSDsDown := strings.HasPrefix(check, "OSD_") && strings.HasSuffix(check, "_DOWN")
		if isError || areOSDsDown || slices.Contains(blocking, check) {
			problems = append(problems, check)
		}
	}
	if i := slices.Index(problems, "OSDMAP_FLAGS"); i >= 0 && len(in.Health.Flags) > 0 {
		problems[i] += " " + strings.Join(in.Health.Flags, ",")
	}
	for _, mon := range in.List.OutOfQuorum {
		problems = append(problems, "mon "+mon+" is out of quorum")
	}
	isUnhealthy := isError || in.Health.Status == "" || len(problems) > 0
	return ReasonIf(isUnhealthy, reason.CephUnhealthy, "%s", strings.Join(problems, ", "))
}

// blockingChecks lists the Ceph health checks that block every ordinary restart, in addition to OSD_DOWN and OSD_<CRUSH
// type>_DOWN. It includes MGR_DOWN because the checks about the data are outdated without a mgr.
var blockingChecks = []string{
	"MON_DOWN", "MGR_DOWN",
	"OSDMAP_FLAGS", "OSD_FLAGS", "OSD_FULL", "OSD_BACKFILLFULL", "POOL_FULL",
	"PG_AVAILABILITY", "PG_DEGRADED", "PG_DAMAGED", "PG_RECOVERY_FULL", "PG_BACKFILL_FULL", "OBJECT_UNFOUND",
}

// fileSystemChecks lists the additional health checks that block the restart of an MDS.
var fileSystemChecks = []string{"FS_DEGRADED", "FS_WITH_FAILED_MDS"}

// FailoverRunning blocks a step while Rook is creating a mon. It also does so while a full reconcile is still due,
// because that reconcile would start a stopped mon again.
func FailoverRunning(in Input, _ inventory.Daemon) reason.Reason {
	switch {
	case in.NeedsReload():
		return reason.Reason{Code: reason.ClusterNotReady, Detail: "Rook has to reload the mon endpoints"}
	case in.Placing:
		return reason.Reason{Code: reason.ClusterNotReady, Detail: "Rook is looking for a node for a new mon"}
	}
	return ReasonListing(in.Daemons, reason.ClusterNotReady, "Rook is about to create ", func(d inventory.Daemon) bool {
		return d.Listed.IsValid() && !d.Deployed && !d.Floating
	})
}

// MonCountDiffers blocks a step while the number of mons that are deployed, listed by Rook or in quorum differs from
// spec.mon.count.
func MonCountDiffers(in Input, _ inventory.Daemon) reason.Reason {
	wanted := in.Cluster.MonCount
	deployed := len(in.Mons())
	return ReasonIf(deployed != wanted || in.List.Mons != wanted || in.Health.Mons != wanted, reason.MonCountDiffers,
		"%d wanted, %d deployed, %d listed by Rook, %d in quorum", wanted, deployed, in.List.Mons, in.Health.Mons)
}

// Unavailable blocks a step while a daemon that should be running isn't available.
func Unavailable(in Input, next inventory.Daemon) reason.Reason {
	return ReasonListing(in.neighbours(next), reason.Unavailable, "", func(d inventory.Daemon) bool {
		return d.Deployed && !in.IsLeftBehind(d) && !d.Rollout.Available && !d.Rollout.Replaced
	})
}

// Settling blocks a step until Rook has read Ceph's health at least Settings.Settle after the last change of a daemon.
// An earlier status may not show the effects of that change yet.
func Settling(in Input, next inventory.Daemon) reason.Reason {
	return in.settlingAfter(in.neighbours(next))
}

func (in Input) settlingAfter(daemons []inventory.Daemon) reason.Reason {
	settled := in.LastChange(daemons).Add(in.Settings.Settle)
	return ReasonIf(!in.Health.Checked.After(settled), reason.Settling,
		"waiting for a CephCluster status newer than %s", FormatTime(settled))
}

// neighbours returns the daemons that have to be up and settled before next restarts. Besides in.Daemons, these are the
// daemons that may have returned to their pod IPs just before it and can still be restarting: those of the same type,
// or all of them in a rollback.
func (in Input) neighbours(next inventory.Daemon) []inventory.Daemon {
	wentBefore := func(d inventory.Daemon) bool {
		return d.Daemon.Type == next.Daemon.Type || !in.Cluster.WantsGlobalIPs()
	}
	return slices.Concat(in.Daemons, inventory.Filter(in.AtPodIPs, wentBefore))
}
