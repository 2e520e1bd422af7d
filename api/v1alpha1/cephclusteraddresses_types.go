package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// CephClusterAddresses shows the global IPs and the state of the daemons of the CephCluster with the same name.
// rook-clusterset creates it, but an admin can also create it in advance, so that GitOps tools can wait for it.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=cephclusteraddresses,singular=cephclusteraddresses,shortName=cephaddr
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Daemons",type=integer,JSONPath=`.status.total`
// +kubebuilder:printcolumn:name="At Global IPs",type=integer,JSONPath=`.status.atGlobalIPs`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Health",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Healthy")].reason`
// +kubebuilder:printcolumn:name="Provider",type=string,priority=1,JSONPath=`.status.provider`
// +kubebuilder:printcolumn:name="CIDR",type=string,priority=1,JSONPath=`.status.cidr`
// +kubebuilder:printcolumn:name="Migration",type=string,priority=1,JSONPath=`.status.migration.reason`
// +kubebuilder:printcolumn:name="Message",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
type CephClusterAddresses struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitzero"`

	// Status is the state that rook-clusterset observed. It is rebuilt if it is lost. A new object has the condition
	// Ready with the status Unknown, because some GitOps tools treat an object without conditions as healthy.
	//
	// +kubebuilder:default={conditions: {{type: "Ready", status: "Unknown", reason: "Pending", message: "rook-clusterset has not written the status yet", lastTransitionTime: "1970-01-01T00:00:00Z"}}}
	Status CephClusterAddressesStatus `json:"status,omitzero"`
}

// CephClusterAddressesList is a list of CephClusterAddresses.
//
// +kubebuilder:object:root=true
type CephClusterAddressesList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`

	Items []CephClusterAddresses `json:"items"`
}

// CephClusterAddressesStatus is everything that rook-clusterset stores about one CephCluster. Its maps are keyed by
// daemon, such as mon-a or osd-7. They are atomic, so that managedFields has one entry per map instead of one per
// daemon.
type CephClusterAddressesStatus struct {
	// ObservedGeneration is the generation of the object when the status was written.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// NamespaceUID is the UID of the namespace. If it doesn't match, for example after a backup was restored, the
	// status is ignored.
	NamespaceUID types.UID `json:"namespaceUID,omitempty"`
	// ObjectUID is the UID of this object. If it doesn't match, the status is ignored too.
	ObjectUID types.UID `json:"objectUID,omitempty"`
	// Provider is where the global IPs come from: mcs or range.
	Provider string `json:"provider,omitempty"`
	// CIDR is the range that the range provider uses. It differs from the namespace's annotation if the annotation was
	// changed while daemons still advertise addresses from this range.
	CIDR string `json:"cidr,omitempty"`
	// Globalnet is true once Submariner's Globalnet has been seen. It stays true, so that the daemons still get
	// fallback Services after Submariner has been uninstalled.
	Globalnet bool `json:"globalnet,omitempty"`
	// Total is the number of daemons, not counting removed ones, or mgrs and MDS daemons on the host network.
	Total int `json:"total"`
	// AtGlobalIPs is the number of daemons that advertise their global IPs and are not stopped.
	AtGlobalIPs int `json:"atGlobalIPs"`
	// Daemons has the global IP of each daemon, for example osd-7: 242.0.0.9.
	//
	// +mapType=atomic
	Daemons map[string]string `json:"daemons,omitempty"`
	// Guarded names the Services and ServiceExports that carry a global IP which a daemon advertises. The API server
	// refuses to delete them.
	//
	// +listType=atomic
	Guarded []string `json:"guarded,omitempty"`
	// Details has additional state for the daemons that need more than their global IP to be stored.
	//
	// +mapType=atomic
	Details map[string]DaemonDetails `json:"details,omitempty"`
	// Unhealthy has the state of each daemon that is not healthy.
	//
	// +mapType=atomic
	Unhealthy map[string]reason.Code `json:"unhealthy,omitempty"`
	// Since records when each state began that becomes unhealthy if it lasts too long. The keys are daemons or states
	// of the cluster. The key "migration" has the time at which the migration last made progress.
	//
	// +mapType=atomic
	Since map[string]metav1.Time `json:"since,omitempty"`
	// Denied has the writes of rook-clusterset that the API server denies, for example because of an admission policy.
	//
	// +listType=atomic
	Denied []DeniedWrite `json:"denied,omitempty"`
	// Rejected has the last write by Rook that the webhook rejected, for each type of daemon that Rook was creating. An
	// entry is removed once that daemon exists, or when Rook has stopped trying.
	Rejected map[string]Rejection `json:"rejected,omitempty"`
	// NewAddressesUnreachable is true if no mon has a global IP yet, and a mon can't be reached at the global IP that
	// it would get. New daemons then keep the addresses that Rook gives them.
	NewAddressesUnreachable bool `json:"newAddressesUnreachable,omitempty"`
	// AddressesComplete is true if the CephCluster has all its mons and every daemon is healthy. It first becomes true
	// when Rook has finished a reconcile, and the manager stores it so that later reconciles don't make Ready False.
	AddressesComplete bool `json:"addressesComplete,omitempty"`
	// UnreachableMons is set while mons don't answer at their global IPs. A mon stays in this list until it answers.
	UnreachableMons *UnreachableMons `json:"unreachableMons,omitempty"`
	// UnreachableFrom is the node from which the manager failed to reach the daemons in the daemon_unreachable state.
	UnreachableFrom string `json:"unreachableFrom,omitempty"`
	// Unchecked describes the running mons and OSDs that the manager can't reach at any of their addresses. It can't
	// tell whether the global IPs of these daemons work.
	Unchecked string `json:"unchecked,omitempty"`
	// Migration is the state of the migration to global IPs.
	Migration *MigrationStatus `json:"migration,omitempty"`
	// RookMemory describes the mon addresses that Rook's operator has in memory, as far as its writes have shown them.
	RookMemory RookMemory `json:"rookMemory,omitzero"`
	// Conditions are Ready, Healthy and PeersUpToDate. Ready is True if a peer can use this cluster. Healthy is True if
	// there is nothing to do or to wait for. PeersUpToDate is False if a token that a peer has stored has to be
	// renewed.
	//
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	Conditions []metav1.Condition `json:"conditions"`
}

// The types of the conditions. kstatus, and the tools that use it, read ConditionReady.
const (
	// ConditionReady is True if a peer can mirror from here: the addresses are complete, the peer token contains the
	// global IPs of the mons, and no mon is known to be unreachable. Otherwise its message describes each of these
	// checks that fails, and its reason is that of the first one.
	ConditionReady = "Ready"
	// ConditionHealthy is True if nothing has to be done or waited for. Its reason is the class that the commands and
	// the metrics show. Ready does not depend on it.
	ConditionHealthy = "Healthy"
	// ConditionPeersUpToDate is False if a token that a peer has stored needs to be renewed. That is the case if its
	// key was rotated, or if one of its mons is gone and at most one remains. The condition is missing if no token is
	// recorded.
	ConditionPeersUpToDate = "PeersUpToDate"
)

// DaemonDetails is what the manager stores about a daemon besides its global IP.
type DaemonDetails struct {
	// Advertised is the address that a mon was created with.
	Advertised string `json:"advertised,omitempty"`
	// FormerIP is the address that the daemon still advertises, if the provider once reported it and no longer does.
	FormerIP string `json:"formerIP,omitempty"`
	// WithdrawnIP is the address of a mon that the last ServiceExport of this daemon got. The ServiceExport was
	// deleted, and isn't created again while it would get the same address.
	WithdrawnIP string `json:"withdrawnIP,omitempty"`
	// New is true for a mon that is not created yet.
	New bool `json:"new,omitempty"`
	// Refused is why the address that the provider reports is not used.
	Refused reason.Code `json:"refused,omitempty"`
	// RefusedDetail has the details of the refusal. Only the first ten daemons with the same refusal have them.
	RefusedDetail string `json:"refusedDetail,omitempty"`
	// OrphanedSince is when the manager first found the daemon missing.
	OrphanedSince metav1.Time `json:"orphanedSince,omitzero"`
	// Migration is the progress of a mon's replacement. For other daemons, only failed and retryAt are set.
	Migration DaemonMigration `json:"migration,omitzero"`
	// Asked is the manager's last request to change the daemon's address. For a mon, it is kept until the move is
	// confirmed.
	Asked AddressChange `json:"asked,omitzero"`
}

// DaemonMigration is the progress of the migration of one daemon.
type DaemonMigration struct {
	// Since is when the mon was stopped.
	Since metav1.Time `json:"since,omitzero"`
	// Generation is the generation of the mon's Deployment before the mon was stopped.
	Generation int64 `json:"generation,omitempty"`
	// Newest is the ID of the newest mon when this one was stopped.
	Newest string `json:"newest,omitempty"`
	// Undone counts how often Rook has scaled the stopped mon back up.
	Undone int `json:"undone,omitempty"`
	// Failed counts the failed attempts to migrate the daemon.
	Failed int `json:"failed,omitempty"`
	// RetryAt is when the next attempt begins.
	RetryAt metav1.Time `json:"retryAt,omitzero"`
}

// AddressChange is the manager's request to the webhook to change the address of a daemon.
type AddressChange struct {
	// For is the requested address. It is empty if the daemon returns to its pod IP.
	For string `json:"for,omitempty"`
	// At is when the manager made the request.
	At metav1.Time `json:"at,omitzero"`
	// Stage is written, marking or marked. It is cleared once the manager has seen the OSD, MDS or mgr work at the new
	// address.
	Stage string `json:"stage,omitempty"`
}

// DeniedWrite is a write of rook-clusterset that the API server denies.
type DeniedWrite struct {
	// Kind is the kind of the object.
	Kind string `json:"kind"`
	// Name is the name of the object.
	Name string `json:"name"`
	// Message is the message of the API server.
	Message string `json:"message"`
	// Since is when the write was first denied.
	Since metav1.Time `json:"since,omitzero"`
}

// Rejection is a write by Rook that the webhook has rejected.
type Rejection struct {
	// Daemon is the name of the Deployment that Rook was about to create.
	Daemon string `json:"daemon"`
	// Message says why the write was rejected.
	Message string `json:"message"`
	// Time is when the write was rejected.
	Time metav1.Time `json:"time,omitzero"`
}

// UnreachableMons describes the mons that the manager can't connect to at their global IPs.
type UnreachableMons struct {
	// Reason is mons_unreachable, or quorum_endangered if Ceph doesn't report all mons in quorum.
	Reason reason.Code `json:"reason"`
	// Mons are the IDs of these mons.
	//
	// +listType=atomic
	Mons []string `json:"mons,omitempty"`
	// Message names the mons, and the node from which they were checked.
	Message string `json:"message,omitempty"`
}

// MigrationStatus is the state of the migration of a CephCluster.
type MigrationStatus struct {
	// Reason is what the migration does or waits for, such as mon_stopped, migration_off or migration_done.
	Reason reason.Code `json:"reason"`
	// Message describes the reason in a sentence.
	Message string `json:"message,omitempty"`
	// Command is the kubectl command with which an admin can end the wait, if there is one for this case.
	Command string `json:"command,omitempty"`
	// Daemon is the Deployment that the current step is about. It is empty if the step is about the whole cluster.
	Daemon string `json:"daemon,omitempty"`
	// Since is when the current step began.
	Since metav1.Time `json:"since,omitzero"`
	// Remaining is the number of daemons that still have to be migrated.
	Remaining int `json:"remaining"`
}

// Why returns the reason of the step with its command, and without a detail.
func (m MigrationStatus) Why() reason.Reason {
	return reason.Reason{Code: m.Reason, Command: advice.Restore(m.Command)}
}

// RookMemory describes the mon addresses that Rook's operator has in memory. Both manager pods write individual fields
// of it.
type RookMemory struct {
	// NamespaceUID is the UID of the namespace. If it doesn't match, the other fields are ignored.
	NamespaceUID types.UID `json:"namespaceUID,omitempty"`
	// Mons are the outdated entries that Rook last wrote, each as ID=IP:PORT.
	//
	// +listType=atomic
	Mons []string `json:"mons,omitempty"`
	// OperatorNamespace is the namespace of the operator that wrote them.
	OperatorNamespace string `json:"operatorNamespace,omitempty"`
	// Written is when it wrote them, to the minute.
	Written metav1.Time `json:"written,omitzero"`
	// ReloadRequested is when Rook was last asked to read its mon list again.
	ReloadRequested metav1.Time `json:"reloadRequested,omitzero"`
	// PeerTokenCorrectSince is when the peer token was first known to contain the addresses in the mon list. It is
	// missing if the token isn't known to be correct.
	PeerTokenCorrectSince metav1.Time `json:"peerTokenCorrectSince,omitzero"`
	// ReconcileTook is how long Rook took for the last full reconcile that the manager observed.
	ReconcileTook metav1.Duration `json:"reconcileTook,omitzero"`
	// MonHost tracks the restarts that are needed after a migration has changed the addresses of all mons.
	MonHost MonHost `json:"monHost,omitzero"`
	// MonRestarts tracks the restarts of mons before and after mons are replaced.
	MonRestarts MonRestarts `json:"monRestarts,omitzero"`
}

// MonRestarts is one round of mon restarts. These restarts keep Ceph from giving the same ID to two clients when mons
// are replaced.
type MonRestarts struct {
	// Since is when the round began.
	Since metav1.Time `json:"since,omitzero"`
	// Pods has the UIDs of the pods that the mons had at that time.
	//
	// +listType=atomic
	Pods []types.UID `json:"pods,omitempty"`
	// Evicted is the time of the last eviction.
	Evicted metav1.Time `json:"evicted,omitzero"`
	// QuorumSince is when the manager first saw all mons in quorum after the last eviction.
	QuorumSince metav1.Time `json:"quorumSince,omitzero"`
	// NeedsFinal is true from the first replacement until the final round has ended.
	NeedsFinal bool `json:"needsFinal,omitempty"`
	// IsFinal is true for the round after the last replacement.
	IsFinal bool `json:"isFinal,omitempty"`
}

// MonHost tracks the restarts that are needed after a migration has changed the addresses of all mons. A container only
// reads mon_host when it starts, so an older container can't find the mons again once it loses its connection.
type MonHost struct {
	// Changing is true from when the first mon is migrated until Rook has written the new addresses of all mons into
	// the rook-ceph-config Secret.
	Changing bool `json:"changing,omitempty"`
	// Written is when Rook had written all new addresses.
	Written metav1.Time `json:"written,omitzero"`
	// OldMgrs has the UIDs of the pods that the mgrs had at that time.
	//
	// +listType=atomic
	OldMgrs []types.UID `json:"oldMgrs,omitempty"`
	// MgrsRestarted is true if none of these pods exists any more.
	MgrsRestarted bool `json:"mgrsRestarted,omitempty"`
}
