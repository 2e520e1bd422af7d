package mcs

import (
	"context"
	"fmt"
	"net/netip"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// clusterIPField is the field selector for Services with an address.
const clusterIPField = "spec.clusterIP"

// servicesPerPage limits the memory for a search in all Services.
const servicesPerPage = 500

// isLocal returns whether a source can contain addresses that are only valid in this cluster. Globalnet writes the
// other sources.
func isLocal(source string) bool { return source == SourceServiceImport || source == SourceDNS }

// verifyLocal returns why an address of such a source cannot be used, or nil. Many MCS implementations report an
// address that is only valid in this cluster. So it must be in the range of global IPs, and belong to no Service.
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

// serviceWith returns the Service or the ServiceCIDR that an address belongs to, or "". It asks the API server once for
// each new address, which takes less memory than a cache of all Services.
func (p *Provider) serviceWith(ctx context.Context, ip netip.Addr) (string, error) {
	services := &corev1.ServiceList{}
	err := p.live.List(ctx, services, client.MatchingFields{clusterIPField: ip.String()}, client.Limit(1))
	if apierrors.IsBadRequest(err) {
		// Kubernetes 1.30 cannot select Services by this field.
		err = kube.Paged{Reader: p.live, Size: servicesPerPage, Keep: func(object runtime.Object) runtime.Object {
			if s, ok := object.(*corev1.Service); ok && s.Spec.ClusterIP == ip.String() {
				return s
			}
			return nil
		}}.List(ctx, services)
	}
	if err != nil {
		return "", err
	}
	if len(services.Items) > 0 {
		return "the ClusterIP of Service " + client.ObjectKeyFromObject(&services.Items[0]).String(), nil
	}
	// Kubernetes before 1.33 does not serve them.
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
