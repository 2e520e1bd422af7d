package exporter

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist/keeper"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/services"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Ensurer makes the writes that admission needs at once, without waiting for the leader's reconcile loop. Every replica
// may make them: each is idempotent.
type Ensurer struct {
	*keeper.Keeper
	provider resolver.Provider
	writer   kube.Writer
	services services.Writer
}

// NewEnsurer returns an Ensurer. It reads objects with the live reader before it overwrites them.
func NewEnsurer(v *view.View, writer kube.Writer, live client.Reader) *Ensurer {
	return &Ensurer{
		Keeper: keeper.New(v, writer, live), provider: v.Resolver.Provider, writer: writer,
		services: services.Writer{Client: writer, Live: live},
	}
}

// EnsureExport creates the export of a daemon, and its Service unless it is a mon, if they do not exist. It does not
// change objects of other owners, and then returns a *reason.Reason. It leaves the exports of an Allocator to the
// leader.
func (e *Ensurer) EnsureExport(ctx context.Context, daemon rook.Daemon, cluster inventory.Cluster) error {
	if cluster.UsesLoadBalancers {
		return nil
	}
	if _, installed := e.provider.ExportKind(); !installed {
		return reason.Errorf(reason.NoServiceExportKind, "%s", daemon.Key())
	}
	if daemon.Type != rook.Mon {
		if err := e.services.Apply(ctx, inventory.NewService(daemon, cluster)); err != nil {
			return err
		}
	}
	return e.provider.Ensure(ctx, daemon.Key())
}
