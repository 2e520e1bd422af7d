package check

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/diagnosis"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
)

func TestEncryptionFinding(t *testing.T) {
	for name, c := range map[string]struct {
		cluster inventory.Cluster
		want    diagnosis.Verdict
	}{
		"clear text through load balancers": {inventory.Cluster{UsesLoadBalancers: true}, diagnosis.Warning},
		"encrypted": {
			inventory.Cluster{UsesLoadBalancers: true, Encrypted: true}, diagnosis.OK,
		},
		"in the tunnel of Submariner": {inventory.Cluster{}, diagnosis.OK},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, encryptionFinding([]view.Snapshot{{Cluster: &c.cluster}}).Verdict)
		})
	}
}

func TestFallbackFinding(t *testing.T) {
	global := []netip.Prefix{netip.MustParsePrefix("242.0.0.0/16")}
	for name, c := range map[string]struct {
		global     []netip.Prefix
		setting    []string
		want       diagnosis.Verdict
		recommends bool
	}{
		"off":                      {global, nil, diagnosis.OK, true},
		"the range of Globalnet":   {global, []string{"242.0.0.0/16"}, diagnosis.OK, false},
		"a wider range":            {global, []string{"242.0.0.0/8"}, diagnosis.OK, false},
		"a part of the range":      {global, []string{"242.0.0.0/24"}, diagnosis.Warning, true},
		"the range of a peer":      {global, []string{"242.1.0.0/16"}, diagnosis.Warning, true},
		"off, and without a range": {nil, nil, diagnosis.OK, false},
	} {
		t.Run(name, func(t *testing.T) {
			finding := fallbackFinding(c.global, v1alpha1.ManagerSettings{FallbackCIDRs: c.setting})
			require.Equal(t, c.want, finding.Verdict)
			if c.recommends {
				require.Contains(t, finding.Do, "242.0.0.0/16")
			} else {
				require.Empty(t, finding.Do)
			}
		})
	}
}
