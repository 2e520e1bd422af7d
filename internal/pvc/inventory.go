package pvc

import (
	"context"
	"sync"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
)

// Inventory is a cluster with the objects that it had when the command began.
type Inventory struct {
	Name   string
	Client client.Client

	// Claims are those of the selected namespace.
	Claims  map[types.NamespacedName]*corev1.PersistentVolumeClaim
	Volumes []corev1.PersistentVolume
	Classes []storagev1.StorageClass
	// answers has a function for each question that is asked only once.
	answers sync.Map
}

// Read lists the objects. An empty namespace stands for all.
func (i *Inventory) Read(ctx context.Context, namespace string) error {
	claims, volumes := &corev1.PersistentVolumeClaimList{}, &corev1.PersistentVolumeList{}
	classes := &storagev1.StorageClassList{}
	// The discovery of kinds ignores the context.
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
	i.Volumes, i.Classes = volumes.Items, classes.Items
	i.Claims = map[types.NamespacedName]*corev1.PersistentVolumeClaim{}
	for n := range claims.Items {
		i.Claims[client.ObjectKeyFromObject(&claims.Items[n])] = &claims.Items[n]
	}
	return nil
}

func (i *Inventory) unreadable(action string, err error) error {
	return obstacle.Unreadable(i.Name, action, err)
}

// Once asks a question about the cluster only the first time, and then repeats the answer.
func Once[T any](i *Inventory, question string, ask func() (T, error)) (T, error) {
	stored, _ := i.answers.LoadOrStore(question, sync.OnceValues(ask))
	answer, _ := stored.(func() (T, error))
	return answer()
}
