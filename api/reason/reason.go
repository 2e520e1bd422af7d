// Package reason is the table of all reasons. The same code is used in admission responses, log lines, metric labels,
// events and the output of the commands.
package reason

import "strings"

// Code is a stable snake_case name of a reason. An empty Code means that there is none.
type Code string

// Decisions on a Deployment.
var (
	Rewritten     = define("rewritten", 0, 0, "now advertises its global IP")
	AlreadyRight  = define("already_right", 0, 0, "is already as it should be")
	NotRookDaemon = define("not_a_rook_daemon", WarnsWriter, 0,
		"is not a mon or OSD that Rook wrote for a CephCluster of its namespace")
	Canary                = define("mon_canary", 0, 0, "is a mon canary, which never serves")
	FloatingMon           = define("floating_mon", 0, 0, "is a floating mon, whose address is in a shell script")
	AddressKept           = define("address_kept", 0, 0, "keeps the address that it already advertises")
	AddressFamilyMismatch = define("address_family_mismatch", WarnsWriter, 0,
		"cannot bind an address of the family of its global IP")
	// Malformed is also for the mon endpoints and their copies.
	Malformed = define("malformed", WarnsWriter, 0, "is not written as Rook writes it")
)

// States of a daemon.
var (
	WriteDenied = define("write_denied", State|Warning|Migration, 0,
		"is blocked, because the API server denies a write of rook-clusterset")
	HostNetwork = define("host_network", State, 0,
		"runs on the host network and advertises the address of its node")
	ExportMissing   = define("export_missing", State, 0, "has no export yet")
	ExportPostponed = define("export_postponed", State|NoAllocation, 0,
		"waits for its ServiceExport, because lost global IPs are requested again one at a time")
	ExportWithdrawn = define("export_withdrawn", State|Warning|NoAllocation, 0,
		"has no ServiceExport, because Globalnet would give it the address of a mon")
	ExportForeign = define("export_foreign", State|Warning, 0,
		"has an export that rook-clusterset did not create, and does not change")
	ExportNotValid      = define("export_not_valid", State, 0, "has a ServiceExport that is not Valid")
	NamespaceRestricted = define("namespace_restricted", State|Warning|Migration, 0,
		"is in a namespace from which Submariner exports nothing")
	ExportStuck = define("export_stuck", State|Warning, 0,
		"has a ServiceExport without the global IP that Globalnet allocated; "+
			"most likely the releases of Lighthouse and of the ServiceExport CRD do not match")
	AddressUnknown       = define("address_unknown", State, 0, "has no global IP yet")
	NoAnswer             = define("no_answer", State|Warning, 0, "has no global IP in any source")
	GlobalIPNotAllocated = define("global_ip_not_allocated", State|Warning, 0,
		"has no global IP from Submariner's Globalnet yet")
	ClusterIDUnknown = define("cluster_id_unknown", State|Warning, 0,
		"cannot be looked up: the ID of this cluster is not known")
	DNSFailed = define("dns_failed", State|Warning, 0,
		"could not be looked up: the DNS server failed or did not answer in time")
	SourceUnreadable = define("source_unreadable", State|Warning, 0, "could not be looked up: a source failed")
	SeveralExporters = define("several_exporters", State|Warning, 0,
		"shares its ServiceImport with another cluster")
	SourcesDisagree = define("sources_disagree", State|Warning|Wrong, 0,
		"has more than one global IP in its sources")
	ServiceAddress = define("service_address", State|Warning|Wrong, 0,
		"was given an address of a Service, which is only valid in this cluster")
	OutsideGlobalCIDR = define("outside_global_cidr", State|Warning|Wrong, 0,
		"was given an address that is not known to be in this cluster's global CIDR")
	UsedByAnother = define("used_by_another_daemon", State|Warning|Wrong|NoAllocation, 0,
		"was given the global IP of another daemon")
	RangeFull = define("range_full", State|Warning|NoAllocation, 0,
		"has no free address in the range of its namespace")
	LoadBalancerPending = define("load_balancer_pending", State, 0,
		"has a LoadBalancer Service that reports no address")
	LoadBalancerUnsuitable = define("load_balancer_unsuitable", State|Warning|Wrong, 0,
		"did not get the address that its LoadBalancer Service asks for, or not in a form that the nodes serve")
	ServedByFallback = define("served_by_fallback", State|Warning, 0,
		"depends on a fallback Service of rook-clusterset: this cluster reaches it, but peers may not")
	NoDeployment   = define("no_deployment", State, 0, "has no Deployment")
	KeepsClusterIP = define("mon_keeps_cluster_ip", State, 0,
		"was created with its ClusterIP and keeps it until it is migrated")
	AddressForeign = define("address_foreign", State, 0,
		"advertises an address that is neither its ClusterIP nor a global IP of this cluster")
	NotStarted = define("not_started", State|Warning|Migration, 0,
		"uses its pod IP for now, because a daemon of this type was down or did not answer at its global IP")
	DaemonUnreachable = define("daemon_unreachable", State|Warning|Migration|Probed, 0,
		"answered the leader at its pod IP, but not at the global IP that it advertises, so clients may be waiting")
	NotAdvertised  = define("not_advertised", State, 0, "does not advertise its global IP")
	EndpointWrong  = define("endpoint_wrong", State, 0, "has another address in Rook's mon endpoints")
	AddressDrifted = define("address_drifted", State|Warning, 0,
		"advertises a global IP that its export no longer has")
	MonReplacing = define("mon_being_replaced", State, 0,
		"belongs to a failover, in which Rook replaces a stopped mon by a new one")
	MonMoving   = define("mon_moving", State|Migration, 0, "moves to another address, and restarts once")
	AtClusterIP = define("at_cluster_ip", State, 0,
		"advertises its ClusterIP, as the rollback of its namespace demands")
	Leaving = define("leaving", State, 0,
		"no longer exists, and its export is removed after the grace period")
	OK = define("ok", State, 0, "advertises its global IP wherever it should")
)

// States of a CephCluster or a namespace.
var (
	Served              = define("served", 0, 0, "belongs to a supported CephCluster")
	NamespaceNotEnabled = define("namespace_not_enabled", 0, 0,
		"is in a namespace without the label rook-clusterset.io/enabled=true")
	NamespaceDisabled = define("namespace_disabled", Warning, 0,
		"is disabled but has exported daemons: their addresses are no longer kept, and what Rook writes is not "+
			"corrected")
	NoRights           = define("no_rights", Warning, 0, "is in a namespace in which rook-clusterset has no rights")
	WebhookUnserved    = define("webhook_unserved", 0, 0, "has no ready endpoints, so Rook cannot create mons or OSDs")
	ClusterUnknown     = define("cephcluster_unknown", 0, 0, "belongs to an unknown CephCluster")
	ClusterDeleting    = define("cephcluster_deleting", 0, 0, "belongs to a CephCluster that is being deleted")
	NetworkUnsupported = define("network_unsupported", Warning, 0,
		"belongs to a CephCluster whose network does not support global IPs")
	ExternalCluster = define("external_cluster", Warning, 0,
		"belongs to an external CephCluster, which has no daemons here")
	VersionTooOld       = define("version_too_old", Warning, 0, "belongs to a CephCluster of a release that is too old")
	NoServiceExportKind = define("no_service_export_kind", Warning, 0,
		"cannot be exported: the ServiceExport kind (multicluster.x-k8s.io) is not installed")
	SettingInvalid = define("setting_invalid", State|Warning|NoAllocation, 0,
		"is in a namespace with a wrong setting")
	RangeInvalid = define("range_invalid", State|Warning|Migration|NoAllocation, 0,
		"is in a namespace whose range of global IPs or source ranges cannot be used as they are set")
	Migrating   = define("migrating", 0, 0, "is being migrated to global IPs")
	RollingBack = define("rolling_back", 0, 0,
		"leaves its global IPs, because its namespace has the label rook-clusterset.io/rollback=true")
	MigrationStuck = define("migration_stuck", 0, 0, "has a migration or a rollback that does not continue")
	RolledBack     = define("rolled_back", 0, 0,
		"is in a namespace with the label rook-clusterset.io/rollback=true, so peers cannot use it")
	MoveForeign = define("move_foreign", Warning, 0,
		"is in a namespace with a MonMove from a backup or from another client, which has no effect")
	PeerCIDROverlaps = define("peer_cidr_overlaps", Warning, 0, "shares its range of global IPs with a peer")
	StatusNotStored  = define("status_not_stored", Warning, 0,
		"has an outdated CephClusterAddresses, because a write failed")
	MonsUnreachable = define("mons_unreachable", Warning, 0,
		"has mons that do not answer at their global IPs: peers cannot use them, but they have their quorum")
	QuorumEndangered = define("quorum_endangered", Warning, 0,
		"can lose its quorum, because its mons do not answer at their global IPs")
)

// Requests that were rejected before a decision, or that did not wait.
var (
	HoldEnded       = define("hold_ended", 0, 0, "cannot wait any longer for its global IP")
	TooManyHeld     = define("too_many_held", 0, 10, "was not held because too many requests are waiting")
	ShuttingDown    = define("shutting_down", 0, 1, "was not held because this replica is stopping")
	ClientGone      = define("client_gone", 0, 0, "was cancelled by the client")
	InternalFault   = define("internal_fault", WarnsWriter, 0, "caused an internal error in rook-clusterset")
	APIServerSilent = define("api_server_silent", 0, 0, "cannot be decided on while the API server does not answer")
	BodyRejected    = define("body_rejected", 0, 0,
		"is not an AdmissionReview in JSON of at most 3 MiB, needs too much memory, or did not arrive in time")
	TooBusy = define("too_busy", 0, 0, "needs more memory than is free now: try again")
)

// Events about exports.
var (
	Exported          = define("exported", 0, 0, "is exported")
	ServiceUnexpected = define("service_unexpected", Warning, 0,
		"has a Service that is not as it should be")
	AddressResolved  = define("address_resolved", 0, 0, "has a global IP")
	AddressesSwapped = define("addresses_swapped", 0, 0,
		"was given the address of a drifted daemon, so both are exported again")
	FallbackRemoved = define("fallback_removed", Warning, 0,
		"lost its fallback Service, because another Service has its address and port; clients cannot reach it")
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
		"contains the global IPs of the mons from now on, and can be copied to a peer")
	PeerTokenStale = define("peer_token_stale", 0, 0,
		"can contain ClusterIPs until Rook reconciles: do not copy it to a peer yet")
)

// States of the tokens that peers have stored.
var (
	PeersUpToDate     = define("peers_up_to_date", 0, 0, "has peers whose tokens need no renewal")
	PeerTokenOutdated = define("peer_token_outdated", Warning, 0,
		"has a peer whose token is outdated, so mirroring can stop: renew it with the command connect")
	PeerRecordInvalid = define("peer_record_invalid", Warning, 0,
		"has an invalid record of a peer token, which is not checked: remove its key, and run the command connect")
)

// Steps of a migration.
var (
	MigrationDone       = define("migration_done", Migration, 0, "has no daemon left to migrate")
	RollbackDone        = define("rollback_done", Migration, 0, "has no daemon at a global IP any more")
	MigrationIncomplete = define("migration_incomplete", Migration, 0,
		"has daemons at other addresses than they should have, which the migration cannot change")
	MigrationOff = define("migration_off", Migration, 0, "is not migrated, because migration is disabled")
	NoFailover   = define("no_failover", Migration|Warning, 0,
		"is not migrated, because Rook cannot replace its mons")
	ReconcileSkipped = define("do_not_reconcile", Migration, 0,
		"waits, because Rook does not reconcile with the label ceph.rook.io/do-not-reconcile")
	ClusterNotReady = define("cephcluster_not_ready", Migration, 0,
		"waits for Rook to finish its work on the CephCluster")
	StatusOld = define("status_old", Migration|Warning, 0,
		"waits for a recent status of the CephCluster: Rook's operator and a mgr have to run")
	OutsideNetwork = define("outside_public_network", Migration|Warning, 0,
		"waits until Ceph's public_network contains the range of global IPs")
	CephUnhealthy   = define("ceph_unhealthy", Migration, 0, "waits for Ceph to be healthy")
	MonCountDiffers = define("mon_count_differs", Migration, 0,
		"waits for the mons to be as many as spec.mon.count says")
	Unavailable = define("daemon_unavailable", Migration, 0,
		"waits for a daemon whose Deployment is not available")
	Settling   = define("settling", 0, 0, "is next, after the cluster has been healthy for a while")
	MonStopped = define("mon_stopped", Migration, 0,
		"is stopped, so that Rook replaces it by one at the new address")
	MonReplaced    = define("mon_replaced", Migration, 0, "was replaced by Rook")
	MonNotReplaced = define("mon_not_replaced", Migration|Warning, 0,
		"was not replaced by Rook: the log of its operator says why")
	MonLeftBehind = define("mon_left_behind", Migration|Warning, 0,
		"was replaced, but Rook failed to delete its Deployment: delete it")
	MoveImpossible        = define("move_impossible", Migration|Warning, 0, "cannot move in place")
	NewAddressUnreachable = define("new_address_unreachable", Migration|Warning|Probed, 0,
		"does not move, because its new address does not lead to it")
	AddressUnchecked = define("address_unchecked", Migration|Warning|Probed, 0,
		"can't be checked, because the leader's connections aren't answered at any address")
	CannotStart = define("cannot_start", Migration|Warning, 0,
		"waits, because no node would take its new pod")
	NodeAway = define("node_away", Migration, 0,
		"waits for a node, whose kernel may know no other mon")
	PodRestarts = define("pod_restarts", Migration, 0,
		"restarts once as part of the change of the mon addresses")
	OSDUpdateStarted = define("osd_update_started", Migration, 0,
		"lets Rook restart its OSDs, one failure domain at a time")
	OSDUpdateStopped = define("osd_update_stopped", Migration|Warning, 0,
		"no longer lets Rook restart its remaining OSDs")
	OSDSkipped = define("osd_skipped", Migration|Warning, 0,
		"was skipped in Rook's last update of the OSDs")
	NoQuorum = define("no_quorum", Migration|Warning|Probed, 0,
		"is not restarted, because the other mons have no quorum at their addresses: see docs/recovery.md")
	MonHostSpreading = define("mon_host_spreading", Migration, 0,
		"waits until all pods have the addresses of the other mons")
	MonMoved          = define("mon_moved", Migration, 0, "is in quorum at its new address")
	MonNotMoved       = define("mon_not_moved", Migration|Warning, 0, "keeps its old address for now")
	MonWaitsForQuorum = define("mon_waits_for_quorum", Migration|Warning, 0,
		"cannot start, because its move has begun and needs a quorum of the other mons")
	MonUnreachable = define("mon_unreachable", Migration|Warning|Probed, 0,
		"waits, because the leader doesn't reach a mon at the address that this mon advertises")
	MoveUnconfirmed = define("move_unconfirmed", State|Migration|Warning, 0,
		"can be at another address than Rook lists, because no container has confirmed its address")
	DaemonRestarts = define("daemon_restarts", State|Migration, 0, "gets its global IP and restarts once")
	PodIPRestored  = define("pod_ip_restored", Migration, 0, "gets its pod IP again and restarts once")
	StepFailed     = define("step_failed", Migration|Warning, 0,
		"is not migrated yet, because a request to the API server failed; Rook is not paused meanwhile")
	NotRewritten = define("not_rewritten", Migration|Warning, 0,
		"did not get its new address: check the webhook")
)

// Event returns the code in CamelCase, for the reason of a Kubernetes event.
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
