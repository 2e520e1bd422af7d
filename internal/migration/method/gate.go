package method

import (
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Exception names a situation in which a restart is exempt from some of the usual preconditions.
type Exception int

// The exceptions. An ordinary restart has NoException.
const (
	NoException Exception = iota
	// Replacement stops a mon so that Rook creates a new one. This is also allowed if the mon's node is gone.
	Replacement
	// MonRepair moves a mon that has lost its address. It doesn't wait for healthy data, because the OSDs can be
	// suffering from the same cause.
	MonRepair
	// OSDRepair restarts an OSD that has lost its address, and only waits for what the restart would make worse.
	OSDRepair
	// CutOff returns an OSD from a global IP that doesn't work to its pod IP. It doesn't wait for Rook to be idle
	// either, because Rook's reconcile can hang on the same broken address.
	CutOff
	// MoveUnderWay continues a move. Leaving a move half finished is worse than restarting the mon, and the move method
	// checks the quorum itself.
	MoveUnderWay
	// NotServing restarts an MDS or mgr that is down or unreachable. The cluster may not become healthy until that
	// daemon is back.
	NotServing
	// RevertOSD undoes the migration of an OSD whose new address doesn't work. Ceph reports slow requests until the OSD
	// is back at its pod IP.
	RevertOSD
)

// gates lists the preconditions of a restart for each exception. All of them respect the do-not-reconcile label with
// which an admin protects a Deployment, and check that the new pod can be scheduled.
var gates = map[Exception][]Precondition{
	NoException: slices.Concat(
		Transient(DeploymentSkipped, CannotStart, InvalidSetting, ReconcileSkipped), ClusterHealthy),
	Replacement: slices.Concat(
		Transient(DeploymentSkipped, CannotStartOnItsNode, InvalidSetting, ReconcileSkipped), ClusterHealthy),
	MonRepair: Transient(DeploymentSkipped, CannotStart, InvalidSetting, ReconcileSkipped, ClusterNotReady, StatusOld),
	OSDRepair: Transient(
		DeploymentSkipped, CannotStart, InvalidSetting, clusterSkipped, ClusterNotReady, StatusOld, RedundancyAtRisk),
	CutOff: Transient(
		DeploymentSkipped, CannotStart, InvalidSetting, clusterSkipped, StatusOld, RedundancyAtRisk),
	MoveUnderWay: Transient(DeploymentSkipped, CannotStart),
	NotServing:   Transient(DeploymentSkipped, CannotStart, clusterSkipped),
	RevertOSD: Transient(
		DeploymentSkipped, CannotStart, BlockedBySettings, clusterSkipped, StatusOld, healthError, RedundancyAtRisk),
}

// Gate returns why the step must not stop or restart its daemon now, and whether there is such a reason. It is the last
// line of defense: every step goes through it, regardless of what its method has checked.
func Gate(in Input, step Step) (reason.Reason, bool) {
	if !step.Restarts() {
		return reason.Reason{}, false
	}
	daemon, _ := inventory.Find(slices.Concat(in.Daemons, in.AtPodIPs), func(d inventory.Daemon) bool {
		return d.Daemon.Type == step.Daemon.Type && d.Daemon.ID == step.Daemon.ID
	})
	return FirstBlocker(in, daemon, gates[step.Exception])
}

// CannotStart blocks the restart of a daemon whose new pod would stay Pending. The methods also use it to rank such a
// daemon behind the others.
func CannotStart(_ Input, d inventory.Daemon) reason.Reason {
	return ReasonIf(d.Unschedulable.Cause != "", reason.CannotStart, "%s", d.Unschedulable.Cause)
}

// CannotStartOnItsNode is CannotStart for a mon that Rook is going to replace. The mon must be able to start again in
// case the replacement fails. If its node is gone, however, the mon is lost anyway, and stopping it does no harm.
func CannotStartOnItsNode(in Input, mon inventory.Daemon) reason.Reason {
	if mon.Unschedulable.IsNodeGone {
		return reason.Reason{}
	}
	return CannotStart(in, mon)
}

func healthError(in Input, _ inventory.Daemon) reason.Reason {
	return ReasonIf(in.Health.Status == rook.HealthError, reason.CephUnhealthy, rook.HealthError)
}

// DeploymentSkipped blocks a step while the daemon's own Deployment has Rook's do-not-reconcile label.
func DeploymentSkipped(_ Input, d inventory.Daemon) reason.Reason {
	return ReasonIf(d.Rollout.Skipped, reason.ReconcileSkipped, "the label is on %s", d.Daemon.Name())
}

// clusterSkipped blocks a step while someone else has put Rook's do-not-reconcile label on the CephCluster.
func clusterSkipped(in Input, _ inventory.Daemon) reason.Reason {
	return ReasonIf(in.Failover.Skipped, reason.ReconcileSkipped, "the label is on the CephCluster")
}
