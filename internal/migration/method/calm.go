package method

import (
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Calm has the conditions without which no daemon may be stopped.
var Calm = Passing(NotReady, StatusOld, Unreachable, Unhealthy, Unavailable, Settling)

// NotReady reports a reconcile of Rook that runs or has failed.
func NotReady(f Input, _ inventory.Daemon) reason.Reason {
	return When(!f.Cluster.IsReady(), reason.ClusterNotReady, "its phase is %s", f.Cluster.Phase)
}

// StatusOld reports that the health of Ceph is not known.
func StatusOld(f Input, _ inventory.Daemon) reason.Reason {
	if f.Health.Checked.IsZero() {
		return reason.Reason{Code: reason.StatusOld, Detail: "there is none"}
	}
	return When(f.Now.Sub(f.Health.Checked).Abs() > StatusAge, reason.StatusOld, "it is of %s", Clock(f.Health.Checked))
}

// Unreachable reports what OutsideNetwork does, but from Ceph, because public_network can also be set with ceph config
// set. An admin can mute the check.
func Unreachable(f Input, _ inventory.Daemon) reason.Reason {
	const check = "OSD_UNREACHABLE"
	return When(f.Health.Status == rook.HealthError && slices.Contains(f.Health.Checks, check), reason.OutsideNetwork,
		"Ceph reports %s", check)
}

// Unhealthy reports failed health checks with which no daemon may be stopped.
func Unhealthy(f Input, d inventory.Daemon) reason.Reason {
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
	return When(bad, reason.CephUnhealthy, "%s", strings.Join(complaints, ", "))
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

// FailoverRunning reports a mon that Rook is creating, and a full reconcile to come, in which Rook would start a
// stopped mon.
func FailoverRunning(f Input, _ inventory.Daemon) reason.Reason {
	switch {
	case f.NeedsReload():
		return reason.Reason{Code: reason.ClusterNotReady, Detail: "it has to read its mon endpoints again"}
	case f.Placing:
		return reason.Reason{Code: reason.ClusterNotReady, Detail: "it looks for a node for a mon"}
	}
	return About(f.Daemons, reason.ClusterNotReady, "it is about to create ", func(d inventory.Daemon) bool {
		return d.Listed.IsValid() && !d.Deployed
	})
}

// MonCount reports that there are more or fewer mons than wanted.
func MonCount(f Input, _ inventory.Daemon) reason.Reason {
	wanted, deployed := f.Cluster.MonCount, len(f.Mons())
	return When(deployed != wanted || f.List.Mons != wanted || f.Health.Mons != wanted, reason.MonCountDiffers,
		"%d are wanted, %d deployed, %d listed by Rook, %d in quorum", wanted, deployed, f.List.Mons, f.Health.Mons)
}

// Unavailable reports the daemons that do not run.
func Unavailable(f Input, next inventory.Daemon) reason.Reason {
	return About(f.neighbours(next), reason.Unavailable, "", func(d inventory.Daemon) bool {
		return d.Deployed && !f.IsLeftBehind(d) && !d.Rollout.Available && !d.Rollout.Replaced
	})
}

// Settling waits until Rook has read the health of Ceph some time after the last change of a daemon.
func Settling(f Input, next inventory.Daemon) reason.Reason {
	settled := f.LastChange(f.neighbours(next)).Add(f.Settings.Settle)
	return When(!f.Health.Checked.After(settled), reason.Settling,
		"it needs a status of the CephCluster that is newer than %s", Clock(settled))
}

// neighbours returns the daemons that the next one has to wait for. If it leaves its global IP, those that did so
// before it can still be restarting.
func (f Input) neighbours(next inventory.Daemon) []inventory.Daemon {
	wentBefore := func(d inventory.Daemon) bool {
		return d.Daemon.Type == next.Daemon.Type || !f.Cluster.WantsGlobalIPs()
	}
	return slices.Concat(f.Daemons, inventory.Filter(f.AtPodIPs, wentBefore))
}
