package manifests_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
)

// kustomize returns what `kubectl kustomize` prints for an overlay. MANIFESTS in its text is the path of this
// directory.
func kustomize(t *testing.T, kustomization string) (string, error) {
	t.Helper()
	here, err := filepath.Abs(".")
	require.NoError(t, err)
	overlay, err := filepath.EvalSymlinks(t.TempDir())
	require.NoError(t, err)
	up, err := filepath.Rel(overlay, here)
	require.NoError(t, err)
	kustomization = "resources: [MANIFESTS]\n" + kustomization
	require.NoError(
		t, os.WriteFile(filepath.Join(overlay, "kustomization.yaml"),
			[]byte(strings.ReplaceAll(kustomization, "MANIFESTS", up)), 0o600))
	resources, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), overlay)
	if err != nil {
		return "", err
	}
	text, err := resources.AsYaml()
	return string(text), err
}

func TestOverlays(t *testing.T) {
	for name, c := range map[string]struct {
		kustomization string
		want          []string
	}{
		"the base": {"", []string{"kind: MutatingWebhookConfiguration\n"}},
		"keep-addresses": {
			"components: [MANIFESTS/keep-addresses]", []string{"kind: MutatingAdmissionPolicyBinding\n"},
		},
		"monitoring": {"components: [MANIFESTS/monitoring]", []string{
			"kind: ServiceMonitor\n", "kind: PrometheusRule\n", "name: rook-clusterset-dashboard\n",
			"name: rook-clusterset-prometheus\n",
		}},
		"load-balancer and fallback": {
			`components: [MANIFESTS/keep-addresses, MANIFESTS/fallback, MANIFESTS/load-balancer]
configMapGenerator:
  - {name: rook-clusterset-load-balancer, literals: ["cidrs=10.200.0.0/16,fd00:200::/48"]}
  - {name: rook-clusterset-fallback, literals: [cidrs=242.0.0.0/16]}`,
			[]string{
				"- --range-cidr=10.200.0.0/16,fd00:200::/48\n", "'10.200.0.0/16,fd00:200::/48'",
				"- --fallback-cidr=242.0.0.0/16\n", "'242.0.0.0/16'",
			},
		},
		"another image": {
			"images: [{name: ghcr.io/rook-clusterset/rook-clusterset, newName: registry.example/copy}]",
			[]string{"image: registry.example/copy:"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			out, err := kustomize(t, c.kustomization)
			require.NoError(t, err)
			for _, want := range c.want {
				require.Contains(t, out, want)
			}
			require.NotContains(t, out, "local-config")
		})
	}
}

func TestMonitoringOfTheAgentNeedsNoOverlay(t *testing.T) {
	resources, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), "agent-monitoring")
	require.NoError(t, err)
	var kinds []string
	for _, resource := range resources.Resources() {
		require.Equal(t, "rook-ceph", resource.GetNamespace(), resource.GetName())
		kinds = append(kinds, resource.GetKind())
	}
	require.ElementsMatch(t,
		[]string{"Service", "ServiceMonitor", "PrometheusRule", "Role", "RoleBinding", "ConfigMap"}, kinds)
}

func TestOverlayWithAnotherNamespaceFails(t *testing.T) {
	_, err := kustomize(t, "namespace: storage")
	require.ErrorContains(t, err, "remove-namespace-from-the-kustomization-or-use-the-helm-chart")
}

func TestComponentWithoutRangesFails(t *testing.T) {
	for _, component := range []string{"load-balancer", "fallback"} {
		_, err := kustomize(t, "components: [MANIFESTS/"+component+"]")
		require.ErrorContains(t, err, "rook-clusterset-"+component)
	}
}
