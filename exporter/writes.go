package exporter

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/services"
)

// ask marks the Deployment of an OSD, so that Rook's next update of it goes through admission.
func (e *Ensurer) ask(ctx context.Context, osd *appsv1.Deployment) error {
	found := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: osd.Namespace, Name: osd.Name}}
	err := kube.PatchMetadata(ctx, e.writer, found, v1alpha1.Manager,
		map[string]any{"annotations": map[string]string{v1alpha1.AskedAnnotation: v1alpha1.AskedAtNextUpdate}})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("annotate Deployment %s/%s: %w",
			osd.Namespace, osd.Name, inventory.DeniedWrite("Deployment", osd.Name, err))
	}
	return nil
}

// adoptService makes a Service of Rook a managed one.
func (e *Ensurer) adoptService(ctx context.Context, service *corev1.Service) error {
	err := kube.PatchMetadata(ctx, e.writer, services.Named(service), v1alpha1.Manager,
		inventory.Adoption(service.UID, service.OwnerReferences))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("take over Service %s/%s from Rook: %w",
			service.Namespace, service.Name, inventory.DeniedWrite("Service", service.Name, err))
	}
	return nil
}
