package volume

import (
	"context"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// inventory is a cluster with the objects that it had when the command began. It has no objects if Err is set.
type inventory struct {
	*pvc.Inventory

	RBD func(namespace string) rbd.Caller
	Err error
	// isReadOnly is true for the peer of the volume agent. It has no Client, and its objects come from its records.
	isReadOnly bool
}

// newInventory returns an inventory without objects.
func newInventory(c Cluster) *inventory {
	return &inventory{Inventory: &pvc.Inventory{Name: c.Name, Client: c.Client}, RBD: c.RBD, Err: c.Err}
}

// readInventory stores an error in its result, because some commands go on without one of the clusters.
func readInventory(ctx context.Context, cluster Cluster, namespace string) *inventory {
	found := newInventory(cluster)
	if cluster.Err != nil {
		found.Err = obstacle.UnreadableError{Cluster: cluster.Name, Err: cluster.Err}
	} else {
		found.Err = found.Read(ctx, namespace)
	}
	return found
}

// readInventories reads both clusters at the same time.
func readInventories(ctx context.Context, r *runner, a, b Cluster) (first, second *inventory) {
	var reading sync.WaitGroup
	reading.Go(func() { first = readInventory(ctx, a, r.Namespace) })
	second = readInventory(ctx, b, r.Namespace)
	reading.Wait()
	return first, second
}

func (i *inventory) unreadable(action string, err error) error {
	return obstacle.Unreadable(i.Name, action, err)
}

// once asks a question about the Ceph cluster of a side only the first time, and then repeats the answer.
func once[T any](s *side, question string, ask func() (T, error)) (T, error) {
	return pvc.Once(s.cluster.Inventory, s.rookNamespace+": "+question, ask)
}
