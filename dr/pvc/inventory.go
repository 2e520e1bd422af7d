package pvc

import (
	"context"
	"sync"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// Inventory holds the client for one cluster, and the storage objects that the cluster had when Read was called.
//
// The writes of a Volume don't show in its Inventory. Volumes that are worked on in parallel can therefore look at each
// other's objects without a lock. Only the methods FreeName, Rename and RefreshRival of Volume change an Inventory,
// and they may only be called while nothing else uses it.
type Inventory struct {
	Name   string
	Client client.Client

	// Claims only contains the PVCs in the namespace that was passed to Read. It is nil until Read succeeds.
	Claims map[types.NamespacedName]*corev1.PersistentVolumeClaim
	// Volumes must be complete before a Volume is used, because they are only indexed once.
	Volumes []corev1.PersistentVolume
	Classes []storagev1.StorageClass
	// CannotReadSecrets is true if the client isn't allowed to read Secrets, so that no function tries to.
	CannotReadSecrets bool
	// CannotReadStatefulSets is the same for StatefulSets.
	CannotReadStatefulSets bool

	// namespace is the namespace that was passed to Read, and is empty for all namespaces.
	namespace string
	// freedNames holds the names of the PVCs that Volume.FreeName has removed from Claims.
	freedNames sets.Set[types.NamespacedName]
	// renamed holds the PVCs that Volume.Rename has chosen, by the names of their PersistentVolumes.
	renamed map[string]*corev1.PersistentVolumeClaim
	// retired holds the names of the PersistentVolumes for which Volume.FreeName has been called.
	retired sets.Set[string]
	// results is the cache of Once. It maps each key to a function that returns the cached result.
	results sync.Map
}

// Read lists the PersistentVolumes, the StorageClasses, and the PVCs in the namespace. An empty namespace means all
// namespaces. If that fails or the context ends, Read returns an obstacle.UnreadableError.
func (i *Inventory) Read(ctx context.Context, namespace string) error {
	claims := &corev1.PersistentVolumeClaimList{}
	volumes := &corev1.PersistentVolumeList{}
	classes := &storagev1.StorageClassList{}
	// The client's API discovery ignores the context, so the requests run in a goroutine that can be abandoned.
	done := make(chan error, 1)
	go func() {
		err := i.Client.List(ctx, claims, client.InNamespace(namespace))
		if err == nil {
			err = i.Client.List(ctx, volumes)
		}
		if err == nil {
			err = i.Client.List(ctx, classes)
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
		return i.unreadable("list the volumes", err)
	}
	i.namespace = namespace
	i.Volumes = volumes.Items
	i.Classes = classes.Items
	i.Claims = map[types.NamespacedName]*corev1.PersistentVolumeClaim{}
	for n := range claims.Items {
		i.Claims[client.ObjectKeyFromObject(&claims.Items[n])] = &claims.Items[n]
	}
	return nil
}

func (i *Inventory) unreadable(action string, err error) error {
	return obstacle.Unreadable(i.Name, action, err)
}

// Once calls fetch the first time it sees a key for this cluster, and returns the same result or error from then on.
// This lets many volumes share one request. It is safe for concurrent use, and a key must always be used with the same
// type T.
func Once[T any](i *Inventory, key string, fetch func() (T, error)) (T, error) {
	stored, _ := i.results.LoadOrStore(key, sync.OnceValues(fetch))
	result, _ := stored.(func() (T, error))
	return result()
}

// volumeNamed returns one of the Volumes, or nil.
func (i *Inventory) volumeNamed(name string) *corev1.PersistentVolume {
	byName, _ := Once(i, "PersistentVolumes by name", func() (map[string]*corev1.PersistentVolume, error) {
		byName := map[string]*corev1.PersistentVolume{}
		for n := range i.Volumes {
			byName[i.Volumes[n].Name] = &i.Volumes[n]
		}
		return byName, nil
	})
	return byName[name]
}

// volumesFor returns the Volumes whose claimRef is in a namespace. The caller must not modify the result.
func (i *Inventory) volumesFor(namespace string) []*corev1.PersistentVolume {
	byNamespace, _ := Once(i, "PersistentVolumes by namespace", func() (map[string][]*corev1.PersistentVolume, error) {
		byNamespace := map[string][]*corev1.PersistentVolume{}
		for n := range i.Volumes {
			if ref := i.Volumes[n].Spec.ClaimRef; ref != nil {
				byNamespace[ref.Namespace] = append(byNamespace[ref.Namespace], &i.Volumes[n])
			}
		}
		return byNamespace, nil
	})
	return byNamespace[namespace]
}

// Namespace returns the named Namespace, or an empty object if it doesn't exist. Only the first call lists the
// namespaces, so the result can be out of date.
func (i *Inventory) Namespace(ctx context.Context, name string) (*corev1.Namespace, error) {
	all, err := Once(i, "namespaces", func() (map[string]*corev1.Namespace, error) {
		list := &corev1.NamespaceList{}
		err := i.Client.List(ctx, list)
		byName := map[string]*corev1.Namespace{}
		for n := range list.Items {
			byName[list.Items[n].Name] = &list.Items[n]
		}
		return byName, i.unreadable("list the namespaces", err)
	})
	if all[name] == nil {
		return &corev1.Namespace{}, err
	}
	return all[name], nil
}
