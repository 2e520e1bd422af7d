package manager

import (
	"net/netip"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/loadbalancer"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// NewProviderFunc returns a provider of global IPs. It must not use the clients yet.
type NewProviderFunc func(v1alpha1.ManagerSettings, resolver.Clients) resolver.Provider

// DefaultProvider returns the provider for the Multi-Cluster Services API. This file is the only place that
// names an implementation.
func DefaultProvider(settings v1alpha1.ManagerSettings, clients resolver.Clients) resolver.Provider {
	return mcs.New(clients, mcs.Options{
		ClusterID:           settings.ClusterID,
		GlobalCIDRs:         globalCIDRs(settings),
		AllowClusterIP:      settings.AllowClusterIP,
		DNSServer:           settings.DNSServer,
		DNSWithoutClusterID: settings.DNSWithoutClusterID,
		SubmarinerNamespace: settings.SubmarinerNamespace,
	})
}

const defaultSubmarinerNamespace = mcs.DefaultSubmarinerNamespace

// NewResolver returns the Resolver of a manager with these settings.
func NewResolver(
	newProvider NewProviderFunc, settings v1alpha1.ManagerSettings, clients resolver.Clients,
) *resolver.Resolver {
	return resolver.New(newProvider(settings, clients), resolver.Options{
		GlobalCIDRs: globalCIDRs(settings), AllowClusterIP: settings.AllowClusterIP,
		Alternative: loadbalancer.New(clients, loadBalancerOptions(settings)),
	})
}

func loadBalancerOptions(settings v1alpha1.ManagerSettings) loadbalancer.Options {
	options := loadbalancer.Options{ClusterID: settings.ClusterID}
	options.Allowed, _ = resolver.ParseCIDRs(settings.LoadBalancerCIDRs...)
	options.PodCIDRs, _ = resolver.ParseCIDRs(settings.PodCIDRs...)
	if settings.LoadBalancerMode != v1alpha1.ModeDelegated {
		return options
	}
	options.Delegated = &loadbalancer.Delegated{
		Class:       settings.LoadBalancerClass,
		Annotations: map[string]string{},
		IsLocal:     settings.LoadBalancerTrafficPolicy == string(corev1.ServiceExternalTrafficPolicyLocal),
	}
	for _, entry := range settings.LoadBalancerAnnotations {
		key, value, _ := strings.Cut(entry, "=")
		options.Delegated.Annotations[key] = value
	}
	return options
}

// globalCIDRs returns none if a range is malformed. A manager does not start with such a setting.
func globalCIDRs(settings v1alpha1.ManagerSettings) []netip.Prefix {
	ranges, _ := ParseRanges(settings.GlobalCIDRs)
	return ranges
}
