package view

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Snapshot is the state of a namespace.
type Snapshot struct {
	Namespace    string
	NamespaceUID types.UID
	Enabled      bool
	// IsPartial is true if the namespace is outside of the scope of the caches. Then only the fields above are known,
	// and of the CephCluster its identity and the pause.
	IsPartial bool
	// Cluster is nil if there is no CephCluster.
	Cluster *inventory.Cluster
	// NamespaceSettings are the other settings on the namespace.
	NamespaceSettings NamespaceSettings
	// Health is the health of Ceph, and Failover the settings for the failover of mons.
	Health   rook.Health
	Failover inventory.Failover
	// List has the fields of Rook's mon endpoints besides the addresses.
	List monlist.Summary
	// Placing is true while Rook looks for a node for a mon, and Floating if there is a floating mon.
	Placing, Floating bool
	// Daemons has each daemon with an export, a Deployment, a denied write or an entry in the mon endpoints: first
	// mons, then OSDs by number.
	Daemons []inventory.Daemon
	// RolledBack has the OSDs, MDS daemons and mgrs that have their pod IPs during a rollback. They can still be
	// restarting, and Daemons no longer has them.
	RolledBack []inventory.Daemon
	// Move is the move of a mon that is under way, or nil.
	Move *inventory.Move
	// Fallbacks are the fallback Services, also of daemons that do not exist any more.
	Fallbacks []corev1.Service
	// Denied has the writes of the leader that the API server denies.
	Denied []inventory.Denial
	// PeerTokens is the state of the tokens that peers have stored. It is empty if none is recorded.
	PeerTokens reason.Reason
	// PeerOverlaps describes the ranges of peers that overlap with the range of this cluster.
	PeerOverlaps []string
}

// SkipReason returns why no daemon of the namespace is managed, or an empty Reason.
func (s Snapshot) SkipReason() reason.Reason {
	switch {
	case !s.Enabled:
		return reason.Reason{Code: reason.NamespaceNotEnabled}
	case s.Cluster == nil:
		return reason.Reason{Code: reason.ClusterUnknown}
	}
	return s.Cluster.SkipReason()
}

// Snapshot reads a namespace. Its cost grows with the number of daemons there.
func (v *View) Snapshot(ctx context.Context, namespace string) (Snapshot, error) {
	s := Snapshot{Namespace: namespace}
	var err error
	if s.Enabled, err = v.Enabled(ctx, namespace); err != nil {
		return Snapshot{}, err
	}
	if s.NamespaceUID, err = v.Store.NamespaceUID(ctx, namespace); err != nil {
		return Snapshot{}, err
	}
	if !v.scope.IsComplete(namespace) {
		s.IsPartial = true
		s.Cluster, err = v.Cluster(ctx, namespace)
		return s, err
	}
	provider, err := v.Resolver.In(ctx, namespace)
	if err != nil {
		return Snapshot{}, err
	}
	in := &client.ListOptions{Namespace: namespace, LabelSelector: ofDaemons}
	exports, err := v.exports(ctx, provider, resolver.Selection{Namespace: namespace})
	if err != nil {
		return Snapshot{}, err
	}
	services, err := v.allServices(ctx, in)
	if err != nil {
		return Snapshot{}, err
	}
	for i := range services {
		if _, isFallback := inventory.DaemonOfBalancer(&services[i], inventory.FallbackApp); isFallback {
			s.Fallbacks = append(s.Fallbacks, services[i])
		}
	}
	services = ofDaemonsOnly(services)
	deployments, err := v.deployments(ctx, in)
	if err != nil {
		return Snapshot{}, err
	}
	endpoints, err := v.MonEndpoints(ctx, namespace)
	if err != nil {
		return Snapshot{}, err
	}
	cluster, err := v.oldestCluster(ctx, v.kinds, namespace)
	if err != nil {
		return Snapshot{}, err
	}
	if cluster != nil {
		s.Cluster = new(readCluster(cluster, provider, deployments))
		if problem := provider.Problem(ctx); problem != nil {
			s.Cluster.RangeProblem = *problem
		}
		if err := v.addSettings(ctx, s.Cluster, provider, services, deployments); err != nil {
			return Snapshot{}, err
		}
		s.Health = rook.ReadHealth(cluster)
		s.Failover = inventory.ReadFailover(cluster)
		if s.PeerTokens, err = v.peerTokens(ctx, cluster, endpoints); err != nil {
			return Snapshot{}, err
		}
	}
	if s.NamespaceSettings, err = v.NamespaceSettings(ctx, namespace); err != nil {
		return Snapshot{}, err
	}
	if s.Denied, err = v.Store.Denials(ctx, namespace, s.NamespaceUID); err != nil {
		return Snapshot{}, err
	}
	s.List = monlist.Summarize(endpoints)
	if s.Move, err = v.Move(ctx, namespace); err != nil {
		return Snapshot{}, err
	}
	daemons := withMove(combine(namespace, exports, services, deployments), s.Move)
	addDenials(namespace, daemons, s.Denied)
	for i := range deployments {
		_, code := rook.Identify(&deployments[i])
		s.Placing = s.Placing || code == reason.Canary
		s.Floating = s.Floating || code == reason.FloatingMon
	}
	settings := &inventory.Cluster{EnabledTypes: s.NamespaceSettings.Types, RollsBack: s.NamespaceSettings.RollsBack}
	if s.Cluster != nil {
		settings = s.Cluster
	}
	s.Daemons = inOrder(namespace, daemons, monlist.ListedDaemons(endpoints), settings)
	if settings.RollsBack {
		s.RolledBack = atPodIPs(daemons)
	}
	// If the ranges cannot be read, the state of each daemon reports that.
	membership, _ := provider.Membership(ctx)
	s.PeerOverlaps = membership.Overlaps()
	fallbacks := map[string]*corev1.Service{}
	for i := range s.Fallbacks {
		fallbacks[inventory.DaemonName(s.Fallbacks[i].Name)] = &s.Fallbacks[i]
	}
	for i := range s.Daemons {
		s.Daemons[i].SetForeign(membership.GlobalCIDRs)
		s.Daemons[i].Fallback = fallbacks[s.Daemons[i].Daemon.Name()]
	}
	inventory.SetReplacing(s.Daemons)
	return s, nil
}

// inOrder adds the listed addresses and the settings. It removes daemons that only have a Service, because they are not
// created yet or already removed, and those of disabled types at their pod IPs.
func inOrder(
	namespace string, daemons map[string]inventory.Daemon, listed map[string]netip.Addr, cluster *inventory.Cluster,
) []inventory.Daemon {
	for id, address := range listed {
		mon := rook.Daemon{Type: rook.Mon, ID: id, Namespace: namespace}
		state := daemons[mon.Name()]
		state.Daemon = cmp.Or(state.Daemon, mon)
		state.Listed = address
		daemons[mon.Name()] = state
	}
	rows := slices.AppendSeq(make([]inventory.Daemon, 0, len(daemons)), maps.Values(daemons))
	for i := range rows {
		rows[i].Disabled = !cluster.GivesGlobalIPs(rows[i].Daemon.Type)
	}
	rows = slices.DeleteFunc(rows, func(f inventory.Daemon) bool {
		hasOnlyService := !f.Export.Exists && !f.Deployed && !f.Listed.IsValid()
		isAtPodIP := f.Disabled && !f.Address.IsValid() && f.Daemon.Type != rook.Mon
		isBlocked := f.Denial != nil || f.Export.Refused.Is(reason.NoAllocation) && !f.Export.Exists && !f.Disabled
		return !isBlocked && (hasOnlyService || isAtPodIP)
	})
	slices.SortFunc(rows, func(a, b inventory.Daemon) int {
		return cmp.Or(strings.Compare(string(a.Daemon.Type), string(b.Daemon.Type)),
			cmp.Compare(len(a.Daemon.ID), len(b.Daemon.ID)), strings.Compare(a.Daemon.ID, b.Daemon.ID))
	})
	return rows
}

// atPodIPs returns the daemons whose Deployments have no address, in the order of their names.
func atPodIPs(daemons map[string]inventory.Daemon) (found []inventory.Daemon) {
	for _, name := range slices.Sorted(maps.Keys(daemons)) {
		if d := daemons[name]; d.Deployed && !d.Address.IsValid() && d.Daemon.Type != rook.Mon {
			found = append(found, d)
		}
	}
	return found
}

// addDenials gives each daemon its denied write. It adds an OSD that has no object yet, because its Service was denied.
func addDenials(namespace string, daemons map[string]inventory.Daemon, denied []inventory.Denial) {
	for i := range denied {
		if daemon, ofDaemon := denied[i].Daemon(namespace); ofDaemon {
			state := daemons[daemon.Name()]
			state.Daemon = cmp.Or(state.Daemon, daemon)
			state.Denial = &denied[i]
			daemons[daemon.Name()] = state
		}
	}
}
