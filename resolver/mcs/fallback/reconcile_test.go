package fallback

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

func TestUnnamedNamespacesAndOtherAddressesAreIgnored(t *testing.T) {
	cached := fake.NewClientBuilder()
	for _, name := range []string{"enabled", "dropped"} {
		cached.WithObjects(&corev1.Namespace{
			Name: name, Labels: map[string]string{v1alpha1.EnabledLabel: "true"},
		})
	}
	for namespace, address := range map[string]string{
		"disabled": "242.0.0.1", "unnamed": "242.0.0.2", "outside": "243.0.0.1",
	} {
		service := asServed(services.NewBalancer(rook.Daemon{Type: rook.OSD, ID: "0", Namespace: namespace},
			inventory.Cluster{}, services.Balancer{App: inventory.FallbackApp, Address: netip.MustParseAddr(address)}))
		for _, by := range CacheOptions([]netip.Prefix{netip.MustParsePrefix("242.0.0.0/16")}).ByObject {
			trimmed, err := by.Transform(service)
			require.NoError(t, err)
			cached.WithObjects(trimmed.(*corev1.Service))
		}
	}
	api := cached.Build()
	r := &Reconciler{Services: api, View: view.New(view.Options{
		Cached: api, Namespaces: []string{"enabled", "disabled", "outside"},
	})}

	namespaces, err := r.namespaces(t.Context())
	require.NoError(t, err)
	require.Equal(t, []string{"disabled", "enabled"}, namespaces)

	inRanges, err := r.inRanges(t.Context())
	require.NoError(t, err)
	var owners []string
	for _, service := range inRanges.Items {
		owners = append(owners, service.Namespace)
	}
	require.ElementsMatch(t, []string{"disabled", "unnamed"}, owners, "an address is taken in any namespace")
}
