package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/manifests"
)

func TestAPolicyThatOnlyWarnsNeedNotDeny(t *testing.T) {
	const warns = "rook-clusterset-multi-cluster-service"
	require.Contains(t, string(manifests.Install), "policyName: "+warns)
	names, err := denyingPolicies()
	require.NoError(t, err)
	require.Contains(t, names, "rook-clusterset-services")
	require.NotContains(t, names, warns)
}
