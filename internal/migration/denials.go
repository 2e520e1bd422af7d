package migration

import (
	"errors"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/state/report"
)

// The keys under which the store keeps the denied write of a step, and that of the label which pauses Rook.
const (
	stepTask  = "migration step"
	pauseTask = "migration pause"
)

// recordDenial records whether a step was denied, and returns the denial that blocks the migration, or nil. The denial
// is kept while the migration merely waits for the same daemon, for example during the reconcile that follows the end
// of the pause.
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

// waitsForSameDaemon reports whether the step is about the same daemon as the one that was last published.
func (l *loop) waitsForSameDaemon(namespace string, step method.Step) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return step.Daemon.ID != "" && l.published[namespace].daemon == step.Daemon.Name()
}

// recordPauseDenial records whether the write that pauses or resumes Rook was denied. For a new denial, it creates an
// event that contains the command for ending the pause by hand.
func (l *loop) recordPauseDenial(cluster inventory.Cluster, err error) {
	denial, isDenied := errors.AsType[*inventory.Denial](err)
	switch {
	case err == nil:
		l.store.ClearDenial(cluster.Namespace, pauseTask)
	case isDenied && l.store.SetDenial(cluster.Namespace, pauseTask, *denial, l.now()):
		why := denial.State(cluster.Namespace)
		report.Event(l.events, report.ClusterReference(cluster), nil, why.Code, denial.Action(),
			why.Advised("CephCluster "+cluster.Name+" "+why.String()))
	}
}
