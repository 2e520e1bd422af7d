package mcs_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// derivedImport is from an MCS implementation without global IPs: its address is the ClusterIP of a Service of this
// cluster.
const derivedImport = `
apiVersion: multicluster.x-k8s.io/v1alpha1
kind: ServiceImport
metadata:
  name: rook-ceph-mon-a
  namespace: rook-ceph
  annotations: {multicluster.kubernetes.io/derived-service: derived-abc}
spec: {type: ClusterSetIP, ips: [100.75.140.235]}
status: {clusters: [{cluster: cluster-a}]}
`

func ranges(texts ...string) []netip.Prefix {
	var all []netip.Prefix
	for _, text := range texts {
		all = append(all, netip.MustParsePrefix(text))
	}
	return all
}

func serviceAt(clusterIP string) *corev1.Service {
	return &corev1.Service{
		Namespace: "elsewhere", Name: "web",
		Spec: corev1.ServiceSpec{ClusterIP: clusterIP},
	}
}

func serviceCIDR(cidrs ...string) *networkingv1.ServiceCIDR {
	return &networkingv1.ServiceCIDR{
		Name: "kubernetes", Spec: networkingv1.ServiceCIDRSpec{CIDRs: cidrs},
	}
}

func TestLocalAddresses(t *testing.T) {
	underived := strings.NewReplacer("multicluster.kubernetes.io/derived-service", "some.example/note").Replace(
		derivedImport)
	public := strings.NewReplacer("100.75.140.235", "8.8.4.4").Replace(underived)
	wide := ranges("100.64.0.0/10")
	for name, c := range map[string]struct {
		objects     []string
		live        []client.Object
		options     mcs.Options
		want        string
		code        reason.Code
		particulars []string
	}{
		"ClusterIP of a derived Service": {
			objects: []string{derivedImport}, options: mcs.Options{GlobalCIDRs: wide},
			code:        reason.ServiceAddress,
			particulars: []string{"ServiceImport rook-ceph/rook-ceph-mon-a", "derived-abc"},
		},
		"ClusterIP of a derived Service, with an unknown global CIDR": {
			objects: []string{derivedImport}, code: reason.ServiceAddress, particulars: []string{"derived-abc"},
		},
		"public address, with an unknown global CIDR": {
			objects: []string{public}, code: reason.OutsideGlobalCIDR,
			particulars: []string{"ServiceImport says 8.8.4.4", "--global-cidr"},
		},
		"ClusterIP of another Service": {
			objects: []string{underived}, options: mcs.Options{GlobalCIDRs: wide},
			live:        []client.Object{serviceAt("100.75.140.235")},
			code:        reason.ServiceAddress,
			particulars: []string{"100.75.140.235", "Service elsewhere/web"},
		},
		"address in a ServiceCIDR": {
			objects: []string{underived}, options: mcs.Options{GlobalCIDRs: wide},
			live:        []client.Object{serviceCIDR("fd00:96::/112", "100.75.0.0/16")},
			code:        reason.ServiceAddress,
			particulars: []string{"100.75.140.235", "100.75.0.0/16", "ServiceCIDR kubernetes"},
		},
		"address that no Service and no ServiceCIDR contains is allowed": {
			objects: []string{underived}, options: mcs.Options{GlobalCIDRs: wide},
			live: []client.Object{serviceAt("10.96.0.7"), serviceCIDR("10.96.0.0/16")}, want: "100.75.140.235",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c.options.ClusterID = "cluster-a"
			w := fakeCluster{objects: objects(t, c.objects...), live: c.live, options: c.options}
			got, err := resolve(t.Context(), w.resolver(t))
			if c.code != "" {
				requireRefusal(t, err, c.code, c.particulars...)
				return
			}
			require.NoError(t, err)
			require.Equal(t, netip.MustParseAddr(c.want), got.IP)
		})
	}
}

func TestAddressFromDNSNeedsAKnownRange(t *testing.T) {
	server := startNameserver(records(map[string][]string{prefixed: {prefixed + " 5 IN A 8.8.4.4"}}))
	r := fakeCluster{kinds: served{}, options: mcs.Options{ClusterID: "cluster-a", LookupDNS: server.lookup}}.resolver(
		t)
	_, err := resolveVirtually(t, r)
	requireRefusal(t, err, reason.OutsideGlobalCIDR, "DNS says 8.8.4.4", "--global-cidr")
}

func TestServicesAreOnlyListedForNewAddressesFromOtherSources(t *testing.T) {
	asked := 0
	options := mcs.Options{GlobalCIDRs: ranges("242.0.0.0/16")}
	of := func(texts ...string) *mcs.Provider {
		return fakeCluster{objects: objects(t, texts...), options: options, asked: &asked}.resolver(t)
	}
	_, err := resolve(t.Context(), of(propertyA, serviceImport))
	require.NoError(t, err)
	require.Equal(t, 2, asked, "lists Services and ServiceCIDRs")

	asked = 0
	r := of(propertyA, serviceImport)
	known := monA()
	known.Known = netip.MustParseAddr("242.0.255.253")
	_, err = resolver.Resolve(t.Context(), r, known)
	require.NoError(t, err)
	require.Zero(t, asked, "a known address is not checked again")

	_, err = resolve(t.Context(), of(clusterA, clusterImport))
	require.NoError(t, err)
	require.Zero(t, asked)
}

func TestAPIServerWithoutServiceCIDRs(t *testing.T) {
	w := fakeCluster{
		objects: objects(t, propertyA, serviceImport), options: mcs.Options{GlobalCIDRs: ranges("242.0.0.0/16")},
		fault: map[string]error{"*v1.ServiceCIDRList": &meta.NoKindMatchError{}},
	}
	_, err := resolve(t.Context(), w.resolver(t))
	require.NoError(t, err)
	w.fault = map[string]error{"*v1.ServiceCIDRList": errFlaky}
	_, err = resolve(t.Context(), w.resolver(t))
	requireRefusal(t, err, reason.SourceUnreadable, "etcd has no leader")
	w.fault = map[string]error{"*v1.ServiceList": errFlaky}
	_, err = resolve(t.Context(), w.resolver(t))
	requireRefusal(t, err, reason.SourceUnreadable, "etcd has no leader")
}

func TestAddressOfAllClustersIsIgnored(t *testing.T) {
	shared := strings.NewReplacer("name: rook-ceph-mon-a, namespace: rook-ceph}",
		`name: rook-ceph-mon-a, namespace: rook-ceph, annotations: {lighthouse.submariner.io/use-clusterset-ip: `+
			`"true"}}`,
		"242.0.255.253", "243.0.0.1").Replace(serviceImport)
	got, err := resolve(t.Context(), fakeCluster{objects: objects(t, propertyA, ingressIP, shared)}.resolver(t))
	require.NoError(t, err, "the GlobalIngressIP is used")
	require.Equal(t, "GlobalIngressIP", got.Source)
	w := fakeCluster{objects: objects(t, propertyA, shared), options: mcs.Options{GlobalCIDRs: ranges("243.0.0.0/16")}}
	_, err = resolve(t.Context(), w.resolver(t))
	requireRefusal(t, err, reason.NoAnswer, "shares between clusters")
}
