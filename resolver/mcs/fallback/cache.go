package fallback

import (
	"context"
	"net/netip"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// maxSelector is the size, in bytes, of the largest selector that the cache keeps. A daemon's selector is smaller than
// that.
const maxSelector = 400

// CacheOptions returns the options for a cache of the Services in all namespaces. The cache only keeps those
// that have an address in the ranges, so its size doesn't depend on the other Services of the cluster.
func CacheOptions(ranges []netip.Prefix) cache.Options {
	trim := func(object any) (any, error) {
		service, isService := object.(*corev1.Service)
		switch {
		case !isService:
			return object, nil
		case len(inside(service, ranges)) == 0:
			return &corev1.Service{
				Namespace: service.Namespace, Name: service.Name, ResourceVersion: service.ResourceVersion,
			}, nil
		}
		return Trim(service, ranges), nil
	}
	return cache.Options{
		ReaderFailOnMissingInformer: true,
		NewInformer: func(
			all toolscache.ListerWatcher, object runtime.Object, resync time.Duration, indexers toolscache.Indexers,
		) toolscache.SharedIndexInformer {
			return kube.NewInformer(onlyInside(all, ranges), object, resync, indexers)
		},
		ByObject: map[client.Object]cache.ByObject{&corev1.Service{}: {Transform: trim}},
	}
}

// onlyInside hides the Services without an address in the ranges, which no selector of the API server can do. As with
// a selector, a Service that loses its address appears to be deleted.
func onlyInside(services toolscache.ListerWatcher, ranges []netip.Prefix) toolscache.ListerWatcher {
	all := toolscache.ToListerWatcherWithContext(services)
	isOutside := func(service corev1.Service) bool { return len(inside(&service, ranges)) == 0 }
	return &toolscache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
			found, err := all.ListWithContext(ctx, options)
			if list, isList := found.(*corev1.ServiceList); isList && err == nil {
				list.Items = slices.DeleteFunc(list.Items, isOutside)
			}
			return found, err
		},
		WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
			events, err := all.WatchWithContext(ctx, options)
			if err != nil {
				return nil, err
			}
			return watch.Filter(events, func(e watch.Event) (watch.Event, bool) {
				service, isService := e.Object.(*corev1.Service)
				if !isService || !isOutside(*service) {
					return e, true
				}
				if e.Type == watch.Modified {
					e.Type = watch.Deleted
				}
				return e, e.Type != watch.Added
			}), nil
		},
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
