package iprange

import (
	"context"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// Source names this provider's only source of addresses, the status of a LoadBalancer Service.
const Source = "LoadBalancer"

// Provider is the range provider for one namespace. It keeps the range that the namespace had when the Selector
// created it. A daemon's export is its LoadBalancer Service.
type Provider struct {
	*Selector
	namespace string
	choice
	wantedRange wantedRange
	// needsRecentNetworks is true if a daemon is about to get an address, which must not be checked against an old view
	// of the cluster's networks.
	needsRecentNetworks bool
	// sourceRanges is the value of the namespace's v1alpha1.SourceRangesAnnotation.
	sourceRanges string
}

var _ interface {
	resolver.Provider
	resolver.Inspector
	resolver.Planner
} = (*Provider)(nil)

// Properties implements resolver.Provider.
func (p *Provider) Properties() inventory.Provider {
	return inventory.Provider{
		Name: v1alpha1.ProviderRange, ExportKind: services.Kind, ExportPrefix: inventory.BalancerPrefix,
		SelectsPods: true, LacksTunnel: true, ChoosesAddresses: true, Range: p.layout.Prefix,
		// Also allow IPv6 if the range is invalid. Otherwise an IPv6 cluster would count as unsupported, and Rook would
		// create its mons at ClusterIPs.
		AllowsIPv6: !p.layout.Prefix.Addr().Is4(),
	}
}

// Membership implements resolver.Provider. This provider doesn't know about peers. By default, the cluster ID is
// derived from the origin of the range, which never changes and is different in each cluster.
func (p *Provider) Membership(context.Context) (resolver.Membership, error) {
	m := resolver.Membership{ClusterID: p.options.ClusterID}
	if m.ClusterID != "" {
		m.Origin.ClusterID = "--cluster-id"
	}
	if !p.layout.Prefix.IsValid() {
		return m, nil
	}
	m.GlobalCIDRs = []netip.Prefix{p.layout.Prefix}
	m.Origin.GlobalCIDRs = "namespace " + p.namespace
	if m.ClusterID == "" {
		m.ClusterID = resolver.NameOfRange(p.layout.origin)
		m.Origin.ClusterID = "its range"
	}
	return m, nil
}

// Get implements resolver.Provider.
func (p *Provider) Get(
	ctx context.Context, key types.NamespacedName, from resolver.Freshness,
) (resolver.Export, error) {
	service, err := p.reader(key.Namespace, from).balancer(ctx, daemonOf(key))
	return readExport(service), err
}

// readExport converts a LoadBalancer Service, which may be nil. The export is Valid as soon as the load balancer has
// answered, even with the wrong address. Lookup reports that case.
func readExport(service *corev1.Service) resolver.Export {
	if service == nil || service.DeletionTimestamp != nil {
		return resolver.Export{}
	}
	if _, isExport := inventory.DaemonOfBalancer(service, inventory.ExportApp); !isExport {
		return resolver.Export{}
	}
	e := resolver.Export{
		Kind: services.Kind.Kind, ObjectName: service.Name, Version: service.ResourceVersion, Exists: true,
		Managed: v1alpha1.IsManaged(service.Labels), Created: service.CreationTimestamp.Time,
		Valid:           metav1.ConditionTrue,
		UID:             service.UID,
		ResourceVersion: service.ResourceVersion,
	}
	if problem := inventory.BalancerProblem(service); problem != nil && problem.Code == reason.LoadBalancerPending {
		e.Valid = metav1.ConditionUnknown
		e.Blocker = *problem
	}
	return e
}

// Lookup implements resolver.Provider.
func (p *Provider) Lookup(ctx context.Context, req resolver.Request) (resolver.Answer, error) {
	refused := resolver.Answer{Source: Source}
	d := daemonOf(types.NamespacedName{Namespace: req.Namespace, Name: req.Name})
	service, err := p.reader(req.Namespace, resolver.Cached).balancer(ctx, d)
	isLatest := service != nil && service.ResourceVersion == req.ExportVersion
	if err == nil && req.Latest && !isLatest {
		service, err = p.reader(req.Namespace, resolver.Live).balancer(ctx, d)
	}
	if err != nil {
		return refused, reason.OfSource(err)
	}
	name := "Service " + req.Namespace + "/" + inventory.BalancerName(d)
	if !readExport(service).Managed {
		return refused, reason.Errorf(reason.NoAnswer, "there is no %s", name)
	}
	if problem := balancerProblem(service, req.Known); problem != nil {
		return refused, problem
	}
	address := inventory.RequestedAddress(service)
	switch {
	case !p.layout.Prefix.IsValid():
		return refused, p.problem
	case !p.layout.isFor(d, address):
		return refused, reason.Errorf(reason.OutsideGlobalCIDR,
			"%s has %s, which isn't a valid address for this daemon in %s", name, address, p.layout.Prefix)
	case slices.Contains(rook.ClusterIPs(service), address):
		return refused, reason.Errorf(reason.ServiceAddress, "%s is also the ClusterIP of %s", address, name)
	}
	return resolver.Answer{IP: address, Source: Source}, nil
}
