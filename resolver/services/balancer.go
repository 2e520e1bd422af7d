package services

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"net/netip"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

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

// NewBalancer returns the LoadBalancer Service that routes an address to a daemon. It doesn't allocate node ports,
// except for the health check that externalTrafficPolicy Local requires.
func NewBalancer(d rook.Daemon, cluster inventory.Cluster, b Balancer) *corev1.Service {
	service := NewClusterIP(d, cluster)
	service.Name = inventory.BalancerName(d)
	service.Labels = map[string]string{
		rook.AppLabel: b.App, rook.ClusterLabel: d.Namespace, rook.DaemonTypeLabel: string(d.Type),
		rook.DaemonIDLabel: d.ID,
	}
	maps.Copy(service.Labels, v1alpha1.ManagedLabels())
	maps.Copy(service.Labels, cluster.Settings.Services.Labels)

	annotations := map[string]string{}
	maps.Copy(annotations, cluster.Settings.Services.Annotations)
	maps.Copy(annotations, b.Annotations)
	annotations[v1alpha1.AddressAnnotation] = b.Address.String()
	// The hash is stable, because fmt prints maps sorted by key.
	hash := sha256.Sum256(fmt.Appendf(nil, "%q%q%q", cluster.Settings.Services.Labels, annotations, b.SourceRanges))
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
	// kube-proxy ignores a load balancer address unless the Service has a ClusterIP of the same IP family.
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
