// Package reach checks whether an address leads to an OSD, MDS or mgr. Ceph does not show that: heartbeats use pod
// IPs, so an OSD that no client reaches is up, and its PGs are clean (measured with Ceph 20.2.4).
package reach

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"sync"
	"syscall"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Timeout limits each connection.
const Timeout = 3 * time.Second

// Connect returns nil if a Ceph daemon answers at the endpoint within the timeout, and the address that it advertises.
// Over msgr2 that is invalid, because a daemon does not tell it before the authentication.
type Connect func(ctx context.Context, to netip.AddrPort, timeout time.Duration) (advertised netip.Addr, err error)

// From returns a Connect whose errors name the node on which this process runs, because a failure can concern this node
// alone. An empty node changes nothing.
func (c Connect) From(node string) Connect {
	return func(ctx context.Context, to netip.AddrPort, timeout time.Duration) (netip.Addr, error) {
		advertised, err := c(ctx, to, timeout)
		if err != nil && node != "" {
			err = fmt.Errorf("from node %s: %w", node, err)
		}
		return advertised, err
	}
}

// AllowMons returns the advice for mons that the leader can't check.
func AllowMons() string { return allow([2]uint16{rook.MonPortV2, rook.MonPortV1}, "mons") }

// Allow returns the advice for an OSD or MDS that the leader can't check.
func (r Route) Allow() string {
	if r.Daemon.Type == rook.MDS {
		return allow(r.Ports, "MDS daemons")
	}
	return allow(r.Ports, "OSDs")
}

func allow(ports [2]uint16, daemons string) string {
	return fmt.Sprintf("allow TCP from the manager's pods to ports %d and %d of the %s",
		ports[0], ports[1], daemons)
}

// Route is an address that should lead to a daemon.
type Route struct {
	Daemon  rook.Daemon
	Address netip.Addr
	// Advertised is the address in the Deployment. It is invalid for the pod IP.
	Advertised netip.Addr
	Ports      [2]uint16
}

// RouteTo returns the route from the global IP of a daemon.
func RouteTo(cluster inventory.Cluster, d inventory.Observed) Route {
	r := Route{
		Daemon: d.Daemon, Address: d.Export.GlobalIP, Advertised: d.Address,
		Ports: [2]uint16{rook.PortV2, rook.PortV1},
	}
	if lowest := cluster.LowestOSDPort; lowest != 0 && d.Daemon.Type == rook.OSD {
		r.Ports = [2]uint16{lowest, lowest + 1}
	}
	return r
}

// Verdict is the result of a check.
type Verdict int

// The verdicts.
const (
	NotChecked Verdict = iota
	// Works means that the daemon answers at the address.
	Works
	// Fails means that the daemon runs and answers at its pod IP, but not at the address.
	Fails
	// Unknown means that it answers at neither. It is down, does not listen, or a NetworkPolicy blocks the leader.
	Unknown
)

// Result is a verdict, and the error at the address.
type Result struct {
	Verdict Verdict
	Problem string
	// IsRefused is true if the verdict is Unknown because the connection was refused, as by a standby mgr.
	IsRefused bool
	// Failures is the number of checks in a row that have had the verdict Fails. Only the migration counts them.
	Failures int
}

// Checker checks routes.
type Checker struct {
	Connect Connect
	// PodIPs returns the IPs of the Ready pods of the daemons, by the names of their Deployments.
	PodIPs func(ctx context.Context, daemons []rook.Daemon) (map[string]netip.Addr, error)
}

// Check checks routes of one namespace, all at the same time. It reads no pod of a daemon that answers at the address
// that it advertises. If the pods cannot be read, it returns the error, and Unknown for the routes that need them.
func (c Checker) Check(ctx context.Context, routes []Route) (map[Route]Result, error) {
	results := each(routes, func(r Route) Result {
		if r.Advertised.IsValid() && c.ask(ctx, r.Address, r.Advertised, r.Ports[:]...) == nil {
			return Result{Verdict: Works}
		}
		return Result{}
	})
	var open []Route
	var daemons []rook.Daemon
	for _, r := range routes {
		if results[r].Verdict == NotChecked {
			open = append(open, r)
			daemons = append(daemons, r.Daemon)
		}
	}
	if len(open) == 0 {
		return results, nil
	}
	podIPs, err := c.PodIPs(ctx, daemons)
	if err != nil {
		for _, r := range open {
			results[r] = Result{Verdict: Unknown, Problem: err.Error()}
		}
		return results, err
	}
	maps.Copy(results, each(open, func(r Route) Result { return c.compare(ctx, r, podIPs[r.Daemon.Name()]) }))
	return results, nil
}

// compare returns Fails only for a port that answers at the pod IP between two failures at the address. A daemon that
// starts or stops at that moment does not look like this.
func (c Checker) compare(ctx context.Context, r Route, podIP netip.Addr) Result {
	if !podIP.IsValid() {
		return Result{Verdict: Unknown, Problem: "the daemon has no Ready pod"}
	}
	advertised := r.Advertised
	if !advertised.IsValid() {
		// An OSD without an address takes the one that its mon sees, which need not be the first IP of its pod.
		named, _ := c.Connect(ctx, netip.AddrPortFrom(podIP, r.Ports[1]), Timeout)
		advertised = cmp.Or(named, podIP)
	}
	result := Result{Verdict: Unknown}
	for _, port := range r.Ports {
		err := c.ask(ctx, r.Address, advertised, port)
		if err != nil && c.ask(ctx, podIP, advertised, port) == nil {
			if err = c.ask(ctx, r.Address, advertised, port); err != nil {
				return Result{Verdict: Fails, Problem: err.Error()}
			}
		}
		if err == nil {
			result.Verdict = Works
		} else if result.Verdict == Unknown || errors.Is(err, errOtherDaemon) {
			// Each daemon that listens does so on the first port.
			return Result{Verdict: Unknown, Problem: err.Error(), IsRefused: errors.Is(err, syscall.ECONNREFUSED)}
		}
	}
	return result
}

var errOtherDaemon = errors.New("another daemon answers")

// ask returns an error unless a daemon answers at each port, and names no other address than advertised.
func (c Checker) ask(ctx context.Context, address, advertised netip.Addr, ports ...uint16) error {
	for _, port := range ports {
		named, err := c.Connect(ctx, netip.AddrPortFrom(address, port), Timeout)
		if err != nil {
			return err
		}
		if named.IsValid() && !named.IsUnspecified() && named != advertised {
			return fmt.Errorf("%w at %s: it advertises %s, not %s", errOtherDaemon, address, named, advertised)
		}
	}
	return nil
}

func each(routes []Route, check func(Route) Result) map[Route]Result {
	found := make([]Result, len(routes))
	var running sync.WaitGroup
	for i, r := range routes {
		running.Go(func() { found[i] = check(r) })
	}
	running.Wait()
	results := make(map[Route]Result, len(routes))
	for i, r := range routes {
		results[r] = found[i]
	}
	return results
}
