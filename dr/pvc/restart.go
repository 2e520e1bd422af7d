package pvc

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
)

// ScalableOwner returns the Deployment or the StatefulSet of a pod, such as "Deployment web", or "".
func ScalableOwner(pod corev1.Pod) string {
	owner := ptr.Deref(metav1.GetControllerOf(&pod), metav1.OwnerReference{})
	deployment, isOfDeployment := strings.CutSuffix(owner.Name, "-"+pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey])
	switch {
	case owner.Kind == "StatefulSet":
		return describeOwner(owner)
	case owner.Kind == "ReplicaSet" && isOfDeployment:
		return "Deployment " + deployment
	}
	return ""
}

// WorkloadOf returns what has to be stopped for a pod to stay away, such as "Deployment web" or "pod debug".
func WorkloadOf(pod corev1.Pod) string {
	if scalable := ScalableOwner(pod); scalable != "" {
		return scalable
	}
	if owner := metav1.GetControllerOf(&pod); owner != nil {
		return describeOwner(*owner)
	}
	return "pod " + pod.Name
}

// DescribeRemap says how to make the nodes map the volume again, without a final period. Deleting a pod isn't
// enough, because the kubelet keeps the mapping if the next pod comes soon.
func (v *Volume) DescribeRemap(ctx context.Context, pods []corev1.Pod) string {
	var steps []string
	pods = v.UsersIn(pods)
	for _, pod := range pods {
		step := "stop " + WorkloadOf(pod)
		if scalable := ScalableOwner(pod); scalable != "" {
			step = "scale " + scalable + " to 0"
		}
		steps = append(steps, step)
	}
	released := "no VolumeAttachment refers to " + v.PV.Name
	if len(steps) == 0 {
		return "No pod uses it, so wait until " + released + ", and stop any other client of its image"
	}
	slices.Sort(steps)
	restart := fmt.Sprintf("Restart the application in %s once: %s, and start it again when %s", v.Cluster.Name,
		strings.Join(slices.Compact(steps), " and "), released)
	return v.Cluster.CautionForPods(ctx, pods...).Before(restart)
}
