package resolver

import (
	"context"
	"net/netip"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// Options are the settings of the checks.
type Options struct {
	// GlobalCIDRs are the ranges that the admin has set. They can be empty.
	GlobalCIDRs []netip.Prefix
	// AllowClusterIP accepts a Service's own ClusterIP as its global IP, for networks that do not overlap.
	AllowClusterIP bool
	// Alternative replaces the provider in some namespaces. It can be nil.
	Alternative Alternative
}

// Resolver is a Provider whose addresses are checked. It is safe for concurrent use.
//
// Resolve, Stuck and IsGlobal use the provider of the namespace that they get. All other methods use the default
// provider, unless the Resolver is a result of In.
type Resolver struct {
	Provider
	// Allocator is the same as Provider if that chooses the addresses itself, and otherwise nil. In sets it.
	Allocator Allocator
	// Unused has the exports of the provider that the namespace does not use, or is nil. In sets it.
	Unused Exports

	options Options
	ignored *reason.Reason
}

// New returns a Resolver.
func New(provider Provider, options Options) *Resolver {
	return &Resolver{Provider: provider, options: options}
}

// Resolve returns the global IP of a Service, if it is safe to advertise. Every error is a *reason.Reason.
func (r *Resolver) Resolve(ctx context.Context, req Request) (Answer, error) {
	in, err := r.In(ctx, req.Namespace)
	if err != nil {
		return Answer{}, reason.OfSource(err)
	}
	return in.resolve(ctx, req)
}

func (r *Resolver) resolve(ctx context.Context, req Request) (Answer, error) {
	membership, err := r.Membership(ctx)
	if err != nil {
		return Answer{}, reason.OfSource(err)
	}
	answer, err := r.Lookup(ctx, req)
	refused := Answer{Source: answer.Source}
	if err != nil {
		return refused, reason.OfSource(err)
	}
	if refusal := Guard(answer.IP, req, membership, r.options.AllowClusterIP); refusal != nil {
		return refused, reason.Errorf(refusal.Code, "%s says %s", answer.Source, refusal.Detail)
	}
	if verifier, verifies := r.Provider.(Verifier); verifies {
		if refusal := verifier.Verify(ctx, answer, req); refusal != nil {
			return refused, refusal
		}
	}
	return answer, nil
}

// Stuck implements Diagnoser for every Provider.
func (r *Resolver) Stuck(ctx context.Context, service types.NamespacedName, export Export) *reason.Reason {
	in, err := r.In(ctx, service.Namespace)
	if err != nil {
		return nil //nolint:nilerr // Without the provider, no cause is known. The next lookup reports the error.
	}
	if diagnoser, diagnoses := in.Provider.(Diagnoser); diagnoses {
		return diagnoser.Stuck(ctx, service, export)
	}
	return nil
}

// AllowsClusterIP returns whether the global IP of a Service can be its own ClusterIP.
func (r *Resolver) AllowsClusterIP() bool { return r.options.AllowClusterIP }

// AllowsIPv6 returns whether the settings allow IPv6 addresses as global IPs. Without a setting, global IPs are IPv4.
func (r *Resolver) AllowsIPv6() bool {
	isIPv6 := func(r netip.Prefix) bool { return r.Addr().Is6() && !r.Addr().Is4In6() }
	return r.options.AllowClusterIP || slices.ContainsFunc(r.options.GlobalCIDRs, isIPv6)
}

// Ranges returns the ranges of this cluster's global IPs, or none if they are unknown.
func (r *Resolver) Ranges(ctx context.Context) []netip.Prefix {
	membership, _ := r.Membership(ctx)
	return membership.GlobalCIDRs
}

// IsGlobal returns whether the address is known to be in a range of the global IPs of the namespace.
func (r *Resolver) IsGlobal(ctx context.Context, namespace string, address netip.Addr) bool {
	in, err := r.In(ctx, namespace)
	if err != nil {
		return false
	}
	_, inside := Within(in.Ranges(ctx), address)
	return inside
}
