package exporter

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/keeper"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Ensurer makes the writes that admission needs immediately, without waiting for the leader to reconcile. Each write is
// idempotent, so any manager pod may make it.
type Ensurer struct {
	*keeper.Keeper
	view     *view.View
	store    *store.Store
	resolver *resolver.Resolver
	writer   kube.Writer
	// rejections limits the writes of StoreRejection.
	rejections *kube.Limiters
}

// NewEnsurer returns an Ensurer. Before it overwrites an object, it reads the current version with live.
func NewEnsurer(v *view.View, s *store.Store, r *resolver.Resolver, writer kube.Writer, live client.Reader) *Ensurer {
	return &Ensurer{
		Keeper: keeper.New(v, s, writer, live), view: v, store: s, resolver: r, writer: writer,
		rejections: kube.NewLimiters(rejectionInterval),
	}
}

// EnsureExport asks the provider to export a new daemon. It may return nil without doing so, if the decision has to be
// left to the leader. If an object that belongs to someone else is in the way, EnsureExport leaves that object alone
// and returns a *reason.Reason.
func (e *Ensurer) EnsureExport(ctx context.Context, daemon rook.Daemon, cluster inventory.Cluster) error {
	provider, err := e.resolver.For(ctx, daemon.Namespace)
	if err != nil {
		return err
	}
	// While a mon has lost its address, a new export could take it. Only the leader knows when exporting is safe.
	if isLost, err := e.hasMonWithoutAddress(ctx); err != nil || isLost {
		return err
	}
	_, err = provider.Ensure(ctx, resolver.Need{Cluster: cluster, Daemon: daemon, IsWanted: true})
	return err
}

// hasMonWithoutAddress returns whether a mon in any enabled namespace advertises a global IP although its export is
// missing or has no address.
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
			hasExportedAddress := mon.Export.Exists && mon.Export.GlobalIP.IsValid()
			if mon.AdvertisesGlobalIP(nil) && !hasExportedAddress {
				return true, nil
			}
		}
	}
	return false, nil
}
