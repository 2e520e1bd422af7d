package exporter

import (
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
)

// namespaceState is the state of a namespace that the leader keeps between reconciles. It is lost at a restart, and
// then the sources are read and reported once more.
type namespaceState struct {
	mu sync.Mutex
	// failing holds since when the sources have no address for a daemon, by its name.
	failing map[string]time.Time
	// wasReady is true if the CephCluster was last seen Ready, reconcilingSince is when Rook's running reconcile began,
	// and reconcileTook the duration of the last one.
	wasReady         bool
	reconcilingSince time.Time
	reconcileTook    time.Duration
	// shared is that of the last reconcile of the namespace. It is nil if the daemons were not reconciled then.
	shared *sharedInput
	// notes are those that were last reported of the whole namespace.
	notes []note
	// leftoversSince is since when the namespace has exports of another provider, or zero.
	leftoversSince time.Time
}

func (r *Reconciler) stateOf(namespace string) *namespaceState {
	found, _ := r.states.LoadOrStore(namespace, &namespaceState{failing: map[string]time.Time{}})
	return found.(*namespaceState) //nolint:forcetypeassert // Only this function stores.
}

// Failed returns since when the sources have no address for a daemon.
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

// sharedInput is what the plans of all daemons in a namespace depend on.
type sharedInput struct {
	cluster inventory.Cluster
	// problem is that of the provider. Its end lets daemons have addresses.
	problem reason.Reason
	// providerChanges is the number of changes of the provider's objects that can concern every daemon.
	providerChanges int64
}

func newSharedInput(cluster inventory.Cluster, problem reason.Reason, providerChanges int64) *sharedInput {
	// These change with each reconcile of Rook, and no plan reads them.
	cluster.Phase = ""
	cluster.PausedSince = time.Time{}
	return &sharedInput{cluster: cluster, problem: problem, providerChanges: providerChanges}
}

// SetSharedInput stores the input, which can be nil, and returns whether it has changed.
func (m *namespaceState) SetSharedInput(shared *sharedInput) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	changed := !reflect.DeepEqual(m.shared, shared)
	m.shared = shared
	return changed
}

// HasNews returns whether the notes of the whole namespace have changed. Its objects change each minute.
func (m *namespaceState) HasNews(notes []note) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	changed := !slices.Equal(m.notes, notes)
	m.notes = notes
	return changed
}

// LeftoverAge returns how long the namespace has had exports of another provider, given whether it has some now.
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

// ObservePhase measures Rook's reconciles by the phase of the CephCluster. The next one can begin a few milliseconds
// after the last.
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

// ReconcileTook returns the duration of Rook's last reconcile, or zero if this process has not observed one.
func (m *namespaceState) ReconcileTook() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.reconcileTook
}
