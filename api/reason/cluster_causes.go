package reason

import (
	"cmp"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// ClusterCause is a property of a CephCluster that keeps its daemons from getting global IPs. Several causes can share
// one code, which is what programs see, but each has its own sentence and remedy.
type ClusterCause int

// The causes. The zero value means that the code says everything.
const (
	BeingDeleted ClusterCause = iota + 1
	IsExternal
	UsesRooksMode
	UsesHostNetwork
	HostNetworkEnforced
	// HostNetworkAdded is for a cluster whose mons already have global IPs.
	HostNetworkAdded
	UsesMultus
	HasAddressRanges
	HasClusterNetwork
	HasFixedAddress
	HasOtherOSDPorts
	// HasOtherPorts only concerns the MDS daemons or the mgrs.
	HasOtherPorts
	ListensOnIPv6
	RookTooOld
	CephTooOld
	endOfClusterCauses
)

// WithoutGlobalIPs is the URL of the page on clusters that can mirror at the addresses that Rook gives them.
const WithoutGlobalIPs = advice.Docs + "set-up/connect.md#without-global-ips"

const (
	seeSettings = " (" + advice.Docs + "set-up/install.md#cephcluster-settings)."
	// Rook copies options from the CephCluster into Ceph's own database, and never deletes them there.
	alsoInCeph = " If it was in the CephCluster, also delete it with ceph config rm in the toolbox, because Rook " +
		"leaves it in Ceph" + seeSettings
	connectAsItIs = "If the peer can reach its nodes, the cluster doesn't need global IPs. Set the " +
		"rook-clusterset.io/enabled label of the namespace to false, and run connect (" + WithoutGlobalIPs + "). "
)

// clusterCauses has the code, the clause and the remedy of each cause. The detail of the Reason names the setting. A
// cause without a remedy has that of its code.
var clusterCauses = map[ClusterCause]struct {
	code           Code
	clause, remedy string
}{
	BeingDeleted: {code: ClusterDeleting, clause: "it is being deleted"},
	IsExternal:   {code: ExternalCluster, clause: "it is external and has no daemons here"},
	UsesRooksMode: {
		NetworkUnsupported, "Rook exports its daemons itself",
		"To take the cluster over, keep its namespace enabled and turn that setting off (" + TakeoverPage + ").",
	},
	UsesHostNetwork: {
		NetworkUnsupported, "its daemons use the host network",
		connectAsItIs + "Otherwise, remove that setting from the CephCluster, which moves the daemons to the pod " +
			"network and cuts off every client that depends on their present addresses.",
	},
	HostNetworkEnforced: {
		NetworkUnsupported, "Rook's operator puts its daemons on the host network",
		connectAsItIs + "Otherwise, remove that setting from the operator, which moves the daemons of all its " +
			"CephClusters to the pod network.",
	},
	HostNetworkAdded: {
		NetworkUnsupported, "the host network was turned on after its mons had got global IPs",
		"Remove that setting again. To use the host network, go back to ClusterIPs before you set it (" +
			advice.Docs + "operate/operations.md#going-back-to-clusterips).",
	},
	UsesMultus: {
		NetworkUnsupported, "its daemons use Multus networks, which Services can't reach",
		"If the peer can reach those networks, the cluster doesn't need global IPs. Set the " +
			"rook-clusterset.io/enabled label of the namespace to false, and run connect (" + WithoutGlobalIPs +
			"). Otherwise, remove that setting from the CephCluster.",
	},
	HasAddressRanges: {
		NetworkUnsupported, "Ceph chooses the addresses of its daemons from given ranges",
		"Remove that setting from the CephCluster. If Rook has stored the ranges in Ceph as public_network and " +
			"cluster_network, also delete those with ceph config rm in the toolbox" + seeSettings,
	},
	HasClusterNetwork: {
		NetworkUnsupported, "its OSDs are set to replicate over a network of their own",
		"Remove that option, so that the OSDs replicate over the pod network." + alsoInCeph,
	},
	HasFixedAddress: {
		NetworkUnsupported, "a Ceph option chooses the addresses of its daemons",
		"Remove that option, so that the daemons can advertise global IPs." + alsoInCeph,
	},
	HasOtherOSDPorts: {
		NetworkUnsupported, "its OSDs don't listen on ports 6800 and 6801, to which their Services lead",
		"Remove that option, so that the OSDs use these ports after their next restart." + alsoInCeph,
	},
	HasOtherPorts: {
		NetworkUnsupported, "they don't listen on ports 6800 and 6801",
		"Remove that option, or stop asking for global IPs for this type of daemon." + alsoInCeph,
	},
	ListensOnIPv6: {
		NetworkUnsupported, "its daemons listen on IPv6, but its global IPs would be IPv4",
		"Give the namespace an IPv6 range (" + advice.Docs + "set-up/range.md#choose-a-range). If your MCS " +
			"implementation assigns IPv6 addresses, pass their range to the manager with --global-cidr instead. If " +
			"the cluster doesn't need IPv6, remove that setting.",
	},
	RookTooOld: {
		VersionTooOld, "its Rook release can't be paused during a migration", "Upgrade Rook to 1.18.9 or later.",
	},
	CephTooOld: {
		VersionTooOld, "the OSDs of its Ceph release can't advertise a global IP",
		"Upgrade Ceph to 17.2.6 or later, with spec.cephVersion.image of the CephCluster.",
	},
}

// ClusterCauses returns all causes.
func ClusterCauses() (all []ClusterCause) {
	for c := BeingDeleted; c < endOfClusterCauses; c++ {
		all = append(all, c)
	}
	return all
}

// In returns the Reason for this cause. setting says where it was found, and may be empty.
func (c ClusterCause) In(setting string) Reason {
	return Reason{Code: clusterCauses[c].code, ClusterCause: c, Detail: Shorten(setting, MaxDetail)}
}

// Explanation returns what is wrong and where, for use after "because" in a sentence about the CephCluster.
func (e Reason) Explanation() string {
	clause := cmp.Or(clusterCauses[e.ClusterCause].clause, "it "+e.Code.Sentence())
	if e.Detail == "" {
		return clause
	}
	return clause + ": " + Foreign(e.Detail)
}
