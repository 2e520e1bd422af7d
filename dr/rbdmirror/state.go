package rbdmirror

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// State says whether the daemon runs, as far as its pods show. The volume agents pass it to each other as text.
type State string

// The values of State.
const (
	// Unknown means that the pods couldn't be seen.
	Unknown State = ""
	// Running means that the daemon has a pod, and nothing shows that its container has stopped.
	Running State = "running"
	// NoPod means that the daemon has no pod, or only pods that are terminating.
	NoPod State = "noPod"
	// Crashing means that the container has exited, and hasn't been started again yet.
	Crashing State = "crashing"
	// NotStarted means that the pod waits for a node, an image or an init container.
	NotStarted State = "notStarted"
)

// State reads the daemon's pods. After an error, the result is Unknown.
func (d Daemon) State(ctx context.Context) (State, error) {
	pods, err := d.Pods(ctx)
	if err != nil {
		return Unknown, err
	}
	return stateOf(pods), nil
}

// stateOf returns the state of the pod that has come furthest, because one running daemon copies all images.
func stateOf(pods []corev1.Pod) State {
	var states []State
	for i := range pods {
		states = append(states, stateOfPod(&pods[i]))
	}
	for _, state := range []State{Running, Crashing, NotStarted} {
		if slices.Contains(states, state) {
			return state
		}
	}
	return NoPod
}

func stateOfPod(pod *corev1.Pod) State {
	// A sidecar, such as Rook's log collector, keeps running when the daemon crashes.
	hasExited := func(c corev1.ContainerStatus) bool {
		awaitsRestart := c.State.Waiting != nil && c.LastTerminationState.Terminated != nil
		return c.Name == container && (c.State.Terminated != nil || awaitsRestart)
	}
	switch {
	case pod.DeletionTimestamp != nil, pod.Status.Phase == corev1.PodFailed, pod.Status.Phase == corev1.PodSucceeded:
		return NoPod
	case slices.ContainsFunc(pod.Status.ContainerStatuses, hasExited):
		return Crashing
	case pod.Status.Phase == corev1.PodPending:
		return NotStarted
	}
	return Running
}

// DescribeOutage says why the daemon of the named cluster isn't running, and what to do. It returns "" if the daemon
// runs, or if its state is unknown.
func (s State) DescribeOutage(cluster string) string {
	const selector = rook.AppLabel + "=" + app
	switch s {
	case NoPod:
		return fmt.Sprintf("rbd-mirror in %s isn't running, because it has no pod. Check that Rook's namespace there "+
			"has a CephRBDMirror, and that the Deployment with the label %s isn't scaled to zero", cluster, selector)
	case Crashing:
		return fmt.Sprintf("rbd-mirror in %s isn't running, because it has crashed. Read the previous log of the pod "+
			"with the label %s there", cluster, selector)
	case NotStarted:
		return fmt.Sprintf("rbd-mirror in %s isn't running, because its pod hasn't started. Read the Events of the "+
			"pod with the label %s there", cluster, selector)
	case Unknown, Running:
	}
	return ""
}
