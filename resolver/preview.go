package resolver

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Previewer is implemented by a Provider that can tell what it would create, so that the plan command can try it.
type Previewer interface {
	// Preview returns the objects that Ensure would create for a daemon without an export. It doesn't write anything.
	Preview(ctx context.Context, cluster inventory.Cluster, daemon rook.Daemon) ([]client.Object, error)
}
