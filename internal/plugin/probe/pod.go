package probe

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilrand "k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
	cephprobe "github.com/rook-clusterset/rook-clusterset/internal/probe"
)

const (
	// probeName is the prefix of the pod's name, and its label. With the label of the manager, the pod would be an
	// endpoint of the webhook.
	probeName   = "rook-clusterset-probe"
	podInterval = time.Second
	// removalTimeout bounds the removal of the pod, also when the command is interrupted.
	removalTimeout = 15 * time.Second
	// maxOutput limits the output that is read. That for a thousand OSDs is smaller.
	maxOutput = 8 << 20
)

// probePod returns the pod that probes. It has no token, no rights and no privileges, and ends by itself.
func probePod(namespace, name, image string, args []string, deadline time.Duration) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: namespace, Name: name, Labels: map[string]string{"app.kubernetes.io/name": probeName},
		},
		Spec: corev1.PodSpec{
			RestartPolicy:                 corev1.RestartPolicyNever,
			ActiveDeadlineSeconds:         new(int64(deadline.Seconds())),
			TerminationGracePeriodSeconds: new(int64(1)),
			AutomountServiceAccountToken:  new(false),
			EnableServiceLinks:            new(false),
			NodeSelector:                  map[string]string{corev1.LabelOSStable: string(corev1.Linux)},
			SecurityContext: &corev1.PodSecurityContext{
				RunAsNonRoot:   new(true),
				SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
			Containers: []corev1.Container{{
				Name: "probe", Image: image, ImagePullPolicy: corev1.PullIfNotPresent, Args: args,
				Resources: corev1.ResourceRequirements{
					Requests: corev1.ResourceList{
						corev1.ResourceCPU:    resource.MustParse("10m"),
						corev1.ResourceMemory: resource.MustParse("32Mi"),
					},
					Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("128Mi")},
				},
				SecurityContext: &corev1.SecurityContext{
					AllowPrivilegeEscalation: new(false),
					ReadOnlyRootFilesystem:   new(true),
					Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				},
			}},
		},
	}
}

// runPod probes the addresses from one pod. Without a node, the scheduler chooses one.
func (f probeFlags) runPod(
	ctx context.Context, connected cluster.Connection, node, version string, addresses []string, errOut io.Writer,
) ([]cephprobe.Finding, error) {
	image := cmp.Or(f.image, manager.InstalledImage(connected.Manager, version))
	args := []string{"probe", "--output=json", "--timeout=" + f.timeout.String()}
	for _, cidr := range f.globalCIDRs {
		args = append(args, "--global-cidr="+cidr)
	}
	args = append(append(args, "--"), addresses...)
	pod := probePod(connected.Namespace, probeName+"-"+utilrand.String(5), image, args, f.podTimeout)
	pod.Spec.HostNetwork = f.origin.HostNetwork
	if node != "" {
		// A node that is cordoned or tainted can still have clients.
		pod.Spec.NodeName = node
		pod.Spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
	}
	text, err := outputOf(ctx, connected.Clients, pod, f.podTimeout, errOut)
	if err != nil {
		return nil, err
	}
	var list output.List[cephprobe.Finding]
	if err := json.Unmarshal(onlyJSON(text), &list); err != nil {
		return nil, fmt.Errorf("read the result of the pod: it printed %q", text[:min(len(text), 500)])
	}
	found := list.Items
	for i := range found {
		found[i].Node = pod.Spec.NodeName
	}
	return found, nil
}

// onlyJSON returns the lines of a log that belong to indented JSON. The log of a pod also has the standard error, in
// any order, and the probe prints a line there if a connection fails.
func onlyJSON(log []byte) []byte {
	var kept []byte
	for line := range bytes.Lines(log) {
		if text := bytes.TrimSpace(line); len(text) > 0 && bytes.ContainsAny(text[:1], `[]{}"`) {
			kept = append(kept, line...)
		}
	}
	return kept
}

// outputOf runs a pod until it ends, returns its output, and always deletes it. It sets the node of the pod.
func outputOf(
	ctx context.Context, clients kubernetes.Interface, pod *corev1.Pod, timeout time.Duration, errOut io.Writer,
) (text []byte, err error) {
	name := pod.Namespace + "/" + pod.Name
	// The pod can exist although its creation was interrupted.
	defer func() { err = errors.Join(err, remove(context.WithoutCancel(ctx), clients, pod)) }()
	if _, err := clients.CoreV1().Pods(pod.Namespace).Create(ctx, pod, metav1.CreateOptions{}); err != nil {
		return nil, fmt.Errorf("create pod %s: %w", name, err)
	}
	fmt.Fprintf(errOut, "probing from pod %s with image %s\n", name, pod.Spec.Containers[0].Image)
	waiting := "its state is unknown"
	err = wait.PollUntilContextTimeout(ctx, podInterval, timeout, true, func(ctx context.Context) (bool, error) {
		found, err := clients.CoreV1().Pods(pod.Namespace).Get(ctx, pod.Name, metav1.GetOptions{})
		var ended bool
		if err == nil {
			pod.Spec.NodeName = found.Spec.NodeName
			ended, waiting, err = progressOf(found)
		} else if !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) {
			// The API server can recover.
			waiting, err = err.Error(), nil
		}
		return ended, err
	})
	switch {
	case ctx.Err() != nil:
		return nil, fmt.Errorf("wait for pod %s: %w", name, context.Cause(ctx))
	case wait.Interrupted(err):
		return nil, fmt.Errorf("pod %s didn't finish within %s: %s", name, timeout, waiting)
	case err != nil:
		return nil, fmt.Errorf("pod %s: %w", name, err)
	}
	options := &corev1.PodLogOptions{Container: pod.Spec.Containers[0].Name, LimitBytes: new(int64(maxOutput))}
	if text, err = clients.CoreV1().Pods(pod.Namespace).GetLogs(pod.Name, options).DoRaw(ctx); err != nil {
		return nil, fmt.Errorf("read what pod %s printed: %w", name, err)
	}
	return text, nil
}

// hopeless are reasons for which a container will never start.
var hopeless = []string{
	"ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull", "CreateContainerConfigError", "CreateContainerError",
}

// progressOf returns whether a pod has ended with output, or what it waits for. An error means that it cannot run.
func progressOf(pod *corev1.Pod) (ended bool, waiting string, err error) {
	for i := range pod.Status.ContainerStatuses {
		state := pod.Status.ContainerStatuses[i].State
		switch {
		case state.Terminated != nil && state.Terminated.Reason == "StartError":
			return false, "", fmt.Errorf("it cannot start (%s). Specify another image with --image",
				reason.Foreign(state.Terminated.Message))
		case state.Terminated != nil && pod.Status.Reason == "":
			return true, "", nil
		case state.Waiting != nil && state.Waiting.Reason != "":
			waiting = state.Waiting.Reason + ": " + reason.Foreign(state.Waiting.Message)
			if slices.Contains(hopeless, state.Waiting.Reason) {
				return false, waiting, fmt.Errorf("it cannot start (%s). Specify another image with --image or, if "+
					"the registry needs a login, add a pull secret to the default ServiceAccount", waiting)
			}
		}
	}
	if pod.Status.Phase == corev1.PodFailed {
		return false, "", fmt.Errorf("it failed: %s",
			cmp.Or(reason.Foreign(pod.Status.Message), pod.Status.Reason, "no reason was reported"))
	}
	for _, condition := range pod.Status.Conditions {
		if waiting == "" && condition.Status == corev1.ConditionFalse && condition.Message != "" {
			waiting = reason.Foreign(condition.Message)
		}
	}
	return false, cmp.Or(waiting, "its phase is "+string(pod.Status.Phase)), nil
}

func remove(ctx context.Context, clients kubernetes.Interface, pod *corev1.Pod) error {
	ctx, cancel := context.WithTimeout(ctx, removalTimeout)
	defer cancel()
	err := clients.CoreV1().Pods(pod.Namespace).Delete(ctx, pod.Name, metav1.DeleteOptions{})
	if err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("pod %s/%s couldn't be deleted (%w). Delete it yourself: %s",
			pod.Namespace, pod.Name, err, advice.DeletePod(pod.Namespace, pod.Name))
	}
	return nil
}
