// Package rook contains what rook-clusterset knows about Rook: names, labels, the objects with mon and OSD addresses, and how to
// correct them. Its functions are pure: no client, no clock, no log.
package rook

// The names that Rook uses, from v1.11 to v1.20.
const (
	// MonEndpointsName is the ConfigMap in which Rook keeps the address of each mon (rook v1.19 pkg/operator/ceph/cluster/mon/mon.go).
	MonEndpointsName = "rook-ceph-mon-endpoints"
	// ConfigSecretName is the Secret whose mon_host every daemon reads at its start.
	ConfigSecretName = "rook-ceph-config"
	// CSIConfigName is the ConfigMap of the CSI drivers in the namespace of the operator (rook <= v1.19).
	CSIConfigName = "rook-ceph-csi-config"
	// ActiveMonsIPv4Name and ActiveMonsIPv6Name are the EndpointSlices of the mons in quorum (rook >= v1.17).
	ActiveMonsIPv4Name = "rook-ceph-active-mons-ipv4"
	ActiveMonsIPv6Name = "rook-ceph-active-mons-ipv6"

	// EndpointsDataKey and the other keys below are in the ConfigMap MonEndpointsName.
	EndpointsDataKey      = "data"
	EndpointsCSIKey       = "csi-cluster-config-json"
	EndpointsMaxMonIDKey  = "maxMonId"
	EndpointsMappingKey   = "mapping"
	EndpointsOutOfQuorum  = "outOfQuorum"
	EndpointsExternalMons = "externalMons"
	// monHostKey is in the Secret ConfigSecretName.
	monHostKey = "mon_host"
	// monMembersKey has the IDs of the mons, in the order of monHostKey.
	monMembersKey = "mon_initial_members"

	// AppLabel and the labels below are on the Deployment of every mon and OSD.
	AppLabel         = "app"
	MonApp           = "rook-ceph-mon"
	OSDApp           = "rook-ceph-osd"
	FloatingMonApp   = "rook-ceph-floating-mon"
	DaemonTypeLabel  = "ceph_daemon_type"
	DaemonIDLabel    = "ceph_daemon_id"
	OSDIDLabel       = "ceph-osd-id"
	clusterLabel     = "rook_cluster"
	monClusterLabel  = "mon_cluster"
	CanaryLabel      = "mon_canary"
	RookVersionLabel = "rook-version"
	CephVersionLabel = "ceph-version"
	// SkipReconcileLabel, with any value, makes Rook skip a daemon. On a mon it disables the failover of all mons.
	SkipReconcileLabel = "ceph.rook.io/do-not-reconcile"

	// replaceAnnotation and longer names that begin with it are on the Deployment of an OSD whose disk Rook replaces. Rook stops the OSD
	// until an admin has changed the disk (rook v1.21 design/ceph/osd-replacement.md).
	replaceAnnotation = "osd.rook.io/replace"

	// OperatorNamespaceLabel contains the namespace of Rook's operator.
	OperatorNamespaceLabel = "rook.io/operator-namespace"

	// CephGroup, CephAPIVersion and CephClusterKind name the kind that owns every mon and OSD. A CephFilesystem owns its MDS daemons.
	CephGroup          = "ceph.rook.io"
	CephAPIVersion     = "v1"
	CephClusterKind    = "CephCluster"
	cephFilesystemKind = "CephFilesystem"

	// OperatorName is the Deployment of Rook's operator, by its manifests and its chart.
	OperatorName = "rook-ceph-operator"
	// OperatorLabel with the value OperatorLabelValue is on that Deployment.
	OperatorLabel      = "operator"
	OperatorLabelValue = "rook"
	// OperatorConfigName is the ConfigMap with the settings of Rook's operator, in its namespace.
	OperatorConfigName = "rook-ceph-operator-config"
	// enforceHostNetwork is a setting there, or a variable of the operator (rook >= v1.16).
	enforceHostNetwork = "ROOK_ENFORCE_HOST_NETWORK"
	// OverrideName is the ConfigMap whose key overrideKey is the ceph.conf of every daemon.
	OverrideName = "rook-config-override"
	overrideKey  = "config"
)

// The names that rook-clusterset uses.
const (
	// EnabledLabel on a namespace, with the value "true", enables rook-clusterset there.
	EnabledLabel = "rook-clusterset.io/enabled"
	// CephFSLabel on an enabled namespace, with the value "true", also gives MDS daemons global IPs.
	CephFSLabel = "rook-clusterset.io/cephfs"
	// MgrLabel on an enabled namespace, with the value "true", also gives mgrs global IPs.
	MgrLabel = "rook-clusterset.io/mgr"
	// ManagedLabel with the value "true" is on every object that rook-clusterset created. It deletes no other objects.
	ManagedLabel = "rook-clusterset.io/managed"
	// ManagedByLabel with the value Manager is for other tools. Policy engines can overwrite it.
	ManagedByLabel = "app.kubernetes.io/managed-by"
	// Manager is the value of ManagedByLabel and the one field manager of every write.
	Manager = "rook-clusterset"
	// ReloadName is the ConfigMap whose deletion triggers a reconcile of Rook (rook v1.20 watches the objects that a CephCluster owns).
	ReloadName = "rook-clusterset-reload"

	// AskedAnnotation on the Deployment of an OSD, MDS or mgr changes with each write of the leader. The write goes through admission, which
	// changes the address. With the value AskedAtNextUpdate, only the next update of Rook goes through admission. Rook's updates remove the
	// annotation.
	AskedAnnotation   = "rook-clusterset.io/asked"
	AskedAtNextUpdate = "next-update"
	// AskedForPodIP begins the value of AskedAnnotation if an MDS or mgr gets its pod IP.
	AskedForPodIP = "pod-ip"

	// MigrateKey is a label or an annotation on a namespace. MigrateDisabled disables the migration of an existing cluster. MigratePaused,
	// and any other value except MigrateEnabled, stops it after the current step.
	MigrateKey = "rook-clusterset.io/migrate"
	// CleanupLabel is a label. With the value "true" on a disabled namespace, exports that no daemon uses are removed.
	CleanupLabel = "rook-clusterset.io/cleanup"

	// ServiceLabelsAnnotation on an enabled namespace has more labels for the Services that rook-clusterset creates there, as a JSON
	// object such as {"owner":"storage"}.
	ServiceLabelsAnnotation = "rook-clusterset.io/service-labels"
	// ServiceAnnotationsAnnotation on an enabled namespace has more annotations for these Services, also as a JSON object.
	ServiceAnnotationsAnnotation = "rook-clusterset.io/service-annotations"
	// MetadataHashAnnotation on these Services is a hash of the added labels and annotations. It shows the leader when they change.
	MetadataHashAnnotation = "rook-clusterset.io/metadata-hash"
	// ImagePrefixesAnnotation on an enabled namespace lists the prefixes, separated by commas, with which another admission policy may
	// rewrite images in the writes of rook-clusterset, for example mirror.example/.
	ImagePrefixesAnnotation = "rook-clusterset.io/image-prefixes"
)

// The values of MigrateKey.
const (
	MigrateDisabled = "false"
	MigratePaused   = "pause"
	MigrateEnabled  = "true"
)
