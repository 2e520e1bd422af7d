package iprange

import (
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// balancerProblem is inventory.BalancerProblem, but recognizes a status that a second load balancer has written. known
// is the daemon's recorded global IP, if it has one. A load balancer that merely ignores our request assigns a single
// address, and has never assigned the requested one.
func balancerProblem(service *corev1.Service, known netip.Addr) *reason.Reason {
	requested, served := inventory.RequestedAddress(service), inventory.ServedAddresses(service)
	other := slices.IndexFunc(served, func(address netip.Addr) bool { return address != requested })
	hadRequested := known.IsValid() && known == requested
	hasSecondWriter := len(served) > 1 || hadRequested || inventory.IsRouted(service)
	if other < 0 || !hasSecondWriter {
		return inventory.BalancerProblem(service)
	}
	if class := service.Spec.LoadBalancerClass; class != nil {
		return reason.Errorf(reason.LoadBalancerUnsuitable,
			"Service %s/%s requests %s but has %s, probably from a load balancer that ignores the class %s; make "+
				"that load balancer skip this Service",
			service.Namespace, service.Name, requested, served[other], *class)
	}
	return reason.Errorf(reason.LoadBalancerUnsuitable,
		"Service %s/%s requests %s but has %s, probably from a second load balancer such as k3s's ServiceLB; turn "+
			"that one off, or set range.class before the Services are created",
		service.Namespace, service.Name, requested, served[other])
}
