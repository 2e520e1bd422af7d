package reason

import "github.com/rook-clusterset/rook-clusterset/api/advice"

// remedy has the class of a state and what to do about it. For a state that is in progress, the text says what to do
// if it lasts. Commands in a text must be safe to paste, so one that stops a daemon is only in the documentation.
type remedy struct {
	class Class
	// text can contain NAMESPACE, and DAEMON for the state of a daemon.
	text string
}

// The placeholders in the text of a remedy.
const (
	anyNamespace = "NAMESPACE"
	anyDaemon    = "DAEMON"
)

var (
	runCheck   = advice.Check(anyNamespace).After("Solve the first problem that this command finds")
	runPlan    = advice.Plan(anyNamespace).After("See what the migration waits for")
	seeCluster = advice.Describe(anyNamespace, "cephcluster").After("See what Rook waits for")
)

// RestoreAddresses is the remedy for daemons that advertise global IPs that Globalnet has released.
const RestoreAddresses = "Restore the lost addresses, which doesn't restart any daemon " +
	"(docs/recovery.md#restore-lost-global-ips)."

const (
	readRookLog = "Read the log of Rook's operator."
	seeRecovery = "Bring the other mons back. If they are lost, follow docs/recovery.md."
	renewToken  = "Run the command connect for this peer again, or remove a former peer " +
		"(docs/connect.md#stale-peer-tokens)."
)

// remedies has each state of a daemon, of a CephCluster and of a migration.
var remedies = map[Code]remedy{
	// States of a daemon.
	WriteDenied: {Unhealthy, "Allow the write, as the message says. The leader repeats it."},
	HostNetwork: {
		Unhealthy,
		"Take the daemon off the host network (docs/requirements.md#networks), or let the peers reach its node.",
	},
	ExportMissing:   {InProgress, runCheck},
	ExportPostponed: {InProgress, "Check that Submariner's Globalnet runs. " + RestoreAddresses},
	ExportWithdrawn: {Unhealthy, RestoreAddresses + " Exporting then continues by itself."},
	ExportForeign: {
		Unhealthy, "If the daemon does not run and no other client needs the export, delete the export. " +
			"rook-clusterset then creates its own.",
	},
	ExportNotValid: {InProgress, "Solve the problem that the MCS implementation reports in the parentheses."},
	NamespaceRestricted: {
		Unhealthy, "Allow namespace NAMESPACE in Submariner's Lighthouse (docs/messages.md#namespace_restricted).",
	},
	ExportStuck: {
		Unhealthy, "Install the ServiceExport CRD of Submariner, or upgrade Lighthouse. Then restart its agent.",
	},
	AddressUnknown: {InProgress, runCheck},
	NoAnswer:       {InProgress, "Check that the MCS implementation runs. If only DNS is used, check --cluster-id."},
	GlobalIPNotAllocated: {
		InProgress, advice.Describe(anyNamespace, "globalingressip/"+anyDaemon).After("See what Globalnet reports"),
	},
	ClusterIDUnknown: {Unhealthy, "Set --cluster-id in the Deployment rook-clusterset."},
	DNSFailed: {
		Unhealthy, "Check that CoreDNS forwards clusterset.local, that Lighthouse's DNS runs, and that no " +
			"NetworkPolicy blocks DNS.",
	},
	SourceUnreadable: {Unknown, "Solve the error in the parentheses."},
	SeveralExporters: {Unhealthy, advice.DiagnoseSubmariner().After("Check Globalnet")},
	SourcesDisagree:  {Unhealthy, "Restart the agent of Submariner's Lighthouse, which can report an old address."},
	ServiceAddress: {
		Unhealthy, "Run Submariner with Globalnet. If the networks of the clusters don't overlap, peers can use the " +
			"ClusterIPs, and you don't need rook-clusterset.",
	},
	OutsideGlobalCIDR: {
		Unhealthy, "Check --global-cidr and --cluster-id (docs/troubleshooting.md#clusterset). If they are right, " +
			"correct the object in the parentheses.",
	},
	UsedByAnother: {
		Unhealthy, "Give the daemon that does not advertise this address a new export " +
			"(docs/messages.md#used_by_another_daemon).",
	},
	RangeFull: {Unhealthy, "For an OSD, widen the range (docs/load-balancer.md#grow-the-range)."},
	LoadBalancerPending: {
		InProgress,
		advice.Check(anyNamespace).After("In the delegated mode, read the events of the Service. Otherwise run"),
	},
	LoadBalancerUnsuitable: {
		Unhealthy, "Check the annotations for your load balancer, and its pool (docs/load-balancer.md#delegated). " +
			"If it cannot assign the address, use the routed mode.",
	},
	ServedByFallback: {Unhealthy, "Repair Submariner or kube-proxy (docs/fallback.md)."},
	NoDeployment:     {InProgress, readRookLog},
	KeepsClusterIP:   {InProgress, runPlan},
	AddressForeign:   {InProgress, advice.Check(anyNamespace).After("Check the range of global IPs")},
	NotStarted: {
		Unhealthy, "Find out why its pod did not start, or what blocks its address (docs/messages.md#not_started).",
	},
	DaemonUnreachable: {
		Unhealthy, "Find out which nodes are affected, and look for a firewall rule there " +
			"(docs/messages.md#daemon_unreachable). " + runCheck,
	},
	NotAdvertised: {InProgress, runPlan},
	EndpointWrong: {InProgress, runCheck},
	AddressDrifted: {
		Unhealthy, "With Submariner, restore the old address. If that isn't possible, the mon has to move or be " +
			"replaced, which needs a quorum (docs/recovery.md).",
	},
	MonReplacing: {Healthy, readRookLog},
	MonMoving:    {InProgress, runPlan},
	AtClusterIP:  {class: Healthy},
	Leaving:      {class: Healthy},
	OK:           {class: Healthy},

	// States of a CephCluster or a namespace.
	Served: {class: Healthy},
	NamespaceNotEnabled: {
		Unhealthy, advice.Plan(anyNamespace).After("If a peer uses this CephCluster, see how to enable it"),
	},
	NamespaceDisabled: {Unhealthy, "If Ceph runs there, enable it again, or finish the way back (docs/uninstall.md)."},
	NoRights: {
		Unhealthy, "Apply the installation of rook-clusterset again, with NAMESPACE among its namespaces " +
			"(docs/install.md#name-rooks-namespaces).",
	},
	WebhookUnserved: {Unhealthy, "Start the replicas of rook-clusterset (docs/operate.md#no-replica-runs)."},
	ClusterUnknown:  {Unknown, advice.GetClusters().After("Check the namespace and the name")},
	ClusterDeleting: {InProgress, seeCluster},
	NetworkUnsupported: {
		Unhealthy, "Remove the setting in the parentheses (docs/requirements.md#cephcluster).",
	},
	ExternalCluster:     {class: Healthy},
	VersionTooOld:       {Unhealthy, "Upgrade to Rook 1.18.9 and Ceph 17.2.6 or later."},
	NoServiceExportKind: {Unhealthy, "Install an MCS implementation, such as Submariner."},
	SettingInvalid:      {Unhealthy, "Correct this label or annotation. No step of a migration begins until then."},
	RangeInvalid: {
		Unhealthy, "Correct the annotation of namespace NAMESPACE. Running daemons keep their addresses meanwhile.",
	},
	Migrating:        {InProgress, runPlan},
	RollingBack:      {InProgress, runPlan},
	MigrationStuck:   {Unhealthy, runPlan},
	RolledBack:       {class: Healthy},
	MoveForeign:      {Unhealthy, "Delete MonMove current in namespace NAMESPACE. No mon can move until then."},
	PeerCIDROverlaps: {Unhealthy, "Give each cluster its own range of global IPs."},
	StatusNotStored: {
		Unhealthy, "Solve the error in the parentheses. If the object is too large or invalid, delete it.",
	},
	MonsUnreachable:  {Unhealthy, runCheck},
	QuorumEndangered: {Unhealthy, "Do not restart any mon. " + runCheck},
	PeerTokenRight:   {class: Healthy},
	PeerTokenStale: {
		InProgress, "Check that Rook's operator runs and finishes its reconcile. Then check for a Service of a mon " +
			"that Rook has removed (docs/troubleshooting.md#rook-has-left-the-service-of-a-mon).",
	},

	// States of the tokens that peers have stored.
	PeersUpToDate:     {class: Healthy},
	PeerTokenOutdated: {Unhealthy, renewToken},
	PeerRecordInvalid: {
		Unhealthy, "Remove this key from ConfigMap rook-clusterset-peer-tokens (docs/connect.md#stale-peer-tokens).",
	},

	// Steps of a migration. An unhealthy step makes the migration stuck at once.
	MigrationDone:       {class: Healthy},
	RollbackDone:        {class: Healthy},
	MigrationIncomplete: {InProgress, "Follow the advice for these daemons (docs/messages.md#migration_incomplete)."},
	MigrationOff: {
		InProgress, advice.Plan(anyNamespace).After("When you want to continue, see how"),
	},
	NoFailover:       {Unhealthy, "Change the setting that the message names."},
	ReconcileSkipped: {InProgress, "Remove the label after the maintenance."},
	ClusterNotReady:  {InProgress, seeCluster},
	StatusOld:        {InProgress, "Start Rook's operator, or a mgr."},
	OutsideNetwork: {
		Unhealthy, "Add the range of global IPs to Ceph's public_network (docs/messages.md#outside_public_network).",
	},
	CephUnhealthy:   {InProgress, "Solve the problems that ceph health detail shows."},
	MonCountDiffers: {InProgress, readRookLog},
	Unavailable:     {InProgress, "Look at the pod of the daemon that is not available."},
	Settling:        {InProgress, advice.Get(anyNamespace, "pods").After("Look for a daemon that keeps restarting")},
	MonStopped:      {InProgress, readRookLog},
	MonReplaced:     {InProgress, runPlan},
	MonNotReplaced:  {Unhealthy, "Solve the error in the log of Rook's operator (docs/messages.md#mon_not_replaced)."},
	MonLeftBehind:   {InProgress, "Delete the Deployment and the Service of the mon that Rook has replaced."},
	MoveImpossible: {
		Unhealthy, "Solve the problem that the message names. If you cannot, let Rook replace the mons " +
			"(docs/migration.md#select-the-method).",
	},
	NewAddressUnreachable: {Unhealthy, "Check that no firewall or NetworkPolicy blocks the address. " + runCheck},
	AddressUnchecked: {
		Unknown, "Allow these connections (docs/migration.md#network-policies). To do without the checks, start " +
			"rook-clusterset with --connect-to-daemons=false.",
	},
	CannotStart: {
		InProgress, "Uncordon the node or bring it back when its maintenance is over. The migration then continues.",
	},
	OSDSkipped: {
		InProgress, "Check that the node of the OSD isn't cordoned, and that spec.storage of the CephCluster still " +
			"includes it (docs/messages.md#osd_skipped).",
	},
	NodeAway: {
		InProgress, "Bring the node back. If it has no volumes of this cluster, or reboots before it returns, add " +
			"it to the annotation rook-clusterset.io/ignore-nodes of namespace NAMESPACE.",
	},
	PodRestarts:      {InProgress, runPlan},
	OSDUpdateStarted: {InProgress, readRookLog},
	OSDUpdateStopped: {InProgress, runPlan},
	NoQuorum:         {Unhealthy, seeRecovery},
	MonHostSpreading: {InProgress, "Check that Rook's operator runs and finishes its reconcile."},
	MonMoved:         {InProgress, runPlan},
	MonNotMoved: {
		Unhealthy, advice.Describe(anyNamespace, "cephcluster").After("Solve the cause in the events"),
	},
	MonWaitsForQuorum: {Unhealthy, seeRecovery},
	MonUnreachable:    {Unhealthy, runCheck},
	MoveUnconfirmed: {
		Unhealthy, "Check that the MutatingAdmissionPolicy rook-clusterset-move-mon is installed, and that the " +
			"migration is not suspended (docs/migration-internals.md#if-the-monmove-is-lost-or-restored).",
	},
	DaemonRestarts: {InProgress, runPlan},
	PodIPRestored:  {InProgress, runPlan},
	StepFailed:     {InProgress, "Solve the error that the message quotes."},
	NotRewritten:   {Unhealthy, runCheck},
}
