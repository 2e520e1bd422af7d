package inventory

import (
	"fmt"
	"maps"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// The ends of the names of ports. They are those of OSDs in Rook's own multi-cluster mode.
const (
	portV1Name = "-port-v1"
	portV2Name = "-port-v2"
)

// serviceLabels are the labels that NewService sets, and the only ones that are read of a Service.
var serviceLabels = []string{
	rook.AppLabel, rook.ClusterLabel, rook.DaemonTypeLabel, rook.DaemonIDLabel, string(rook.OSD), rook.OSDIDLabel,
	string(rook.MDS), string(rook.Mgr), v1alpha1.ManagedLabel, v1alpha1.ManagedByLabel, rook.OperatorNamespaceLabel,
}

// NewService returns the Service that exports a daemon other than a mon. It is not headless, because the global IP of a
// headless Service is not reachable from its own cluster. It only depends on the ID and the CephCluster, so it can be
// created before the Deployment and need not be written again. A write while Globalnet allocates can give a Service a
// second address (measured on Globalnet 0.19).
func NewService(d rook.Daemon, cluster Cluster) *corev1.Service {
	idLabel := d.Type.IDLabel()
	labels := map[string]string{
		rook.AppLabel:        ServiceApp(d.Type),
		rook.ClusterLabel:    d.Namespace,
		rook.DaemonTypeLabel: string(d.Type),
		rook.DaemonIDLabel:   d.ID,
		string(d.Type):       d.ID,
		idLabel:              d.ID,
	}
	maps.Copy(labels, v1alpha1.ManagedLabels())
	maps.Copy(labels, cluster.ServiceMetadata.Labels)
	// The daemons listen on both ports, and advertise both, also if the CephCluster requires msgr2 (measured with Rook
	// 1.20.6).
	ports := []corev1.ServicePort{
		servicePort(string(d.Type)+portV1Name, rook.PortV1), servicePort(string(d.Type)+portV2Name, rook.PortV2),
	}
	// The OSDs of a cluster with global IPs use other ports after their next restart, if the setting has changed.
	if lowest := int32(cluster.LowestOSDPort); lowest != 0 && d.Type == rook.OSD {
		for port := lowest; port <= min(lowest+1, math.MaxUint16); port++ {
			if port != rook.PortV1 && port != rook.PortV2 {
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
			Selector: map[string]string{rook.AppLabel: d.Type.App(), idLabel: d.ID},
			Ports:    ports,
			// Ceph sends clients to an OSD as soon as it is up, whether its pod is Ready or not. Unlike an OSD, an MDS
			// or mgr can get its next pod while the old one still terminates on a failed node, and both would be
			// endpoints.
			PublishNotReadyAddresses: d.Type == rook.OSD,
		},
	}
}

func configuredPort(port int32) corev1.ServicePort {
	return servicePort(fmt.Sprintf("osd-port-%d", port), port)
}

// KeepPorts adds the ports of earlier settings that the existing Service has to the wanted one. An OSD advertises them
// until it restarts, and no object shows when it did.
func KeepPorts(wanted, existing *corev1.Service) {
	for _, port := range existing.Spec.Ports {
		isWanted := slices.ContainsFunc(wanted.Spec.Ports, func(p corev1.ServicePort) bool {
			return p.Port == port.Port
		})
		if kept := configuredPort(port.Port); !isWanted && port.Name == kept.Name &&
			len(wanted.Spec.Ports) < rook.MaxEntries {
			wanted.Spec.Ports = append(wanted.Spec.Ports, kept)
		}
	}
}

// IsMonServiceOf returns whether Rook created the Service for a mon of the CephCluster.
func IsMonServiceOf(service *corev1.Service, cluster Cluster) bool {
	return rook.MonPort(service) != 0 && cluster.UID != "" && rook.OwnerCluster(service) == cluster.UID
}

func servicePort(name string, port int32) corev1.ServicePort {
	return corev1.ServicePort{Name: name, Port: port, TargetPort: intstr.FromInt32(port), Protocol: corev1.ProtocolTCP}
}

// Adoption returns the metadata that makes an object of Rook a managed one: our labels, and its owners without the
// CephCluster. The UID is the precondition of the patch.
func Adoption(uid types.UID, owners []metav1.OwnerReference) map[string]any {
	return map[string]any{
		"uid": uid, "labels": v1alpha1.ManagedLabels(), "ownerReferences": rook.WithoutCephClusters(owners),
	}
}
