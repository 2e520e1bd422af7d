package migration

import (
	"context"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/report"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// pausesRook returns whether the full reconciles of Rook have to be paused during the step. They take minutes and start
// a stopped mon, and each removal of a mon triggers two. Rook's health checks, which replace mons and update the
// status, continue during a pause. After a restart of the operator, they only begin with its first full reconcile, so a
// pause ends if the status is old.
func (f Input) pausesRook(step Step) bool {
	if f.SkipReason().Code != "" || f.Failover.Skipped || !f.Cluster.CanPause() ||
		statusOld(f, inventory.Daemon{}).Code != "" {
		return false
	}
	if f.Move != nil {
		// A reconcile would ask Ceph whether it may stop the other mons, and block the failover of one that is down.
		isRecent := f.Now.Sub(f.noted(f.Move.Since)) < movePause
		return f.Cluster.Paused() && isRecent && !f.rookKnowsOnly(f.Move.Mon)
	}
	if f.disabledReason().Code != "" || f.needsReload() {
		return false
	}
	if mon, underWay := f.migrating(); underWay {
		return f.Now.Before(f.noted(mon.Export.Migration.Since).Add(f.replacementTimeout()))
	}
	if f.Cluster.Paused() {
		remaining := f.remaining()
		canContinue := len(remaining) > 0 && !f.needsAdmin(remaining[0])
		return canContinue && f.Now.Sub(f.noted(f.Cluster.PausedSince)) < inventory.PauseLimit
	}
	return step.beginsMon()
}

// beginsMon returns whether the step begins to replace or to move a mon.
func (s Step) beginsMon() bool {
	return s.Action == StartMove || s.Action == StopMon && s.Move.Mon == ""
}

// needsAdmin returns whether the next daemon waits for something that does not end by itself within a pause.
func (f Input) needsAdmin(next inventory.Daemon) bool {
	preconditions := []precondition{restricted, outsideNetwork, blocked, notRewritten, monHostUnwritten}
	switch {
	case next.Daemon.Type == rook.Mon && f.movesMons():
		preconditions = []precondition{
			noMove, outsideNetwork, movedInVain, noTarget, noQuorum, spreading, newAddressSilent,
		}
	case next.Daemon.Type == rook.Mon:
		preconditions = []precondition{noFailover, restricted, rangeProblem, outsideNetwork, failedBefore, blocked}
	}
	_, isBlocked := first(f, next, preconditions)
	return isBlocked
}

// ChangesPause returns whether the reconciles of Rook have to be paused or resumed before the step.
func (f Input) ChangesPause(step Step) bool {
	return f.Cluster != nil && f.pausesRook(step) != f.Cluster.Paused()
}

// needsReload returns whether Rook has to read its mon endpoints before the next step. During a pause, it is enough
// that it has the correct address of one mon besides the next one, because it then reaches the cluster. After a pause,
// an outdated address shows that Rook has not reconciled yet, for example because its operator reconciles another
// CephCluster. So no new pause begins.
func (f Input) needsReload() bool {
	return f.List.Stale > 0 && (!f.Cluster.Paused() || f.List.Mons-f.List.Stale < 2)
}

// setPause pauses or resumes the full reconciles of Rook, unless they are so already. policy-migration.yaml prevents
// that the label of another client is changed.
func (l *loop) setPause(ctx context.Context, cluster inventory.Cluster, pause bool) error {
	if pause == cluster.Paused() {
		l.notePauseDenial(cluster, nil)
		return nil
	}
	var value any
	if pause {
		value = inventory.PauseValue(l.now())
	}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	fields := map[string]any{"labels": map[string]any{rook.SkipReconcileLabel: value}}
	err := kube.PatchMetadata(ctx, l.writer, report.ClusterReference(cluster), v1alpha1.Manager, fields)
	err = inventory.DeniedWrite(rook.CephClusterKind, cluster.Name, err)
	l.notePauseDenial(cluster, err)
	if err != nil {
		return fmt.Errorf("set label %s of CephCluster %s/%s: %w",
			rook.SkipReconcileLabel, cluster.Namespace, cluster.Name, err)
	}
	l.log.Info("Changed whether Rook reconciles the CephCluster", "namespace", cluster.Namespace, "paused", pause)
	return nil
}

// resumeDisabled resumes the reconciles of a CephCluster whose namespace was disabled during a migration.
func (l *loop) resumeDisabled(ctx context.Context, namespace string) error {
	cluster, err := l.view.Cluster(ctx, namespace)
	if err != nil {
		return err
	}
	if cluster == nil {
		return nil
	}
	return l.setPause(ctx, *cluster, false)
}

// resumeOverdue ends a pause at its limit while the input of the migration cannot be read. It needs only the
// CephCluster.
func (l *loop) resumeOverdue(ctx context.Context, namespace string) error {
	cluster, err := l.view.LatestCluster(ctx, namespace)
	if err != nil {
		return err
	}
	if cluster == nil || l.now().Sub(cluster.PausedSince).Abs() < inventory.PauseLimit {
		return nil
	}
	return l.setPause(ctx, *cluster, false)
}
