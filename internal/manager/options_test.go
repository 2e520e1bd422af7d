package manager

import (
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

func TestGlobalIPsCanBeIPv6IfASettingAllowsIt(t *testing.T) {
	for name, c := range map[string]struct {
		settings v1alpha1.ManagerSettings
		want     bool
	}{
		"an IPv6 range":        {v1alpha1.ManagerSettings{GlobalCIDRs: []string{"242.0.0.0/16", "fd42::/64"}}, true},
		"an IPv4 range":        {v1alpha1.ManagerSettings{GlobalCIDRs: []string{"242.0.0.0/16"}}, false},
		"no setting":           {v1alpha1.ManagerSettings{}, false},
		"an IPv4-mapped range": {v1alpha1.ManagerSettings{GlobalCIDRs: []string{"::ffff:242.0.0.0/112"}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			clients := resolver.Clients{Installed: kube.Discovered{Mapper: meta.NewDefaultRESTMapper(nil)}}
			provider, err := NewResolver([]RegisterFunc{mcs.Register}, c.settings, clients).For(t.Context(), "a")
			require.NoError(t, err)
			require.Equal(t, c.want, provider.Properties().AllowsIPv6)
		})
	}
}
