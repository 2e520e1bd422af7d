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
	// GlobalIP is the address of the daemon's export, which peers can reach.
	GlobalIP TargetKind = "global_ip"
	// ClusterIP is the address that Rook gives a mon, and PodIP is the one that it gives any other daemon.
	ClusterIP TargetKind = "cluster_ip"
	PodIP     TargetKind = "pod_ip"
	// Unmanaged is the target of a daemon on the host network that may stay there.
	Unmanaged TargetKind = "unmanaged"
)

// Target is the address that a daemon should advertise. It turns a migration, a drifted address, a rollback and a
// disabled type of daemon into one case: the daemon isn't at its target.
//
// A target doesn't make anything happen by itself. Package migration decides when the leader requests a change, and
// package advertise decides when the webhook makes it.
type Target struct {
	Kind TargetKind
	// IP is the address. It is invalid for PodIP and Unmanaged, and as long as the address is unknown.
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

// IsOffTarget reports whether the daemon's Deployment needs a different address to be at its target.
func (c Cluster) IsOffTarget(d Daemon) bool {
	switch target := c.TargetOf(d.Observed); {
	case !d.Deployed, target.Kind == Unmanaged:
		return false
	case target.Kind != GlobalIP:
		isUnwanted := target.Kind == PodIP || d.Address != target.IP
		return d.Address.IsValid() && isUnwanted
	case d.Daemon.Type == rook.Mon:
		// A mon that has a global IP keeps it until the provider has confirmed a different one.
		return d.LacksGlobalIP() || d.HasDrifted()
	default:
		return !target.IP.IsValid() || d.Address != target.IP
	}
}

// WantsGlobalIPs reports whether the cluster's daemons should have global IPs. It is false during and after a rollback.
func (c Cluster) WantsGlobalIPs() bool { return !c.Settings.Rollback }

// HoldsNew reports whether the webhook holds a new mon or OSD until its global IP is known.
func (c Cluster) HoldsNew(t rook.Type) bool {
	return c.WantsGlobalIPs() && !c.CannotBegin && !c.Defers(t)
}

// Defers reports whether a new mon or OSD keeps the address that Rook gives it, even if its global IP is known. This
// protects a cluster in which nothing has shown yet that global IPs work, and the migration gives the daemon its global
// IP later. The exception is a mon that replaces one which the migration has stopped.
func (c Cluster) Defers(t rook.Type) bool {
	isReplacement := t == rook.Mon && c.ReplacesMon
	return c.IsDeferred && !isReplacement
}

// GivesGlobalIPs reports whether a global IP is the target of a new daemon of this type.
func (c Cluster) GivesGlobalIPs(t rook.Type) bool {
	isEnabled := slices.Contains(c.Settings.Types, t) && c.OtherPorts(t) == ""
	isEligible := t.IsMonOrOSD() || isEnabled
	return c.WantsGlobalIPs() && isEligible
}

// keepsGlobalIP reports whether an MDS or mgr keeps its global IP although its type isn't enabled. It does while the
// settings have a mistake, because a mistyped label may be the only reason why the type looks disabled.
func (c Cluster) keepsGlobalIP(d Observed) bool {
	return c.Settings.HasMistake() && c.WantsGlobalIPs() && d.Address.IsValid() && c.OtherPorts(d.Daemon.Type) == ""
}

// Goal has the reasons to report for the direction in which a cluster is going: to global IPs, or back from them.
type Goal struct {
	// UnderWay is the cluster's state while some daemons aren't at their targets. Done is the migration's final step.
	UnderWay, Done reason.Code
	// ExcludesPeers is why peers can't use a cluster with this goal. It is only set for a rollback.
	ExcludesPeers reason.Reason
}

// Goal returns the goal of a migration, or that of a rollback if the namespace asks for one.
func (c Cluster) Goal() Goal {
	if c.WantsGlobalIPs() {
		return Goal{UnderWay: reason.Migrating, Done: reason.MigrationDone}
	}
	return Goal{
		UnderWay: reason.RollingBack, Done: reason.RollbackDone,
		ExcludesPeers: reason.Reason{Code: reason.RolledBack},
	}
}

// clusterIPOfItsFamily returns the ClusterIP of the same IP family as the advertised address. A dual-stack Service has
// one of each family.
func (o Observed) clusterIPOfItsFamily() netip.Addr {
	for _, clusterIP := range o.ClusterIPs {
		if clusterIP.Is4() == o.Address.Is4() {
			return clusterIP
		}
	}
	return netip.Addr{}
}
