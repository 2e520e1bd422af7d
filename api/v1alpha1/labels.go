package v1alpha1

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
	// ReloadName is the ConfigMap whose deletion triggers a reconcile of Rook (rook v1.20 watches the objects that a
	// CephCluster owns).
	ReloadName = "rook-clusterset-reload"
	// PeerTokensName is the ConfigMap in which the commands connect and peer-secret record the mon addresses of each
	// token that a peer has. It is in the namespace of the CephCluster that issued the tokens.
	PeerTokensName = "rook-clusterset-peer-tokens"

	// AskedAnnotation on the Deployment of a daemon changes with each write of the leader. The write goes
	// through admission, which changes the address. With the value AskedAtNextUpdate, only the next update of Rook goes
	// through admission. Rook's updates remove the annotation.
	AskedAnnotation   = "rook-clusterset.io/asked"
	AskedAtNextUpdate = "next-update"
	// AskedForPodIP begins the value of AskedAnnotation if an OSD, MDS or mgr gets its pod IP.
	AskedForPodIP = "pod-ip"

	// MigrateKey is a label or an annotation on a namespace. MigrateDisabled disables the migration of an existing
	// cluster. MigratePaused, and any other value except MigrateEnabled, stops it after the current step.
	MigrateKey = "rook-clusterset.io/migrate"
	// MonMigrationLabel on an enabled namespace, with the value MonMigrationInPlace, moves mons to their new addresses
	// instead of having Rook replace them. It also heals mons that have lost their global IPs.
	MonMigrationLabel = "rook-clusterset.io/mon-migration"
	// RollbackLabel on an enabled namespace, with the value "true", takes all daemons back to their pod IPs and
	// ClusterIPs. Peers lose their access.
	RollbackLabel = "rook-clusterset.io/rollback"
	// CleanupLabel is a label. With the value "true" on a disabled namespace, exports that no daemon uses are removed.
	CleanupLabel = "rook-clusterset.io/cleanup"

	// ServiceLabelsAnnotation on an enabled namespace has more labels for the Services that rook-clusterset creates
	// there, as a JSON object such as {"owner":"storage"}.
	ServiceLabelsAnnotation = "rook-clusterset.io/service-labels"
	// ServiceAnnotationsAnnotation on an enabled namespace has more annotations for these Services, also as a JSON
	// object.
	ServiceAnnotationsAnnotation = "rook-clusterset.io/service-annotations"
	// MetadataHashAnnotation on these Services is a hash of the added labels and annotations. It shows the leader when
	// they change.
	MetadataHashAnnotation = "rook-clusterset.io/metadata-hash"
	// ImagePrefixesAnnotation on an enabled namespace lists the prefixes, separated by commas, with which another
	// admission policy may rewrite images in the writes of rook-clusterset, for example mirror.example/.
	ImagePrefixesAnnotation = "rook-clusterset.io/image-prefixes"

	// CIDRAnnotation on an enabled namespace selects the provider loadbalancer, and is the range of its global IPs, for
	// example 10.200.1.0/24. On a Service of this provider, it records the range.
	CIDRAnnotation = "rook-clusterset.io/cidr"
	// SourceRangesAnnotation on such a namespace lists the ranges, separated by commas, from which clients may connect.
	// They must include the pod network and the nodes of this cluster.
	SourceRangesAnnotation = "rook-clusterset.io/source-ranges"
	// AddressAnnotation on a LoadBalancer Service of rook-clusterset is the address that it asks for.
	AddressAnnotation = "rook-clusterset.io/address"
	// CauseAnnotation on a fallback Service is why its daemon needs it: CauseNotServed or CauseMonsUnreachable.
	CauseAnnotation = "rook-clusterset.io/cause"
	// HeartbeatLabel on ConfigMap rook-clusterset-settings marks the dry run that tests whether the API server can call
	// the webhook. It is never stored.
	HeartbeatLabel = "rook-clusterset.io/heartbeat"

	// RestartPendingAnnotation is on the Secret with the token of a peer from its renewal until the command connect has
	// restarted the mirror daemon. So the next run continues after an interruption.
	RestartPendingAnnotation = "rook-clusterset.io/restart-pending"
)

// The values of CauseAnnotation.
const (
	// CauseNotServed means that no other Service leads from the address to the daemon.
	CauseNotServed = "address_not_served"
	// CauseMonsUnreachable means that mons did not answer at their global IPs, although Services lead to them.
	CauseMonsUnreachable = "mons_unreachable"
)

// The values of MigrateKey.
const (
	MigrateDisabled = "false"
	MigratePaused   = "pause"
	MigrateEnabled  = "true"
)

// The values of MonMigrationLabel.
const (
	MonMigrationInPlace = "in-place"
	MonMigrationReplace = "replace"
)

const managedValue = "true"

// ManagedLabels returns the labels of everything that rook-clusterset creates.
func ManagedLabels() map[string]string {
	return map[string]string{ManagedLabel: managedValue, ManagedByLabel: Manager}
}

// IsManaged returns whether rook-clusterset manages the object with these labels. It never changes or deletes another
// one.
func IsManaged(labels map[string]string) bool { return labels[ManagedLabel] == managedValue }
