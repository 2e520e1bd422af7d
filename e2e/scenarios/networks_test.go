package scenarios_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// A cluster whose settings exclude global IPs comes up as without rook-clusterset, and an event reports the setting
// before the first mon exists.
func TestUnsupportedNetworks(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		configMap, key, value string
		edits                 []func(spec map[string]any)
		operator              []func(*rookstandin.Options)
	}{
		"enforced host network": {
			configMap: "rook-ceph-operator-config", key: "ROOK_ENFORCE_HOST_NETWORK", value: "true",
			operator: []func(*rookstandin.Options){func(o *rookstandin.Options) { o.EnforceHostNetwork = true }},
		},
		"port range of the OSDs": {
			configMap: "rook-config-override", key: "config", value: "[osd]\nms bind port min = 6900\n",
		},
		"separate cluster network": {edits: []func(map[string]any){func(spec map[string]any) {
			spec["cephConfig"] = map[string]any{"global": map[string]any{"cluster_network": "192.168.200.0/24"}}
		}}},
	} {
		t.Run(name, func(t *testing.T) {
			c := shared.newNamespace(t, 1, true)
			if tc.configMap != "" {
				c.createConfigMap(tc.configMap, map[string]string{tc.key: tc.value})
			}
			c.createCephCluster(tc.edits...)
			c.waitUntil("an event reports the setting", func() bool {
				return slices.Contains(c.events(), "NetworkUnsupported")
			})
			c.startOperator(tc.operator...)
			c.waitForRook()
			require.Empty(t, c.exports())
			for id, address := range c.endpoints() {
				require.False(t, globalRange.Contains(address), "mon %s", id)
			}
			require.Contains(t, c.status().Err+c.status().Out, "is skipped")
		})
	}
}

// Rook's script for an external cluster creates the mon endpoints before the CephCluster, with any IDs.
func TestExternalClusterIsImported(t *testing.T) {
	c := shared.newNamespace(t, 1, true)
	imported := map[string]string{"data": "d=192.168.10.5:6789,vm=192.168.10.6:3300", "mapping": "{}", "maxMonId": "2"}
	c.createConfigMap(rookstandin.EndpointsConfigMap, imported)
	require.Equal(t, imported, get(c, rookstandin.EndpointsConfigMap, &corev1.ConfigMap{}).Data)
}

func (c *cluster) createConfigMap(name string, data map[string]string) {
	c.t.Helper()
	created := &corev1.ConfigMap{Data: data}
	created.Namespace, created.Name = c.Namespace, name
	require.NoError(c.t, c.World.Plane.Client.Create(c.t.Context(), created))
}
