package drtest

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/dr/rehearse"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Network plays the kubelet and the network plugin for the test with which a rehearsal checks its isolation. The zero
// value enforces NetworkPolicies. The model never opens a real connection.
type Network struct {
	// IgnoresPolicies makes it behave like Flannel.
	IgnoresPolicies bool
	// Mons replace the pod of the only mon, unless they are nil.
	Mons []corev1.Pod
	// RunProbe and RunInToolbox replace the model, unless they are nil. RunProbe returns the status of a new pod.
	RunProbe     func(*corev1.Pod) corev1.PodStatus
	RunInToolbox func(command []string) ([]byte, error)
}

// IsProbe returns whether an object is the pod with which a rehearsal tests its isolation.
func IsProbe(o client.Object) bool {
	return o.GetLabels()["app.kubernetes.io/name"] == rehearse.ProbeName
}

// ProbeEndedWith returns the status of a probe that has written this result.
func ProbeEndedWith(result string) corev1.PodStatus {
	return corev1.PodStatus{Phase: corev1.PodSucceeded, ContainerStatuses: []corev1.ContainerStatus{{
		Name: "probe", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: result}},
	}}}
}

// MonPod returns the pod of a mon that is ready, without creating it.
func (s *Site) MonPod(id, address string) *corev1.Pod {
	pod := s.readyPod("mon-"+id, rook.MonApp)
	pod.Spec.Containers[0].Ports = []corev1.ContainerPort{{ContainerPort: 3300}}
	pod.Status.PodIP = address
	return pod
}

func (s *Site) readyPod(name, app string) *corev1.Pod {
	return &corev1.Pod{
		Namespace: "rook-" + s.Name, Name: name, Labels: map[string]string{rook.AppLabel: app},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: name, Image: "ceph"}}},
		Status: corev1.PodStatus{
			Phase:      corev1.PodRunning,
			Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}},
		},
	}
}

// withNodes returns a client for which probes run. The pods of the toolbox and the mons aren't stored, because the
// recordings of earlier formats lack them. They only appear in the list that asks for both.
func (s *Site) withNodes() client.WithWatch {
	return interceptor.NewClient(s.Admin, interceptor.Funcs{
		List: func(ctx context.Context, to client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			err := to.List(ctx, list, opts...)
			selector := (&client.ListOptions{}).ApplyOptions(opts).LabelSelector
			pods, isPods := list.(*corev1.PodList)
			if !isPods || selector == nil || selector.Empty() {
				return err
			}
			tools, mons := s.readyPod("toolbox", toolbox.App), []corev1.Pod{*s.MonPod("a", "10.244.0.5")}
			if selector.Matches(labels.Set(tools.Labels)) && selector.Matches(labels.Set(mons[0].Labels)) {
				if s.Network.Mons != nil {
					mons = s.Network.Mons
				}
				pods.Items = slices.Concat(pods.Items, mons, []corev1.Pod{*tools})
			}
			return err
		},
		Create: func(ctx context.Context, to client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			if !IsProbe(o) {
				return to.Create(ctx, o, opts...)
			}
			o.SetCreationTimestamp(metav1.Now())
			if err := to.Create(ctx, o, opts...); err != nil {
				return err
			}
			return s.runProbe(ctx, o.(*corev1.Pod).DeepCopy())
		},
	})
}

// RunProbes runs the probes that a built plugin creates on a real API server, until the context ends.
func (s *Site) RunProbes(ctx context.Context) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		events, err := s.Admin.Watch(ctx, &corev1.PodList{},
			client.MatchingLabels{"app.kubernetes.io/name": rehearse.ProbeName})
		if err != nil {
			return
		}
		defer events.Stop()
		for event := range events.ResultChan() {
			if pod, isPod := event.Object.(*corev1.Pod); isPod && pod.Status.Phase == corev1.PodPending {
				// The pod can be gone by now.
				_ = s.runProbe(ctx, pod)
			}
		}
	}, time.Second)
}

func (s *Site) runProbe(ctx context.Context, pod *corev1.Pod) error {
	policies := &networkingv1.NetworkPolicyList{}
	if err := s.Admin.List(ctx, policies, client.InNamespace(pod.Namespace)); err != nil {
		return err
	}
	// An API server doesn't let a kubelet change the class.
	class := pod.Status.QOSClass
	if s.Network.RunProbe != nil {
		pod.Status = s.Network.RunProbe(pod)
	} else {
		pod.Status = ProbeEndedWith(connect(pod.Spec.Containers[0].Command, func(address netip.Addr) bool {
			return s.Network.IgnoresPolicies || allowsEgress(policies.Items, address)
		}))
	}
	pod.Status.QOSClass = class
	return s.Admin.Status().Update(ctx, pod)
}

func (s *Site) execFor(c *Command) toolbox.Exec {
	return func(_ context.Context, _ corev1.Pod, _ []byte, command ...string) (output []byte, err error) {
		err = c.request(s, "", func() (err error) {
			if s.Network.RunInToolbox != nil {
				output, err = s.Network.RunInToolbox(command)
			} else {
				output = []byte(connect(command, func(netip.Addr) bool { return true }))
			}
			return err
		})
		return output, err
	}
}

// connect is the model of probe.sh.
func connect(command []string, isReachable func(netip.Addr) bool) string {
	result := map[string][]string{"tried": {}, "answered": {}}
	for _, argument := range command {
		text, _, _ := strings.Cut(argument, ",")
		if address, err := netip.ParseAddr(text); err == nil {
			result["tried"] = append(result["tried"], argument)
			if isReachable(address) {
				result["answered"] = append(result["answered"], argument)
			}
		}
	}
	return Encode(result)
}

// allowsEgress only knows policies for all pods, and takes a rule with ports for one that leads elsewhere.
func allowsEgress(policies []networkingv1.NetworkPolicy, to netip.Addr) bool {
	leadsThere := func(peer networkingv1.NetworkPolicyPeer) bool {
		if peer.IPBlock != nil {
			return netip.MustParsePrefix(peer.IPBlock.CIDR).Contains(to)
		}
		return peer.NamespaceSelector != nil && peer.NamespaceSelector.Size() == 0
	}
	isRestricted := false
	for _, policy := range policies {
		spec := policy.Spec
		if spec.PodSelector.Size() > 0 || !slices.Contains(spec.PolicyTypes, networkingv1.PolicyTypeEgress) {
			continue
		}
		isRestricted = true
		for _, rule := range spec.Egress {
			if len(rule.Ports) == 0 && (len(rule.To) == 0 || slices.ContainsFunc(rule.To, leadsThere)) {
				return true
			}
		}
	}
	return !isRestricted
}
