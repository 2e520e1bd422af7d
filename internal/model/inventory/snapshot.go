package inventory

import (
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Snapshot is everything that we know about one namespace at one moment. It has nothing to do with Ceph's snapshots.
type Snapshot struct {
	Namespace    string
	NamespaceUID types.UID
	Enabled      bool
	// IsUnnamed is true if the namespace isn't among those that the installation lists, in which case it doesn't count
	// as enabled. LacksRoleBinding is true if it is listed, but our RoleBinding in it is missing.
	IsUnnamed, LacksRoleBinding bool
	// Cluster is nil if there is no CephCluster.
	Cluster *Cluster
	// NamespaceSettings are only meant for a namespace without a CephCluster. Otherwise, use Cluster.Settings.
	NamespaceSettings settings.Namespace
	// ProviderProblem is why the provider can't follow the namespace's settings, or empty.
	ProviderProblem reason.Reason
	// Health is Ceph's health, and Failover has the settings for mon failover.
	Health   rook.Health
	Failover Failover
	// OSDUpdates says how Rook restarts OSDs.
	OSDUpdates rook.OSDUpdates
	// List is what Rook's mon endpoints say apart from the addresses.
	List MonList
	// Placing is true while Rook is looking for a node for a mon. Floating is true if the cluster has a floating mon.
	Placing, Floating bool
	// Daemons has every daemon with an export, a Deployment, a denied write or an entry in the mon endpoints. The mons
	// come first, and the OSDs are sorted by number.
	Daemons []Daemon
	// AtPodIPs has the daemons that are at their pod IPs and should stay there. They aren't in Daemons, because they
	// don't need anything from us. One that has just left its global IP may still be restarting.
	AtPodIPs []Daemon
	// Move is the mon move that is under way, or nil.
	Move *Move
	// UnfinishedMove and ForeignMove hold a MonMove that isn't carried out, or are nil. See MoveAuthor.
	UnfinishedMove, ForeignMove *Move
	// Fallbacks are all fallback Services, including those of daemons that no longer exist.
	Fallbacks []corev1.Service
	// Denied has the leader's writes that the API server keeps denying.
	Denied []Denial
	// PeerTokens is the state of the tokens that peers have stored. It is empty if no token is recorded, and during a
	// rollback, when tokens can't be renewed.
	PeerTokens reason.Reason
	// PeerOverlaps describes each range of a peer that overlaps this cluster's range.
	PeerOverlaps []string
	// PeerRanges are the peers' ranges that don't overlap it.
	PeerRanges []netip.Prefix
	// HasGlobalnet is true if Submariner's Globalnet runs in this cluster now.
	HasGlobalnet bool
}

// MonList is what Rook's mon endpoints say apart from the addresses.
type MonList struct {
	// Mons is the number of listed mons.
	Mons int
	// OutOfQuorum are the mons that Rook last found out of quorum.
	OutOfQuorum []string
	// External is true if some of the mons run outside Kubernetes.
	External bool
	// Malformed describes the entries that Rook can't read, or is empty.
	Malformed string
	// Stale is the number of mons for which Rook's operator has an outdated address in memory. The operator only
	// rereads the list in a full reconcile.
	Stale int
}

// SkipReason returns why we leave all daemons of the namespace alone, or an empty Reason if we manage them.
func (s Snapshot) SkipReason() reason.Reason {
	switch {
	case s.IsUnnamed:
		return Unnamed(s.Namespace)
	case !s.Enabled:
		return reason.Reason{Code: reason.NamespaceNotEnabled}
	case s.Cluster == nil:
		return reason.Reason{Code: reason.ClusterUnknown}
	}
	return s.Cluster.SkipReason()
}

// NeedsNoGlobalIPs reports whether the CephCluster runs on the host network, and nobody has asked for global IPs. Peers
// can then connect to its nodes.
func (s Snapshot) NeedsNoGlobalIPs() bool {
	hasExports := slices.ContainsFunc(s.Daemons, func(d Daemon) bool { return d.Export.Managed })
	return s.Cluster != nil && s.Cluster.IsOnHostNetwork() && !s.Enabled && !hasExports
}

// LacksDeployment reports whether Rook has listed a new mon next to running ones, but hasn't created it. The first mon
// doesn't count, because the webhook makes Rook start another reconcile after listing it.
func (s Snapshot) LacksDeployment(d Daemon) bool {
	isNew := !d.Deployed && !d.Floating && !d.Export.Advertised.IsValid()
	// An external mon is listed too, but has no Service.
	isListedByRook := d.Listed.IsValid() && len(d.ClusterIPs) > 0
	return isNew && isListedByRook && slices.ContainsFunc(s.Daemons, func(other Daemon) bool {
		return other.Daemon.Type == rook.Mon && other.Deployed
	})
}

// Unnamed returns the reason to report for a namespace that the installation doesn't list.
func Unnamed(namespace string) reason.Reason {
	return *reason.Errorf(reason.NoRights, "the installation doesn't list namespace %s", namespace)
}

func (s Snapshot) roleBindingProblem() reason.Reason {
	if !s.LacksRoleBinding {
		return reason.Reason{}
	}
	return *reason.Errorf(reason.NoRights, "RoleBinding %s/%s is missing", s.Namespace, v1alpha1.WriterName)
}

// PeerTokenProblem returns why a token that a peer has stored needs attention, or an empty Reason.
func (s Snapshot) PeerTokenProblem() reason.Reason {
	if s.PeerTokens.Code == reason.PeersUpToDate {
		return reason.Reason{}
	}
	return s.PeerTokens
}

// ClusterOrSettings returns the CephCluster. If there is none, it returns a Cluster that only has the namespace and its
// settings, because the daemons can outlive their CephCluster.
func (s Snapshot) ClusterOrSettings() Cluster {
	if s.Cluster == nil {
		return Cluster{Namespace: s.Namespace, Settings: s.NamespaceSettings}
	}
	return *s.Cluster
}

// TargetOf returns where a daemon should be.
func (s Snapshot) TargetOf(d Daemon) Target { return s.ClusterOrSettings().TargetOf(d.Observed) }

// StateOf returns the state of a daemon.
func (s Snapshot) StateOf(d Daemon) reason.Reason { return d.State(s.TargetOf(d)) }

// IsLeftBehind reports whether a mon has been replaced but its Deployment still exists. Such a mon must not be started.
// Rook removes a mon from the monmap and from its list first, and doesn't retry if it then fails to delete the
// Deployment.
func (s Snapshot) IsLeftBehind(d Daemon) bool {
	return d.Daemon.Type == rook.Mon && d.Stopped && s.List.Mons > 0 && !d.Listed.IsValid()
}

// MoveProblem returns MoveForeign if there is a MonMove that the leader didn't create, and otherwise an empty Reason.
func (s Snapshot) MoveProblem() reason.Reason {
	if s.ForeignMove == nil {
		return reason.Reason{}
	}
	return *reason.Errorf(reason.MoveForeign, "the MonMove is for moving mon %q to %s",
		s.ForeignMove.Mon, s.ForeignMove.To)
}

// ClusterProblems returns the wrong settings and faults that affect the whole CephCluster, for its events and its
// diagnosis. It doesn't look at the daemons, so it also works on a Snapshot without them.
func (s Snapshot) ClusterProblems() []reason.Reason {
	c := s.ClusterOrSettings()
	problems := []reason.Reason{
		s.roleBindingProblem(), c.NetworkProblem(), c.PortProblem(), c.ReleaseProblem(), s.ProviderProblem,
		c.Settings.Problem(), s.MoveProblem(),
	}
	if len(s.PeerOverlaps) > 0 {
		problems = append(problems,
			reason.Reason{Code: reason.PeerCIDROverlaps, Detail: strings.Join(s.PeerOverlaps, "; ")})
	}
	// Drop empty reasons, and keep only the first of each code, because a metric has one series per code.
	seen := map[reason.Code]bool{"": true}
	return slices.DeleteFunc(problems, func(problem reason.Reason) bool {
		wasSeen := seen[problem.Code]
		seen[problem.Code] = true
		return wasSeen
	})
}
