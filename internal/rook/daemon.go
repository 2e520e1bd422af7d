package rook

import (
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// Daemon is one daemon of a Rook cluster.
type Daemon struct {
	Type      Type
	ID        string
	Namespace string
	// Cluster is the name of the CephCluster that controls the daemon, or of the CephFilesystem of an MDS. It can be
	// empty.
	Cluster string
}

const (
	// NamePrefix is the common prefix of the names of all daemons' Deployments and Services.
	NamePrefix   = "rook-ceph-"
	canarySuffix = "-canary"
)

// Name returns the name of the Deployment, the Service and the export.
func (d Daemon) Name() string {
	return NamePrefix + string(d.Type) + "-" + d.ID
}

// Key returns the namespace and the name of the daemon's Deployment, Service and export.
func (d Daemon) Key() types.NamespacedName {
	return types.NamespacedName{Namespace: d.Namespace, Name: d.Name()}
}

// String returns the daemon as messages name it, for example: mon "a".
func (d Daemon) String() string {
	return string(d.Type) + ` "` + d.ID + `"`
}

// ParseName returns the type and the ID of the daemon with this name.
func ParseName(name string) (Type, string, bool) {
	rest, ok := strings.CutPrefix(name, NamePrefix)
	kind, id, _ := strings.Cut(rest, "-")
	if !ok || !Type(kind).IsID(id) {
		return "", "", false
	}
	return Type(kind), id, true
}

// IdentifyManaged is like Identify, but also requires a CephCluster or CephFilesystem to control the Deployment.
func IdentifyManaged(d *appsv1.Deployment) (Daemon, reason.Code) {
	daemon, code := Identify(d)
	if code == "" && daemon.Cluster == "" {
		return Daemon{}, reason.NotRookDaemon
	}
	return daemon, code
}

// Identify returns the daemon that a Deployment runs, judging by the name and the labels that Rook sets, regardless of
// its owner. If the Deployment isn't that of an ordinary daemon, the code says why. Otherwise the code is empty.
func Identify(d *appsv1.Deployment) (Daemon, reason.Code) {
	app := d.Labels[AppLabel]
	if app == FloatingMonApp {
		return Daemon{}, reason.FloatingMon
	}
	// A canary is a temporary Deployment with which Rook finds out where a new mon can be scheduled.
	_, hasCanaryLabel := d.Labels[CanaryLabel]
	hasCanaryName := app == MonApp && strings.HasSuffix(d.Name, canarySuffix)
	if hasCanaryLabel || hasCanaryName {
		return Daemon{}, reason.Canary
	}
	kind, id, ok := ParseName(d.Name)
	if !ok || app != kind.App() || d.Labels[DaemonTypeLabel] != string(kind) || d.Labels[DaemonIDLabel] != id {
		return Daemon{}, reason.NotRookDaemon
	}
	daemon := Daemon{Type: kind, ID: id, Namespace: d.Namespace}
	// +guard=daemon-without-owner
	if owner := metav1.GetControllerOfNoCopy(d); owner != nil && isOfRook(*owner, traitsOf[kind].owner) {
		daemon.Cluster = owner.Name
	}
	return daemon, ""
}
