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

// Snapshot is the state of a namespace.
type Snapshot struct {
	Namespace    string
	NamespaceUID types.UID
	Enabled      bool
	// IsUnnamed is true if the installation doesn't name the namespace, which then doesn't count as enabled.
	// LacksRoleBinding is true if the installation does, but its RoleBinding is missing.
	IsUnnamed, LacksRoleBinding bool
	// Cluster is nil if there is no CephCluster.
	Cluster *Cluster
	// NamespaceSettings are for a namespace without a CephCluster. Otherwise read those of the CephCluster.
	NamespaceSettings settings.Namespace
	// ProviderProblem is why the provider does not follow the settings of the namespace, or empty.
	ProviderProblem reason.Reason
	// Health is the health of Ceph, and Failover the settings for the failover of mons.
	Health   rook.Health
	Failover Failover
	// OSDUpdates says how Rook restarts OSDs.
	OSDUpdates rook.OSDUpdates
	// List has the fields of Rook's mon endpoints besides the addresses.
	List MonList
	// Placing is true while Rook looks for a node for a mon, and Floating if there is a floating mon.
	Placing, Floating bool
	// Daemons has each daemon with an export, a Deployment, a denied write or an entry in the mon endpoints: first
	// mons, then OSDs by number.
	Daemons []Daemon
	// AtPodIPs has the daemons that are at their pod IPs and should be. Daemons omits them, because they need nothing
	// of rook-clusterset. One that has just left its global IP can still be restarting.
	AtPodIPs []Daemon
	// Move is the move of a mon that is under way, or nil.
	Move *Move
	// UnfinishedMove and ForeignMove are a MonMove that is not followed, or nil.
	UnfinishedMove, ForeignMove *Move
	// Fallbacks are the fallback Services, also of daemons that do not exist any more.
	Fallbacks []corev1.Service
	// Denied has the writes of the leader that the API server denies.
	Denied []Denial
	// PeerTokens is the state of the tokens that peers have stored. It is empty if none is recorded, and in a
	// rollback, where no token can be renewed.
	PeerTokens reason.Reason
	// PeerOverlaps describes the ranges of peers that overlap with the range of this cluster.
	PeerOverlaps []string
	// PeerRanges are the other ranges of peers.
	PeerRanges []netip.Prefix
}

// MonList has the fields of Rook's mon endpoints besides the addresses.
type MonList struct {
	// Mons is how many they list.
	Mons int
	// OutOfQuorum are the mons that Rook last found out of quorum.
	OutOfQuorum []string
	External    bool
	// Stale is the number of mons that have an outdated address in the memory of Rook. It reads the list in each full
	// reconcile.
	Stale int
}

// SkipReason returns why no daemon of the namespace is managed, or an empty Reason.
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

// Unnamed returns the reason for a namespace that the installation doesn't name.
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

// ClusterOrSettings returns the CephCluster. Without one, its daemons can still run, and the result has only the
// settings of the namespace.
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

// IsLeftBehind returns whether only the Deployment of a replaced mon remains. Rook removes a mon from the monmap and
// from its list, and deletes the Deployment last. If that fails, Rook does not retry. Such a mon must not be started.
func (s Snapshot) IsLeftBehind(d Daemon) bool {
	return d.Daemon.Type == rook.Mon && d.Stopped && s.List.Mons > 0 && !d.Listed.IsValid()
}

// MoveProblem reports a MonMove that the leader has not made, or returns an empty Reason.
func (s Snapshot) MoveProblem() reason.Reason {
	if s.ForeignMove == nil {
		return reason.Reason{}
	}
	return *reason.Errorf(reason.MoveForeign, "the MonMove is for moving mon %q to %s",
		s.ForeignMove.Mon, s.ForeignMove.To)
}

// ClusterProblems returns the settings and faults that concern a whole CephCluster, for its events and its diagnosis.
// It needs no daemons.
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
	// A metric has one series for each code.
	seen := map[reason.Code]bool{"": true}
	return slices.DeleteFunc(problems, func(problem reason.Reason) bool {
		wasSeen := seen[problem.Code]
		seen[problem.Code] = true
		return wasSeen
	})
}
