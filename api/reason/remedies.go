package reason

import "github.com/rook-clusterset/rook-clusterset/api/advice"

// remedy is the class of a state and what an admin can do about it. For a state that is in progress, the text says what
// to do if it lasts too long. Every command in a text must be safe to paste, so commands that stop a daemon only appear
// in the documentation.
type remedy struct {
	class Class
	// text may contain the placeholder NAMESPACE and, for the state of a daemon, DAEMON.
	text string
}

// The placeholders in the text of a remedy.
const (
	anyNamespace = "NAMESPACE"
	anyDaemon    = "DAEMON"
)

// migrateLabel repeats v1alpha1.MigrateLabel, because importing that package would create a cycle.
const migrateLabel = "rook-clusterset.io/migrate"

var (
	runCheck   = advice.Check(anyNamespace).After("Run check, and fix the first problem that it reports")
	runPlan    = advice.Plan(anyNamespace).After("Run plan to see what the migration is waiting for")
	seeCluster = advice.Describe(anyNamespace, "cephcluster").After("See what Rook is waiting for")
)

// RestoreAddresses is the remedy for daemons that advertise global IPs that Globalnet has released.
const RestoreAddresses = "Restore the lost addresses, which doesn't restart any daemon " +
	"(" + advice.Docs + "operate/recovery.md#restore-lost-global-ips)."

const (
	readRookLog = "Check the Rook operator's log."
	seeRecovery = "Bring the other mons back. If they are lost, follow " + advice.Docs + "operate/recovery.md."
	renewToken  = "Run connect again for this peer. If it is no longer a peer, remove its record " +
		"(" + advice.Docs + "set-up/connect.md#stale-peer-tokens)."
)

// remedies has an entry for every state of a daemon, a CephCluster or a migration.
var remedies = map[Code]remedy{
	// States of a daemon.
	WriteDenied: {
		Unhealthy, "Change the policy or permission that denies the write. rook-clusterset retries automatically.",
	},
	PodRejected: {
		Unhealthy, advice.Describe(anyNamespace, "replicaset/"+anyDaemon).After("Find the cause, such as Pod " +
			"Security or a quota, in the events of its ReplicaSet"),
	},
	HostNetwork: {
		Unhealthy, "Move the daemon off the host network (" +
			advice.Docs + "set-up/requirements.md#networks), or make sure that peers can reach its node.",
	},
	ExportMissing:   {InProgress, runCheck},
	ExportPostponed: {InProgress, "Check that Submariner's Globalnet is running. " + RestoreAddresses},
	ExportWithdrawn: {Unhealthy, RestoreAddresses + " Exports then resume automatically."},
	ExportForeign: {
		Unhealthy, "If the daemon isn't running and nothing else needs the export, delete the export. " +
			"rook-clusterset then creates its own.",
	},
	ExportNotValid: {
		InProgress, "Fix the problem that the MCS implementation reports in the conditions of the ServiceExport.",
	},
	NamespaceRestricted: {
		Unhealthy, "Allow namespace NAMESPACE in Submariner's Lighthouse (" +
			advice.Docs + "reference/messages.md#namespace_restricted).",
	},
	ExportStuck: {
		Unhealthy, "Install Submariner's version of the ServiceExport CRD, or upgrade Lighthouse. Then restart the " +
			"Lighthouse agent.",
	},
	AddressUnknown: {InProgress, runCheck},
	NoAnswer: {
		InProgress, "Check that the MCS implementation is running. If addresses are only looked up in DNS, also " +
			"check --cluster-id.",
	},
	GlobalIPNotAllocated: {
		InProgress, advice.Describe(anyNamespace, "globalingressip/"+anyDaemon).After("See what Globalnet reports"),
	},
	ClusterIDUnknown: {Unhealthy, advice.Installer{}.SetClusterID()},
	DNSFailed: {
		Unhealthy, "Check that CoreDNS forwards clusterset.local, that the Lighthouse DNS server is running, and " +
			"that no NetworkPolicy blocks DNS.",
	},
	SourceUnreadable: {
		Unknown, "The lookup is retried. If it keeps failing, check that the API server is reachable and that RBAC " +
			"allows reading the object.",
	},
	SeveralExporters: {Unhealthy, advice.DiagnoseSubmariner().After("Check Globalnet")},
	SourcesDisagree: {
		Unhealthy, "Restart Submariner's Lighthouse agent, which may still be reporting an old address.",
	},
	ServiceAddress: {
		Unhealthy, "Run Submariner with Globalnet. If the networks of the clusters don't overlap, peers can use the " +
			"ClusterIPs, and you don't need rook-clusterset.",
	},
	OutsideGlobalCIDR: {
		Unhealthy, "Check --global-cidr and --cluster-id (" +
			advice.Docs + "operate/troubleshooting.md#clusterset). If both are correct, fix the object that " +
			"reported the address.",
	},
	UsedByAnother: {
		Unhealthy, "Recreate the export of the daemon that doesn't advertise this address yet " +
			"(" + advice.Docs + "reference/messages.md#used_by_another_daemon).",
	},
	RangeFull: {
		Unhealthy, "If the daemon is an OSD, widen the range (" +
			advice.Docs + "set-up/range.md#grow-the-range).",
	},
	LoadBalancerPending: {
		InProgress,
		advice.Check(anyNamespace).After("In delegated mode, read the events of the Service. Otherwise, run check"),
	},
	LoadBalancerUnsuitable: {
		Unhealthy, "Check your load balancer's annotations and address pool (" +
			advice.Docs + "set-up/range.md#delegated). If it can't assign the requested address, " +
			"use routed mode.",
	},
	ServiceUnexpected: {
		Unhealthy, "Don't delete the Service, because that can release its address. The manager corrects the " +
			"Services that it has created, so check that it is running. Rook corrects the Service of a mon in its " +
			"next reconcile.",
	},
	AllocationLost: {
		Unhealthy, "Act soon, because Globalnet can give the address to another Service. " + RestoreAddresses,
	},
	InternalServiceDeleted: {
		Unhealthy, "Let the deletion finish, and make Globalnet create the internal Service again with the same " +
			"address (" + advice.Docs + "operate/recovery.md#repair-globalnets-internal-service). Don't restart " +
			"Globalnet, which could then assign another address.",
	},
	InternalServiceBroken: {
		Unhealthy, "Don't restart Globalnet, which could then assign another address (" + advice.Docs +
			"operate/recovery.md#repair-globalnets-internal-service). " +
			advice.TouchService(anyNamespace, anyDaemon).After("Update the daemon's own Service, so that Globalnet "+
				"writes the internal Service again with the same address"),
	},
	ServedByFallback: {Unhealthy, "Repair Submariner or kube-proxy (" + advice.Docs + "set-up/fallback.md)."},
	NoDeployment:     {InProgress, readRookLog},
	KeepsClusterIP:   {InProgress, runPlan},
	AddressForeign:   {InProgress, advice.Check(anyNamespace).After("Run check to verify the range of global IPs")},
	NotStarted: {
		Unhealthy, "Find out why the pod didn't start, or what is blocking its address " +
			"(" + advice.Docs + "reference/messages.md#not_started).",
	},
	DaemonUnreachable: {
		Unhealthy, "Find out which nodes are affected, and look for a firewall rule there " +
			"(" + advice.Docs + "reference/messages.md#daemon_unreachable). " + runCheck,
	},
	NotAdvertised: {InProgress, runPlan},
	EndpointWrong: {InProgress, runCheck},
	AddressDrifted: {
		Unhealthy, "If you use Submariner, restore the old address. Otherwise the mon has to be moved or replaced, " +
			"which requires a quorum (" + advice.Docs + "operate/recovery.md).",
	},
	MonReplacing: {Healthy, readRookLog},
	MonMoving:    {InProgress, runPlan},
	AtClusterIP:  {class: Healthy},
	Leaving:      {class: Healthy},
	OK:           {class: Healthy},

	// States of a CephCluster or a namespace.
	Served: {class: Healthy},
	NamespaceNotEnabled: {
		Unhealthy, advice.Plan(anyNamespace).After("If peers need this CephCluster, run plan to see how to enable it"),
	},
	NamespaceDisabled: {
		Unhealthy, "If Ceph still runs in this namespace, enable the namespace again or finish the rollback " +
			"(" + advice.Docs + "operate/uninstall.md).",
	},
	NoRights: {
		Unhealthy, "Add NAMESPACE to the namespaces of your rook-clusterset installation, and apply it again " +
			"(" + advice.Docs + "set-up/install.md#name-rooks-namespaces).",
	},
	WebhookUnserved: {
		Unhealthy, "Get the manager running again (" +
			advice.Docs + "operate/operations.md#the-manager-is-down).",
	},
	ClusterUnknown:  {Unknown, advice.GetClusters().After("Check the namespace and the name")},
	ClusterDeleting: {InProgress, seeCluster},
	NetworkUnsupported: {
		Unhealthy, "Remove the unsupported setting from the CephCluster (" +
			advice.Docs + "set-up/requirements.md#cephcluster).",
	},
	ExternalCluster: {class: Healthy},
	VersionTooOld:   {Unhealthy, "Upgrade to Rook 1.18.9 and Ceph 17.2.6 or later."},
	NoServiceExportKind: {
		Unhealthy, "For the range provider, annotate namespace NAMESPACE with a range " +
			"(" + advice.Docs + "set-up/range.md#enable-it). For the mcs provider, install Submariner.",
	},
	SettingInvalid: {
		Unhealthy, "Correct the label or annotation. The migration won't start another step until you do.",
	},
	RangeInvalid: {
		Unhealthy, "Correct the annotation of namespace NAMESPACE, or the ranges that the installation allows " +
			"(" +
			advice.Docs + "operate/troubleshooting.md#range). Running daemons keep their addresses in the meantime.",
	},
	Migrating:      {InProgress, runPlan},
	RollingBack:    {InProgress, runPlan},
	MigrationStuck: {Unhealthy, runPlan},
	RolledBack:     {class: Healthy},
	MoveForeign: {
		Unhealthy, "Delete the MonMove named current in namespace NAMESPACE. Mons can't move until you do.",
	},
	PeerCIDROverlaps: {Unhealthy, "Give each cluster its own range of global IPs."},
	StatusNotStored: {
		Unhealthy, "The update is retried. If the API server rejects the object as too large or invalid, delete the " +
			"object so that it is recreated.",
	},
	MonsUnreachable:  {Unhealthy, runCheck},
	RookBlocked:      {InProgress, runCheck},
	QuorumEndangered: {Unhealthy, "Don't restart any mon. " + runCheck},
	PeerTokenRight:   {class: Healthy},
	PeerTokenStale: {
		InProgress, "Check that the Rook operator is running and finishes reconciling. Then look for a leftover " +
			"Service of a removed mon (" +
			advice.Docs + "operate/troubleshooting.md#rook-has-left-the-service-of-a-mon).",
	},

	// States of the tokens that peers have stored.
	PeersUpToDate:     {class: Healthy},
	PeerTokenOutdated: {Unhealthy, renewToken},
	PeerRecordInvalid: {
		Unhealthy, "Remove the invalid key from the rook-clusterset-peer-tokens ConfigMap, and run connect again " +
			"(" + advice.Docs + "set-up/connect.md#stale-peer-tokens).",
	},

	// Steps of a migration. If a step is Unhealthy, the migration counts as stuck immediately.
	MigrationDone: {class: Healthy},
	RollbackDone:  {class: Healthy},
	MigrationIncomplete: {
		InProgress, "Follow the advice that status prints for each of these daemons " +
			"(" + advice.Docs + "reference/messages.md#migration_incomplete).",
	},
	MigrationOff: {
		InProgress, advice.LabelNamespace(anyNamespace, migrateLabel, "true").After("To resume the migration"),
	},
	NoFailover:       {Unhealthy, "Change the setting that keeps Rook from replacing mons."},
	ReconcileSkipped: {InProgress, "Remove the label when your maintenance is finished."},
	ClusterNotReady: {
		InProgress, seeCluster + " Rook also waits while Ceph says that an OSD isn't ok-to-stop, for example because " +
			"a pool has no redundancy. Only the Rook operator's log shows that.",
	},
	StatusOld: {InProgress, "Make sure that the Rook operator and a mgr are running."},
	OutsideNetwork: {
		Unhealthy, "Add the range of global IPs to Ceph's public_network (" +
			advice.Docs + "reference/messages.md#outside_public_network).",
	},
	CephUnhealthy: {
		InProgress, "Run ceph health detail in the Rook toolbox, and fix the problems that it lists.",
	},
	MonCountDiffers: {InProgress, readRookLog},
	Unavailable:     {InProgress, "Check the events and logs of the unavailable daemon's pod."},
	Settling:        {InProgress, advice.Get(anyNamespace, "pods").After("Look for a daemon that keeps restarting")},
	MonStopped:      {InProgress, readRookLog},
	MonReplaced:     {InProgress, runPlan},
	MonNotReplaced: {
		Unhealthy, "Look for the cause in the Rook operator's log (" +
			advice.Docs + "reference/messages.md#mon_not_replaced).",
	},
	MonLeftBehind: {InProgress, "Delete the Deployment and the Service of the mon that Rook has replaced."},
	MoveImpossible: {
		Unhealthy, "Remove the obstacle, or have Rook replace the mons instead (" +
			advice.Docs + "set-up/migration.md#select-the-method).",
	},
	NewAddressUnreachable: {Unhealthy, "Check that no firewall or NetworkPolicy blocks the address. " + runCheck},
	AddressUnchecked: {
		Unknown, "Allow these connections (" +
			advice.Docs + "set-up/migration.md#network-policies).",
	},
	CannotStart: {
		InProgress, "Uncordon the node or bring it back when its maintenance is over. The migration then continues.",
	},
	OSDSkipped: {
		InProgress, "Check that the node of the OSD isn't cordoned, and that spec.storage of the CephCluster still " +
			"includes it (" + advice.Docs + "reference/messages.md#osd_skipped).",
	},
	NodeAway: {
		InProgress, "Bring the node back. If it doesn't use any volumes of this cluster, or will reboot before it " +
			"returns, you can instead add it to the rook-clusterset.io/ignore-nodes annotation of namespace " +
			"NAMESPACE.",
	},
	PodRestarts:      {InProgress, runPlan},
	OSDUpdateStarted: {InProgress, readRookLog},
	OSDUpdateStopped: {InProgress, runPlan},
	NoQuorum:         {Unhealthy, seeRecovery},
	MonHostSpreading: {InProgress, "Check that the Rook operator is running and finishes reconciling."},
	MonMoved:         {InProgress, runPlan},
	MonNotMoved: {
		Unhealthy, advice.Describe(anyNamespace, "cephcluster").After("Look for the cause in the events"),
	},
	MonWaitsForQuorum: {Unhealthy, seeRecovery},
	MonUnreachable:    {Unhealthy, runCheck},
	MoveUnconfirmed: {
		Unhealthy, "Check that the rook-clusterset-move-mon MutatingAdmissionPolicy is installed, and that the " +
			"migration isn't suspended (" +
			advice.Docs + "reference/migration-internals.md#if-the-monmove-is-lost-or-restored).",
	},
	DaemonRestarts: {InProgress, runPlan},
	PodIPRestored:  {InProgress, runPlan},
	StepFailed: {
		InProgress, "The step is retried. If it keeps failing, check that the API server is healthy and accepts the " +
			"request.",
	},
	NotRewritten: {Unhealthy, runCheck},
}
