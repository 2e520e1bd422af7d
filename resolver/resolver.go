package resolver

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

// Registration describes a provider to the Resolver. It holds everything that isn't specific to one namespace.
type Registration struct {
	// Name is the provider's name, the same as in its Properties.
	Name string
	// IsConfigured is true if the manager's flags show that the admin intends to use this provider.
	IsConfigured bool
	// Kinds are the kinds that the caches must watch for this provider. When such an object changes, the daemon that it
	// describes is reconciled and held admission requests are decided again. The daemons' Services are always watched,
	// so they don't need to be listed.
	Kinds []kube.Kind
	// Checks verify what the provider requires of a cluster, apart from its Kinds.
	Checks  []Check
	Exports Exports
	// Choose decides whether a namespace uses this provider, and must only read from the caches. others gives access to
	// the exports of the other providers, because a daemon must keep an address that it got from one of them.
	Choose func(ctx context.Context, namespace string, others []Exports) (Choice, error)
}

// Choice is a provider's answer to whether a namespace uses it.
type Choice struct {
	// Provider is the provider for the namespace, or nil if the namespace uses a different one.
	Provider Provider
	// Ignored explains why the namespace uses a different provider although the admin asked for this one. It is nil
	// otherwise.
	Ignored *reason.Reason
}

// ForAll returns the registration of a provider that accepts every namespace.
func ForAll(name string, provider Provider) Registration {
	choose := func(context.Context, string, []Exports) (Choice, error) { return Choice{Provider: provider}, nil }
	return Registration{Name: name, Exports: provider, Choose: choose}
}

// Resolver selects the provider for each namespace. It is safe for concurrent use.
type Resolver struct {
	registered []Registration
	// others holds, for each registration, the exports of all the other providers.
	others [][]Exports
}

// New returns a Resolver. A namespace uses the first provider that accepts it, so the default provider goes last.
func New(registered ...Registration) *Resolver {
	r := &Resolver{registered: registered, others: make([][]Exports, len(registered))}
	for i := range registered {
		for _, other := range slices.Concat(registered[:i], registered[i+1:]) {
			r.others[i] = append(r.others[i], other.Exports)
		}
	}
	return r
}

// Registered returns the registrations of all providers.
func (r *Resolver) Registered() []Registration { return r.registered }

// Names returns the names of all providers.
func (r *Resolver) Names() (names []string) {
	for _, provider := range r.registered {
		names = append(names, provider.Name)
	}
	return names
}

// Kinds returns the kinds that any of the providers needs to have watched.
func (r *Resolver) Kinds() (kinds []kube.Kind) {
	for _, provider := range r.registered {
		kinds = append(kinds, provider.Kinds...)
	}
	return kinds
}

// Selected is the provider that a namespace currently uses. The choice can change at any time, so don't keep a Selected
// for more than one decision.
type Selected struct {
	Provider
	// Others gives access to the exports of the providers that the namespace doesn't use.
	Others  []Exports
	ignored *reason.Reason
}

// For returns the provider that a namespace uses. It returns an error if no provider accepts the namespace.
func (r *Resolver) For(ctx context.Context, namespace string) (Selected, error) {
	var ignored *reason.Reason
	for i, provider := range r.registered {
		choice, err := provider.Choose(ctx, namespace, r.others[i])
		if err != nil {
			return Selected{}, kube.Failed(err, "find the provider of namespace %s", namespace)
		}
		if choice.Provider != nil {
			return Selected{Provider: choice.Provider, Others: r.others[i], ignored: ignored}, nil
		}
		if ignored == nil {
			ignored = choice.Ignored
		}
	}
	return Selected{}, fmt.Errorf("no provider takes namespace %s", namespace)
}

// Report returns why the namespace's settings can't be applied, either by this provider or by the one that the admin
// asked for. It returns an empty Reason if there is no problem.
func (s Selected) Report(ctx context.Context) reason.Reason {
	problem, err := s.Problem(ctx)
	switch unreadable := reason.OfSource(err); {
	case s.ignored != nil:
		return *s.ignored
	case unreadable != nil:
		return *unreadable
	case problem != nil:
		return *problem
	}
	return reason.Reason{}
}

// Ranges returns the ranges that this cluster's global IPs come from, or nothing if they are unknown.
func (s Selected) Ranges(ctx context.Context) []netip.Prefix {
	membership, _ := s.Membership(ctx)
	return membership.GlobalCIDRs
}

// IsGlobal returns whether the address lies in one of the namespace's ranges of global IPs. It returns false if the
// ranges are unknown.
func (r *Resolver) IsGlobal(ctx context.Context, namespace string, address netip.Addr) bool {
	provider, err := r.For(ctx, namespace)
	if err != nil {
		return false
	}
	_, inside := Within(provider.Ranges(ctx), address)
	return inside
}
