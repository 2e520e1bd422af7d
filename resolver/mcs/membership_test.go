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
	own := mcs.Submariner{Namespace: "submariner-operator", ID: "cluster-a"}
	installed := mcs.Submariner{Namespace: "submariner-operator"}
	// After a cluster has joined again under another ID, two Clusters lack the label.
	former := edit("cluster-a", "former", "242.0.", "242.9.").Replace(clusterA)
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
			objects: []string{clusterA, clusterB},
			want: mcs.Membership{
				Submariner: own, ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16"), PeerCIDRs: peerB,
			},
		},
		{
			name:    "several ranges are read, and host bits are ignored",
			objects: []string{edit("[242.0.0.0/16]", "[242.0.7.7/16, 242.5.0.0/24]").Replace(clusterA)},
			want: mcs.Membership{
				Submariner: own, ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16", "242.5.0.0/24"),
			},
		},
		{
			name: "objects of Submariner in another namespace are ignored",
			objects: []string{
				clusterA, edit("submariner-operator", "a-tenant", "242.0.", "242.9.").Replace(clusterA),
				edit("submariner-operator", "a-tenant", "242.1.", "242.0.").Replace(clusterB),
			},
			want: mcs.Membership{ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16"), Submariner: own},
		},
		{
			name:    "Submariner can be in another namespace",
			options: mcs.Options{SubmarinerNamespace: "elsewhere"},
			objects: []string{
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
				clusterA, clusterB,
				edit("submariner-operator", "submariner-k8s-broker").Replace(clusterA),
				edit("submariner-operator", "submariner-k8s-broker").Replace(clusterB),
			},
			want: mcs.Membership{
				ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16"), PeerCIDRs: peerB, Submariner: own,
			},
		},
		{
			name:    "Submariner without Globalnet has no range",
			objects: []string{edit("[242.0.0.0/16]", "[]").Replace(clusterA)},
			want:    mcs.Membership{Submariner: own, ClusterID: "cluster-a"},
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
			objects: []string{edit("cluster-a", "east").Replace(propertyA), clusterA, clusterB},
			want: mcs.Membership{
				Submariner: own, ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16"), PeerCIDRs: peerB,
			},
		},
		{
			name:    "settings are preferred, and a peer stays a peer if --cluster-id has its ID",
			options: mcs.Options{ClusterID: "cluster-b", GlobalCIDRs: prefixes("198.18.3.0/15")},
			objects: []string{propertyA, clusterA, clusterB},
			want: mcs.Membership{
				Submariner: own, ClusterID: "cluster-b", GlobalCIDRs: prefixes("198.18.0.0/15"), PeerCIDRs: peerB,
			},
		},
		{
			name:    "a peer is never taken for this cluster",
			objects: []string{clusterB}, want: mcs.Membership{Submariner: installed, PeerCIDRs: peerB},
		},
		{
			name:    "of two local Clusters, neither is guessed",
			objects: []string{clusterA, former, clusterB},
			want:    mcs.Membership{Submariner: installed, PeerCIDRs: peerB},
		},
		{
			name:    "of two local Clusters, --cluster-id selects one, and the other is no peer",
			options: mcs.Options{ClusterID: "cluster-a"}, objects: []string{clusterA, former},
			want: mcs.Membership{
				Submariner: installed, ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16"),
			},
		},
		{
			name:    "if no Cluster has the ID, all others are peers",
			options: mcs.Options{ClusterID: "cluster-a"}, objects: []string{clusterB},
			want: mcs.Membership{Submariner: installed, ClusterID: "cluster-a", PeerCIDRs: peerB},
		},
		{
			name: "Clusters with a malformed range or without an ID are ignored",
			objects: []string{
				clusterA, edit("[242.1.0.0/16]", `["", nonsense]`).Replace(clusterB),
				edit("name: cluster-b", "name: nameless", "cluster_id: cluster-b", `cluster_id: ""`).Replace(clusterB),
			},
			want: mcs.Membership{Submariner: own, ClusterID: "cluster-a", GlobalCIDRs: prefixes("242.0.0.0/16")},
		},
		{
			name:    "a malformed range of this cluster is an error",
			objects: []string{edit("/16", "").Replace(clusterA)},
			code:    reason.SourceUnreadable,
			detail:  "submariner-operator/cluster-a has an invalid global CIDR \"242.0.0.0\": set --global-cidr",
		},
		{
			name:    "a malformed range of this cluster is ignored with --global-cidr",
			options: mcs.Options{GlobalCIDRs: prefixes("242.0.0.0/16")},
			objects: []string{edit("/16", "").Replace(clusterA)},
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
	const object = "Submariner's Cluster cluster-a"
	set := mcs.Options{ClusterID: "east", GlobalCIDRs: []netip.Prefix{netip.MustParsePrefix("242.0.0.0/16")}}
	for name, c := range map[string]struct {
		w    fakeCluster
		want resolver.Origin
	}{
		"settings": {
			fakeCluster{options: set, objects: objects(t, clusterA)},
			resolver.Origin{ClusterID: "--cluster-id", GlobalCIDRs: "--global-cidr"},
		},
		"Submariner": {
			fakeCluster{objects: objects(t, clusterA)},
			resolver.Origin{ClusterID: object, GlobalCIDRs: object},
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
	m, err := fakeCluster{objects: objects(t, clusterA, everything)}.resolver(t).Membership(t.Context())
	require.NoError(t, err)
	require.Equal(t, []string{"cluster-b announces 0.0.0.0/0, this cluster has 242.0.0.0/16"}, m.Overlaps())

	m, err = fakeCluster{objects: objects(t, clusterA, clusterB)}.resolver(t).Membership(t.Context())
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
