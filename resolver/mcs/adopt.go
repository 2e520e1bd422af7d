package mcs

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// adopt takes over the Service and ServiceExport that Rook created in its own multi-cluster mode, once that mode has
// been turned off. Recreating them would change the global IP. It returns whether it found any such object.
func (p *Provider) adopt(ctx context.Context, daemon rook.Daemon, o resolver.Objects) (found bool, err error) {
	if s := o.Service; s != nil && daemon.Type == rook.OSD &&
		rook.IsRooks(s.Labels[v1alpha1.ManagedByLabel], s.OwnerReferences) {
		found = true
		if err := p.takeOver(ctx, services.Kind, daemon, adoption(s.UID, s.OwnerReferences)); err != nil {
			return found, err
		}
	}
	kind, isInstalled := p.exportVersion()
	if isInstalled && o.Export.OfRook {
		return true, p.takeOver(ctx, kind, daemon, adoption(o.Export.UID, o.Export.Owners))
	}
	return found, nil
}

func (p *Provider) takeOver(
	ctx context.Context, kind schema.GroupVersionKind, daemon rook.Daemon, metadata map[string]any,
) error {
	object := kube.Named(kind, daemon.Namespace, daemon.Name())
	if err := kube.PatchMetadata(ctx, p.writer, object, v1alpha1.Manager, metadata); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("take over %s %s from Rook: %w",
			kind.Kind, daemon.Key(), inventory.DeniedWrite(kind.Kind, daemon.Name(), err))
	}
	return nil
}

// adoption returns the metadata patch that turns one of Rook's objects into one that we manage. It adds our labels, and
// removes the CephCluster from the owners. The UID acts as a precondition.
func adoption(uid types.UID, owners []metav1.OwnerReference) map[string]any {
	return map[string]any{
		"uid": uid, "labels": v1alpha1.ManagedLabels(), "ownerReferences": rook.WithoutCephClusters(owners),
	}
}
