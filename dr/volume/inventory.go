package volume

import (
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// Inventory is a cluster with the objects that it had when the command began. It has no objects if Err is set.
type Inventory struct {
	*pvc.Inventory

	// RBD returns the connection to the Ceph cluster in one of Rook's namespaces.
	RBD func(namespace string) rbd.Caller
	// Err says why the cluster couldn't be read.
	Err error
	// IsReadOnly is true for the peer of the volume agent. It has no Client, and its objects come from its records.
	IsReadOnly bool
}

// NewInventory returns an inventory without objects.
func NewInventory(c Cluster) *Inventory {
	return &Inventory{Inventory: &pvc.Inventory{Name: c.Name, Client: c.Client}, RBD: c.RBD, Err: c.Err}
}

// Unreadable wraps the error of a request to this cluster in an obstacle.UnreadableError. action says what was
// attempted, such as "list the pods". It returns nil if err is nil.
func (i *Inventory) Unreadable(action string, err error) error {
	return obstacle.Unreadable(i.Name, action, err)
}

// IsDenied returns whether an API server has rejected a request because of the user's credentials or permissions.
func IsDenied(err error) bool { return apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err) }

// Pools returns the pools that the cluster's StorageClasses, protected volumes and rehearsals refer to, each as a side
// without an image.
func (i *Inventory) Pools() []*Side {
	var pools []*Side
	add := func(l Location) {
		l.ImageName = ""
		isKnown := slices.ContainsFunc(pools, func(s *Side) bool { return s.Location == l })
		if !isKnown && l.HasPool() {
			pools = append(pools, &Side{Cluster: i, Location: l})
		}
	}
	for _, class := range i.Classes {
		for _, pool := range pvc.PoolsOf(class) {
			add(Location{RookNamespace: class.Parameters["clusterID"], PoolName: pool})
		}
	}
	for _, s := range i.MarkedSides() {
		add(s.Location)
	}
	for n := range i.Volumes {
		if l, _ := Locate(&i.Volumes[n]); pvc.IsOfRehearsal(i.Volumes[n].Name) {
			add(l)
		}
	}
	return pools
}
