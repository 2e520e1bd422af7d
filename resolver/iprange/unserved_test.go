package iprange

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestServicesThatDoNotServeTheirDaemons(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*corev1.Service)
		want reason.Code
	}{
		"it is right":           {edit: func(*corev1.Service) {}},
		"it selects other pods": {func(s *corev1.Service) { s.Spec.Selector["app"] = "web" }, reason.ServiceUnexpected},
		"it lacks a port": {
			func(s *corev1.Service) { s.Spec.Ports = s.Spec.Ports[:1] }, reason.ServiceUnexpected,
		},
		"it got another address": {
			func(s *corev1.Service) { s.Status.LoadBalancer.Ingress[0].IP = "10.200.1.99" },
			reason.LoadBalancerUnsuitable,
		},
		"it requests and has another address": {func(s *corev1.Service) {
			s.Annotations[v1alpha1.AddressAnnotation] = "10.200.1.99"
			s.Status.LoadBalancer.Ingress[0].IP = "10.200.1.99"
		}, reason.ServiceUnexpected},
	} {
		t.Run(name, func(t *testing.T) {
			const address, inRange = "10.200.1.32", "10.200.1.0/24"
			service := served("osd-0", address, inRange)
			c.edit(service)
			osd := inventory.Daemon{
				Daemon: named("osd-0"), Address: netip.MustParseAddr(address),
			}
			faults, err := newCluster(t, withRange(inRange), service).provider().
				Unserved(t.Context(), inventory.Cluster{}, []inventory.Daemon{osd})
			require.NoError(t, err)
			require.Equal(t, c.want, faults["rook-ceph-osd-0"].Code)
		})
	}
}
