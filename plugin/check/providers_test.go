package check

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func TestClusterThatIsNotSupportedYetNeedsItsProvider(t *testing.T) {
	type fields = map[string]any
	for name, c := range map[string]struct {
		spec     fields
		needsMCS bool
	}{
		"Rook's mode": {
			fields{"network": fields{"multiClusterService": fields{"enabled": true, "clusterID": "east"}}}, true,
		},
		"Rook's mode without an ID": {fields{"network": fields{"multiClusterService": fields{"enabled": true}}}, true},
		"Multus":                    {fields{"network": fields{"provider": "multus"}}, true},
		"an external cluster":       {fields{"external": fields{"enable": true}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			api := plugintest.Mon{}.Stored(t)
			clusters := &unstructured.UnstructuredList{}
			clusters.SetGroupVersionKind(kube.CephCluster.WithVersion("v1"))
			require.NoError(t, api.List(t.Context(), clusters, client.InNamespace("rook-ceph")))
			clusters.Items[0].Object["spec"] = c.spec
			require.NoError(t, api.Update(t.Context(), &clusters.Items[0]))

			env := NewEnv(cluster.NewConnection(t.Context(), api, ""))
			env.Namespace, env.Settings.RangeCIDRs = "rook-ceph", []string{"10.200.0.0/16"}
			registered := env.Resolver.Registered()
			registered[slices.Index(env.Resolver.Names(), v1alpha1.ProviderRange)].IsConfigured = true
			needed, err := env.NeededProviders(t.Context())
			require.NoError(t, err)
			require.Equal(t, c.needsMCS, slices.Contains(needed.Names(), v1alpha1.ProviderMCS))
		})
	}
}
