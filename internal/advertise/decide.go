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
	"github.com/rook-clusterset/rook-clusterset/internal/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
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
// pod template, unless the write is meant to restart it.
func Decide(f Input) admit.Decision {
	if f.New.Spec.Template.Spec.HostNetwork {
		return admit.Allowed(reason.HostNetwork)
	}
	if f.Cluster != nil && !f.Cluster.Controls(f.Daemon) {
		return admit.Allowed(reason.NotRookDaemon)
	}
	// +guard=move-needs-record
	if f.isAskedToMove() {
		return f.rewriteTo(f.MoveTo, reason.Rewritten)
	}
	if f.keepsTemplate() {
		return f.keepTemplate()
	}
	if f.Cluster != nil {
		if skip := f.cluster().Unsupported(); skip.Code != "" {
			return admit.Allowed(skip.Code)
		}
		if f.Cluster.TargetOf(f.Observed()).Kind == inventory.PodIP {
			return f.atPodIP(reason.NotRookDaemon)
		}
		if why := f.Cluster.NetworkProblem(); why.Code != "" && f.Daemon.Type != rook.Mon && !f.isRewritten() {
			return admit.Allowed(why.Code)
		}
	}
	switch {
	case f.Daemon.Type != rook.Mon && f.IsAsked() &&
		strings.HasPrefix(f.New.Annotations[v1alpha1.AskedAnnotation], v1alpha1.AskedForPodIP):
		return f.atPodIP(reason.AlreadyRight)
	case f.Stored != nil:
		return decideUpdate(f)
	case !f.Daemon.Type.IsMonOrOSD():
		return admit.Allowed(reason.AddressUnknown)
	case f.OtherClient:
		return admit.Allowed(reason.NotRookDaemon)
	}
	return decideCreation(f)
}

// Observed returns the daemon as its stored Deployment and its export show it.
func (f Input) Observed() inventory.Observed {
	d := inventory.Observed{Daemon: f.Daemon, Export: f.Export, Deployed: f.Stored != nil}
	if d.Deployed {
		d.Address, _ = rook.Address(f.Stored)
	}
	return d
}

// HoldsNewDaemons returns whether a new mon or OSD has to wait for its global IP.
func (f Input) HoldsNewDaemons() bool { return f.Cluster == nil || f.Cluster.HoldsNewDaemons() }

// IsAsked returns whether the leader or an admin writes an existing daemon so that admission changes its address now.
func (f Input) IsAsked() bool {
	if f.Stored == nil {
		return false
	}
	asked := f.New.Annotations[v1alpha1.AskedAnnotation]
	return asked != "" && asked != v1alpha1.AskedAtNextUpdate && asked != f.Stored.Annotations[v1alpha1.AskedAnnotation]
}

// isAskedToMove returns whether the write asks for exactly the address in the MonMove of a mon. No other write changes
// the address of a mon, because only the container of a move changes the monmap.
func (f Input) isAskedToMove() bool {
	asked, _, _ := strings.Cut(f.New.Annotations[v1alpha1.AskedAnnotation], " ")
	return f.Daemon.Type == rook.Mon && f.IsAsked() && f.MoveTo.IsValid() && rook.AddressOrNone(asked) == f.MoveTo
}

// DropsNextUpdate returns whether the write removes the value AskedAtNextUpdate from an OSD. Rook does that in an
// update that it builds anew, before which it asks Ceph whether the OSD is ok to stop. Its other writes change the
// stored object, and keep the annotation.
func (f Input) DropsNextUpdate() bool {
	if f.Stored == nil || f.Daemon.Type != rook.OSD {
		return false
	}
	return f.Stored.Annotations[v1alpha1.AskedAnnotation] == v1alpha1.AskedAtNextUpdate &&
		f.New.Annotations[v1alpha1.AskedAnnotation] == ""
}

// keepsTemplate returns whether the write must not restart an existing daemon, because no client means it to.
func (f Input) keepsTemplate() bool {
	if f.Stored == nil {
		return false
	}
	isAsked := f.IsAsked() && f.Daemon.Type != rook.Mon
	isNextUpdate := f.DropsNextUpdate() && f.ByOperator
	_, hasAddress := rook.Address(f.New)
	// In its own multi-cluster mode, Rook chooses the addresses.
	isChosenByRook := hasAddress && f.Cluster != nil && f.Cluster.NativeMultiCluster
	// A mon cannot run without an address, so it has none to keep.
	repairsMon := hasAddress && f.Daemon.Type == rook.Mon && !f.isRewritten()
	if isAsked || isNextUpdate || isChosenByRook || repairsMon {
		return false
	}
	return differsOnlyInAddress(f.Daemon.Type, &f.New.Spec.Template, &f.Stored.Spec.Template)
}

// keepTemplate returns the decision to store the pod template as it is stored already.
func (f Input) keepTemplate() admit.Decision {
	changes := restoreTemplate(f.Daemon.Type, &f.New.Spec.Template.Spec, &f.Stored.Spec.Template.Spec)
	if len(changes) == 0 {
		return admit.Allowed(reason.AlreadyRight)
	}
	return admit.Decision{Action: admit.Rewrite, Code: reason.AddressKept, Changes: changes}
}

// isRewritten returns whether the daemon runs at a fixed address, which an OSD has only from rook-clusterset.
func (f Input) isRewritten() bool {
	if f.Stored == nil {
		return false
	}
	_, ok := rook.Address(f.Stored)
	return ok
}

// cluster adds the versions in the labels of the Deployment, because the status of the CephCluster may not have them
// yet.
func (f Input) cluster() inventory.Cluster {
	c := *f.Cluster
	c.RookVersion = cmp.Or(c.RookVersion, f.New.Labels[rook.RookVersionLabel])
	c.CephVersion = cmp.Or(c.CephVersion, f.New.Labels[rook.CephVersionLabel])
	return c
}

// atPodIP returns the decision to let an OSD, MDS or mgr use its pod IP. unchanged is the reason if it already does.
func (f Input) atPodIP(unchanged reason.Code) admit.Decision {
	if _, fixed := rook.Address(f.New); !fixed {
		return admit.Allowed(unchanged)
	}
	return f.rewriteTo(netip.Addr{}, reason.PodIPRestored)
}

// decideUpdate decides on an update that restarts the daemon. It keeps the address of a mon, and gives any other daemon
// the global IP of its export.
func decideUpdate(f Input) admit.Decision {
	otherwise := admit.Allowed(reason.AddressUnknown)
	switch {
	case f.Daemon.Type == rook.Mon:
		otherwise = admit.Allowed(reason.Malformed)
	case f.Cluster != nil && f.Cluster.Provider.Excludes(f.Export.GlobalIP):
		// The leader replaces the Service, and the daemon takes its address at a later update.
	case f.Export.Ready() && f.InUseBy != "":
		// Another daemon uses this global IP, so the OSD keeps its address until the conflict is resolved.
		otherwise = admit.Decision{
			Code: reason.UsedByAnother, Message: inventory.InUseMessage(f.Export.GlobalIP, f.InUseBy),
		}
	case f.Export.Ready():
		d := f.rewriteTo(f.Export.GlobalIP, reason.Rewritten)
		if d.Code != reason.AddressFamilyMismatch {
			return d
		}
		// Keep the address that it has.
		otherwise = d
	}
	if stored, ok := rook.Address(f.Stored); ok {
		return f.rewriteTo(stored, reason.AddressKept)
	}
	if f.Export.Advertised.IsValid() {
		return f.rewriteTo(f.Export.Advertised, reason.AddressKept)
	}
	return otherwise
}

// decideCreation gives a new daemon its global IP, or waits for it.
func decideCreation(f Input) admit.Decision {
	daemon := f.Daemon
	switch {
	case f.Cluster == nil:
		return admit.HoldOrRefuse(daemon, reason.ClusterUnknown, "it "+reason.ClusterUnknown.Sentence(), f.HoldEnded)
	case f.hasOtherOwner():
		// The CephCluster was deleted and created again. Either the cache has the old one, or the Deployment belongs to
		// the old one and will be garbage-collected.
		return admit.HoldOrRefuse(daemon, reason.ClusterUnknown,
			"it belongs to an older or newer CephCluster with this name", f.HoldEnded)
	case f.Export.Advertised.IsValid():
		return f.create(f.Export.Advertised, reason.AddressKept)
	case !f.HoldsNewDaemons() && !f.Export.Ready():
		return f.asWritten()
	case f.Export.Exists && !f.Export.Managed:
		// Waiting would not help, because rook-clusterset never changes an export of another owner.
		_, obstacle := f.Export.Obstacle(daemon)
		return admit.Decision{
			Action: admit.Refuse, Code: reason.ExportForeign, Message: admit.NotReady(daemon, obstacle),
		}
	case !f.Export.Ready():
		code, obstacle := f.Export.Obstacle(daemon)
		return admit.HoldOrRefuse(daemon, code, obstacle, f.HoldEnded)
	case f.InUseBy != "":
		return admit.HoldOrRefuse(daemon, reason.UsedByAnother, inventory.InUseMessage(f.Export.GlobalIP, f.InUseBy),
			f.HoldEnded)
	case daemon.Type == rook.Mon && f.Listed.IsValid() && f.Listed != f.Export.GlobalIP:
		// The Service was created again after Rook stored its addresses. mon_host has the lost address too, and a mon
		// that starts with it never gets a rank. Rook stores the new address when it retries.
		return admit.Decision{Action: admit.Refuse, Code: reason.EndpointWrong, Message: fmt.Sprintf(
			"%s cannot be given its global IP %s: it %s, %s; Rook will retry",
			daemon, f.Export.GlobalIP, reason.EndpointWrong.Sentence(), f.Listed)}
	}
	return f.create(f.Export.GlobalIP, reason.Rewritten)
}

// asWritten lets Rook create a daemon without a global IP, unless its list has the mon at another address.
func (f Input) asWritten() admit.Decision {
	if written, _ := rook.Address(f.New); f.Listed.IsValid() && f.Listed != written {
		return admit.Decision{Action: admit.Refuse, Code: reason.EndpointWrong, Message: fmt.Sprintf(
			"%s cannot be created at %s: it %s, %s; Rook will retry",
			f.Daemon, written, reason.EndpointWrong.Sentence(), f.Listed)}
	}
	return admit.Allowed(cmp.Or(f.Cluster.Goal().ExcludesPeers.Code, reason.AddressUnknown))
}

func (f Input) create(address netip.Addr, why reason.Code) admit.Decision {
	d := f.rewriteTo(address, why)
	// An OSD can take its global IP at a later update. A mon that cannot be rewritten would keep its ClusterIP,
	// while everything that Rook writes contains its global IP.
	if f.Daemon.Type == rook.Mon && (d.Code == reason.AddressFamilyMismatch || d.Code == reason.Malformed) {
		d.Action = admit.Refuse
		d.Message = fmt.Sprintf("%s cannot be given its global IP %s: its Deployment %s; Rook will retry",
			f.Daemon, address, d.Code.Sentence())
	}
	return d
}

func (f Input) hasOtherOwner() bool {
	owner := metav1.GetControllerOfNoCopy(f.New)
	return f.Cluster.UID != "" && owner.UID != "" && owner.UID != f.Cluster.UID
}

// rewriteTo returns the decision to give the Deployment the address, or why it is not changed.
func (f Input) rewriteTo(ip netip.Addr, why reason.Code) admit.Decision {
	changes, code := plan(f.Daemon, f.New, ip, f.ownAddressOf())
	switch code {
	case reason.Rewritten:
		return admit.Decision{Action: admit.Rewrite, Code: why, Changes: changes}
	case reason.AddressFamilyMismatch:
		return admit.Decision{Code: code, Message: ip.String()}
	}
	return admit.Allowed(code)
}
