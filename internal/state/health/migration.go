package health

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// MigrationKey is the key in Diagnosis.Since for a migration. The leader removes the entry whenever a daemon has been
// migrated, so it holds the time of the last progress.
const MigrationKey = "migration"

// step returns the step of the migration that the leader has reported. It is empty if there is no report.
func (e *evaluation) step() v1alpha1.MigrationStatus {
	if e.Reported.Migration == nil {
		return v1alpha1.MigrationStatus{}
	}
	return *e.Reported.Migration
}

// waitsForMigration reports whether the daemon is waiting for the migration to change its address.
func (e *evaluation) waitsForMigration(d inventory.Daemon) bool {
	step := e.step().Reason
	switch {
	case !d.Deployed, d.Rollout.HostNetwork, e.IsLeftBehind(d):
		return false
	case d.Move != nil, d.IsUnconfirmed():
		return true
	case !e.Cluster.IsOffTarget(d):
		return false
	case e.TargetOf(d).Kind != inventory.GlobalIP:
		return true
	case step == reason.MigrationDone, step == reason.MigrationIncomplete:
		return false
	case d.KeepsClusterIP(), !d.Address.IsValid():
		return true
	}
	// Peers can't reach a daemon at a former global IP, so such a daemon only counts as waiting while the migration
	// isn't suspended.
	isMonWithoutGlobalIP := d.Daemon.Type == rook.Mon && d.LacksGlobalIP()
	isAtFormerIP := d.HasNewGlobalIP() || isMonWithoutGlobalIP
	return isAtFormerIP && step != reason.MigrationOff
}

// remains reports whether the daemon still has to be migrated. A daemon that has lost its global IP has its own
// finding, but it also counts here while the migration is suspended, so that the admin can see what is holding up the
// repair.
func (e *evaluation) remains(d inventory.Daemon) bool {
	isSuspended := e.step().Reason == reason.MigrationOff
	needsRepair := e.Cluster.IsOffTarget(d) && !d.Rollout.HostNetwork && !e.IsLeftBehind(d)
	isRepairSuspended := isSuspended && needsRepair
	return e.waitsForMigration(d) || isRepairSuspended
}

// migration returns the finding for a migration or rollback that is under way. others are the cluster's other findings,
// which it uses to avoid reporting the same problem twice.
func (e *evaluation) migration(daemons []Daemon, others []Finding) (f Finding, isUnderWay bool) {
	step := e.step()
	monHost := e.RookMemory.MonHost
	mgrsHaveOldMonHost := !monHost.Written.IsZero() && !monHost.MgrsRestarted
	restartsMgrs := monHost.Changing || mgrsHaveOldMonHost
	waiting := len(inventory.Filter(e.Daemons, e.remains))
	// An incomplete rollback must be reported even if no daemon is waiting, or the cluster would look fully rolled
	// back.
	isIncomplete := step.Reason == reason.MigrationIncomplete && !e.Cluster.WantsGlobalIPs()
	restartsMons := e.RookMemory.MonRestarts.NeedsFinal && step.Reason != reason.MigrationIncomplete &&
		step.Reason != e.Cluster.Goal().Done
	if waiting == 0 && !restartsMgrs && !restartsMons && !isIncomplete {
		return Finding{}, false
	}
	state := reason.Reason{Code: e.Cluster.Goal().UnderWay, Detail: remaining(waiting)}

	if step.Reason == reason.MigrationOff {
		state.Code = reason.MigrationOff
		return e.ofCluster(state), true
	}
	isReported := slices.ContainsFunc(others, func(f Finding) bool { return f.Code == step.Reason }) ||
		slices.ContainsFunc(daemons, func(d Daemon) bool {
			return d.Code == step.Reason && d.Class == reason.Unhealthy
		})
	needsAdmin := step.Reason.Class() == reason.Unhealthy && !isReported
	stuck := reason.Reason{Code: reason.MigrationStuck, Detail: cmp.Or(step.Message, "no step has been reported")}
	switch since := e.start(MigrationKey); {
	case needsAdmin:
	case e.Now.Sub(since) > clusterLimit+e.Failover.Timeout:
		stuck.Detail = fmt.Sprintf("%s. There has been no progress since %s",
			stuck.Detail, since.UTC().Format(time.RFC3339))
	case step.Reason.Class() == reason.Unknown && !isReported:
		f = e.ofCluster(reason.Reason{Code: step.Reason})
		f.Message = "the migration is waiting: " + step.Message
		return f, true
	default:
		return e.ofCluster(state), true
	}
	f = e.ofCluster(stuck)
	if remedy := step.Why().Remedy(e.Namespace, step.Daemon); !remedy.IsZero() {
		f.Remedy = remedy
	}
	return f, true
}

// remaining returns the number of daemons that still have to be migrated, in words.
func remaining(daemons int) string {
	if daemons == 1 {
		return "1 daemon remains"
	}
	return fmt.Sprintf("%d daemons remain", daemons)
}
