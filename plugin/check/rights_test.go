package check

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	authorizationv1 "k8s.io/api/authorization/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/manifests"
)

func TestRightToWriteTheStatusOfServicesIsOnlyExpectedIfItIsUsed(t *testing.T) {
	roles, err := managerRoles(manifests.Install)
	require.NoError(t, err)
	ranges := []string{"10.200.0.0/16"}
	for name, c := range map[string]struct {
		settings   v1alpha1.ManagerSettings
		isExpected bool
	}{
		"fallback Services":    {v1alpha1.ManagerSettings{FallbackCIDRs: []string{"242.0.0.0/8"}}, true},
		"no fallback Services": {v1alpha1.ManagerSettings{}, false},
		"routed":               {v1alpha1.ManagerSettings{RangeCIDRs: ranges}, true},
		"delegated": {
			v1alpha1.ManagerSettings{RangeCIDRs: ranges, RangeMode: v1alpha1.ModeDelegated}, false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			var rights []authorizationv1.ResourceAttributes
			for _, role := range roles {
				rights = append(rights, neededRights(role, c.settings)...)
			}
			require.Equal(t, c.isExpected, slices.Contains(rights, writeStatus))
		})
	}
}
