package exporter

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist/keeper"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Ensurer makes the writes that admission needs at once, without waiting for the leader's reconcile loop. Every replica
// may make them: each is idempotent.
type Ensurer struct {
	*keeper.Keeper
	provider resolver.Provider
	writer   kube.Writer
	live     client.Reader
}

// NewEnsurer returns an Ensurer. It reads objects with the live reader before it overwrites them.
func NewEnsurer(v *view.View, writer kube.Writer, live client.Reader) *Ensurer {
	return &Ensurer{Keeper: keeper.New(v, writer, live), provider: v.Resolver.Provider, writer: writer, live: live}
}

// EnsureExport creates the export of a daemon, and its Service unless it is a mon, if they do not exist. It does not
// change objects of other owners, and then returns a *reason.Error.
func (e *Ensurer) EnsureExport(ctx context.Context, daemon rook.Daemon, cluster inventory.Cluster) error {
	if _, installed := e.provider.ExportKind(); !installed {
		return reason.Errorf(reason.NoServiceExportKind, "%s", daemon.Key())
	}
	if daemon.Type != rook.Mon {
		if err := e.applyService(ctx, inventory.NewService(daemon, cluster)); err != nil {
			return err
		}
	}
	return e.provider.Ensure(ctx, daemon.Key())
}

func (e *Ensurer) applyService(ctx context.Context, service *corev1.Service) error {
	key := client.ObjectKeyFromObject(service)
	existing := &metav1.PartialObjectMetadata{}
	existing.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Service"))
	// The cache only has Services with Rook's labels, so it does not show whether another Service has the name.
	switch err := e.live.Get(ctx, key, existing); {
	case client.IgnoreNotFound(err) != nil:
		return fmt.Errorf("ensure Service %s: %w", key, err)
	case err == nil && !v1alpha1.IsManaged(existing.Labels):
		return reason.Errorf(reason.ServiceUnexpected, "Service %s was not created by rook-clusterset", key)
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(service)
	if err == nil {
		// Server-side apply would also own the empty status.
		delete(content, "status")
		applied := client.ApplyConfigurationFromUnstructured(&unstructured.Unstructured{Object: content})
		err = e.writer.Apply(ctx, applied, client.FieldOwner(v1alpha1.Manager), client.ForceOwnership)
		err = inventory.DeniedWrite("Service", key.Name, err)
	}
	if err != nil {
		return fmt.Errorf("ensure Service %s: %w", key, err)
	}
	return nil
}
