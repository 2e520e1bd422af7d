package migration

import (
	"context"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/rook"
	"github.com/rook-clusterset/rook-clusterset/view"
	"github.com/rook-clusterset/rook-clusterset/view/crds"
)

// pausesRook returns whether the full reconciles of Rook have to be paused during the step. They take minutes and start a stopped mon, and
// each removal of a mon triggers two. Rook's health checks, which replace mons and update the status, continue during a pause. After a
// restart of the operator, they only begin with its first full reconcile, so a pause ends if the status is old.
func (f Facts) pausesRook(step Step) bool {
	if f.Skipped().Code != "" || f.disabledReason().Code != "" || f.Failover.Skipped || !f.Cluster.CanPause() ||
		f.needsReload() || statusOld(f, rook.DaemonFacts{}).Code != "" {
		return false
	}
	if mon, underWay := f.migrating(); underWay {
		return f.Now.Before(f.noted(mon.Export.Migration.Since).Add(f.replacementTimeout()))
	}
	if f.Cluster.Paused() {
		return len(f.remaining()) > 0 && f.Now.Sub(f.noted(f.Cluster.PausedSince)) < rook.PauseLimit
	}
	return step.Action == StopMon
}

// ChangesPause returns whether the reconciles of Rook have to be paused or resumed before the step.
func (f Facts) ChangesPause(step Step) bool {
	return f.Cluster != nil && f.pausesRook(step) != f.Cluster.Paused()
}

// needsReload returns whether Rook has to read its mon endpoints before the next step. During a pause, it is enough that it has the correct
// address of one mon besides the next one, because it then reaches the cluster. After a pause, an outdated address shows that Rook has not
// reconciled yet, for example because its operator reconciles another CephCluster. So no new pause begins.
func (f Facts) needsReload() bool {
	return f.List.Stale > 0 && (!f.Cluster.Paused() || f.List.Mons-f.List.Stale < 2)
}

// pause pauses or resumes the full reconciles of Rook. policy-migration.yaml prevents that the label of another client is changed.
func (l *loop) pause(ctx context.Context, cluster rook.Cluster, pause bool) error {
	var value any
	if pause {
		value = rook.PauseValue(l.now())
	}
	fields := map[string]any{"labels": map[string]any{rook.SkipReconcileLabel: value}}
	if err := crds.PatchMetadata(ctx, l.writer, view.ClusterReference(cluster), rook.Manager, fields); err != nil {
		return fmt.Errorf("set label %s of CephCluster %s/%s: %w", rook.SkipReconcileLabel, cluster.Namespace, cluster.Name, err)
	}
	l.log.Info("Changed whether Rook reconciles the CephCluster", "namespace", cluster.Namespace, "paused", pause)
	return nil
}

// resumeDisabled resumes the reconciles of a CephCluster whose namespace was disabled during a migration.
func (l *loop) resumeDisabled(ctx context.Context, namespace string) error {
	cluster, err := l.view.Cluster(ctx, namespace)
	if err != nil || cluster == nil || !cluster.Paused() {
		return err
	}
	if err := l.pause(ctx, *cluster, false); err != nil {
		return fmt.Errorf("resume the reconciles of Rook: %w; remove the label by hand", err)
	}
	return nil
}
