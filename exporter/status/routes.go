package status

import (
	"context"
	"maps"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
)

const (
	// routesPerRound is how many daemons of a cluster are checked, in rotation, in each reachInterval. With 1,000 OSDs,
	// each one is checked about every 11 minutes. Up to the same number again are rechecked because their last check
	// didn't succeed.
	routesPerRound = 32
	// maxRouteFailures is the number of consecutive failures after which a daemon counts as unreachable.
	maxRouteFailures = 2
)

// Routes holds the connection results of the OSDs, MDS daemons and mgrs of a namespace that advertise their global IPs,
// and of the mons that don't advertise theirs yet.
type Routes map[reach.Route]RouteChecks

// RouteChecks summarizes the recent connection checks of one daemon.
type RouteChecks struct {
	// Age is the number of rounds since the last check, and Failures is the number of consecutive failed checks.
	Age, Failures int
	// Unanswered is the number of consecutive checks in which a Ready OSD or MDS didn't answer at any address.
	Unanswered int
	// Works is true if the last check succeeded.
	Works bool
	// ShouldAnswer is true for an OSD or MDS whose pod is Ready. It is false for mgrs, because a standby mgr doesn't
	// listen.
	ShouldAnswer bool
}

// checkRoutes runs one round of checks in every enabled namespace. The results only affect what the status reports.
func (r *Reach) checkRoutes(ctx context.Context) {
	namespaces, err := r.view.EnabledNamespaces(ctx)
	if err != nil {
		r.log.Error(err, "Failed to find the daemons to connect to")
		return
	}
	all := map[string]Routes{}
	for _, namespace := range namespaces {
		if all[namespace], err = r.checkRound(ctx, namespace); err != nil && ctx.Err() == nil {
			r.log.Error(err, "Failed to check the addresses of daemons", "namespace", namespace)
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for namespace, routes := range all {
		if !maps.Equal(routes.withoutAges(), r.routes[namespace].withoutAges()) {
			r.store.Notify(namespace)
		}
	}
	r.routes = all
}

// checkRound checks the daemons of a namespace that are due, and returns the updated results for all of them. The
// results are valid even if it also returns an error.
func (r *Reach) checkRound(ctx context.Context, namespace string) (Routes, error) {
	before := r.Routes(namespace)
	snapshot, err := r.view.Snapshot(ctx, namespace)
	if err != nil {
		return before, err
	}
	routes := before.nextRound(snapshot)
	results, err := reach.Checker{Connect: r.connect, PodIPs: r.view.Workloads.PodIPs}.Check(ctx, routes.due())
	routes.add(results)
	return routes, err
}

// nextRound returns the results to start a new round with. They cover the daemons in the snapshot, and are one round
// older.
func (r Routes) nextRound(snapshot inventory.Snapshot) Routes {
	routes := Routes{}
	for _, d := range snapshot.Daemons {
		if d.Daemon.Type != rook.Mon && d.AtGlobalIP() {
			route := reach.RouteTo(snapshot.ClusterOrSettings(), d.Observed)
			checks := r[route]
			checks.Age++
			checks.ShouldAnswer = d.Daemon.Type != rook.Mgr && d.Rollout.Available
			if !checks.ShouldAnswer {
				checks.Unanswered = 0
			}
			routes[route] = checks
		}
		if d.Daemon.Type == rook.Mon && d.Export.Ready() && d.LacksGlobalIP() && d.Port != 0 {
			route := reach.RouteTo(snapshot.ClusterOrSettings(), d.Observed)
			route.Ports = [2]uint16{d.Port, d.Port}
			checks := r[route]
			checks.Age++
			routes[route] = checks
		}
	}
	return routes
}

// ofNewMonAddresses returns whether the global IP that a mon will get is unreachable, and whether all of them work.
func (r Routes) ofNewMonAddresses() (fails, works bool) {
	var mons, working int
	for route, checks := range r {
		if route.Daemon.Type == rook.Mon {
			mons++
			fails = fails || checks.Failures >= maxRouteFailures
			if checks.Works {
				working++
			}
		}
	}
	return fails, mons > 0 && working == mons
}

// due returns the routes to check in this round: those that have waited longest, and those whose last check failed or
// went unanswered.
func (r Routes) due() (due []reach.Route) {
	oldestFirst := slices.SortedFunc(maps.Keys(r), func(a, b reach.Route) int { return r[b].Age - r[a].Age })
	for i, route := range oldestFirst {
		isDoubtful := r[route].Failures > 0 || r[route].Unanswered > 0
		isRechecked := isDoubtful && len(due) < 2*routesPerRound
		if i < routesPerRound || isRechecked {
			due = append(due, route)
		}
	}
	return due
}

func (r Routes) add(results map[reach.Route]reach.Result) {
	for route, result := range results {
		before := r[route]
		checks := RouteChecks{ShouldAnswer: before.ShouldAnswer}
		isStandby := result.IsRefused && route.Daemon.Type == rook.Mgr
		switch {
		case result.Verdict == reach.NotChecked:
			continue
		case result.Verdict == reach.Works, isStandby:
			checks.Works = true
		case result.Verdict == reach.Fails:
			checks.Failures = min(before.Failures+1, maxRouteFailures)
		case before.Failures == maxRouteFailures:
			checks.Failures = before.Failures
		}
		if result.Verdict == reach.Unknown && before.ShouldAnswer {
			checks.Unanswered = min(before.Unanswered+1, maxFailures)
		}
		r[route] = checks
	}
}

func (r Routes) withoutAges() Routes {
	routes := make(Routes, len(r))
	for route, checks := range r {
		checks.Age = 0
		routes[route] = checks
	}
	return routes
}

// unreachable returns the unreachable daemons in the format of status.unhealthy, each with reason.DaemonUnreachable. A
// daemon that the stored status reports as unreachable remains so until it answers.
func (r Routes) unreachable(stored map[string]reason.Code) map[string]reason.Code {
	if r == nil {
		return nil
	}
	states := map[string]reason.Code{}
	for key, code := range stored {
		if code == reason.DaemonUnreachable {
			states[key] = code
		}
	}
	for route, checks := range r {
		switch key := store.Key(route.Daemon.Name()); {
		case route.Daemon.Type == rook.Mon:
		case checks.Failures >= maxRouteFailures:
			states[key] = reason.DaemonUnreachable
		case checks.Works:
			delete(states, key)
		}
	}
	return states
}

// Routes returns the results for the OSDs, MDS daemons and mgrs of a namespace. It only returns nil if r is nil.
func (r *Reach) Routes(namespace string) Routes {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if found := r.routes[namespace]; found != nil {
		return found
	}
	return Routes{}
}
