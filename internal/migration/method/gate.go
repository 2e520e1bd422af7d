package method

import (
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Exception is why a restart doesn't wait for all that an ordinary one does.
type Exception int

// The exceptions.
const (
	NoException Exception = iota
	// Replacement stops a mon so that Rook creates another one, which also works if its node is gone.
	Replacement
	// MonRepair moves a mon that has lost its address. The data can be unhealthy for the same reason.
	MonRepair
	// OSDRepair restarts an OSD that has lost its address.
	OSDRepair
	// CutOff takes an OSD away from a global IP that doesn't work. Rook's reconcile can hang for the same reason.
	CutOff
	// MoveUnderWay continues a move. A half-finished one is worse than its restart, and it checks the quorum itself.
	MoveUnderWay
	// NotServing restarts an MDS or mgr that is down or cannot be reached. The cluster can be unhealthy without it.
	NotServing
	// TakeBack gives an OSD its pod IP again, because its new address doesn't work. Ceph reports slow requests
	// meanwhile.
	RevertOSD
)

// gates has what a restart waits for. None is exempt from the label with which an admin protects a Deployment, or from
// the check of the nodes.
var gates = map[Exception][]Precondition{
	NoException:  slices.Concat(Transient(deploymentSkipped, CannotStart, InvalidSetting, ReconcileSkipped), ClusterHealthy),
	Replacement:  slices.Concat(Transient(deploymentSkipped, CannotStartOnItsNode, InvalidSetting, ReconcileSkipped), ClusterHealthy),
	MonRepair:    Transient(deploymentSkipped, CannotStart, InvalidSetting, ReconcileSkipped, ClusterNotReady, StatusOld),
	OSDRepair:    Transient(deploymentSkipped, CannotStart, InvalidSetting, clusterSkipped, ClusterNotReady, StatusOld, RedundancyAtRisk),
	CutOff:       Transient(deploymentSkipped, CannotStart, InvalidSetting, clusterSkipped, StatusOld, RedundancyAtRisk),
	MoveUnderWay: Transient(deploymentSkipped, CannotStart),
	NotServing:   Transient(deploymentSkipped, CannotStart, clusterSkipped),
	RevertOSD:    Transient(deploymentSkipped, CannotStart, BlockedBySettings, clusterSkipped, StatusOld, healthError, RedundancyAtRisk),
}

// Gate returns why a step must not stop or restart its daemon now. Each step passes it, whatever its method checks.
func Gate(in Input, step Step) (reason.Reason, bool) {
	if !step.Restarts() {
		return reason.Reason{}, false
	}
	daemon, _ := inventory.Find(slices.Concat(in.Daemons, in.AtPodIPs), func(d inventory.Daemon) bool {
		return d.Daemon.Type == step.Daemon.Type && d.Daemon.ID == step.Daemon.ID
	})
	return FirstBlocker(in, daemon, gates[step.Exception])
}

// CannotStart reports a daemon whose new pod would stay Pending. The methods also use it to leave such a daemon until
// last.
func CannotStart(_ Input, d inventory.Daemon) reason.Reason {
	return ReasonIf(d.Unschedulable.Cause != "", reason.CannotStart, "%s", d.Unschedulable.Cause)
}

// CannotStartOnItsNode is CannotStart for a mon that Rook is going to replace. The mon has to start again if that
// fails, unless its node is gone and it is lost either way.
func CannotStartOnItsNode(in Input, mon inventory.Daemon) reason.Reason {
	if mon.Unschedulable.IsNodeGone {
		return reason.Reason{}
	}
	return CannotStart(in, mon)
}

func healthError(in Input, _ inventory.Daemon) reason.Reason {
	return ReasonIf(in.Health.Status == rook.HealthError, reason.CephUnhealthy, rook.HealthError)
}

func deploymentSkipped(_ Input, d inventory.Daemon) reason.Reason {
	return ReasonIf(d.Rollout.Skipped, reason.ReconcileSkipped, "the label is on %s", d.Daemon.Name())
}

func clusterSkipped(in Input, _ inventory.Daemon) reason.Reason {
	return ReasonIf(in.Failover.Skipped, reason.ReconcileSkipped, "the label is on the CephCluster")
}
