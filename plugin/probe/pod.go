package probe

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilrand "k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/wait"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	cephprobe "github.com/rook-clusterset/rook-clusterset/internal/network/probe"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

const (
	// probeName is the prefix of the pod's name, and its label. With the label of the manager, the pod would be an
	// endpoint of the webhook.
	probeName   = "rook-clusterset-probe"
	podInterval = time.Second
	// podTimeout limits the life of a pod, including the pull of its image.
	podTimeout = 3 * time.Minute
	// removalTimeout bounds the removal of the pod, also when the command is interrupted.
	removalTimeout = 15 * time.Second
	// maxOutput limits the output that is read. That for a thousand OSDs is smaller.
	maxOutput = 8 << 20
)

// Pods runs the probe in temporary pods.
type Pods struct {
	version, image          string
	stepTimeout, podTimeout time.Duration
}

// NewPods returns pods with the default time limits. If image is empty, they use that of the installation, or else that
// of the version.
func NewPods(version, image string) Pods {
	return Pods{version: version, image: image, stepTimeout: stepTimeout, podTimeout: podTimeout}
}

// probePod returns the pod that probes. It has no token, no rights and no privileges, and ends by itself.
func probePod(namespace, name, image string, args []string, deadline time.Duration) *corev1.Pod {
	return &corev1.Pod{
		Namespace: namespace, Name: name, Labels: map[string]string{"app.kubernetes.io/name": probeName},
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

// run probes the addresses from one pod in the namespace of the connection. It returns at least one finding.
func (p Pods) run(
	ctx context.Context, c cluster.Connection, from origin, addresses []string,
) ([]cephprobe.Finding, error) {
	image := cmp.Or(p.image, manager.InstalledImage(c.Manager, p.version))
	args := append([]string{"probe", "--output=json", "--timeout=" + p.stepTimeout.String(), "--"}, addresses...)
	pod := probePod(c.Namespace, probeName+"-"+utilrand.String(5), image, args, p.podTimeout)
	pod.Spec.HostNetwork = from.isHostNetwork
	if from.node != "" {
		// A node that is cordoned or tainted can still have clients.
		pod.Spec.NodeName = from.node
		pod.Spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
	}
	text, err := outputOf(ctx, c.Core, pod, p.podTimeout)
	if err != nil {
		return nil, err
	}
	var list output.List[cephprobe.Finding]
	if json.Unmarshal(onlyJSON(text), &list) != nil || len(list.Items) == 0 {
		return nil, fmt.Errorf("the pod with image %s printed %q instead of a result", image,
			reason.Foreign(string(text[:min(len(text), 500)])))
	}
	for i, f := range list.Items {
		f.Node = pod.Spec.NodeName
		// The commands in the pod's remedy lack the contexts of the user.
		list.Items[i] = f.WithRemedy()
	}
	return list.Items, nil
}

// onlyJSON returns the lines of a log that belong to indented JSON. The log of a pod also has the standard error, in
// any order. The probe prints a line there if a connection fails, and controller-runtime prints a warning that begins
// with a bracket if a busy node takes more than 30 seconds to initialize the program.
func onlyJSON(log []byte) []byte {
	var kept []byte
	for line := range bytes.Lines(log) {
		// Apart from punctuation, a line of the result is empty or begins with a string.
		if text := bytes.TrimLeft(line, "[]{}, \t\r\n"); len(text) == 0 || text[0] == '"' {
			kept = append(kept, line...)
		}
	}
	return kept
}

// outputOf runs a pod until it ends, returns its output, and always deletes it. It sets the node of the pod.
func outputOf(
	ctx context.Context, core typedcorev1.CoreV1Interface, pod *corev1.Pod, timeout time.Duration,
) (text []byte, err error) {
	pods := core.Pods(pod.Namespace)
	_, err = pods.Create(ctx, pod, metav1.CreateOptions{})
	if apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsAlreadyExists(err) {
		// Pod Security and quotas deny the request itself, so there is neither a pod nor an Event.
		return nil, fmt.Errorf("the API server rejected the pod (%sset-up/connect.md#when-a-pod-doesnt-start): %s",
			advice.Docs, reason.Foreign(err.Error()))
	}
	// The pod can exist although its creation was interrupted.
	defer func() { err = errors.Join(err, remove(context.WithoutCancel(ctx), core, pod)) }()
	if err != nil {
		return nil, fmt.Errorf("create pod %s/%s: %w", pod.Namespace, pod.Name, err)
	}
	if err := awaitEnd(ctx, core, pod, timeout); err != nil {
		return nil, err
	}
	options := &corev1.PodLogOptions{Container: pod.Spec.Containers[0].Name, LimitBytes: new(int64(maxOutput))}
	if text, err = pods.GetLogs(pod.Name, options).DoRaw(ctx); err != nil {
		return nil, fmt.Errorf("read what pod %s/%s printed: %w", pod.Namespace, pod.Name, err)
	}
	return text, nil
}

// awaitEnd waits until the probe in a pod has ended, and sets the node of the pod.
func awaitEnd(ctx context.Context, core typedcorev1.CoreV1Interface, pod *corev1.Pod, timeout time.Duration) error {
	name := pod.Namespace + "/" + pod.Name
	waiting, hasStarted := "its state is unknown", false
	err := wait.PollUntilContextTimeout(ctx, podInterval, timeout, true, func(ctx context.Context) (bool, error) {
		found, err := core.Pods(pod.Namespace).Get(ctx, pod.Name, metav1.GetOptions{})
		var ended bool
		if err == nil {
			pod.Spec.NodeName = found.Spec.NodeName
			hasStarted = hasStarted || found.Status.Phase == corev1.PodRunning
			ended, waiting, err = progressOf(found)
		} else if !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) {
			// The API server can recover.
			waiting, err = err.Error(), nil
		}
		return ended, err
	})
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return fmt.Errorf("wait for pod %s: %w", name, context.Cause(ctx))
	case wait.Interrupted(err):
		err = fmt.Errorf("pod %s didn't finish within %s (%s)", name, timeout, waiting)
	default:
		err = fmt.Errorf("pod %s: %w", name, err)
	}
	if hasStarted {
		return err
	}
	return withEvent(ctx, core, pod, err)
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
			waiting = strings.TrimSuffix(state.Waiting.Reason+": "+reason.Foreign(state.Waiting.Message), ": ")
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

func remove(ctx context.Context, core typedcorev1.CoreV1Interface, pod *corev1.Pod) error {
	ctx, cancel := context.WithTimeout(ctx, removalTimeout)
	defer cancel()
	err := core.Pods(pod.Namespace).Delete(ctx, pod.Name, metav1.DeleteOptions{})
	if err != nil && !apierrors.IsNotFound(err) {
		return advice.Error{
			Err:     fmt.Errorf("pod %s/%s couldn't be deleted (%w). Delete it yourself", pod.Namespace, pod.Name, err),
			Command: advice.DeletePod(pod.Namespace, pod.Name),
		}
	}
	return nil
}
