// Package advertise decides which address the Deployment of a daemon advertises, and writes it into the pod template.
// Its functions are pure: no client, no clock, no log.
package advertise

import (
	"cmp"
	"fmt"
	"net/netip"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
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
	// MoveTo is the address in the MonMove of this mon. It is only needed if IsAsked is true.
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
	if in.isAskedToMove() {
		return in.rewriteTo(in.MoveTo, reason.Rewritten)
	}
	if in.keepsTemplate() {
		return in.keepTemplate()
	}
	if in.Cluster != nil {
		if skip := in.cluster().Unsupported(); skip.Code != "" {
			return admit.Allowed(skip.Code)
		}
	}
	if in.Stored != nil && !in.MayChangeAddress() {
		return in.keepAddress()
	}
	if in.Cluster != nil {
		if in.Cluster.TargetOf(in.Observed()).Kind == inventory.PodIP {
			return in.atPodIP(reason.NotRookDaemon)
		}
		if why := in.Cluster.NetworkProblem(); why.Code != "" && in.Daemon.Type != rook.Mon && !in.isRewritten() {
			return admit.Allowed(why.Code)
		}
	}
	switch {
	case in.IsAsked() && strings.HasPrefix(in.New.Annotations[v1alpha1.AskedAnnotation], v1alpha1.AskedForPodIP):
		return in.atPodIP(reason.AlreadyRight)
	case in.Stored != nil:
		return decideUpdate(in)
	case !in.Daemon.Type.IsMonOrOSD():
		return admit.Allowed(reason.AddressUnknown)
	case in.OtherClient:
		return admit.Allowed(reason.NotRookDaemon)
	}
	return decideCreation(in)
}

// Observed returns the daemon as its stored Deployment and its export show it.
func (in Input) Observed() inventory.Observed {
	d := inventory.Observed{Daemon: in.Daemon, Export: in.Export, Deployed: in.Stored != nil}
	if d.Deployed {
		d.Address, _ = rook.Address(in.Stored)
	}
	return d
}

// HoldsNewDaemons returns whether a new mon or OSD has to wait for its global IP.
func (in Input) HoldsNewDaemons() bool {
	return in.Cluster == nil || in.Cluster.HoldsNew(in.Daemon.Type)
}

// IsAsked returns whether the leader or an admin writes an existing daemon so that admission changes its address now.
func (in Input) IsAsked() bool {
	if in.Stored == nil {
		return false
	}
	asked := in.New.Annotations[v1alpha1.AskedAnnotation]
	return asked != "" && asked != v1alpha1.AskedAtNextUpdate &&
		asked != in.Stored.Annotations[v1alpha1.AskedAnnotation]
}

// isAskedToMove returns whether the write asks for exactly the address in the MonMove of a mon. No other write changes
// the address of a mon, because only the container of a move changes the monmap.
func (in Input) isAskedToMove() bool {
	asked, _, _ := strings.Cut(in.New.Annotations[v1alpha1.AskedAnnotation], " ")
	return in.Daemon.Type == rook.Mon && in.IsAsked() && in.MoveTo.IsValid() && rook.AddressOrNone(asked) == in.MoveTo
}

// DropsNextUpdate returns whether the write removes the value AskedAtNextUpdate from an OSD. Rook does that in an
// update that it builds anew, before which it asks Ceph whether the OSD is ok to stop. Its other writes change the
// stored object, and keep the annotation.
func (in Input) DropsNextUpdate() bool {
	if in.Stored == nil || in.Daemon.Type != rook.OSD {
		return false
	}
	return in.Stored.Annotations[v1alpha1.AskedAnnotation] == v1alpha1.AskedAtNextUpdate &&
		in.New.Annotations[v1alpha1.AskedAnnotation] == ""
}

// MayChangeAddress returns whether the leader or an admin has asked for the write that gives an existing OSD, MDS or
// mgr its target. A restart for any other reason doesn't count, because nothing has checked that the address works.
func (in Input) MayChangeAddress() bool {
	// The annotation can be older than the admin's wish that no address changes.
	isSuspended := in.Cluster != nil && in.Cluster.Settings.MigrationOff
	isNextUpdate := in.DropsNextUpdate() && in.ByOperator && !isSuspended
	return in.Daemon.Type != rook.Mon && (in.IsAsked() || isNextUpdate)
}

// keepsTemplate returns whether the write must not restart an existing daemon, because no client means it to.
func (in Input) keepsTemplate() bool {
	if in.Stored == nil {
		return false
	}
	_, hasAddress := rook.Address(in.New)
	// In its own multi-cluster mode, Rook chooses the addresses.
	isChosenByRook := hasAddress && in.Cluster != nil && in.Cluster.NativeMultiCluster
	// A mon cannot run without an address, so it has none to keep.
	repairsMon := hasAddress && in.Daemon.Type == rook.Mon && !in.isRewritten()
	if in.MayChangeAddress() || isChosenByRook || repairsMon {
		return false
	}
	return differsOnlyInAddress(in.Daemon.Type, &in.New.Spec.Template, &in.Stored.Spec.Template)
}

// keepTemplate returns the decision to store the pod template as it is stored already.
func (in Input) keepTemplate() admit.Decision {
	changes := restoreTemplate(in.Daemon.Type, &in.New.Spec.Template.Spec, &in.Stored.Spec.Template.Spec)
	if len(changes) == 0 {
		return admit.Allowed(reason.AlreadyRight)
	}
	return admit.Decision{Action: admit.Rewrite, Code: reason.AddressKept, Changes: changes}
}

// isRewritten returns whether the daemon runs at a fixed address, which an OSD has only from rook-clusterset.
func (in Input) isRewritten() bool {
	if in.Stored == nil {
		return false
	}
	_, ok := rook.Address(in.Stored)
	return ok
}

// cluster adds the versions in the labels of the Deployment, because the status of the CephCluster may not have them
// yet.
func (in Input) cluster() inventory.Cluster {
	c := *in.Cluster
	c.RookVersion = cmp.Or(c.RookVersion, in.New.Labels[rook.RookVersionLabel])
	c.CephVersion = cmp.Or(c.CephVersion, in.New.Labels[rook.CephVersionLabel])
	return c
}

// atPodIP returns the decision to let an OSD, MDS or mgr use its pod IP. unchanged is the reason if it already does.
func (in Input) atPodIP(unchanged reason.Code) admit.Decision {
	if _, fixed := rook.Address(in.New); !fixed {
		return admit.Allowed(unchanged)
	}
	return in.rewriteTo(netip.Addr{}, reason.PodIPRestored)
}

// keepAddress returns the decision to let an existing daemon restart at the address that it has.
func (in Input) keepAddress() admit.Decision {
	if stored, ok := rook.Address(in.Stored); ok {
		return in.rewriteTo(stored, reason.AddressKept)
	}
	switch {
	case in.Daemon.Type != rook.Mon:
		return in.atPodIP(reason.AlreadyRight)
	case in.Export.Advertised.IsValid():
		return in.rewriteTo(in.Export.Advertised, reason.AddressKept)
	}
	return admit.Allowed(reason.Malformed)
}

// decideUpdate gives an OSD, MDS or mgr the global IP of its export, in a write that asks for it.
func decideUpdate(in Input) admit.Decision {
	otherwise := admit.Allowed(reason.AddressUnknown)
	switch {
	case in.Cluster != nil && in.Cluster.Provider.Excludes(in.Export.GlobalIP):
		// The leader replaces the Service, and the daemon takes its address at a later update.
	case in.Export.Ready() && in.InUseBy != "":
		// Another daemon uses this global IP, so the OSD keeps its address until the conflict is resolved.
		otherwise = admit.Decision{
			Code: reason.UsedByAnother, Message: inventory.InUseMessage(in.Export.GlobalIP, in.InUseBy),
		}
	case in.Export.Ready():
		d := in.rewriteTo(in.Export.GlobalIP, reason.Rewritten)
		if d.Code != reason.AddressFamilyMismatch {
			return d
		}
		// Keep the address that it has.
		otherwise = d
	}
	if in.isRewritten() {
		return in.keepAddress()
	}
	return otherwise
}

// decideCreation gives a new daemon its global IP, or waits for it.
func decideCreation(in Input) admit.Decision {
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
		return in.create(in.Export.Advertised, reason.AddressKept)
	case !in.HoldsNewDaemons() && !in.Export.Ready(), in.isDeferred():
		return in.asWritten()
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
	return in.create(in.Export.GlobalIP, reason.Rewritten)
}

// isDeferred returns whether a new daemon keeps Rook's address although it has a global IP. A mon that is already
// listed at its global IP gets it, because mon_host has that address too.
func (in Input) isDeferred() bool {
	isListedAtGlobalIP := in.Listed.IsValid() && in.Listed == in.Export.GlobalIP
	return in.Cluster.Defers(in.Daemon.Type) && !isListedAtGlobalIP
}

// asWritten lets Rook create a daemon without a global IP, unless its list has the mon at another address.
func (in Input) asWritten() admit.Decision {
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

func (in Input) create(address netip.Addr, why reason.Code) admit.Decision {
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

// rewriteTo returns the decision to give the Deployment the address, or why it is not changed.
func (in Input) rewriteTo(ip netip.Addr, why reason.Code) admit.Decision {
	changes, code := plan(in.Daemon, in.New, ip, in.ownAddressOf())
	switch code {
	case reason.Rewritten:
		return admit.Decision{Action: admit.Rewrite, Code: why, Changes: changes}
	case reason.AddressFamilyMismatch:
		return admit.Decision{Code: code, Message: ip.String()}
	}
	return admit.Allowed(code)
}
