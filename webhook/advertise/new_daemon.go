package advertise

import (
	"fmt"
	"net/netip"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// decideNewDaemon gives a new mon or OSD its global IP. Until the daemon's export is Valid and has a usable address,
// the decision is Hold, and the webhook asks again after each change (webhook/wait_for_export.go). A mon can't simply
// be corrected later, because it writes the address of its first start into the monmap.
func decideNewDaemon(in Input) admit.Decision {
	daemon := in.Daemon
	startsWithoutGlobalIP := !in.HoldsNewDaemons() && !in.Export.Ready()
	switch {
	case in.Cluster == nil:
		return admit.HoldOrRefuse(daemon, reason.ClusterUnknown, "it "+reason.ClusterUnknown.Sentence(), in.HoldEnded)
	case in.hasOtherOwner():
		// The CephCluster was deleted and recreated. Either our cache still has the old one, or the Deployment belongs
		// to the old one and will be garbage-collected.
		return admit.HoldOrRefuse(daemon, reason.ClusterUnknown,
			"it belongs to an older or newer CephCluster with this name", in.HoldEnded)
	case in.Export.Advertised.IsValid():
		// The mon has run before, and the monmap still has the address from that time.
		return in.createAt(in.Export.Advertised, reason.AddressKept)
	case startsWithoutGlobalIP, in.isDeferred():
		return in.createAtRooksAddress()
	case in.Export.Exists && !in.Export.Managed && !in.Export.OfRook:
		// Waiting wouldn't help, because rook-clusterset only adopts Rook's exports, and never changes any other.
		_, obstacle := in.Export.Obstacle(daemon)
		return admit.Decision{
			Action: admit.Refuse, Code: reason.ExportForeign, Message: admit.NotReady(daemon, obstacle),
		}
	case !in.Export.Ready():
		// This is the usual wait: the export is missing, isn't Valid, or has no usable global IP yet.
		code, obstacle := in.Export.Obstacle(daemon)
		return admit.HoldOrRefuse(daemon, code, obstacle, in.HoldEnded)
	case in.InUseBy != "":
		return admit.HoldOrRefuse(daemon, reason.UsedByAnother, inventory.InUseMessage(in.Export.GlobalIP, in.InUseBy),
			in.HoldEnded)
	case daemon.Type == rook.Mon && in.Listed.IsValid() && in.Listed != in.Export.GlobalIP:
		// The mon's Service was recreated after Rook had stored the mon's address. mon_host has the lost address too,
		// and a mon that starts with it never joins the quorum. Rook stores the new address when it retries.
		return admit.Decision{Action: admit.Refuse, Code: reason.EndpointWrong, Message: fmt.Sprintf(
			"%s cannot be given its global IP %s: it %s, %s",
			daemon, in.Export.GlobalIP, reason.EndpointWrong.Sentence(), in.Listed)}
	}
	return in.createAt(in.Export.GlobalIP, reason.Rewritten)
}

// HoldsNewDaemons reports whether a new mon or OSD has to wait for its global IP. It also has to wait while its
// CephCluster is unknown.
func (in Input) HoldsNewDaemons() bool {
	return in.Cluster == nil || in.Cluster.HoldsNew(in.Daemon.Type)
}

// isDeferred reports whether a new daemon keeps the address that Rook gave it, even if its global IP is known (see
// inventory.Cluster.Defers). A mon that Rook already lists at its global IP is never deferred, because mon_host has
// that address too.
func (in Input) isDeferred() bool {
	isListedAtGlobalIP := in.Listed.IsValid() && in.Listed == in.Export.GlobalIP
	return in.Cluster.Defers(in.Daemon.Type) && !isListedAtGlobalIP
}

// createAtRooksAddress lets Rook create a daemon without a global IP. It refuses a mon that Rook lists at a different
// address from the one in the Deployment.
func (in Input) createAtRooksAddress() admit.Decision {
	if written, _ := rook.Address(in.New); in.Listed.IsValid() && in.Listed != written {
		return admit.Decision{Action: admit.Refuse, Code: reason.EndpointWrong, Message: fmt.Sprintf(
			"%s cannot be created at %s: it %s, %s",
			in.Daemon, written, reason.EndpointWrong.Sentence(), in.Listed)}
	}
	if in.isDeferred() {
		return admit.Allowed(reason.GlobalIPDeferred)
	}
	if rolledBack := in.Cluster.Goal().ExcludesPeers; rolledBack.Code != "" {
		return admit.Allowed(rolledBack.Code)
	}
	return admit.Allowed(reason.AddressUnknown)
}

// createAt returns the decision that creates the daemon at the given address, with why as its reason.
func (in Input) createAt(address netip.Addr, why reason.Code) admit.Decision {
	d := in.rewriteTo(address, why)
	cannotRewrite := d.Code == reason.AddressFamilyMismatch || d.Code == reason.Malformed
	// An OSD that can't be rewritten can still get its global IP in a later update. A mon would keep its ClusterIP,
	// although the mon endpoints and their copies all have its global IP.
	if in.Daemon.Type == rook.Mon && cannotRewrite {
		d.Action = admit.Refuse
		d.Message = fmt.Sprintf("%s cannot be given its global IP %s: its Deployment %s",
			in.Daemon, address, d.Code.Sentence())
	}
	return d
}

// hasOtherOwner reports whether the Deployment's owner has a different UID from the CephCluster that we know.
func (in Input) hasOtherOwner() bool {
	owner := metav1.GetControllerOfNoCopy(in.New)
	return in.Cluster.UID != "" && owner.UID != "" && owner.UID != in.Cluster.UID
}
