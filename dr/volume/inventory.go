package volume

import (
	"context"
	"slices"
	"sync"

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

// ReadInventory reads a cluster's objects, with the PVCs of one namespace, or of all if namespace is empty. A failure
// is stored in Inventory.Err instead of being returned, because some commands continue with only one cluster.
func ReadInventory(ctx context.Context, cluster Cluster, namespace string) *Inventory {
	found := NewInventory(cluster)
	if cluster.Err != nil {
		found.Err = obstacle.UnreadableError{Cluster: cluster.Name, Err: cluster.Err}
	} else {
		found.Err = found.Read(ctx, namespace)
	}
	return found
}

// ReadInventories reads both clusters at the same time.
func ReadInventories(ctx context.Context, r *Runner, a, b Cluster) (first, second *Inventory) {
	var reading sync.WaitGroup
	reading.Go(func() { first = ReadInventory(ctx, a, r.Namespace) })
	second = ReadInventory(ctx, b, r.Namespace)
	reading.Wait()
	return first, second
}

// Unreadable wraps the error of a request to this cluster in an obstacle.UnreadableError. action says what was
// attempted, such as "list the pods". It returns nil if err is nil.
func (i *Inventory) Unreadable(action string, err error) error {
	return obstacle.Unreadable(i.Name, action, err)
}

// Once caches a request to the Ceph cluster of a side for as long as its inventory is used. It only calls ask the first
// time that it sees the question, which is the key of the cache, and returns the same result afterwards.
func Once[T any](s *Side, question string, ask func() (T, error)) (T, error) {
	return pvc.Once(s.Cluster.Inventory, s.RookNamespace+": "+question, ask)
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
		if !isKnown && l.hasPool() {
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
