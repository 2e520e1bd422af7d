// Package reach lets the leader check whether a global IP really leads to its daemon, by comparing a connection to that
// address with one to the pod IP. It doesn't implement Ceph's protocol, which is in package probe, and it leaves
// scheduling and reporting the checks to its callers.
//
// Ceph's own health doesn't reveal a broken global IP. Heartbeats use pod IPs, so an OSD that no client can reach is
// still up, and its PGs are clean (measured with Ceph 20.2.4).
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

// Connect dials a Ceph daemon and returns the address that it advertises, or an error if no daemon answers within the
// timeout. On a msgr2 port the address is the zero value, because msgr2 only reveals it after authentication.
type Connect func(ctx context.Context, to netip.AddrPort, timeout time.Duration) (advertised netip.Addr, err error)

// From returns a Connect whose errors name the node that this process runs on, because a failure may only affect that
// node. If node is empty, the errors are left unchanged.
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
	// Advertised is the address in the daemon's Deployment, or the zero value if the daemon uses its pod IP.
	Advertised netip.Addr
	Ports      [2]uint16
}

// RouteTo returns the route that leads from a daemon's global IP to the daemon.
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
	// Unknown means that the daemon doesn't answer at either address. It may be down or not listening, or a
	// NetworkPolicy may be blocking the leader.
	Unknown
)

// Result is the outcome of checking one route. Problem describes why the verdict isn't Works.
type Result struct {
	Verdict Verdict
	Problem string
	// IsRefused is true if the verdict is Unknown because the connection was refused, which is normal for a standby
	// mgr.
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

// Check checks routes in one namespace concurrently. It only looks up the pods of daemons that don't answer correctly
// on the first try, or that don't advertise an address yet. If that lookup fails, it returns the error, and the verdict
// for those routes is Unknown.
func (c Checker) Check(ctx context.Context, routes []Route) (map[Route]Result, error) {
	results := each(routes, func(r Route) Result {
		if r.Advertised.IsValid() && c.verify(ctx, r.Address, r.Advertised, r.Ports[:]...) == nil {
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

// compare tests each port at the route's address and, if that fails, at the pod IP. The verdict is only Fails if the
// address fails, the pod IP answers, and the address then fails again. A daemon that happens to be starting or stopping
// can't produce that sequence.
func (c Checker) compare(ctx context.Context, r Route, podIP netip.Addr) Result {
	if !podIP.IsValid() {
		return Result{Verdict: Unknown, Problem: "the daemon has no Ready pod"}
	}
	advertised := r.Advertised
	if !advertised.IsValid() {
		// An OSD without a configured address advertises the one that its mon sees. That isn't necessarily the pod's
		// first IP, so ask the daemon.
		named, _ := c.Connect(ctx, netip.AddrPortFrom(podIP, r.Ports[1]), Timeout)
		advertised = cmp.Or(named, podIP)
	}
	result := Result{Verdict: Unknown}
	for _, port := range r.Ports {
		err := c.verify(ctx, r.Address, advertised, port)
		if err != nil && c.verify(ctx, podIP, advertised, port) == nil {
			if err = c.verify(ctx, r.Address, advertised, port); err != nil {
				return Result{Verdict: Fails, Problem: err.Error()}
			}
		}
		if err == nil {
			result.Verdict = Works
		} else if result.Verdict == Unknown || errors.Is(err, errOtherDaemon) {
			// Every daemon that listens at all uses the first port, so a failure on the second port alone is ignored,
			// unless a different daemon answered there.
			return Result{Verdict: Unknown, Problem: err.Error(), IsRefused: errors.Is(err, syscall.ECONNREFUSED)}
		}
	}
	return result
}

var errOtherDaemon = errors.New("another daemon answers")

// verify connects to each port. It returns an error if a port doesn't answer, or if the daemon there names a different
// address from advertised. A daemon without msgr1 names none, so that only the objects show whose address it is.
func (c Checker) verify(ctx context.Context, address, advertised netip.Addr, ports ...uint16) error {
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
