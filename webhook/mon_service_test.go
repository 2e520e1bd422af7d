package webhook

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func monService(id, clusterIP string) *corev1.Service {
	return &corev1.Service{
		APIVersion: "v1", Kind: "Service",
		Name: "rook-ceph-mon-" + id, Namespace: rookNamespace,
		Spec: corev1.ServiceSpec{
			ClusterIP: clusterIP, ClusterIPs: []string{clusterIP}, Selector: map[string]string{"mon": id},
		},
	}
}

func TestClusterIPThatRookRequestsForANewMonService(t *testing.T) {
	for name, tc := range map[string]struct {
		mon, clusterIP string
		reason         reason.Code
	}{
		"none":                                 {"c", "", reason.AlreadyRight},
		"ClusterIP of a mon without global IP": {"b", "10.96.0.2", reason.AlreadyRight},
		"ClusterIP of a mon without ServiceExport":          {"c", "10.96.0.3", reason.AlreadyRight},
		"stored address of another mon":                     {"c", "198.18.0.5", reason.AlreadyRight},
		"global IP of the mon":                              {"a", "242.1.255.1", reason.ClusterIPDropped},
		"former global IP of a new mon":                     {"d", "242.1.255.4", reason.ClusterIPDropped},
		"stored address of a new mon without ServiceExport": {"e", "198.18.0.5", reason.ClusterIPDropped},
		"address in the global CIDR for an unknown mon":     {"z", "242.1.7.7", reason.ClusterIPDropped},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeCluster()
			w.mons["a"] = createdMon("242.1.255.1", "10.96.0.1")
			w.mons["b"] = inventory.Observed{
				Deployed: true, Address: netip.MustParseAddr("10.96.0.2"),
				ClusterIPs: []netip.Addr{netip.MustParseAddr("10.96.0.2")},
				Export:     inventory.Export{Kind: "ServiceExport", Exists: true, Managed: true},
			}
			w.mons["d"] = inventory.Observed{Export: waiting()}
			w.endpoints = monEndpointsOf(
				"a=242.1.255.1:6789,b=10.96.0.2:6789,d=242.1.255.4:6789,e=198.18.0.5:6789,c=10.96.0.3:6789")
			w.endpoints.Data[rook.EndpointsMaxMonIDKey] = "3"
			w.globalCIDR = netip.MustParsePrefix("242.1.0.0/16")
			response := newStage(t, w, Options{}).handle(t.Context(), MonServicePath,
				creation(t, monService(tc.mon, tc.clusterIP)))
			require.True(t, response.Allowed)
			require.Equal(t, tc.reason, reasonOf(response))
			if tc.reason == reason.AlreadyRight {
				require.Empty(t, response.Patch)
				return
			}
			requireSamePatch(t, `[{"op":"remove","path":"/spec/clusterIP"},{"op":"remove","path":"/spec/clusterIPs"}]`,
				response.Patch)
		})
	}
}

func TestUpdateOfAMonServiceIsNotChanged(t *testing.T) {
	w := newFakeCluster()
	w.mons["a"] = createdMon("242.1.255.1", "10.96.0.1")
	s := newStage(t, w, Options{})
	response := s.handle(t.Context(), MonServicePath,
		requestOf(t, admissionv1.Update, monService("a", "242.1.255.1"), monService("a", "10.96.0.1")))
	require.Empty(t, response.Patch)
	require.NotEmpty(t, s.handle(t.Context(), MonServicePath, creation(t, monService("a", "242.1.255.1"))).Patch)
}

// If the Service is recreated with another ClusterIP, clients can never reach the mon again.
func TestRestoredServiceOfAMonKeepsItsClusterIP(t *testing.T) {
	const clusterIP = "10.96.0.1"
	at := netip.MustParseAddr(clusterIP)
	known := netip.MustParsePrefix("242.1.0.0/16")
	for name, prepare := range map[string]func(*fakeCluster){
		"without a ServiceExport":     func(w *fakeCluster) { w.globalCIDR = known },
		"with an unknown global CIDR": func(*fakeCluster) {},
		"of a skipped CephCluster": func(w *fakeCluster) {
			w.globalCIDR, w.cluster.Multus = known, "spec.network.provider"
		},
		"of a floating mon": func(w *fakeCluster) {
			w.globalCIDR = known
			w.mons["a"] = inventory.Observed{Floating: true}
			w.endpoints.Data[rook.EndpointsMaxMonIDKey] = "-1"
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeCluster()
			w.mons["a"] = inventory.Observed{Deployed: true, Address: at}
			w.endpoints = monEndpointsOf("a=" + clusterIP + ":6789")
			w.endpoints.Data[rook.EndpointsMaxMonIDKey] = "0"
			prepare(w)
			response := newStage(t, w, Options{}).handle(t.Context(), MonServicePath,
				creation(t, monService("a", clusterIP)))
			require.Equal(t, reason.AlreadyRight, reasonOf(response))
			require.Empty(t, response.Patch)
		})
	}
}
