package mcs

import (
	"context"
	"fmt"
	"net/netip"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// clusterIPField is the field selector that finds a Service by its ClusterIP.
const clusterIPField = "spec.clusterIP"

// isLocal returns whether a source may contain addresses that are only valid inside this cluster. The other sources get
// their addresses from Globalnet.
func isLocal(source string) bool { return source == SourceServiceImport || source == SourceDNS }

// verifyLocal checks an address from a source for which isLocal is true. Many MCS implementations report an address
// that only works inside this cluster. So the range of global IPs must be known, and the address must not belong to a
// Service or to the Service network.
func (p *Provider) verifyLocal(
	ctx context.Context, answer resolver.Answer, req resolver.Request, m Membership,
) *reason.Reason {
	switch {
	case !isLocal(answer.Source):
		return nil
	case len(m.GlobalCIDRs) == 0:
		return reason.Errorf(reason.OutsideGlobalCIDR,
			"%s says %s, but the range of global IPs is unknown: set --global-cidr", answer.Source, answer.IP)
	case answer.IP == req.Known:
		return nil
	}
	owner, err := p.serviceWith(ctx, answer.IP)
	if err != nil {
		return reason.Unreadable(fmt.Errorf(
			"%s says %s, but the Services with this address cannot be listed: %w", answer.Source, answer.IP, err))
	}
	if owner == "" {
		return nil
	}
	return reason.Errorf(reason.ServiceAddress, "%s says %s, which is %s", answer.Source, answer.IP, owner)
}

// serviceWith describes the Service or ServiceCIDR that an address belongs to, or returns "" if there is none. It
// queries the API server once per new address, which takes less memory than caching all Services.
func (p *Provider) serviceWith(ctx context.Context, ip netip.Addr) (string, error) {
	services := &corev1.ServiceList{}
	err := p.live.List(ctx, services, client.MatchingFields{clusterIPField: ip.String()}, client.Limit(1))
	if err != nil {
		return "", err
	}
	if len(services.Items) > 0 {
		return "the ClusterIP of Service " + client.ObjectKeyFromObject(&services.Items[0]).String(), nil
	}
	// Kubernetes doesn't serve ServiceCIDRs before 1.33.
	cidrs := &networkingv1.ServiceCIDRList{}
	if err := p.live.List(ctx, cidrs); err != nil && !kube.Absent(err) {
		return "", err
	}
	for i := range cidrs.Items {
		known, _ := resolver.ParseCIDRs(cidrs.Items[i].Spec.CIDRs...)
		if cidr, inside := resolver.Within(known, ip); inside {
			return "in " + cidr.String() + " of ServiceCIDR " + cidrs.Items[i].Name, nil
		}
	}
	return "", nil
}
