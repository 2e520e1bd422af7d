package rook

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
)

// Limits of what the caches keep. Other clients can write texts of any length, and every replica stores them. Longer ones are dropped.
const (
	// maxText and maxEntries are more than Rook and rook-clusterset write.
	maxText    = 4 << 10
	maxEntries = 16
	// maxOwner limits the length of all fields of an owner reference.
	maxOwner = 1 << 10
	// maxEndpoints is a list of some hundred mons.
	maxEndpoints = 16 << 10
)

// ClusterFields are the paths that ReadCluster reads, besides the metadata.
var ClusterFields = [][]string{
	{"spec", "network", "provider"},
	{"spec", "network", "hostNetwork"},
	{"spec", "network", "addressRanges", "public"},
	{"spec", "network", "addressRanges", "cluster"},
	{"spec", "network", "ipFamily"},
	{"spec", "network", "dualStack"},
	{"spec", "network", "multiClusterService", "enabled"},
	{"spec", "external", "enable"},
	{"spec", "mon", "count"},
	{"status", "version", "version"},
	{"status", "phase"},
}

// TrimDeployment keeps the fields of a Deployment that are read: its identity, its rollout and the advertised address. Rook's
// annotations contain a copy of the whole object, and the args can be of any length.
func TrimDeployment(d *appsv1.Deployment) *appsv1.Deployment {
	trimmed := &appsv1.Deployment{ObjectMeta: trimMeta(d.ObjectMeta,
		AppLabel, DaemonTypeLabel, DaemonIDLabel, CanaryLabel, RookVersionLabel, SkipReconcileLabel, OperatorNamespaceLabel)}
	trimRollout(trimmed, d)
	trimmed.Spec.Template.Spec.HostNetwork = d.Spec.Template.Spec.HostNetwork
	if addr, ok := Address(d); ok {
		kind, _, _ := ParseName(d.Name)
		trimmed.Spec.Template.Spec.Containers = []corev1.Container{
			{Name: string(kind), Args: []string{publicAddrFlag + "=" + addr.String()}},
		}
	}
	return trimmed
}

// TrimService keeps the fields of a Service that are read.
func TrimService(s *corev1.Service) *corev1.Service {
	trimmed := &corev1.Service{ObjectMeta: trimMeta(s.ObjectMeta, serviceLabels...)}
	trimmed.CreationTimestamp = s.CreationTimestamp
	trimmed.Spec = corev1.ServiceSpec{
		Type:       s.Spec.Type,
		ClusterIP:  s.Spec.ClusterIP,
		ClusterIPs: s.Spec.ClusterIPs,
		Ports:      slices.Clone(s.Spec.Ports[:min(len(s.Spec.Ports), maxEntries)]),

		PublishNotReadyAddresses: s.Spec.PublishNotReadyAddresses,
	}
	if hash := s.Annotations[MetadataHashAnnotation]; hash != "" && len(hash) <= validation.LabelValueMaxLength {
		trimmed.Annotations = map[string]string{MetadataHashAnnotation: hash}
	}
	if len(s.Spec.Selector) <= maxEntries {
		trimmed.Spec.Selector = s.Spec.Selector
	}
	return trimmed
}

// TrimEndpoints keeps the keys of the mon endpoints that are read.
func TrimEndpoints(c *corev1.ConfigMap) *corev1.ConfigMap {
	data := map[string]string{}
	for _, key := range []string{EndpointsDataKey, EndpointsMaxMonIDKey, EndpointsOutOfQuorum, EndpointsExternalMons} {
		if value, ok := c.Data[key]; ok && !isTooLong(value) {
			data[key] = value
		}
	}
	return &corev1.ConfigMap{ObjectMeta: trimMeta(c.ObjectMeta), Data: data}
}

// TrimOwners omits owner references that are too long.
func TrimOwners(owners []metav1.OwnerReference) []metav1.OwnerReference {
	var kept []metav1.OwnerReference
	for _, owner := range owners {
		if len(kept) < maxEntries && len(owner.APIVersion)+len(owner.Kind)+len(owner.Name)+len(owner.UID) <= maxOwner {
			kept = append(kept, owner)
		}
	}
	return kept
}

// trimMeta keeps the identity of an object, its owners, and the given labels.
func trimMeta(meta metav1.ObjectMeta, labels ...string) metav1.ObjectMeta {
	trimmed := metav1.ObjectMeta{
		Namespace:         meta.Namespace,
		Name:              meta.Name,
		UID:               meta.UID,
		ResourceVersion:   meta.ResourceVersion,
		Generation:        meta.Generation,
		DeletionTimestamp: meta.DeletionTimestamp,
		OwnerReferences:   TrimOwners(meta.OwnerReferences),
	}
	for _, key := range labels {
		if value, ok := meta.Labels[key]; ok {
			metav1.SetMetaDataLabel(&trimmed, key, value)
		}
	}
	return trimmed
}
