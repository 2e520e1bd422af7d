package mcs_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// status replaces what comes after "status:" in the YAML.
func status(text, with string) string {
	head, _, _ := strings.Cut(text, "\nstatus:")
	return head + "\nstatus: " + with + "\n"
}

func TestResolveObjects(t *testing.T) {
	edit := strings.NewReplacer
	beta := edit("v1alpha1\nkind: ServiceImport", "v1beta1\nkind: ServiceImport")
	otherCluster := edit("cluster: cluster-a", "cluster: cluster-b")
	shared := edit("[{cluster: cluster-a}]", "[{cluster: cluster-a}, {cluster: cluster-b}]")
	betaKinds := everything()
	betaKinds[kind("ServiceImport")] = "v1beta1"
	tests := []struct {
		name        string
		objects     []string
		kinds       served
		options     mcs.Options
		want        string
		source      string
		code        reason.Code
		particulars []string
	}{
		// GlobalIngressIP
		{
			name:    "an allocated GlobalIngressIP is used",
			objects: []string{clusterA, ingressIP}, want: "242.0.255.253", source: "GlobalIngressIP",
		},
		{
			name:    "a GlobalIngressIP is used if the cluster ID and the range are unknown",
			objects: []string{ingressIP}, want: "242.0.255.253", source: "GlobalIngressIP",
		},
		{
			name:    "a GlobalIngressIP without conditions is used",
			objects: []string{status(ingressIP, `{allocatedIP: 242.0.0.7}`)}, want: "242.0.0.7",
			source: "GlobalIngressIP",
		},
		{
			name:    "a GlobalIngressIP with malformed conditions is used",
			objects: []string{status(ingressIP, `{allocatedIP: 242.0.0.7, conditions: "?"}`)}, want: "242.0.0.7",
			source: "GlobalIngressIP",
		},
		{
			name: "the latest of several Allocated conditions is used",
			objects: []string{status(ingressIP, `{allocatedIP: 242.0.0.7, conditions: [
				{type: Allocated, status: "True", reason: Success, lastTransitionTime: "2026-01-02T00:00:00Z"},
				{type: Allocated, status: "False", reason: IPPoolAllocationFailed,
				  lastTransitionTime: "2026-01-01T00:00:00Z"}]}`)},
			want: "242.0.0.7", source: "GlobalIngressIP",
		},
		{
			name: "the last of two Allocated conditions with the same time is used",
			objects: []string{status(ingressIP, `{allocatedIP: 242.0.0.7, conditions: [
				{type: Allocated, status: "True", reason: Success, lastTransitionTime: "2026-01-01T00:00:00Z"},
				{type: Allocated, status: "False", reason: ProgramIPTableRulesFailed, message: no chain,
				  lastTransitionTime: "2026-01-01T00:00:00Z"}]}`)},
			code:        reason.GlobalIPNotAllocated,
			particulars: []string{"GlobalIngressIP rook-ceph/rook-ceph-mon-a", "ProgramIPTableRulesFailed: no chain"},
		},
		{
			name:        "a GlobalIngressIP without an address is reported",
			objects:     []string{status(ingressIP, `{}`)},
			code:        reason.GlobalIPNotAllocated,
			particulars: []string{"rook-ceph/rook-ceph-mon-a has no allocatedIP yet"},
		},
		{
			name:    "a ServiceImport is not used if the GlobalIngressIP has no address",
			objects: []string{clusterA, status(ingressIP, `{}`), clusterImport},
			code:    reason.GlobalIPNotAllocated,
		},
		{
			name: "a GlobalIngressIP that is being deleted is not used",
			objects: []string{edit("namespace: rook-ceph}",
				`namespace: rook-ceph, finalizers: [x/y], deletionTimestamp: "2026-01-01T00:00:00Z"}`).Replace(
				ingressIP)},
			code: reason.GlobalIPNotAllocated, particulars: []string{"is being deleted"},
		},
		{
			name:    "a GlobalIngressIP of another Service is ignored",
			objects: []string{clusterA, edit("{name: rook-ceph-mon-a}}", "{name: web}}").Replace(ingressIP)},
			code:    reason.NoAnswer, particulars: []string{"belongs to Service web"},
		},
		{
			name:    "a GlobalIngressIP in another namespace is ignored",
			objects: []string{clusterA, edit("namespace: rook-ceph}", "namespace: other}").Replace(ingressIP)},
			code:    reason.NoAnswer, particulars: []string{"there is no GlobalIngressIP rook-ceph/rook-ceph-mon-a"},
		},
		{
			name:        "a malformed allocatedIP is rejected",
			objects:     []string{status(ingressIP, `{allocatedIP: 242.0.0.256}`)},
			code:        reason.OutsideGlobalCIDR,
			particulars: []string{"GlobalIngressIP rook-ceph/rook-ceph-mon-a", "242.0.0.256"},
		},

		// Submariner's ServiceImport
		{
			name:    "the ServiceImport of Submariner for this cluster is used",
			objects: []string{clusterA, clusterImport}, want: "242.0.255.253", source: "SubmarinerServiceImport",
		},
		{
			name:    "the ServiceImport is found by the namespace and cluster ID of Submariner",
			options: mcs.Options{SubmarinerNamespace: "elsewhere"},
			objects: []string{
				edit("submariner-operator", "elsewhere").Replace(clusterA),
				edit("cluster-a", "east").Replace(propertyA),
				edit("submariner-operator", "elsewhere").Replace(clusterImport),
			},
			want: "242.0.255.253", source: "SubmarinerServiceImport",
		},
		{
			name:    "the ServiceImport is found if --cluster-id differs from the ID of Submariner",
			options: mcs.Options{ClusterID: "east"}, objects: []string{clusterA, clusterImport},
			want: "242.0.255.253", source: "SubmarinerServiceImport",
		},
		{
			name: "the ServiceImport of Submariner is used in v1beta1", kinds: betaKinds,
			objects: []string{clusterA, beta.Replace(clusterImport)}, want: "242.0.255.253",
			source: "SubmarinerServiceImport",
		},
		{
			name:    "the ServiceImport of Submariner is used without labels",
			objects: []string{clusterA, edit("labels:", "annotations:").Replace(clusterImport)},
			want:    "242.0.255.253", source: "SubmarinerServiceImport",
		},
		{
			name: "the IPv4 address of a dual-stack ServiceImport is used",
			objects: []string{
				clusterA, edit("[242.0.255.253]", `["fd00:96::7", 242.0.255.253]`).Replace(clusterImport),
			},
			want: "242.0.255.253", source: "SubmarinerServiceImport",
		},
		{
			name: "a ServiceImport with the same address twice is used",
			objects: []string{
				clusterA, edit("[242.0.255.253]", `[242.0.255.253, "::ffff:242.0.255.253"]`).Replace(clusterImport),
			},
			want: "242.0.255.253", source: "SubmarinerServiceImport",
		},
		{
			name: "two different addresses are rejected",
			objects: []string{
				clusterA, edit("[242.0.255.253]", "[242.0.255.253, 242.0.255.252]").Replace(clusterImport),
			},
			code: reason.SourcesDisagree,
			particulars: []string{
				"submariner-operator/rook-ceph-mon-a-rook-ceph-cluster-a", "242.0.255.253, 242.0.255.252",
			},
		},
		{
			name: "a ServiceImport with the same name and the labels of another Service is ignored",
			objects: []string{clusterA, edit(
				"service-name: rook-ceph-mon-a", "service-name: rook-ceph-mon-a-rook",
				"sourceNamespace: rook-ceph", "sourceNamespace: ceph").Replace(clusterImport)},
			code: reason.NoAnswer,
			particulars: []string{
				"belongs to another Service: multicluster.kubernetes.io/service-name is rook-ceph-mon-a-rook",
			},
		},
		{
			name: "a ServiceImport for another namespace is ignored",
			objects: []string{
				clusterA, edit("sourceNamespace: rook-ceph", "sourceNamespace: other").Replace(clusterImport),
			},
			code: reason.NoAnswer, particulars: []string{"sourceNamespace is other"},
		},
		{
			name: "a ServiceImport of a peer is ignored",
			objects: []string{
				clusterA, edit("source-cluster: cluster-a", "source-cluster: cluster-b").Replace(clusterImport),
			},
			code: reason.NoAnswer, particulars: []string{"source-cluster is cluster-b"},
		},
		{
			name:    "a ServiceImport without an IP is ignored",
			objects: []string{clusterA, edit("[242.0.255.253]", "[]").Replace(clusterImport)},
			code:    reason.NoAnswer, particulars: []string{"rook-ceph-mon-a-rook-ceph-cluster-a has no IP"},
		},
		{
			name:    "a malformed IP of a ServiceImport is rejected",
			objects: []string{clusterA, edit("[242.0.255.253]", "[pending]").Replace(clusterImport)},
			code:    reason.OutsideGlobalCIDR, particulars: []string{`"pending"`},
		},
		{
			name:    "the ServiceImport of Submariner needs a cluster ID",
			objects: []string{clusterImport},
			code:    reason.LookupUnconfigured, particulars: []string{"--cluster-id", "without the cluster ID"},
		},

		// the ServiceImport beside the Service
		{
			name:    "a ServiceImport that only this cluster exports is used",
			objects: []string{propertyA, serviceImport}, want: "242.0.255.253", source: "ServiceImport",
		},
		{
			name:    "an IPv6 address is used if there is no other",
			options: mcs.Options{GlobalCIDRs: []netip.Prefix{netip.MustParsePrefix("2001:db8::/64")}},
			objects: []string{propertyA, edit("[242.0.255.253]", `["2001:db8::7"]`).Replace(serviceImport)},
			want:    "2001:db8::7", source: "ServiceImport",
		},
		{
			name:    "the IPv6 address of a dual-stack ServiceImport is used if only IPv6 is global",
			options: mcs.Options{GlobalCIDRs: []netip.Prefix{netip.MustParsePrefix("2001:db8::/64")}},
			objects: []string{propertyA, edit("[242.0.255.253]", `[10.96.7.9, "2001:db8::7"]`).Replace(serviceImport)},
			want:    "2001:db8::7", source: "ServiceImport",
		},
		{
			name: "the IPv4 address of a dual-stack ServiceImport is used if both families are global",
			options: mcs.Options{
				GlobalCIDRs: []netip.Prefix{
					netip.MustParsePrefix("2001:db8::/64"), netip.MustParsePrefix("242.0.0.0/16"),
				},
			},
			objects: []string{
				propertyA, edit("[242.0.255.253]", `["2001:db8::7", 242.0.255.253]`).Replace(serviceImport),
			},
			want: "242.0.255.253", source: "ServiceImport",
		},
		{
			name: "a ServiceImport that lists this cluster twice is used",
			objects: []string{
				propertyA,
				edit("[{cluster: cluster-a}]", "[{cluster: cluster-a}, {cluster: cluster-a}]").Replace(serviceImport),
			},
			want: "242.0.255.253", source: "ServiceImport",
		},
		{
			name:    "a ServiceImport that several clusters export is rejected",
			objects: []string{propertyA, shared.Replace(serviceImport)},
			code:    reason.SeveralExporters, particulars: []string{"cluster-a, cluster-b"},
		},
		{
			name:    "a ServiceImport that several clusters export is ignored without an IP",
			objects: []string{propertyA, edit("[242.0.255.253]", "[]").Replace(shared.Replace(serviceImport))},
			code:    reason.NoAnswer,
		},
		{
			name:        "a ServiceImport that only a peer exports is rejected",
			objects:     []string{propertyA, otherCluster.Replace(serviceImport)},
			code:        reason.OtherExporter,
			particulars: []string{"exported by cluster cluster-b, but this cluster is cluster-a"},
		},
		{
			name:    "a ServiceImport without exporting clusters is ignored",
			objects: []string{propertyA, status(serviceImport, "{}")},
			code:    reason.NoAnswer, particulars: []string{"doesn't list an exporting cluster"},
		},
		{
			name:        "a ServiceImport needs a cluster ID",
			objects:     []string{serviceImport},
			code:        reason.OtherExporter,
			particulars: []string{"exported by cluster cluster-a, but this cluster's ID is unknown"},
		},
		{
			name:    "the clusterset IP of Submariner is ignored",
			objects: []string{clusterA, edit("242.0.255.253", "243.0.0.1").Replace(serviceImport)},
			code:    reason.NoAnswer, particulars: []string{"shares between clusters"},
		},

		// several sources
		{
			name:    "if sources agree, the most reliable one is reported",
			objects: []string{clusterA, ingressIP, clusterImport}, want: "242.0.255.253", source: "GlobalIngressIP",
		},
		{
			name: "sources agree if one has the IPv4-mapped address",
			objects: []string{
				clusterA, ingressIP, edit("[242.0.255.253]", `["::ffff:242.0.255.253"]`).Replace(clusterImport),
			},
			want: "242.0.255.253", source: "GlobalIngressIP",
		},
		{
			name:    "a stale ServiceImport is a conflict",
			objects: []string{clusterA, ingressIP, edit("242.0.255.253", "242.0.255.1").Replace(clusterImport)},
			code:    reason.SourcesDisagree,
			particulars: []string{
				"GlobalIngressIP says 242.0.255.253", "SubmarinerServiceImport says 242.0.255.1",
			},
		},
		{
			name:    "GlobalIngressIP and ServiceImport are compared",
			objects: []string{propertyA, ingressIP, edit("242.0.255.253", "242.0.255.1").Replace(serviceImport)},
			code:    reason.SourcesDisagree, particulars: []string{"GlobalIngressIP says", ", ServiceImport says"},
		},
		{
			name: "two addresses in one source are a conflict, although another source has one of them",
			objects: []string{
				clusterA, ingressIP,
				edit("[242.0.255.253]", "[242.0.255.253, 242.0.255.252]").Replace(clusterImport),
			},
			code: reason.SourcesDisagree,
		},
		{
			name:    "a ServiceImport that several clusters export is no conflict",
			objects: []string{propertyA, ingressIP, shared.Replace(serviceImport)}, want: "242.0.255.253",
			source: "GlobalIngressIP",
		},
		{
			name:    "the clusterset IP of Submariner is no conflict",
			objects: []string{clusterA, ingressIP, edit("242.0.255.253", "243.0.0.1").Replace(serviceImport)},
			want:    "242.0.255.253", source: "GlobalIngressIP",
		},
		{
			name:    "an address in the range of a peer is rejected, and the message names the source",
			objects: []string{clusterA, clusterB, status(ingressIP, `{allocatedIP: 242.1.0.7}`)},
			code:    reason.OutsideGlobalCIDR, particulars: []string{"GlobalIngressIP says 242.1.0.7", "cluster-b"},
		},
		{
			name:    "the ClusterIP of the Service is rejected",
			objects: []string{status(ingressIP, `{allocatedIP: 10.96.7.1}`)}, code: reason.ServiceAddress,
		},
		{
			name:    "--global-cidr is preferred to the range of Submariner",
			options: mcs.Options{GlobalCIDRs: []netip.Prefix{netip.MustParsePrefix("198.18.0.0/15")}},
			objects: []string{clusterA, ingressIP},
			code:    reason.OutsideGlobalCIDR, particulars: []string{"198.18.0.0/15"},
		},
		{
			name:  "without any installed kinds, there is no address",
			kinds: served{}, options: mcs.Options{ClusterID: "cluster-a"}, code: reason.NoAnswer,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			w := fakeCluster{kinds: tt.kinds, options: tt.options}
			if w.options.GlobalCIDRs == nil && tt.source == "ServiceImport" {
				w.options.GlobalCIDRs = ranges("242.0.0.0/16")
			}
			w.objects = objects(t, tt.objects...)
			got, err := resolve(t.Context(), w.resolver(t))
			if tt.code != "" {
				requireRefusal(t, err, tt.code, tt.particulars...)
				require.False(t, got.IP.IsValid())
				return
			}
			require.NoError(t, err)
			require.Equal(t, resolver.Answer{IP: netip.MustParseAddr(tt.want), Source: tt.source}, got)
		})
	}
}

func TestRefusalNamesItsSource(t *testing.T) {
	stale := strings.NewReplacer("242.0.255.253", "242.0.255.1").Replace(clusterImport)
	for name, test := range map[string]struct {
		objects []string
		options mcs.Options
		source  string
	}{
		"an address outside of the range": {
			[]string{clusterA, ingressIP}, mcs.Options{GlobalCIDRs: ranges("198.18.0.0/15")}, "GlobalIngressIP",
		},
		"a malformed address": {
			[]string{clusterA, status(ingressIP, `{allocatedIP: nonsense}`)}, mcs.Options{}, "GlobalIngressIP",
		},
		"a failed DNS query":              {[]string{clusterA}, mcs.Options{DNSServer: "127.0.0.1:1"}, "DNS"},
		"a conflict has no single source": {[]string{clusterA, ingressIP, stale}, mcs.Options{}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := resolve(t.Context(),
				fakeCluster{options: test.options, objects: objects(t, test.objects...)}.resolver(t))
			require.Error(t, err)
			require.Equal(t, resolver.Answer{Source: test.source}, got)
		})
	}
}

func TestKindThatIsInstalledLaterIsUsed(t *testing.T) {
	kinds := served{}
	r := fakeCluster{kinds: kinds, objects: objects(t, clusterA, ingressIP)}.resolver(t)

	_, err := resolve(t.Context(), r)
	requireRefusal(t, err, reason.LookupUnconfigured)

	kinds[kind("GlobalIngressIP")] = "v1"
	got, err := resolve(t.Context(), r)
	require.NoError(t, err)
	require.Equal(t, netip.MustParseAddr("242.0.255.253"), got.IP)
	m, err := r.Membership(t.Context())
	require.NoError(t, err)
	require.Empty(t, m.ClusterID)

	kinds[kind("Cluster")] = "v1"
	m, err = r.Membership(t.Context())
	require.NoError(t, err)
	require.Equal(t, "cluster-a", m.ClusterID)
}

func TestRemovedKindIsIgnored(t *testing.T) {
	// controller-runtime returns a pointer, although the value is an error too.
	var notCached error = &cache.ErrResourceNotCached{}
	gone := map[string]error{
		"the informer was stopped":                       notCached,
		"the informer was stopped, with a wrapped error": fmt.Errorf("get: %w", notCached),
		"the CustomResourceDefinition was deleted":       &meta.NoKindMatchError{GroupKind: kind("GlobalIngressIP")},
		"the resource is not served":                     &meta.NoResourceMatchError{},
		"the API server returns NotFound": apierrors.NewNotFound(schema.GroupResource{},
			"rook-ceph-mon-a"),
	}
	for name, fault := range gone {
		t.Run(name, func(t *testing.T) {
			w := fakeCluster{
				objects: objects(t, clusterA, clusterB, propertyA, ingressIP, clusterImport),
				fault:   map[string]error{"GlobalIngressIP": fault, "ClusterList": fault},
			}
			got, err := resolve(t.Context(), w.resolver(t))
			require.NoError(t, err)
			require.Equal(t, "SubmarinerServiceImport", got.Source)

			w.fault = map[string]error{"ClusterProperty": fault}
			m, err := w.resolver(t).Membership(t.Context())
			require.NoError(t, err)
			require.Equal(t, "cluster-a", m.ClusterID)
		})
	}
}

func TestUnreadableSourceIsReported(t *testing.T) {
	for _, kind := range []string{
		"GlobalIngressIP", "ServiceImport", "ClusterList", "ClusterProperty",
	} {
		t.Run(kind, func(t *testing.T) {
			w := fakeCluster{
				objects: objects(t, clusterA, clusterB, propertyA, ingressIP, clusterImport),
				fault:   map[string]error{kind: errFlaky},
			}
			if kind == "ClusterProperty" {
				// It is not read if Submariner has the ID.
				w.objects = objects(t, propertyA, ingressIP)
			}
			_, err := resolve(t.Context(), w.resolver(t))
			requireRefusal(t, err, reason.SourceUnreadable, strings.TrimSuffix(kind, "List"), "etcd has no leader")
		})
	}
}
