package method

import (
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// MaxRoutes limits the daemons that are checked for one step, and so the OSDs that are marked together.
const MaxRoutes = 256

// ChecksAddress returns whether the leader connects to an OSD, MDS or mgr before and after its restart.
func (in Input) ChecksAddress(d inventory.Daemon) bool {
	return !in.Settings.NoProbes && !in.LeavesGlobalIP(d)
}

// RoutesTo returns the routes that have to be checked for the daemons that run.
func (in Input) RoutesTo(daemons []inventory.Daemon) (routes []reach.Route) {
	for _, d := range daemons {
		if d.Rollout.Available && d.Export.GlobalIP.IsValid() && in.ChecksAddress(d) && len(routes) < MaxRoutes {
			routes = append(routes, reach.RouteTo(*in.Cluster, d.Observed))
		}
	}
	return routes
}

// Route returns whether the global IP of a daemon leads to it. One that needs no check counts as working.
func (in Input) Route(d inventory.Daemon) reach.Result {
	switch {
	case !d.Rollout.Available:
		return reach.Result{}
	case in.Routes == nil, !in.ChecksAddress(d):
		return reach.Result{Verdict: reach.Works}
	}
	return in.Routes[reach.RouteTo(*in.Cluster, d.Observed)]
}

// RouteProblem reports a global IP that does not lead to its daemon. Only a mgr doesn't wait if that is unknown,
// because a standby doesn't listen.
func RouteProblem(in Input, d inventory.Daemon) reason.Reason {
	switch result := in.Route(d); {
	case result.Verdict == reach.Fails && d.AtGlobalIP():
		return reason.Reason{Code: reason.DaemonUnreachable, Detail: result.Problem}
	case result.Verdict == reach.Fails:
		return reason.Reason{Code: reason.NewAddressUnreachable, Detail: result.Problem}
	case result.Verdict == reach.Unknown && d.Daemon.Type != rook.Mgr:
		allow := reach.RouteTo(*in.Cluster, d.Observed).Allow()
		return *reason.Errorf(reason.AddressUnchecked, "%s; %s", result.Problem, allow)
	}
	return reason.Reason{}
}
