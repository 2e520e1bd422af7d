package exporter

import (
	"reflect"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// namespaceState is what the leader remembers about a namespace between reconciles. It is only kept in memory. After a
// restart, the addresses are looked up again and the events are emitted once more.
type namespaceState struct {
	mu sync.Mutex
	// failing maps the name of a daemon to the time when the lookup of its address began to fail.
	failing map[string]time.Time
	// polled has the names of the daemons whose addresses are looked up on a timer.
	polled sets.Set[string]
	// These fields time Rook's reconciles. wasReady is true if the CephCluster was Ready when last seen,
	// reconcilingSince is when the current reconcile began, and reconcileTook is how long the last one took.
	wasReady         bool
	reconcilingSince time.Time
	reconcileTook    time.Duration
	// shared is the input of the namespace's last reconcile, or nil if that reconcile didn't enqueue the daemons.
	shared *sharedInput
	// events are the events that were last emitted for the namespace as a whole.
	events []clusterEvent
	// leftoversSince is when exports of another provider were first seen in the namespace, or zero if there are none.
	leftoversSince time.Time
}

func (r *Reconciler) stateOf(namespace string) *namespaceState {
	found, _ := r.states.LoadOrStore(namespace,
		&namespaceState{failing: map[string]time.Time{}, polled: sets.New[string]()})
	return found.(*namespaceState) //nolint:forcetypeassert // Only this function stores.
}

// Failed notes a failed lookup of a daemon's address, and returns when the lookups began to fail.
func (m *namespaceState) Failed(name string, now time.Time) time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, failing := m.failing[name]; !failing {
		m.failing[name] = now
	}
	return m.failing[name]
}

func (m *namespaceState) ForgetFailure(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.failing, name)
}

// SetPolled notes whether a daemon's address is looked up on a timer, and returns for how many daemons that is so.
func (m *namespaceState) SetPolled(name string, isPolled bool) int {
	m.mu.Lock()
	defer m.mu.Unlock()
	if isPolled {
		return m.polled.Insert(name).Len()
	}
	return m.polled.Delete(name).Len()
}

// sharedInput is what the plans of all daemons in a namespace depend on.
type sharedInput struct {
	cluster inventory.Cluster
	// problem is the provider's problem with the namespace. Once it is resolved, waiting daemons can get addresses.
	problem reason.Reason
	// providerChanges is the value of Reconciler.changes.
	providerChanges int64
}

func newSharedInput(cluster inventory.Cluster, problem reason.Reason, providerChanges int64) *sharedInput {
	// Ignore these fields, because they change whenever Rook reconciles and no plan depends on them.
	cluster.Phase = ""
	cluster.PausedSince = time.Time{}
	return &sharedInput{cluster: cluster, problem: problem, providerChanges: providerChanges}
}

// SetSharedInput stores the input, which may be nil, and returns whether it differs from the previous one.
func (m *namespaceState) SetSharedInput(shared *sharedInput) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	changed := !reflect.DeepEqual(m.shared, shared)
	m.shared = shared
	return changed
}

// SetEvents stores the events for the namespace as a whole, and returns whether they differ from the previous ones. The
// objects of a namespace change about once a minute, and the same events shouldn't be repeated each time.
func (m *namespaceState) SetEvents(events []clusterEvent) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	changed := !slices.Equal(m.events, events)
	m.events = events
	return changed
}

// LeftoverAge notes whether the namespace has exports of another provider, and returns how long it has had them.
func (m *namespaceState) LeftoverAge(hasLeftovers bool, now time.Time) time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !hasLeftovers {
		m.leftoversSince = time.Time{}
		return 0
	}
	if m.leftoversSince.IsZero() {
		m.leftoversSince = now
	}
	return now.Sub(m.leftoversSince)
}

// ObservePhase times Rook's reconciles by following the phase of the CephCluster. It must see every update, because one
// reconcile can start within milliseconds of the previous one.
func (m *namespaceState) ObservePhase(cluster inventory.Cluster, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch isReady := cluster.IsReady(); {
	case m.wasReady && !isReady:
		m.reconcilingSince = now
	case isReady && !m.reconcilingSince.IsZero():
		m.reconcileTook = now.Sub(m.reconcilingSince).Round(time.Second)
		m.reconcilingSince = time.Time{}
	}
	m.wasReady = cluster.IsReady()
}

// ReconcileTook returns how long Rook's last reconcile took, or zero if this process hasn't observed one.
func (m *namespaceState) ReconcileTook() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.reconcileTook
}
