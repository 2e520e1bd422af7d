package services

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// The suffixes of the port names. They match the ones that Rook uses for OSDs in its own multi-cluster mode.
const (
	portV1Name = "-port-v1"
	portV2Name = "-port-v2"
)

// NewClusterIP returns the ClusterIP Service through which an OSD, MDS or mgr is exported. It isn't headless, because
// the global IP of a headless Service can't be reached from its own cluster.
//
// The Service only depends on the daemon's ID and the CephCluster, so it can be created before the Deployment and
// doesn't need an update afterwards. That matters because a write while Globalnet is allocating can give the Service a
// second address (measured with Globalnet 0.19).
func NewClusterIP(d rook.Daemon, cluster inventory.Cluster) *corev1.Service {
	idLabel := d.Type.IDLabel()
	labels := map[string]string{
		rook.AppLabel:        inventory.ServiceApp(d.Type),
		rook.ClusterLabel:    d.Namespace,
		rook.DaemonTypeLabel: string(d.Type),
		rook.DaemonIDLabel:   d.ID,
		string(d.Type):       d.ID,
		idLabel:              d.ID,
	}
	maps.Copy(labels, v1alpha1.ManagedLabels())
	maps.Copy(labels, cluster.Settings.Services.Labels)
	// The daemons listen on and advertise both ports, even if the CephCluster requires msgr2 (measured with Rook
	// 1.20.6).
	ports := []corev1.ServicePort{
		servicePort(string(d.Type)+portV1Name, rook.PortV1), servicePort(string(d.Type)+portV2Name, rook.PortV2),
	}
	// If ms_bind_port_min is changed in a cluster that already has global IPs, each OSD switches to the new ports at
	// its next restart, so the Service needs those too.
	if lowest := int32(cluster.LowestOSDPort); lowest != 0 && d.Type == rook.OSD {
		for port := lowest; port <= min(lowest+1, math.MaxUint16); port++ {
			if port != rook.PortV1 && port != rook.PortV2 {
				ports = append(ports, configuredPort(port))
			}
		}
	}
	return &corev1.Service{
		APIVersion: "v1", Kind: "Service",
		Name:        d.Name(),
		Namespace:   d.Namespace,
		Labels:      labels,
		Annotations: annotationsWith(cluster.Settings.Services),
		Spec: corev1.ServiceSpec{
			Type:     corev1.ServiceTypeClusterIP,
			Selector: map[string]string{rook.AppLabel: d.Type.App(), idLabel: d.ID},
			Ports:    ports,
			// Ceph uses a mon or OSD as soon as it runs, whether or not its pod is Ready. That isn't safe for an MDS or
			// mgr, whose new pod can start while the old one is still terminating on a failed node. Both would then be
			// endpoints.
			PublishNotReadyAddresses: d.Type.IsMonOrOSD(),
		},
	}
}

func configuredPort(port int32) corev1.ServicePort {
	return servicePort(fmt.Sprintf("osd-port-%d", port), port)
}

// KeepPorts copies the ports that an OSD's existing Service has from earlier values of ms_bind_port_min into the wanted
// Service. The OSD advertises them until it restarts, and no object shows whether that has happened.
func KeepPorts(wanted, existing *corev1.Service) {
	if wanted.Labels[rook.DaemonTypeLabel] != string(rook.OSD) {
		return
	}
	// Ceph doesn't run as root, so an OSD can never have used a privileged port.
	const lowestPort = 1024
	for _, port := range existing.Spec.Ports {
		isWanted := slices.ContainsFunc(wanted.Spec.Ports, func(p corev1.ServicePort) bool {
			return p.Port == port.Port
		})
		if kept := configuredPort(port.Port); !isWanted && port.Name == kept.Name && port.Port >= lowestPort &&
			len(wanted.Spec.Ports) < rook.MaxEntries {
			wanted.Spec.Ports = append(wanted.Spec.Ports, kept)
		}
	}
}

func servicePort(name string, port int32) corev1.ServicePort {
	return corev1.ServicePort{Name: name, Port: port, TargetPort: intstr.FromInt32(port), Protocol: corev1.ProtocolTCP}
}

// annotationsWith returns the annotations that the admin adds to Services, plus v1alpha1.MetadataHashAnnotation. It
// returns nil if the admin doesn't add any labels or annotations.
func annotationsWith(m settings.ServiceMetadata) map[string]string {
	if len(m.Labels) == 0 && len(m.Annotations) == 0 {
		return nil
	}
	// The hash is stable, because fmt prints maps sorted by key.
	hash := sha256.Sum256(fmt.Appendf(nil, "%q%q", m.Labels, m.Annotations))
	annotations := map[string]string{v1alpha1.MetadataHashAnnotation: fmt.Sprintf("%x", hash[:8])}
	maps.Copy(annotations, m.Annotations)
	return annotations
}
