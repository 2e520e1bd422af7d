package pvc

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// CheckNoPod returns a refusal if one of the pods uses the volume, and a pending error if the only pods that use it are
// shutting down. Pods that have succeeded or failed don't count.
func (v *Volume) CheckNoPod(ctx context.Context, pods []corev1.Pod) (err error) {
	for _, pod := range pods {
		switch {
		case !v.IsUsedBy(pod):
		case pod.DeletionTimestamp == nil:
			if caution := v.Cluster.CautionForPods(ctx, v.UsersIn(pods)...); len(caution) > 0 {
				return obstacle.Refuse("pod %s in %s uses it. %s", pod.Name, v.Cluster.Name,
					caution.Before("Then stop the application"))
			}
			return obstacle.Refuse("pod %s in %s uses it: stop the application first", pod.Name, v.Cluster.Name)
		default:
			err = obstacle.Pending("pod %s in %s is still shutting down", pod.Name, v.Cluster.Name)
		}
	}
	return err
}

// Pods returns the pods of a namespace. It lists them only once, so the result can be out of date.
func (i *Inventory) Pods(ctx context.Context, namespace string) ([]corev1.Pod, error) {
	return Once(i, "pods in "+namespace, func() ([]corev1.Pod, error) {
		list := &corev1.PodList{}
		err := i.Client.List(ctx, list, client.InNamespace(namespace))
		return list.Items, i.unreadable("list the pods", err)
	})
}

// RunningPod returns the name of a running pod among Pods that uses the volume's PVC, or "" if there is none.
func (v *Volume) RunningPod(ctx context.Context) (string, error) {
	pods, err := v.Cluster.Pods(ctx, v.Claim.Namespace)
	for _, pod := range pods {
		if pod.Status.Phase == corev1.PodRunning && v.IsUsedBy(pod) {
			return pod.Name, nil
		}
	}
	return "", err
}

// WaitingPods returns the pods that use the volume's PVC and have a node, but that haven't got past mounting their
// volumes. The volumes of a namespace share one list for a few seconds, so a pod that has only just begun to wait can
// be missing.
func (v *Volume) WaitingPods(ctx context.Context) ([]corev1.Pod, error) {
	key := fmt.Sprint("pods in ", v.Claim.Namespace, " at ", time.Now().Truncate(5*time.Second).Unix())
	pods, err := Once(v.Cluster, key, func() ([]corev1.Pod, error) {
		list := &corev1.PodList{}
		err := v.Cluster.Client.List(ctx, list, client.InNamespace(v.Claim.Namespace))
		return list.Items, v.Cluster.unreadable("list the pods", err)
	})
	isNotWaiting := func(pod corev1.Pod) bool { return !v.IsUsedBy(pod) || !isMounting(pod) }
	return slices.DeleteFunc(slices.Clone(pods), isNotWaiting), err
}

func isMounting(pod corev1.Pod) bool {
	hasMounted := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionTrue
	})
	return pod.Status.Phase == corev1.PodPending && pod.Spec.NodeName != "" && pod.DeletionTimestamp == nil &&
		!hasMounted
}

// NodesIn returns the names of the nodes that have the volume attached or run a pod that uses it, in ascending order.
func (v *Volume) NodesIn(pods []corev1.Pod, attachments []storagev1.VolumeAttachment) []string {
	names := sets.New[string]()
	for _, pod := range pods {
		if v.IsUsedBy(pod) && pod.Spec.NodeName != "" {
			names.Insert(pod.Spec.NodeName)
		}
	}
	for _, a := range v.AttachmentsIn(attachments) {
		if !IsStuck(a) {
			names.Insert(a.Spec.NodeName)
		}
	}
	return sets.List(names)
}

// IsNodeReady reads a node from the API server, and returns whether it exists and is Ready.
func (i *Inventory) IsNodeReady(ctx context.Context, name string) (bool, error) {
	node := &corev1.Node{}
	err := client.IgnoreNotFound(i.Client.Get(ctx, client.ObjectKey{Name: name}, node))
	isReady := slices.ContainsFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
	})
	return isReady, i.unreadable("read node "+name, err)
}

// UsersIn returns those of the pods for which IsUsedBy is true.
func (v *Volume) UsersIn(pods []corev1.Pod) (users []corev1.Pod) {
	for _, pod := range pods {
		if v.IsUsedBy(pod) {
			users = append(users, pod)
		}
	}
	return users
}

// IsUsedBy returns whether the pod refers to the volume's PVC, and has neither succeeded nor failed.
func (v *Volume) IsUsedBy(pod corev1.Pod) bool {
	return v.HasClaim() && pod.Namespace == v.Claim.Namespace && Uses(pod, v.Claim.Name)
}

// Uses is like Mounts, but is false for a pod that has succeeded or failed.
func Uses(pod corev1.Pod, claim string) bool {
	hasEnded := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
	return !hasEnded && Mounts(pod, claim)
}

// Mounts returns whether the pod has a volume for the PVC with this name in its own namespace.
func Mounts(pod corev1.Pod, claim string) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(mounted corev1.Volume) bool {
		if mounted.Ephemeral != nil {
			return pod.Name+"-"+mounted.Name == claim
		}
		return mounted.PersistentVolumeClaim != nil && mounted.PersistentVolumeClaim.ClaimName == claim
	})
}
