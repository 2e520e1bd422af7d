package monlist

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

const (
	// reloadInterval is the minimum time between two reloads, which is about how long Rook takes for a full reconcile.
	reloadInterval = 2 * time.Minute
	// failoverRetry is how often we check whether a failover has ended.
	failoverRetry = 15 * time.Second
	// operatorTimeout is how long after its last write an operator counts as running, if we can't find its Deployment.
	operatorTimeout = 10 * time.Minute
)

// ReloadInput is the input of DecideReload.
type ReloadInput struct {
	Cluster    inventory.Cluster
	RookMemory RookMemory
	// Lost is true if a mon has its global IP, but we have no record of the addresses in Rook's memory.
	Lost bool
	// Failover is the result of FailoverUnderWay.
	Failover bool
	Operator rook.Operator
}

// DecideReload returns whether to make Rook reload the mon list now, and when to decide again. A requeueAfter of zero
// means that no timer is needed.
//
// A reload is needed as long as Rook has outdated addresses in memory. It has to wait during a failover, because it
// would make Rook forget the new mon and scale the old one back up. An operator that isn't running doesn't need one,
// because it reads everything when it starts.
func DecideReload(in ReloadInput, now time.Time) (reload bool, requeueAfter time.Duration) {
	needsReload := in.RookMemory.Stale() || in.Lost
	switch {
	case !needsReload, !in.Cluster.IsReady(), in.Cluster.Paused():
		return false, 0
	case in.Lost && !in.Operator.Running:
		// Once the operator runs, its first reconcile will show what it has in memory.
		return false, 0
	case !in.isOperatorRunning(now):
		return false, reloadInterval
	case in.Failover:
		return false, failoverRetry
	}
	if left := reloadInterval - now.Sub(inventory.IgnoreFuture(in.RookMemory.ReloadRequested, now)); left > 0 {
		return false, max(left, time.Second)
	}
	return true, reloadInterval
}

// isOperatorRunning reports whether Rook's operator is running, according to its Deployment. If we can't find that
// Deployment, a recent write of the mon list counts instead.
func (in ReloadInput) isOperatorRunning(now time.Time) bool {
	if in.Operator.Known {
		return in.Operator.Running
	}
	return now.Sub(inventory.IgnoreFuture(in.RookMemory.Written, now)) < operatorTimeout
}

// IsTokenCorrect reports whether Rook has rewritten the peer token since the addresses in its memory became correct.
// Rook writes the token in every full reconcile, after it has read the mon list and before it sets the phase to Ready.
// For the result to hold, the caller must read the cluster after the memory.
func IsTokenCorrect(cluster inventory.Cluster, memory RookMemory) bool {
	return !memory.Stale() && cluster.IsReady() && !cluster.Deleting
}

// PeerTokenName returns the name of the Secret with the bootstrap peer token, which contains the addresses of the mons.
func PeerTokenName(cluster string) string { return "cluster-peer-token-" + cluster }
