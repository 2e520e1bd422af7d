package manager

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/resolver"
)

func TestGlobalIPsCanBeIPv6IfASettingAllowsIt(t *testing.T) {
	for name, c := range map[string]struct {
		options Options
		want    bool
	}{
		"an IPv6 range":        {Options{globalCIDRs: []string{"242.0.0.0/16", "fd42::/64"}}, true},
		"ClusterIPs":           {Options{resolver: resolver.Options{AllowClusterIP: true}}, true},
		"an IPv4 range":        {Options{globalCIDRs: []string{"242.0.0.0/16"}}, false},
		"no setting":           {Options{}, false},
		"an IPv4-mapped range": {Options{globalCIDRs: []string{"::ffff:242.0.0.0/112"}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			c.options.tlsMinVersion = "1.3"
			require.NoError(t, c.options.complete())
			require.Equal(t, c.want, c.options.expectsIPv6())
		})
	}
}
