package manager_test

import (
	"context"
	"maps"
	"net/netip"
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// ipam is a third provider. It stands for an IP address management outside of Kubernetes, which hands out the next free
// address of its range. It needs no Service and no CRD.
type ipam struct {
	mu     sync.Mutex
	leases map[types.NamespacedName]netip.Addr
}

var ipamRange = netip.MustParsePrefix("243.7.0.0/24")

func (p *ipam) register(v1alpha1.ManagerSettings, resolver.Clients) resolver.Registration {
	return resolver.ForAll("ipam", p)
}

func (*ipam) Properties() inventory.Provider {
	return inventory.Provider{
		Name: "ipam", ExportKind: schema.GroupVersionKind{Group: "ipam.example", Version: "v1", Kind: "Lease"},
		SelectsPods: true, ChoosesAddresses: true, Range: ipamRange,
	}
}

func (*ipam) Membership(context.Context) (resolver.Membership, error) {
	return resolver.Membership{GlobalCIDRs: []netip.Prefix{ipamRange}}, nil
}

func (*ipam) Problem(context.Context) (*reason.Reason, error) { return nil, nil }

func (*ipam) Obstacle(context.Context, rook.Daemon, settings.Namespace) (*reason.Reason, error) {
	return nil, nil
}

func (p *ipam) Ensure(_ context.Context, need resolver.Need) (resolver.Result, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	key := need.Daemon.Key()
	if need.Leader == nil || !need.IsWanted || p.leases[key].IsValid() {
		return resolver.Result{}, nil
	}
	address := ipamRange.Addr().Next()
	for slices.Contains(slices.Collect(maps.Values(p.leases)), address) {
		address = address.Next()
	}
	p.leases[key] = address
	// No watch sees the lease.
	need.Leader.Enqueue(key)
	return resolver.Result{Created: true}, nil
}

func (p *ipam) Release(_ context.Context, daemon types.NamespacedName, _ resolver.Export) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.leases, daemon)
	return nil
}

var leased = resolver.Export{Exists: true, Managed: true, Valid: metav1.ConditionTrue}

func (p *ipam) Get(_ context.Context, daemon types.NamespacedName, _ resolver.Freshness) (resolver.Export, error) {
	if !p.addressOf(daemon.Namespace, daemon.Name).IsValid() {
		return resolver.Export{}, nil
	}
	return leased, nil
}

func (p *ipam) List(
	_ context.Context, selected resolver.Selection, _ resolver.Freshness,
) (map[types.NamespacedName]resolver.Export, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	exports := map[types.NamespacedName]resolver.Export{}
	for daemon := range p.leases {
		isInNamespace := selected.Namespace == "" || selected.Namespace == daemon.Namespace
		kind, _, _ := rook.ParseName(daemon.Name)
		isSelectedType := kind == rook.Mon || !selected.OnlyMons
		if isInNamespace && isSelectedType {
			exports[daemon] = leased
		}
	}
	return exports, nil
}

func (p *ipam) Lookup(_ context.Context, req resolver.Request) (resolver.Answer, error) {
	return resolver.Answer{IP: p.addressOf(req.Namespace, req.Name), Source: "IPAM"}, nil
}

func (p *ipam) addressOf(namespace, name string) netip.Addr {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.leases[types.NamespacedName{Namespace: namespace, Name: name}]
}
