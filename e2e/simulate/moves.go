package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	productstore "github.com/rook-clusterset/rook-clusterset/internal/state/store"
)

const movesNamespace = "rook-ceph"

var (
	moveKind = v1alpha1.MonMoveKind.GroupKind()
	moveKey  = types.NamespacedName{Namespace: movesNamespace, Name: v1alpha1.MonMoveName}
	// clusterKey names the CephCluster and its CephClusterAddresses.
	clusterKey = types.NamespacedName{Namespace: movesNamespace, Name: clusterName}
)

// moveRun is the state of a run in which the controller of the migration moves mons. Such a run has one CephCluster,
// and its time passes in ticks of a few seconds, in which each component acts.
type moveRun struct {
	*world
	cluster *simulatedCluster
	subject subject
	// knownToNode has the mon addresses of a node that is away, or nil.
	knownToNode map[string]netip.Addr
	// controllers are those of the current leader, besides the exporter.
	controllers *controllers
	// pods has the pod of each Deployment, by its name.
	pods map[string]*pod
	// routes has the ID of the mon that each address leads to, unless it is blocked.
	routes map[netip.Addr]string
	// osdRoutes has the same for the OSDs.
	osdRoutes map[netip.Addr]string
	// onlyMsgr2 is true if a probe cannot see what a mon advertises.
	onlyMsgr2 bool
	// joinsWithoutRoute is true if a mon whose address leads nowhere stays in the quorum.
	joinsWithoutRoute bool
	// nextStatus is when Rook writes the health of Ceph again.
	nextStatus time.Time
	// moveBefore is the MonMove as it was before its last change, and moveChanged the time of that.
	moveBefore  move
	moveChanged time.Time
	// monHosts has the versions of mon_host that pods can still see, the latest last.
	monHosts []monHost
	// wrongSince is since when a mon has a wrong address that the status has not reported, or zero.
	wrongSince time.Time
	// overwritten has the mons to which Rook gave another address while the namespace was disabled, until they move
	// again.
	overwritten map[string]bool
	// downByLeader has the mons that the leader has stopped or restarted, until they run again.
	downByLeader map[string]bool
	// decoded is the status in the object decodedFrom.
	decoded     v1alpha1.CephClusterAddressesStatus
	decodedFrom client.Object
	// skipped is when the last pause after a failed move was skipped.
	skipped time.Time
	// ticking is set during a tick.
	ticking bool
	moveFaults
}

// withMoves returns the kinds and the CRD MonMove.
func withMoves(kinds installed) installed {
	kinds = maps.Clone(kinds)
	kinds[moveKind] = v1alpha1.MonMoveKind
	return kinds
}

// startMoves sets up a run with moves. Rook starts to create the CephCluster.
func (w *world) startMoves(ctx context.Context) error {
	m := &moveRun{
		world: w, pods: map[string]*pod{}, overwritten: map[string]bool{}, moveFaults: newMoveFaults(),
		downByLeader: map[string]bool{},
		cluster:      newSimulatedCluster(w, movesNamespace, 3),
		onlyMsgr2:    w.rng.IntN(2) == 0, joinsWithoutRoute: w.rng.IntN(3) > 0,
	}
	// These runs take longer, so there are few of them.
	switch w.rng.IntN(16) {
	case 0:
		m.cluster.mons = 5
	case 1:
		m.cluster.osds = []string{"0"}
	case 2:
		m.subject = []subject{ofOSDs, ofOSDs, ofReplacement, ofNode}[w.rng.IntN(4)]
	}
	w.moves, w.clusters = m, []*simulatedCluster{m.cluster}
	w.actions, w.caches = moveFaultsOf(w.provider), append(w.caches, w.rules.main[moveKind])
	if m.subject == ofOSDs {
		m.cluster.osds = []string{"0", "1", "2", "3", "4", "5"}
		w.actions = append(w.actions, osdFaults...)
	}
	namespace := namespaceOf(movesNamespace)
	if m.subject == ofReplacement {
		namespace.GetLabels()[v1alpha1.MonMigrationLabel] = v1alpha1.MethodReplace
	}
	if w.rng.IntN(5) > 0 || m.subject == ofReplacement {
		delete(namespace.GetLabels(), v1alpha1.EnabledLabel)
	}
	operator := &appsv1.Deployment{
		Namespace: operatorNamespace, Name: "rook-ceph-operator",
	}
	operator.Spec.Template.Spec.ServiceAccountName = rookstandin.OperatorServiceAccount
	operator.Status = appsv1.DeploymentStatus{ReadyReplicas: 1, AvailableReplicas: 1}
	ctx = asActor(ctx, actorSetup)
	for _, o := range append(w.networkObjects(), namespace, operator) {
		if err := w.api.Create(ctx, o); err != nil {
			return fmt.Errorf("set up the cluster: %w", err)
		}
	}
	m.installPolicy(true)
	m.stepOfNodes()
	if w.provider.usesRange() {
		w.restoreRanges(ctx)
	}
	w.replicas = []*replica{newReplica(w, "one"), newReplica(w, "two")}
	w.lead(0)
	if err := m.cluster.start(asActor(ctx, actorRook)); err != nil {
		return err
	}
	timeout := []string{"3m", "4m", "10m"}[w.rng.IntN(3)]
	w.logf("%d mons, mon timeout %s, only msgr2: %t, a mon without a route joins: %t",
		m.cluster.mons, timeout, m.onlyMsgr2, m.joinsWithoutRoute)
	return m.cluster.model.Client().Create(ctx, rookstandin.NewCephCluster(movesNamespace, clusterName,
		monCount(m.cluster.mons), func(spec map[string]any) {
			spec["network"] = map[string]any{"connections": map[string]any{"requireMsgr2": m.onlyMsgr2}}
			spec["healthCheck"] = map[string]any{
				"daemonHealth": map[string]any{"mon": map[string]any{"timeout": timeout}},
			}
		}))
}

// run lets Rook create the cluster, begins its migration or rollback, causes faults for some minutes, and waits until
// the cluster is healthy.
func (m *moveRun) run(ctx context.Context) {
	for m.cluster.model.Operator().Reconciled() == 0 && m.violation == "" {
		if m.stepOfRook(ctx); m.now.Sub(noon) > time.Hour {
			m.noError(errors.New("the first reconcile of Rook does not end"))
		}
	}
	if m.subject == ofOSDs {
		// The first update of some releases changes the pods, which would give the OSDs their addresses.
		m.triggerRook(ctx)
		m.stepOfRook(ctx)
		m.runUntil(ctx, "Rook ends", func(v1alpha1.MigrationStatus) bool { return !m.cluster.model.NeedsReconcile() })
	}
	if m.label(v1alpha1.EnabledLabel) == "" {
		m.setLabel(ctx, v1alpha1.EnabledLabel, "true")
	} else if m.provider.usesRange() || m.subject != ofMons || m.rng.IntN(2) == 0 {
		m.setLabel(ctx, v1alpha1.RollbackLabel, "true")
	} else {
		m.drift(ctx)
	}
	m.runUntilSubject(ctx)
	for began := m.now; m.subject == ofMons && !m.hasBegun() && m.now.Sub(began) < 5*time.Minute && m.violation == ""; {
		m.stepOfRook(ctx)
	}
	m.faulty = true
	m.faultsEnd = m.now.Add(m.between(time.Minute, 3*time.Minute))
	if m.rng.IntN(5) == 0 || m.subject != ofMons {
		// That is enough for all mons.
		m.faultsEnd = m.now.Add(m.between(6*time.Minute, 12*time.Minute))
	}
	for m.faulty && m.violation == "" {
		m.stepOfRook(ctx)
	}
	m.awaitEnd(ctx)
}

// hasBegun returns whether the first move has begun, or Rook was paused for it.
func (m *moveRun) hasBegun() bool {
	return m.move().mon != "" || isPaused(m.store.get(clusterKind, clusterKey))
}

// between returns a random duration.
func (m *moveRun) between(least, most time.Duration) time.Duration {
	return least + time.Duration(m.rng.Int64N(int64(most-least)))
}

// pass lets all components except Rook's reconcile act for a while.
func (m *moveRun) pass(ctx context.Context, d time.Duration) {
	for until := m.now.Add(d); m.now.Before(until) && m.violation == ""; {
		m.tick(ctx)
	}
}

// tick advances the clock by a few seconds, and lets each component act. A request that is held during a tick only
// waits for the caches and the allocator.
func (m *moveRun) tick(ctx context.Context) {
	ctx = asActor(ctx, actorRook)
	m.advance(m.between(time.Second, 5*time.Second))
	m.countDown()
	for range 3 {
		for _, key := range m.allocator().pending() {
			m.allocator().step(ctx, key)
		}
	}
	if m.ticking {
		return
	}
	m.ticking = true
	defer func() { m.ticking = false }()
	if m.faulty && len(m.answering) == 0 {
		m.stepOfFaults(ctx)
	}
	m.stepOfNodes()
	m.stepOfPods(ctx)
	m.stepOfCaches()
	m.stepOfRookStatus(ctx)
	m.stepOfControllers(ctx)
	m.checkAddresses()
}

func (m *moveRun) label(key string) string { return m.namespace(movesNamespace).Labels[key] }

// setLabel sets a label of the namespace. An empty value removes it.
func (m *moveRun) setLabel(ctx context.Context, key, value string) {
	if m.label(key) == value {
		return
	}
	namespace := m.namespace(movesNamespace).DeepCopy()
	if namespace.Labels[key] = value; value == "" {
		delete(namespace.Labels, key)
	}
	m.logf("an admin sets the label %s to %q", key, value)
	m.noError(m.api.Update(asActor(ctx, actorAdmin), namespace))
}

// status returns the stored status of the CephClusterAddresses.
func (m *moveRun) status() v1alpha1.CephClusterAddressesStatus {
	if stored := m.store.get(addressesKind, clusterKey); stored != m.decodedFrom {
		m.decodedFrom, m.decoded = stored, v1alpha1.CephClusterAddressesStatus{}
		if stored != nil {
			m.decoded = productstore.Decode(stored.(*unstructured.Unstructured)).Status
		}
	}
	return m.decoded
}
