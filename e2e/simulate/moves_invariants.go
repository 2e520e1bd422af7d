package main

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

const (
	// secretLag is how late a pod can see a change of a Secret that it mounts.
	secretLag = 85 * time.Second
	// reportTime is how long a wrong address may be missing in the status while the leader can write it.
	reportTime = 2 * time.Minute
)

// The summary of the runs counts these steps among the faults.
const (
	countedMoves     = "mon restarted for a move"
	countedReturns   = "mon restarted for a return"
	countedEvictions = "mon evicted"
	countedDrained   = "mon evicted by a drain"
	countedMarks     = "OSD marked"
	countedUnmarks   = "OSD unmarked"
	countedTakeBacks = "OSD taken back"
	countedNodeWaits = "last mon waited for a node"
)

// monHost is a version of mon_host in Secret rook-ceph-config.
type monHost struct {
	since     time.Time
	addresses []netip.Addr
}

// observeWrite passes a stored write on to the models, and checks it against the invariants.
func (m *moveRun) observeWrite(ctx context.Context, before, after client.Object) {
	some := cmp.Or(after, before)
	switch gk := kindOf(some); {
	case gk == serviceKind:
		m.updateRoutes()
	case gk == deploymentKind && some.GetNamespace() == movesNamespace && before != nil:
		m.observeDeployment(ctx, before.(*appsv1.Deployment), after)
	case gk == clusterKind && before != nil && isPaused(before) != isPaused(after):
		m.logf("Rook is paused: %t", isPaused(after))
		m.cluster.model.Operator().Reconcile()
	case gk == secretKind && some.GetName() == rookstandin.ConfigSecret:
		m.observeMonHost(shapes.ParseMonHost(string(some.(*corev1.Secret).Data["mon_host"])))
	case gk == configMapKind && some.GetName() == rookstandin.EndpointsConfigMap && m.log != nil:
		data := some.(*corev1.ConfigMap).Data
		m.logf("the mon endpoints are %s, out of quorum: %q", data["data"], data["outOfQuorum"])
	case gk == moveKind:
		m.moveBefore, m.moveChanged = readMove(before), m.now
		m.logf("the MonMove is %s", readMove(after))
		if after == nil && m.moveBefore.mon != "" {
			m.checkEnded(m.moveBefore)
		}
	}
}

func (m *moveRun) observeDeployment(ctx context.Context, before *appsv1.Deployment, written client.Object) {
	id, isOfMon := strings.CutPrefix(before.Name, monPrefix)
	after, exists := written.(*appsv1.Deployment)
	if !exists {
		m.removePod(before.Name)
		m.cluster.ceph.DeleteMon(id)
		return
	}
	m.checkOSDWrite(ctx, before, after)
	restarts := !isEqual(&before.Spec.Template, &after.Spec.Template)
	stops := ptr.Deref(before.Spec.Replicas, 1) > ptr.Deref(after.Spec.Replicas, 1)
	if !restarts && !stops {
		return
	}
	m.logf("%s stops %s, which gets %s", cmp.Or(actorOf(ctx), "Rook"), before.Name, addressOf(after))
	if isOfMon && addressOf(after) != addressOf(before) && m.label("rook-clusterset.io/enabled") == "" {
		m.overwritten[id] = true
	}
	if actorOf(ctx) == actorLeader {
		m.checkCanStart(before.Name)
	}
	if isOfMon && actorOf(ctx) == actorLeader {
		m.checkQuorumRemains(id)
		m.checkNodeKeepsAMon(id)
		if to := addressOf(after); to != addressOf(before) {
			m.checkMoveBegins(id, to)
		}
	}
	if p := m.pods[before.Name]; p != nil {
		p.isOutdated = true
	}
}

func (m *moveRun) observeMonHost(addresses []netip.Addr) {
	m.monHosts = append(m.monHosts, monHost{m.now, addresses})
}

// checkQuorumRemains checks that the quorum does not need a mon that the leader stops. A mon that still answers counts
// as long as Rook has had no chance to report that it is out of quorum.
func (m *moveRun) checkQuorumRemains(id string) {
	members, ids := m.cluster.ceph.InQuorum(), m.monIDs()
	if !slices.Contains(members, id) {
		return
	}
	checked, _, _ := unstructured.NestedString(m.store.get(clusterKind, clusterKey).(*unstructured.Unstructured).Object,
		"status", "ceph", "lastChecked")
	remaining := len(members) - 1
	for _, other := range ids {
		isUnnoticed := m.outSince[other].Format(time.RFC3339) >= checked && !m.isCrashed(other)
		// Only a move is preceded by a probe. Over msgr2, that cannot tell two mons apart.
		isProbed := m.move().mon != "" && m.monAt(m.cluster.ceph.Monmap()[other]) == ""
		if m.cluster.killed[other] && isUnnoticed && !isProbed {
			remaining++
		}
	}
	if 2*remaining <= len(ids) {
		m.violate("the leader stops mon %s, which the quorum %s of %s needs", id, members, ids)
	}
}

// checkMoveBegins checks what has to be true when the leader gives the Deployment of a mon another address.
func (m *moveRun) checkMoveBegins(id string, to netip.Addr) {
	m.faults[countedMoves]++
	if !m.isListedAt(monKey(id), to) {
		m.violate("mon %s moves to %s, which Rook's list does not have", id, to)
	}
	if m.move().isReturn {
		m.faults[countedReturns]++
	} else if m.monAt(to) == "" {
		m.violate("mon %s moves to %s, which leads nowhere", id, to)
	}
	others := m.cluster.ceph.Monmap()
	delete(others, id)
	isOfOther := func(a netip.Addr) bool { return slices.Contains(slices.Collect(maps.Values(others)), a) }
	if isOfOther(to) {
		m.violate("mon %s moves to %s, which another mon has", id, to)
	}
	// An operator that has just started reads the list.
	if known := m.rookMemory(); len(known) > 0 && !slices.ContainsFunc(slices.Collect(maps.Values(known)), isOfOther) {
		m.violate("mon %s moves, and Rook has no other mon in its memory: %v", id, known)
	}
	for len(m.monHosts) > 1 && m.now.Sub(m.monHosts[1].since) > secretLag {
		m.monHosts = m.monHosts[1:]
	}
	for _, seen := range m.monHosts {
		if !slices.ContainsFunc(seen.addresses, isOfOther) {
			m.violate("mon %s moves, and a pod can have no other mon in its mon_host: %s", id, seen.addresses)
		}
	}
}

// checkEnded checks that a mon answers where it has moved to, when its MonMove is deleted. A mon that has
// drifted meanwhile needs another move.
func (m *moveRun) checkEnded(ended move) {
	isOfGlobalnet := !m.provider.usesRange() && ended.to != m.clusterIPOf(ended.mon)
	if isOfGlobalnet && ended.to != m.mcs.allocated[monKey(ended.mon)] {
		return
	}
	if m.cluster.ceph.Monmap()[ended.mon] == ended.to && !ended.isReturn && m.monAt(ended.to) == "" {
		m.violate("the move of mon %s ends, but %s leads nowhere", ended.mon, ended.to)
	}
}

// checkAddresses checks that the monmap, the store and the Deployment of each mon have the same address, except for the
// mon of the MonMove. So at most one mon moves at a time. The status has to report any other wrong address.
func (m *moveRun) checkAddresses() {
	moving, monmap, listed := m.move().mon, m.cluster.ceph.Monmap(), m.listedMons(movesNamespace)
	wrong := ""
	for _, id := range m.monIDs() {
		d, exists := m.store.get(deploymentKind, monKey(id)).(*appsv1.Deployment)
		stored, hasStore := m.cluster.ceph.Advertised(id)
		if !exists || !hasStore || listed[id] == "" {
			// Rook adds or removes it.
			continue
		}
		isConsistent := addressOf(d) == monmap[id] && stored == monmap[id]
		if isConsistent {
			delete(m.overwritten, id)
		}
		if !isConsistent && id != moving && !m.overwritten[id] {
			m.violate("mon %s has no MonMove, but %s in the monmap, %s in its store and %s in its Deployment",
				id, monmap[id], stored, addressOf(d))
		}
		if !isConsistent || listed[id] != monmap[id].String() || m.routes[monmap[id]] != id {
			wrong = id
		}
	}
	m.checkReported(wrong)
}

// checkReported checks that the status does not call the addresses complete for long while a mon has a wrong one.
func (m *moveRun) checkReported(wrong string) {
	isEnabled := m.label("rook-clusterset.io/enabled") != ""
	canWrite := isEnabled && !m.now.Before(m.refusedUntil) && !m.now.Before(m.noLeaderUntil)
	switch {
	case wrong == "" || !canWrite:
		m.wrongSince = time.Time{}
	case !m.status().AddressesComplete:
		m.wrongSince = time.Time{}
	case m.wrongSince.IsZero():
		m.wrongSince = m.now
	case m.now.Sub(m.wrongSince) > reportTime:
		m.violate("mon %s has a wrong address, but the status calls the addresses complete", wrong)
	}
}
