package rook

import (
	"maps"
	"regexp"
	"slices"
)

// Type is the type of a Ceph daemon as Rook writes it in the label ceph_daemon_type.
type Type string

// The types that rook-clusterset gives a global IP. A mon differs from the others: it stores the address of its first
// start, which --public-addr alone does not change. Rook creates its Service, and lists it in the mon endpoints.
// rook-clusterset creates the Services of the others.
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
}

var traitsOf = map[Type]traits{
	Mon: {id: regexp.MustCompile(`^[a-z]+$`), owner: CephClusterKind},
	// An ID is an int32 in Ceph.
	OSD: {id: regexp.MustCompile(`^(0|[1-9][0-9]{0,8})$`), owner: CephClusterKind, idLabel: OSDIDLabel},
	// The name of the CephFilesystem, and letters.
	MDS: {id: regexp.MustCompile(`^.+-[a-z]+$`), owner: cephFilesystemKind, idLabel: string(MDS)},
	// There are at most five mgrs. Services of Rook have longer names, such as rook-ceph-mgr-dashboard.
	Mgr: {id: regexp.MustCompile(`^[a-z]$`), owner: CephClusterKind, idLabel: string(Mgr)},
}

// IDLabel returns the label of a pod that has the ID of the daemon. It is empty for a mon.
func (t Type) IDLabel() string { return traitsOf[t].idLabel }

// OwnerKind returns the kind that controls the Deployments.
func (t Type) OwnerKind() string { return traitsOf[t].owner }

// Types returns all types.
func Types() []Type { return slices.Sorted(maps.Keys(traitsOf)) }

// App returns the value of AppLabel for daemons of the type.
func (t Type) App() string { return NamePrefix + string(t) }

// IsMonOrOSD returns whether daemons of the type can advertise another address than they bind. An MDS or mgr cannot.
func (t Type) IsMonOrOSD() bool { return t == Mon || t == OSD }

// IsID returns whether Rook gives such an ID to a daemon of the type.
func (t Type) IsID(id string) bool {
	known, ok := traitsOf[t]
	return ok && known.id.MatchString(id)
}
