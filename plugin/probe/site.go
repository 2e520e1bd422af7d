package probe

import (
	"fmt"
	"net/netip"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
)

// Site is a namespace with a CephCluster, in one of the two clusters.
type Site struct {
	// Name is that of the context, and Flags select it in printed commands.
	Name       string
	Flags      advice.Connection
	Connection cluster.Connection
	Snapshot   inventory.Snapshot
	// Ranges are those of its global IPs, or empty if they are unknown.
	Ranges []netip.Prefix
}

func (s Site) addresses() peering.SiteAddresses {
	return peering.SiteAddresses{Site: peering.Site{Name: s.Name}, Ranges: s.Ranges, Daemons: s.Snapshot.Daemons}
}

// daemons are those that the clients of a site have to reach.
type daemons struct {
	// addresses has an argument of the probe for each daemon that can be tested.
	addresses []string
	// unmigrated has the names of those that aren't meant to advertise their global IPs yet.
	unmigrated map[string]bool
	// advertised has the address in the Deployment of each, by its name.
	advertised map[string]netip.Addr
	// replaced has the names of the mons in a failover, which can't be tested.
	replaced []string
}

func daemonsOf(s inventory.Snapshot) daemons {
	all := daemons{unmigrated: map[string]bool{}, advertised: map[string]netip.Addr{}}
	for _, d := range s.Daemons {
		name := fmt.Sprintf("%s/%s.%s", s.Namespace, d.Daemon.Type, d.Daemon.ID)
		isOptional := !d.Daemon.Type.IsMonOrOSD() && s.TargetOf(d).Kind != inventory.GlobalIP
		// Rook has moved all data off such an OSD, so no client connects to it.
		awaitsDisk := d.Rollout.Replaced && d.Rollout.Replicas == 0
		switch state := s.StateOf(d).Code; {
		case state == reason.Leaving, s.IsLeftBehind(d), isOptional, awaitsDisk:
		case state == reason.MonReplacing:
			all.replaced = append(all.replaced, name)
		default:
			all.addresses = append(all.addresses, name+"="+addressOf(d))
			all.advertised[name] = d.Address
			if !d.Address.IsValid() || d.LacksGlobalIP() {
				all.unmigrated[name] = true
			}
		}
	}
	return all
}

// addressOf returns the daemon's global IP as an argument of the probe. It adds the port for a mon that only serves
// msgr2. Rook's Service then lacks the msgr1 port, so with Globalnet nothing would answer there, not even a refusal.
func addressOf(d inventory.Daemon) string {
	if d.Export.GlobalIP.IsValid() && d.Port == rook.MonPortV2 {
		return netip.AddrPortFrom(d.Export.GlobalIP, d.Port).String()
	}
	return rook.AddressText(d.Export.GlobalIP)
}
