package inventory

import (
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Cluster is a CephCluster, reduced to what our decisions need, together with the settings of its namespace.
type Cluster struct {
	Namespace, Name string
	UID             types.UID
	rook.Network
	// HasGlobalIPs is true if a mon was created with a global IP. It only matters, and is only set, if the cluster's
	// network or Rook version is unsupported.
	HasGlobalIPs bool
	// Settings are the labels and annotations of the namespace, and Provider is where its global IPs come from.
	Settings settings.Namespace
	Provider Provider
	// CannotBegin is true if a migration can't begin, because all mons are at their ClusterIPs and the provider has no
	// address for any of them. New daemons then keep Rook's addresses, as they did before the namespace was enabled, so
	// that Rook can still replace a mon.
	CannotBegin bool
	// IsDeferred is true if all mons are at their ClusterIPs, and the migration is suspended or has found the new
	// addresses unreachable. ReplacesMon is true if the migration has nevertheless stopped a mon for Rook to replace.
	// See Defers for the effect.
	IsDeferred, ReplacesMon bool
	// Encrypted is true if the CephCluster enables the encryption of Ceph's traffic.
	Encrypted bool
	// RequiresMsgr2 is true if Rook creates new mons without the msgr1 port. Encryption and compression imply that too
	// (rook v1.20 ClusterSpec.RequireMsgr2). Existing mons keep their ports.
	RequiresMsgr2 bool
	// NativeMultiCluster is true if spec.network.multiClusterService is enabled, so that Rook exports the daemons
	// itself.
	NativeMultiCluster bool
	// LacksClusterID is true if that mode is on without a clusterID. Rook then looks up a DNS name that begins with a
	// dot, and never gets the address of a new mon or of an OSD (rook v1.21 pkg/operator/k8sutil/service.go).
	LacksClusterID bool
	// External is true if the CephCluster only connects to a Ceph cluster that runs elsewhere.
	External bool

	// CephVersion is the version in the CephCluster's status, such as 18.2.7-0.
	CephVersion string
	Phase       string
	// MonCount is spec.mon.count, or zero if that isn't set.
	MonCount int
	Deleting bool
	// PausedSince is when a migration paused Rook's full reconciles. It is zero if they aren't paused.
	PausedSince time.Time
	// RookSkips has the causes for which Rook doesn't reconcile the cluster, apart from rook.SkipReconcileLabel. It is
	// only complete in a Snapshot.
	RookSkips []string
	// RookVersion comes from rook.RookVersionLabel on the Deployments, because the CephCluster doesn't contain it.
	RookVersion string
	// OperatorNamespace is where the settings of Rook's operator were looked for, or empty.
	OperatorNamespace string
	// MonTimeout and MonInterval are the operator's settings for the mon health check. See Failover.WithOperator.
	MonTimeout, MonInterval rook.OperatorSetting
}

// ReadCluster converts a CephCluster. A field that is missing or has the wrong type counts as unset. The caller has to
// fill in what comes from other objects, such as the settings and, with Network.Add, the rest of the network
// configuration.
func ReadCluster(u *unstructured.Unstructured) Cluster {
	boolAt := func(path ...string) bool {
		value, _, _ := unstructured.NestedBool(u.Object, path...)
		return value
	}
	stringAt := func(path ...string) string {
		value, _, _ := unstructured.NestedString(u.Object, path...)
		return value
	}
	count, _, _ := unstructured.NestedInt64(u.Object, "spec", "mon", "count")
	c := Cluster{
		Namespace:          u.GetNamespace(),
		Name:               u.GetName(),
		UID:                u.GetUID(),
		Network:            rook.ReadNetwork(u),
		NativeMultiCluster: boolAt("spec", "network", "multiClusterService", "enabled"),
		Encrypted:          boolAt("spec", "network", "connections", "encryption", "enabled"),
		RequiresMsgr2: boolAt("spec", "network", "connections", "requireMsgr2") ||
			boolAt("spec", "network", "connections", "encryption", "enabled") ||
			boolAt("spec", "network", "connections", "compression", "enabled"),
		External:    boolAt("spec", "external", "enable"),
		CephVersion: stringAt("status", "version", "version"),
		Phase:       stringAt("status", "phase"),
		MonCount:    int(count),
		Deleting:    u.GetDeletionTimestamp() != nil,
		RookSkips:   rook.ReadSkips(u),
	}
	// Rook doesn't export a mon on the host network.
	exportsMons := c.NativeMultiCluster && c.HostNetwork == ""
	c.LacksClusterID = exportsMons && stringAt("spec", "network", "multiClusterService", "clusterID") == ""
	c.PausedSince, _ = readSkipLabel(u)
	return c
}

// IsReady reports whether Rook's last reconcile succeeded and Rook hasn't started another one.
func (c Cluster) IsReady() bool { return c.Phase == phaseReady }

// NetworkProblem returns the network setting that keeps global IPs from working, or an empty Reason.
func (c Cluster) NetworkProblem() reason.Reason {
	if c.HostNetwork != "" && c.HasGlobalIPs {
		return reason.HostNetworkAdded.In(c.HostNetwork)
	}
	return c.Obstacle(c.Provider.AllowsIPv6)
}

// Unsupported returns why we don't support the cluster, or an empty Reason if we do. An unknown version counts as
// supported, because Rook only writes the version after it has inspected the image. A cluster that already has global
// IPs stays supported even with an unsuitable network or an old Rook, because its daemons would otherwise lose their
// addresses.
func (c Cluster) Unsupported() reason.Reason {
	switch {
	case c.External:
		return reason.IsExternal.In("")
	case c.LacksClusterID:
		return reason.Reason{Code: reason.RooksModeWithoutID}
	case c.NativeMultiCluster:
		return reason.UsesRooksMode.In("spec.network.multiClusterService is enabled")
	case c.NetworkProblem().Code != "" && !c.HasGlobalIPs:
		return c.NetworkProblem()
	case c.RookTooOld() && !c.HasGlobalIPs:
		return c.ReleaseProblem()
	case rook.OlderThan(c.CephVersion, rook.MinCeph):
		return reason.CephTooOld.In("Ceph " + rook.Quote(c.CephVersion))
	}
	return reason.Reason{}
}

// RookTooOld reports whether the Rook that manages the cluster is older than rook.MinRook.
func (c Cluster) RookTooOld() bool { return rook.OlderThan(c.RookVersion, rook.MinRook) }

// ReleaseProblem returns VersionTooOld if Rook is too old, and otherwise an empty Reason.
func (c Cluster) ReleaseProblem() reason.Reason {
	if !c.RookTooOld() {
		return reason.Reason{}
	}
	return reason.RookTooOld.In("Rook " + c.RookVersion)
}

// A migration pauses Rook's full reconciles by setting rook.SkipReconcileLabel on the CephCluster. The value is this
// prefix followed by the time, which tells our pause apart from an admin's.
const (
	pausePrefix = v1alpha1.Manager + "-"
	pauseTime   = "2006-01-02T150405Z"
)

// PauseLimit is how long a pause may last, unless a mon is being replaced. After that time, the migration lets Rook
// reconcile once.
const PauseLimit = 30 * time.Minute

// PauseValue returns the value of rook.SkipReconcileLabel for a pause that begins at the given time.
func PauseValue(at time.Time) string { return pausePrefix + at.UTC().Format(pauseTime) }

// readSkipLabel interprets rook.SkipReconcileLabel on a CephCluster. If a migration has set the label, it returns when
// the pause began. If somebody else has, skipped is true.
func readSkipLabel(cluster *unstructured.Unstructured) (pausedSince time.Time, skipped bool) {
	value, labelled := cluster.GetLabels()[rook.SkipReconcileLabel]
	since, paused := strings.CutPrefix(value, pausePrefix)
	if paused {
		pausedSince, _ = time.Parse(pauseTime, since)
	}
	return pausedSince, labelled && pausedSince.IsZero()
}

// Paused reports whether a migration has paused Rook's full reconciles.
func (c Cluster) Paused() bool { return !c.PausedSince.IsZero() }

// ControlledBy returns an owner reference to the CephCluster, which makes Rook notice when the owned object is deleted.
// It doesn't set blockOwnerDeletion, because that would require the permission to update the CephCluster's finalizers.
func ControlledBy(c Cluster) metav1.OwnerReference {
	return metav1.OwnerReference{
		APIVersion:         rook.CephGroup + "/" + rook.CephAPIVersion,
		Kind:               rook.CephClusterKind,
		Name:               c.Name,
		UID:                c.UID,
		Controller:         new(true),
		BlockOwnerDeletion: new(false),
	}
}

// phaseReady is the phase of a CephCluster after a successful reconcile.
const phaseReady = "Ready"

// Controls reports whether the daemon belongs to this CephCluster, either directly or through a CephFilesystem. A
// namespace has only one CephCluster, so every CephFilesystem in it counts.
func (c Cluster) Controls(d rook.Daemon) bool {
	if d.Cluster == "" {
		return false
	}
	isOwnedByFilesystem := d.Type.OwnerKind() != rook.CephClusterKind
	return d.Cluster == c.Name || isOwnedByFilesystem
}

// PortProblem returns the setting that makes the MDS daemons or mgrs listen on unexpected ports, or an empty Reason.
// Such daemons keep their pod IPs although their type is enabled, because not even their own cluster could reach them
// at a global IP.
func (c Cluster) PortProblem() reason.Reason {
	for _, t := range c.Settings.Types {
		if c.OtherPorts(t) != "" && c.WantsGlobalIPs() {
			return reason.HasOtherPorts.In(fmt.Sprintf("each %s keeps its pod IP because of %s", t, c.OtherPorts(t)))
		}
	}
	return reason.Reason{}
}

// SkipReason returns why we leave the whole CephCluster alone, or an empty Reason if we manage it.
func (c Cluster) SkipReason() reason.Reason {
	if c.Deleting {
		return reason.BeingDeleted.In(
			"if this persists, the DeletionIsBlocked condition shows what Rook is waiting for")
	}
	if skip := c.Unsupported(); skip.Code != "" {
		return skip
	}
	if c.Provider.LacksExportKind && c.WantsGlobalIPs() {
		return reason.Reason{Code: reason.NoServiceExportKind}
	}
	return reason.Reason{}
}

// Describe returns a sentence about a problem of the whole CephCluster, which says what follows from it.
func (c Cluster) Describe(problem reason.Reason) string {
	subject := "CephCluster " + c.Namespace + "/" + c.Name
	switch {
	case problem == c.SkipReason() && problem.Code != reason.RooksModeWithoutID:
		return subject + " is skipped, because " + problem.Explanation()
	case problem.ClusterCause == 0 && problem.Detail == "":
		return subject + " " + problem.Code.Sentence()
	case problem.ClusterCause == 0:
		return subject + " " + problem.Code.Sentence() + ": " + reason.Foreign(problem.Detail)
	case problem.ClusterCause == reason.HasOtherPorts:
		return subject + " has daemons that can't use global IPs, because " + problem.Explanation()
	case problem.Code == reason.VersionTooOld:
		return subject + " keeps its global IPs, but can't be migrated or rolled back, because " + problem.Explanation()
	}
	return subject + " keeps its global IPs, but new OSDs don't get one, because " + problem.Explanation()
}

// IsOnHostNetwork reports whether the host network is the reason why the cluster is skipped.
func (c Cluster) IsOnHostNetwork() bool {
	cause := c.SkipReason().ClusterCause
	return cause == reason.UsesHostNetwork || cause == reason.HostNetworkEnforced
}
