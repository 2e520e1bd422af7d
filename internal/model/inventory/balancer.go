package inventory

import (
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// The values of rook.AppLabel on our LoadBalancer Services. They differ from Rook's values, because Rook finds its own
// Services by this label.
const (
	// ExportApp marks the Services of the range provider.
	ExportApp = v1alpha1.Manager + "-export"
	// FallbackApp marks the Services that keep serving an address after the MCS implementation has lost it.
	FallbackApp = v1alpha1.Manager + "-fallback"
)

// BalancerPrefix is the prefix of the names of our LoadBalancer Services.
const BalancerPrefix = v1alpha1.Manager + "-"

// BalancerName returns the name of the LoadBalancer Service of a daemon, such as rook-clusterset-mon-a.
func BalancerName(d rook.Daemon) string { return BalancerPrefix + string(d.Type) + "-" + d.ID }

// DaemonName converts the name of one of our LoadBalancer Services into the name of its daemon's Deployment. It returns
// any other name unchanged.
func DaemonName(service string) string {
	if rest, isBalancer := strings.CutPrefix(service, BalancerPrefix); isBalancer {
		return rook.NamePrefix + rest
	}
	return service
}

// DaemonOfBalancer returns the daemon that one of our LoadBalancer Services belongs to. It returns false unless the
// Service has such a name and its rook.AppLabel is app.
func DaemonOfBalancer(service metav1.Object, app string) (rook.Daemon, bool) {
	kind, id, isDaemon := rook.ParseName(DaemonName(service.GetName()))
	daemon := rook.Daemon{Type: kind, ID: id, Namespace: service.GetNamespace()}
	return daemon, isDaemon && service.GetName() == BalancerName(daemon) && service.GetLabels()[rook.AppLabel] == app
}

// RequestedAddress returns the address that one of our LoadBalancer Services requests. The result is invalid if the
// annotation is missing or malformed.
func RequestedAddress(service *corev1.Service) netip.Addr {
	return rook.AddressOrNone(service.Annotations[v1alpha1.AddressAnnotation])
}

// ServedAddresses returns the addresses in a Service's status. They are more trustworthy than its labels, annotations
// and spec, which ordinary users can write. Only a load balancer, the leader or an admin can write the status.
func ServedAddresses(service *corev1.Service) (addresses []netip.Addr) {
	for _, entry := range service.Status.LoadBalancer.Ingress {
		if address := rook.AddressOrNone(entry.IP); address.IsValid() {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// Serves reports whether the address is in the Service's status.
func Serves(service *corev1.Service, address netip.Addr) bool {
	return slices.Contains(ServedAddresses(service), address)
}

// IsRouted reports whether the Service is in routed mode, where the leader writes its status instead of a load
// balancer.
func IsRouted(service *corev1.Service) bool {
	return service.Spec.LoadBalancerClass != nil && *service.Spec.LoadBalancerClass == v1alpha1.RoutedClass
}

// BalancerProblem returns nil if kube-proxy serves exactly the address that the Service requests, and otherwise the
// reason why it doesn't.
func BalancerProblem(service *corev1.Service) *reason.Reason {
	requested := RequestedAddress(service)
	name := "Service " + service.Namespace + "/" + service.Name
	ingress := service.Status.LoadBalancer.Ingress
	if len(ingress) == 0 {
		remedy := "check the Service's events, and that one of the load balancer's pools contains this address"
		if IsRouted(service) {
			remedy = "the manager assigns this address"
		}
		return reason.Errorf(reason.LoadBalancerPending, "%s requests %s; %s", name, requested, remedy)
	}
	hasAddress := false
	for _, entry := range ingress {
		switch {
		case entry.IP == "":
			// Some load balancers report a hostname in one entry and the address in another.
		case rook.AddressOrNone(entry.IP) != requested:
			return reason.Errorf(reason.LoadBalancerUnsuitable,
				"%s requests %s but got %s; check that --load-balancer-annotation is the annotation that this load "+
					"balancer uses for address requests, and that one of its pools contains the address",
				name, requested, entry.IP)
		case entry.IPMode != nil && *entry.IPMode == corev1.LoadBalancerIPModeProxy:
			return reason.Errorf(reason.LoadBalancerUnsuitable,
				"%s has ipMode Proxy; turn off the PROXY protocol, or use --range-mode=routed", name)
		default:
			hasAddress = true
		}
	}
	if !hasAddress {
		return reason.Errorf(reason.LoadBalancerUnsuitable,
			"%s requests %s but got %q; use a load balancer that reports an IP, or --range-mode=routed",
			name, requested, ingress[0].Hostname)
	}
	return nil
}

// BalancerAnnotations are the annotations that we read from a LoadBalancer Service.
var BalancerAnnotations = []string{v1alpha1.AddressAnnotation, v1alpha1.CIDRAnnotation, v1alpha1.CauseAnnotation}

// trimBalancer copies the fields that we only read from LoadBalancer Services into trimmed, and limits their size.
func trimBalancer(trimmed, s *corev1.Service) {
	const maxValue = 64
	for _, key := range BalancerAnnotations {
		if value := s.Annotations[key]; value != "" && len(value) <= maxValue {
			metav1.SetMetaDataAnnotation(&trimmed.ObjectMeta, key, value)
		}
	}
	if s.Spec.Type != corev1.ServiceTypeLoadBalancer {
		return
	}
	trimmed.Spec.LoadBalancerClass = s.Spec.LoadBalancerClass
	trimmed.Spec.ExternalTrafficPolicy = s.Spec.ExternalTrafficPolicy
	trimmed.Spec.AllocateLoadBalancerNodePorts = s.Spec.AllocateLoadBalancerNodePorts
	trimmed.Spec.LoadBalancerIP = reason.Shorten(s.Spec.LoadBalancerIP, maxValue)
	// Keep one more than the limit, so that a list that is too long still looks too long.
	ranges := s.Spec.LoadBalancerSourceRanges
	for _, text := range ranges[:min(len(ranges), MaxSourceRanges+1)] {
		trimmed.Spec.LoadBalancerSourceRanges = append(trimmed.Spec.LoadBalancerSourceRanges,
			strings.Clone(reason.Shorten(text, maxValue)))
	}
	ingress := s.Status.LoadBalancer.Ingress
	for _, entry := range ingress[:min(len(ingress), rook.MaxEntries)] {
		entry.Ports = nil
		trimmed.Status.LoadBalancer.Ingress = append(trimmed.Status.LoadBalancer.Ingress, entry)
	}
}

// MaxSourceRanges is the maximum number of ranges in v1alpha1.SourceRangesAnnotation.
const MaxSourceRanges = 32
