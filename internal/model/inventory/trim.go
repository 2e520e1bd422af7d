package inventory

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// ClusterFields are the paths of the CephCluster's fields that ReadCluster needs, apart from the metadata.
var ClusterFields = [][]string{
	{"spec", "network", "provider"},
	{"spec", "network", "hostNetwork"},
	{"spec", "network", "addressRanges", "public"},
	{"spec", "network", "addressRanges", "cluster"},
	{"spec", "network", "ipFamily"},
	{"spec", "network", "dualStack"},
	{"spec", "network", "connections", "encryption", "enabled"},
	{"spec", "network", "connections", "compression", "enabled"},
	{"spec", "network", "connections", "requireMsgr2"},
	{"spec", "network", "multiClusterService", "enabled"},
	{"spec", "network", "multiClusterService", "clusterID"},
	{"spec", "external", "enable"},
	{"spec", "mon", "count"},
	{"spec", "cleanupPolicy", "confirmation"},
	{"spec", "dataDirHostPath"},
	{"status", "version", "version"},
	{"status", "phase"},
}

// TrimDeployment returns a copy for the caches that only has the fields we read: the Deployment's identity, its rollout
// and the advertised address. This saves memory, because Rook's annotations contain a copy of the whole object, and the
// args can be of any length.
func TrimDeployment(d *appsv1.Deployment) *appsv1.Deployment {
	trimmed := &appsv1.Deployment{ObjectMeta: rook.TrimMeta(d.ObjectMeta,
		rook.AppLabel, rook.DaemonTypeLabel, rook.DaemonIDLabel, rook.CanaryLabel, rook.RookVersionLabel,
		rook.SkipReconcileLabel, rook.OperatorNamespaceLabel, rook.HostLabel)}
	trimRollout(trimmed, d)
	trimmed.Spec.Template.Spec.HostNetwork = d.Spec.Template.Spec.HostNetwork
	if addr, ok := rook.Address(d); ok {
		kind, _, _ := rook.ParseName(d.Name)
		trimmed.Spec.Template.Spec.Containers = []corev1.Container{
			{Name: string(kind), Args: []string{rook.PublicAddrFlag + "=" + addr.String()}},
		}
	}
	return trimmed
}

// TrimService returns a copy for the caches that only has the fields we read, and limits their size.
func TrimService(s *corev1.Service) *corev1.Service {
	trimmed := &corev1.Service{ObjectMeta: rook.TrimMeta(s.ObjectMeta, settings.ServiceLabels...)}
	trimmed.CreationTimestamp = s.CreationTimestamp
	trimmed.Spec = corev1.ServiceSpec{
		Type:       s.Spec.Type,
		ClusterIP:  s.Spec.ClusterIP,
		ClusterIPs: s.Spec.ClusterIPs,
		Ports:      slices.Clone(s.Spec.Ports[:min(len(s.Spec.Ports), rook.MaxEntries)]),

		PublishNotReadyAddresses: s.Spec.PublishNotReadyAddresses,
	}
	if hash := s.Annotations[v1alpha1.MetadataHashAnnotation]; hash != "" &&
		len(hash) <= validation.LabelValueMaxLength {
		trimmed.Annotations = map[string]string{v1alpha1.MetadataHashAnnotation: hash}
	}
	trimBalancer(trimmed, s)
	if len(s.Spec.Selector) <= rook.MaxEntries {
		trimmed.Spec.Selector = s.Spec.Selector
	}
	return trimmed
}
