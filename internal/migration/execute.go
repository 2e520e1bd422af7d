package migration

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// execute does a step. It stores the progress first, so that a new leader knows what was begun.
func (l *loop) execute(ctx context.Context, f Input, step Step) error {
	switch step.Action {
	case StartMove, ReverseMove, EndMove, WriteList:
		return l.executeMove(ctx, f, step)
	case NoteMonHost:
		after := f.RookMemory
		after.MonHost = step.MonHost
		return l.writeMemory(ctx, f, after)
	case EvictMgr:
		return evict(ctx, l.writer, f.Namespace, step.Pod)
	case Wait, StopMon, StartMon, StoreProgress, WriteDaemon:
	}
	daemon, exists := f.daemon(step.Daemon)
	if !exists {
		return fmt.Errorf("%s does not exist", step.Daemon)
	}
	if step.beginsMon() {
		if err := l.noteChange(ctx, f, daemon, netip.Addr{}, true); err != nil {
			return err
		}
	}
	asked := f.askedBy(step)
	if err := l.view.Store.SetMigration(ctx, step.Daemon, step.Migration, asked); err != nil {
		return err
	}
	storeErr := l.storeProgress(ctx, f.Namespace)
	if step.Action == StartMon {
		// The quorum must not depend on the status, whose write can also have used up the time.
		if storeErr != nil {
			l.log.Error(storeErr, "Failed to store the progress, starting the mon anyway", "namespace", f.Namespace)
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), stepTimeout)
		defer cancel()
		return scale(ctx, l.writer, daemon, 1)
	}
	err := storeErr
	if err == nil {
		err = restart(ctx, l.writer, step, daemon, asked)
	}
	if err == nil || step.Action == StoreProgress {
		return err
	}
	_, isDenied := errors.AsType[*inventory.Denial](err)
	isNotStopped := storeErr != nil || isDenied || apierrors.IsConflict(err)
	if step.Action == WriteDaemon || isNotStopped {
		// Otherwise the daemon would count as written, and the next try would wait. A mon would count as being
		// replaced, and keep Rook paused.
		err = errors.Join(err,
			l.view.Store.SetMigration(ctx, step.Daemon, daemon.Export.Migration, daemon.Export.Asked))
	}
	return err
}

// dryRun returns why a step that restarts a daemon would fail, and changes no daemon. So Rook is not paused for a step
// that is denied.
func (l *loop) dryRun(ctx context.Context, f Input, step Step) error {
	daemon, _ := f.daemon(step.Daemon)
	if err := restart(ctx, client.NewDryRunClient(l.writer), step, daemon, f.askedBy(step)); err != nil {
		return err
	}
	return l.storeProgress(ctx, f.Namespace)
}

// storeProgress writes the status. It repeats a conflict, because the cache can be behind the last write.
func (l *loop) storeProgress(ctx context.Context, namespace string) error {
	return retry.RetryOnConflict(retry.DefaultBackoff, func() error { return l.store(ctx, namespace) })
}

// askedBy returns the record of the annotation that the step writes, or none.
func (f Input) askedBy(step Step) inventory.Asked {
	if step.Action != WriteDaemon {
		return inventory.Asked{}
	}
	return inventory.Asked{For: step.For, At: f.Now.UTC().Truncate(time.Second)}
}

// restart does the write of a step that stops or moves a mon, or restarts another daemon. Other steps have none.
func restart(
	ctx context.Context, writer client.Client, step Step, daemon inventory.Daemon, asked inventory.Asked,
) error {
	if step.Action == StopMon {
		return scale(ctx, writer, daemon, 0)
	}
	if step.Action == StartMove {
		return writeMove(ctx, writer, step)
	}
	if step.Action == WriteDaemon {
		return write(ctx, writer, daemon, asked)
	}
	return nil
}

// write changes an annotation of the Deployment of a daemon, so that admission changes its address. It fails if
// the Deployment has changed since the decision.
func write(ctx context.Context, writer client.Client, osd inventory.Daemon, asked inventory.Asked) error {
	object := &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: osd.Daemon.Namespace, Name: osd.Daemon.Name()},
	}
	err := kube.PatchMetadata(ctx, writer, object, v1alpha1.Manager, map[string]any{
		"resourceVersion": osd.Rollout.Version,
		"annotations":     map[string]string{v1alpha1.AskedAnnotation: askedValue(asked)},
	})
	if err != nil {
		return fmt.Errorf("annotate Deployment %s/%s: %w",
			object.Namespace, object.Name, inventory.DeniedWrite("Deployment", object.Name, err))
	}
	return nil
}

func askedValue(asked inventory.Asked) string {
	return cmp.Or(rook.AddressText(asked.For), v1alpha1.AskedForPodIP) + " " + clock(asked.At)
}

// scale scales the Deployment of a mon. It fails if the Deployment has changed since the decision.
//
// A leader that has lost its record finds a stopped mon by the field manager. The API server records none for an update
// to 0 replicas, so this uses server-side apply (findings/scale-to-zero-has-no-field-manager.sh).
func scale(ctx context.Context, writer client.Client, mon inventory.Daemon, replicas int32) error {
	meta := metav1.ObjectMeta{Namespace: mon.Daemon.Namespace, Name: mon.Daemon.Name()}
	body := fmt.Appendf(nil, `{"apiVersion":"autoscaling/v1","kind":"Scale",`+
		`"metadata":{"namespace":%q,"name":%q,"resourceVersion":%q},"spec":{"replicas":%d}}`,
		meta.Namespace, meta.Name, mon.Rollout.Version, replicas)
	err := writer.SubResource("scale").Patch(ctx, &appsv1.Deployment{ObjectMeta: meta},
		client.RawPatch(types.ApplyPatchType, body), client.WithSubResourceBody(&autoscalingv1.Scale{}),
		client.FieldOwner(v1alpha1.Manager), client.ForceOwnership)
	if err != nil {
		return fmt.Errorf("scale Deployment %s/%s to %d: %w",
			meta.Namespace, meta.Name, replicas, inventory.DeniedWrite("Deployment", meta.Name, err))
	}
	return nil
}
