package toolbox

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
)

// onePod is a cluster that can only list its pod.
type onePod struct {
	typedcorev1.CoreV1Interface

	list podList
}

func (c onePod) Pods(string) typedcorev1.PodInterface { return c.list }

type podList struct {
	typedcorev1.PodInterface

	pod corev1.Pod
}

func (l podList) List(_ context.Context, options metav1.ListOptions) (*corev1.PodList, error) {
	selector, err := labels.Parse(options.LabelSelector)
	if err != nil || !selector.Matches(labels.Set(l.pod.Labels)) {
		return &corev1.PodList{}, err
	}
	return &corev1.PodList{Items: []corev1.Pod{l.pod}}, nil
}

func TestToolboxWithOtherLabelsIsFoundByItsDeployment(t *testing.T) {
	find := func(deployment string, ready corev1.ConditionStatus) (corev1.Pod, error) {
		return findToolbox(t.Context(), onePod{list: podList{pod: corev1.Pod{
			Name: "tools", Labels: map[string]string{"app.kubernetes.io/name": App, "pod-template-hash": "5f7"},
			OwnerReferences: []metav1.OwnerReference{
				{Kind: "ReplicaSet", Name: deployment + "-5f7", Controller: new(true)},
			},
			Status: corev1.PodStatus{
				Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: ready}},
			},
		}}}, "rook-ceph")
	}
	pod, err := find(App, corev1.ConditionTrue)
	require.NoError(t, err)
	require.Equal(t, "tools", pod.Name)

	_, err = find(App, corev1.ConditionFalse)
	require.ErrorIs(t, err, ErrMissing)
	require.EqualError(t, err, "Rook's toolbox isn't ready. The events of pod tools in namespace rook-ceph say why")

	_, err = find(App+"-operator-image", corev1.ConditionTrue)
	require.ErrorContains(t, err, "start Rook's toolbox")
}
