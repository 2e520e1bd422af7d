// Package iprange is the provider that picks each daemon's global IP from a range that the admin gives the namespace,
// and requests it with a LoadBalancer Service. It is for clusters without the Multi-Cluster Services API, and doesn't
// set up the routes between clusters, which are the admin's responsibility.
//
// On every node, kube-proxy routes the address in the status of such a Service. In routed mode, the leader writes that
// status itself. In delegated mode, the cluster's load balancer does.
package iprange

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
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// Options holds the provider's user-configurable settings.
type Options struct {
	// Allowed are the ranges within which a namespace may choose its own. If it is empty, no Service is written.
	Allowed []netip.Prefix
	// Namespaces are the namespaces that the installation lists, and the only ones that may have a range. Nil means
	// all.
	Namespaces []string
	// PodCIDRs are pod networks in addition to those in the nodes' spec.podCIDRs.
	PodCIDRs []netip.Prefix
	// ClusterID is the name by which peers know this cluster. By default, it is derived from the range.
	ClusterID string
	// Delegated configures the use of the cluster's load balancer. It is nil in routed mode.
	Delegated *Delegated
	// Now returns the current time. It defaults to time.Now.
	Now func() time.Time
}

// Delegated describes how to request a specific address from the cluster's load balancer.
type Delegated struct {
	// Class is the loadBalancerClass to use, or empty for the default load balancer.
	Class string
	// Annotations are added to each Service, with v1alpha1.AddressPlaceholder replaced by the address. If none of them
	// contains the placeholder, the address goes into spec.loadBalancerIP instead.
	Annotations map[string]string
	// IsLocal sets externalTrafficPolicy to Local.
	IsLocal bool
}

// Selector creates a Provider for each namespace that has a range. It is safe for concurrent use.
type Selector struct {
	clients resolver.Clients
	writer  services.Writer
	options Options
	// allocating is held from the search for a free address until the Service that claims it has been stored.
	allocating sync.Mutex
	networks   networkCache
}

// New returns a Selector. It doesn't call the clients.
func New(clients resolver.Clients, options Options) *Selector {
	if options.Now == nil {
		options.Now = time.Now
	}
	return &Selector{
		clients: clients, writer: services.Writer{Client: clients.Writer, Live: clients.Live}, options: options,
	}
}

// Register creates the provider from the manager's settings and returns its registration. It doesn't call the clients.
func Register(s v1alpha1.ManagerSettings, clients resolver.Clients) resolver.Registration {
	return New(clients, optionsOf(s)).Registration()
}

func optionsOf(s v1alpha1.ManagerSettings) Options {
	options := Options{ClusterID: s.ClusterID, Namespaces: s.RookNamespaces}
	options.Allowed, _ = resolver.ParseCIDRs(s.RangeCIDRs...)
	options.PodCIDRs, _ = resolver.ParseCIDRs(s.PodCIDRs...)
	if s.RangeMode != v1alpha1.ModeDelegated {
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

// Registration returns the provider's registration.
func (s *Selector) Registration() resolver.Registration {
	return resolver.Registration{
		Name: v1alpha1.ProviderRange, IsConfigured: len(s.options.Allowed) > 0, Exports: s, Choose: s.Choose,
		Checks: []resolver.Check{{Name: "range", Always: true, Run: s.checkRange}},
	}
}

// Choose implements resolver.Registration.Choose. The result only depends on the cached objects, so every pod and the
// kubectl plugin come to the same one, even if the status of CephClusterAddresses has been lost.
func (s *Selector) Choose(ctx context.Context, namespace string, others []resolver.Exports) (resolver.Choice, error) {
	found, err := kube.Get(ctx, s.clients.Cached, "", namespace, "Namespace", &corev1.Namespace{})
	if err != nil {
		return resolver.Choice{}, err
	}
	if found == nil {
		return resolver.Choice{}, nil
	}
	asked := settings.Read(found)
	w := readWantedRange(namespace, asked.CIDR, s.options.Allowed)
	c, err := s.choose(ctx, w, others)
	if err != nil {
		return resolver.Choice{}, err
	}
	if !c.isChosen {
		return resolver.Choice{Ignored: c.problem}, nil
	}
	return resolver.Choice{Provider: &Provider{
		Selector: s, namespace: namespace, choice: c, wantedRange: w, sourceRanges: asked.SourceRanges,
	}}, nil
}

func (s *Selector) choose(ctx context.Context, w wantedRange, others []resolver.Exports) (choice, error) {
	cached := s.reader(w.namespace, resolver.Cached)
	if w.text == "" && len(s.options.Allowed) == 0 {
		// Most installations don't use this provider, and a single read is enough to establish that.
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
	if c := choose(w, s.options.Allowed, mons); monsSuffice(w, c, mons) {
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

// addOtherExports sets hasOtherExport on the daemons. It skips the reads if that field can't affect the choice.
func (s *Selector) addOtherExports(
	ctx context.Context, w wantedRange, daemons []daemon, others []resolver.Exports, selected resolver.Selection,
) error {
	isUnexplained := func(d daemon) bool {
		_, isAllowed := resolver.Within(s.options.Allowed, d.advertised)
		canAffectChoice := isAllowed || w.text != ""
		return d.advertised.IsValid() && d.advertised != d.requested() && canAffectChoice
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

// List implements resolver.Exports. The keys are the names of the daemons, not those of the Services.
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
		// A list of all namespaces includes disabled ones, where any user could have created such a Service. So only
		// count it there if its status has an address.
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
