package reason

import (
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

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

// alsoRunCheck begins the last sentence of a remedy that recommends the check command. The sentences before it have to
// help without that command, because check prints them too.
const alsoRunCheck = " To rule out a problem with the installation, run check"

// WithoutCheck returns a remedy without its advice to run the check command, for printing it in that command.
func WithoutCheck(remedy advice.Text) advice.Text {
	remedy.Words, _, _ = strings.Cut(remedy.Words, alsoRunCheck)
	return remedy
}

// offered has the commands of all remedies, with their placeholders.
var offered []advice.Command

// offer registers a command, and returns the part of a remedy that ends with it.
func offer(command advice.Command, introduction string) string {
	if !slices.Contains(offered, command) {
		offered = append(offered, command)
	}
	return command.After(introduction).Words
}

// introductions has the words before the Command of a Reason, for each code that can have one.
var introductions = map[Code]string{
	WriteDenied:       "If a migration has paused Rook, resume it",
	ServedByFallback:  "Once the mons answer at their global IPs again, remove the mark that keeps the Services",
	RangeInvalid:      "To restore the annotation",
	DaemonUnreachable: "If you can't repair the network, restart the affected OSDs of one host at their pod IPs",
	MonNotMoved:       resetAttempts,
	MonNotReplaced:    resetAttempts,
}

const resetAttempts = "Once the causes are fixed, reset the count of attempts"

var (
	runCheck   = offer(advice.Check(anyNamespace), alsoRunCheck)
	runPlan    = offer(advice.Plan(anyNamespace), "Run plan to see what the migration is waiting for")
	seeCluster = offer(advice.Describe(anyNamespace, "cephcluster"), "See what Rook is waiting for")
)

// RestoreAddresses is the remedy for daemons that advertise global IPs that Globalnet has released.
const RestoreAddresses = "Restore the lost addresses, which doesn't restart any daemon " +
	"(" + advice.Docs + "operate/recovery.md#restore-lost-global-ips)."

// TakeoverPage is the URL of the steps that take a cluster over from Rook's multiClusterService.
const TakeoverPage = advice.Docs + "set-up/submariner.md#take-over-from-rooks-multiclusterservice"

// SeparateRanges is the remedy for clusters that share a range of global IPs.
const SeparateRanges = "Give each cluster its own range of global IPs. If daemons already use the range, move them " +
	"back to ClusterIPs before you change it (" + advice.Docs + "operate/operations.md#going-back-to-clusterips)."

const (
	readRookLog    = "Check the Rook operator's log."
	readManagerLog = "Look for errors in the log of the rook-clusterset pods."
	rookReconciles = "Check that the Rook operator is running and finishes reconciling."
	seeRecovery    = "Bring the other mons back. If they are lost, follow " + advice.Docs + "operate/recovery.md."
	removeRecord   = advice.Docs + "set-up/connect.md#remove-the-record-of-a-former-peer"
	renewToken     = "Run connect again for this peer (" + advice.Docs + "set-up/connect.md#renew-a-token). If it " +
		"is no longer a peer, remove its record (" + removeRecord + ")."
	reachMons = "Find out what blocks the global IPs of the mons (" +
		advice.Docs + "operate/monitoring.md#rookclustersetmonsunreachable)."
)

// remedies has an entry for every state of a daemon, a CephCluster or a migration.
var remedies = map[Code]remedy{
	// States of a daemon.
	WriteDenied: {
		Unhealthy, "Change the policy or permission that denies the write. rook-clusterset retries automatically.",
	},
	PodRejected: {
		Unhealthy, offer(advice.DescribeReplicaSets(anyNamespace, anyDaemon), "Find the cause, such as Pod "+
			"Security or a quota, in the events of its ReplicaSet"),
	},
	HostNetwork: {
		Unhealthy, "Move the daemon off the host network (" +
			advice.Docs + "set-up/install.md#cephcluster-settings), or make sure that peers can reach its node.",
	},
	ExportMissing:   {InProgress, readManagerLog + runCheck},
	ExportPostponed: {InProgress, "Check that Submariner's Globalnet is running. " + RestoreAddresses},
	ExportWithdrawn: {Unhealthy, RestoreAddresses + " Exports then resume automatically."},
	ExportForeign: {
		Unhealthy, "If the daemon doesn't advertise the export's address and nothing else needs the export, delete " +
			"it, and rook-clusterset creates its own. Otherwise keep the export, because deleting it releases the " +
			"address, and hand it over: stop the tool that manages it, and add the label " +
			"rook-clusterset.io/managed=true (" + advice.Docs + "reference/messages.md#export_foreign).",
	},
	ExportOfRook: {
		InProgress, "Keep the ServiceExport, because deleting it releases the address. " + readManagerLog + runCheck,
	},
	ExportNotValid: {
		InProgress, "Fix the problem that the MCS implementation reports in the conditions of the ServiceExport.",
	},
	NamespaceRestricted: {
		Unhealthy, "Allow namespace NAMESPACE in Submariner's Lighthouse (" +
			advice.Docs + "reference/messages.md#namespace_restricted).",
	},
	ExportStuck: {
		Unhealthy, "Apply Submariner's version of the ServiceExport CRD, or upgrade Lighthouse. Then restart the " +
			"Lighthouse agent. Don't delete the CRD, because that releases all global IPs.",
	},
	AddressUnknown: {InProgress, readManagerLog + runCheck},
	NoAnswer: {
		InProgress, "Check that the MCS implementation is running. If it isn't Submariner, also check the manager's " +
			"flags (" + advice.OtherMCSPage + ").",
	},
	LookupUnconfigured: {Unhealthy, advice.Installer{}.DescribeMCS()},
	GlobalIPNotAllocated: {
		InProgress, offer(advice.Describe(anyNamespace, "globalingressip/"+anyDaemon), "See what Globalnet reports"),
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
	SeveralExporters: {
		Unhealthy, "A shared address could lead to the peer's daemon, so run Rook in a namespace with a different " +
			"name in each cluster (" + advice.OtherMCSPage + "). " +
			offer(advice.DiagnoseSubmariner(), "If you use Submariner, check Globalnet instead"),
	},
	OtherExporter: {
		Unhealthy, "If the ServiceImport names a peer, the address leads to that peer's daemon, so run Rook in a " +
			"namespace with a different name in each cluster. Only if it names this cluster, set --cluster-id to " +
			"that name (" + advice.OtherMCSPage + "). Running daemons keep their addresses.",
	},
	SourcesDisagree: {
		Unhealthy, "Restart Submariner's Lighthouse agent, which may still be reporting an old address.",
	},
	ServiceAddress: {
		Unhealthy, "Use an MCS implementation that allocates global IPs, such as Submariner with Globalnet. If the " +
			"networks of the clusters don't overlap, peers can use the ClusterIPs, and you don't need rook-clusterset.",
	},
	OutsideGlobalCIDR: {
		Unhealthy, "Check --global-cidr and --cluster-id (" +
			advice.Docs + "operate/troubleshooting.md#clusterset). The range must not include a peer's " +
			"addresses. If both flags are correct, fix the object or the DNS record that reported the address.",
	},
	UsedByAnother: {
		Unhealthy, "Recreate the export of the daemon that doesn't advertise this address yet " +
			"(" + advice.Docs + "reference/messages.md#used_by_another_daemon).",
	},
	RangeFull: {
		Unhealthy, "If the daemon is an OSD, widen the range (" +
			advice.Docs + "set-up/range.md#grow-the-range). The other types have a fixed number of addresses, so " +
			"you have to run fewer of them.",
	},
	LoadBalancerPending: {
		InProgress, "In delegated mode, read the events of the Service. In routed mode, look for errors in the log " +
			"of the rook-clusterset pods." + runCheck,
	},
	LoadBalancerUnsuitable: {
		Unhealthy, "Correct the setup of your load balancer as the message describes (" +
			advice.Docs + "set-up/range.md#use-a-load-balancer).",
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
			"Globalnet, which could then assign another address. Until the repair is done, don't restart the " +
			"daemon and suspend any migration, because the address wouldn't reach a new pod.",
	},
	InternalServiceBroken: {
		Unhealthy, "Don't restart Globalnet, which could then assign another address (" + advice.Docs +
			"operate/recovery.md#repair-globalnets-internal-service). " +
			offer(advice.TouchService(anyNamespace, anyDaemon), "Update the daemon's own Service, so that Globalnet "+
				"writes the internal Service again with the same address"),
	},
	ServedByFallback: {
		Unhealthy, "Repair Submariner or kube-proxy (" + advice.Docs +
			"set-up/submariner.md#if-a-daemon-depends-on-a-fallback-service)." + runCheck,
	},
	NoDeployment:   {InProgress, readRookLog},
	MonNotCreated:  {InProgress, readRookLog},
	KeepsClusterIP: {InProgress, runPlan},
	AddressForeign: {
		InProgress, "Verify this cluster's range of global IPs (" + advice.Docs +
			"operate/troubleshooting.md#clusterset). If it is correct, the migration gives the daemon a global IP.",
	},
	NotStarted: {
		Unhealthy, "Find out why the pod didn't start, or what is blocking its address " +
			"(" + advice.Docs + "reference/messages.md#not_started).",
	},
	DaemonUnreachable: {
		Unhealthy, "Find out which nodes are affected, and look for a firewall rule there " +
			"(" + advice.Docs + "reference/messages.md#daemon_unreachable)." + runCheck,
	},
	NotAdvertised: {InProgress, runPlan},
	EndpointWrong: {InProgress, rookReconciles + runCheck},
	AddressDrifted: {
		Unhealthy, "If you use Submariner, restore the old address. Otherwise the mon has to be moved or replaced, " +
			"which requires a quorum (" + advice.Docs + "operate/recovery.md#a-mon-has-lost-its-global-ip).",
	},
	MonReplacing: {Healthy, readRookLog},
	MonMoving:    {InProgress, runPlan},
	AtClusterIP:  {class: Healthy},
	Leaving:      {class: Healthy},
	OK:           {class: Healthy},

	// States of a CephCluster or a namespace.
	Served: {class: Healthy},
	NamespaceNotEnabled: {
		Unhealthy, offer(advice.Plan(anyNamespace), "If peers need this CephCluster, run plan to see how to enable it"),
	},
	NamespaceDisabled: {
		Unhealthy, "If Ceph still runs in this namespace, enable the namespace again. To stop using global IPs, " +
			"keep it enabled until a rollback is done (" +
			advice.Docs + "operate/operations.md#going-back-to-clusterips).",
	},
	TakeoverPending: {
		Unhealthy, "Enable the namespace first, and only then turn off multiClusterService (" + TakeoverPage + ").",
	},
	RooksMode: {class: Healthy},
	RooksModeWithoutID: {
		Unhealthy, "To get global IPs from rook-clusterset, which doesn't need that setting, first give namespace " +
			"NAMESPACE the label rook-clusterset.io/enabled=true, and then set " +
			"spec.network.multiClusterService.enabled to false. If Ceph already runs there, that restarts daemons, " +
			"so run plan first. To use Rook's mode instead, set " +
			"spec.network.multiClusterService.clusterID to this cluster's ID in the clusterset.",
	},
	OnHostNetwork: {class: Healthy},
	NoRights: {
		Unhealthy, "Add NAMESPACE to the namespaces of your rook-clusterset installation, and apply it again " +
			"(" + advice.Docs + "set-up/install.md#name-rooks-namespaces).",
	},
	WebhookUnserved: {
		Unhealthy, "Get the manager running again (" +
			advice.Docs + "operate/operations.md#the-manager-is-down).",
	},
	ClusterUnknown:  {Unknown, offer(advice.GetClusters(), "Check the namespace and the name")},
	ClusterDeleting: {InProgress, seeCluster},
	NetworkUnsupported: {
		Unhealthy, "Change the setting that the message names (" +
			advice.Docs + "set-up/install.md#cephcluster-settings).",
	},
	ExternalCluster: {class: Healthy},
	VersionTooOld:   {Unhealthy, "Upgrade to Rook 1.18.9 and Ceph 17.2.6 or later."},
	NoServiceExportKind: {
		Unhealthy, "For the range provider, annotate namespace NAMESPACE with a range " +
			"(" + advice.Docs + "set-up/range.md#enable-the-provider). For the mcs provider, install Submariner.",
	},
	MonListMalformed: {
		Unhealthy, "Edit the data key of that ConfigMap, so that it only has entries of the form ID=IP:PORT, " +
			"separated by commas.",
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
	PeerCIDROverlaps: {Unhealthy, SeparateRanges},
	StatusNotStored: {
		Unhealthy, "The update is retried. If the API server rejects the object as too large or invalid, delete the " +
			"object so that it is recreated. It only has room for 5,000 OSDs.",
	},
	MonsUnreachable: {Unhealthy, reachMons + runCheck},
	RookBlocked: {
		InProgress, "Fix the cause that the message names, and Rook succeeds at its next attempt (" +
			advice.Docs + "operate/monitoring.md#rookclustersetrookblocked)." + runCheck,
	},
	QuorumEndangered: {Unhealthy, "Don't restart or replace any mon. " + reachMons + runCheck},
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
			"(" + removeRecord + ").",
	},

	// Steps of a migration. If a step is Unhealthy, the migration counts as stuck immediately.
	MigrationDone: {class: Healthy},
	RollbackDone:  {class: Healthy},
	MigrationIncomplete: {
		InProgress, "Follow the advice that status prints for each of these daemons " +
			"(" + advice.Docs + "reference/messages.md#migration_incomplete).",
	},
	MigrationOff: {
		InProgress, offer(advice.LabelNamespace(anyNamespace, migrateLabel, "true"), "To resume the migration"),
	},
	NoFailover: {Unhealthy, "Change the setting that keeps Rook from replacing mons."},
	HasFloatingMon: {
		Unhealthy, "Replace the floating mon with an ordinary one. On two nodes, Rook only runs three ordinary mons " +
			"if you add a third node or set spec.mon.allowMultiplePerNode, and with that setting, losing the node " +
			"with two mons stops Ceph (" + advice.Docs + "set-up/migration.md#clusters-with-a-floating-mon).",
	},
	MonHostFixed: {
		Unhealthy, "Remove that option. Rook gives the current mon addresses to its daemons, its toolbox and the CSI " +
			"driver by itself.",
	},
	RookSkipsCluster: {
		Unhealthy, "Make that change, so that Rook reconciles again. The migration depends on Rook to publish the " +
			"new addresses, and to replace a mon that fails.",
	},
	LegacyClients: {
		Unhealthy, "One at a time, drain the nodes that mounted volumes before msgr2 was required. Then confirm the " +
			"replacement by giving the namespace the rook-clusterset.io/mon-migration=replace label (" +
			advice.Docs + "set-up/migration.md#clients-that-still-use-msgr1).",
	},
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
	Settling:        {InProgress, offer(advice.Get(anyNamespace, "pods"), "Look for a daemon that keeps restarting")},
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
	NewAddressUnreachable: {Unhealthy, "Check that no firewall or NetworkPolicy blocks the address." + runCheck},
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
	MonHostSpreading: {InProgress, rookReconciles},
	MonMoved:         {InProgress, runPlan},
	MonNotMoved: {
		Unhealthy, offer(advice.Describe(anyNamespace, "cephcluster"), "Look for the cause in the events"),
	},
	MonWaitsForQuorum: {
		Unhealthy, "Don't touch this mon, and bring the other mons back. If they are lost, follow " +
			advice.Docs + "operate/recovery.md#a-mon-waits-for-a-quorum.",
	},
	MonUnreachable: {
		Unhealthy, "Probe from every node, and look for a firewall rule or a NetworkPolicy that blocks the address (" +
			advice.Docs + "reference/messages.md#mon_unreachable)." + runCheck,
	},
	MoveUnconfirmed: {
		Unhealthy, "Check that the rook-clusterset-move-mon MutatingAdmissionPolicy is installed, and that the " +
			"migration isn't suspended (" +
			advice.Docs + "set-up/migration.md#if-the-monmove-is-lost-or-restored).",
	},
	DaemonRestarts: {InProgress, runPlan},
	PodIPRestored:  {InProgress, runPlan},
	StepFailed: {
		InProgress, "The step is retried. If it keeps failing, check that the API server is healthy and accepts the " +
			"request.",
	},
	NotRewritten: {
		Unhealthy, "Make sure that the API server calls the webhook (" +
			advice.Docs + "operate/troubleshooting.md#admission). The step is then retried." + runCheck,
	},
}
