package iprange

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

func TestWrongAddressIsBlamedOnItsLikelyCause(t *testing.T) {
	const requested = "10.200.1.32"
	one := []corev1.LoadBalancerIngress{{IP: "192.0.2.1"}}
	two := []corev1.LoadBalancerIngress{{IP: "192.0.2.1"}, {IP: "192.0.2.2"}}
	for name, c := range map[string]struct {
		ingress      []corev1.LoadBalancerIngress
		class        *string
		hadRequested bool
		want         string
	}{
		"the request was ignored": {ingress: one, want: "--load-balancer-annotation"},
		"several addresses":       {ingress: two, want: "ServiceLB"},
		"it had the address":      {ingress: one, hadRequested: true, want: "ServiceLB"},
		"it has a class":          {ingress: two, class: new("example.com/lb"), want: "class example.com/lb"},
		"routed mode":             {ingress: one, class: new(v1alpha1.RoutedClass), want: "ignores the class"},
	} {
		t.Run(name, func(t *testing.T) {
			service := served("osd-0", requested, testRange)
			service.Spec.LoadBalancerClass, service.Status.LoadBalancer.Ingress = c.class, c.ingress
			osd := inventory.Daemon{Daemon: named("osd-0")}
			if c.hadRequested {
				osd.Export.GlobalIP = netip.MustParseAddr(requested)
			}
			provider := newCluster(t, withRange(testRange), service).provider()
			_, err := provider.Lookup(t.Context(),
				resolver.Request{Namespace: testNamespace, Name: osd.Daemon.Name(), Known: osd.Export.GlobalIP})
			refusal := reason.OfSource(err)
			require.Equal(t, reason.LoadBalancerUnsuitable, refusal.Code)
			require.Contains(t, refusal.Detail, c.want)
			require.NotContains(t, refusal.Code.Remedy(testNamespace, "").Words, "annotation")

			faults, err := provider.Unserved(t.Context(), inventory.Cluster{}, []inventory.Daemon{osd})
			require.NoError(t, err)
			require.Equal(t, *refusal, faults[osd.Daemon.Name()])
		})
	}
}
