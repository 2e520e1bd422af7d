package services

import (
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
)

// NeedsUpdate reports whether an existing Service has to be updated. It returns false while the namespace's settings
// may contain a typo, because an update could then remove the Service's labels or source ranges.
func NeedsUpdate(service, wanted *corev1.Service, asked settings.Namespace) bool {
	return !asked.ServicesInDoubt && !Satisfies(service, wanted, asked.Services)
}

// Satisfies reports whether the Service already matches the wanted one. The labels and annotations that an admin adds
// are compared by their hash, because the caches don't keep them.
func Satisfies(service, wanted *corev1.Service, added settings.ServiceMetadata) bool {
	for key, value := range wanted.Labels {
		_, isAdded := added.Labels[key]
		// ManagedByLabel isn't compared, because policy engines may overwrite it.
		if !isAdded && key != v1alpha1.ManagedByLabel && service.Labels[key] != value {
			return false
		}
	}
	for _, port := range wanted.Spec.Ports {
		if !hasPort(service, port) {
			return false
		}
	}
	if wanted.Spec.Type == corev1.ServiceTypeLoadBalancer && !satisfiesBalancer(service, wanted) {
		return false
	}
	const hash = v1alpha1.MetadataHashAnnotation
	return service.Annotations[hash] == wanted.Annotations[hash] &&
		service.Spec.Type == wanted.Spec.Type &&
		service.Spec.PublishNotReadyAddresses == wanted.Spec.PublishNotReadyAddresses &&
		maps.Equal(service.Spec.Selector, wanted.Spec.Selector)
}

func satisfiesBalancer(service, wanted *corev1.Service) bool {
	for _, key := range inventory.BalancerAnnotations {
		if service.Annotations[key] != wanted.Annotations[key] {
			return false
		}
	}
	allocatesNodePorts := service.Spec.AllocateLoadBalancerNodePorts == nil ||
		*service.Spec.AllocateLoadBalancerNodePorts
	return !allocatesNodePorts &&
		service.Spec.ExternalTrafficPolicy == wanted.Spec.ExternalTrafficPolicy &&
		service.Spec.LoadBalancerIP == wanted.Spec.LoadBalancerIP &&
		slices.Equal(service.Spec.LoadBalancerSourceRanges, wanted.Spec.LoadBalancerSourceRanges)
}

func hasPort(service *corev1.Service, port corev1.ServicePort) bool {
	return slices.ContainsFunc(service.Spec.Ports, func(other corev1.ServicePort) bool {
		return other.Name == port.Name && other.Port == port.Port && other.TargetPort == port.TargetPort &&
			other.Protocol == port.Protocol
	})
}

// Difference says why a Service doesn't forward all traffic that the wanted one would, as a predicate such as "has the
// wrong selector". It returns "" if the Service does. The names of ports and additional ports don't matter.
func Difference(service, wanted *corev1.Service) string {
	if !maps.Equal(service.Spec.Selector, wanted.Spec.Selector) {
		return "has the wrong selector"
	}
	for _, port := range wanted.Spec.Ports {
		isForwarded := slices.ContainsFunc(service.Spec.Ports, func(other corev1.ServicePort) bool {
			return other.Port == port.Port && other.TargetPort == port.TargetPort && other.Protocol == port.Protocol
		})
		if !isForwarded {
			return fmt.Sprintf("doesn't forward port %d to the daemon", port.Port)
		}
	}
	return ""
}

// ByName indexes the Services of one namespace by their names.
func ByName(all []corev1.Service) map[string]*corev1.Service {
	byName := make(map[string]*corev1.Service, len(all))
	for i := range all {
		byName[all[i].Name] = &all[i]
	}
	return byName
}
