package migration

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/report"
)

// shouldPauseRook reports whether Rook's full reconciles have to be paused during the step. A full reconcile takes
// minutes and starts a stopped mon again, and every removal of a mon triggers two of them.
//
// Rook's health checks, which replace mons and update the status, keep running during a pause. After a restart of the
// operator, however, they only start with its first full reconcile. A pause therefore ends when the status becomes
// outdated.
func shouldPauseRook(in method.Input, step method.Step) bool {
	if in.SkipReason().Code != "" || in.Failover.Skipped || method.StatusOld(in, inventory.Daemon{}).Code != "" {
		return false
	}
	if change, m := changeUnderWay(in); m != nil {
		return change.PausesRook
	}
	if in.IsBlockedBySettings() || in.NeedsReload() {
		return false
	}
	if in.Cluster.Paused() {
		daemons := in.Remaining()
		// The pause ends after the last mon, so that Rook writes the new addresses for the CSI driver and into the peer
		// token.
		isMonNext := len(daemons) > 0 && daemons[0].Daemon.Type == rook.Mon
		canContinue := isMonNext && blockedBy(in, daemons[0], endsPause).Code == ""
		if canContinue && step.Action == method.Wait && step.Daemon != daemons[0].Daemon {
			_, obstacle := laterBlocker(in, daemons)
			canContinue = obstacle.Code == ""
		}
		return canContinue && in.Now.Sub(in.PastOrZero(in.Cluster.PausedSince)) < inventory.PauseLimit
	}
	return step.NeedsPause
}

// ChangesPause reports whether Rook's reconciles have to be paused or resumed for the step.
func ChangesPause(in method.Input, step method.Step) bool {
	return in.Cluster != nil && shouldPauseRook(in, step) != in.Cluster.Paused()
}

// setPause pauses or resumes Rook's full reconciles with a label on the CephCluster. It doesn't write anything if the
// cluster is already in that state.
func (l *loop) setPause(ctx context.Context, cluster inventory.Cluster, pause bool) error {
	if pause == cluster.Paused() {
		l.recordPauseDenial(cluster, nil)
		return nil
	}
	var value any
	if pause {
		value = inventory.PauseValue(l.now())
	}
	ctx, cancel := context.WithTimeout(ctx, method.StepTimeout)
	defer cancel()
	err := labelCluster(ctx, l.writer.Client, cluster, value)
	l.recordPauseDenial(cluster, err)
	if err != nil {
		return fmt.Errorf("set label %s of CephCluster %s/%s: %w",
			rook.SkipReconcileLabel, cluster.Namespace, cluster.Name, err)
	}
	l.log.Info("Changed whether Rook reconciles the CephCluster", "namespace", cluster.Namespace, "paused", pause)
	return nil
}

// labelCluster sets the label that pauses Rook. A nil value removes it.
func labelCluster(ctx context.Context, writer client.Writer, cluster inventory.Cluster, value any) error {
	fields := map[string]any{"labels": map[string]any{rook.SkipReconcileLabel: value}}
	err := kube.PatchMetadata(ctx, writer, report.ClusterReference(cluster), v1alpha1.Manager, fields)
	return inventory.DeniedWrite(rook.CephClusterKind, cluster.Name, err)
}

// resumeDisabled ends the pause of a CephCluster whose namespace was disabled in the middle of a migration.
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

// resumeOverdue ends a pause that has reached inventory.PauseLimit. It is called when the migration's input can't be
// read, and therefore only depends on the CephCluster.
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
