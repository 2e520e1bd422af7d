package inventory_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func cephCluster(t *testing.T, text string) inventory.Cluster {
	t.Helper()
	u := &unstructured.Unstructured{}
	require.NoError(t, yaml.Unmarshal([]byte(text), &u.Object))
	return inventory.ReadCluster(u)
}

func TestReadCluster(t *testing.T) {
	require.Equal(t, inventory.Cluster{
		Namespace: "rook-ceph", Name: "my-cluster", UID: "uid-1", CephVersion: "18.2.7-0", Phase: "Ready",
	}, cephCluster(t, `
metadata: {namespace: rook-ceph, name: my-cluster, uid: uid-1}
spec:
  network: {provider: "", connections: {requireMsgr2: false, encryption: {enabled: false}},
    multiClusterService: {enabled: false, clusterID: x}}
  external: {enable: false}
status: {phase: Ready, version: {version: 18.2.7-0, image: x}}
`))
	require.Equal(t, inventory.Cluster{},
		cephCluster(t, `{spec: {network: odd, external: {enable: "yes"}}, status: {version: 5, phase: 7}}`))

	for text, change := range map[string]func(c *inventory.Cluster){
		`spec: {network: {provider: host}}`: func(c *inventory.Cluster) { c.HostNetwork = "spec.network.provider" },
		`spec: {network: {hostNetwork: true}}`: func(c *inventory.Cluster) {
			c.HostNetwork = "spec.network.hostNetwork"
		},
		`spec: {network: {provider: multus}}`: func(c *inventory.Cluster) {
			c.Multus = "spec.network.provider"
		},
		`spec: {network: {selectors: {public: a/b}}}`: func(*inventory.Cluster) {},
		`spec: {network: {selectors: {}}}`:            func(*inventory.Cluster) {},
		`spec: {network: {addressRanges: {public: [10.0.0.0/8]}}}`: func(c *inventory.Cluster) {
			c.AddressRanges = "spec.network.addressRanges.public"
		},
		`spec: {network: {addressRanges: {cluster: [10.0.0.0/8]}}}`: func(c *inventory.Cluster) {
			c.AddressRanges = "spec.network.addressRanges.cluster"
		},
		`spec: {network: {addressRanges: {public: [], cluster: null}}}`: func(*inventory.Cluster) {},
		`spec: {network: {ipFamily: IPv6}}`: func(c *inventory.Cluster) {
			c.IPv6 = "spec.network.ipFamily"
		},
		`spec: {network: {ipFamily: IPv4}}`:                  func(*inventory.Cluster) {},
		`spec: {network: {ipFamily: IPv6, dualStack: true}}`: func(*inventory.Cluster) {},
		`spec: {network: {multiClusterService: {enabled: true}}}`: func(c *inventory.Cluster) {
			c.NativeMultiCluster, c.LacksClusterID = true, true
		},
		`spec: {external: {enable: true}}`: func(c *inventory.Cluster) {
			c.External = true
		},
		`spec: {network: {connections: {requireMsgr2: true}}}`: func(c *inventory.Cluster) {
			c.RequiresMsgr2 = true
		},
		`spec: {network: {connections: {encryption: {enabled: true}}}}`: func(c *inventory.Cluster) {
			c.Encrypted = true
			c.RequiresMsgr2 = true
		},
		`spec: {network: {connections: {compression: {enabled: true}}}}`: func(c *inventory.Cluster) {
			c.RequiresMsgr2 = true
		},
	} {
		var want inventory.Cluster
		change(&want)
		require.Equal(t, want, cephCluster(t, text), text)
	}
}

func TestUnsupportedClustersAreSkipped(t *testing.T) {
	for name, c := range map[string]struct {
		cluster inventory.Cluster
		want    reason.Code
	}{
		"nothing is known":     {inventory.Cluster{}, ""},
		"host network":         {inventory.Cluster{HostNetwork: "x"}, reason.NetworkUnsupported},
		"native multi-cluster": {inventory.Cluster{NativeMultiCluster: true}, reason.NetworkUnsupported},
		"Multus": {
			inventory.Cluster{Multus: "x", AddressRanges: "x"}, reason.NetworkUnsupported,
		},
		"address ranges": {inventory.Cluster{AddressRanges: "x"}, reason.NetworkUnsupported},
		"only IPv6":      {inventory.Cluster{IPv6: "x"}, reason.NetworkUnsupported},
		"only IPv6, with IPv6 global IPs": {
			inventory.Cluster{IPv6: "x", Provider: inventory.Provider{AllowsIPv6: true}}, "",
		},
		"external": {
			inventory.Cluster{External: true, HostNetwork: "x"}, reason.ExternalCluster,
		},
		"the oldest supported versions": {inventory.Cluster{RookVersion: "v1.18.9", CephVersion: "17.2.6-0"}, ""},
		"later versions":                {inventory.Cluster{RookVersion: "v1.20.6", CephVersion: "20.2.4-0"}, ""},
		"a next major version":          {inventory.Cluster{RookVersion: "v2.0.0", CephVersion: "21.0.0"}, ""},
		"a development build":           {inventory.Cluster{RookVersion: "v1.20.0-alpha.0.12.g1234"}, ""},
		"an old development build": {
			inventory.Cluster{RookVersion: "v1.10.0-alpha.0.12.g1234"}, reason.VersionTooOld,
		},
		"an old Rook with global IPs":      {inventory.Cluster{RookVersion: "v1.18.8", HasGlobalIPs: true}, ""},
		"an old Rook":                      {inventory.Cluster{RookVersion: "v1.18.8"}, reason.VersionTooOld},
		"a very old Rook":                  {inventory.Cluster{RookVersion: "v0.9.3"}, reason.VersionTooOld},
		"an old Ceph":                      {inventory.Cluster{CephVersion: "17.2.5-10"}, reason.VersionTooOld},
		"an old Ceph with two numbers":     {inventory.Cluster{CephVersion: "16.2"}, reason.VersionTooOld},
		"unknown versions are supported":   {inventory.Cluster{RookVersion: "master", CephVersion: "x.y.z"}, ""},
		"malformed versions are supported": {inventory.Cluster{RookVersion: "v1", CephVersion: "16-2-1.0"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, c.cluster.Unsupported().Code)
		})
	}
}
