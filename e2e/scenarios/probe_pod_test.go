package scenarios_test

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/follow"
)

// TestProbeInCluster runs `probe --in-cluster` in a namespace that requires the strictest Pod Security Standard.
func TestProbeInCluster(t *testing.T) {
	shared.enter(t, 1)
	const namespace = "probe"
	k8s := shared.Plane.Client
	labels := map[string]string{"pod-security.kubernetes.io/enforce": "restricted"}
	require.NoError(t,
		k8s.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace, Labels: labels}}))
	waitUntil(t, "the namespace has its ServiceAccount", func() bool {
		return k8s.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "default"},
			&corev1.ServiceAccount{}) == nil
	})
	pods := runPods(t, namespace)

	said, err := shared.Run(t.Context(), "probe", "--in-cluster", "-n", namespace, "-o", "json", "mon=127.0.0.1")
	require.NoError(t, err)
	require.Equal(t, 1, said.Code, said.Err)
	var findings struct {
		Items []struct{ Daemon, Verdict string }
	}
	require.NoError(t, json.Unmarshal([]byte(said.Out), &findings), said.Out)
	require.NotEmpty(t, findings.Items)
	require.Equal(t, "refused", findings.Items[0].Verdict)

	pod := <-pods
	require.Empty(t, pod.Spec.Volumes, "the pod has no token for the API server")
	waitUntil(t, "the pod is deleted", func() bool {
		return apierrors.IsNotFound(k8s.Get(t.Context(), client.ObjectKeyFromObject(pod), &corev1.Pod{}))
	})
}

// runPods is the kubelet of a node: it runs the program of each pod of the namespace as a process, and serves its
// output as the log. The channel has the pods that have ended.
func runPods(t *testing.T, namespace string) <-chan *corev1.Pod {
	t.Helper()
	k8s := shared.Plane.Client
	program, err := shared.Plane.Program(t.Context())
	require.NoError(t, err)
	var output []byte
	server := httptest.NewTLSServer(
		http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(output) }))
	t.Cleanup(server.Close)
	// The API server reaches a kubelet as it reaches a Service.
	service := &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "kubelet"},
		Spec:       corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 10250}}},
	}
	require.NoError(t, k8s.Create(t.Context(), service))
	shared.Plane.Route(types.NamespacedName{Namespace: namespace, Name: "kubelet"}, server.Listener.Addr().String())
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-of-" + namespace}}
	// Other scenarios share the API server, and their last mons would wait for a Node that is not Ready.
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: service.Spec.ClusterIP}}
	node.Status.DaemonEndpoints.KubeletEndpoint.Port = 10250
	require.NoError(t, k8s.Create(t.Context(), node))

	ended := make(chan *corev1.Pod, 1)
	err = follow.Namespace(t.Context(), k8s, namespace,
		func(ctx context.Context, event watch.EventType, o client.Object) {
			pod := o.(*corev1.Pod)
			switch {
			case event == watch.Deleted:
			case pod.DeletionTimestamp != nil:
				_ = k8s.Delete(ctx, pod, client.GracePeriodSeconds(0))
			case pod.Spec.NodeName == "":
				_ = k8s.SubResource("binding").Create(ctx, pod,
					&corev1.Binding{Target: corev1.ObjectReference{Kind: "Node", Name: node.Name}})
			case pod.Status.Phase == corev1.PodPending:
				output, _ = exec.CommandContext(ctx, program, pod.Spec.Containers[0].Args...).CombinedOutput()
				pod.Status.Phase = corev1.PodFailed
				pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
					Name: pod.Spec.Containers[0].Name,
					State: corev1.ContainerState{
						Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error"},
					},
				}}
				_ = k8s.Status().Update(ctx, pod)
				ended <- pod
			}
		}, &corev1.PodList{})
	require.NoError(t, err)
	return ended
}
