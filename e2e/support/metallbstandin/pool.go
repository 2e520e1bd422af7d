package metallbstandin

import (
	"cmp"
	"net/netip"

	corev1 "k8s.io/api/core/v1"
)

// RequestAnnotation requests an address for a Service, like spec.loadBalancerIP. A Service with both gets none.
const RequestAnnotation = "metallb.io/loadBalancerIPs"

// Pool is an IPAddressPool.
type Pool struct {
	// Range has the addresses, including the first and the last one.
	Range netip.Prefix
	// AutoAssign gives addresses to Services that request none. It is the default of MetalLB.
	AutoAssign bool
}

// assign returns the address of each Service, which is not valid if it gets none. Services keep their addresses if they
// can. The others are served in order, so a request does not reserve an address.
func (p Pool) assign(services []*corev1.Service) []netip.Addr {
	addresses, used := make([]netip.Addr, len(services)), map[netip.Addr]bool{}
	give := func(i int, address netip.Addr) {
		if !addresses[i].IsValid() && p.Range.Contains(address) && !used[address] {
			addresses[i], used[address] = address, true
		}
	}
	for i, service := range services {
		current := currentAddress(service)
		if requested, hasRequest := request(service); !hasRequest || requested == current {
			give(i, current)
		}
	}
	for i, service := range services {
		if requested, hasRequest := request(service); hasRequest {
			give(i, requested)
		} else if p.AutoAssign {
			free := p.Range.Addr()
			for used[free] {
				free = free.Next()
			}
			give(i, free)
		}
	}
	return addresses
}

// request returns the address that the Service requests. It is not valid if the request is malformed.
func request(service *corev1.Service) (address netip.Addr, hasRequest bool) {
	annotation, field := service.Annotations[RequestAnnotation], service.Spec.LoadBalancerIP
	if annotation != "" && field != "" {
		return netip.Addr{}, true
	}
	text := cmp.Or(annotation, field)
	address, _ = netip.ParseAddr(text)
	return address, text != ""
}

// currentAddress returns the address in the status. It is not valid if there is none.
func currentAddress(service *corev1.Service) netip.Addr {
	var address netip.Addr
	if entries := service.Status.LoadBalancer.Ingress; len(entries) > 0 {
		address, _ = netip.ParseAddr(entries[0].IP)
	}
	return address
}
