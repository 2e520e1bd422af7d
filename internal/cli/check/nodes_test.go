package check

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/rook-clusterset/rook-clusterset/certs"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
)

func TestCheckWarnsIfOneNodeHasAllPods(t *testing.T) {
	for name, tc := range map[string]struct {
		// pods has entries POD@NODE, with a question mark for a pod that isn't ready.
		nodes, pods string
		want        outcome.Verdict
		found, do   string
	}{
		"each pod has its own node": {nodes: "n1 n2", pods: "a@n1 b@n2", want: outcome.OK, found: "run on 2 nodes"},
		"both pods share a node": {
			nodes: "n1 n2 n3", pods: "a@n1 b@n1", want: outcome.Warning,
			found: "all 2 ready rook-clusterset pods run on node n1", do: "`kubectl -n storage delete pod b`",
		},
		"the pod on the other node isn't ready": {
			nodes: "n1 n2", pods: "a@n1 b@n1 c@n2?", want: outcome.Warning, found: "node n1", do: "delete pod b",
		},
		"two of three pods share a node": {nodes: "n1 n2", pods: "a@n1 b@n1 c@n2", want: outcome.OK},
		"the cluster has one node":       {nodes: "n1", pods: "a@n1 b@n1", want: outcome.OK, found: "second node"},
		"the only ready pod must stay":   {nodes: "n1 n2", pods: "a@n1 b@n1?", want: outcome.OK, found: "not checked"},
		"the only pod has two addresses": {nodes: "n1 n2", pods: "a@n1 a@n1", want: outcome.OK, found: "not checked"},
		"the endpoints name no node":     {nodes: "n1 n2", pods: "a@ b@", want: outcome.OK, found: "not checked"},
	} {
		t.Run(name, func(t *testing.T) {
			slice := &discoveryv1.EndpointSlice{ObjectMeta: metav1.ObjectMeta{
				Namespace: "storage", Name: "slice",
				Labels: map[string]string{discoveryv1.LabelServiceName: certs.ServiceName},
			}}
			for entry := range strings.FieldsSeq(tc.pods) {
				entry, isUnready := strings.CutSuffix(entry, "?")
				pod, node, _ := strings.Cut(entry, "@")
				slice.Endpoints = append(slice.Endpoints, discoveryv1.Endpoint{
					Addresses: []string{"10.244.0.9"}, NodeName: &node, TargetRef: &corev1.ObjectReference{Name: pod},
					Conditions: discoveryv1.EndpointConditions{Ready: new(!isUnready)},
				})
			}
			cluster := fake.NewClientBuilder().WithObjects(slice)
			for node := range strings.FieldsSeq(tc.nodes) {
				cluster.WithObjects(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: node}})
			}
			got, err := checkNodes(t.Context(), &Env{Client: cluster.Build(), ManagerNamespace: "storage"})
			require.NoError(t, err)
			require.Equal(t, tc.want, got.Verdict, got.Found)
			require.Contains(t, got.Found, tc.found)
			require.Contains(t, got.Do, tc.do)
		})
	}
}
