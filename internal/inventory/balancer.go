package inventory

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// The values of rook.AppLabel on the LoadBalancer Services of rook-clusterset. Rook finds its own Services by this
// label, so they differ from Rook's.
const (
	// ExportApp is for the Services of the provider loadbalancer.
	ExportApp = v1alpha1.Manager + "-export"
	// FallbackApp is for the Services that serve an address which the MCS implementation has lost.
	FallbackApp = v1alpha1.Manager + "-fallback"
)

const balancerPrefix = v1alpha1.Manager + "-"

// BalancerName returns the name of the LoadBalancer Service of a daemon, such as rook-clusterset-mon-a.
func BalancerName(d rook.Daemon) string { return balancerPrefix + string(d.Type) + "-" + d.ID }

// DaemonName returns the name of the daemon that a LoadBalancer Service belongs to. It returns any other name as it is.
func DaemonName(service string) string {
	if rest, isBalancer := strings.CutPrefix(service, balancerPrefix); isBalancer {
		return rook.NamePrefix + rest
	}
	return service
}

// DaemonOfBalancer returns the daemon of a LoadBalancer Service that has this value of rook.AppLabel.
func DaemonOfBalancer(service metav1.Object, app string) (rook.Daemon, bool) {
	kind, id, isDaemon := rook.ParseName(DaemonName(service.GetName()))
	daemon := rook.Daemon{Type: kind, ID: id, Namespace: service.GetNamespace()}
	return daemon, isDaemon && service.GetName() == BalancerName(daemon) && service.GetLabels()[rook.AppLabel] == app
}

// Balancer has the settings of one LoadBalancer Service.
type Balancer struct {
	// App is ExportApp or FallbackApp.
	App     string
	Address netip.Addr
	// Class is the loadBalancerClass, or empty for the default load balancer of the cluster.
	Class string
	// Annotations override those that the admin adds to all Services of the namespace.
	Annotations map[string]string
	// SetsLoadBalancerIP is true if the load balancer reads the requested address from spec.loadBalancerIP.
	SetsLoadBalancerIP bool
	// IsLocal is true for the externalTrafficPolicy Local.
	IsLocal      bool
	SourceRanges []string
}

// NewBalancer returns the LoadBalancer Service that leads from an address to a daemon. It takes no node port, except
// for the health check of the externalTrafficPolicy Local.
func NewBalancer(d rook.Daemon, cluster Cluster, b Balancer) *corev1.Service {
	service := NewService(d, cluster)
	service.Name = BalancerName(d)
	service.Labels = map[string]string{
		rook.AppLabel: b.App, rook.ClusterLabel: d.Namespace, rook.DaemonTypeLabel: string(d.Type),
		rook.DaemonIDLabel: d.ID,
	}
	maps.Copy(service.Labels, v1alpha1.ManagedLabels())
	maps.Copy(service.Labels, cluster.ServiceMetadata.Labels)

	annotations := map[string]string{}
	maps.Copy(annotations, cluster.ServiceMetadata.Annotations)
	maps.Copy(annotations, b.Annotations)
	annotations[v1alpha1.AddressAnnotation] = b.Address.String()
	// fmt prints maps in the order of their keys.
	hash := sha256.Sum256(fmt.Appendf(nil, "%q%q", cluster.ServiceMetadata.Labels, annotations))
	annotations[v1alpha1.MetadataHashAnnotation] = fmt.Sprintf("%x", hash[:8])
	service.Annotations = annotations

	spec := &service.Spec
	if d.Type == rook.Mon {
		spec.Selector = rook.MonSelector(d)
		spec.Ports = []corev1.ServicePort{
			servicePort(string(d.Type)+portV1Name, rook.MonPortV1),
			servicePort(string(d.Type)+portV2Name, rook.MonPortV2),
		}
	}
	spec.Type = corev1.ServiceTypeLoadBalancer
	spec.AllocateLoadBalancerNodePorts = new(false)
	spec.LoadBalancerSourceRanges = b.SourceRanges
	// kube-proxy ignores an address of a family in which the Service has no ClusterIP.
	spec.IPFamilyPolicy = new(corev1.IPFamilyPolicySingleStack)
	spec.IPFamilies = []corev1.IPFamily{corev1.IPv4Protocol}
	if b.Address.Is6() {
		spec.IPFamilies = []corev1.IPFamily{corev1.IPv6Protocol}
	}
	spec.ExternalTrafficPolicy = corev1.ServiceExternalTrafficPolicyCluster
	if b.IsLocal {
		spec.ExternalTrafficPolicy = corev1.ServiceExternalTrafficPolicyLocal
	}
	if b.Class != "" {
		spec.LoadBalancerClass = &b.Class
	}
	if b.SetsLoadBalancerIP {
		spec.LoadBalancerIP = b.Address.String()
	}
	return service
}

// RequestedAddress returns the address that a LoadBalancer Service of rook-clusterset asks for, or none.
func RequestedAddress(service *corev1.Service) netip.Addr {
	return rook.AddressOrNone(service.Annotations[v1alpha1.AddressAnnotation])
}

// IsRouted returns whether the leader writes the status of the Service.
func IsRouted(service *corev1.Service) bool {
	return service.Spec.LoadBalancerClass != nil && *service.Spec.LoadBalancerClass == v1alpha1.RoutedClass
}

// BalancerProblem returns why kube-proxy does not serve exactly the requested address of a Service, or nil.
func BalancerProblem(service *corev1.Service) *reason.Reason {
	requested := RequestedAddress(service)
	name := "Service " + service.Namespace + "/" + service.Name
	ingress := service.Status.LoadBalancer.Ingress
	if len(ingress) == 0 {
		remedy := "see its events, and check that a pool of the load balancer has this address"
		if IsRouted(service) {
			remedy = "the leader of rook-clusterset writes it"
		}
		return reason.Errorf(reason.LoadBalancerPending, "%s asks for %s; %s", name, requested, remedy)
	}
	hasAddress := false
	for _, entry := range ingress {
		switch {
		case entry.IP == "":
			// Some load balancers report a name, and the address in another entry.
		case rook.AddressOrNone(entry.IP) != requested:
			return reason.Errorf(reason.LoadBalancerOtherAddress,
				"%s asks for %s and has %s; check that --load-balancer-annotation is the one by which this load "+
					"balancer takes a request", name, requested, entry.IP)
		case entry.IPMode != nil && *entry.IPMode == corev1.LoadBalancerIPModeProxy:
			return reason.Errorf(reason.LoadBalancerProxy,
				"%s; turn off the PROXY protocol of the load balancer, or use --load-balancer-mode=routed", name)
		default:
			hasAddress = true
		}
	}
	if !hasAddress {
		return reason.Errorf(reason.LoadBalancerHostName,
			"%s asks for %s and has %q; use a load balancer that reports an IP, or --load-balancer-mode=routed",
			name, requested, ingress[0].Hostname)
	}
	return nil
}

// balancerAnnotations are the annotations of a LoadBalancer Service that are read.
var balancerAnnotations = []string{v1alpha1.AddressAnnotation, v1alpha1.CIDRAnnotation, v1alpha1.CauseAnnotation}

// trimBalancer keeps the fields that are only read of LoadBalancer Services.
func trimBalancer(trimmed, s *corev1.Service) {
	const maxValue = 64
	for _, key := range balancerAnnotations {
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
	for _, text := range s.Spec.LoadBalancerSourceRanges[:min(len(s.Spec.LoadBalancerSourceRanges),
		MaxSourceRanges+1)] {
		trimmed.Spec.LoadBalancerSourceRanges = append(trimmed.Spec.LoadBalancerSourceRanges,
			strings.Clone(reason.Shorten(text, maxValue)))
	}
	ingress := s.Status.LoadBalancer.Ingress
	for _, entry := range ingress[:min(len(ingress), rook.MaxEntries)] {
		entry.Ports = nil
		trimmed.Status.LoadBalancer.Ingress = append(trimmed.Status.LoadBalancer.Ingress, entry)
	}
}

// MaxSourceRanges limits the entries of v1alpha1.SourceRangesAnnotation.
const MaxSourceRanges = 32

// StubBalancer returns the identity of a managed Service of the provider loadbalancer, which shows that a disabled
// namespace still has exports. For any other Service it returns nil.
func StubBalancer(s *corev1.Service) *corev1.Service {
	if _, isExport := DaemonOfBalancer(s, ExportApp); !isExport || !v1alpha1.IsManaged(s.Labels) {
		return nil
	}
	stub := &corev1.Service{ObjectMeta: rook.TrimMeta(s.ObjectMeta, rook.AppLabel, v1alpha1.ManagedLabel)}
	stub.OwnerReferences = nil
	return stub
}

// Satisfies returns whether applying the wanted Service would change nothing. The caches have only a hash of the labels
// and annotations that an admin adds.
func Satisfies(service, wanted *corev1.Service, added ServiceMetadata) bool {
	for key, value := range wanted.Labels {
		_, isAdded := added.Labels[key]
		// Policy engines can overwrite ManagedByLabel.
		if !isAdded && key != v1alpha1.ManagedByLabel && service.Labels[key] != value {
			return false
		}
	}
	for _, port := range wanted.Spec.Ports {
		isPort := func(other corev1.ServicePort) bool {
			return other.Name == port.Name && other.Port == port.Port && other.TargetPort == port.TargetPort &&
				other.Protocol == port.Protocol
		}
		if !slices.ContainsFunc(service.Spec.Ports, isPort) {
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
	for _, key := range balancerAnnotations {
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
