package scenarios_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

// TestObjectsOfAnotherUserChangeNothing copies each kind that rook-clusterset reads into namespaces that are not
// enabled, with our names, labels and addresses. It has one cluster for each provider.
func TestObjectsOfAnotherUserChangeNothing(t *testing.T) {
	withOtherUser.endWith(t)
	withMCS := withOtherUser.newNamespace(t, 1, true)
	withRange := newClusterWithRange(t, withOtherUser, "10.200.1.0/24", true)
	both := []*cluster{withMCS, withRange}
	for _, c := range both {
		c.createRookDeployment()
		c.createCephCluster()
		c.startOperator(withOSDs("0"))
	}
	for _, c := range both {
		c.waitForRook()
		c.waitUntilReady()
	}

	for _, c := range both {
		c.step("Rook replaces a mon with the provider "+c.addresses().Provider, func(t *testing.T) {
			before := c.stateWithout("mon-a")
			c.copyForOtherUser()
			successor := c.replaceAnyMon()
			c.waitForGlobalIPs(1)
			c.waitUntilReady()
			require.Equal(t, before, c.stateWithout("mon-a", "mon-"+successor))
		})
	}

	c := withMCS
	c.step("fallback Services serve the addresses that the other user claims", func(t *testing.T) {
		addresses := c.advertised()
		c.removeSubmariner()
		c.waitForFallbacks(addresses, slices.Collect(maps.Keys(addresses))...)
		before := c.stateWithout("osd-0")
		c.copyForOtherUser()
		// The reconcile that writes this status again has seen the copies.
		c.emptyStatus("osd-0")
		c.waitForFallbacks(addresses, slices.Collect(maps.Keys(addresses))...)
		require.Equal(t, before, c.stateWithout("osd-0"))
	})
}

// stateWithout returns the pod template, the version of the LoadBalancer Service and the record of the other daemons.
func (c *cluster) stateWithout(omitted ...string) map[string][]any {
	c.t.Helper()
	state, status := map[string][]any{}, c.addresses()
	for daemon, template := range c.templates() {
		if slices.Contains(omitted, daemon) {
			continue
		}
		state[daemon] = []any{template, cmp.Or(status.Daemons[daemon], status.Details[daemon].FormerIP)}
		if service := c.loadBalancer(daemon); service != nil {
			state[daemon] = append(state[daemon], service.ResourceVersion)
		}
	}
	return state
}

// copyForOtherUser fills a new namespace that is not enabled. Like any user, it writes no status.
func (c *cluster) copyForOtherUser() {
	c.t.Helper()
	ctx, api := c.t.Context(), c.World.Plane.Client
	namespace := fmt.Sprintf("other-%d", serial.Add(1))
	require.NoError(c.t, api.Create(ctx, &corev1.Namespace{Name: namespace}))
	require.NoError(c.t, client.IgnoreAlreadyExists(api.Create(ctx,
		&corev1.ServiceAccount{Namespace: namespace, Name: "default"})))
	for _, kind := range [][2]string{
		{"v1", "Service"},
		{"v1", "ConfigMap"},
		{"v1", "Pod"},
		{"apps/v1", "Deployment"},
		{"ceph.rook.io/v1", "CephCluster"},
		{"rook-clusterset.io/v1alpha1", "CephClusterAddresses"},
		{"multicluster.x-k8s.io/v1alpha1", "ServiceExport"},
		{"multicluster.x-k8s.io/v1alpha1", "ServiceImport"},
	} {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(schema.FromAPIVersionAndKind(kind[0], kind[1]+"List"))
		if err := api.List(ctx, list, client.InNamespace(c.Namespace)); !kube.Absent(err) {
			require.NoError(c.t, err)
		}
		for _, original := range list.Items {
			copied := world.Object(kind[0], kind[1], namespace, original.GetName())
			copied.SetLabels(original.GetLabels())
			copied.SetAnnotations(original.GetAnnotations())
			kube.CopyField(copied, &original, "spec")
			kube.CopyField(copied, &original, "data")
			for _, field := range []string{"clusterIP", "clusterIPs", "serviceAccount", "serviceAccountName"} {
				unstructured.RemoveNestedField(copied.Object, "spec", field)
			}
			require.NoError(c.t, client.IgnoreAlreadyExists(api.Create(ctx, copied)))
		}
	}
	addresses := slices.Collect(maps.Values(c.advertised()))
	move := world.Object("rook-clusterset.io/v1alpha1", "MonMove", namespace, "current")
	move.Object["spec"] = map[string]any{
		"mon": "b", "from": addresses[0], "to": addresses[1], "since": "2026-01-01T00:00:00Z",
	}
	require.NoError(c.t, api.Create(ctx, move))
	require.NoError(c.t, api.Create(ctx, &corev1.Service{
		Namespace: namespace, Name: "rival",
		Spec: corev1.ServiceSpec{
			ClusterIP: corev1.ClusterIPNone, ExternalIPs: addresses,
			Ports: []corev1.ServicePort{{Name: "mon", Port: 3300}, {Name: "osd", Port: 6800}},
		},
	}))
}
