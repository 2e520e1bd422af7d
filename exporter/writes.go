package exporter

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// markForUpdate annotates an OSD's Deployment so that the API server sends Rook's next update of it to the webhook,
// which then sets the new address.
func (e *Ensurer) markForUpdate(ctx context.Context, osd *appsv1.Deployment) error {
	found := &appsv1.Deployment{Namespace: osd.Namespace, Name: osd.Name}
	annotations := map[string]string{v1alpha1.AskedAnnotation: inventory.NextUpdateRequest().String()}
	err := kube.PatchMetadata(ctx, e.writer, found, v1alpha1.Manager, map[string]any{"annotations": annotations})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("annotate Deployment %s/%s: %w",
			osd.Namespace, osd.Name, inventory.DeniedWrite("Deployment", osd.Name, err))
	}
	return nil
}
