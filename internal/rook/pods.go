package rook

import (
	"time"

	corev1 "k8s.io/api/core/v1"
)

// PodReadySince returns the time at which a pod became ready, in UTC. It returns the zero time and false if the pod's
// Ready condition isn't true. A pod that is being deleted can still be ready.
func PodReadySince(pod *corev1.Pod) (since time.Time, isReady bool) {
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodReady && condition.Status == corev1.ConditionTrue {
			return condition.LastTransitionTime.UTC(), true
		}
	}
	return time.Time{}, false
}

// IsPodServing returns whether a pod is ready and isn't being deleted. It works for any pod, not just for Rook's.
func IsPodServing(pod corev1.Pod) bool {
	_, isReady := PodReadySince(&pod)
	return isReady && pod.DeletionTimestamp == nil
}
