package view

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Snapshot reads the complete state of a namespace, so its cost grows with the number of daemons there. In the manager,
// it only works for namespaces that the installation names.
func (v *View) Snapshot(ctx context.Context, namespace string) (inventory.Snapshot, error) {
	s := inventory.Snapshot{Namespace: namespace, IsUnnamed: !v.IsNamed(namespace)}
	var err error
	if s.Enabled, err = v.Enabled(ctx, namespace); err != nil {
		return inventory.Snapshot{}, err
	}
	if s.NamespaceUID, err = v.records.NamespaceUID(ctx, namespace); err != nil {
		return inventory.Snapshot{}, err
	}
	if s.LacksRoleBinding, err = v.lacksRoleBinding(ctx, namespace); err != nil {
		return inventory.Snapshot{}, err
	}
	provider, err := v.provider(ctx, namespace)
	if err != nil {
		return inventory.Snapshot{}, err
	}
	in := &client.ListOptions{Namespace: namespace, LabelSelector: OfDaemons}
	exports, err := v.exports(ctx, provider, resolver.Selection{Namespace: namespace})
	if err != nil {
		return inventory.Snapshot{}, err
	}
	services, err := listServices(ctx, v.from.Cached, in)
	if err != nil {
		return inventory.Snapshot{}, err
	}
	for i := range services {
		if _, isFallback := inventory.DaemonOfBalancer(&services[i], inventory.FallbackApp); isFallback {
			s.Fallbacks = append(s.Fallbacks, services[i])
		}
	}
	services = onlyDaemonServices(services)
	deployments, err := listDeployments(ctx, v.from.Cached, in)
	if err != nil {
		return inventory.Snapshot{}, err
	}
	endpoints, err := v.MonEndpoints(ctx, namespace)
	if err != nil {
		return inventory.Snapshot{}, err
	}
	cluster, duplicates, err := clustersByAge(ctx, v.kinds, namespace)
	if err != nil {
		return inventory.Snapshot{}, err
	}
	if s.NamespaceSettings, err = settingsWith(ctx, v.from.Cached, namespace, cluster); err != nil {
		return inventory.Snapshot{}, err
	}
	if cluster != nil {
		s.Cluster = new(readCluster(cluster, provider, deployments))
		s.Cluster.Settings = s.NamespaceSettings
		s.ProviderProblem = provider.Report(ctx)
		if err := v.addSettings(ctx, s.Cluster, provider, services, deployments); err != nil {
			return inventory.Snapshot{}, err
		}
		s.Cluster.RookSkips = append(s.Cluster.RookSkips, rook.SkipsOfDuplicates(duplicates)...)
		s.Health = rook.ReadHealth(cluster)
		s.Failover = inventory.ReadFailover(cluster).WithOperator(s.Cluster.MonTimeout, s.Cluster.MonInterval)
		s.OSDUpdates = rook.ReadOSDUpdates(cluster)
	}
	if cluster != nil && s.Cluster.WantsGlobalIPs() {
		if s.PeerTokens, err = peerTokens(ctx, v.from.PeerTokens, cluster, endpoints); err != nil {
			return inventory.Snapshot{}, err
		}
	}

	if s.Denied, err = v.records.Denials(ctx, namespace, s.NamespaceUID); err != nil {
		return inventory.Snapshot{}, err
	}
	s.List = monlist.Summarize(endpoints)
	moves, err := v.Moves(ctx, namespace)
	if err != nil {
		return inventory.Snapshot{}, err
	}
	s.Move = moves[inventory.OwnMove]
	s.UnfinishedMove = moves[inventory.UnfinishedMove]
	s.ForeignMove = moves[inventory.ForeignMove]
	observed := withMove(combine(namespace, exports, services, deployments), s.Move)
	daemons := make(map[string]inventory.Daemon, len(observed))
	for name, d := range observed {
		daemons[name] = inventory.Daemon{Observed: d}
	}
	addDenials(namespace, daemons, s.Denied)
	for i := range deployments {
		_, code := rook.Identify(&deployments[i])
		s.Placing = s.Placing || code == reason.Canary
		s.Floating = s.Floating || code == reason.FloatingMon
	}
	s.Daemons, s.AtPodIPs = sortAndSplit(namespace, daemons, monlist.ListedDaemons(endpoints), s.ClusterOrSettings())
	// The error can be ignored here, because the state of each daemon already reports that the ranges can't be read.
	membership, _ := provider.Membership(ctx)
	s.PeerOverlaps = membership.Overlaps()
	s.PeerRanges = membership.PeerRanges()
	s.HasGlobalnet = membership.HasGlobalnet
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

// sortAndSplit adds the addresses from Rook's mon list to the daemons, and sorts the daemons by type and ID. It returns
// those whose addresses rook-clusterset manages separately from the deployed ones that stay on their pod IPs. A daemon
// that only has a Service is left out, because Rook hasn't created it yet or has already removed it.
func sortAndSplit(
	namespace string, daemons map[string]inventory.Daemon, listed map[string]netip.Addr, cluster inventory.Cluster,
) (managed, atPodIPs []inventory.Daemon) {
	for id, address := range listed {
		mon := rook.Daemon{Type: rook.Mon, ID: id, Namespace: namespace}
		state := daemons[mon.Name()]
		if state.Daemon == (rook.Daemon{}) {
			state.Daemon = mon
		}
		state.Listed = address
		daemons[mon.Name()] = state
	}
	rows := slices.AppendSeq(make([]inventory.Daemon, 0, len(daemons)), maps.Values(daemons))
	slices.SortFunc(rows, func(a, b inventory.Daemon) int {
		return cmp.Or(strings.Compare(string(a.Daemon.Type), string(b.Daemon.Type)),
			cmp.Compare(len(a.Daemon.ID), len(b.Daemon.ID)), strings.Compare(a.Daemon.ID, b.Daemon.ID))
	})
	managed = slices.DeleteFunc(rows, func(d inventory.Daemon) bool {
		needsGlobalIP := cluster.GivesGlobalIPs(d.Daemon.Type)
		isRefused := needsGlobalIP && !d.Export.Exists && d.Export.Refused.Is(reason.NoAllocation)
		if d.Denial != nil || isRefused {
			return false
		}
		isAtPodIP := !needsGlobalIP && !d.Address.IsValid() && d.Daemon.Type != rook.Mon
		if isAtPodIP && d.Deployed {
			atPodIPs = append(atPodIPs, d)
		}
		// An export that someone else owns only matters if the daemon has a Service, and so needs an export of that
		// name.
		isNameTaken := d.Export.Exists && len(d.ClusterIPs) > 0
		hasExport := d.Export.Managed || isNameTaken
		hasOnlyService := !hasExport && !d.Deployed && !d.Listed.IsValid()
		return isAtPodIP || hasOnlyService
	})
	return managed, atPodIPs
}

// addDenials attaches each denied write to the daemon that it concerns. If the daemon isn't in the map yet, it is
// added: an OSD whose Service was denied doesn't have any objects.
func addDenials(namespace string, daemons map[string]inventory.Daemon, denied []inventory.Denial) {
	for i := range denied {
		if daemon, ofDaemon := denied[i].Daemon(namespace); ofDaemon {
			state := daemons[daemon.Name()]
			if state.Daemon == (rook.Daemon{}) {
				state.Daemon = daemon
			}
			state.Denial = &denied[i]
			daemons[daemon.Name()] = state
		}
	}
}
