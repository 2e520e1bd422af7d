package method

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Probe is the result of connecting to one endpoint of a mon.
type Probe struct {
	// Advertised is the address that the daemon at the endpoint advertises. It is invalid over msgr2,
	// which doesn't reveal the address before authentication.
	Advertised netip.Addr
	Err        error
	// Failures is the number of consecutive connections that have failed.
	Failures int
}

// MinFailures is the number of consecutive failed connection tests after which the leader undoes a change of address.
const MinFailures = 3

// Probes holds the results of the leader's connections to the mons. It is nil in the plugin's commands, which assume
// that every mon answers.
type Probes map[netip.AddrPort]Probe

// Endpoint combines an address with the mon's port. A mon that speaks both protocols is contacted on its msgr1 port.
func Endpoint(mon inventory.Daemon, address netip.Addr) netip.AddrPort {
	if mon.Port == 0 {
		return netip.AddrPortFrom(address, rook.MonPortV2)
	}
	return netip.AddrPortFrom(address, mon.Port)
}

// Addresses returns every address that should lead to the mon, sorted and without duplicates.
func Addresses(mon inventory.Daemon) []netip.Addr {
	addresses := append([]netip.Addr{mon.Address, mon.Export.GlobalIP}, mon.ClusterIPs...)
	if mon.Move != nil {
		addresses = append(addresses, mon.Move.From, mon.Move.To)
	}
	slices.SortFunc(addresses, netip.Addr.Compare)
	return slices.DeleteFunc(slices.Compact(addresses), func(address netip.Addr) bool { return !address.IsValid() })
}

// Result returns whether the address leads to the mon, which is expected to advertise the address in advertised. A
// failed connection only counts against the address if the mon answers at another one. Otherwise the verdict is
// Unknown, because the mon may be down or the leader's own connections may be blocked.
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
