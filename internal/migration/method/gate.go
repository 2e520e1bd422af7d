package method

import (
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
)

// Exception is why a restart does not wait for a healthy cluster.
type Exception int

// The exceptions.
const (
	NoException Exception = iota
	// MonRepair moves a mon that has lost its address. The data can be unhealthy for the same reason.
	MonRepair
	// MoveUnderWay continues a move. A half-finished one is worse than its restart, and it checks the quorum itself.
	MoveUnderWay
	// NotServing restarts an MDS or mgr that is down or cannot be reached. The cluster can be unhealthy without it.
	NotServing
	// TakeBack gives OSDs their pod IPs again, because no client reaches them. Ceph reports slow requests meanwhile.
	TakeBack
)

// gates has what a restart waits for. None is exempt from the label with which an admin protects a Deployment.
var gates = map[Exception][]Precondition{
	NoException:  slices.Concat(Passing(protected, Mistake, Skipped), Calm),
	MonRepair:    Passing(protected, Mistake, Skipped, NotReady, StatusOld),
	MoveUnderWay: Passing(protected),
	NotServing:   Passing(protected, clusterSkipped),
	TakeBack:     Passing(protected, clusterSkipped, StatusOld, otherDomainDown),
}

// Gate returns why a step must not stop or restart its daemon now. Each step passes it, whatever its method checks.
func Gate(in Input, step Step) (reason.Reason, bool) {
	if !step.Restarts() {
		return reason.Reason{}, false
	}
	daemon, _ := inventory.Find(slices.Concat(in.Daemons, in.AtPodIPs), func(d inventory.Daemon) bool {
		return d.Daemon.Type == step.Daemon.Type && d.Daemon.ID == step.Daemon.ID
	})
	return First(in, daemon, gates[step.Exception])
}

func protected(_ Input, d inventory.Daemon) reason.Reason {
	return When(d.Rollout.Skipped, reason.ReconcileSkipped, "on %s", d.Daemon.Name())
}

func clusterSkipped(in Input, _ inventory.Daemon) reason.Reason {
	return When(in.Failover.Skipped, reason.ReconcileSkipped, "on the CephCluster")
}
