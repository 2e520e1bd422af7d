package main

import (
	"context"
	"net/netip"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	mcsprovider "github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// moveFaults has the current faults of a run with moves. The times are their ends.
type moveFaults struct {
	faultsEnd time.Time
	// crashed has the mons whose containers do not run, and partitioned those that answer but are out of quorum.
	crashed, partitioned map[string]time.Time
	// outSince is when a fault last took each mon out of the quorum.
	outSince map[string]time.Time
	// cordoned has the nodes that take no new pod. The mons of drained are evicted while it is one of them.
	cordoned   map[string]time.Time
	drained    string
	blindUntil time.Time
	// blocked has the addresses that lead nowhere.
	blocked map[netip.Addr]time.Time
	// The API server refuses the writes of rook-clusterset to refusedKind.
	refusedKind  schema.GroupKind
	refusedUntil time.Time
	// osdsBlockedUntil ends a firewall rule against the global IPs of all OSDs.
	osdsBlockedUntil time.Time
	hasPolicy        bool
	// rejectsPods is true if another policy rejects each pod that has the container.
	rejectsPods bool
	// policyLag is how late the policy sees a change of the MonMove.
	policyLag        time.Duration
	hasLeaderCrashed bool
	noLeaderUntil    time.Time
}

func newMoveFaults() moveFaults {
	return moveFaults{
		crashed: map[string]time.Time{}, partitioned: map[string]time.Time{}, outSince: map[string]time.Time{},
		blocked: map[netip.Addr]time.Time{}, cordoned: map[string]time.Time{},
	}
}

// ofMoves adapts a fault of a run with moves.
func ofMoves(do func(*moveRun, context.Context) bool) func(*world, context.Context) bool {
	return func(w *world, ctx context.Context) bool { return do(w.moves, ctx) }
}

// faultsOfMoves are the faults of all runs with moves, besides sharedWithMoves.
var faultsOfMoves = []faultAction{
	{"mon crashed", 8, ofMoves((*moveRun).crashMon)},
	{"mon partitioned", 3, ofMoves((*moveRun).partitionMon)},
	{"pod deleted", 8, ofMoves((*moveRun).deletePod)},
	{"address blocked", 8, ofMoves((*moveRun).blockAddress)},
	{"node cordoned", 4, ofMoves((*moveRun).cordonNode)},
	{"node drained", 6, ofMoves((*moveRun).drainNode)},
	{"leader blinded", 4, ofMoves((*moveRun).blindLeader)},
	{"policy removed or restored", 3, ofMoves((*moveRun).togglePolicy)},
	{"policy late", 2, ofMoves((*moveRun).delayPolicy)},
	{"pods rejected", 3, ofMoves((*moveRun).rejectPods)},
	{"one kind refused", 3, ofMoves((*moveRun).refuseKind)},
	{"leader lost", 3, ofMoves((*moveRun).loseLeader)},
	{"operator crashed", 3, ofMoves((*moveRun).crashOperator)},
	{"reconcile triggered", 3, ofMoves((*moveRun).triggerRook)},
	{"status lost", 4, (*world).loseStatus},
	{"label changed", 5, ofMoves((*moveRun).changeLabel)},
	{"mon annotated", 1, ofMoves((*moveRun).annotateMon)},
}

// driftFaults need Submariner.
var driftFaults = []faultAction{
	{"mon drifted", 3, ofMoves((*moveRun).drift)},
	{"addresses of mons swapped", 1, ofMoves((*moveRun).swapMons)},
	{"Submariner installed again", 1, ofMoves((*moveRun).exportAgain)},
}

// sharedWithMoves names the faults of the other runs that also happen here.
var sharedWithMoves = []string{"webhook down", "writes fail", "API server down", "watch broken", "replica restarted"}

func moveFaultsOf(p provider) []faultAction {
	actions := slices.Concat(faultsOfMoves, slices.DeleteFunc(slices.Clone(faultActions), func(f faultAction) bool {
		return !slices.Contains(sharedWithMoves, f.name)
	}))
	if p.usesRange() {
		return actions
	}
	return append(actions, driftFaults...)
}

// stepOfFaults can start a fault, more often during a move. It ends all faults when their time is over.
func (m *moveRun) stepOfFaults(ctx context.Context) {
	if !m.now.Before(m.faultsEnd) {
		m.endFaults(ctx)
		return
	}
	odds := 30
	if m.move().mon != "" || !m.areOSDsUp("") {
		odds = 9
	}
	if m.rng.IntN(odds) == 0 {
		m.fault(ctx, m.actions)
	}
}

// endFaults ends all faults. The label for the rollback stays as it is, and so do drifted addresses.
func (m *moveRun) endFaults(ctx context.Context) {
	m.logf("all faults end")
	m.faulty, m.webhookDown, m.writesDown, m.apiServerDown = false, 0, 0, 0
	outSince := m.outSince
	m.moveFaults = newMoveFaults()
	m.outSince = outSince
	m.installPolicy(true)
	m.setLabel(ctx, v1alpha1.EnabledLabel, "true")
	// Most runs only finish the step that is under way, which takes less time.
	migrate := "false"
	if m.rng.IntN(8) == 0 || m.subject != ofMons && m.rng.IntN(2) == 0 {
		migrate = ""
	}
	m.setLabel(ctx, v1alpha1.MigrateLabel, migrate)
	m.setLabel(ctx, v1alpha1.MonMigrationLabel, "")
}

func (m *moveRun) isCrashed(id string) bool { return m.now.Before(m.crashed[id]) }

// faultEnd returns the end of a fault that begins now.
func (m *moveRun) faultEnd() time.Time { return m.now.Add(m.between(5*time.Second, 4*time.Minute)) }

func (m *moveRun) randomMon() string {
	ids := m.monIDs()
	return ids[m.rng.IntN(len(ids))]
}

// likelyMovingMon returns the mon that moves in half of the cases.
func (m *moveRun) likelyMovingMon() string {
	if id := m.move().mon; id != "" && m.rng.IntN(2) == 0 {
		return id
	}
	return m.randomMon()
}

func (m *moveRun) crashMon(context.Context) bool {
	id := m.randomMon()
	m.crashed[id] = m.faultEnd()
	m.logf("mon %s crashes until %s", id, m.crashed[id].Format(time.TimeOnly))
	return true
}

func (m *moveRun) partitionMon(context.Context) bool {
	id := m.randomMon()
	m.partitioned[id] = m.faultEnd()
	m.logf("mon %s is cut off from the others until %s", id, m.partitioned[id].Format(time.TimeOnly))
	return true
}

func (m *moveRun) deletePod(context.Context) bool {
	p := m.pods[monPrefix+m.likelyMovingMon()]
	if p != nil {
		m.logf("an admin deletes pod %s", p.name)
		p.isOutdated = true
	}
	return p != nil
}

// blockAddress lets one of the addresses of a mon lead nowhere.
func (m *moveRun) blockAddress(context.Context) bool {
	id := m.likelyMovingMon()
	var addresses []netip.Addr
	for address, to := range m.routes {
		if to == id {
			addresses = append(addresses, address)
		}
	}
	if len(addresses) == 0 {
		return false
	}
	slices.SortFunc(addresses, netip.Addr.Compare)
	address := addresses[m.rng.IntN(len(addresses))]
	m.blocked[address] = m.faultEnd().Add(time.Minute)
	m.logf("%s of mon %s leads nowhere until %s", address, id, m.blocked[address].Format(time.TimeOnly))
	return true
}

func (m *moveRun) togglePolicy(context.Context) bool {
	m.installPolicy(!m.hasPolicy)
	return true
}

// rejectPods only begins before a mon has restarted for its move. The leader cannot see a container that ran in a pod
// that is gone.
func (m *moveRun) rejectPods(context.Context) bool {
	current := m.move()
	p := m.pods[monPrefix+current.mon]
	if current.mon != "" && (current.isReturn || p == nil || p.address == current.to) {
		return false
	}
	m.rejectsPods = true
	// The leader needs some minutes to give up.
	m.faultsEnd = m.faultsEnd.Add(m.between(0, 5*time.Minute))
	return true
}

func (m *moveRun) delayPolicy(context.Context) bool {
	m.policyLag = m.between(0, 40*time.Second)
	return true
}

func (m *moveRun) refuseKind(context.Context) bool {
	kinds := []schema.GroupKind{configMapKind, deploymentKind, moveKind, addressesKind, clusterKind, budgetKind}
	m.refusedKind, m.refusedUntil = kinds[m.rng.IntN(len(kinds))], m.faultEnd()
	m.logf("rook-clusterset cannot write a %s until %s", m.refusedKind.Kind, m.refusedUntil.Format(time.TimeOnly))
	return true
}

// loseLeader lets the other replica lead after a while.
func (m *moveRun) loseLeader(ctx context.Context) bool {
	m.noLeaderUntil = m.now.Add(m.between(0, 45*time.Second))
	return m.changeLeader(ctx)
}

func (m *moveRun) crashOperator(context.Context) bool {
	m.cluster.rook.gone = true
	return true
}

func (m *moveRun) triggerRook(context.Context) bool {
	m.cluster.model.Operator().Reconcile()
	return true
}

// changeLabel sets or removes a label of the namespace that concerns the migration.
func (m *moveRun) changeLabel(ctx context.Context) bool {
	label := [][2]string{
		{v1alpha1.RollbackLabel, "true"},
		{v1alpha1.RollbackLabel, "true"},
		{v1alpha1.MigrateLabel, "false"},
		{v1alpha1.MonMigrationLabel, v1alpha1.MethodReplace},
		{v1alpha1.EnabledLabel, "true"},
	}[m.rng.IntN(5)]
	if m.label(label[0]) != "" {
		label[1] = ""
	}
	m.setLabel(ctx, label[0], label[1])
	return true
}

// annotateMon asks for the global IP of a mon without a MonMove.
func (m *moveRun) annotateMon(ctx context.Context) bool {
	key := monKey(m.randomMon())
	stored, exists := m.store.get(deploymentKind, key).(*appsv1.Deployment)
	if !exists || m.move().mon != "" {
		return false
	}
	asked := stored.DeepCopy()
	value := m.mcs.allocated[key].String() + " " + m.now.Format(time.RFC3339)
	metav1.SetMetaDataAnnotation(&asked.ObjectMeta, v1alpha1.AskedAnnotation, value)
	m.logf("an admin annotates %s with %s", key, value)
	m.ignoreRefusal(m.api.Update(asActor(ctx, actorAdmin), asked))
	return true
}

// drift gives a mon another global IP.
func (m *moveRun) drift(context.Context) bool {
	key := monKey(m.likelyMovingMon())
	before, has := m.mcs.allocated[key]
	if has {
		m.mcs.allocated[key] = m.mcs.take()
		m.mcs.giveBack(before)
		m.logf("Globalnet replaces the address of %s: %s instead of %s", key, m.mcs.allocated[key], before)
	}
	return has
}

// swapMons lets two mons exchange their global IPs.
func (m *moveRun) swapMons(context.Context) bool {
	a, b, allocated := monKey(m.randomMon()), monKey(m.randomMon()), m.mcs.allocated
	if a == b || !allocated[a].IsValid() || !allocated[b].IsValid() {
		return false
	}
	allocated[a], allocated[b] = allocated[b], allocated[a]
	m.logf("Globalnet swaps the addresses of %s and %s", a, b)
	return true
}

// exportAgain deletes all exports, so that Globalnet allocates the addresses in another order.
func (m *moveRun) exportAgain(ctx context.Context) bool {
	for _, export := range m.store.all(mcsprovider.ServiceExport, "") {
		m.deleteByHand(ctx, export)
	}
	return true
}

func monKey(id string) types.NamespacedName {
	return types.NamespacedName{Namespace: movesNamespace, Name: monPrefix + id}
}

// clusterIPOf returns the ClusterIP of a mon, or none.
func (m *moveRun) clusterIPOf(id string) netip.Addr {
	if service, exists := m.store.get(serviceKind, monKey(id)).(*corev1.Service); exists {
		return netip.MustParseAddr(service.Spec.ClusterIP)
	}
	return netip.Addr{}
}
