package inventory

import (
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Daemon is a daemon in a Snapshot: what its own objects show, and what only the whole namespace does.
type Daemon struct {
	Observed
	// Listed is the address in Rook's mon endpoints. It is invalid if the daemon is not listed.
	Listed netip.Addr
	// Replacing is true for the mons in a failover: the one that Rook stopped, and the new one.
	Replacing bool
	// Foreign is true if the address is neither a ClusterIP of the daemon nor a global IP of this cluster.
	Foreign bool
	// Denial is the write for this daemon that the API server denies, or nil.
	Denial *Denial
	// Fallback is the Service by which the leader serves the address of the daemon, or nil.
	Fallback *corev1.Service
	// Unschedulable is only set in the input of a migration.
	Unschedulable Unschedulable
	// IsCutOff is true for a daemon that has to leave a global IP which doesn't work. It is also only set there.
	IsCutOff bool
}

// LacksGlobalIP returns whether a mon was created with another address than a global IP. One that advertises its
// recorded global IP never was, whatever the range of global IPs is said to be now.
func (d Daemon) LacksGlobalIP() bool { return d.KeepsClusterIP() || d.Foreign && !d.AtGlobalIP() }

// SetForeign sets Foreign, given the ranges of global IPs. It is false if they are unknown.
func (d *Daemon) SetForeign(global []netip.Prefix) {
	isGlobal := len(global) == 0 ||
		slices.ContainsFunc(global, func(r netip.Prefix) bool { return r.Contains(d.Address) })
	// A daemon whose Service was lost can still be at its old ClusterIP.
	d.Foreign = d.Deployed && d.Address.IsValid() && len(d.ClusterIPs) > 0 && !isGlobal &&
		!slices.Contains(d.ClusterIPs, d.Address)
}

// Filter returns the daemons that match.
func Filter(daemons []Daemon, matches func(Daemon) bool) (found []Daemon) {
	for _, d := range daemons {
		if matches(d) {
			found = append(found, d)
		}
	}
	return found
}

// SetReplacing sets Replacing. In a failover, one mon is stopped until the new one is in the quorum and in Rook's mon
// endpoints.
func SetReplacing(daemons []Daemon) {
	stopped := len(Filter(daemons, func(d Daemon) bool { return d.Daemon.Type == rook.Mon && d.Stopped }))
	for i := range daemons {
		d := &daemons[i]
		// A listed mon that was created before has lost its Deployment, which is no part of the failover.
		isNew := !d.Deployed && !d.Export.Advertised.IsValid()
		d.Replacing = stopped == 1 && d.Daemon.Type == rook.Mon && (d.Stopped || isNew || !d.Listed.IsValid())
	}
}

// Find returns the first daemon that matches.
func Find(daemons []Daemon, matches func(Daemon) bool) (Daemon, bool) {
	if i := slices.IndexFunc(daemons, matches); i >= 0 {
		return daemons[i], true
	}
	return Daemon{}, false
}
