package migration

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/rook"
	"github.com/rook-clusterset/rook-clusterset/view/crds"
)

// execute does a step. It stores the progress first, so that a new leader knows what was begun.
func (l *loop) execute(ctx context.Context, f Facts, step Step) (err error) {
	daemon, exists := find(f.Daemons, func(d rook.DaemonFacts) bool { return d.Daemon == step.Daemon })
	if !exists {
		return fmt.Errorf("%s does not exist", step.Daemon)
	}
	asked := rook.Asked{}
	if step.Action == WriteDaemon {
		asked = rook.Asked{For: step.For, At: f.Now.UTC().Truncate(time.Second)}
	}
	if err := l.view.SetMigration(ctx, step.Daemon, step.Migration, asked); err != nil {
		return err
	}
	defer func() {
		if err != nil && step.Action == WriteDaemon {
			// Otherwise the daemon would count as written, and the next try would wait.
			err = errors.Join(err, l.view.SetMigration(ctx, step.Daemon, daemon.Export.Migration, daemon.Export.Asked))
		}
	}()
	// The cache can be behind the last write of the status.
	err = retry.RetryOnConflict(retry.DefaultBackoff, func() error { return l.store(ctx, step.Daemon.Namespace) })
	switch {
	case step.Action == StartMon:
		// The quorum must not depend on the status, whose write can also have used up the time.
		if err != nil {
			l.log.Error(err, "Failed to store the progress, starting the mon anyway", "namespace", f.Namespace)
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), stepTimeout)
		defer cancel()
		return l.scale(ctx, daemon, 1)
	case err != nil:
		return err
	case step.Action == StopMon:
		return l.scale(ctx, daemon, 0)
	case step.Action == WriteDaemon:
		return l.write(ctx, daemon, asked)
	}
	return nil
}

// write changes an annotation of the Deployment of an OSD or MDS, so that admission changes its address. It fails if the Deployment has
// changed since the decision.
func (l *loop) write(ctx context.Context, osd rook.DaemonFacts, asked rook.Asked) error {
	object := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: osd.Daemon.Namespace, Name: osd.Daemon.Name()}}
	err := crds.PatchMetadata(ctx, l.writer, object, rook.Manager, map[string]any{
		"resourceVersion": osd.Rollout.Version,
		"annotations":     map[string]string{rook.AskedAnnotation: cmp.Or(rook.AddressText(asked.For), rook.AskedForPodIP) + " " + clock(asked.At)},
	})
	if err != nil {
		return fmt.Errorf("annotate Deployment %s/%s: %w", osd.Daemon.Namespace, osd.Daemon.Name(), err)
	}
	return nil
}

// scale scales the Deployment of a mon. It fails if the Deployment has changed since the decision.
func (l *loop) scale(ctx context.Context, mon rook.DaemonFacts, replicas int32) error {
	meta := metav1.ObjectMeta{Namespace: mon.Daemon.Namespace, Name: mon.Daemon.Name(), ResourceVersion: mon.Rollout.Version}
	scale := &autoscalingv1.Scale{ObjectMeta: meta, Spec: autoscalingv1.ScaleSpec{Replicas: replicas}}
	err := l.writer.SubResource("scale").Update(ctx, &appsv1.Deployment{ObjectMeta: meta}, client.WithSubResourceBody(scale), client.FieldOwner(rook.Manager))
	if err != nil {
		return fmt.Errorf("scale Deployment %s/%s to %d: %w", meta.Namespace, meta.Name, replicas, err)
	}
	return nil
}
