package chart

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const withEverything = withPools + `createNamespace: true
monitoring: {enabled: true}
keepAddresses: {force: true}
networkPolicy: {enabled: true, apiServers: [192.0.2.1/32]}
range: {cidrs: [10.200.0.0/16]}
fallback: {cidrs: [242.0.0.0/16]}
`

// Flux replaces ${name} and $$ in the output of `helm template`, and leaves any other dollar sign alone.
func TestFluxSubstitutesNothing(t *testing.T) {
	found, err := install(t, chartDir, namespace, withEverything)
	require.NoError(t, err)
	for key, object := range found {
		if text := fmt.Sprint(object); strings.Contains(text, "${") || strings.Contains(text, "$$") {
			require.Equal(t, "disabled",
				found.at(t, key, "metadata", "annotations", "kustomize.toolkit.fluxcd.io/substitute"), key)
		}
	}
}

func TestArgoCDKeepsTheAlertsIfTheManagerIsRemoved(t *testing.T) {
	found, err := install(t, chartDir, namespace, withEverything)
	require.NoError(t, err)
	for _, key := range []string{"PrometheusRule/rook-clusterset", "Namespace/rook-clusterset"} {
		require.Equal(t, "Prune=false", found.at(t, key, "metadata", "annotations", "argocd.argoproj.io/sync-options"))
	}
}
