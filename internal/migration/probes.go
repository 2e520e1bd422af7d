package migration

import (
	"context"
	"net/netip"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
)

// probe connects to all endpoints concurrently.
func (l *loop) probe(ctx context.Context, endpoints []netip.AddrPort) method.Probes {
	results := make([]method.Probe, len(endpoints))
	var running sync.WaitGroup
	for i, to := range endpoints {
		running.Go(func() { results[i].Advertised, results[i].Err = l.connect(ctx, to, reach.Timeout) })
	}
	running.Wait()
	probes := make(method.Probes, len(endpoints))
	for i, to := range endpoints {
		probes[to] = results[i]
	}
	return probes
}

// testConnections runs the connection tests that the next step needs, and adds their results to the input. It also
// counts how many times in a row each test has failed.
func (l *loop) testConnections(ctx context.Context, in *method.Input) {
	wanted := needs(*in)
	in.Probes = l.probe(ctx, wanted.Probes)
	var err error
	if in.Routes, err = (reach.Checker{Connect: l.connect, PodIPs: l.view.Workloads.PodIPs}).Check(ctx,
		wanted.Routes); err != nil {
		// The results carry the error as well. Other steps, such as removing the marks of OSDs, must still go ahead.
		l.log.Error(err, "Failed to check the addresses of daemons", "namespace", in.Namespace)
	}
	before := l.checks[in.Namespace]
	for to, probe := range in.Probes {
		if probe.Err != nil {
			probe.Failures = before.probes[to].Failures + 1
			in.Probes[to] = probe
		}
	}
	for route, result := range in.Routes {
		if result.Verdict == reach.Fails {
			result.Failures = before.routes[route].Failures + 1
			in.Routes[route] = result
		}
	}
	l.checks[in.Namespace] = connectionResults{in.Probes, in.Routes}
}

// connectionResults holds the results of one reconcile's connection tests.
type connectionResults struct {
	probes method.Probes
	routes map[reach.Route]reach.Result
}
