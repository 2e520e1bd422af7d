package rook

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestOnlyAReadyPodThatStaysIsServing(t *testing.T) {
	for name, c := range map[string]struct {
		condition          corev1.PodConditionType
		status             corev1.ConditionStatus
		deleted            *metav1.Time
		isReady, isServing bool
	}{
		"ready":          {condition: corev1.PodReady, status: corev1.ConditionTrue, isReady: true, isServing: true},
		"not ready":      {condition: corev1.PodReady, status: corev1.ConditionFalse},
		"only scheduled": {condition: corev1.PodScheduled, status: corev1.ConditionTrue},
		"ready, but being deleted": {
			condition: corev1.PodReady, status: corev1.ConditionTrue, deleted: &metav1.Time{}, isReady: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			pod := corev1.Pod{
				DeletionTimestamp: c.deleted,
				Status: corev1.PodStatus{
					Conditions: []corev1.PodCondition{{Type: c.condition, Status: c.status}},
				},
			}
			_, isReady := PodReadySince(&pod)
			require.Equal(t, c.isReady, isReady)
			require.Equal(t, c.isServing, IsPodServing(pod))
		})
	}
}
