package method

import (
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// MaxRoutes limits the number of daemons whose global IPs are tested for one step, and therefore also the number of
// OSDs that are marked together.
const MaxRoutes = 256

// ChecksAddress reports whether the leader tests the global IP of an OSD, MDS or mgr before and after its restart.
func (in Input) ChecksAddress(d inventory.Daemon) bool {
	return !in.Settings.NoProbes && !in.LeavesGlobalIP(d)
}

// RoutesTo returns the routes to test for the given daemons, at most MaxRoutes. It skips daemons that aren't available,
// don't have a global IP or don't need a test.
func (in Input) RoutesTo(daemons []inventory.Daemon) (routes []reach.Route) {
	for _, d := range daemons {
		if d.Rollout.Available && d.Export.GlobalIP.IsValid() && in.ChecksAddress(d) && len(routes) < MaxRoutes {
			routes = append(routes, reach.RouteTo(*in.Cluster, d.Observed))
		}
	}
	return routes
}

// Route returns whether the daemon's global IP leads to the daemon. The verdict is NotChecked if the daemon isn't
// available, and Works if it doesn't need a test.
func (in Input) Route(d inventory.Daemon) reach.Result {
	switch {
	case !d.Rollout.Available:
		return reach.Result{}
	case in.Routes == nil, !in.ChecksAddress(d):
		return reach.Result{Verdict: reach.Works}
	}
	return in.Routes[reach.RouteTo(*in.Cluster, d.Observed)]
}

// RouteProblem blocks a step if the daemon's global IP doesn't lead to it, or if the test was inconclusive. A mgr is
// exempt from the second case, because a standby mgr doesn't listen.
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
