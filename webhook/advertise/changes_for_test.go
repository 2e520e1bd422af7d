package advertise

import (
	"net/netip"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// ChangesFor returns the changes that make a mon or an OSD advertise the address while it still binds its pod IP. It
// returns none if the reason is not Rewritten, and for the types that a namespace has to enable.
func ChangesFor(d *appsv1.Deployment, ip netip.Addr) (admit.Changes, reason.Code) {
	daemon, code := rook.IdentifyManaged(d)
	switch {
	case code != "":
		return nil, code
	case !(inventory.Cluster{}).GivesGlobalIPs(daemon.Type):
		return nil, reason.NotRookDaemon
	case d.Spec.Template.Spec.HostNetwork:
		return nil, reason.HostNetwork
	case !ip.IsValid():
		return nil, reason.AddressUnknown
	}
	return rewritePublicAddr(daemon, d, ip, corev1.Container{})
}
