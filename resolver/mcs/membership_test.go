package mcs_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

func TestMembership(t *testing.T) {
	edit := strings.NewReplacer
	prefixes := func(texts ...string) []netip.Prefix {
		var all []netip.Prefix
		for _, text := range texts {
			all = append(all, netip.MustParsePrefix(text))
		}
		return all
	}
	noGlobalnet := edit("globalCIDR: 242.0.0.0/16", `globalCIDR: ""`).Replace(submarinerA)
	own := mcs.Submariner{Namespace: "submariner-operator", ID: "cluster-a"}
	peerB := map[string][]netip.Prefix{"cluster-b": prefixes("242.1.0.0/16")}
	tests := []struct {
		name    string
		kinds   served
		options mcs.Options
		objects []string
		want    mcs.Membership
		code    reason.Code
		detail  string
	}{
		{name: "without any kinds, nothing is known", kinds: served{}},
		{name: "without any objects, nothing is known"},
		{
			name:    "Submariner has the ID, the range and the peers",
			objects: []string{submarinerA, clusterA, clusterB},
			want: mcs.Membership{
				Submariner: own, ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16"), PeerCIDRs: peerB,
			},
		},
		{
			name:    "the spec of Submariner is used if the status is empty",
			objects: []string{status(submarinerA, "{}")},
			want:    mcs.Membership{Submariner: own, ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16")},
		},
		{
			name:    "the status of Submariner is preferred to the spec",
			objects: []string{status(submarinerA, "{clusterID: cluster-x, globalCIDR: 242.9.0.0/16}")},
			want: mcs.Membership{
				Submariner: mcs.Submariner{Namespace: "submariner-operator", ID: "cluster-x"}, ClusterID: "cluster-x",
				GlobalCIDRs: prefixes("242.9.0.0/16"),
			},
		},
		{
			name: "the first of two Submariners by name is used",
			objects: []string{
				edit("name: submariner,", "name: z,", "cluster-a", "cluster-z").Replace(submarinerA), submarinerA,
			},
			want: mcs.Membership{Submariner: own, ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16")},
		},
		{
			name:    "several ranges are read, and host bits are ignored",
			objects: []string{status(submarinerA, `{clusterID: cluster-a, globalCIDR: "242.0.7.7/16, 242.5.0.0/24"}`)},
			want: mcs.Membership{
				Submariner: own, ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16", "242.5.0.0/24"),
			},
		},
		{
			name: "objects of Submariner in another namespace are ignored",
			objects: []string{
				submarinerA, edit("submariner-operator", "a-tenant", "242.0.", "242.9.").Replace(submarinerA),
				edit("submariner-operator", "a-tenant", "242.1.", "242.0.").Replace(clusterB),
			},
			want: mcs.Membership{ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16"), Submariner: own},
		},
		{
			name:    "Submariner can be in another namespace",
			options: mcs.Options{SubmarinerNamespace: "elsewhere"},
			objects: []string{
				edit("submariner-operator", "elsewhere").Replace(submarinerA),
				edit("submariner-operator", "elsewhere").Replace(clusterA),
				edit("submariner-operator", "elsewhere").Replace(clusterB),
			},
			want: mcs.Membership{
				ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16"), PeerCIDRs: peerB,
				Submariner: mcs.Submariner{Namespace: "elsewhere", ID: "cluster-a"},
			},
		},
		{
			name: "the Clusters in the namespace of the broker are ignored",
			objects: []string{
				submarinerA, clusterA, clusterB,
				edit("submariner-operator", "submariner-k8s-broker").Replace(clusterA),
				edit("submariner-operator", "submariner-k8s-broker").Replace(clusterB),
			},
			want: mcs.Membership{
				ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16"), PeerCIDRs: peerB, Submariner: own,
			},
		},
		{
			name:    "Submariner without Globalnet has no range",
			objects: []string{noGlobalnet, edit("[242.0.0.0/16]", "[]").Replace(clusterA)},
			want:    mcs.Membership{Submariner: own, ClusterID: "cluster-a"},
		},
		{
			name:    "the range is read from the Cluster if Submariner has none",
			objects: []string{noGlobalnet, clusterA, clusterB},
			want: mcs.Membership{
				Submariner: own, ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16"), PeerCIDRs: peerB,
			},
		},
		{
			name: "the ID is read from the ClusterProperty", objects: []string{propertyA},
			want: mcs.Membership{ClusterID: "cluster-a"},
		},
		{
			name:    "a ClusterProperty with another name is ignored",
			objects: []string{edit("name: cluster.clusterset.k8s.io", "name: clusterset.k8s.io").Replace(propertyA)},
		},
		{
			name:    "the ID of Submariner is preferred to the ClusterProperty",
			objects: []string{edit("cluster-a", "east").Replace(propertyA), submarinerA, clusterA, clusterB},
			want: mcs.Membership{
				Submariner: own, ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16"), PeerCIDRs: peerB,
			},
		},
		{
			name:    "settings are preferred, and a peer stays a peer if --cluster-id has its ID",
			options: mcs.Options{ClusterID: "cluster-b", GlobalCIDRs: prefixes("198.18.3.0/15")},
			objects: []string{propertyA, submarinerA, clusterA, clusterB},
			want: mcs.Membership{
				Submariner: own, ClusterID: "cluster-b", GlobalCIDRs: prefixes("198.18.0.0/15"), PeerCIDRs: peerB,
			},
		},
		{
			name:    "without a Submariner, the Cluster is found by its ID",
			options: mcs.Options{ClusterID: "cluster-a"}, objects: []string{clusterA, clusterB},
			want: mcs.Membership{ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16"), PeerCIDRs: peerB},
		},
		{
			name:    "without an ID, the Cluster is found by its range",
			options: mcs.Options{GlobalCIDRs: prefixes("242.0.0.0/16")}, objects: []string{clusterA, clusterB},
			want: mcs.Membership{GlobalCIDRs: prefixes("242.0.0.0/16"), PeerCIDRs: peerB},
		},
		{
			name:    "if no Cluster has the ID, it is found by its range",
			options: mcs.Options{ClusterID: "east", GlobalCIDRs: prefixes("242.0.0.0/16")},
			objects: []string{clusterA, clusterB},
			want:    mcs.Membership{ClusterID: "east", GlobalCIDRs: prefixes("242.0.0.0/16"), PeerCIDRs: peerB},
		},
		{
			name:    "if no Cluster has the ID, all others are peers",
			options: mcs.Options{ClusterID: "cluster-a"}, objects: []string{clusterB},
			want: mcs.Membership{ClusterID: "cluster-a", PeerCIDRs: peerB},
		},
		{name: "without an ID and a range, there are no peers", objects: []string{clusterA, clusterB}},
		{
			name: "Clusters with a malformed range or without an ID are ignored",
			objects: []string{
				submarinerA, edit("[242.1.0.0/16]", `["", nonsense]`).Replace(clusterB),
				edit("name: cluster-b", "name: nameless", "cluster_id: cluster-b", `cluster_id: ""`).Replace(clusterB),
			},
			want: mcs.Membership{Submariner: own, ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16")},
		},
		{
			name:    "a malformed range of this cluster is an error",
			objects: []string{status(submarinerA, "{clusterID: cluster-a, globalCIDR: 242.0.0.0}")},
			code:    reason.SourceUnreadable,
			detail:  "submariner-operator/submariner has the global CIDR \"242.0.0.0\": set --global-cidr",
		},
		{
			name:    "a malformed range of this cluster is ignored with --global-cidr",
			options: mcs.Options{GlobalCIDRs: prefixes("242.0.0.0/16")},
			objects: []string{status(submarinerA, "{clusterID: cluster-a, globalCIDR: 242.0.0.0}")},
			want:    mcs.Membership{Submariner: own, ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16")},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			w := fakeCluster{kinds: tt.kinds, options: tt.options, objects: objects(t, tt.objects...)}
			got, err := w.resolver(t).ReadMembership(t.Context())
			if tt.code != "" {
				requireRefusal(t, err, tt.code, tt.detail)
				return
			}
			require.NoError(t, err)
			got.Origin = resolver.Origin{}
			require.Equal(t, tt.want, got)
		})
	}
}

func TestMembershipNamesItsOrigin(t *testing.T) {
	const object = "Submariner submariner-operator/submariner"
	set := mcs.Options{ClusterID: "east", GlobalCIDRs: []netip.Prefix{netip.MustParsePrefix("242.0.0.0/16")}}
	for name, c := range map[string]struct {
		w    fakeCluster
		want resolver.Origin
	}{
		"settings": {
			fakeCluster{options: set, objects: objects(t, submarinerA)},
			resolver.Origin{ClusterID: "--cluster-id", GlobalCIDRs: "--global-cidr"},
		},
		"Submariner": {
			fakeCluster{objects: objects(t, submarinerA, clusterA)},
			resolver.Origin{ClusterID: object, GlobalCIDRs: object},
		},
		"Cluster of Submariner": {
			fakeCluster{options: mcs.Options{ClusterID: "cluster-a"}, objects: objects(t, clusterA)},
			resolver.Origin{ClusterID: "--cluster-id", GlobalCIDRs: "Submariner's Cluster cluster-a"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			m, err := c.w.resolver(t).Membership(t.Context())
			require.NoError(t, err)
			require.Equal(t, c.want, m.Origin)
		})
	}
}

func TestPeerWithAnOverlappingRangeIsReported(t *testing.T) {
	everything := strings.NewReplacer("[242.1.0.0/16]", "[0.0.0.0/0]").Replace(clusterB)
	m, err := fakeCluster{objects: objects(t, submarinerA, clusterA, everything)}.resolver(t).Membership(t.Context())
	require.NoError(t, err)
	require.Equal(t, []string{"cluster-b announces 0.0.0.0/0, this cluster has 242.0.0.0/16"}, m.Overlaps())

	m, err = fakeCluster{objects: objects(t, submarinerA, clusterA, clusterB)}.resolver(t).Membership(t.Context())
	require.NoError(t, err)
	require.Empty(t, m.Overlaps())
}

func TestPeerWithAllAddressesAsRangeStaysAPeer(t *testing.T) {
	everything := strings.NewReplacer("[242.1.0.0/16]", "[0.0.0.0/0]").Replace(clusterB)
	own := mcs.Options{GlobalCIDRs: []netip.Prefix{netip.MustParsePrefix("242.0.0.0/16")}}
	m, err := fakeCluster{options: own, objects: objects(t, clusterA, everything)}.resolver(t).Membership(t.Context())
	require.NoError(t, err)
	require.NotContains(t, m.PeerCIDRs, "cluster-a")
	require.Contains(t, m.PeerCIDRs, "cluster-b")
}
