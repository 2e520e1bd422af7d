package resolver

import (
	"context"
	"fmt"
	"net/netip"

	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Exports lists and releases the exports of one provider, also in namespaces that do not use it. Each Provider
// implements it.
type Exports interface {
	// List returns the selected exports that exist, by the names of their daemons.
	List(ctx context.Context, selected Selection, from Freshness) (map[types.NamespacedName]Export, error)
	// Release deletes an export, unless it has changed since it was read. The address can then be given to any other
	// Service.
	Release(ctx context.Context, service types.NamespacedName, export Export) error
}

// Alternative replaces the default provider in some namespaces.
type Alternative interface {
	Exports
	// Choose returns which provider a namespace uses. It only reads caches. ofDefault is the default provider.
	Choose(ctx context.Context, namespace string, ofDefault Provider) (Choice, error)
}

// Choice is the provider of a namespace.
type Choice struct {
	// Provider is nil for the default provider.
	Provider Allocator
	// Ignored is why the namespace keeps the default provider although an admin asks for the other one, or nil.
	Ignored *reason.Reason
}

// Allocator is a Provider that chooses the addresses of one namespace from a range. Its export leads to the daemon, so
// the daemon needs no other Service of rook-clusterset.
type Allocator interface {
	Provider
	// Range returns the range of the namespace.
	Range() inventory.Range
	// Problem returns why no daemon of the namespace can get an address, or nil. It can read the API server.
	Problem(ctx context.Context) (*reason.Reason, error)
	// Obstacle returns why a daemon without an export cannot get one, or nil. It includes Problem.
	Obstacle(ctx context.Context, daemon rook.Daemon) (*reason.Reason, error)
	// Allocate creates the export of a daemon or corrects it, as far as no obstacle prevents that. Only the leader may
	// call it. Its errors are those of Ensure.
	Allocate(ctx context.Context, daemon rook.Daemon, cluster inventory.Cluster) error
}

// In returns the Resolver with the provider that a namespace uses now. Do not keep it beyond one decision.
func (r *Resolver) In(ctx context.Context, namespace string) (*Resolver, error) {
	if r.options.Alternative == nil {
		return r, nil
	}
	choice, err := r.options.Alternative.Choose(ctx, namespace, r.Provider)
	if err != nil {
		return nil, fmt.Errorf("find the provider of namespace %s: %w", namespace, err)
	}
	if choice.Provider == nil {
		in := &Resolver{
			Provider: r.Provider, options: r.options, Unused: r.options.Alternative, ignored: choice.Ignored,
		}
		in.options.Alternative = nil
		return in, nil
	}
	in := &Resolver{Provider: choice.Provider, Allocator: choice.Provider, Unused: r.Provider}
	if prefix := choice.Provider.Range().Prefix; prefix.IsValid() {
		in.options.GlobalCIDRs = []netip.Prefix{prefix}
	}
	return in, nil
}

// Problem returns why the annotations that select the range of a namespace are not followed, or nil. Call it on a
// result of In.
func (r *Resolver) Problem(ctx context.Context) *reason.Reason {
	if r.Allocator == nil {
		return r.ignored
	}
	problem, err := r.Allocator.Problem(ctx)
	if err != nil {
		return reason.OfSource(err)
	}
	return problem
}

// AllExports returns the exports of each provider.
func (r *Resolver) AllExports() []Exports {
	if r.options.Alternative == nil {
		return []Exports{r.Provider}
	}
	return []Exports{r.Provider, r.options.Alternative}
}
