// Package mcs is the provider for the Multi-Cluster Services (MCS) API of KEP-1645: it requests an address by creating
// a ServiceExport, and reads the result from Submariner's objects, a ServiceImport or DNS. It never picks or routes an
// address itself, and keeping a lost address reachable belongs in the subpackage fallback.
//
// Two components of Submariner matter here. Globalnet allocates a global IP for each exported Service, and Lighthouse
// implements the MCS API and its DNS. Globalnet reuses a released address immediately, whereas a mon can't easily
// change its address. Much of this package deals with the consequences: see restore.go, withdraw.go and swap.go.
package mcs

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// DefaultSubmarinerNamespace is the namespace into which subctl installs Submariner.
const DefaultSubmarinerNamespace = "submariner-operator"

// Provider implements resolver.Provider for all namespaces. It is safe for concurrent use.
type Provider struct {
	// cached reads objects from the caches, and latest reads them from the API server.
	cached, latest kube.Reader
	live           client.Reader
	// internal reads Globalnet's internal Services for reports. Decisions read them with live.
	internal client.Reader
	writer   kube.Writer
	options  Options
	services services.Writer

	// The remaining fields are only used on the leader.
	pending     pendingExports
	unconfirmed unconfirmedExports
	restoring   restoreQueue
	swaps       swaps
}

var _ interface {
	resolver.Provider
	resolver.Verifier
	resolver.Inspector
} = (*Provider)(nil)

// New returns a Provider.
func New(clients resolver.Clients, options Options) *Provider {
	options.SubmarinerNamespace = cmp.Or(options.SubmarinerNamespace, DefaultSubmarinerNamespace)
	if options.LookupDNS == nil {
		options.LookupDNS = lookupAt(options.DNSServer, (&net.Dialer{}).DialContext)
	}
	if clients.Internal == nil {
		clients.Internal = clients.Live
	}
	return &Provider{
		cached:   kube.Reader{Objects: clients.Cached, Installed: clients.Installed},
		latest:   kube.Reader{Objects: clients.Live, Installed: clients.Installed},
		live:     clients.Live,
		internal: clients.Internal,
		writer:   clients.Writer,
		options:  options,
		services: services.Writer{Client: clients.Writer, Live: clients.Live},
	}
}

// Register creates the provider from the manager's settings and returns its registration. It doesn't call the clients.
func Register(s v1alpha1.ManagerSettings, clients resolver.Clients) resolver.Registration {
	options := Options{
		ClusterID: s.ClusterID, DNSServer: s.DNSServer,
		DNSWithoutClusterID: s.DNSWithoutClusterID, SubmarinerNamespace: s.SubmarinerNamespace,
	}
	options.GlobalCIDRs, _ = resolver.ParseCIDRs(s.GlobalCIDRs...)
	options.FallbackCIDRs, _ = resolver.ParseCIDRs(s.FallbackCIDRs...)
	return New(clients, options).Registration()
}

// Registration returns the provider's registration. This provider accepts every namespace.
func (p *Provider) Registration() resolver.Registration {
	r := resolver.ForAll(v1alpha1.ProviderMCS, p)
	r.Kinds = Kinds(p.options.SubmarinerNamespace)
	r.Checks = []resolver.Check{
		{Name: resolver.ClustersetCheck, Before: true, Run: p.checkClusterset},
		{Name: resolver.ExternalIPsCheck, Before: true, Run: p.CheckNetwork},
		{Name: resolver.GatewayCheck, Before: true, Run: p.checkGateway},
		{Name: resolver.FallbackCheck, Run: p.checkFallback},
	}
	return r
}

// Properties implements resolver.Provider. Submariner only supports IPv4, so IPv6 is only allowed if the admin has
// configured an IPv6 range.
func (p *Provider) Properties() inventory.Provider {
	isIPv6 := func(r netip.Prefix) bool { return r.Addr().Is6() && !r.Addr().Is4In6() }
	kind, isInstalled := p.exportVersion()
	return inventory.Provider{
		Name: v1alpha1.ProviderMCS, ExportKind: kind, LacksExportKind: !isInstalled,
		AllowsIPv6: slices.ContainsFunc(p.options.GlobalCIDRs, isIPv6),
	}
}

// Problem implements resolver.Provider. It always returns nil, because this provider has no per-namespace settings.
func (*Provider) Problem(context.Context) (*reason.Reason, error) { return nil, nil }

// Obstacle implements resolver.Provider. It always returns nil, because the only way to learn whether an export gets an
// address is to create it.
func (*Provider) Obstacle(context.Context, rook.Daemon, settings.Namespace) (*reason.Reason, error) {
	return nil, nil
}

// Kinds returns the kinds that a Provider reads when Submariner runs in the given namespace.
func Kinds(submarinerNamespace string) []kube.Kind {
	clusters := submarinerClusterKind
	clusters.Home = submarinerNamespace
	imports := importKind
	imports.Home = submarinerNamespace
	imports.About = func(o metav1.Object) types.NamespacedName { return importedService(o, submarinerNamespace) }
	return []kube.Kind{exportKind, clusters, clusterPropertyKind, ingressIPKind, imports}
}
