package fallback

import (
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// maxSelector is the size, in bytes, of the largest selector that the cache keeps. A daemon's selector is smaller than
// that.
const maxSelector = 400

// CacheOptions returns the options for a cache of the Services in all namespaces. To save memory, the cache only keeps
// the name of a Service that has no address in the ranges.
func CacheOptions(ranges []netip.Prefix) cache.Options {
	trim := func(object any) (any, error) {
		service, isService := object.(*corev1.Service)
		switch {
		case !isService:
			return object, nil
		case len(inside(service, ranges)) == 0:
			return &corev1.Service{ObjectMeta: metav1.ObjectMeta{
				Namespace: service.Namespace, Name: service.Name, ResourceVersion: service.ResourceVersion,
			}}, nil
		}
		return Trim(service, ranges), nil
	}
	return cache.Options{
		ReaderFailOnMissingInformer: true,
		NewInformer:                 kube.NewInformer,
		ByObject:                    map[client.Object]cache.ByObject{&corev1.Service{}: {Transform: trim}},
	}
}

// addressesOf returns the addresses that kube-proxy routes to a Service, apart from its ClusterIPs.
func addressesOf(service *corev1.Service) []netip.Addr {
	texts := slices.Clone(service.Spec.ExternalIPs)
	for _, entry := range service.Status.LoadBalancer.Ingress {
		texts = append(texts, entry.IP)
	}
	var addresses []netip.Addr
	for _, text := range texts {
		if address := rook.AddressOrNone(text); address.IsValid() {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

func inside(service *corev1.Service, ranges []netip.Prefix) []netip.Addr {
	return slices.DeleteFunc(addressesOf(service), func(address netip.Addr) bool {
		_, isInside := resolver.Within(ranges, address)
		return !isInside
	})
}

// Trim returns a copy of a Service with only the fields that Decide needs.
func Trim(service *corev1.Service, ranges []netip.Prefix) *corev1.Service {
	trimmed := &corev1.Service{ObjectMeta: rook.TrimMeta(service.ObjectMeta, rook.AppLabel, v1alpha1.ManagedLabel)}
	trimmed.OwnerReferences = nil
	if requested := inventory.RequestedAddress(service); requested.IsValid() && requested.Zone() == "" {
		trimmed.Annotations = map[string]string{v1alpha1.AddressAnnotation: requested.String()}
	}
	addresses := inside(service, ranges)
	for _, address := range addresses[:min(len(addresses), rook.MaxEntries)] {
		if inventory.Serves(service, address) {
			addToStatus(trimmed, address)
		} else {
			trimmed.Spec.ExternalIPs = append(trimmed.Spec.ExternalIPs, address.String())
		}
	}
	for _, port := range service.Spec.Ports[:min(len(service.Spec.Ports), rook.MaxEntries)] {
		trimmed.Spec.Ports = append(trimmed.Spec.Ports, corev1.ServicePort{Port: port.Port, Protocol: port.Protocol})
	}
	length := 0
	for key, value := range service.Spec.Selector {
		length += len(key) + len(value)
	}
	if length <= maxSelector && len(service.Spec.Selector) <= rook.MaxEntries {
		trimmed.Spec.Selector = service.Spec.Selector
	}
	return trimmed
}

func addToStatus(service *corev1.Service, address netip.Addr) {
	status := &service.Status.LoadBalancer
	status.Ingress = append(status.Ingress, corev1.LoadBalancerIngress{IP: address.String()})
}

// asServed returns a new fallback Service as it will appear in the cache once its status has been written.
func asServed(service *corev1.Service) *corev1.Service {
	served := service.DeepCopy()
	addToStatus(served, inventory.RequestedAddress(service))
	return served
}

// isServedFallback returns whether a Service is a fallback Service whose status the leader has written. The name and
// labels alone prove nothing, because any user can set them.
func isServedFallback(service *corev1.Service) bool {
	_, isFallback := inventory.DaemonOfBalancer(service, inventory.FallbackApp)
	return isFallback && inventory.Serves(service, inventory.RequestedAddress(service))
}
