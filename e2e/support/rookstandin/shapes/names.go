package shapes

import "k8s.io/apimachinery/pkg/runtime/schema"

// Names of Rook's objects and labels.
const (
	// EndpointsConfigMap has the addresses of the mons.
	EndpointsConfigMap = "rook-ceph-mon-endpoints"
	// ConfigSecret has mon_host, which every daemon reads at its start.
	ConfigSecret = "rook-ceph-config"
	// CSIConfigMap has the mon addresses for the CSI drivers, in the namespace of the operator.
	CSIConfigMap = "rook-ceph-csi-config"
	// ActiveMons is the name prefix of the EndpointSlices of the mons. The address family follows.
	ActiveMons = "rook-ceph-active-mons-"
	// IdentitySecret has the fsid and the keys of the cluster.
	IdentitySecret = "rook-ceph-mon"

	// MonApp, MgrApp and OSDApp are values of the label app. OSDApp is also the ServiceAccount of OSDs and prepare
	// jobs.
	MonApp = "rook-ceph-mon"
	MgrApp = "rook-ceph-mgr"
	OSDApp = "rook-ceph-osd"
	// CanaryLabel is the label of canaries.
	CanaryLabel = "mon_canary"

	Msgr1Port = 6789
	Msgr2Port = 3300
)

// Keys of EndpointsConfigMap. CSIConfigMap has CSIKey too.
const (
	EndpointsKey   = "data"
	MaxMonIDKey    = "maxMonId"
	MappingKey     = "mapping"
	OutOfQuorumKey = "outOfQuorum"
	CSIKey         = "csi-cluster-config-json"
)

// Kinds of Rook and of the CSI operator.
var (
	CephClusterKind    = schema.GroupVersionKind{Group: "ceph.rook.io", Version: "v1", Kind: "CephCluster"}
	CephBlockPoolKind  = schema.GroupVersionKind{Group: "ceph.rook.io", Version: "v1", Kind: "CephBlockPool"}
	CephClientKind     = schema.GroupVersionKind{Group: "ceph.rook.io", Version: "v1", Kind: "CephClient"}
	CephConnectionKind = schema.GroupVersionKind{Group: "csi.ceph.io", Version: "v1", Kind: "CephConnection"}
)

// MonName returns the ID of the mon with an index: a to z, then aa.
func MonName(index int) string {
	name := ""
	for index >= 0 {
		name = string(rune('a'+index%26)) + name
		index = index/26 - 1
	}
	return name
}

// MonIndex returns the index of a mon, or -1 if the ID is invalid.
func MonIndex(name string) int {
	index := 0
	for _, letter := range name {
		if letter < 'a' || letter > 'z' {
			return -1
		}
		index = index*26 + int(letter-'a') + 1
	}
	return index - 1
}

// MonResource returns the name of the objects of a mon.
func MonResource(id string) string { return "rook-ceph-mon-" + id }
