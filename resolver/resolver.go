package resolver

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

// Registration makes a provider known. It has what does not belong to one namespace.
type Registration struct {
	// Name is that in the properties of the provider.
	Name string
	// IsConfigured is true if the flags of the manager show that the admin means to use it.
	IsConfigured bool
	// Kinds are what the caches have to watch. A change of such an object reconciles the daemon that it is about, and
	// wakes the requests that admission holds. The Services of daemons are always watched.
	Kinds []kube.Kind
	// Checks are what the provider needs of a cluster besides its kinds.
	Checks  []Check
	Exports Exports
	// Choose returns whether a namespace uses the provider. It only reads caches. others are the exports of the other
	// providers, because a daemon must keep the address that one of them gave it.
	Choose func(ctx context.Context, namespace string, others []Exports) (Choice, error)
}

// Choice is the answer of one provider about a namespace.
type Choice struct {
	// Provider is nil if the namespace uses another one.
	Provider Provider
	// Ignored is why it does that although an admin asks for this one, or nil.
	Ignored *reason.Reason
}

// ForAll returns the registration of a provider that takes each namespace.
func ForAll(name string, provider Provider) Registration {
	choose := func(context.Context, string, []Exports) (Choice, error) { return Choice{Provider: provider}, nil }
	return Registration{Name: name, Exports: provider, Choose: choose}
}

// Resolver selects the provider of a namespace. It is safe for concurrent use.
type Resolver struct {
	registered []Registration
	// others has, for each registration, the exports of all other ones.
	others [][]Exports
}

// New returns a Resolver. The first provider that takes a namespace gets it, so the last one is the default.
func New(registered ...Registration) *Resolver {
	r := &Resolver{registered: registered, others: make([][]Exports, len(registered))}
	for i := range registered {
		for _, other := range slices.Concat(registered[:i], registered[i+1:]) {
			r.others[i] = append(r.others[i], other.Exports)
		}
	}
	return r
}

// Registered returns all providers.
func (r *Resolver) Registered() []Registration { return r.registered }

// Names returns the names of all providers.
func (r *Resolver) Names() (names []string) {
	for _, provider := range r.registered {
		names = append(names, provider.Name)
	}
	return names
}

// Kinds returns the kinds of all providers.
func (r *Resolver) Kinds() (kinds []kube.Kind) {
	for _, provider := range r.registered {
		kinds = append(kinds, provider.Kinds...)
	}
	return kinds
}

// Selected is the provider that a namespace uses now. Do not keep it beyond one decision.
type Selected struct {
	Provider
	// Others are the exports of the providers that the namespace does not use.
	Others  []Exports
	ignored *reason.Reason
}

// For returns the provider of a namespace.
func (r *Resolver) For(ctx context.Context, namespace string) (Selected, error) {
	var ignored *reason.Reason
	for i, provider := range r.registered {
		choice, err := provider.Choose(ctx, namespace, r.others[i])
		if err != nil {
			return Selected{}, fmt.Errorf("find the provider of namespace %s: %w", namespace, err)
		}
		if choice.Provider != nil {
			return Selected{Provider: choice.Provider, Others: r.others[i], ignored: ignored}, nil
		}
		ignored = cmp.Or(ignored, choice.Ignored)
	}
	return Selected{}, fmt.Errorf("no provider takes namespace %s", namespace)
}

// Report returns why this or another provider does not follow the settings of the namespace, or an empty Reason.
func (s Selected) Report(ctx context.Context) reason.Reason {
	problem, err := s.Problem(ctx)
	if first := cmp.Or(s.ignored, reason.OfSource(err), problem); first != nil {
		return *first
	}
	return reason.Reason{}
}

// Ranges returns the ranges of this cluster's global IPs, or none if they are unknown.
func (s Selected) Ranges(ctx context.Context) []netip.Prefix {
	membership, _ := s.Membership(ctx)
	return membership.GlobalCIDRs
}

// IsGlobal returns whether the address is known to be in a range of the global IPs of the namespace.
func (r *Resolver) IsGlobal(ctx context.Context, namespace string, address netip.Addr) bool {
	provider, err := r.For(ctx, namespace)
	if err != nil {
		return false
	}
	_, inside := Within(provider.Ranges(ctx), address)
	return inside
}
