// Package rook describes Rook's objects: their names and labels, the daemons that they represent, and the network
// settings and health of a CephCluster. Its functions are pure and only capture how Rook behaves, so clients, clocks,
// logging and rook-clusterset's own decisions belong elsewhere.
package rook

// The names that Rook uses, from v1.18 to v1.20.
const (
	// MonEndpointsName is the ConfigMap in which Rook keeps the address of each mon (rook v1.19
	// pkg/operator/ceph/cluster/mon/mon.go).
	MonEndpointsName = "rook-ceph-mon-endpoints"
	// ConfigSecretName is the Secret whose mon_host every daemon reads at its start.
	ConfigSecretName = "rook-ceph-config"
	// CSIConfigName is the ConfigMap of the CSI drivers in the namespace of the operator (rook <= v1.19).
	CSIConfigName = "rook-ceph-csi-config"
	// ActiveMonsIPv4Name and ActiveMonsIPv6Name are the EndpointSlices of the mons in quorum.
	ActiveMonsIPv4Name = "rook-ceph-active-mons-ipv4"
	ActiveMonsIPv6Name = "rook-ceph-active-mons-ipv6"

	// EndpointsDataKey and the other keys below are in the ConfigMap MonEndpointsName.
	EndpointsDataKey      = "data"
	EndpointsCSIKey       = "csi-cluster-config-json"
	EndpointsMaxMonIDKey  = "maxMonId"
	EndpointsMappingKey   = "mapping"
	EndpointsOutOfQuorum  = "outOfQuorum"
	EndpointsExternalMons = "externalMons"
	// MonHostKey is in the Secret ConfigSecretName.
	MonHostKey = "mon_host"
	// MonMembersKey has the IDs of the mons, in the order of MonHostKey.
	MonMembersKey = "mon_initial_members"

	// AppLabel and the labels below are on the Deployment of every mon and OSD.
	AppLabel         = "app"
	MonApp           = "rook-ceph-mon"
	OSDApp           = "rook-ceph-osd"
	FloatingMonApp   = "rook-ceph-floating-mon"
	DaemonTypeLabel  = "ceph_daemon_type"
	DaemonIDLabel    = "ceph_daemon_id"
	OSDIDLabel       = "ceph-osd-id"
	ClusterLabel     = "rook_cluster"
	monClusterLabel  = "mon_cluster"
	CanaryLabel      = "mon_canary"
	RookVersionLabel = "rook-version"
	CephVersionLabel = "ceph-version"
	// HostLabel has the CRUSH host of an OSD.
	HostLabel = "topology-location-host"
	// CreatedByLabel has the value OperatorName. It isn't part of any selector, and Rook doesn't read it. If the label
	// is missing, Rook updates the Deployment in its next reconcile (measured with Rook 1.20.6).
	CreatedByLabel = "app.kubernetes.io/created-by"
	// MgrRoleLabel has the value MgrRoleActive on the pod of the active mgr.
	MgrRoleLabel  = "mgr_role"
	MgrRoleActive = "active"
	// SkipReconcileLabel, with any value, makes Rook skip a daemon. On a mon it disables the failover of all mons.
	SkipReconcileLabel = "ceph.rook.io/do-not-reconcile"

	// ReplaceAnnotation, or an annotation whose name starts with it, marks the Deployment of an OSD whose disk is being
	// replaced. Rook stops the OSD until an admin has swapped the disk (rook v1.21 design/ceph/osd-replacement.md).
	ReplaceAnnotation = "osd.rook.io/replace"

	// OperatorNamespaceLabel contains the namespace of Rook's operator.
	OperatorNamespaceLabel = "rook.io/operator-namespace"

	// CephGroup, CephAPIVersion and CephClusterKind name the kind that owns every mon and OSD. A CephFilesystem owns
	// its MDS daemons.
	CephGroup          = "ceph.rook.io"
	CephAPIVersion     = "v1"
	CephClusterKind    = "CephCluster"
	cephFilesystemKind = "CephFilesystem"

	// OperatorName is the name of the operator's Deployment in both Rook's manifests and its Helm chart.
	OperatorName = "rook-ceph-operator"
	// OperatorLabel with the value OperatorLabelValue is on that Deployment.
	OperatorLabel      = "operator"
	OperatorLabelValue = "rook"
	// OperatorConfigName is the ConfigMap with the settings of Rook's operator, in its namespace.
	OperatorConfigName = "rook-ceph-operator-config"
	// enforceHostNetwork is a key in that ConfigMap, and also an environment variable of the operator.
	enforceHostNetwork = "ROOK_ENFORCE_HOST_NETWORK"
	// OverrideName is the ConfigMap whose key overrideKey is the ceph.conf of every daemon.
	OverrideName = "rook-config-override"
	overrideKey  = "config"
)
