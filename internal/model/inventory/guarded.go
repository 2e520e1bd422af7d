package inventory

import (
	"net/netip"
	"slices"
)

// Guarded returns the names of the Services and ServiceExports that carry a global IP which a daemon uses. The
// rook-clusterset-deletion policy denies their deletion.
func (s Snapshot) Guarded() (names []string) {
	for _, d := range s.Daemons {
		used := d.globalIPsInUse()
		if len(used) == 0 || s.IsLeftBehind(d) {
			continue
		}
		// Without a CephCluster, the provider is unknown.
		if s.Cluster == nil {
			names = append(names, d.Daemon.Name(), BalancerName(d.Daemon))
			continue
		}
		// Nothing is recorded about an export that belongs to Rook or to another tool, so it may have the address.
		isUnrecorded := !d.Export.GlobalIP.IsValid() && !d.Export.FormerIP.IsValid()
		if isUnrecorded || slices.Contains(used, d.Export.GlobalIP) {
			names = append(names, s.Cluster.Provider.ExportName(d.Daemon))
		}
		if d.Fallback != nil && slices.Contains(used, RequestedAddress(d.Fallback)) {
			names = append(names, d.Fallback.Name)
		}
	}
	return names
}

// globalIPsInUse returns the addresses at which clients may look for the daemon, unless Rook has chosen them. A stopped
// daemon keeps its address, and a mon that moves needs both of its addresses.
func (d Daemon) globalIPsInUse() []netip.Addr {
	if d.Rollout.HostNetwork || d.Floating {
		return nil
	}
	addresses := []netip.Addr{d.Address, d.Listed}
	if d.Move != nil {
		addresses = append(addresses, d.Move.From, d.Move.To)
	}
	return slices.DeleteFunc(addresses, func(address netip.Addr) bool {
		return !address.IsValid() || slices.Contains(d.ClusterIPs, address)
	})
}
