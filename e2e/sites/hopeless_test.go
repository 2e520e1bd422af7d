package sites

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
)

func TestSitesThatMirrorOtherPoolsAreRefused(t *testing.T) {
	require.NoError(t, checkOnlyOwnPools("east", ""))
	require.NoError(t, checkOnlyOwnPools("east", NewPool+" "+ExistingPool))
	require.ErrorContains(t, checkOnlyOwnPools("east", NewPool+" replicapool"), "east mirrors the pool replicapool")
}

func TestOnlyOurPodsThatCannotRunEndATest(t *testing.T) {
	for name, tc := range map[string]struct {
		namespace, pod, reason string
		restarts               int32
		want                   bool
	}{
		"a missing image":         {Prefix + "a", "db-0", "ImagePullBackOff", 0, true},
		"an agent that crashes":   {"rook-ceph", "rook-clusterset-agent-1", "CrashLoopBackOff", maxRestarts, true},
		"a first crash":           {Prefix + "a", "db-0", "CrashLoopBackOff", 1, false},
		"a pod that awaits a PVC": {Prefix + "a", "db-0", "ContainerCreating", 0, false},
		"somebody else's pod":     {"default", "db-0", "ImagePullBackOff", 0, false},
	} {
		pod := &corev1.Pod{Namespace: tc.namespace, Name: tc.pod}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
			RestartCount: tc.restarts,
			State:        corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: tc.reason}},
		}}
		require.Equal(t, tc.want, whyNeverRuns(pod) != "", name)
	}
}
