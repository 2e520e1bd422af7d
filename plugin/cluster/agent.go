package cluster

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

// Agents returns the Deployments of the volume agent in those of the namespaces that have one.
func Agents(ctx context.Context, c client.Reader, namespaces []string) ([]*appsv1.Deployment, error) {
	var agents []*appsv1.Deployment
	for _, namespace := range namespaces {
		agent := &appsv1.Deployment{}
		err := c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: v1alpha1.AgentName}, agent)
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return nil, kube.Failed(err, "read Deployment %s/%s", namespace, v1alpha1.AgentName)
		}
		agents = append(agents, agent)
	}
	return agents, nil
}

// AgentPods returns the pods that the Deployment of a volume agent selects.
func AgentPods(ctx context.Context, c client.Reader, agent *appsv1.Deployment) ([]corev1.Pod, error) {
	selector, err := metav1.LabelSelectorAsSelector(agent.Spec.Selector)
	if err != nil {
		return nil, fmt.Errorf("read the selector of Deployment %s/%s: %w", agent.Namespace, agent.Name, err)
	}
	pods := &corev1.PodList{}
	err = c.List(ctx, pods, client.InNamespace(agent.Namespace), client.MatchingLabelsSelector{Selector: selector})
	if err != nil {
		return nil, kube.Failed(err, "list the pods of the volume agent")
	}
	return pods.Items, nil
}
