package mcs_test

import (
	"context"
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

func TestAPIServerFindsServicesAndServiceCIDRs(t *testing.T) {
	if testing.Short() {
		t.Skip("it starts an API server")
	}
	environment, err := controlplane.NewEnvironment(t.Context())
	require.NoError(t, err)
	config, err := environment.Start()
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, environment.Stop()) })
	live, err := client.New(config, client.Options{Scheme: clientgoscheme.Scheme})
	require.NoError(t, err)
	own := &corev1.Service{}
	require.Eventually(t, func() bool {
		return live.Get(t.Context(), client.ObjectKey{Namespace: "default", Name: "kubernetes"}, own) == nil
	}, process.HangTimeout, 20*time.Millisecond, "the API server creates it only after it is ready")

	resolveTo := func(address string) error {
		r := mcs.New(resolver.Clients{Cached: fake.NewClientBuilder().Build(), Live: live, Installed: served{}},
			mcs.Options{
				ClusterID: "cluster-a", GlobalCIDRs: ranges("0.0.0.0/0"),
				LookupDNS: func(context.Context, string, string) ([]netip.Addr, error) {
					return []netip.Addr{netip.MustParseAddr(address)}, nil
				},
			})
		_, err := resolve(t.Context(), r)
		return err
	}
	requireRefusal(t, resolveTo(own.Spec.ClusterIP), reason.ServiceAddress, "Service default/kubernetes")
	neighbour := netip.MustParseAddr(own.Spec.ClusterIP).Next().Next().String()
	requireRefusal(t, resolveTo(neighbour), reason.ServiceAddress, "of ServiceCIDR kubernetes")
	require.NoError(t, resolveTo("8.8.4.4"))

	// Any user of the namespace can create such Services.
	require.NoError(t, live.Create(t.Context(), &corev1.Namespace{Name: "rook-ceph"}))
	for i := range 20 {
		service := internalService("rook-ceph", fmt.Sprint("other-", i), "rook-ceph-mon-a", "242.0.255.253")
		service.Spec.Ports = []corev1.ServicePort{{Port: 3300}}
		require.NoError(t, live.Create(t.Context(), service))
	}
	r := fakeCluster{objects: objects(t, clusterA, ingressIP), realAPIServer: live}.resolver(t)
	_, err = resolver.Resolve(t.Context(), r,
		resolver.Request{Namespace: "rook-ceph", Name: "rook-ceph-mon-a", Permanent: true})
	requireRefusal(t, err, reason.SourceUnreadable, "too many Services")
}
