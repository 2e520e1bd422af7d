package monlist

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

const (
	// reloadInterval is the minimum time between two reloads. A full reconcile of Rook takes about as long.
	reloadInterval = 2 * time.Minute
	// failoverRetry is the time between two checks whether a failover has ended.
	failoverRetry = 15 * time.Second
	// operatorTimeout is how long an operator without the usual Deployment counts as running after a write.
	operatorTimeout = 10 * time.Minute
)

// ReloadInput is the input of DecideReload.
type ReloadInput struct {
	Cluster    inventory.Cluster
	RookMemory RookMemory
	// Lost is true if a mon has its global IP and the addresses in Rook's memory are not known.
	Lost bool
	// Failover is the result of FailoverUnderWay.
	Failover bool
	Operator rook.Operator
}

// DecideReload returns whether Rook has to read its mon endpoints again, and when to check again (zero means never). A
// reload is needed while Rook has outdated addresses in its memory. During a failover, a reload would make Rook forget
// the new mon and scale up the old one. An operator that is not running reads everything when it starts.
func DecideReload(in ReloadInput, now time.Time) (reload bool, requeueAfter time.Duration) {
	switch {
	case !in.RookMemory.Stale() && !in.Lost, !in.Cluster.IsReady(), in.Cluster.Paused():
		return false, 0
	case in.Lost && !in.Operator.Running:
		// The first reconcile of the operator shows its memory.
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

// isOperatorRunning checks the Deployment of the operator. An operator without the usual Deployment counts as running
// while it writes.
func (in ReloadInput) isOperatorRunning(now time.Time) bool {
	if in.Operator.Known {
		return in.Operator.Running
	}
	return now.Sub(inventory.IgnoreFuture(in.RookMemory.Written, now)) < operatorTimeout
}

// IsTokenCorrect returns whether Rook has written the peer token since its memory is correct. Rook writes it in each
// full reconcile, after it has read the mon endpoints and before the phase becomes Ready. The caller has to read the
// cluster after the memory.
func IsTokenCorrect(cluster inventory.Cluster, memory RookMemory) bool {
	return !memory.Stale() && cluster.IsReady() && !cluster.Deleting
}

// PeerTokenName returns the name of the Secret with the bootstrap peer token, which contains the addresses of the mons.
func PeerTokenName(cluster string) string { return "cluster-peer-token-" + cluster }
