package v1alpha1

// The labels with which admins ask for volumes to be protected. SnapshotIntervalAnnotation on a PVC or a Namespace sets
// how often they are mirrored.
const (
	// ProtectLabel with the value "true" on a Namespace asks the volume agent to protect every PVC in it, and implies
	// StandbyLabel. On a PVC, it only has that effect if the Namespace has StandbyLabel. The value "false" says that a
	// PVC doesn't need a copy, or that the PVCs of a Namespace don't.
	ProtectLabel = "rook-clusterset.io/protect"
	// StandbyLabel with the value "true" on a Namespace lets the volume agent create the standby PVCs of the other
	// cluster's volumes in it, and protect the PVCs in it that have ProtectLabel.
	StandbyLabel = "rook-clusterset.io/standby"
)

// The objects of the volume agent. They are in the namespace of the CephCluster.
const (
	// AgentName is the name of the agent's Deployment, ServiceAccount, Service, CephClient and StandbyClaims.
	AgentName = "rook-clusterset-agent"
	// AgentPoolFlag in the agent's Deployment means that the user lists the pools, and provides the agent's CephClient.
	// Without it, that CephClient belongs to the connect command.
	AgentPoolFlag = "--pool"
	// GuardPolicyName is the name of the ValidatingAdmissionPolicy that reads StandbyClaims, and of its binding.
	GuardPolicyName = "rook-clusterset-standby-claims"
	// AgentReaderName is the name of the CephClient whose read-only key the other cluster's agent uses. The connect
	// command creates it, and disconnect deletes it.
	AgentReaderName = "rook-clusterset-agent-reader"
	// AgentPeerSecretName is the Secret in which connect stores the read-only key for the other cluster.
	AgentPeerSecretName = "rook-clusterset-agent-peer"
)

// The keys of the AgentPeerSecretName Secret. They match the keys that Rook uses in a CephClient's Secret and in the
// rook-ceph-config Secret.
const (
	// AgentUserKey has the name of the Ceph user without the prefix "client.", and AgentKeyKey has its CephX key.
	AgentUserKey = "userID"
	AgentKeyKey  = "userKey"
	// AgentMonHostKey has the addresses of the mons, in the format of Ceph's option mon_host.
	AgentMonHostKey = "mon_host"
)
