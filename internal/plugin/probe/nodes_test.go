package probe

import (
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/rook-clusterset/rook-clusterset/internal/plugin/cluster"
	cephprobe "github.com/rook-clusterset/rook-clusterset/internal/probe"
)

func TestEachNodeHasItsOwnResult(t *testing.T) {
	node := func(name string, ready corev1.ConditionStatus) *corev1.Node {
		n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}
		n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready}}
		return n
	}
	clients := fake.NewClientset(node("down", corev1.ConditionUnknown), node("up", corev1.ConditionTrue))
	flags := probeFlags{allNodes: true, origin: Origin{HostNetwork: true}, podTimeout: time.Millisecond}
	connection := cluster.Connection{Clients: clients, Namespace: "rook-ceph", Manager: &appsv1.Deployment{}}

	findings, err := flags.runPods(t.Context(), connection, "v1", []string{"mon=242.0.0.1"}, io.Discard)
	require.NoError(t, err)
	require.Len(t, findings, 2)
	require.Equal(t, "down", findings[0].Node)
	require.Contains(t, findings[0].Description, "not Ready")
	require.Equal(t, "up", findings[1].Node)
	require.Equal(t, cephprobe.LevelUnknown, findings[1].Level, "its pod hasn't run")

	var created []corev1.PodSpec
	for _, action := range clients.Actions() {
		if action.Matches("create", "pods") {
			created = append(created, action.(clienttesting.CreateAction).GetObject().(*corev1.Pod).Spec)
		}
	}
	require.Len(t, created, 1)
	require.Equal(t, "up", created[0].NodeName)
	require.True(t, created[0].HostNetwork)
}

func TestOriginHasEachNodeOfTheRunningPods(t *testing.T) {
	on := func(node string, phase corev1.PodPhase) corev1.Pod {
		return corev1.Pod{Spec: corev1.PodSpec{NodeName: node}, Status: corev1.PodStatus{Phase: phase}}
	}
	pods := []corev1.Pod{
		on("n1", corev1.PodRunning), on("", corev1.PodPending),
		on("n2", corev1.PodRunning), on("n1", corev1.PodRunning),
	}
	require.Equal(t, Origin{Nodes: []string{"n1", "n2"}}, OriginOf(pods))
}
