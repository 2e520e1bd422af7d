package rook

import (
	"fmt"
	"maps"
	"math"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// The ports of a daemon other than a mon. Ceph uses the ports from 6800 in the network namespace of the pod. The names are those of
// OSDs in Rook's own multi-cluster mode.
const (
	portV1Name = "-port-v1"
	portV2Name = "-port-v2"
	portV1     = 6801
	portV2     = 6800
)

// serviceLabels are the labels that NewService sets, and the only ones that are read of a Service.
var serviceLabels = []string{AppLabel, clusterLabel, DaemonTypeLabel, DaemonIDLabel, string(OSD), OSDIDLabel, string(MDS), string(Mgr), ManagedLabel, ManagedByLabel, OperatorNamespaceLabel}

// NewService returns the Service that exports a daemon other than a mon. It is not headless, because the global IP of a headless Service
// is not reachable from its own cluster. It only depends on the ID and the CephCluster, so it can be created before the Deployment and
// need not be written again. A write while Globalnet allocates can give a Service a second address (measured on Globalnet 0.19).
func NewService(d Daemon, cluster Cluster) *corev1.Service {
	idLabel := traitsOf[d.Type].idLabel
	labels := map[string]string{
		AppLabel:        d.Type.ServiceApp(),
		clusterLabel:    d.Namespace,
		DaemonTypeLabel: string(d.Type),
		DaemonIDLabel:   d.ID,
		string(d.Type):  d.ID,
		idLabel:         d.ID,
	}
	maps.Copy(labels, ManagedLabels())
	maps.Copy(labels, cluster.ServiceMetadata.Labels)
	// The daemons listen on both ports, and advertise both, also if the CephCluster requires msgr2 (measured with Rook 1.20.6).
	ports := []corev1.ServicePort{servicePort(string(d.Type)+portV1Name, portV1), servicePort(string(d.Type)+portV2Name, portV2)}
	// The OSDs of a cluster with global IPs use other ports after their next restart, if the setting has changed.
	if lowest := int32(cluster.LowestOSDPort); lowest != 0 && d.Type == OSD {
		for port := lowest; port <= min(lowest+1, math.MaxUint16); port++ {
			if port != portV1 && port != portV2 {
				ports = append(ports, configuredPort(port))
			}
		}
	}
	return &corev1.Service{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Service"},
		ObjectMeta: metav1.ObjectMeta{
			Name:        d.Name(),
			Namespace:   d.Namespace,
			Labels:      labels,
			Annotations: cluster.ServiceMetadata.serviceAnnotations(),
		},
		Spec: corev1.ServiceSpec{
			Type:     corev1.ServiceTypeClusterIP,
			Selector: map[string]string{AppLabel: d.Type.App(), idLabel: d.ID},
			Ports:    ports,
			// Ceph sends clients to an OSD as soon as it is up, whether its pod is Ready or not. Unlike an OSD, an MDS or mgr can get its next
			// pod while the old one still terminates on a failed node, and both would be endpoints.
			PublishNotReadyAddresses: d.Type == OSD,
		},
	}
}

func configuredPort(port int32) corev1.ServicePort {
	return servicePort(fmt.Sprintf("osd-port-%d", port), port)
}

// KeepPorts adds the ports of earlier settings that the existing Service has to the wanted one. An OSD advertises them until it
// restarts, and no object shows when it did.
func KeepPorts(wanted, existing *corev1.Service) {
	for _, port := range existing.Spec.Ports {
		isWanted := slices.ContainsFunc(wanted.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == port.Port })
		if kept := configuredPort(port.Port); !isWanted && port.Name == kept.Name && len(wanted.Spec.Ports) < maxEntries {
			wanted.Spec.Ports = append(wanted.Spec.Ports, kept)
		}
	}
}

// ClusterIPs returns the Service's own addresses.
func ClusterIPs(service *corev1.Service) []netip.Addr {
	texts := service.Spec.ClusterIPs
	if len(texts) == 0 {
		texts = []string{service.Spec.ClusterIP}
	}
	var addrs []netip.Addr
	for _, text := range texts {
		if addr := addressOrNone(text); addr.IsValid() {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}

// The ports of a mon, by the second and the first version of Ceph's protocol (rook v1.19 pkg/operator/ceph/cluster/mon/service.go).
const (
	monPortV2 = 3300
	monPortV1 = 6789
	// monPortV1Old is the port of msgr1 of mons that Rook 0.9 created. Rook keeps it in their Services until it replaces them.
	monPortV1Old = 6790
)

// MonPort returns the port under which Rook lists the mon of a Service: that of msgr1, or of msgr2 if the mon has no msgr1. It returns
// zero if the ports or the selector are not Rook's, because such a Service would export something else than a mon.
func MonPort(service *corev1.Service) uint16 {
	kind, id, ok := ParseName(service.Name)
	if !ok || kind != Mon || service.Labels[AppLabel] != MonApp {
		return 0
	}
	selected := map[string]string{
		AppLabel: MonApp, DaemonIDLabel: id, string(Mon): id, clusterLabel: service.Namespace, monClusterLabel: service.Namespace,
	}
	if !maps.Equal(service.Spec.Selector, selected) {
		return 0
	}
	port := uint16(0)
	for _, p := range service.Spec.Ports {
		isV1 := slices.Contains([]int32{monPortV1, monPortV1Old}, p.Port) && (p.TargetPort.IntVal == p.Port || p.TargetPort.IntVal == monPortV1)
		isV2 := p.Port == monPortV2 && p.TargetPort.IntVal == monPortV2
		switch {
		case p.Protocol != corev1.ProtocolTCP:
			return 0
		case isV1:
			port = uint16(p.Port) //nolint:gosec // It is one of two constants.
		case isV2:
			port = max(port, monPortV2)
		default:
			return 0
		}
	}
	return port
}

// IsMonServiceOf returns whether Rook created the Service for a mon of the CephCluster.
func IsMonServiceOf(service *corev1.Service, cluster Cluster) bool {
	return MonPort(service) != 0 && cluster.UID != "" && OwnerCluster(service) == cluster.UID
}

// OwnerCluster returns the UID of the CephCluster that owns an object, or "".
func OwnerCluster(object metav1.Object) types.UID {
	for _, owner := range object.GetOwnerReferences() {
		if isCephCluster(owner) {
			return owner.UID
		}
	}
	return ""
}

func servicePort(name string, port int32) corev1.ServicePort {
	return corev1.ServicePort{Name: name, Port: port, TargetPort: intstr.FromInt32(port), Protocol: corev1.ProtocolTCP}
}
