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

// Cluster has the fields of a CephCluster that decisions need.
type Cluster struct {
	Namespace, Name string
	UID             types.UID
	rook.Network
	// HasGlobalIPs is true if a mon was created with a global IP. It is only set if the network or the release of
	// Rook is not supported.
	HasGlobalIPs bool
	// Settings are those of the namespace, and Provider is its source of global IPs.
	Settings settings.Namespace
	Provider Provider
	// CannotBegin is true if all mons are at their ClusterIPs, and the provider has no address for any of them. Rook
	// then creates daemons as it did before the namespace was enabled, so that it can still replace a mon.
	CannotBegin bool
	// IsDeferred is true if all mons are at their ClusterIPs, and the migration is suspended or has found its addresses
	// unreachable. ReplacesMon is true if the migration has nevertheless stopped a mon, so that Rook replaces it.
	IsDeferred, ReplacesMon bool
	// Encrypted is true if the CephCluster enables the encryption of Ceph's traffic.
	Encrypted bool
	// NativeMultiCluster is true if Rook itself exports the daemons.
	NativeMultiCluster bool
	External           bool

	// CephVersion is as Rook writes it, for example 18.2.7-0.
	CephVersion string
	Phase       string
	// MonCount is the number of wanted mons, or zero if the CephCluster does not set it.
	MonCount int
	Deleting bool
	// PausedSince is since when a migration has paused the full reconciles of Rook, or zero.
	PausedSince time.Time
	// RookVersion comes from the label RookVersionLabel of the Deployments, because a CephCluster does not contain it.
	RookVersion string
}

// ReadCluster reads a CephCluster. A field that is missing or has the wrong type counts as unset. Network.Add adds the
// settings in other objects.
func ReadCluster(u *unstructured.Unstructured) Cluster {
	is := func(path ...string) bool {
		value, _, _ := unstructured.NestedBool(u.Object, path...)
		return value
	}
	text := func(path ...string) string {
		value, _, _ := unstructured.NestedString(u.Object, path...)
		return value
	}
	count, _, _ := unstructured.NestedInt64(u.Object, "spec", "mon", "count")
	c := Cluster{
		Namespace:          u.GetNamespace(),
		Name:               u.GetName(),
		UID:                u.GetUID(),
		Network:            rook.ReadNetwork(u),
		NativeMultiCluster: is("spec", "network", "multiClusterService", "enabled"),
		Encrypted:          is("spec", "network", "connections", "encryption", "enabled"),
		External:           is("spec", "external", "enable"),
		CephVersion:        text("status", "version", "version"),
		Phase:              text("status", "phase"),
		MonCount:           int(count),
		Deleting:           u.GetDeletionTimestamp() != nil,
	}
	c.PausedSince, _ = readSkipLabel(u)
	return c
}

// IsReady returns whether the last reconcile of Rook succeeded and no other one is running.
func (c Cluster) IsReady() bool { return c.Phase == phaseReady }

// NetworkProblem returns the setting that excludes global IPs, or an empty Reason.
func (c Cluster) NetworkProblem() reason.Reason {
	if why := c.Obstacle(c.Provider.AllowsIPv6); why != "" {
		return reason.Reason{Code: reason.NetworkUnsupported, Detail: why}
	}
	return reason.Reason{}
}

// Unsupported returns why the cluster is not supported, or an empty Reason. An unknown version counts as supported,
// because Rook writes the version only after it has inspected the image. A cluster with global IPs stays supported if
// its network changes or its Rook is too old, because its daemons would otherwise lose their addresses.
func (c Cluster) Unsupported() reason.Reason {
	switch {
	case c.External:
		return reason.Reason{Code: reason.ExternalCluster}
	case c.NativeMultiCluster:
		return reason.Reason{
			Code:   reason.NetworkUnsupported,
			Detail: "Rook exports its daemons itself: spec.network.multiClusterService is enabled",
		}
	case c.NetworkProblem().Code != "" && !c.HasGlobalIPs:
		return c.NetworkProblem()
	case c.RookTooOld() && !c.HasGlobalIPs:
		return c.ReleaseProblem()
	case rook.OlderThan(c.CephVersion, rook.MinCeph):
		return reason.Reason{
			Code:   reason.VersionTooOld,
			Detail: "Ceph " + c.CephVersion + ": upgrade to 17.2.6 or later, whose OSDs can advertise a global IP",
		}
	}
	return reason.Reason{}
}

// RookTooOld returns true if the CephCluster is managed by a Rook that is not supported.
func (c Cluster) RookTooOld() bool { return rook.OlderThan(c.RookVersion, rook.MinRook) }

// ReleaseProblem reports a release of Rook that is not supported, or returns an empty Reason.
func (c Cluster) ReleaseProblem() reason.Reason {
	if !c.RookTooOld() {
		return reason.Reason{}
	}
	return *reason.Errorf(reason.VersionTooOld, "Rook %s: upgrade to v%s or later", c.RookVersion, rook.MinRook)
}

// A migration pauses the full reconciles of a CephCluster with SkipReconcileLabel. Its value has this prefix, and the
// time of the pause.
const (
	pausePrefix = v1alpha1.Manager + "-"
	pauseTime   = "2006-01-02T150405Z"
)

// PauseLimit is the maximum duration of a pause, unless a mon is being replaced. After it, Rook reconciles once.
const PauseLimit = 30 * time.Minute

// PauseValue returns the value of SkipReconcileLabel for a pause that begins at this time.
func PauseValue(at time.Time) string { return pausePrefix + at.UTC().Format(pauseTime) }

// readSkipLabel returns since when a migration has paused the reconciles of a CephCluster, or that another client skips
// them.
func readSkipLabel(cluster *unstructured.Unstructured) (pausedSince time.Time, skipped bool) {
	value, labelled := cluster.GetLabels()[rook.SkipReconcileLabel]
	since, paused := strings.CutPrefix(value, pausePrefix)
	if paused {
		pausedSince, _ = time.Parse(pauseTime, since)
	}
	return pausedSince, labelled && pausedSince.IsZero()
}

// Paused returns whether a migration has paused the full reconciles of Rook.
func (c Cluster) Paused() bool { return !c.PausedSince.IsZero() }

// ControlledBy returns an owner reference that makes Rook notice the deletion of the object. It does not block the
// deletion of the CephCluster, which would need the right to set finalizers of CephClusters.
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

// phaseReady is the phase of a CephCluster after a reconcile.
const phaseReady = "Ready"

// Controls returns whether the CephCluster controls the daemon, itself or with a CephFilesystem. A namespace has only
// one CephCluster.
func (c Cluster) Controls(d rook.Daemon) bool {
	return d.Cluster != "" && (d.Cluster == c.Name || d.Type.OwnerKind() != rook.CephClusterKind)
}

// PortProblem returns the setting because of which the daemons of an enabled type keep their pod IPs, or an empty
// Reason. At their global IPs, not even their own cluster would reach them.
func (c Cluster) PortProblem() reason.Reason {
	for _, t := range c.Settings.Types {
		if c.OtherPorts(t) != "" && c.WantsGlobalIPs() {
			why := fmt.Sprintf("each %s keeps its pod IP, because it does not listen on ports %d and %d: %s",
				t, rook.PortV2, rook.PortV1, c.OtherPorts(t))
			return reason.Reason{Code: reason.NetworkUnsupported, Detail: reason.Shorten(why, reason.MaxDetail)}
		}
	}
	return reason.Reason{}
}

// SkipReason returns why the whole CephCluster is skipped, or an empty Reason.
func (c Cluster) SkipReason() reason.Reason {
	if c.Deleting {
		return reason.Reason{
			Code:   reason.ClusterDeleting,
			Detail: "if this persists, the DeletionIsBlocked condition shows what Rook is waiting for",
		}
	}
	if skip := c.Unsupported(); skip.Code != "" {
		return skip
	}
	if c.Provider.LacksExportKind && c.WantsGlobalIPs() {
		return reason.Reason{Code: reason.NoServiceExportKind}
	}
	return reason.Reason{}
}
