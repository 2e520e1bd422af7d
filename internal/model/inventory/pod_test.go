package inventory_test

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func monPod(mover corev1.ContainerState) *corev1.Pod {
	return &corev1.Pod{
		Namespace: "rook-ceph", Name: "rook-ceph-mon-a-5d9c-x2x4q",
		Labels: map[string]string{"app": "rook-ceph-mon", "rook_cluster": "rook-ceph"},
		OwnerReferences: []metav1.OwnerReference{
			{Kind: "ReplicaSet", Name: "rook-ceph-mon-a-5d9c", Controller: new(true)},
		},
		Spec: corev1.PodSpec{InitContainers: []corev1.Container{{Name: v1alpha1.MoveMonName}}},
		Status: corev1.PodStatus{
			InitContainerStatuses: []corev1.ContainerStatus{{Name: v1alpha1.MoveMonName, State: mover}},
		},
	}
}

func TestReportOfTheContainerThatMovesAMon(t *testing.T) {
	for name, c := range map[string]struct {
		exitCode int32
		message  string
		want     inventory.Mover
	}{
		"moved": {
			0, "moved 242.0.0.1\n", inventory.Mover{HasEnded: true, MovedTo: netip.MustParseAddr("242.0.0.1")},
		},
		"with IPv6": {0, "moved fd00::1", inventory.Mover{HasEnded: true, MovedTo: netip.MustParseAddr("fd00::1")}},
		"not moved": {0, "not-moved 242.0.0.1\n", inventory.Mover{HasEnded: true}},
		"killed":    {143, "moved 242.0.0.1\n", inventory.Mover{}},
	} {
		t.Run(name, func(t *testing.T) {
			ended := &corev1.ContainerStateTerminated{ExitCode: c.exitCode, Message: c.message}
			pod, isOfRook := inventory.ReadPod(monPod(corev1.ContainerState{Terminated: ended}))
			require.True(t, isOfRook)
			require.Equal(t, "rook-ceph-mon-a", pod.Deployment)
			c.want.Exists = true
			require.Equal(t, c.want, pod.Mover)
		})
	}
}

func TestPodsThatAreNotRead(t *testing.T) {
	for name, change := range map[string]func(*corev1.Pod){
		"without an owner":   func(p *corev1.Pod) { p.OwnerReferences = nil },
		"of another cluster": func(p *corev1.Pod) { p.Labels["rook_cluster"] = "other" },
		"a canary":           func(p *corev1.Pod) { p.Labels["mon_canary"] = "true" },
		"evicted by a node":  func(p *corev1.Pod) { p.Status.Phase = corev1.PodFailed },
	} {
		t.Run(name, func(t *testing.T) {
			pod := monPod(corev1.ContainerState{})
			change(pod)
			_, isOfRook := inventory.ReadPod(pod)
			require.False(t, isOfRook)
		})
	}
}
