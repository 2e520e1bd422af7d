package mcs_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// movedTo returns an object of Submariner's namespace in another one.
func movedTo(namespace, text string) string {
	return strings.ReplaceAll(text, mcs.DefaultSubmarinerNamespace, namespace)
}

func TestSubmarinerIsTrustedOnlyInItsNamespace(t *testing.T) {
	for name, tc := range map[string]struct {
		setting, objectsIn string
		isTrusted          bool
	}{
		"the default namespace":                    {"", mcs.DefaultSubmarinerNamespace, true},
		"the configured namespace":                 {"elsewhere", "elsewhere", true},
		"the namespace of a tenant":                {"", "a-tenant", false},
		"the namespace of the CephCluster":         {"", "rook-ceph", false},
		"the default if another one is configured": {"elsewhere", mcs.DefaultSubmarinerNamespace, false},
	} {
		t.Run(name, func(t *testing.T) {
			r := fakeCluster{
				options: mcs.Options{SubmarinerNamespace: tc.setting},
				objects: objects(t, propertyA, movedTo(tc.objectsIn, clusterA),
					movedTo(tc.objectsIn, clusterB), movedTo(tc.objectsIn, clusterImport)),
			}.resolver(t)
			membership, err := r.Membership(t.Context())
			require.NoError(t, err)
			require.Equal(t, tc.isTrusted, len(membership.GlobalCIDRs) > 0, "the range of this cluster")
			require.Equal(t, tc.isTrusted, len(membership.PeerCIDRs) > 0, "the ranges of the peers")

			answer, err := resolver.Resolve(t.Context(), r, monA())
			require.Equal(t, tc.isTrusted, answer.IP.IsValid(), "the address in the ServiceImport: %v", err)
		})
	}
}
