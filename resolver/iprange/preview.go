package iprange

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Preview implements resolver.Previewer. It returns nothing if the daemon can't get an address.
func (p *Provider) Preview(ctx context.Context, cluster inventory.Cluster, d rook.Daemon) ([]client.Object, error) {
	s, err := p.next(ctx, d, cluster, resolver.Live)
	if err != nil {
		return nil, err
	}
	if s.apply == nil {
		return nil, nil
	}
	return []client.Object{s.apply}, nil
}
