package status

import (
	"testing"

	"github.com/stretchr/testify/require"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func TestPlanMentionsNetworkPoliciesOnce(t *testing.T) {
	for name, c := range map[string]struct {
		namespace string
		warnings  int
	}{
		"two policies in Rook's namespace": {"rook-ceph", 1},
		"policies in another namespace":    {"shop", 0},
	} {
		t.Run(name, func(t *testing.T) {
			api := plugintest.Mon{}.Stored(t,
				&networkingv1.NetworkPolicy{Namespace: c.namespace, Name: "deny"},
				&networkingv1.NetworkPolicy{Namespace: c.namespace, Name: "allow"})
			warnings, err := readPolicyWarnings(t.Context(), api, "rook-ceph")
			require.NoError(t, err)
			require.Len(t, warnings, c.warnings)
		})
	}
}
