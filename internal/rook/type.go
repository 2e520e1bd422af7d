package rook

import (
	"maps"
	"regexp"
	"slices"
)

// Type is the type of a Ceph daemon as Rook writes it in the label ceph_daemon_type.
type Type string

// The types of daemons that can get a global IP. Mons are special in several ways. A mon stores the address that it
// first starts with, so changing --public-addr isn't enough to move it. Rook also creates a mon's Service and lists the
// mon in the mon endpoints, whereas rook-clusterset creates the Services of all other types.
const (
	Mon Type = "mon"
	OSD Type = "osd"
	MDS Type = "mds"
	Mgr Type = "mgr"
)

// traits describes how Rook names, labels and owns the daemons of one type.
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
	// An MDS ID is the name of the CephFilesystem followed by a suffix of letters.
	MDS: {id: regexp.MustCompile(`^.+-[a-z]+$`), owner: cephFilesystemKind, idLabel: string(MDS)},
	// There are at most five mgrs, so one letter is enough. That excludes Rook's other Services, such as
	// rook-ceph-mgr-dashboard.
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

// IsMonOrOSD reports whether the type is Mon or OSD. These daemons can advertise a different address from the one that
// they bind to, which an MDS or mgr can't.
func (t Type) IsMonOrOSD() bool { return t == Mon || t == OSD }

// IsID reports whether id has the form that Rook uses for daemons of this type.
func (t Type) IsID(id string) bool {
	known, ok := traitsOf[t]
	return ok && known.id.MatchString(id)
}
