package main

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

const (
	// finalTime limits how long the migration may take after the last fault, without the pauses after failed moves.
	finalTime = time.Hour
	// stuckTime is how long a state that only an admin can end has to last, before a run ends with it.
	stuckTime = 3 * time.Minute
)

// awaitEnd lets all components act until the migration or rollback is done, or waits for an admin.
func (m *moveRun) awaitEnd(ctx context.Context) {
	deadline, movedOn := m.now.Add(finalTime), m.now
	for m.violation == "" {
		m.stepOfRook(ctx)
		m.deleteLeftovers(ctx)
		if m.hasLostAddress() {
			m.setLabel(ctx, v1alpha1.MigrateLabel, "")
		}
		step := ptr.Deref(m.status().Migration, v1alpha1.MigrationStatus{})
		problem := m.problem(step)
		obstacle := m.obstacle(step)
		if obstacle == "" && m.awaitsRepair(ctx) {
			obstacle = string(reason.ExportWithdrawn)
		}
		if obstacle == "" {
			movedOn = m.now
		}
		switch {
		case problem == "":
			return
		case m.now.Sub(movedOn) > stuckTime:
			m.waiting = map[string]bool{obstacle: true}
			return
		case m.now.After(deadline):
			m.violate("not healthy after all faults ended: %s; the migration has %s: %s",
				problem, step.Reason, step.Message)
		case m.isRetryPause(step):
			began := m.now
			m.skipRetryPause(ctx, step)
			deadline = deadline.Add(m.now.Sub(began) - 5*time.Minute)
		}
	}
}

// deleteLeftovers deletes the Service and the Deployment of a mon that Rook has removed. A crash of its operator leaves
// them behind, and rook-clusterset takes them for a failover, during which it requests no reload.
func (m *moveRun) deleteLeftovers(ctx context.Context) {
	listed, monmap := m.listedMons(movesNamespace), m.cluster.ceph.Monmap()
	for _, o := range append(m.store.all(serviceKind, movesNamespace), m.store.all(deploymentKind, movesNamespace)...) {
		id, isOfMon := strings.CutPrefix(o.GetName(), monPrefix)
		if isOfMon && isDaemon(o) && listed[id] == "" && !monmap[id].IsValid() {
			m.deleteByHand(ctx, o)
		}
	}
}

// hasLostAddress returns whether the address of a mon does not lead to it, or Rook has overwritten it.
func (m *moveRun) hasLostAddress() bool {
	for id, address := range m.cluster.ceph.Monmap() {
		if m.monAt(address) != id || m.overwritten[id] {
			return true
		}
	}
	return false
}

// problem returns the first reason why the run cannot end yet, or "".
func (m *moveRun) problem(step v1alpha1.MigrationStatus) string {
	monmap, listed := m.cluster.ceph.Monmap(), m.listedMons(movesNamespace)
	rollsBack, done := m.label(v1alpha1.RollbackLabel) != "", reason.MigrationDone
	if rollsBack {
		done = reason.RollbackDone
	}
	migrates := m.label(v1alpha1.MigrateLabel) == ""
	if members := m.cluster.ceph.InQuorum(); len(members) != m.cluster.mons || len(monmap) != len(members) {
		return fmt.Sprintf("the quorum is %s of %s", members, m.monIDs())
	}
	if m.move().mon != "" {
		return "a MonMove exists"
	}
	for _, id := range m.monIDs() {
		at := monmap[id]
		hasDrifted := !rollsBack && !m.provider.usesRange() && at != m.mcs.allocated[monKey(id)]
		remains := rollsBack != (at == m.clusterIPOf(id)) || hasDrifted
		if remains && migrates || m.monAt(at) != id || listed[id] != at.String() {
			return fmt.Sprintf("mon %s is at %s, and listed at %s", id, at, listed[id])
		}
	}
	switch {
	case migrates && !maps.Equal(m.rookMemory(), monmap):
		return fmt.Sprintf("Rook has %v in its memory", m.rookMemory())
	case isPaused(m.store.get(clusterKind, clusterKey)):
		return "Rook is paused"
	case len(m.store.all(budgetKind, movesNamespace)) > 0:
		return "the budget of the mons remains"
	case migrates && step.Reason != done:
		return "the migration is not done"
	}
	return m.osdProblem(migrates, rollsBack)
}

// obstacle returns the reason in the status if Globalnet has left addresses that only an admin can repair, or "".
func (m *moveRun) obstacle(step v1alpha1.MigrationStatus) string {
	monmap := m.cluster.ceph.Monmap()
	routed, isTaken, isUnknown := 0, false, false
	for id, address := range monmap {
		// A mon whose move has begun cannot start without a quorum of the others.
		p := m.pods[monPrefix+id]
		waitsForQuorum := p != nil && p.phase == podMoving && step.Reason == reason.MonWaitsForQuorum
		if m.routes[address] == id && !waitsForQuorum {
			routed++
		}
		// Rook has overwritten the address, and Globalnet has replaced it, so no object has it any more.
		isUnknown = isUnknown || m.overwritten[id] && m.routes[address] != id
		for other := range monmap {
			isTaken = isTaken || other != id && m.mcs.allocated[monKey(other)] == address
		}
	}
	hasNoQuorum := 2*routed <= len(monmap) && step.Reason != reason.MigrationDone && step.Reason != reason.RollbackDone
	if hasNoQuorum || isTaken && step.Reason == reason.UsedByAnother ||
		isUnknown && step.Reason == reason.NewAddressUnreachable {
		return "mon " + string(step.Reason)
	}
	return ""
}

// isRetryPause returns whether a healthy cluster only waits for the next attempt after a failed move.
func (m *moveRun) isRetryPause(step v1alpha1.MigrationStatus) bool {
	hasFailed := step.Reason == reason.MonNotMoved || step.Reason == reason.NotStarted && m.areOSDsUp("")
	return hasFailed && m.move().mon == "" && m.now.Sub(m.skipped) > 3*time.Minute &&
		m.now.Sub(m.moveChanged) > 30*time.Second && !m.cluster.model.NeedsReconcile()
}

// skipRetryPause saves the ticks of a pause after a failed move. After the last attempt, an admin does what the message
// says.
func (m *moveRun) skipRetryPause(ctx context.Context, step v1alpha1.MigrationStatus) {
	if strings.Contains(step.Message, "delete "+v1alpha1.AddressesResource) {
		m.deleteByHand(ctx, m.store.get(addressesKind, clusterKey))
	} else {
		m.logf("two hours pass")
		m.advance(2 * time.Hour)
	}
	m.skipped = m.now
}
