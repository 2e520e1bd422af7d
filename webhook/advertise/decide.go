// Package advertise decides which address a Ceph daemon advertises, and rewrites --public-addr in its Deployment
// accordingly. It only has pure functions, so reading the cluster, waiting and logging belong in package webhook.
//
// Decide is the entry point. The files divide the work like this:
//
//   - public_addr.go rewrites --public-addr, --public-bind-addr and --cluster-addr.
//   - init_container.go adds the init container that an MDS or mgr needs to bind its global IP.
//   - new_daemon.go decides whether a new mon or OSD gets its global IP, or has to wait for a Valid export.
//   - existing_daemon.go decides whether an update keeps the daemon's address or changes it.
//   - template.go keeps an update that only differs in the address from restarting the daemon.
//   - patch.go builds the JSON patch.
//   - quantity.go compares and copies the quantities of a pod template, which are decoded as text.
package advertise

import (
	"net/netip"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Input is everything that Decide needs to know about one write of a Deployment.
type Input struct {
	// Daemon is the daemon that the Deployment runs, as rook.IdentifyManaged reports it.
	Daemon rook.Daemon
	// New is the Deployment as the client sent it.
	New *appsv1.Deployment
	// Stored is the Deployment that New would replace, or nil for a new daemon. Rook tries to create a Deployment even
	// if it exists, and only then updates it, so Stored can also be set for a create request.
	Stored *appsv1.Deployment
	// Cluster is nil if the CephCluster is unknown.
	Cluster *inventory.Cluster
	// Export is the state of the daemon's request for a global IP.
	Export inventory.Export
	// Listed is the address under which Rook knows a new mon, and is invalid if Rook doesn't list the mon. It comes
	// from the stored mon endpoints, unless the write shows that Rook still has a lost global IP in memory.
	Listed netip.Addr
	// InUseBy names another daemon that already uses the export's global IP, or is empty.
	InUseBy string
	// MoveTo is the destination in this mon's MonMove. The caller only has to set it if RequestsAddressChange is true.
	MoveTo netip.Addr
	// OtherClient is true if the request certainly doesn't come from Rook. Such a client may be restoring a backup, but
	// it isn't creating a new daemon, so its request is never held.
	OtherClient bool
	// ByOperator is true if the request certainly comes from Rook's operator. The caller only has to set it if
	// DropsNextUpdate is true.
	ByOperator bool
	// Image is the image of rook-clusterset, which the init container of an MDS or mgr runs.
	Image string
	// HoldEnded says why the request can't wait any longer, and is empty while it can. If it is set, Decide refuses a
	// request that it would otherwise hold.
	HoldEnded reason.Code
}

// Decide returns what to do with the write of a daemon's Deployment: allow it, rewrite it, hold it or refuse it. Only a
// new mon or OSD is ever held or refused. An existing daemon keeps its address unless the write requests a change,
// because a new address restarts the daemon and cuts off its clients if it doesn't work.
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
		// Only the address differs, and no change of it was requested, so the daemon must not restart.
		return in.keepTemplate()
	}
	if in.Cluster != nil {
		if skip := in.clusterWithVersions().Unsupported(); skip.Code != "" {
			return admit.Allowed(skip.Code)
		}
	}
	if in.Stored != nil && !in.MayChangeAddress() {
		// The rest of the update goes through, but the daemon stays at its address.
		return in.keepAddress()
	}
	if in.Cluster != nil {
		if in.Cluster.TargetOf(in.Observed()).Kind == inventory.PodIP {
			return in.usePodIP(reason.NotRookDaemon)
		}
		isAtPodIP := in.Daemon.Type != rook.Mon && !in.hasStoredAddress()
		// A daemon that doesn't have a global IP yet must not get one that can't work in this network.
		if why := in.Cluster.NetworkProblem(); why.Code != "" && isAtPodIP {
			return admit.Allowed(why.Code)
		}
	}
	switch {
	case in.RequestsAddressChange() && inventory.AddressRequestOf(in.New).IsForPodIP():
		return in.usePodIP(reason.AlreadyRight)
	case in.Stored != nil:
		return decideAddressChange(in)
	case !in.Daemon.Type.IsMonOrOSD():
		// A new MDS or mgr starts at its pod IP, and the migration gives it its global IP later.
		return admit.Allowed(reason.AddressUnknown)
	case in.OtherClient:
		return admit.Allowed(reason.NotRookDaemon)
	}
	return decideNewDaemon(in)
}

// Observed returns the state of the daemon before this write, from its stored Deployment and its export.
func (in Input) Observed() inventory.Observed {
	d := inventory.Observed{Daemon: in.Daemon, Export: in.Export, Deployed: in.Stored != nil}
	if d.Deployed {
		d.Address, _ = rook.Address(in.Stored)
	}
	return d
}

// clusterWithVersions returns the cluster, with missing Rook and Ceph versions filled in from the Deployment's labels.
// The first daemons can be created before the versions are known from anywhere else.
func (in Input) clusterWithVersions() inventory.Cluster {
	c := *in.Cluster
	if c.RookVersion == "" {
		c.RookVersion = in.New.Labels[rook.RookVersionLabel]
	}
	if c.CephVersion == "" {
		c.CephVersion = in.New.Labels[rook.CephVersionLabel]
	}
	return c
}

// usePodIP returns the decision that lets an OSD, MDS or mgr advertise its pod IP. If the written Deployment already
// does that, the write is allowed with reasonIfNoChange.
func (in Input) usePodIP(reasonIfNoChange reason.Code) admit.Decision {
	if _, hasAddress := rook.Address(in.New); !hasAddress {
		return admit.Allowed(reasonIfNoChange)
	}
	return in.rewriteTo(netip.Addr{}, reason.PodIPRestored)
}

// rewriteTo returns the decision that rewrites the Deployment to advertise ip, with why as its reason. An invalid ip
// stands for the pod IP. If the Deployment needs no change or can't be changed, the decision allows the write and its
// reason says which is the case.
func (in Input) rewriteTo(ip netip.Addr, why reason.Code) admit.Decision {
	changes, code := rewritePublicAddr(in.Daemon, in.New, ip, in.addressInitContainer())
	switch code {
	case reason.Rewritten:
		return admit.Decision{Action: admit.Rewrite, Code: why, Changes: changes}
	case reason.AddressFamilyMismatch:
		return admit.Decision{Action: admit.Allow, Code: code, Message: ip.String()}
	}
	return admit.Allowed(code)
}
