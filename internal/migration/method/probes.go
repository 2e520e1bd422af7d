package method

import (
	"fmt"
	"net/netip"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Probe is the result of a connection.
type Probe struct {
	Advertised netip.Addr
	Err        error
}

// Probes are the results of the leader's connections to mons. They are nil in a command, which assumes that all answer.
type Probes map[netip.AddrPort]Probe

// Endpoint returns where to connect to a mon at an address. A mon with both protocols is asked by msgr1.
func Endpoint(mon inventory.Daemon, address netip.Addr) netip.AddrPort {
	if mon.Port == 0 {
		return netip.AddrPortFrom(address, rook.MonPortV2)
	}
	return netip.AddrPortFrom(address, mon.Port)
}

// Problem returns why an address does not lead to the mon, or "". advertised is the address that the mon has now.
func (p Probes) Problem(mon inventory.Daemon, address, advertised netip.Addr) string {
	if p == nil {
		return ""
	}
	switch probe, wasTried := p[Endpoint(mon, address)]; {
	case !wasTried:
		return "it was not tried yet"
	case probe.Err != nil:
		return probe.Err.Error()
	case probe.Advertised.IsValid() && probe.Advertised != advertised:
		return fmt.Sprintf("the daemon there advertises %s, not %s", probe.Advertised, advertised)
	}
	return ""
}
