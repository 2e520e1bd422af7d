// Package loadbalancer is the provider that needs no implementation of the Multi-Cluster Services API. It chooses the
// address of each daemon from the range of its namespace, and asks for it with a Service of the type LoadBalancer.
//
// kube-proxy serves the address in the status of such a Service on every node. In the routed mode the leader writes
// that status, and in the delegated mode the load balancer of the cluster does.
package loadbalancer

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/services"
	"github.com/rook-clusterset/rook-clusterset/internal/settings"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Options are the settings that a user makes.
type Options struct {
	// Allowed are the ranges inside of which a namespace can have its own. Without any, no Service is written.
	Allowed []netip.Prefix
	// Namespaces are those that the installation names, or nil for all. Only these can have a range.
	Namespaces []string
	// PodCIDRs are the pod networks, besides those in the spec of the nodes.
	PodCIDRs []netip.Prefix
	// ClusterID names this cluster for peers. By default, it is made from the range.
	ClusterID string
	// Delegated has the settings of the cluster's load balancer. It is nil in the routed mode.
	Delegated *Delegated
	// Now is the clock. By default, it is that of the system.
	Now func() time.Time
}

// Delegated says how to ask the load balancer of the cluster for an address.
type Delegated struct {
	// Class is its loadBalancerClass, or empty for the default one.
	Class string
	// Annotations are added to each Service, with the address in place of v1alpha1.AddressPlaceholder. If no value has
	// that, spec.loadBalancerIP is set.
	Annotations map[string]string
	// IsLocal is true for the externalTrafficPolicy Local.
	IsLocal bool
}

// Selector returns the Provider of each namespace that has a range. It is safe for concurrent use.
type Selector struct {
	clients resolver.Clients
	writer  services.Writer
	options Options
	// choosing is held from the search for a free address until its Service is stored.
	choosing sync.Mutex
	networks networkCache
}

// New returns a Selector. It does not use the clients yet.
func New(clients resolver.Clients, options Options) *Selector {
	if options.Now == nil {
		options.Now = time.Now
	}
	return &Selector{
		clients: clients, writer: services.Writer{Client: clients.Writer, Live: clients.Live}, options: options,
	}
}

// Register returns the provider with the settings of the manager. It does not use the clients yet.
func Register(s v1alpha1.ManagerSettings, clients resolver.Clients) resolver.Registration {
	return New(clients, optionsOf(s)).Registration()
}

func optionsOf(s v1alpha1.ManagerSettings) Options {
	options := Options{ClusterID: s.ClusterID, Namespaces: s.RookNamespaces}
	options.Allowed, _ = resolver.ParseCIDRs(s.LoadBalancerCIDRs...)
	options.PodCIDRs, _ = resolver.ParseCIDRs(s.PodCIDRs...)
	if s.LoadBalancerMode != v1alpha1.ModeDelegated {
		return options
	}
	options.Delegated = &Delegated{
		Class:       s.LoadBalancerClass,
		Annotations: map[string]string{},
		IsLocal:     s.LoadBalancerTrafficPolicy == string(corev1.ServiceExternalTrafficPolicyLocal),
	}
	for _, entry := range s.LoadBalancerAnnotations {
		key, value, _ := strings.Cut(entry, "=")
		options.Delegated.Annotations[key] = value
	}
	return options
}

// Registration returns the registration of the provider.
func (s *Selector) Registration() resolver.Registration {
	return resolver.Registration{
		Name: v1alpha1.ProviderLoadBalancer, IsConfigured: len(s.options.Allowed) > 0, Exports: s, Choose: s.Choose,
		Checks: []resolver.Check{{Name: "range", Always: true, Run: s.checkRange}},
	}
}

// Choose is that of resolver.Registration. The choice follows from the cached objects alone, so all replicas and the
// commands make the same one, also after the status of CephClusterAddresses was lost.
func (s *Selector) Choose(ctx context.Context, namespace string, others []resolver.Exports) (resolver.Choice, error) {
	found, err := kube.Get(ctx, s.clients.Cached, "", namespace, "Namespace", &corev1.Namespace{})
	if err != nil {
		return resolver.Choice{}, err
	}
	if found == nil {
		return resolver.Choice{}, nil
	}
	asked := settings.Read(found)
	w := readWish(namespace, asked.CIDR, s.options.Allowed)
	c, err := s.choose(ctx, w, others)
	if err != nil {
		return resolver.Choice{}, err
	}
	if !c.isChosen {
		return resolver.Choice{Ignored: c.problem}, nil
	}
	return resolver.Choice{Provider: &Provider{
		Selector: s, namespace: namespace, choice: c, wish: w, sourceRanges: asked.SourceRanges,
	}}, nil
}

func (s *Selector) choose(ctx context.Context, w wish, others []resolver.Exports) (choice, error) {
	cached := s.reader(w.namespace, resolver.Cached)
	if w.text == "" && len(s.options.Allowed) == 0 {
		// Most installations do not use this provider, and one read shows that.
		balancers, err := cached.balancers(ctx, rook.Mon)
		if err != nil {
			return choice{}, err
		}
		if len(balancers) == 0 {
			return choice{}, nil
		}
	}
	mons, err := cached.daemons(ctx, rook.Mon)
	if err != nil {
		return choice{}, err
	}
	ofMons := resolver.Selection{Namespace: w.namespace, OnlyMons: cached.hasIndexes}
	if err := s.addOtherExports(ctx, w, mons, others, ofMons); err != nil {
		return choice{}, err
	}
	if c := choose(w, s.options.Allowed, mons); isSettledBy(w, c, mons) {
		return c, nil
	}
	all, err := cached.daemons(ctx, rook.Types()...)
	if err != nil {
		return choice{}, err
	}
	if err := s.addOtherExports(ctx, w, all, others, resolver.Selection{Namespace: w.namespace}); err != nil {
		return choice{}, err
	}
	return choose(w, s.options.Allowed, all), nil
}

// addOtherExports sets hasOtherExport, if it can change the choice.
func (s *Selector) addOtherExports(
	ctx context.Context, w wish, daemons []daemon, others []resolver.Exports, selected resolver.Selection,
) error {
	isUnexplained := func(d daemon) bool {
		_, isAllowed := resolver.Within(s.options.Allowed, d.advertised)
		return d.advertised.IsValid() && d.advertised != d.requested() && (isAllowed || w.text != "")
	}
	if !slices.ContainsFunc(daemons, isUnexplained) {
		return nil
	}
	for _, other := range others {
		exports, err := other.List(ctx, selected, resolver.Cached)
		if err != nil {
			return err
		}
		for i := range daemons {
			daemons[i].hasOtherExport = daemons[i].hasOtherExport || exports[daemons[i].Key()].Managed
		}
	}
	return nil
}

// List implements resolver.Exports. The keys have the names of the daemons.
func (s *Selector) List(
	ctx context.Context, selected resolver.Selection, from resolver.Freshness,
) (map[types.NamespacedName]resolver.Export, error) {
	var kind rook.Type
	if selected.OnlyMons {
		kind = rook.Mon
	}
	found, err := s.reader(selected.Namespace, from).balancers(ctx, kind)
	exports := make(map[types.NamespacedName]resolver.Export, len(found))
	for i := range found {
		// In a namespace that is not enabled, any user can have made a Service without a status.
		counts := selected.Namespace != "" || len(inventory.ServedAddresses(&found[i])) > 0
		if export := readExport(&found[i]); export.Exists && counts {
			d, _ := inventory.DaemonOfBalancer(&found[i], inventory.ExportApp)
			exports[d.Key()] = export
		}
	}
	return exports, err
}

// Release implements resolver.Exports.
func (s *Selector) Release(ctx context.Context, key types.NamespacedName, export resolver.Export) error {
	service := &corev1.Service{}
	service.Namespace = key.Namespace
	service.Name = inventory.BalancerName(daemonOf(key))
	service.UID = export.UID
	service.ResourceVersion = export.ResourceVersion
	return s.writer.Remove(ctx, service)
}

func daemonOf(key types.NamespacedName) rook.Daemon {
	kind, id, _ := rook.ParseName(key.Name)
	return rook.Daemon{Type: kind, ID: id, Namespace: key.Namespace}
}
