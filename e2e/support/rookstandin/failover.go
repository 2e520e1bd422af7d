package rookstandin

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// failoverMon replaces a mon, and reverts all changes if the new one does not start.
func (o *Operator) failoverMon(ctx context.Context, failed string) error {
	o.journal.add(FailoverStarted, "", "", "of mon %q", failed)
	index := o.memory.maxMonID + 1
	replacement := o.newMon(index)
	o.logError("failed to stop the mon for its failover", shapes.MonResource(failed), o.scaleMon(ctx, failed, 0))
	mayBeInQuorum, err := o.startReplacement(ctx, []mon{replacement})
	if err != nil {
		o.revertFailover(context.WithoutCancel(ctx), failed, replacement.id, mayBeInQuorum)
		return err
	}
	o.memory.maxMonID = index
	o.journal.add(FailoverSucceeded, "", "", "mon %q takes the place of mon %q", replacement.id, failed)
	return o.removeMon(ctx, failed, true)
}

// startReplacement starts the new mon. If it fails, mayBeInQuorum reports whether the mon can have joined.
func (o *Operator) startReplacement(ctx context.Context, replacement []mon) (mayBeInQuorum bool, err error) {
	if err := o.assignMons(ctx, replacement); err != nil {
		return false, fmt.Errorf("failed to place new mon on a node: %w", err)
	}
	if err := o.initMonIPs(ctx, replacement); err != nil {
		return false, err
	}
	if o.options.Release.AtLeast(20, 5) {
		if err := o.saveMonConfig(ctx); err != nil {
			return false, fmt.Errorf("failed to save mons before starting the new mon: %w", err)
		}
	}
	if err := o.startDeployments(ctx, replacement, true); err != nil {
		return true, fmt.Errorf("failed to start new mon: %w", err)
	}
	return true, nil
}

func (o *Operator) revertFailover(ctx context.Context, failed, replacement string, mayBeInQuorum bool) {
	o.journal.add(FailoverReverted, "", "", "of mon %q, cleaning up replacement mon %q", failed, replacement)
	o.logError("failed to restart the failed mon", shapes.MonResource(failed), o.scaleMon(ctx, failed, 1))
	o.logError("failed to remove the mon from quorum", shapes.MonResource(replacement),
		o.removeMon(ctx, replacement, mayBeInQuorum))
	o.logError("failed to revert maxMonId", shapes.MonResource(replacement),
		o.commitMaxMonID(ctx, o.memory.maxMonID, false))
}

// scaleMon only changes the replicas of the stored Deployment.
func (o *Operator) scaleMon(ctx context.Context, id string, replicas int32) error {
	d := &appsv1.Deployment{}
	if err := o.write.get(ctx, o.cluster.Namespace, shapes.MonResource(id), d); err != nil {
		return err
	}
	d.Spec.Replicas = new(replicas)
	return o.write.update(ctx, d)
}

// removeMon removes the mon from the cluster, from memory and from all stored objects. Its Deployment is deleted last.
func (o *Operator) removeMon(ctx context.Context, id string, fromQuorum bool) error {
	if fromQuorum {
		o.logError("failed to remove the mon from quorum", shapes.MonResource(id),
			o.commands.RemoveMon(ctx, o.memory.access(), id))
	}
	o.memory.forget(id)
	if err := o.saveMonConfig(ctx); err != nil {
		return fmt.Errorf("failed to save mon config after failing over mon %s: %w", id, err)
	}
	if err := o.savePeerToken(ctx); err != nil {
		return err
	}
	name := metav1.ObjectMeta{Namespace: o.cluster.Namespace, Name: shapes.MonResource(id)}
	for _, object := range []client.Object{
		&corev1.Service{ObjectMeta: name}, &corev1.PersistentVolumeClaim{ObjectMeta: name},
		&appsv1.Deployment{ObjectMeta: name},
	} {
		o.remove(ctx, object, "failed to remove an object of the mon")
	}
	o.journal.add(MonRemoved, "", "", "mon %q", id)
	return nil
}
