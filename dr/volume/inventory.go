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

	RBD func(namespace string) rbd.Caller
	Err error
	// IsReadOnly is true for the peer of the volume agent. It has no Client, and its objects come from its records.
	IsReadOnly bool
}

// NewInventory returns an inventory without objects.
func NewInventory(c Cluster) *Inventory {
	return &Inventory{Inventory: &pvc.Inventory{Name: c.Name, Client: c.Client}, RBD: c.RBD, Err: c.Err}
}

// ReadInventory stores an error in its result, because some commands go on without one of the clusters.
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

func (i *Inventory) Unreadable(action string, err error) error {
	return obstacle.Unreadable(i.Name, action, err)
}

// Once asks a question about the Ceph cluster of a side only the first time, and then repeats the answer.
func Once[T any](s *Side, question string, ask func() (T, error)) (T, error) {
	return pvc.Once(s.Cluster.Inventory, s.RookNamespace+": "+question, ask)
}

func IsDenied(err error) bool { return apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err) }

// Pools returns a side without an image for each pool that a StorageClass, a protected volume or a rehearsal names.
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
