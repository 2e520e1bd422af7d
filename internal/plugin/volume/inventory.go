package volume

import (
	"context"
	"sync"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
)

// inventory is a cluster with the objects that it had when the command began. It has none if Err is set.
type inventory struct {
	Cluster

	// claims are those of the selected namespace.
	claims  map[types.NamespacedName]*corev1.PersistentVolumeClaim
	volumes []corev1.PersistentVolume
	classes []storagev1.StorageClass
	// answers has a function for each question that is asked only once.
	answers sync.Map
}

// readInventory stores an error in the result, because most commands go on without one of the clusters.
func readInventory(ctx context.Context, cluster Cluster, namespace string) *inventory {
	found := &inventory{Cluster: cluster}
	if cluster.Err != nil {
		found.Err = obstacle.UnreadableError{Cluster: cluster.Name, Err: cluster.Err}
		return found
	}
	claims, volumes := &corev1.PersistentVolumeClaimList{}, &corev1.PersistentVolumeList{}
	classes := &storagev1.StorageClassList{}
	// The discovery of kinds ignores the context.
	done := make(chan error, 1)
	go func() {
		err := cluster.Client.List(ctx, claims, client.InNamespace(namespace))
		if err == nil {
			err = cluster.Client.List(ctx, volumes)
		}
		if err == nil {
			err = cluster.Client.List(ctx, classes)
		}
		done <- err
	}()
	var err error
	select {
	case err = <-done:
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	if err != nil {
		found.Err = cluster.unreadable("list the volumes", err)
		return found
	}
	found.volumes, found.classes = volumes.Items, classes.Items
	found.claims = map[types.NamespacedName]*corev1.PersistentVolumeClaim{}
	for i := range claims.Items {
		found.claims[client.ObjectKeyFromObject(&claims.Items[i])] = &claims.Items[i]
	}
	return found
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
	stored, _ := c.cluster.answers.LoadOrStore([2]string{c.rookNamespace, question}, sync.OnceValues(ask))
	answer, _ := stored.(func() (T, error))
	return answer()
}
