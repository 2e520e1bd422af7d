package migration

import (
	"errors"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/state/report"
)

// The names under which the view has the denied write of a step, and of the label that pauses Rook.
const (
	stepTask  = "migration step"
	pauseTask = "migration pause"
)

// noteDenial records the result of a step, and returns the denial that blocks the migration, or nil. A denial stays
// while the migration waits for the same daemon, for example because Rook reconciles after the pause.
func (l *loop) recordDenial(in method.Input, step method.Step, why reason.Reason, err error) *inventory.Denial {
	denial, isDenied := errors.AsType[*inventory.Denial](err)
	switch {
	case isDenied:
		l.store.SetDenial(in.Namespace, stepTask, *denial, in.Now)
	case err != nil:
	case step.Action != method.Wait, why.Code == reason.MigrationOff, !l.waitsForSameDaemon(in.Namespace, step):
		l.store.ClearDenial(in.Namespace, stepTask)
	}
	return l.store.Denial(in.Namespace, stepTask)
}

// waitsForSameDaemon returns whether the last published step was about the daemon of this one.
func (l *loop) waitsForSameDaemon(namespace string, step method.Step) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return step.Daemon.ID != "" && l.published[namespace].daemon == step.Daemon.Name()
}

// notePauseDenial records the result of a write of the pause. For a new denial it creates an event with the command
// that ends the pause.
func (l *loop) recordPauseDenial(cluster inventory.Cluster, err error) {
	denial, isDenied := errors.AsType[*inventory.Denial](err)
	switch {
	case err == nil:
		l.store.ClearDenial(cluster.Namespace, pauseTask)
	case isDenied && l.store.SetDenial(cluster.Namespace, pauseTask, *denial, l.now()):
		why := denial.State(cluster.Namespace)
		report.Event(l.events, report.ClusterReference(cluster), nil, why.Code, denial.Action(),
			"CephCluster "+cluster.Name+" "+why.String())
	}
}
