// Package toolbox reaches Ceph by running commands in Rook's toolbox pod, which has Ceph's tools and the admin key. It
// only finds the pod, carries the input and the output, and enforces time limits, so the code that builds Ceph commands
// or interprets their output belongs elsewhere.
//
// NewRunner runs individual commands, and NewRBD runs the script of package rbd.
package toolbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// App is the value of the app label on the toolbox pod. Rook's example manifest and its Helm chart both set it.
const (
	App          = "rook-ceph-tools"
	toolboxLabel = rook.AppLabel + "=" + App
)

// ErrMissing means that the toolbox pod doesn't exist or isn't ready. The functions that NewRunner and NewRBD return
// wrap it in their errors.
var ErrMissing = errors.New("no ready pod with the label " + toolboxLabel +
	": start Rook's toolbox (deploy/examples/toolbox.yaml)")

// notReadyError is ErrMissing for a toolbox that exists, so that nobody is told to create it.
type notReadyError struct{ namespace, pod string }

func (e notReadyError) Is(target error) bool { return target == ErrMissing }

func (e notReadyError) Error() string {
	return fmt.Sprintf("Rook's toolbox isn't ready. The events of pod %s in namespace %s say why", e.pod, e.namespace)
}

// Is returns whether a pod is a toolbox. A deployment tool can give the Deployment its own labels instead of Rook's,
// and its selector can't be changed afterwards, so the name of the Deployment counts too.
func Is(pod corev1.Pod) bool {
	if pod.Labels[rook.AppLabel] == App {
		return true
	}
	owner := metav1.GetControllerOf(&pod)
	replicaSet := App + "-" + pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey]
	return owner != nil && owner.Kind == "ReplicaSet" && owner.Name == replicaSet
}

// findToolbox returns a toolbox pod in the namespace that is ready.
func findToolbox(ctx context.Context, core typedcorev1.CoreV1Interface, namespace string) (corev1.Pod, error) {
	ctx, cancel := context.WithTimeout(ctx, timeoutOf(ctx))
	defer cancel()
	missing := fmt.Errorf("namespace %s has %w", namespace, ErrMissing)
	// Rook's namespace can have thousands of pods, so they are only all listed if the label finds nothing.
	for _, selector := range []string{toolboxLabel, ""} {
		pods, err := core.Pods(namespace).List(ctx, metav1.ListOptions{LabelSelector: selector})
		if err != nil {
			return corev1.Pod{}, fmt.Errorf("find Rook's toolbox: %w", err)
		}
		for _, pod := range pods.Items {
			switch {
			case !Is(pod):
			case rook.IsPodServing(pod):
				return pod, nil
			case pod.DeletionTimestamp == nil:
				missing = notReadyError{namespace: namespace, pod: pod.Name}
			}
		}
	}
	return corev1.Pod{}, missing
}

// NewRunner returns a function that runs a command in the namespace's toolbox pod, and returns its standard output. The
// function looks up the pod again for each command.
func NewRunner(
	exec Exec, core typedcorev1.CoreV1Interface, namespace string,
) func(ctx context.Context, stdin []byte, command ...string) ([]byte, error) {
	return func(ctx context.Context, stdin []byte, command ...string) ([]byte, error) {
		pod, err := findToolbox(ctx, core, namespace)
		if err != nil {
			return nil, err
		}
		return exec(ctx, pod, stdin, command...)
	}
}

// NewRBD returns an rbd.Caller whose requests share one process in the namespace's toolbox pod. The process starts with
// the first request, and ends when this program exits. Each request times out after a minute, unless its context sets a
// different request timeout.
func NewRBD(stream Stream, core typedcorev1.CoreV1Interface, namespace string) rbd.Caller {
	session := rbd.NewSession(func(ctx context.Context, stdin io.Reader, stdout io.Writer, command ...string) error {
		pod, err := findToolbox(ctx, core, namespace)
		if err != nil {
			return err
		}
		if err := stream(ctx, pod, stdin, stdout, command...); err != nil {
			return fmt.Errorf("run python3 in pod %s: %w", pod.Name, err)
		}
		return nil
	})
	return WithTimeouts(session.Call, "the toolbox in namespace "+namespace)
}

// WithTimeouts returns a Caller whose requests time out after a minute, unless their context sets a different request
// timeout. The error then wraps context.DeadlineExceeded. name is the subject of its message, such as "the toolbox in
// namespace rook-ceph".
func WithTimeouts(call rbd.Caller, name string) rbd.Caller {
	return func(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
		errTimeout := fmt.Errorf("%s didn't answer within %s: %w", name, timeoutOf(ctx), context.DeadlineExceeded)
		ctx, cancel := context.WithTimeoutCause(ctx, timeoutOf(ctx), errTimeout)
		defer cancel()
		return call(ctx, request)
	}
}
