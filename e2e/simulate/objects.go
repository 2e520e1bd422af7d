package main

import (
	"bytes"
	"context"
	"reflect"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

type statusWriter struct {
	client.SubResourceClient
	api *apiServer
}

func (s statusWriter) Update(ctx context.Context, o client.Object, _ ...client.SubResourceUpdateOption) error {
	gk, key := kindOf(o), client.ObjectKeyFromObject(o)
	if service, isService := s.api.store.get(gk, key).(*corev1.Service); isService {
		updated := service.DeepCopy()
		updated.Status = *o.(*corev1.Service).Status.DeepCopy()
		s.api.replace(ctx, gk, key, service, updated)
		return nil
	}
	stored, ok := s.api.store.get(gk, key).(*unstructured.Unstructured)
	if !ok {
		return notFound(gk, key.Name)
	}
	updated := stored.DeepCopy()
	written, _ := o.DeepCopyObject().(*unstructured.Unstructured)
	updated.Object["status"] = written.Object["status"]
	s.api.replace(ctx, gk, key, stored, updated)
	return nil
}

// Patch implements client.SubResourceWriter, for merge patches.
func (s statusWriter) Patch(
	ctx context.Context, o client.Object, patch client.Patch, _ ...client.SubResourcePatchOption,
) error {
	patched, err := s.api.merged(o, patch)
	if err != nil {
		return err
	}
	return s.Update(ctx, patched)
}

// mergeStringData merges stringData into data, as the API server does before admission.
func mergeStringData(o client.Object) {
	secret, ok := o.(*corev1.Secret)
	if !ok || len(secret.StringData) == 0 {
		return
	}
	if secret.Data == nil {
		secret.Data = map[string][]byte{}
	}
	for key, text := range secret.StringData {
		secret.Data[key] = []byte(text)
	}
	secret.StringData = nil
}

// completeUpdate copies the fields that an update cannot change.
func completeUpdate(incoming, stored client.Object) error {
	incoming.SetUID(stored.GetUID())
	incoming.SetCreationTimestamp(stored.GetCreationTimestamp())
	incoming.SetDeletionTimestamp(stored.GetDeletionTimestamp())
	incoming.SetGeneration(stored.GetGeneration())
	incoming.SetResourceVersion(stored.GetResourceVersion())
	switch incoming := incoming.(type) {
	case *corev1.Service:
		before := stored.(*corev1.Service)
		if ip := incoming.Spec.ClusterIP; ip != "" && ip != before.Spec.ClusterIP {
			return apierrors.NewInvalid(serviceKind, incoming.Name, nil)
		}
		if !reflect.DeepEqual(incoming.Spec.LoadBalancerClass, before.Spec.LoadBalancerClass) {
			return apierrors.NewInvalid(serviceKind, incoming.Name, nil)
		}
		incoming.Status = before.Status
		incoming.Spec.ClusterIP, incoming.Spec.ClusterIPs = before.Spec.ClusterIP, before.Spec.ClusterIPs
	case *appsv1.Deployment:
		incoming.Status = stored.(*appsv1.Deployment).Status
		if !reflect.DeepEqual(incoming.Spec.Replicas, stored.(*appsv1.Deployment).Spec.Replicas) {
			// The client that has last scaled the Deployment no longer manages the field.
			incoming.ManagedFields = nil
		}
	case *unstructured.Unstructured:
		if status, ok := stored.(*unstructured.Unstructured).Object["status"]; ok {
			incoming.Object["status"] = runtime.DeepCopyJSONValue(status)
		} else {
			delete(incoming.Object, "status")
		}
	}
	return nil
}

func specDiffers(a, b client.Object) bool {
	switch a := a.(type) {
	case *appsv1.Deployment:
		return !isEqual(&a.Spec, &b.(*appsv1.Deployment).Spec)
	case *unstructured.Unstructured:
		return !isEqual(a.Object["spec"], b.(*unstructured.Unstructured).Object["spec"])
	}
	return false
}

// isEqual compares built-in kinds by their encoding, as the API server does.
func isEqual(a, b any) bool {
	type message interface{ Marshal() ([]byte, error) }
	if typed, ok := a.(message); ok {
		first, _ := typed.Marshal()
		second, _ := b.(message).Marshal()
		return bytes.Equal(first, second)
	}
	return reflect.DeepEqual(a, b)
}

// emptyLike returns an empty object of the same Go type.
func emptyLike(o client.Object) client.Object {
	return reflect.New(reflect.TypeOf(o).Elem()).Interface().(client.Object)
}
