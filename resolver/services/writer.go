// Package services builds, compares and writes the Services that rook-clusterset manages for Ceph daemons. Deciding
// which Services should exist, and with which addresses, is up to the providers.
package services

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// Kind is the kind of a Service.
var Kind = corev1.SchemeGroupVersion.WithKind("Service")

// Writer writes Services. Each method returns an *inventory.Denial if the API server denies the write.
type Writer struct {
	Client kube.Writer
	// Live reads from the API server.
	Live client.Reader
}

// Apply creates or updates a Service. It returns a *reason.Reason if someone else's Service already has that name.
func (w Writer) Apply(ctx context.Context, service *corev1.Service) error {
	key := client.ObjectKeyFromObject(service)
	existing := &metav1.PartialObjectMetadata{}
	existing.SetGroupVersionKind(Kind)
	// The cache only has Services with the labels of daemons, so it does not show whether another Service has the name.
	switch err := w.Live.Get(ctx, key, existing); {
	case client.IgnoreNotFound(err) != nil:
		return fmt.Errorf("ensure Service %s: %w", key, err)
	case err == nil && !v1alpha1.IsManaged(existing.Labels):
		return reason.Errorf(reason.ServiceUnexpected, "Service %s was not created by rook-clusterset", key)
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(service)
	if err == nil {
		// Drop the empty status, so that server-side apply doesn't take ownership of it.
		delete(content, "status")
		applied := client.ApplyConfigurationFromUnstructured(&unstructured.Unstructured{Object: content})
		err = w.Client.Apply(ctx, applied, client.FieldOwner(v1alpha1.Manager), client.ForceOwnership)
		err = inventory.DeniedWrite(Kind.Kind, key.Name, err)
	}
	if err != nil {
		return fmt.Errorf("ensure Service %s: %w", key, err)
	}
	return nil
}

// Serve writes the requested address of a routed LoadBalancer Service into its status. kube-proxy then serves the
// address on every node (measured with kube-proxy 1.37.2 in the modes iptables and nftables).
func (w Writer) Serve(ctx context.Context, service *corev1.Service) error {
	patch := fmt.Appendf(nil, `{"status":{"loadBalancer":{"ingress":[{"ip":%q,"ipMode":%q}]}}}`,
		inventory.RequestedAddress(service), corev1.LoadBalancerIPModeVIP)
	err := w.Client.Status().Patch(ctx, Named(service), client.RawPatch(types.MergePatchType, patch),
		client.FieldOwner(v1alpha1.Manager))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("write the status of Service %s/%s: %w",
			service.Namespace, service.Name, inventory.DeniedWrite(Kind.Kind, service.Name, err))
	}
	return nil
}

// Remove deletes a Service, unless it has changed since it was read.
func (w Writer) Remove(ctx context.Context, service *corev1.Service) error {
	unchanged := client.Preconditions{UID: &service.UID, ResourceVersion: &service.ResourceVersion}
	if err := w.Client.Delete(ctx, Named(service), unchanged); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete Service %s/%s: %w",
			service.Namespace, service.Name, inventory.DeniedWrite(Kind.Kind, service.Name, err))
	}
	return nil
}

// Named returns an object with only the Service's kind and name. Writes use it because the client modifies the object
// that it is given, and the Service may belong to a cache.
func Named(service *corev1.Service) client.Object {
	return kube.Named(Kind, service.Namespace, service.Name)
}
