package chart

import (
	"testing"

	"github.com/stretchr/testify/require"
	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	release "helm.sh/helm/v4/pkg/release/v1"
)

func TestTheNotesAskForARangeIfTheProviderNeedsOne(t *testing.T) {
	notes := func(values map[string]any) string {
		loaded, err := loader.Load(chartDir)
		require.NoError(t, err)
		client := action.NewInstall(&action.Configuration{})
		client.KubeVersion = &common.KubeVersion{Version: "v1.32.0", Major: "1", Minor: "32"}
		client.DryRunStrategy, client.ReleaseName, client.Namespace = action.DryRunClient, "storage", "storage"
		rendered, err := client.RunWithContext(t.Context(), loaded, values)
		require.NoError(t, err)
		return rendered.(*release.Release).Info.Notes
	}
	require.NotContains(t, notes(nil), "annotate")
	withRanges := notes(map[string]any{"range": map[string]any{"cidrs": []any{"10.200.0.0/16"}}})
	require.Contains(t, withRanges, "inside 10.200.0.0/16")
	require.Contains(t, withRanges, "kubectl annotate namespace rook-ceph rook-clusterset.io/cidr=")

	// The first namespace can be that of Rook's operator.
	withTwo := notes(map[string]any{"namespaces": []any{"rook-operator", "storage"}})
	require.Contains(t, withTwo, "plan -n NAMESPACE")

	require.Contains(t, notes(nil), "It idles until you connect a pool")
	require.Contains(t, notes(map[string]any{"namespaces": []any{"a", "b"}}), "Set agent.namespace")
	require.Contains(t, notes(map[string]any{"agent": nil}), "--reset-then-reuse-values")
	require.NotContains(t, notes(map[string]any{"agent": map[string]any{"enabled": false}}), "agent")

	onlyAgent := notes(map[string]any{
		"manager": map[string]any{"enabled": false}, "agent": map[string]any{"pools": []any{"replicapool"}},
	})
	require.Contains(t, onlyAgent, "kubectl -n rook-ceph rollout status deployment/rook-clusterset-agent")
	require.NotContains(t, onlyAgent, "global IP")
}
