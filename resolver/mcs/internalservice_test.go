package mcs_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// internalService returns the Service that Globalnet creates for an exported Service. It has the global IP as external
// IP.
func internalService(namespace, name, of string, externalIPs ...string) *corev1.Service {
	return &corev1.Service{
		Namespace: namespace, Name: name, Labels: map[string]string{"submariner.io/exportedServiceRef": of},
		Spec: corev1.ServiceSpec{ExternalIPs: externalIPs},
	}
}

func carrying(externalIPs ...string) client.Object {
	return internalService("rook-ceph", "submariner-abc", "rook-ceph-mon-a", externalIPs...)
}

func TestInternalServiceResolvesAConflictOfSources(t *testing.T) {
	stale := strings.NewReplacer("242.0.255.253", "242.0.255.1").Replace(clusterImport)
	for name, c := range map[string]struct {
		live        []client.Object
		fault       map[string]error
		want        string
		source      string
		particulars []string
		code        reason.Code
	}{
		"it has the address of the GlobalIngressIP": {
			live: []client.Object{carrying("242.0.255.253")}, want: "242.0.255.253", source: "GlobalIngressIP",
		},
		"it has the address of the ServiceImport": {
			live: []client.Object{carrying("242.0.255.1")}, want: "242.0.255.1", source: "SubmarinerServiceImport",
		},
		"it has a third address": {
			live: []client.Object{carrying("242.0.255.7")}, code: reason.SourcesDisagree,
			particulars: []string{"Globalnet's internal Service has 242.0.255.7"},
		},
		"it has both addresses": {
			live: []client.Object{carrying("242.0.255.253", "242.0.255.1")}, code: reason.SourcesDisagree,
			particulars: []string{"Service has 242.0.255.253, 242.0.255.1"},
		},
		"it does not exist": {code: reason.SourcesDisagree, particulars: []string{"Service has no address"}},
		"only other Services have one": {
			live: []client.Object{
				internalService("rook-ceph", "submariner-abc", "web", "242.0.255.253"),
				internalService("other", "submariner-abc", "rook-ceph-mon-a", "242.0.255.253"),
			}, code: reason.SourcesDisagree,
		},
		"it cannot be read": {
			fault: map[string]error{"*v1.ServiceList": errFlaky}, code: reason.SourceUnreadable,
			particulars: []string{"etcd has no leader"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := fakeCluster{objects: objects(t, clusterA, ingressIP, stale), live: c.live, fault: c.fault}
			got, err := resolve(t.Context(), w.resolver(t))
			if c.code != "" {
				requireRefusal(t, err, c.code, c.particulars...)
				return
			}
			require.NoError(t, err)
			require.Equal(t, resolver.Answer{IP: netip.MustParseAddr(c.want), Source: c.source}, got)
		})
	}
}

func TestMonWaitsWhileGlobalnetsInternalServiceDiffers(t *testing.T) {
	for name, c := range map[string]struct {
		live []client.Object
		// reads is the number of reads from the API server.
		reads int
		code  reason.Code
		want  string
	}{
		"it has the same address": {live: []client.Object{carrying("242.0.255.253")}, reads: 1},
		"it has another address": {
			live: []client.Object{carrying("242.0.255.7")}, reads: 1, code: reason.GlobalIPNotAllocated,
			want: "Globalnet's internal Service has 242.0.255.7",
		},
		"it has two addresses": {
			live: []client.Object{carrying("242.0.255.253", "242.0.255.7")}, reads: 1,
			code: reason.GlobalIPNotAllocated,
		},
		// If no Service in the namespace has an external IP, Globalnet routes without them.
		"it does not exist":      {reads: 2},
		"it has no external IPs": {live: []client.Object{carrying()}, reads: 2},
		"only another Service has one": {
			live:  []client.Object{internalService("rook-ceph", "submariner-b", "rook-ceph-mon-b", "242.0.255.7")},
			reads: 2,
			code:  reason.GlobalIPNotAllocated, want: "Globalnet's internal Service has no address",
		},
	} {
		t.Run(name, func(t *testing.T) {
			asked := 0
			r := fakeCluster{
				objects: objects(t, clusterA, ingressIP, clusterImport), live: c.live, asked: &asked,
			}.resolver(t)
			request := monA()
			request.Permanent = true
			_, err := resolver.Resolve(t.Context(), r, request)
			if c.code != "" {
				requireRefusal(t, err, c.code, c.want)
			} else {
				require.NoError(t, err)
			}
			require.Equal(t, c.reads, asked)

			request.Known = netip.MustParseAddr("242.0.255.253")
			_, err = resolver.Resolve(t.Context(), r, request)
			require.NoError(t, err, "a known address is not checked")
			require.Equal(t, c.reads, asked)

			request = monA()
			_, err = resolver.Resolve(t.Context(), r, request)
			require.NoError(t, err, "an address that can change later is used at once")
			require.Equal(t, c.reads, asked)
		})
	}
}

func TestNewMonNeedsAnInternalServiceForTheAddressOfAServiceImport(t *testing.T) {
	r := fakeCluster{objects: objects(t, clusterA, clusterImport)}.resolver(t)
	request := monA()
	request.Permanent = true
	_, err := resolver.Resolve(t.Context(), r, request)
	requireRefusal(t, err, reason.GlobalIPNotAllocated,
		"SubmarinerServiceImport says 242.0.255.253, but Globalnet's internal Service has no address")
}

func TestMonDoesNotUseAStaleServiceImport(t *testing.T) {
	other := strings.NewReplacer("242.0.255.253", "242.0.255.1").Replace(clusterImport)
	r := fakeCluster{
		objects: objects(t, clusterA, ingressIP, other), live: []client.Object{carrying("242.0.255.1")},
	}.resolver(t)
	request := monA()
	request.Permanent = true
	_, err := resolver.Resolve(t.Context(), r, request)
	requireRefusal(t, err, reason.SourcesDisagree)

	request.Known = netip.MustParseAddr("242.0.255.1")
	got, err := resolver.Resolve(t.Context(), r, request)
	require.NoError(t, err, "the address of an existing mon is confirmed")
	require.Equal(t, request.Known, got.IP)
}

func TestClusterIPIsRefusedIfSubmarinerRunsWithoutGlobalnet(t *testing.T) {
	submariner := strings.ReplaceAll(clusterA, ", globalCIDR: 242.0.0.0/16", "")
	own := strings.ReplaceAll(clusterImport, "242.0.255.253", "10.96.7.1")
	r := fakeCluster{objects: objects(t, submariner, own), live: clientObjects(t, own)}.resolver(t)
	request := monA()
	request.Permanent = true
	for _, latest := range []bool{false, true} {
		request.Latest = latest
		_, err := resolver.Resolve(t.Context(), r, request)
		requireRefusal(t, err, reason.ServiceAddress, "SubmarinerServiceImport says 10.96.7.1")
	}
}
