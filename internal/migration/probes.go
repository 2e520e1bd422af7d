package migration

import (
	"context"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// probeTimeout limits each connection to a mon.
const probeTimeout = 3 * time.Second

// Connect returns nil if a Ceph daemon answers at the address within the timeout, and the address that it advertises.
// Over msgr2 that is invalid, because a daemon does not tell it before the authentication.
type Connect func(ctx context.Context, mon netip.AddrPort, timeout time.Duration) (advertised netip.Addr, err error)

// Probe is the result of a connection.
type Probe struct {
	Advertised netip.Addr
	Err        error
}

// Probes are the results of the leader's connections to mons. They are nil in a command, which assumes that all answer.
type Probes map[netip.AddrPort]Probe

// endpoint returns where to connect to a mon at an address. A mon with both protocols is asked by msgr1.
func endpoint(mon inventory.Daemon, address netip.Addr) netip.AddrPort {
	if mon.Port == 0 {
		return netip.AddrPortFrom(address, rook.MonPortV2)
	}
	return netip.AddrPortFrom(address, mon.Port)
}

// problem returns why an address does not lead to the mon, or "". advertised is the address that the mon has now.
func (p Probes) problem(mon inventory.Daemon, address, advertised netip.Addr) string {
	if p == nil {
		return ""
	}
	switch probe, wasTried := p[endpoint(mon, address)]; {
	case !wasTried:
		return "it was not tried yet"
	case probe.Err != nil:
		return probe.Err.Error()
	case probe.Advertised.IsValid() && probe.Advertised != advertised:
		return fmt.Sprintf("the daemon there advertises %s, not %s", probe.Advertised, advertised)
	}
	return ""
}

// toProbe returns the endpoints on which the next step can depend.
func (f Input) toProbe() []netip.AddrPort {
	if f.SkipReason().Code != "" || f.Settings.NoProbes {
		return nil
	}
	isNeeded := f.Move != nil
	var endpoints []netip.AddrPort
	for _, mon := range f.mons() {
		addresses := []netip.Addr{mon.Address}
		switch {
		case mon.Move != nil:
			addresses = []netip.Addr{mon.Move.From, mon.Move.To}
		case f.movesMons() && f.remains(mon):
			isNeeded = isNeeded || f.disabledReason().Code == "" && noMove(f, mon).Code == ""
			addresses = append(addresses, f.target(mon))
		}
		for _, address := range addresses {
			if address.IsValid() {
				endpoints = append(endpoints, endpoint(mon, address))
			}
		}
	}
	if !isNeeded {
		return nil
	}
	return endpoints
}

// probe connects to the endpoints at the same time.
func (l *loop) probe(ctx context.Context, endpoints []netip.AddrPort) Probes {
	results := make([]Probe, len(endpoints))
	var running sync.WaitGroup
	for i, to := range endpoints {
		running.Go(func() { results[i].Advertised, results[i].Err = l.connect(ctx, to, probeTimeout) })
	}
	running.Wait()
	probes := make(Probes, len(endpoints))
	for i, to := range endpoints {
		probes[to] = results[i]
	}
	return probes
}
