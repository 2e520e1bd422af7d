package connect

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// toolboxLabel is on the pod of the toolbox, by Rook's manifest and by its chart.
const toolboxLabel = rook.AppLabel + "=rook-ceph-tools"

// ErrNoToolbox is the error of a Toolbox whose pod doesn't exist or isn't ready.
var ErrNoToolbox = errors.New("no ready pod with the label " + toolboxLabel +
	": start Rook's toolbox (deploy/examples/toolbox.yaml)")

// NewToolbox returns a Toolbox that runs its commands in Rook's toolbox in the namespace.
func NewToolbox(exec Exec, core typedcorev1.CoreV1Interface, namespace string) Toolbox {
	return func(ctx context.Context, stdin []byte, command ...string) ([]byte, error) {
		ctx, cancel := context.WithTimeout(ctx, timeoutOf(ctx))
		defer cancel()
		pods, err := core.Pods(namespace).List(ctx, metav1.ListOptions{LabelSelector: toolboxLabel})
		if err != nil {
			return nil, fmt.Errorf("find Rook's toolbox: %w", err)
		}
		i := slices.IndexFunc(pods.Items, isReady)
		if i < 0 {
			return nil, fmt.Errorf("namespace %s has %w", namespace, ErrNoToolbox)
		}
		return exec(ctx, pods.Items[i], stdin, command...)
	}
}

func isReady(pod corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}
