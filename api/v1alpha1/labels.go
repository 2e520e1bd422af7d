package v1alpha1

// The labels and annotations with which admins configure a Namespace. docs/reference/commands.md explains their values.
// The range provider also uses CIDRAnnotation to record the range on each of its Services.
const (
	EnabledLabel                 = "rook-clusterset.io/enabled"
	CephFSLabel                  = "rook-clusterset.io/cephfs"
	MgrLabel                     = "rook-clusterset.io/mgr"
	MigrateLabel                 = "rook-clusterset.io/migrate"
	MonMigrationLabel            = "rook-clusterset.io/mon-migration"
	OSDMigrationLabel            = "rook-clusterset.io/osd-migration"
	RollbackLabel                = "rook-clusterset.io/rollback"
	ReadsMetricsLabel            = "rook-clusterset.io/reads-metrics"
	CIDRAnnotation               = "rook-clusterset.io/cidr"
	SourceRangesAnnotation       = "rook-clusterset.io/source-ranges"
	ServiceLabelsAnnotation      = "rook-clusterset.io/service-labels"
	ServiceAnnotationsAnnotation = "rook-clusterset.io/service-annotations"
	IgnoreNodesAnnotation        = "rook-clusterset.io/ignore-nodes"
)

// The labels, annotations and objects that rook-clusterset writes. The comments of the labels and annotations also
// appear in docs/reference/commands.md.
const (
	// ManagedLabel is set to "true" on every object that rook-clusterset creates. rook-clusterset never deletes an
	// object that doesn't have this label.
	ManagedLabel = "rook-clusterset.io/managed"
	// ManagedByLabel is set to Manager for the benefit of other tools. Policy engines may overwrite it.
	ManagedByLabel = "app.kubernetes.io/managed-by"
	// Manager is the value of ManagedByLabel, and the field manager of all our writes.
	Manager = "rook-clusterset"
	// ReloadName is the ConfigMap that the leader creates and deletes to make Rook reconcile. That works because Rook
	// watches the objects that a CephCluster owns (rook v1.20).
	ReloadName = "rook-clusterset-reload"
	// PeerTokensName is the ConfigMap in which the connect command records the mon addresses of each token that it has
	// given to a peer. It is in the namespace of the CephCluster that issued the tokens.
	PeerTokensName = "rook-clusterset-peer-tokens"

	// RepairAnnotation on a daemon's Service is set by an admin, to any new value. Globalnet reacts to the update by
	// writing its internal Service again.
	RepairAnnotation = "rook-clusterset.io/repair"
	// AllowDeletionAnnotation with the value "true" on a Service, ServiceExport or GlobalIngressIP lets you delete that
	// object although a daemon advertises its global IP. Only admins set it.
	AllowDeletionAnnotation = "rook-clusterset.io/allow-deletion"
	// GuardLabel with the value "true" marks the webhook configuration and the policy bindings that can refuse a write
	// of an admin or of Rook, so that one command deletes them in an emergency.
	GuardLabel = "rook-clusterset.io/guard"
	// AskedAnnotation on a daemon's Deployment asks the webhook to change the daemon's address. The address changes in
	// the write that gives the annotation a new value. With the value AskedAtNextUpdate, it changes in Rook's next
	// update of the OSD instead. Rook's updates remove the annotation.
	AskedAnnotation = "rook-clusterset.io/asked"
	// AskedAtNextUpdate is the value of AskedAnnotation that leaves the change of an OSD's address to Rook's next
	// update.
	AskedAtNextUpdate = "next-update"
	// AskedForPodIP starts the value of AskedAnnotation if an OSD, MDS or mgr should return to its pod IP.
	AskedForPodIP = "pod-ip"

	// MetadataHashAnnotation on a Service that rook-clusterset creates is a hash of the labels and annotations that the
	// admin has asked to add. It lets the manager notice when they change.
	MetadataHashAnnotation = "rook-clusterset.io/metadata-hash"

	// AddressAnnotation on one of rook-clusterset's LoadBalancer Services is the address that the Service requests.
	AddressAnnotation = "rook-clusterset.io/address"
	// CauseAnnotation on a fallback Service says why the daemon needs that Service: CauseNotServed or
	// CauseMonsUnreachable.
	CauseAnnotation = "rook-clusterset.io/cause"
	// HeartbeatLabel on the rook-clusterset-settings ConfigMap marks the dry run that tests whether the API server can
	// call the webhook. It is never stored.
	HeartbeatLabel = "rook-clusterset.io/heartbeat"

	// PeerFSIDAnnotation on the CephClients that connect creates, and on the Secret with the volume agent's key, has
	// the fsid of the other Ceph cluster.
	PeerFSIDAnnotation = "rook-clusterset.io/peer-fsid"
	// KeyGenerationAnnotation on the CephClients that connect creates has the generation that Rook's own peer key had
	// at that time. connect replaces the CephClient once an admin has rotated that key.
	KeyGenerationAnnotation = "rook-clusterset.io/key-generation"
	// AgentPoolsAnnotation on the CephClient and the Secret that connect creates for the volume agents lists the
	// agent's pools that are mirrored with the other cluster, separated by commas. It tells disconnect what to revoke,
	// even after the agent has been uninstalled.
	AgentPoolsAnnotation = "rook-clusterset.io/peer-pools"
	// AgentDataPoolsAnnotation on the volume agent's own CephClient has the data pools of each of its pools as JSON, if
	// connect maintains that CephClient. It tells disconnect which data pools to take away with a pool.
	AgentDataPoolsAnnotation = "rook-clusterset.io/data-pools"

	// RestartPendingAnnotation is set on the Secret with a peer's token from when the connect command renews the token
	// until it has restarted the mirror daemon. If the command is interrupted in between, its next run does the
	// restart.
	RestartPendingAnnotation = "rook-clusterset.io/restart-pending"
	// SnapshotIntervalAnnotation marks a PersistentVolume as protected. Its value is the time between two mirror
	// snapshots, which the image keeps when it becomes primary in the other cluster. On a PVC or a Namespace, it asks
	// for that interval.
	SnapshotIntervalAnnotation = "rook-clusterset.io/snapshot-interval"
	// RecoveryPointsAnnotation on a Namespace says which earlier states of the namespace's standby copies the volume
	// agent of the same cluster keeps. The value is a list of their numbers and the times between them, and the default
	// is "24x1h,7x1d". "0" deletes them, and with "hold" none is taken or deleted.
	RecoveryPointsAnnotation = "rook-clusterset.io/recovery-points"
	// ConsistencyGroupAnnotation with the value "false" on a Namespace in either cluster keeps its protected volumes
	// from being a consistency group. "true" accepts the pause of a group that is too large to be one by default.
	ConsistencyGroupAnnotation = "rook-clusterset.io/consistency-group"
	// FlattenClonesAnnotation with the value "true" on a Namespace lets the volume agent flatten the clones that it is
	// asked to protect there.
	FlattenClonesAnnotation = "rook-clusterset.io/flatten-clones"
	// AllowLockAnnotation with the value "true" on a PersistentVolume lets its image get the feature exclusive-lock,
	// although several nodes have it mapped.
	AllowLockAnnotation = "rook-clusterset.io/allow-exclusive-lock"
	// OwnerAnnotation on a protected PersistentVolume names the operator's object that owns its PVC where the volume is
	// primary, such as "Cluster db".
	OwnerAnnotation = "rook-clusterset.io/owner"
	// ClaimAnnotation on a protected PersistentVolume has the metadata and the spec of its PVC as JSON, so that a
	// failover can find the volume and create the PVC again.
	ClaimAnnotation = "rook-clusterset.io/pvc"
	// ReclaimPolicyAnnotation on a protected PersistentVolume has the reclaim policy that Retain has replaced.
	ReclaimPolicyAnnotation = "rook-clusterset.io/reclaim-policy"
	// SourceMetadataAnnotation on a protected PersistentVolume has a hash of each label and annotation that the primary
	// volume's PVC had when it was last seen, as JSON. It shows which ones have been changed or removed since.
	SourceMetadataAnnotation = "rook-clusterset.io/source-metadata"
	// ReleasedAnnotation on a protected PersistentVolume says that its PVC is gone in the cluster where the volume is
	// primary. The value is the time of that deletion in RFC 3339, or "unknown". A standby PVC gets the annotation just
	// before it is deleted.
	ReleasedAnnotation = "rook-clusterset.io/released"
	// UnusedAnnotation on a protected PersistentVolume says that no pod has been seen using the volume in this cluster
	// since it became a standby. It outlasts the promotion, so that a PVC which takes the name in the meantime isn't
	// taken for a successor.
	UnusedAnnotation = "rook-clusterset.io/unused"
	// DeclaredAnnotation on a protected PersistentVolume says that Flux or Argo CD has deployed its PVC in one of the
	// clusters, or that an admin has bound it again. If that PVC is deleted, it can come back at any time, so the
	// standby stays reserved for it.
	DeclaredAnnotation = "rook-clusterset.io/declared"
	// SetAsideAnnotation on a PersistentVolume says that a failback has given the name of its PVC to another volume.
	// volume prune only deletes such a volume if it is named.
	SetAsideAnnotation = "rook-clusterset.io/set-aside"
	// FoundEmptyAnnotation on a PersistentVolume says that a failover has found it empty, and gives the name of its PVC
	// to the PersistentVolume in the value. The failover removes it when the volume is still empty without its PVC.
	FoundEmptyAnnotation = "rook-clusterset.io/found-empty"
	// ReplacesAnnotation on a new PVC names a protected PersistentVolume whose place that PVC takes on purpose. Only
	// admins set it.
	ReplacesAnnotation = "rook-clusterset.io/replaces"
	// RetryDetachAnnotation on a VolumeAttachment has the time at which a volume command made the attacher try again.
	RetryDetachAnnotation = "rook-clusterset.io/retry-detach"
	// ForcedFailoverAnnotation on a PersistentVolume records, as JSON, when a forced failover promoted its image and
	// which data the image had.
	ForcedFailoverAnnotation = "rook-clusterset.io/forced-failover"
	// DiscardedImageAnnotation on a PersistentVolume identifies the image that a resync has discarded. Ceph keeps
	// that image until it reaches the peer, and a forced failover must not take it for a copy.
	DiscardedImageAnnotation = "rook-clusterset.io/discarded-image"
	// PlannedDemotionAnnotation is the time at which a planned failover or a restore last began to demote the image.
	PlannedDemotionAnnotation = "rook-clusterset.io/planned-demotion"
	// VolumeMetadataKey in the metadata of a protected RBD image has its PersistentVolume as JSON, so that a failover
	// can create that again too.
	VolumeMetadataKey = "rook-clusterset.io/pv"
	// MapOptionsMetadataKey in the metadata of a protected RBD image says how its map options were changed, so that
	// volume unprotect can undo that in either cluster.
	MapOptionsMetadataKey = "rook-clusterset.io/map-options"
	// SetMetadataKey in the metadata of an RBD image marks a mirror snapshot as a part of a consistency group's set.
	SetMetadataKey = "rook-clusterset.io/set"
	// VerificationsObject is a RADOS object in each mirrored pool. Its omap has the result of the last comparison of
	// each image with its copy, as JSON, by the name of the image. It also has the checkpoints of the volume agent's
	// unfinished comparisons.
	VerificationsObject = "rook-clusterset.verifications"
	// RecordsObject is a RADOS object in each pool of the volume agent. Its omap has what the agent tells the other
	// cluster about volumes and PVCs. PeerRecordsObject has what this cluster last learned from the other one.
	RecordsObject     = "rook-clusterset.records"
	PeerRecordsObject = "rook-clusterset.peer-records"
	// RehearsalsObject is a RADOS object in a mirrored pool. Its omap lists what the running rehearsals have created.
	RehearsalsObject = "rook-clusterset.rehearsals"
	// JournalObject is a RADOS object in a mirrored pool. Its omap has the last rehearsals and failovers of each
	// namespace.
	JournalObject = "rook-clusterset.journal"
	// RecoveryPointsObject is a RADOS object in a mirrored pool. Its omap describes each recovery point as JSON, by the
	// name of the point's image.
	RecoveryPointsObject = "rook-clusterset.recovery-points"
	// SetsObject is a RADOS object in a mirrored pool. Its omap has the last set of each primary image in a consistency
	// group, and what a copy's sets depend on.
	SetsObject = "rook-clusterset.sets"
	// DeletionsObject is a RADOS object in a mirrored pool. Its omap has the ID of each image that a command is about
	// to delete permanently, under the image's name.
	DeletionsObject = "rook-clusterset.deletions"
	// VolumeLocksName is the ConfigMap in Rook's namespace through which the volume commands exclude each other. It
	// only exists while one of them runs, or after one was killed.
	VolumeLocksName = "rook-clusterset-volume-locks"
)

// The values of CauseAnnotation.
const (
	// CauseNotServed means that no other Service forwards the address to the daemon.
	CauseNotServed = "address_not_served"
	// CauseMonsUnreachable means that mons didn't answer at their global IPs, although Services for these addresses
	// exist.
	CauseMonsUnreachable = "mons_unreachable"
)

// The names of the migration methods. MonMigrationLabel selects MethodMove or MethodReplace. OSDs use MethodBatch where
// that is possible, unless OSDMigrationLabel selects MethodRoll.
const (
	MethodMove    = "move"
	MethodReplace = "replace"
	MethodBatch   = "batch"
	MethodRoll    = "roll"
)

const managedValue = "true"

// ManagedLabels returns the labels of everything that rook-clusterset creates.
func ManagedLabels() map[string]string {
	return map[string]string{ManagedLabel: managedValue, ManagedByLabel: Manager}
}

// IsManaged reports whether these labels mark an object as created by rook-clusterset.
func IsManaged(labels map[string]string) bool { return labels[ManagedLabel] == managedValue }
