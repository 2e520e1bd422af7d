package method

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/keeper"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

// StepTimeout limits the duration of a step, from the live read of its input to its last write. A step ends earlier if
// the leader loses its Lease.
const StepTimeout = 5 * time.Second

// Writer performs the writes that the methods have in common.
type Writer struct {
	Client client.Client
	View   *view.View
	Store  *store.Store
	Keeper *keeper.Keeper
	Log    logr.Logger
	// WriteStatus writes the namespace's records to the status of its CephClusterAddresses, and only returns once they
	// are stored.
	WriteStatus func(ctx context.Context, namespace string) error
}

// Execute performs a StopMon, StartMon, AnnotateDaemon or StoreProgress step.
//
// It stores the progress before it changes the Deployment, so that a new leader knows what has begun. Only the first
// step for a mon depends on that record, and is abandoned if the status can't be written. All other steps can be
// recognized from the Deployments, so they go ahead anyway. They still return the error of the status write, except
// when a mon is being started or moved, because an error would end Rook's pause in the middle of a move.
func (w Writer) Execute(ctx context.Context, in Input, step Step) error {
	daemon, exists := in.Find(step.Daemon)
	if !exists {
		return fmt.Errorf("%s does not exist", step.Daemon)
	}
	asked := in.askedAfter(step)
	if err := w.Store.SetMigration(ctx, step.Daemon, step.Migration, asked); err != nil {
		return err
	}
	storeErr := w.StoreProgress(ctx, in.Namespace)
	if step.Action == StartMon {
		if storeErr != nil {
			w.Log.Error(storeErr, "Failed to store the progress, starting the mon anyway", "namespace", in.Namespace)
		}
		// The mon gets a timeout of its own, because the status write may have used up the step's.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), StepTimeout)
		defer cancel()
		return scale(ctx, w.Client, daemon, 1)
	}
	err := storeErr
	if err == nil || !step.NeedsPause {
		err = restart(ctx, w.Client, step, daemon, asked)
	}
	if err == nil && storeErr != nil && daemon.Move != nil {
		w.Log.Error(storeErr, "Failed to store the progress of a move", "namespace", in.Namespace)
		return nil
	}
	if err == nil {
		return storeErr
	}
	_, isDenied := errors.AsType[*inventory.Denial](err)
	wasAbandoned := storeErr != nil && step.NeedsPause
	isNotStopped := wasAbandoned || isDenied || apierrors.IsConflict(err)
	if step.Action == AnnotateDaemon || isNotStopped {
		// Restore the previous record. Otherwise the daemon would count as annotated, which delays the next attempt,
		// and a mon would count as being replaced, which keeps Rook paused.
		err = errors.Join(err,
			w.Store.SetMigration(ctx, step.Daemon, daemon.Export.Migration, daemon.Export.Asked))
	}
	return err
}

// DryRun returns the error with which a step that restarts a daemon would fail, without changing the daemon. This
// avoids pausing Rook for a step that would be denied. If the step needs a pause, DryRun also writes the status,
// because the step depends on that write.
func (w Writer) DryRun(ctx context.Context, in Input, step Step) error {
	daemon, _ := in.Find(step.Daemon)
	if err := restart(ctx, client.NewDryRunClient(w.Client), step, daemon, in.askedAfter(step)); err != nil {
		return err
	}
	if !step.NeedsPause {
		return nil
	}
	return w.StoreProgress(ctx, in.Namespace)
}

// StoreProgress writes the status. It retries after a conflict, because the cache can lag behind the previous write.
func (w Writer) StoreProgress(ctx context.Context, namespace string) error {
	return retry.RetryOnConflict(retry.DefaultBackoff, func() error { return w.WriteStatus(ctx, namespace) })
}

// askedAfter returns what the daemon's record should say about the asked annotation after the step. A mon keeps that
// part of its record until its move has ended.
func (in Input) askedAfter(step Step) inventory.AddressChange {
	if mon, _ := in.Find(step.Daemon); step.Action != AnnotateDaemon && mon.Move != nil {
		return mon.Export.Asked
	}
	if step.Action != AnnotateDaemon {
		return inventory.AddressChange{}
	}
	asked := inventory.AddressChange{For: step.Address, At: in.Timestamp()}
	if step.Daemon.Type != rook.Mon && step.Address.IsValid() {
		asked.Stage = inventory.Written
	}
	return asked
}

// restart performs the write that stops a mon or changes a daemon's address. It does nothing for other actions.
func restart(
	ctx context.Context, writer client.Client, step Step, daemon inventory.Daemon, asked inventory.AddressChange,
) error {
	if step.Action == StopMon {
		return scale(ctx, writer, daemon, 0)
	}

	if step.Action == AnnotateDaemon {
		return Annotate(ctx, writer, daemon, asked)
	}
	return nil
}

// Annotate sets the asked annotation on the daemon's Deployment, which makes the webhook change the address in the same
// write. It fails with a conflict if the Deployment has changed since the input was read.
func Annotate(ctx context.Context, writer client.Client, d inventory.Daemon, asked inventory.AddressChange) error {
	object := &appsv1.Deployment{
		Namespace: d.Daemon.Namespace, Name: d.Daemon.Name(),
	}
	err := kube.PatchMetadata(ctx, writer, object, v1alpha1.Manager, map[string]any{
		"resourceVersion": d.Rollout.Version,
		"annotations":     map[string]string{v1alpha1.AskedAnnotation: asked.Request().String()},
	})
	if err != nil {
		return fmt.Errorf("annotate Deployment %s/%s: %w",
			object.Namespace, object.Name, inventory.DeniedWrite("Deployment", object.Name, err))
	}
	return nil
}

// scale sets the replicas of a mon's Deployment. It fails with a conflict if the Deployment has changed since the input
// was read.
//
// It uses server-side apply because a leader that has lost its records recognizes a mon that it stopped by the field
// manager, and the API server doesn't record a field manager for an ordinary update to 0 replicas (see
// findings/scale-to-zero-has-no-field-manager.sh).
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

// WriteMemory stores after as the new status.rookMemory, unless it is the same as in the input.
func (w Writer) WriteMemory(ctx context.Context, in Input, after monlist.RookMemory) error {
	if equality.Semantic.DeepEqual(after.Data(), in.RookMemory.Data()) {
		return nil
	}
	err := w.Store.WriteRookMemory(ctx, *in.Cluster,
		store.RookMemoryChange{Before: in.RookMemory, After: after, Manager: v1alpha1.Manager})
	return inventory.DeniedWrite(v1alpha1.AddressesKind.Kind, in.Cluster.Name, err)
}

// EvictPod evicts a daemon's pod. The pod's UID is a precondition, so a newer pod with the same name is never evicted.
// A pod that is already gone isn't an error.
func EvictPod(ctx context.Context, writer client.Client, namespace string, pod inventory.Pod) error {
	meta := metav1.ObjectMeta{Namespace: namespace, Name: pod.Name}
	eviction := &policyv1.Eviction{
		ObjectMeta: meta, DeleteOptions: &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &pod.UID}},
	}
	err := writer.SubResource("eviction").Create(ctx, &corev1.Pod{ObjectMeta: meta}, eviction)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("evict pod %s/%s: %w", namespace, pod.Name, inventory.DeniedWrite("Pod", pod.Name, err))
	}
	return nil
}
