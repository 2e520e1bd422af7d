// Package advertise decides which address the Deployment of a daemon advertises, and writes it into the pod template.
// Its functions are pure: no client, no clock, no log.
package advertise

import (
	"cmp"
	"net/netip"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Input is the input of Decide.
type Input struct {
	// Daemon is the daemon of New, by IdentifyManaged.
	Daemon rook.Daemon
	New    *appsv1.Deployment
	// Stored is the Deployment that New replaces, or nil for a new one. Rook first tries to create a Deployment that
	// exists, and then updates it. Stored is also set for such a creation.
	Stored *appsv1.Deployment
	// Cluster is nil if the CephCluster is unknown.
	Cluster *inventory.Cluster
	Export  inventory.Export
	// Listed is the address of a mon in the stored mon endpoints, or a lost global IP in Rook's in-memory endpoints. It
	// is invalid if the mon is not listed.
	Listed  netip.Addr
	InUseBy string
	// MoveTo is the address in the MonMove of this mon. It is only needed if RequestsAddressChange is true.
	MoveTo netip.Addr
	// OtherClient is true if the client is not Rook. Such a client can restore a daemon, but it creates no new one.
	OtherClient bool
	// ByOperator is true if the client is certainly Rook's operator. It is only needed if DropsNextUpdate is true.
	ByOperator bool
	// Image is that of rook-clusterset, for the init container of an MDS or mgr.
	Image string
	// HoldEnded is why the request cannot wait longer, or empty.
	HoldEnded reason.Code
}

// Decide decides on the write of a Deployment. It only holds or refuses new mons and OSDs. An existing daemon keeps its
// address, unless the write asks for another one.
func Decide(in Input) admit.Decision {
	if in.New.Spec.Template.Spec.HostNetwork {
		return admit.Allowed(reason.HostNetwork)
	}
	if in.Cluster != nil && !in.Cluster.Controls(in.Daemon) {
		return admit.Allowed(reason.NotRookDaemon)
	}
	// +guard=move-needs-record
	if in.requestsMonMove() {
		return in.rewriteTo(in.MoveTo, reason.Rewritten)
	}
	if in.mustKeepTemplate() {
		return in.keepTemplate()
	}
	if in.Cluster != nil {
		if skip := in.clusterWithVersions().Unsupported(); skip.Code != "" {
			return admit.Allowed(skip.Code)
		}
	}
	if in.Stored != nil && !in.MayChangeAddress() {
		return in.keepAddress()
	}
	if in.Cluster != nil {
		if in.Cluster.TargetOf(in.Observed()).Kind == inventory.PodIP {
			return in.usePodIP(reason.NotRookDaemon)
		}
		if why := in.Cluster.NetworkProblem(); why.Code != "" && in.Daemon.Type != rook.Mon && !in.hasStoredAddress() {
			return admit.Allowed(why.Code)
		}
	}
	switch {
	case in.RequestsAddressChange() && inventory.AddressRequestOf(in.New).IsForPodIP():
		return in.usePodIP(reason.AlreadyRight)
	case in.Stored != nil:
		return decideAddressChange(in)
	case !in.Daemon.Type.IsMonOrOSD():
		return admit.Allowed(reason.AddressUnknown)
	case in.OtherClient:
		return admit.Allowed(reason.NotRookDaemon)
	}
	return decideNewDaemon(in)
}

// Observed returns the daemon as its stored Deployment and its export show it.
func (in Input) Observed() inventory.Observed {
	d := inventory.Observed{Daemon: in.Daemon, Export: in.Export, Deployed: in.Stored != nil}
	if d.Deployed {
		d.Address, _ = rook.Address(in.Stored)
	}
	return d
}

// cluster adds the versions in the labels of the Deployment, because the status of the CephCluster may not have them
// yet.
func (in Input) clusterWithVersions() inventory.Cluster {
	c := *in.Cluster
	c.RookVersion = cmp.Or(c.RookVersion, in.New.Labels[rook.RookVersionLabel])
	c.CephVersion = cmp.Or(c.CephVersion, in.New.Labels[rook.CephVersionLabel])
	return c
}

// usePodIP returns the decision to let an OSD, MDS or mgr use its pod IP. unchanged is the reason if it already does.
func (in Input) usePodIP(unchanged reason.Code) admit.Decision {
	if _, fixed := rook.Address(in.New); !fixed {
		return admit.Allowed(unchanged)
	}
	return in.rewriteTo(netip.Addr{}, reason.PodIPRestored)
}

// rewriteTo returns the decision to give the Deployment the address, or why it is not changed.
func (in Input) rewriteTo(ip netip.Addr, why reason.Code) admit.Decision {
	changes, code := rewritePublicAddr(in.Daemon, in.New, ip, in.addressInitContainer())
	switch code {
	case reason.Rewritten:
		return admit.Decision{Action: admit.Rewrite, Code: why, Changes: changes}
	case reason.AddressFamilyMismatch:
		return admit.Decision{Code: code, Message: ip.String()}
	}
	return admit.Allowed(code)
}
