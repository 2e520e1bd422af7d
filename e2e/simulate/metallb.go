package main

import (
	"context"
	"maps"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// requestAnnotation asks MetalLB for an address.
const requestAnnotation = "metallb.io/loadBalancerIPs"

// metalLB simulates the controller of MetalLB 0.16, with a pool that does not assign by itself. A Service gets the
// address that it requests, or none while another Service has it. A freed address is assigned again at once.
type metalLB struct {
	world *world
	// owners has the Service that has each address.
	owners map[netip.Addr]types.UID
	// down and noPool count the remaining steps in which the controller does nothing, or has no pool.
	down, noPool int
}

// wanted returns the address that a Service should have now, or none.
func (m *metalLB) wanted(service *corev1.Service) netip.Addr {
	requested, _ := netip.ParseAddr(service.Annotations[requestAnnotation])
	if m.noPool > 0 || !netip.MustParsePrefix(allowedCIDR).Contains(requested) {
		return netip.Addr{}
	}
	for _, other := range m.world.services() {
		if other.UID != service.UID && other.UID == m.owners[requested] {
			return netip.Addr{}
		}
	}
	return requested
}

func ingressOf(address netip.Addr) []corev1.LoadBalancerIngress {
	if !address.IsValid() {
		return nil
	}
	// The API server sets the mode.
	return []corev1.LoadBalancerIngress{{IP: address.String(), IPMode: new(corev1.LoadBalancerIPModeVIP)}}
}

// pending returns the Services whose status is wrong.
func (m *metalLB) pending() []types.NamespacedName {
	if m.down > 0 {
		return nil
	}
	var keys []types.NamespacedName
	for _, service := range m.world.services() {
		if service.Spec.Type != corev1.ServiceTypeLoadBalancer || service.Spec.LoadBalancerClass != nil {
			continue
		}
		if !isEqual(&service.Status.LoadBalancer, &corev1.LoadBalancerStatus{Ingress: ingressOf(m.wanted(service))}) {
			keys = append(keys, client.ObjectKeyFromObject(service))
		}
	}
	return keys
}

// step writes the status of a Service.
func (m *metalLB) step(ctx context.Context, key types.NamespacedName) {
	service := m.world.store.get(serviceKind, key).(*corev1.Service)
	address := m.wanted(service)
	maps.DeleteFunc(m.owners, func(_ netip.Addr, owner types.UID) bool { return owner == service.UID })
	if address.IsValid() {
		m.owners[address] = service.UID
	}
	m.world.logf("MetalLB assigns %s to %s", address, key)
	m.world.setIngress(asActor(ctx, actorMetalLB), service, ingressOf(address))
}

func (w *world) setIngress(ctx context.Context, service *corev1.Service, ingress []corev1.LoadBalancerIngress) {
	updated := service.DeepCopy()
	updated.Status.LoadBalancer.Ingress = ingress
	w.noError(w.api.Status().Update(ctx, updated))
}

// services returns the Services of all namespaces.
func (w *world) services() []*corev1.Service {
	var services []*corev1.Service
	for _, o := range w.store.all(serviceKind, "") {
		services = append(services, o.(*corev1.Service))
	}
	return services
}

// serves reports whether kube-proxy sends packets for the address to the backends of the Service.
func serves(service *corev1.Service, address netip.Addr) bool {
	return slices.Contains(servedBy(service), address)
}

// servedBy returns the external IPs and the load balancer IPs for which kube-proxy has rules.
func servedBy(service *corev1.Service) []netip.Addr {
	var addresses []netip.Addr
	for _, text := range service.Spec.ExternalIPs {
		addresses = append(addresses, netip.MustParseAddr(text))
	}
	for _, ingress := range service.Status.LoadBalancer.Ingress {
		if ingress.IP != "" && (ingress.IPMode == nil || *ingress.IPMode == corev1.LoadBalancerIPModeVIP) {
			addresses = append(addresses, netip.MustParseAddr(ingress.IP))
		}
	}
	return addresses
}
