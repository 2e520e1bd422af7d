package pvc

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
)

// CheckNoPod returns a refusal if one of the pods uses the volume, and a pending error if the only pods that use it are
// shutting down. Pods that have succeeded or failed don't count.
func (v *Volume) CheckNoPod(pods []corev1.Pod) (err error) {
	for _, pod := range pods {
		switch {
		case !v.isUsedBy(pod):
		case pod.DeletionTimestamp == nil:
			return obstacle.Refuse("pod %s in %s uses it: stop the application first", pod.Name, v.Cluster.Name)
		default:
			err = obstacle.Pending("pod %s in %s is still shutting down", pod.Name, v.Cluster.Name)
		}
	}
	return err
}

func (v *Volume) isUsedBy(pod corev1.Pod) bool {
	hasEnded := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
	if hasEnded || !v.HasClaim() || pod.Namespace != v.Claim.Namespace {
		return false
	}
	return slices.ContainsFunc(pod.Spec.Volumes, func(mounted corev1.Volume) bool {
		if mounted.Ephemeral != nil {
			return pod.Name+"-"+mounted.Name == v.Claim.Name
		}
		return mounted.PersistentVolumeClaim != nil && mounted.PersistentVolumeClaim.ClaimName == v.Claim.Name
	})
}
