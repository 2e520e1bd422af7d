package mcs

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Preview implements resolver.Previewer. It returns nothing if ServiceExports aren't installed.
func (p *Provider) Preview(_ context.Context, cluster inventory.Cluster, d rook.Daemon) ([]client.Object, error) {
	kind, isInstalled := p.exportVersion()
	if !isInstalled {
		return nil, nil
	}
	export := kube.Named(kind, d.Namespace, d.Name())
	export.SetLabels(v1alpha1.ManagedLabels())
	if service := planService(cluster, d, resolver.Objects{}).apply; service != nil {
		return []client.Object{service, export}, nil
	}
	return []client.Object{export}, nil
}
