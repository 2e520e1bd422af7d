package rbdmirror

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestStateOfThePods(t *testing.T) {
	pod := func(phase corev1.PodPhase, containers ...corev1.ContainerStatus) corev1.Pod {
		return corev1.Pod{Status: corev1.PodStatus{Phase: phase, ContainerStatuses: containers}}
	}
	exited := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}
	waiting := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{}}
	restarted := pod(corev1.PodRunning, corev1.ContainerStatus{
		Name: "rbd-mirror", LastTerminationState: exited,
		State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}},
	})
	backingOff := pod(corev1.PodRunning,
		corev1.ContainerStatus{Name: "rbd-mirror", State: waiting, LastTerminationState: exited})
	terminating := restarted
	terminating.DeletionTimestamp = new(metav1.Now())
	for name, c := range map[string]struct {
		pods []corev1.Pod
		want State
	}{
		"scaled to zero":             {nil, NoPod},
		"terminating":                {[]corev1.Pod{terminating}, NoPod},
		"evicted":                    {[]corev1.Pod{pod(corev1.PodFailed)}, NoPod},
		"waiting for a node":         {[]corev1.Pod{pod(corev1.PodPending)}, NotStarted},
		"in CrashLoopBackOff":        {[]corev1.Pod{backingOff}, Crashing},
		"running after a crash":      {[]corev1.Pod{restarted}, Running},
		"one of two daemons is left": {[]corev1.Pod{backingOff, restarted}, Running},
		"only a sidecar has exited": {
			[]corev1.Pod{pod(corev1.PodRunning, corev1.ContainerStatus{Name: "log-collector", State: exited})}, Running,
		},
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, c.want, stateOf(c.pods)) })
	}
}
