package rehearse

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// The probe is the pod that tries to connect out of a rehearsal's namespace. Like a lock, it changes no volume, so its
// writes don't go through Runner.Change.

//go:embed probe.sh
var probeScript string

// ProbeName is the probe's label app.kubernetes.io/name, and the prefix of its name.
const ProbeName = "rook-clusterset-isolation-test"

const (
	// policyDelay is how long the network plugin may take to apply the policies to the probe.
	policyDelay = 10 * time.Second
	// probeTimeout limits the life of the probe, including the pull of its image.
	probeTimeout  = 90 * time.Second
	probeInterval = time.Second / 4
	// accountTimeout is how long Kubernetes may take to give a new namespace its default ServiceAccount.
	accountTimeout = 10 * time.Second
	removalTimeout = 10 * time.Second
	nobody         = 65534
)

// hopeless are the reasons of a waiting container for which the command doesn't wait.
var hopeless = []string{
	"ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull", "CreateContainerConfigError", "CreateContainerError",
}

func probeCommand(patience time.Duration, targets []string) []string {
	return append([]string{"bash", "-c", probeScript, "probe", strconv.Itoa(int(patience.Seconds()))}, targets...)
}

func probeLabels() map[string]string {
	return map[string]string{"app.kubernetes.io/name": ProbeName, v1alpha1.ManagedLabel: "true"}
}

// newProbe returns a pod that passes the restricted Pod Security level, has no token, and ends by itself. It prefers
// the node of the toolbox, which has the image. assignsUsers is true if the platform chooses the user of each pod.
func newProbe(namespace string, tools corev1.Pod, targets []string, assignsUsers bool) *corev1.Pod {
	// A quota can require both requests and limits, and a LimitRange can bound their ratio.
	resources := corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("64Mi"),
	}
	ownNode := &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: "spec.nodeName"}}
	pod := &corev1.Pod{
		Namespace: namespace, Name: ProbeName + "-" + rand.String(5),
		// The proxy of a service mesh would accept each connection itself.
		Labels: labels.Merge(probeLabels(), labels.Set{
			v1alpha1.ManagedByLabel: v1alpha1.Manager, "sidecar.istio.io/inject": "false",
			"istio.io/dataplane-mode": "none", "kuma.io/sidecar-injection": "disabled",
		}),
		Annotations: map[string]string{"linkerd.io/inject": "disabled"},
		Spec: corev1.PodSpec{
			RestartPolicy:                 corev1.RestartPolicyNever,
			ActiveDeadlineSeconds:         new(int64(probeTimeout.Seconds())),
			TerminationGracePeriodSeconds: new(int64(1)),
			AutomountServiceAccountToken:  new(false),
			EnableServiceLinks:            new(false),
			NodeSelector:                  map[string]string{corev1.LabelOSStable: string(corev1.Linux)},
			Affinity:                      preferNode(tools.Spec.NodeName),
			Tolerations:                   tools.Spec.Tolerations,
			SecurityContext: &corev1.PodSecurityContext{
				RunAsNonRoot:   new(true),
				SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
			Containers: []corev1.Container{{
				Name: "probe", Image: tools.Spec.Containers[0].Image, ImagePullPolicy: corev1.PullIfNotPresent,
				Command: probeCommand(policyDelay, targets),
				Env: []corev1.EnvVar{
					{Name: "OWN_NODE", ValueFrom: ownNode},
					{Name: "RESULT_FILE", Value: corev1.TerminationMessagePathDefault},
				},
				TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
				Resources:                corev1.ResourceRequirements{Requests: resources, Limits: resources},
				SecurityContext: &corev1.SecurityContext{
					AllowPrivilegeEscalation: new(false),
					ReadOnlyRootFilesystem:   new(true),
					Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				},
			}},
		},
	}
	if !assignsUsers {
		// Ceph's image runs as root by default.
		pod.Spec.SecurityContext.RunAsUser = new(int64(nobody))
	}
	return pod
}

func preferNode(name string) *corev1.Affinity {
	if name == "" {
		return nil
	}
	term := corev1.NodeSelectorTerm{MatchFields: []corev1.NodeSelectorRequirement{
		{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{name}},
	}}
	return &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
		PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{
			{Weight: 100, Preference: term},
		},
	}}
}

// rejectedError means that the API server hasn't admitted the probe to one namespace. Another one may admit it.
type rejectedError struct{ error }

// runProbe runs the pod, returns its result, and always deletes it.
func runProbe(ctx context.Context, r *run.Runner, c client.Client, pod *corev1.Pod) (string, error) {
	err := createProbe(ctx, c, pod)
	if err != nil {
		err = fmt.Errorf("the test's pod can't be created in namespace %s: %w", pod.Namespace, err)
	}
	if apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) {
		return "", rejectedError{err}
	}
	// The pod can exist although its creation got no answer.
	defer removeProbe(ctx, r, c, pod)
	if err != nil {
		return "", err
	}
	return awaitProbe(ctx, c, client.ObjectKeyFromObject(pod))
}

func createProbe(ctx context.Context, c client.Client, pod *corev1.Pod) error {
	for deadline := time.Now().Add(accountTimeout); ; {
		err := c.Create(ctx, pod, client.FieldOwner(v1alpha1.Manager))
		// Only the text tells these apart from other denials. A new quota rejects pods until it has been counted.
		says := func(text string) bool { return apierrors.IsForbidden(err) && strings.Contains(err.Error(), text) }
		isTooEarly := says("error looking up service account") || says("status unknown for quota")
		if !isTooEarly || time.Now().After(deadline) || run.Sleep(ctx, probeInterval) != nil {
			return err
		}
	}
}

func awaitProbe(ctx context.Context, c client.Client, key client.ObjectKey) (string, error) {
	for deadline := time.Now().Add(probeTimeout); ; {
		pod := &corev1.Pod{}
		err := c.Get(ctx, key, pod)
		if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
			return "", fmt.Errorf("the test's pod can't be read: %w", err)
		}
		state := stateOfProbe(pod)
		if err != nil {
			state.text = err.Error()
		}
		switch {
		case state.hasSucceeded:
			return state.text, nil
		case state.hasFailed:
			return "", fmt.Errorf("the test's pod has failed: %s", reason.Foreign(state.text))
		case time.Now().After(deadline):
			return "", fmt.Errorf("the test's pod hasn't finished within %s: %s", probeTimeout,
				reason.Foreign(state.text))
		}
		if err := run.Sleep(ctx, probeInterval); err != nil {
			return "", err
		}
	}
}

// probeState has the result of a probe that has succeeded, and otherwise what Kubernetes says about it.
type probeState struct {
	hasSucceeded, hasFailed bool
	text                    string
}

func stateOfProbe(pod *corev1.Pod) probeState {
	found := probeState{hasFailed: pod.Status.Phase == corev1.PodFailed, text: pod.Status.Message}
	for _, container := range pod.Status.ContainerStatuses {
		switch ended, waiting := container.State.Terminated, container.State.Waiting; {
		case container.Name != "probe":
		case ended != nil && ended.ExitCode == 0:
			return probeState{hasSucceeded: true, text: ended.Message}
		case ended != nil:
			return probeState{hasFailed: true, text: cmp.Or(found.text, ended.Message, ended.Reason)}
		case waiting != nil:
			found.hasFailed = found.hasFailed || slices.Contains(hopeless, waiting.Reason)
			found.text = cmp.Or(found.text, waiting.Message, waiting.Reason)
		}
	}
	for _, condition := range pod.Status.Conditions {
		found.text = cmp.Or(found.text, condition.Message)
	}
	found.text = cmp.Or(found.text, "Kubernetes gives no reason")
	return found
}

// removeProbe also works after Ctrl-C.
func removeProbe(ctx context.Context, r *run.Runner, c client.Client, pod *corev1.Pod) {
	ctx, cancel := context.WithTimeoutCause(context.WithoutCancel(ctx), removalTimeout, errors.New("no answer"))
	defer cancel()
	if err := client.IgnoreNotFound(c.Delete(ctx, pod)); err != nil {
		r.Warn("pod %s/%s, which has tested the isolation, couldn't be deleted: %v. It ends by itself, and volume "+
			"end-rehearsal deletes it.", pod.Namespace, pod.Name, err)
	}
}

// listProbes returns the probes of other runs in a namespace, or in all namespaces.
func listProbes(ctx context.Context, c client.Client, namespace string) []corev1.Pod {
	list := &corev1.PodList{}
	// Nothing depends on a leftover, which only stays for longer if the pods can't be listed.
	_ = c.List(ctx, list, client.InNamespace(namespace), client.MatchingLabels(probeLabels()))
	return volume.Filter(list.Items, func(pod corev1.Pod) bool { return pod.DeletionTimestamp == nil })
}

// isOver returns whether a probe has ended, or should have.
func isOver(pod corev1.Pod) bool {
	state := stateOfProbe(&pod)
	return state.hasSucceeded || state.hasFailed || time.Since(pod.CreationTimestamp.Time) > probeTimeout
}
