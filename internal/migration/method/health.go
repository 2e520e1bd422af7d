package method

import (
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Calm has the conditions without which no daemon may be stopped.
var ClusterHealthy = Transient(ClusterNotReady, StatusOld, OSDUnreachable, CephUnhealthy, Unavailable, Settling)

// NotReady reports a reconcile of Rook that runs or has failed.
func ClusterNotReady(in Input, _ inventory.Daemon) reason.Reason {
	return ReasonIf(!in.Cluster.IsReady(), reason.ClusterNotReady, "its phase is %s", in.Cluster.Phase)
}

// StatusOld reports that the health of Ceph is not known.
func StatusOld(in Input, _ inventory.Daemon) reason.Reason {
	if in.Health.Checked.IsZero() {
		return reason.Reason{Code: reason.StatusOld, Detail: "Ceph's health hasn't been reported yet"}
	}
	return ReasonIf(in.Now.Sub(in.Health.Checked).Abs() > MaxStatusAge, reason.StatusOld,
		"the status was last updated at %s", FormatTime(in.Health.Checked))
}

// Unreachable reports what OutsideNetwork does, but from Ceph, because public_network can also be set with ceph config
// set. An admin can mute the check.
func OSDUnreachable(in Input, _ inventory.Daemon) reason.Reason {
	return ReasonIf(in.Health.Status == rook.HealthError && slices.Contains(in.Health.Checks, rook.OSDUnreachable),
		reason.OutsideNetwork, "Ceph reports %s", rook.OSDUnreachable)
}

// Unhealthy reports failed health checks with which no daemon may be stopped.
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
	bad := isError || in.Health.Status == "" || len(problems) > 0
	return ReasonIf(bad, reason.CephUnhealthy, "%s", strings.Join(problems, ", "))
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
func FailoverRunning(in Input, _ inventory.Daemon) reason.Reason {
	switch {
	case in.NeedsReload():
		return reason.Reason{Code: reason.ClusterNotReady, Detail: "Rook has to reload the mon endpoints"}
	case in.Placing:
		return reason.Reason{Code: reason.ClusterNotReady, Detail: "Rook is looking for a node for a new mon"}
	}
	return ReasonListing(in.Daemons, reason.ClusterNotReady, "Rook is about to create ", func(d inventory.Daemon) bool {
		return d.Listed.IsValid() && !d.Deployed
	})
}

// MonCount reports that there are more or fewer mons than wanted.
func MonCountDiffers(in Input, _ inventory.Daemon) reason.Reason {
	wanted, deployed := in.Cluster.MonCount, len(in.Mons())
	return ReasonIf(deployed != wanted || in.List.Mons != wanted || in.Health.Mons != wanted, reason.MonCountDiffers,
		"%d wanted, %d deployed, %d listed by Rook, %d in quorum", wanted, deployed, in.List.Mons, in.Health.Mons)
}

// Unavailable reports the daemons that do not run.
func Unavailable(in Input, next inventory.Daemon) reason.Reason {
	return ReasonListing(in.neighbours(next), reason.Unavailable, "", func(d inventory.Daemon) bool {
		return d.Deployed && !in.IsLeftBehind(d) && !d.Rollout.Available && !d.Rollout.Replaced
	})
}

// Settling waits until Rook has read the health of Ceph some time after the last change of a daemon.
func Settling(in Input, next inventory.Daemon) reason.Reason {
	return in.settlingAfter(in.neighbours(next))
}

func (in Input) settlingAfter(daemons []inventory.Daemon) reason.Reason {
	settled := in.LastChange(daemons).Add(in.Settings.Settle)
	return ReasonIf(!in.Health.Checked.After(settled), reason.Settling,
		"waiting for a CephCluster status newer than %s", FormatTime(settled))
}

// neighbours returns the daemons that the next one has to wait for. If it leaves its global IP, those that did so
// before it can still be restarting.
func (in Input) neighbours(next inventory.Daemon) []inventory.Daemon {
	wentBefore := func(d inventory.Daemon) bool {
		return d.Daemon.Type == next.Daemon.Type || !in.Cluster.WantsGlobalIPs()
	}
	return slices.Concat(in.Daemons, inventory.Filter(in.AtPodIPs, wentBefore))
}
