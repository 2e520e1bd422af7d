package health

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
)

const (
	// daemonLimit is how long a daemon may wait for its address or its Deployment before it counts as unhealthy.
	daemonLimit = 15 * time.Minute
	// createLimit is how long Rook may take from listing a new mon to creating its Deployment.
	createLimit = time.Minute
	// failoverSlack is how much longer than Rook's own timeout a mon failover may take before it counts as unhealthy. A
	// migration gives up on the failover before that.
	failoverSlack = 20 * time.Minute
	// maxTimed is the maximum number of daemons for which the status records when their state began, because etcd
	// limits the size of an object.
	maxTimed = 500
)

func (e *evaluation) daemons() []Daemon {
	daemons := make([]Daemon, len(e.Daemons))
	for i, d := range e.Daemons {
		daemons[i] = Daemon{Observed: d, Target: e.TargetOf(d), Finding: withoutNeedlessRemedy(e.daemon(d))}
	}
	return daemons
}

func (e *evaluation) daemon(d inventory.Daemon) Finding {
	f := e.addressFinding(d)
	if f.Class != reason.Unhealthy && e.isNotCreated(d) {
		f = ofDaemon(d, reason.Reason{Code: reason.MonNotCreated})
	}
	limit := daemonLimit
	switch {
	case f.Code == reason.HostNetwork && e.TargetOf(d).Kind == inventory.Unmanaged:
		f.Class = reason.Healthy
		return f
	case f.Code == reason.KeepsClusterIP && d.Floating:
		f.Class = reason.Unhealthy
		f.Remedy = reason.HasFloatingMon.Remedy(e.Namespace, d.Daemon.Name())
		return f
	case f.Code == reason.KeepsClusterIP && e.IsLeftBehind(d):
		f.Remedy = reason.MonLeftBehind.Remedy(e.Namespace, d.Daemon.Name())
	case f.Code == reason.MoveUnconfirmed && e.step().Reason == reason.MonMoving:
		// Finishing a move takes several writes, so this state is normal in between.
		f.Class = reason.InProgress
	case f.Code == reason.MonReplacing:
		limit = e.Failover.Timeout + failoverSlack
	case f.Class == reason.Healthy, f.Class == reason.Unhealthy:
		return f
	case e.waitsForMigration(d):
		// No time limit applies here. A stuck migration is reported once for the cluster, not for every waiting daemon.
		return f
	case hasLostAddress(d, f.Code):
		f.Class = reason.Unhealthy
		return f
	}
	if len(e.since) >= maxTimed {
		return f
	}
	return e.limit(f, store.Key(d.Daemon.Name()), limit)
}

// isNotCreated reports whether Rook's request to create a new mon has probably failed. Rook only logs that, and then
// waits for the mon to join the quorum (rook v1.20 pkg/operator/ceph/cluster/mon/mon.go).
func (e *evaluation) isNotCreated(d inventory.Daemon) bool {
	return e.LacksDeployment(d) && e.Now.Sub(e.start("listed-"+store.Key(d.Daemon.Name()))) >= createLimit
}

// addressFinding combines the state of a daemon with what the serving objects and the connection tests show.
func (e *evaluation) addressFinding(d inventory.Daemon) Finding {
	if d.Rollout.PodRejected && d.Rollout.Down && !d.Stopped {
		// A pod that can't be created matters more than any problem with the daemon's address.
		return ofDaemon(d, reason.Reason{Code: reason.PodRejected})
	}
	state := e.StateOf(d)
	isAtGlobalIP := state.Code == reason.OK || state.Code == reason.DaemonRestarts
	if isAtGlobalIP && e.Reported.Unhealthy[store.Key(d.Daemon.Name())] == reason.DaemonUnreachable {
		return e.unreachableDaemon(d)
	}
	unserved, isUnserved := e.Unserved[d.Daemon.Name()]
	isBroken := isUnserved && unserved.Code != reason.SourceUnreadable
	mons := e.Reported.UnreachableMons
	isUnreachableMon := mons != nil && d.Daemon.Type == rook.Mon && slices.Contains(mons.Mons, d.Daemon.ID)
	switch {
	case isBroken && state.Code == reason.ServedByFallback:
		f := ofDaemon(d, unserved)
		f.Class = reason.Unhealthy
		f.Message += ", so it depends on a fallback Service, which may not work for peers"
		return f
	case state.Code != reason.OK:
	case isUnreachableMon && !isBroken:
		f := ofDaemon(d, reason.Reason{Code: codeOf(mons)})
		f.Message = "doesn't answer at its global IP"
		return f
	case isUnserved:
		return ofDaemon(d, unserved)
	case d.Export.Refused != "":
		// The address is only unconfirmed, so it comes last: the serving objects would say more about the cause.
		return ofDaemon(d, reason.Reason{Code: d.Export.Refused, Detail: d.Export.RefusedDetail})
	}
	return ofDaemon(d, state)
}

// unreachableDaemon returns the finding for a daemon that doesn't answer the leader. It keeps its code even if an
// object shows the cause, because a rollback depends on that code.
func (e *evaluation) unreachableDaemon(d inventory.Daemon) Finding {
	state := reason.Reason{Code: reason.DaemonUnreachable, Detail: d.Address.String()}
	if node := e.Reported.UnreachableFrom; node != "" {
		state.Detail += ", from node " + node
	}
	f := ofDaemon(d, state)
	if cause := e.Unserved[d.Daemon.Name()]; cause.Code.Class() == reason.Unhealthy {
		f.Message += ". " + cause.Detail
		f.Remedy = ofDaemon(d, cause).Remedy
	}
	return f
}

func ofDaemon(d inventory.Daemon, state reason.Reason) Finding {
	return Finding{
		Code: state.Code, Class: state.Code.Class(), Message: state.String(),
		Remedy: state.Remedy(d.Daemon.Namespace, d.Daemon.Name()),
	}
}

// refusals are the states in which the provider has answered, but without an address.
var refusals = []reason.Code{
	reason.ExportNotValid, reason.NoAnswer, reason.GlobalIPNotAllocated, reason.LoadBalancerPending,
	reason.ExportPostponed,
}

// hasLostAddress returns whether a running daemon advertises an address that its provider no longer serves. The same
// states are normal for a new daemon.
func hasLostAddress(d inventory.Daemon, state reason.Code) bool {
	if !d.Deployed || !d.Address.IsValid() {
		return false
	}
	return slices.Contains(refusals, state) || d.FallbackCause() != ""
}

// skippedDaemons returns the findings for the daemons of a skipped cluster. Daemons that aren't healthy inherit the
// class of the cluster's finding, and the remedy only appears in that finding.
func (e *evaluation) skippedDaemons(cluster Finding) []Daemon {
	daemons := make([]Daemon, len(e.Daemons))
	for i, d := range e.Daemons {
		state := e.StateOf(d)
		switch {
		case state.Code != reason.ExportMissing && state.Code != reason.ExportOfRook:
		case e.Cluster != nil && e.Cluster.HostNetwork != "" && !d.Deployed:
			state = reason.Reason{Code: reason.HostNetwork}
		default:
			// The export isn't just late. It won't be created or adopted while the cluster is skipped, so report that
			// reason instead.
			state = reason.Reason{Code: cluster.Code}
		}
		f := Finding{Code: state.Code, Class: cluster.Class, Message: state.String()}
		if state.Code.Class() == reason.Healthy {
			f.Class = reason.Healthy
		}
		daemons[i] = Daemon{Observed: d, Target: e.TargetOf(d), Finding: f}
	}
	return daemons
}
