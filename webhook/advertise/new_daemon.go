package advertise

import (
	"cmp"
	"fmt"
	"net/netip"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// decideNewDaemon gives a new daemon its global IP, or waits for it.
func decideNewDaemon(in Input) admit.Decision {
	daemon := in.Daemon
	switch {
	case in.Cluster == nil:
		return admit.HoldOrRefuse(daemon, reason.ClusterUnknown, "it "+reason.ClusterUnknown.Sentence(), in.HoldEnded)
	case in.hasOtherOwner():
		// The CephCluster was deleted and created again. Either the cache has the old one, or the Deployment belongs to
		// the old one and will be garbage-collected.
		return admit.HoldOrRefuse(daemon, reason.ClusterUnknown,
			"it belongs to an older or newer CephCluster with this name", in.HoldEnded)
	case in.Export.Advertised.IsValid():
		return in.createAt(in.Export.Advertised, reason.AddressKept)
	case !in.HoldsNewDaemons() && !in.Export.Ready(), in.isDeferred():
		return in.createAtRooksAddress()
	case in.Export.Exists && !in.Export.Managed:
		// Waiting would not help, because rook-clusterset never changes an export of another owner.
		_, obstacle := in.Export.Obstacle(daemon)
		return admit.Decision{
			Action: admit.Refuse, Code: reason.ExportForeign, Message: admit.NotReady(daemon, obstacle),
		}
	case !in.Export.Ready():
		code, obstacle := in.Export.Obstacle(daemon)
		return admit.HoldOrRefuse(daemon, code, obstacle, in.HoldEnded)
	case in.InUseBy != "":
		return admit.HoldOrRefuse(daemon, reason.UsedByAnother, inventory.InUseMessage(in.Export.GlobalIP, in.InUseBy),
			in.HoldEnded)
	case daemon.Type == rook.Mon && in.Listed.IsValid() && in.Listed != in.Export.GlobalIP:
		// The Service was created again after Rook stored its addresses. mon_host has the lost address too, and a mon
		// that starts with it never gets a rank. Rook stores the new address when it retries.
		return admit.Decision{Action: admit.Refuse, Code: reason.EndpointWrong, Message: fmt.Sprintf(
			"%s cannot be given its global IP %s: it %s, %s; Rook will retry",
			daemon, in.Export.GlobalIP, reason.EndpointWrong.Sentence(), in.Listed)}
	}
	return in.createAt(in.Export.GlobalIP, reason.Rewritten)
}

// HoldsNewDaemons returns whether a new mon or OSD has to wait for its global IP.
func (in Input) HoldsNewDaemons() bool {
	return in.Cluster == nil || in.Cluster.HoldsNew(in.Daemon.Type)
}

// isDeferred returns whether a new daemon keeps Rook's address although it has a global IP. A mon that is already
// listed at its global IP gets it, because mon_host has that address too.
func (in Input) isDeferred() bool {
	isListedAtGlobalIP := in.Listed.IsValid() && in.Listed == in.Export.GlobalIP
	return in.Cluster.Defers(in.Daemon.Type) && !isListedAtGlobalIP
}

// createAtRooksAddress lets Rook create a daemon without a global IP, unless its list has the mon at another address.
func (in Input) createAtRooksAddress() admit.Decision {
	if written, _ := rook.Address(in.New); in.Listed.IsValid() && in.Listed != written {
		return admit.Decision{Action: admit.Refuse, Code: reason.EndpointWrong, Message: fmt.Sprintf(
			"%s cannot be created at %s: it %s, %s; Rook will retry",
			in.Daemon, written, reason.EndpointWrong.Sentence(), in.Listed)}
	}
	if in.isDeferred() {
		return admit.Allowed(reason.GlobalIPDeferred)
	}
	return admit.Allowed(cmp.Or(in.Cluster.Goal().ExcludesPeers.Code, reason.AddressUnknown))
}

func (in Input) createAt(address netip.Addr, why reason.Code) admit.Decision {
	d := in.rewriteTo(address, why)
	// An OSD can take its global IP at a later update. A mon that cannot be rewritten would keep its ClusterIP,
	// while everything that Rook writes contains its global IP.
	if in.Daemon.Type == rook.Mon && (d.Code == reason.AddressFamilyMismatch || d.Code == reason.Malformed) {
		d.Action = admit.Refuse
		d.Message = fmt.Sprintf("%s cannot be given its global IP %s: its Deployment %s; Rook will retry",
			in.Daemon, address, d.Code.Sentence())
	}
	return d
}

func (in Input) hasOtherOwner() bool {
	owner := metav1.GetControllerOfNoCopy(in.New)
	return in.Cluster.UID != "" && owner.UID != "" && owner.UID != in.Cluster.UID
}
