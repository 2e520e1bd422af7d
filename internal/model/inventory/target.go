package inventory

import (
	"net/netip"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// TargetKind is the kind of address that a daemon should advertise.
type TargetKind string

// The kinds of targets.
const (
	GlobalIP TargetKind = "global_ip"
	// ClusterIP is what Rook gives a mon, and PodIP what it gives any other daemon.
	ClusterIP TargetKind = "cluster_ip"
	PodIP     TargetKind = "pod_ip"
	// Unmanaged is for a daemon that may stay on the host network.
	Unmanaged TargetKind = "unmanaged"
)

// Target is where a daemon should be. A migration, a drift, a rollback and a disabled type are all the same case: the
// daemon advertises another address. A target is no order to act now. Package advertise decides when admission may
// change an address, and package migration when the leader asks for that.
type Target struct {
	Kind TargetKind
	// IP is invalid for PodIP and Unmanaged, and while the address is unknown.
	IP netip.Addr
}

// TargetOf returns where a daemon should be.
func (c Cluster) TargetOf(d Observed) Target {
	kind := d.Daemon.Type
	isGlobal := c.GivesGlobalIPs(kind) || c.keepsGlobalIP(d)
	// Peers can mirror without a mgr or an MDS, but they need every mon and OSD.
	isNeededByPeers := isGlobal && kind.IsMonOrOSD()
	switch {
	case d.Rollout.HostNetwork && !isNeededByPeers:
		return Target{Kind: Unmanaged}
	case isGlobal:
		return Target{Kind: GlobalIP, IP: d.Export.GlobalIP}
	case kind == rook.Mon:
		return Target{Kind: ClusterIP, IP: d.clusterIPOfItsFamily()}
	}
	return Target{Kind: PodIP}
}

// IsOffTarget returns whether the Deployment of a daemon has to get another address.
func (c Cluster) IsOffTarget(d Daemon) bool {
	switch target := c.TargetOf(d.Observed); {
	case !d.Deployed, target.Kind == Unmanaged:
		return false
	case target.Kind != GlobalIP:
		return d.Address.IsValid() && (target.Kind == PodIP || d.Address != target.IP)
	case d.Daemon.Type == rook.Mon:
		// A mon at a global IP stays while the provider confirms no other one.
		return d.LacksGlobalIP() || d.HasDrifted()
	default:
		return !target.IP.IsValid() || d.Address != target.IP
	}
}

// WantsGlobalIPs returns whether any daemon should have a global IP. It is false during and after a rollback.
func (c Cluster) WantsGlobalIPs() bool { return !c.Settings.Rollback }

// HoldsNew returns whether a new mon or OSD has to wait for its global IP.
func (c Cluster) HoldsNew(t rook.Type) bool {
	return c.WantsGlobalIPs() && !c.CannotBegin && !c.Defers(t)
}

// Defers returns whether a new mon or OSD keeps the address that Rook gives it, even if its global IP is known. Nothing
// has shown yet that global IPs work in this cluster, and the migration gives the daemon its address later.
func (c Cluster) Defers(t rook.Type) bool {
	isReplacement := t == rook.Mon && c.ReplacesMon
	return c.IsDeferred && !isReplacement
}

// GivesGlobalIPs returns whether a global IP is the target of a new daemon of the type.
func (c Cluster) GivesGlobalIPs(t rook.Type) bool {
	isEnabled := slices.Contains(c.Settings.Types, t) && c.OtherPorts(t) == ""
	return c.WantsGlobalIPs() && (t.IsMonOrOSD() || isEnabled)
}

// keepsGlobalIP returns whether an MDS or mgr keeps its global IP, because a mistake can be why its type is disabled.
func (c Cluster) keepsGlobalIP(d Observed) bool {
	return c.Settings.HasMistake() && c.WantsGlobalIPs() && d.Address.IsValid() && c.OtherPorts(d.Daemon.Type) == ""
}

// Goal has the words for the direction in which the daemons of a cluster go.
type Goal struct {
	// UnderWay is the state of the cluster while daemons remain, and Done the last step of its migration.
	UnderWay, Done reason.Code
	// ExcludesPeers is why peers cannot use the cluster, or empty.
	ExcludesPeers reason.Reason
}

// Goal returns the words for a migration or for a rollback.
func (c Cluster) Goal() Goal {
	if c.WantsGlobalIPs() {
		return Goal{UnderWay: reason.Migrating, Done: reason.MigrationDone}
	}
	return Goal{
		UnderWay: reason.RollingBack, Done: reason.RollbackDone,
		ExcludesPeers: reason.Reason{Code: reason.RolledBack},
	}
}

func (o Observed) clusterIPOfItsFamily() netip.Addr {
	for _, clusterIP := range o.ClusterIPs {
		if clusterIP.Is4() == o.Address.Is4() {
			return clusterIP
		}
	}
	return netip.Addr{}
}
