// Package reason defines the codes with which rook-clusterset explains a decision or a state, in admission responses,
// logs, metrics, events and the output of the commands. Each code's wording, class and remedy belong here, but the
// logic that decides when a code applies doesn't.
//
// This file defines the codes. The arguments of define are the code, its traits, the seconds after which a denied
// request may be retried, and its sentence (see meaning.go). remedies.go says what an admin can do about each state.
// docs/reference/messages.md is generated from both, and uses the comment of each group as a heading.
package reason

import (
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// Code is the stable snake_case name of a reason. The empty Code means that there is nothing to report.
type Code string

// Decisions on a Deployment.
var (
	Rewritten     = define("rewritten", 0, 0, "now advertises its global IP")
	AlreadyRight  = define("already_right", 0, 0, "doesn't need any change")
	NotRookDaemon = define("not_a_rook_daemon", WarnsWriter, 0,
		"isn't a mon or OSD that Rook created for a CephCluster in this namespace")
	Canary      = define("mon_canary", 0, 0, "is a mon canary, which doesn't serve clients")
	FloatingMon = define("floating_mon", 0, 0,
		"is a floating mon, whose address is set in a shell script")
	AddressKept           = define("address_kept", 0, 0, "keeps the address that it already advertises")
	AddressFamilyMismatch = define("address_family_mismatch", WarnsWriter, 0,
		"can't use its global IP, because it listens on a different IP family")
	GlobalIPDeferred = define("global_ip_deferred", 0, 0,
		"keeps the address that Rook gives it, because the migration is suspended or its addresses are unreachable")
	// Malformed is also used for the mon endpoints and their copies.
	Malformed = define("malformed", WarnsWriter, 0, "isn't in the format that Rook writes")
)

// States of a daemon.
var (
	WriteDenied = define("write_denied", State|Warning|Migration, 0,
		"is blocked, because the API server denies a write by rook-clusterset")
	PodRejected = define("pod_rejected", State|Warning, 0, "is down, because the API server rejects its pod")
	HostNetwork = define("host_network", State, 0,
		"runs on the host network and advertises the address of its node")
	ExportMissing   = define("export_missing", State, 0, "has no export yet")
	ExportPostponed = define("export_postponed", State|NoAllocation, 0,
		"is waiting for its ServiceExport, because lost global IPs are requested again one at a time")
	ExportWithdrawn = define("export_withdrawn", State|Warning|NoAllocation, 0,
		"has no ServiceExport, because Globalnet would give it the address of a mon")
	ExportForeign = define("export_foreign", State|Warning, 0,
		"has an export that rook-clusterset didn't create and won't change")
	ExportOfRook = define("export_of_rook", State, 0,
		"has a ServiceExport from Rook's multiClusterService, which rook-clusterset hasn't adopted yet")
	ExportNotValid      = define("export_not_valid", State, 0, "has a ServiceExport that is not Valid")
	NamespaceRestricted = define("namespace_restricted", State|Warning|Migration, 0,
		"is in a namespace that Submariner doesn't export Services from")
	ExportStuck = define("export_stuck", State|Warning, 0,
		"has a ServiceExport that doesn't show the global IP that Globalnet allocated, probably because the versions "+
			"of Lighthouse and the ServiceExport CRD don't match")
	AddressUnknown = define("address_unknown", State, 0, "has no global IP yet")
	NoAnswer       = define("no_answer", State|Warning|Unconfirmed, 0,
		"hasn't been given a global IP by the MCS implementation yet")
	GlobalIPNotAllocated = define("global_ip_not_allocated", State|Warning|Unconfirmed, 0,
		"has no global IP from Submariner's Globalnet yet")
	ClusterIDUnknown = define("cluster_id_unknown", State|Warning|Unconfirmed, 0,
		"can't be looked up, because this cluster's ID is unknown")
	LookupUnconfigured = define("lookup_unconfigured", State|Warning|Unconfirmed, 0,
		"can't be looked up, because Submariner isn't installed and no flag says which DNS name to use")
	DNSFailed = define("dns_failed", State|Warning|Unconfirmed, 0,
		"couldn't be looked up, because the DNS server failed or didn't answer in time")
	SourceUnreadable = define("source_unreadable", State|Warning|Unconfirmed, 0,
		"has an unknown global IP, because the lookup failed")
	SeveralExporters = define("several_exporters", State|Warning|Wrong|Ownership, 0,
		"shares its ServiceImport with another cluster")
	OtherExporter = define("other_exporter", State|Warning|Wrong|Ownership, 0,
		"has a ServiceImport whose only exporter isn't known to be this cluster")
	SourcesDisagree = define("sources_disagree", State|Warning|Wrong, 0,
		"is reported with more than one global IP")
	ServiceAddress = define("service_address", State|Warning|Wrong, 0,
		"was given a ClusterIP, which only works inside this cluster")
	OutsideGlobalCIDR = define("outside_global_cidr", State|Warning|Wrong, 0,
		"was given an address outside this cluster's known range of global IPs")
	UsedByAnother = define("used_by_another_daemon", State|Warning|Wrong|NoAllocation, 0,
		"was given the global IP of another daemon")
	RangeFull = define("range_full", State|Warning|NoAllocation, 0,
		"can't get a global IP, because the range of its namespace is full")
	LoadBalancerPending = define("load_balancer_pending", State, 0,
		"has a LoadBalancer Service that doesn't have an address yet")
	LoadBalancerUnsuitable = define("load_balancer_unsuitable", State|Warning|Wrong, 0,
		"didn't get the address that its LoadBalancer Service requests, or got it in a form that the nodes can't "+
			"serve")
	ServiceUnexpected = define("service_unexpected", State|Warning, 0, "has a Service with unexpected settings")
	AllocationLost    = define("allocation_lost", State|Warning, 0,
		"advertises a global IP that Globalnet no longer reserves for it")
	InternalServiceDeleted = define("internal_service_deleted", State|Warning, 0,
		"depends on an internal Service of Globalnet that is being deleted, and so no longer follows its pod")
	InternalServiceBroken = define("internal_service_broken", State|Warning, 0,
		"advertises a global IP that Globalnet's internal Service doesn't forward to it")
	ServedByFallback = define("served_by_fallback", State|Warning, 0,
		"is only reachable through a fallback Service, which works in this cluster but may not work for peers")
	NoDeployment  = define("no_deployment", State, 0, "has no Deployment")
	MonNotCreated = define("mon_not_created", State|Warning, 0,
		"is in Rook's mon list but has had no Deployment for a minute, so Rook's request to create it has probably "+
			"failed; Rook will revert its attempt and try again")
	KeepsClusterIP = define("mon_keeps_cluster_ip", State, 0,
		"was created with its ClusterIP and keeps it until it is migrated")
	AddressForeign = define("address_foreign", State, 0,
		"advertises an address that is neither its ClusterIP nor a global IP of this cluster")
	NotStarted = define("not_started", State|Warning|Migration, 0,
		"uses its pod IP for now, because a daemon of the same type went down or didn't answer at its global IP")
	DaemonUnreachable = define("daemon_unreachable", State|Warning|Migration|Probed, 0,
		"answered at its pod IP but not at the global IP that it advertises, so its clients may be stalled")
	NotAdvertised = define("not_advertised", State, 0, "does not advertise its global IP")
	EndpointWrong = define("endpoint_wrong", State, 0,
		"is listed with a different address in Rook's mon endpoints")
	AddressDrifted = define("address_drifted", State|Warning, 0,
		"advertises a global IP that its export no longer has")
	MonReplacing = define("mon_being_replaced", State, 0,
		"is part of a mon failover, in which Rook replaces a stopped mon with a new one")
	MonMoving   = define("mon_moving", State|Migration, 0, "is moving to a new address, which restarts it once")
	AtClusterIP = define("at_cluster_ip", State, 0,
		"advertises its ClusterIP, because its namespace is set to roll back")
	Leaving = define("leaving", State, 0,
		"no longer exists, and its export will be removed after the grace period")
	OK = define("ok", State, 0, "advertises its global IP")
)

// States of a CephCluster or a namespace.
var (
	Served              = define("served", 0, 0, "belongs to a supported CephCluster")
	NamespaceNotEnabled = define("namespace_not_enabled", 0, 0,
		"is in a namespace without the label rook-clusterset.io/enabled=true")
	NamespaceDisabled = define("namespace_disabled", Warning, 0,
		"is disabled but still has exported daemons, whose addresses rook-clusterset no longer maintains")
	TakeoverPending = define("takeover_pending", 0, 0,
		"belongs to a CephCluster that hasn't been taken over from Rook's multiClusterService yet")
	RooksMode = define("rooks_mode", 0, 0,
		"belongs to a CephCluster that uses Rook's multiClusterService, in a namespace that is disabled")
	RooksModeWithoutID = define("rooks_mode_without_id", Warning, 0,
		"enables multiClusterService without a clusterID, and in that state Rook never creates a mon")
	OnHostNetwork = define("on_host_network", 0, 0,
		"runs on the host network, so it doesn't need global IPs if the peer can reach its nodes")
	NoRights           = define("no_rights", Warning, 0, "is in a namespace where rook-clusterset has no permissions")
	WebhookUnserved    = define("webhook_unserved", 0, 0, "has no ready endpoints, so Rook cannot create mons or OSDs")
	ClusterUnknown     = define("cephcluster_unknown", 0, 0, "belongs to an unknown CephCluster")
	ClusterDeleting    = define("cephcluster_deleting", 0, 0, "belongs to a CephCluster that is being deleted")
	NetworkUnsupported = define("network_unsupported", Warning, 0,
		"belongs to a CephCluster whose network settings don't support global IPs")
	ExternalCluster = define("external_cluster", Warning, 0,
		"belongs to an external CephCluster, which has no daemons here")
	VersionTooOld = define("version_too_old", Warning, 0,
		"belongs to a CephCluster whose Rook or Ceph version is too old")
	NoServiceExportKind = define("no_service_export_kind", Warning, 0,
		"can't get global IPs, because its namespace doesn't use the range provider, and the ServiceExport "+
			"kind (multicluster.x-k8s.io) isn't installed")
	MonListMalformed = define("mon_list_malformed", Warning, 0,
		"has entries in the rook-ceph-mon-endpoints ConfigMap that Rook can't read")
	SettingInvalid = define("setting_invalid", State|Warning|NoAllocation, 0,
		"is blocked by an invalid setting on its namespace")
	RangeInvalid = define("range_invalid", State|Warning|Migration|NoAllocation, 0,
		"is blocked by an invalid address range on its namespace")
	Migrating   = define("migrating", 0, 0, "is being migrated to global IPs")
	RollingBack = define("rolling_back", 0, 0,
		"is being rolled back from its global IPs, because its namespace has the rook-clusterset.io/rollback=true "+
			"label")
	MigrationStuck = define("migration_stuck", 0, 0, "has a migration or rollback that is stuck")
	RolledBack     = define("rolled_back", 0, 0,
		"can't be used by peers, because its namespace has the rook-clusterset.io/rollback=true label")
	MoveForeign = define("move_foreign", Warning, 0,
		"has a MonMove that is ignored, because it was restored from a backup or created by another client")
	PeerCIDROverlaps = define("peer_cidr_overlaps", Warning, 0, "shares its range of global IPs with a peer")
	StatusNotStored  = define("status_not_stored", Warning, 0,
		"has an outdated CephClusterAddresses object, because updating it failed")
	MonsUnreachable = define("mons_unreachable", Warning, 0,
		"has mons that don't answer at their global IPs, so new clients can't connect to them from this cluster or "+
			"from a peer, although the quorum is still intact")
	RookBlocked = define("rook_blocked", Warning, 0,
		"lacks a daemon that Rook is trying to create, because rook-clusterset rejects Rook's writes")
	QuorumEndangered = define("quorum_endangered", Warning, 0,
		"could lose its quorum, because its mons don't answer at their global IPs")
)

// Requests that were rejected before a decision, or that did not wait.
var (
	HoldEnded       = define("hold_ended", 0, 0, "cannot wait any longer for its global IP")
	TooManyHeld     = define("too_many_held", 0, 10, "was not held because too many requests are waiting")
	ShuttingDown    = define("shutting_down", 0, 1, "was not held because this manager pod is stopping")
	ClientGone      = define("client_gone", 0, 0, "was cancelled by the client")
	InternalFault   = define("internal_fault", WarnsWriter, 0, "caused an internal error in rook-clusterset")
	APIServerSilent = define("api_server_silent", 0, 0,
		"can't be processed while the API server isn't responding")
	BodyRejected = define("body_rejected", 0, 0,
		"is not an AdmissionReview in JSON of at most 3 MiB, needs too much memory, or did not arrive in time")
	TooBusy = define("too_busy", 0, 0, "needs more memory than is available right now, so try again")
)

// Events about exports.
var (
	Exported         = define("exported", 0, 0, "is exported")
	AddressResolved  = define("address_resolved", 0, 0, "has a global IP")
	AddressesSwapped = define("addresses_swapped", 0, 0,
		"was given an address that another daemon still advertises, so both are being exported again")
	FallbackRemoved = define("fallback_removed", Warning, 0,
		"is unreachable for clients, because another Service took the address and port of its fallback Service")
	ExportRemoved = define("export_removed", 0, 0, "no longer needs this export, which was removed")
)

// Changes of mon addresses.
var (
	EndpointsCorrected = define("endpoints_corrected", 0, 0, "now contains the global IPs of the mons")
	HandEditCorrected  = define("hand_edit_corrected", WarnsWriter, 0,
		"was edited by hand; the mon addresses were restored")
	FirstMonStored = define("first_mon_stored", 0, 0,
		"has been stored with the global IP of the first mon; this write is refused once so that Rook reloads it")
	EndpointUnknown  = define("endpoint_unknown", 0, 0, "names a new mon whose global IP is not known yet")
	ClusterIPDropped = define("cluster_ip_dropped", 0, 0,
		"requested a global IP as its ClusterIP, which the API server would reject")
	ReloadRequested = define("reload_requested", 0, 0, "has to read the mon endpoints again")
	PeerTokenRight  = define("peer_token_right", 0, 0,
		"now contains the global IPs of the mons, and can be copied to a peer")
	PeerTokenStale = define("peer_token_stale", 0, 0,
		"may contain ClusterIPs until Rook reconciles, so don't copy it to a peer yet")
)

// States of the tokens that peers have stored.
var (
	PeersUpToDate     = define("peers_up_to_date", 0, 0, "has peers whose tokens are up to date")
	PeerTokenOutdated = define("peer_token_outdated", Warning, 0,
		"has a peer whose token is outdated, so mirroring could stop until you run connect again")
	PeerRecordInvalid = define("peer_record_invalid", Warning, 0,
		"has an invalid record of a peer token, so that token isn't being checked")
)

// Steps of a migration.
var (
	MigrationDone       = define("migration_done", Migration, 0, "has no daemons left to migrate")
	RollbackDone        = define("rollback_done", Migration, 0, "no longer has any daemons at global IPs")
	MigrationIncomplete = define("migration_incomplete", Migration, 0,
		"has daemons at the wrong addresses, which the migration can't change")
	MigrationOff = define("migration_off", Migration, 0,
		"isn't being migrated, because the migration is suspended")
	NoFailover = define("no_failover", Migration|Warning, 0,
		"can't be migrated, because Rook can't replace mons in this cluster")
	HasFloatingMon = define("has_floating_mon", Migration|Warning, 0,
		"can't be migrated as long as the cluster has a floating mon")
	MonHostFixed = define("mon_host_fixed", Migration|Warning, 0,
		"can't get a new address while a Ceph option names the mons, because Rook and its toolbox would keep using "+
			"that list")
	LegacyClients = define("legacy_clients", Migration|Warning, 0,
		"can't be replaced yet, because that could cut off volumes that were mounted with msgr1")
	ReconcileSkipped = define("do_not_reconcile", Migration, 0,
		"is waiting, because the ceph.rook.io/do-not-reconcile label has paused Rook")
	RookSkipsCluster = define("rook_skips_cluster", Migration|Warning, 0,
		"can't be migrated while Rook doesn't reconcile the CephCluster")
	ClusterNotReady = define("cephcluster_not_ready", Migration, 0,
		"is waiting for Rook to finish reconciling")
	StatusOld = define("status_old", Migration|Warning, 0,
		"is waiting for an up-to-date CephCluster status, which requires the Rook operator and a mgr to be running")
	OutsideNetwork = define("outside_public_network", Migration|Warning, 0,
		"is waiting until Ceph's public_network includes the range of global IPs")
	CephUnhealthy   = define("ceph_unhealthy", Migration, 0, "is waiting for Ceph to be healthy")
	MonCountDiffers = define("mon_count_differs", Migration, 0,
		"is waiting for the number of mons to match spec.mon.count")
	Unavailable = define("daemon_unavailable", Migration, 0,
		"is waiting for a daemon whose Deployment is not available")
	Settling   = define("settling", 0, 0, "is next, once the cluster has been healthy for a while")
	MonStopped = define("mon_stopped", Migration, 0,
		"is stopped, so that Rook replaces it with a mon at the new address")
	MonReplaced    = define("mon_replaced", Migration, 0, "was replaced by Rook")
	MonNotReplaced = define("mon_not_replaced", Migration|Warning, 0, "wasn't replaced by Rook")
	MonLeftBehind  = define("mon_left_behind", Migration|Warning, 0,
		"was replaced, but Rook left its Deployment behind, so you need to delete it")
	MoveImpossible        = define("move_impossible", Migration|Warning, 0, "cannot move")
	NewAddressUnreachable = define("new_address_unreachable", Migration|Warning|Probed, 0,
		"isn't being moved, because it can't be reached at its new address")
	AddressUnchecked = define("address_unchecked", Migration|Warning|Probed, 0,
		"can't be checked, because rook-clusterset's test connections aren't answered at any address")
	CannotStart = define("cannot_start", Migration|Warning, 0,
		"is waiting, because no node could run its new pod")
	NodeAway = define("node_away", Migration, 0,
		"is waiting for an offline node, which may only know this mon's old address")
	PodRestarts      = define("pod_restarts", Migration, 0, "restarts once, because the mon addresses are changing")
	OSDUpdateStarted = define("osd_update_started", Migration, 0,
		"is waiting while Rook restarts its OSDs, one failure domain at a time")
	OSDUpdateStopped = define("osd_update_stopped", Migration|Warning, 0,
		"has stopped Rook from restarting the remaining OSDs")
	OSDSkipped = define("osd_skipped", Migration|Warning, 0,
		"was skipped in Rook's last update of the OSDs")
	NoQuorum = define("no_quorum", Migration|Warning|Probed, 0,
		"isn't being restarted, because the other mons have no quorum at their addresses; see "+
			advice.Docs+"operate/recovery.md")
	MonHostSpreading = define("mon_host_spreading", Migration, 0,
		"is waiting until all pods have received the addresses of the other mons")
	MonMoved          = define("mon_moved", Migration, 0, "is in quorum at its new address")
	MonNotMoved       = define("mon_not_moved", Migration|Warning, 0, "keeps its old address for now")
	MonWaitsForQuorum = define("mon_waits_for_quorum", Migration|Warning, 0,
		"can't start until the other mons have a quorum, because its move has already begun")
	MonUnreachable = define("mon_unreachable", Migration|Warning|Probed, 0,
		"is waiting, because rook-clusterset can't reach one of the mons at its advertised address")
	MoveUnconfirmed = define("move_unconfirmed", State|Migration|Warning, 0,
		"may not be at the address that Rook lists, because no container has confirmed its address")
	DaemonRestarts = define("daemon_restarts", State|Migration, 0, "gets its global IP and restarts once")
	PodIPRestored  = define("pod_ip_restored", Migration, 0, "goes back to its pod IP and restarts once")
	StepFailed     = define("step_failed", Migration|Warning, 0,
		"isn't migrated yet, because a request to the API server failed; Rook is not paused in the meantime")
	NotRewritten = define("not_rewritten", Migration|Warning, 0, "didn't get its new address from the webhook")
)

// Event returns the code in CamelCase, as the reason of a Kubernetes event needs it. For example, pod_ip_restored
// becomes PodIPRestored.
func (c Code) Event() string {
	var b strings.Builder
	for word := range strings.SplitSeq(string(c), "_") {
		switch word {
		case "ip", "dns", "cidr", "id", "csi", "osd":
			b.WriteString(strings.ToUpper(word))
		case "cephcluster":
			b.WriteString("CephCluster")
		default:
			if word != "" {
				b.WriteString(strings.ToUpper(word[:1]) + word[1:])
			}
		}
	}
	return b.String()
}
