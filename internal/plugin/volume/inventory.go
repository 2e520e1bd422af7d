package volume

import (
	"context"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/pvc"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// inventory is a cluster with the objects that it had when the command began. It has none if Err is set.
type inventory struct {
	*pvc.Inventory

	RBD func(namespace string) rbd.Caller
	Err error
}

// newInventory returns a cluster without objects.
func newInventory(c Cluster) *inventory {
	return &inventory{Inventory: &pvc.Inventory{Name: c.Name, Client: c.Client}, RBD: c.RBD, Err: c.Err}
}

// readInventory stores an error in the result, because most commands go on without one of the clusters.
func readInventory(ctx context.Context, cluster Cluster, namespace string) *inventory {
	found := newInventory(cluster)
	if cluster.Err != nil {
		found.Err = obstacle.UnreadableError{Cluster: cluster.Name, Err: cluster.Err}
	} else {
		found.Err = found.Read(ctx, namespace)
	}
	return found
}

func (i *inventory) unreadable(action string, err error) error {
	return obstacle.Unreadable(i.Name, action, err)
}

// emptyReplica returns a volume of which nothing is known in this cluster.
func (i *inventory) emptyReplica() *replica {
	return &replica{Volume: pvc.Volume{Cluster: i.Inventory}, cluster: i}
}

// readInventories reads both clusters at the same time.
func (r Run) readInventories(ctx context.Context, a, b Cluster) (first, second *inventory) {
	var reading sync.WaitGroup
	reading.Go(func() { first = readInventory(ctx, a, r.Namespace) })
	second = readInventory(ctx, b, r.Namespace)
	reading.Wait()
	return first, second
}

// once asks a question about the Ceph cluster of a replica only the first time, and then repeats the answer.
func once[T any](c *replica, question string, ask func() (T, error)) (T, error) {
	return pvc.Once(c.cluster.Inventory, c.rookNamespace+": "+question, ask)
}
