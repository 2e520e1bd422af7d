package rook

import (
	"fmt"
	"maps"
	"regexp"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/rook/reason"
)

// Type is the type of a Ceph daemon as Rook writes it in the label ceph_daemon_type.
type Type string

// The types that rook-clusterset gives a global IP. A mon differs from the others: it can never change the address that it was created
// with, Rook creates its Service, and lists it in the mon endpoints. rook-clusterset creates the Services of the others.
const (
	Mon Type = "mon"
	OSD Type = "osd"
	MDS Type = "mds"
	Mgr Type = "mgr"
)

// traits are the differences between the types, besides those of a mon.
type traits struct {
	// id matches the IDs that Rook gives to daemons.
	id *regexp.Regexp
	// idLabel is the label with the ID that the Service of the daemon selects.
	idLabel string
	// owner is the kind that controls the Deployments.
	owner string
	// enabledBy is the label of a namespace that enables the type. Such a daemon binds the address that it advertises, so its pod needs
	// that address. Mons and OSDs have no label, because they always get a global IP.
	enabledBy string
}

var traitsOf = map[Type]traits{
	Mon: {id: regexp.MustCompile(`^[a-z]+$`), owner: CephClusterKind},
	// An ID is an int32 in Ceph.
	OSD: {id: regexp.MustCompile(`^(0|[1-9][0-9]{0,8})$`), owner: CephClusterKind, idLabel: OSDIDLabel},
	// The name of the CephFilesystem, and letters.
	MDS: {id: regexp.MustCompile(`^.+-[a-z]+$`), owner: cephFilesystemKind, idLabel: string(MDS), enabledBy: CephFSLabel},
	// There are at most five mgrs. Services of Rook have longer names, such as rook-ceph-mgr-dashboard.
	Mgr: {id: regexp.MustCompile(`^[a-z]$`), owner: CephClusterKind, idLabel: string(Mgr), enabledBy: MgrLabel},
}

// EnabledBy returns the label of a namespace that enables the type, or "" for mons and OSDs.
func (t Type) EnabledBy() string { return traitsOf[t].enabledBy }

// Types returns all types.
func Types() []Type { return slices.Sorted(maps.Keys(traitsOf)) }

// App returns the value of AppLabel for daemons of the type.
func (t Type) App() string { return namePrefix + string(t) }

// ServiceApp returns the value of AppLabel for the Services of daemons of the type. That of a mgr differs from App, because Rook adds
// mgr_role=active to the selector of each Service with that value (rook v1.20 pkg/operator/ceph/cluster/mgr/mgr.go). Rook moves that
// label up to 15 s after a failover, and the new active mgr could not be reached meanwhile.
func (t Type) ServiceApp() string {
	if t == Mgr {
		return Manager + "-" + string(Mgr)
	}
	return t.App()
}

// Waits returns whether a new daemon is only created with its global IP. An MDS or mgr must not wait, because its own cluster needs it.
func (t Type) Waits() bool { return traitsOf[t].enabledBy == "" }

// isID returns whether Rook gives such an ID to a daemon of the type.
func (t Type) isID(id string) bool {
	known, ok := traitsOf[t]
	return ok && known.id.MatchString(id)
}

// EnabledTypes returns the types that the labels of a namespace enable, besides mons and OSDs.
func EnabledTypes(labels map[string]string) []Type {
	return slices.DeleteFunc(Types(), func(t Type) bool { return labels[traitsOf[t].enabledBy] != "true" })
}

// Serves returns whether daemons of the type get global IPs in the CephCluster.
func (c Cluster) Serves(t Type) bool {
	return t.Waits() || slices.Contains(c.EnabledTypes, t) && c.otherPorts(t) == ""
}

// UnsupportedType returns the setting because of which the daemons of an enabled type keep their pod IPs, or an empty State. At their
// global IPs, not even their own cluster would reach them.
func (c Cluster) UnsupportedType() State {
	for _, t := range c.EnabledTypes {
		if !c.Serves(t) {
			why := fmt.Sprintf("each %s keeps its pod IP, because it does not listen on ports %d and %d: %s", t, portV2, portV1, c.otherPorts(t))
			return State{reason.NetworkUnsupported, reason.Shorten(why, maxDetail)}
		}
	}
	return State{}
}

// Controls returns whether the CephCluster controls the daemon, itself or with a CephFilesystem. A namespace has only one CephCluster.
func (c Cluster) Controls(d Daemon) bool {
	return d.Cluster != "" && (d.Cluster == c.Name || traitsOf[d.Type].owner != CephClusterKind)
}
