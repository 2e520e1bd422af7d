package check

import (
	"context"
	"slices"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	scheduling "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// checkNodes reports whether the webhook survives the loss of a node. checkEndpoints reports too few ready pods.
func checkNodes(ctx context.Context, e *Env) (outcome.Outcome, error) {
	pods := &corev1.PodList{}
	if err := e.Client.List(ctx, pods, client.InNamespace(e.ManagerNamespace),
		client.MatchingLabels{"app.kubernetes.io/name": v1alpha1.Name}); err != nil {
		return outcome.Outcome{}, kube.Failed(err, "list the manager's pods")
	}
	ready := slices.DeleteFunc(pods.Items, func(pod corev1.Pod) bool { return !rook.IsPodServing(pod) })
	if len(ready) < 2 {
		return outcome.Pass("not checked, because fewer than two manager pods are ready"), nil
	}
	if slices.ContainsFunc(ready, func(pod corev1.Pod) bool { return pod.Spec.NodeName != ready[0].Spec.NodeName }) {
		return outcome.Pass("the manager's pods run on different nodes"), nil
	}
	nodes := &corev1.NodeList{}
	if err := e.Client.List(ctx, nodes); err != nil {
		return outcome.Outcome{}, kube.Failed(err, "list the nodes")
	}
	return sharedNodeOutcome(ready[0], nodes.Items), nil
}

// sharedNodeOutcome only warns if moving the pod is possible, because a warning makes check --strict fail.
func sharedNodeOutcome(pod corev1.Pod, nodes []corev1.Node) outcome.Outcome {
	for _, node := range nodes {
		if node.Name != pod.Spec.NodeName && canRun(node, pod) {
			return outcome.Warn(
				advice.DeletePod(pod.Namespace, pod.Name).After("Delete one pod, so that it is scheduled again"),
				"all ready manager pods run on node %s, although node %s could run one. If %[1]s fails, Rook "+
					"can't create mons or OSDs", pod.Spec.NodeName, node.Name)
		}
	}
	return outcome.Pass("the manager's pods share node %s, because no other node can run them", pod.Spec.NodeName)
}

// canRun returns whether the labels and the taints of a node allow the pod. It doesn't look at free resources.
func canRun(node corev1.Node, pod corev1.Pod) bool {
	isSelected, _ := nodeaffinity.GetRequiredNodeAffinity(&pod).Match(&node)
	_, isTainted := scheduling.FindMatchingUntoleratedTaint(logr.Discard(), node.Spec.Taints, pod.Spec.Tolerations,
		func(taint *corev1.Taint) bool { return taint.Effect != corev1.TaintEffectPreferNoSchedule }, true)
	return isSelected && !isTainted && !node.Spec.Unschedulable
}
