package method

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Probe is the result of a connection.
type Probe struct {
	Advertised netip.Addr
	Err        error
	// Failures is the number of connections in a row that have failed.
	Failures int
}

// MinFailures is the number of failed checks in a row after which the leader undoes a change of address.
const MinFailures = 3

// Probes are the results of the leader's connections to mons. They are nil in a command, which assumes that all answer.
type Probes map[netip.AddrPort]Probe

// Endpoint returns where to connect to a mon at an address. A mon with both protocols is asked by msgr1.
func Endpoint(mon inventory.Daemon, address netip.Addr) netip.AddrPort {
	if mon.Port == 0 {
		return netip.AddrPortFrom(address, rook.MonPortV2)
	}
	return netip.AddrPortFrom(address, mon.Port)
}

// Addresses returns each address that should lead to a mon.
func Addresses(mon inventory.Daemon) []netip.Addr {
	addresses := append([]netip.Addr{mon.Address, mon.Export.GlobalIP}, mon.ClusterIPs...)
	if mon.Move != nil {
		addresses = append(addresses, mon.Move.From, mon.Move.To)
	}
	slices.SortFunc(addresses, netip.Addr.Compare)
	return slices.DeleteFunc(slices.Compact(addresses), func(address netip.Addr) bool { return !address.IsValid() })
}

// Result returns whether an address leads to the mon. advertised is the address that the mon has now. A failed
// connection only counts against the address if the mon answers at another one.
func (p Probes) Result(mon inventory.Daemon, address, advertised netip.Addr) reach.Result {
	if p == nil {
		return reach.Result{Verdict: reach.Works}
	}
	answers := func(other netip.Addr) bool {
		probe, wasTried := p[Endpoint(mon, other)]
		return wasTried && probe.Err == nil
	}
	switch probe, wasTried := p[Endpoint(mon, address)]; {
	case !wasTried:
		return reach.Result{Verdict: reach.Unknown, Problem: "no connection has been attempted yet"}
	case probe.Err != nil && !slices.ContainsFunc(Addresses(mon), answers):
		return reach.Result{Verdict: reach.Unknown, Problem: probe.Err.Error()}
	case probe.Err != nil:
		return reach.Result{Verdict: reach.Fails, Problem: probe.Err.Error(), Failures: probe.Failures}
	case probe.Advertised.IsValid() && probe.Advertised != advertised:
		problem := fmt.Sprintf("the daemon there advertises %s, not %s", probe.Advertised, advertised)
		return reach.Result{Verdict: reach.Fails, Problem: problem, Failures: MinFailures}
	}
	return reach.Result{Verdict: reach.Works}
}
