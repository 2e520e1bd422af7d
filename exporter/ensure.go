package exporter

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist/keeper"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/store"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Ensurer makes the writes that admission needs at once, without waiting for the leader's reconcile loop. Every replica
// may make them: each is idempotent.
type Ensurer struct {
	*keeper.Keeper
	view     *view.View
	store    *store.Store
	resolver *resolver.Resolver
	writer   kube.Writer
}

// NewEnsurer returns an Ensurer. It reads objects with the live reader before it overwrites them.
func NewEnsurer(v *view.View, s *store.Store, r *resolver.Resolver, writer kube.Writer, live client.Reader) *Ensurer {
	return &Ensurer{Keeper: keeper.New(v, s, writer, live), view: v, store: s, resolver: r, writer: writer}
}

// EnsureExport asks the provider for the export of a new daemon. The provider can leave that to the leader. It does not
// change objects of other owners, and then returns a *reason.Reason.
func (e *Ensurer) EnsureExport(ctx context.Context, daemon rook.Daemon, cluster inventory.Cluster) error {
	provider, err := e.resolver.For(ctx, daemon.Namespace)
	if err != nil {
		return err
	}
	// Only the leader knows whether the new export would take an address that a mon is about to get back.
	if isLost, err := e.hasMonWithoutAddress(ctx); err != nil || isLost {
		return err
	}
	_, err = provider.Ensure(ctx, resolver.Need{Cluster: cluster, Daemon: daemon, IsWanted: true})
	return err
}

// hasMonWithoutAddress returns whether a mon of any enabled namespace advertises a global IP while its export has none.
func (e *Ensurer) hasMonWithoutAddress(ctx context.Context) (bool, error) {
	namespaces, err := e.view.EnabledNamespaces(ctx)
	if err != nil {
		return false, err
	}
	for _, namespace := range namespaces {
		mons, err := e.view.DeployedMons(ctx, namespace)
		if err != nil {
			return false, err
		}
		for _, mon := range mons {
			if mon.AdvertisesGlobalIP(nil) && (!mon.Export.Exists || !mon.Export.GlobalIP.IsValid()) {
				return true, nil
			}
		}
	}
	return false, nil
}
