package check

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
)

func TestEncryptionOutcome(t *testing.T) {
	for name, c := range map[string]struct {
		cluster inventory.Cluster
		want    outcome.Verdict
	}{
		"clear text through load balancers": {inventory.Cluster{UsesLoadBalancers: true}, outcome.Warning},
		"encrypted": {
			inventory.Cluster{UsesLoadBalancers: true, Encrypted: true}, outcome.OK,
		},
		"in the tunnel of Submariner": {inventory.Cluster{}, outcome.OK},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, encryptionOutcome([]view.Snapshot{{Cluster: &c.cluster}}).Verdict)
		})
	}
}

func TestFallbackOutcome(t *testing.T) {
	global := []netip.Prefix{netip.MustParsePrefix("242.0.0.0/16")}
	for name, c := range map[string]struct {
		global     []netip.Prefix
		setting    []string
		want       outcome.Verdict
		recommends bool
	}{
		"off":                      {global, nil, outcome.OK, true},
		"the range of Globalnet":   {global, []string{"242.0.0.0/16"}, outcome.OK, false},
		"a wider range":            {global, []string{"242.0.0.0/8"}, outcome.OK, false},
		"a part of the range":      {global, []string{"242.0.0.0/24"}, outcome.Warning, true},
		"the range of a peer":      {global, []string{"242.1.0.0/16"}, outcome.Warning, true},
		"off, and without a range": {nil, nil, outcome.OK, false},
	} {
		t.Run(name, func(t *testing.T) {
			finding := fallbackOutcome(c.global, v1alpha1.ManagerSettings{FallbackCIDRs: c.setting})
			require.Equal(t, c.want, finding.Verdict)
			if c.recommends {
				require.Contains(t, finding.Do, "242.0.0.0/16")
			} else {
				require.Empty(t, finding.Do)
			}
		})
	}
}
