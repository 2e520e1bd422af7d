package inventory

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Node is a Kubernetes Node, reduced to what a migration needs.
type Node struct {
	Name    string
	Created time.Time
	// IsReady is true if the Ready condition is True, and Since is when that condition last changed.
	IsReady bool
	Since   time.Time
	// IsGone is true if the node is being deleted, or is tainted as out of service.
	IsGone     bool
	IsCordoned bool
	Labels     map[string]string
	Taints     []corev1.Taint
	// Kernel is the release of Linux.
	Kernel string
}

// ReadNode converts a Kubernetes Node.
func ReadNode(node *corev1.Node) Node {
	isOutOfService := slices.ContainsFunc(node.Spec.Taints, func(taint corev1.Taint) bool {
		return taint.Key == corev1.TaintNodeOutOfService
	})
	n := Node{
		Name: node.Name, Created: node.CreationTimestamp.UTC(),
		IsGone: isOutOfService || node.DeletionTimestamp != nil, IsCordoned: node.Spec.Unschedulable,
		Labels: node.Labels, Taints: node.Spec.Taints, Kernel: node.Status.NodeInfo.KernelVersion,
	}
	for _, condition := range node.Status.Conditions {
		if condition.Type == corev1.NodeReady {
			n.IsReady = condition.Status == corev1.ConditionTrue
			n.Since = condition.LastTransitionTime.UTC()
		}
	}
	return n
}
