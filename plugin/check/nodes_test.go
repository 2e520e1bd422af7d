package check

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

func TestCheckWarnsIfThePodsShareANodeWithoutNeed(t *testing.T) {
	linux := map[string]string{corev1.LabelOSStable: "linux"}
	newPod := func(name string) *corev1.Pod {
		return &corev1.Pod{
			Namespace: "storage", Name: name, Labels: map[string]string{"app.kubernetes.io/name": v1alpha1.Name},
			Spec: corev1.PodSpec{
				NodeName: "n1", NodeSelector: linux,
				Tolerations: []corev1.Toleration{{Key: "storage", Operator: corev1.TolerationOpExists}},
			},
			Status: corev1.PodStatus{
				Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}},
			},
		}
	}
	// Without a change, the pods a and b run on n1, and n2 is free. A change gets b and n2.
	type change = func(*corev1.Pod, *corev1.Node)
	taint := func(key string, effect corev1.TaintEffect) change {
		return func(_ *corev1.Pod, n *corev1.Node) { n.Spec.Taints = []corev1.Taint{{Key: key, Effect: effect}} }
	}
	const warning, noOther, tooFew = "run on node n1, although node n2 could", "no other node", "not checked"
	for name, tc := range map[string]struct {
		change change
		want   string
	}{
		"another node is free":       {func(*corev1.Pod, *corev1.Node) {}, warning},
		"its taint is tolerated":     {taint("storage", corev1.TaintEffectNoSchedule), warning},
		"its taint is a preference":  {taint("spot", corev1.TaintEffectPreferNoSchedule), warning},
		"it is the control plane":    {taint("control-plane", corev1.TaintEffectNoSchedule), noOther},
		"it is cordoned":             {func(_ *corev1.Pod, n *corev1.Node) { n.Spec.Unschedulable = true }, noOther},
		"it lacks the label":         {func(_ *corev1.Pod, n *corev1.Node) { n.Labels = nil }, noOther},
		"each pod has its own node":  {func(p *corev1.Pod, _ *corev1.Node) { p.Spec.NodeName = "n2" }, "different"},
		"the second pod isn't ready": {func(p *corev1.Pod, _ *corev1.Node) { p.Status.Conditions = nil }, tooFew},
		"the second pod isn't ours":  {func(p *corev1.Pod, _ *corev1.Node) { p.Labels = nil }, tooFew},
		"the second pod is ending": {func(p *corev1.Pod, _ *corev1.Node) {
			p.DeletionTimestamp, p.Finalizers = new(metav1.Now()), []string{"example.com/hold"}
		}, tooFew},
	} {
		t.Run(name, func(t *testing.T) {
			first := &corev1.Node{Name: "n1", Labels: linux}
			pod, node := newPod("b"), &corev1.Node{Name: "n2", Labels: linux}
			tc.change(pod, node)
			cluster := fake.NewClientBuilder().WithObjects(newPod("a"), pod, first, node).Build()
			got, err := checkNodes(t.Context(), &Env{Client: cluster, ManagerNamespace: "storage"})
			require.NoError(t, err)
			require.Contains(t, got.Found, tc.want)
			if tc.want == warning {
				require.Equal(t, outcome.Warning, got.Verdict)
				require.Contains(t, got.Do.Words, "`kubectl -n storage delete pod a`")
			} else {
				require.Equal(t, outcome.OK, got.Verdict)
			}
		})
	}
}
