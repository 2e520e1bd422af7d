package inventory

import (
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Daemon is a daemon in a Snapshot. It extends Observed with the facts that require looking at the whole namespace.
type Daemon struct {
	Observed
	// Listed is the daemon's address in Rook's mon endpoints. It is invalid if the daemon isn't listed there.
	Listed netip.Addr
	// Replacing is true for both mons of a failover: the stopped one and its replacement.
	Replacing bool
	// Foreign is true if the advertised address is neither one of the daemon's ClusterIPs nor in this cluster's range
	// of global IPs.
	Foreign bool
	// Denial is a write for this daemon that the API server keeps denying, or nil.
	Denial *Denial
	// Fallback is the fallback Service through which the leader serves the daemon's address, or nil.
	Fallback *corev1.Service
	// Unschedulable says why a new pod of the daemon couldn't be scheduled. It is only set in a migration's input.
	Unschedulable Unschedulable
	// IsCutOff is true if the daemon has to leave a global IP that doesn't work. It is only set in a migration's input.
	IsCutOff bool
	// Lookup is only set by the commands, and only during a takeover, when the leader doesn't record any address yet.
	Lookup Lookup
}

// LacksGlobalIP reports whether a mon was created with an address that isn't a global IP. It is false for a mon that
// advertises its recorded global IP, even if that address is outside the range that is configured now.
func (d Daemon) LacksGlobalIP() bool {
	isAtForeignAddress := d.Foreign && !d.AtGlobalIP()
	return d.KeepsClusterIP() || isAtForeignAddress
}

// SetForeign computes Foreign from the cluster's ranges of global IPs. If the ranges are unknown, no address is
// foreign.
func (d *Daemon) SetForeign(global []netip.Prefix) {
	isGlobal := len(global) == 0 ||
		slices.ContainsFunc(global, func(r netip.Prefix) bool { return r.Contains(d.Address) })
	// Without a Service we can't tell, because the daemon may still be at the ClusterIP of the lost Service.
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

// SetReplacing computes Replacing for all daemons. It recognizes a failover by exactly one stopped mon, which stays
// stopped until its replacement is in the quorum and in Rook's mon endpoints.
func SetReplacing(daemons []Daemon) {
	stopped := len(Filter(daemons, func(d Daemon) bool { return d.Daemon.Type == rook.Mon && d.Stopped }))
	for i := range daemons {
		d := &daemons[i]
		// A mon that has run before and has only lost its Deployment isn't part of the failover.
		isNew := !d.Deployed && !d.Export.Advertised.IsValid()
		isInvolved := d.Stopped || isNew || !d.Listed.IsValid()
		d.Replacing = stopped == 1 && d.Daemon.Type == rook.Mon && isInvolved
	}
}

// Find returns the first daemon that matches.
func Find(daemons []Daemon, matches func(Daemon) bool) (Daemon, bool) {
	if i := slices.IndexFunc(daemons, matches); i >= 0 {
		return daemons[i], true
	}
	return Daemon{}, false
}
