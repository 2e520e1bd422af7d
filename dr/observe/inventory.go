package observe

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// ReadInventory reads a cluster's objects, with the PVCs of one namespace, or of all if namespace is empty. A failure
// is stored in Inventory.Err instead of being returned, because some commands continue with only one cluster.
func ReadInventory(ctx context.Context, cluster volume.Cluster, namespace string) *volume.Inventory {
	found := volume.NewInventory(cluster)
	if cluster.Err != nil {
		found.Err = obstacle.UnreadableError{Cluster: cluster.Name, Err: cluster.Err}
	} else {
		found.Err = found.Read(ctx, namespace)
	}
	return found
}

// Once caches a request to the Ceph cluster of a side for as long as its inventory is used. It only calls ask the first
// time that it sees the question, which is the key of the cache, and returns the same result afterwards.
func Once[T any](s *volume.Side, question string, ask func() (T, error)) (T, error) {
	return pvc.Once(s.Cluster.Inventory, s.RookNamespace+": "+question, ask)
}

// Omap returns the entries of one of the objects of package records in the side's pool. It only reads them once.
func Omap(ctx context.Context, s *volume.Side, object string) (records.Omap, error) {
	found, err := readObject(ctx, s, object)
	return found.Entries, err
}

func readObject(ctx context.Context, s *volume.Side, object string) (records.Object, error) {
	return Once(s, object+" of "+s.PoolName,
		func() (records.Object, error) { return records.ReadObject(ctx, s, object) })
}
