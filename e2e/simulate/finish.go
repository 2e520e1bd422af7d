package main

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	productstore "github.com/rook-clusterset/rook-clusterset/internal/state/store"
)

// finalRounds limits how long the clusters may take to become healthy after the last fault.
const finalRounds = 60

// finish ends all faults, lets every component act until all clusters are healthy, and reports what is still wrong.
func (w *world) finish(ctx context.Context) {
	w.logf("all faults end")
	w.faulty, w.webhookDown, w.writesDown, w.apiServerDown, w.mcs.restarting, w.mcs.nextTwice = false, 0, 0, 0, 0, 0
	clear(w.mcs.stale)
	clear(w.mcs.allocatedTwice)
	for _, c := range w.clusters {
		for id := range c.killed {
			c.ceph.Revive(id)
		}
		clear(c.killed)
	}
	w.metalLB.down, w.metalLB.noPool = 0, 0
	w.awaitHealth(ctx)
	for _, c := range w.clusters {
		if w.provider.usesRange() && w.violation == "" {
			w.migrate(ctx, c)
		}
	}
}

// awaitHealth lets every component act until all clusters are healthy.
func (w *world) awaitHealth(ctx context.Context) {
	var problems []string
	for round := range finalRounds {
		if w.provider.usesRange() {
			w.repairRanges(ctx)
			w.deleteReplacedMons(ctx)
		}
		writes := w.loadBalancerWrites
		w.finalRound(ctx, round)
		if w.violation != "" {
			return
		}
		problems, w.waiting = nil, map[string]bool{}
		for _, c := range w.clusters {
			problems = append(problems, w.problemsOf(ctx, c)...)
		}
		if w.loadBalancerWrites != writes {
			problems = append(problems, "LoadBalancer Services are still written")
		}
		if len(problems) == 0 {
			return
		}
	}
	w.violate("not healthy after all faults ended: %s", strings.Join(problems, "; "))
}

// deleteReplacedMons deletes the stopped Deployments of mons that Rook no longer lists. Rook does not try again if its
// operator crashes just before it deletes them.
func (w *world) deleteReplacedMons(ctx context.Context) {
	for _, c := range w.clusters {
		for _, id := range w.running.mons(c.namespace) {
			mon := w.store.get(deploymentKind, types.NamespacedName{Namespace: c.namespace, Name: monPrefix + id})
			if ptr.Deref(mon.(*appsv1.Deployment).Spec.Replicas, 1) == 0 && w.listedMons(c.namespace)[id] == "" {
				w.deleteByHand(ctx, mon)
			}
		}
	}
}

// finalRound lets every component act once, and advances the clock.
func (w *world) finalRound(ctx context.Context, round int) {
	for range 3 {
		w.runUntilIdle(ctx)
		w.advance(2 * time.Second)
	}
	w.collectGarbage(ctx)
	for _, c := range w.clusters {
		if round%10 == 9 {
			// Some corrections follow only when Rook writes again.
			w.noError(c.start(ctx))
		}
		if c.isDue() {
			c.run(ctx)
		}
	}
	w.check()
	w.advance(20 * time.Second)
}

// runUntilIdle lets all components except Rook act until none has work.
func (w *world) runUntilIdle(ctx context.Context) {
	for range 50 {
		for _, key := range w.allocator().pending() {
			w.allocator().step(ctx, key)
		}
		for _, r := range w.replicas {
			r.catchUpAll()
		}
		due := w.leader().pending()
		if len(due) == 0 && len(w.allocator().pending()) == 0 {
			return
		}
		for _, to := range due {
			w.leader().reconcile(ctx, to)
		}
		w.leader().writeStatus(ctx)
	}
}

// problemsOf returns why a cluster is not healthy.
func (w *world) problemsOf(ctx context.Context, c *simulatedCluster) []string {
	snapshot, err := w.replicas[w.leading].view.Snapshot(ctx, c.namespace)
	w.noError(err)
	var problems []string
	switch {
	case w.provider.usesRange():
		problems = append(w.serviceProblems(c), w.rangeProblems(c)...)
	case w.provider == providerFallback:
		problems = w.fallbackProblems(c)
	}
	problems = append(problems, w.misroutedMons(c)...)
	if w.awaitsRepair(ctx) {
		w.waiting[string(reason.ExportWithdrawn)] = true
		return problems
	}
	if w.isBlocked(c, snapshot) {
		w.waiting["new daemon "+string(reason.UsedByAnother)] = true
		return problems
	}
	mons, osds := 0, 0
	for _, facts := range snapshot.Daemons {
		if !facts.Deployed && !facts.Listed.IsValid() && facts.Daemon.Type == rook.Mon {
			problems = append(problems, w.leftoverExport(c, facts)...)
			continue
		}
		state := snapshot.StateOf(facts)
		if w.isExpected(facts, state) {
			if facts.Deployed && facts.Daemon.Type == rook.Mon {
				mons++
			} else if facts.Deployed {
				osds++
			}
			continue
		}
		problems = append(problems, c.namespace+"/"+facts.Daemon.Name()+" "+state.String())
	}
	if mons != c.mons || osds != len(c.osds) {
		problems = append(problems, c.namespace+" lacks daemons")
	}
	if c.reconciled == 0 || c.model.NeedsReconcile() {
		problems = append(problems, "Rook of "+c.namespace+" has not finished its reconcile")
	}
	quorum, err := c.ceph.QuorumAt(w.addresses(c)...)
	if err != nil || len(quorum.Members) != c.mons {
		problems = append(problems, "the mons of "+c.namespace+" are not all in quorum")
	}
	return problems
}

// rangeProblems compares the status of a cluster with its correct annotation.
func (w *world) rangeProblems(c *simulatedCluster) []string {
	stored := w.store.get(addressesKind, types.NamespacedName{Namespace: c.namespace, Name: clusterName})
	if stored == nil {
		return []string{c.namespace + " has no CephClusterAddresses"}
	}
	status := productstore.Decode(stored.(*unstructured.Unstructured)).Status
	if status.Provider != v1alpha1.ProviderRange || status.CIDR != w.rightCIDR(c) {
		return []string{"the status of " + c.namespace + " has " + status.Provider + " " + status.CIDR}
	}
	ready := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReady)
	if ready == nil || strings.HasPrefix(ready.Reason, "Range") {
		return []string{fmt.Sprintf("the status of %s has the condition %v", c.namespace, ready)}
	}
	return nil
}

// leftoverExport reports the export of a removed mon, unless its grace period runs or Rook has kept the Service.
func (w *world) leftoverExport(c *simulatedCluster, facts inventory.Daemon) []string {
	key := types.NamespacedName{Namespace: c.namespace, Name: facts.Daemon.Name()}
	if !facts.Export.OrphanedSince.IsZero() || w.store.get(serviceKind, key) != nil {
		return nil
	}
	return []string{key.String() + " was removed, but its export has no grace period"}
}

// misroutedMons returns the mons whose addresses Globalnet has given to another running mon.
func (w *world) misroutedMons(c *simulatedCluster) (problems []string) {
	for _, key := range w.running.keys(c.namespace) {
		for _, other := range w.othersAt(key, w.mcs.allocated[key]) {
			if isMon(key) && isMon(other) && !w.provider.usesRange() {
				problems = append(problems, fmt.Sprintf("the address of %s leads to %s", other, key))
			}
		}
	}
	return problems
}

// awaitsRepair reports whether exporting has stopped, because the address of a mon is free and would go to another
// daemon. Only an admin can restore the addresses then.
func (w *world) awaitsRepair(ctx context.Context) bool {
	for _, c := range w.clusters {
		snapshot, err := w.replicas[w.leading].view.Snapshot(ctx, c.namespace)
		w.noError(err)
		for _, d := range snapshot.Daemons {
			address := d.Export.WithdrawnIP
			// A mon can also start at either address of its move.
			isOfMon := slices.ContainsFunc(w.othersAt(d.Daemon.Key(), address), isMon) ||
				slices.Contains(slices.Collect(maps.Values(c.ceph.Monmap())), address) ||
				snapshot.Move != nil && (address == snapshot.Move.From || address == snapshot.Move.To)
			if d.Export.Refused == reason.ExportWithdrawn && slices.Contains(w.mcs.free, address) && isOfMon {
				return true
			}
		}
	}
	return false
}

// isBlocked reports whether a daemon cannot be created, and its status says why: Globalnet allocated it the address
// that another daemon still uses, and only a failover of that one helps. If that one is a listed mon without a
// Deployment, a failover can fail in the same way, because each replacement gets the address that the previous one
// released.
func (w *world) isBlocked(c *simulatedCluster, snapshot inventory.Snapshot) bool {
	return slices.ContainsFunc(snapshot.Daemons, func(d inventory.Daemon) bool {
		key := types.NamespacedName{Namespace: c.namespace, Name: d.Daemon.Name()}
		_, running := w.running.at[key]
		address, allocated := w.mcs.allocated[key]
		return allocated && !running && snapshot.StateOf(d).Code == reason.UsedByAnother &&
			(len(w.othersAt(key, address)) > 0 || w.hasReportedDriftAt(c, address))
	})
}

// hasReportedDriftAt reports whether Rook lists a mon without a Deployment at the address, although Globalnet has
// allocated it another one and an event reports the drift.
func (w *world) hasReportedDriftAt(c *simulatedCluster, address netip.Addr) bool {
	list := w.store.get(configMapKind,
		types.NamespacedName{Namespace: c.namespace, Name: rookstandin.EndpointsConfigMap})
	if list == nil {
		return false
	}
	for id, at := range listed(list.(*corev1.ConfigMap)) {
		key := types.NamespacedName{Namespace: c.namespace, Name: monPrefix + id}
		_, running := w.running.at[key]
		if at == address.String() && !running && w.mcs.allocated[key] != address &&
			w.eventReasons[key][reason.AddressDrifted.Event()] {
			return true
		}
	}
	return false
}

// isExpected reports whether a daemon is healthy, or has a problem that only an admin can fix.
func (w *world) isExpected(facts inventory.Daemon, state reason.Reason) bool {
	key := types.NamespacedName{Namespace: facts.Daemon.Namespace, Name: facts.Daemon.Name()}
	if w.provider.usesRange() {
		if isInRange(w.running.at[key]) {
			return state.Code == reason.OK
		}
		return state.Code == reason.KeepsClusterIP || state.Code == reason.NotAdvertised
	}
	switch state.Code {
	case reason.OK:
		// An event reports it if Globalnet has allocated another address meanwhile.
		allocated, has := w.mcs.allocated[key]
		return !facts.Deployed || !has || allocated == w.running.at[key]
	case reason.AddressDrifted, reason.UsedByAnother:
		// The address was withdrawn, or belongs to another daemon. A failover fixes it.
		w.waiting[string(facts.Daemon.Type)+" "+string(state.Code)] = true
		return facts.Deployed
	}
	return false
}

func (w *world) addresses(c *simulatedCluster) []netip.Addr {
	var all []netip.Addr
	for key, address := range w.running.at {
		if key.Namespace == c.namespace && isMon(key) {
			all = append(all, address)
		}
	}
	slices.SortFunc(all, netip.Addr.Compare)
	return all
}
