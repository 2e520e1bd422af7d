package batch

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// DryRun implements method.Interface.
func (m Method) DryRun(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	if step.Action == method.MarkOSDs {
		return mark(ctx, client.NewDryRunClient(w.Client), step.Daemons)
	}
	return m.Method.DryRun(ctx, w, in, step)
}

// Execute implements method.Interface.
func (m Method) Execute(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	switch step.Action {
	case method.MarkOSDs:
		return markAndReconcile(ctx, w, in, step.Daemons)
	case Unmark:
		return errors.Join(recordStage(ctx, w, in, step.Daemons, inventory.Marking), unmark(ctx, w.Client, step.Daemons),
			w.StoreProgress(ctx, in.Namespace))
	case UnmarkSkipped:
		return unmark(ctx, w.Client, step.Daemons)
	default:
		return m.Method.Execute(ctx, w, in, step)
	}
}

// handOver marks the OSDs, and starts a reconcile. It stores their records first, so that a new leader checks each OSD
// that Rook has restarted. If the status cannot be written, this leader still has them.
func markAndReconcile(ctx context.Context, w method.Writer, in method.Input, osds []inventory.Daemon) error {
	if err := recordStage(ctx, w, in, osds, inventory.Marking); err != nil {
		return err
	}
	storeErr := w.StoreProgress(ctx, in.Namespace)
	if err := mark(ctx, w.Client, osds); err != nil {
		return err
	}
	if err := w.Keeper.RequestReconcile(ctx, *in.Cluster); err != nil {
		return err
	}
	return errors.Join(storeErr, recordStage(ctx, w, in, osds, inventory.Marked))
}

func recordStage(
	ctx context.Context, w method.Writer, in method.Input, osds []inventory.Daemon, stage inventory.Stage,
) error {
	for _, d := range inventory.Filter(osds, in.NeedsMigration) {
		asked := inventory.AddressChange{For: in.TargetOf(d).IP, At: in.Timestamp(), Stage: stage}
		failures := inventory.Migration{Failed: d.Export.Migration.Failed}
		if err := w.Store.SetMigration(ctx, d.Daemon, failures, asked); err != nil {
			return err
		}
	}
	return nil
}

// mark restarts nothing. Rook's update restores the label and removes the annotation.
func mark(ctx context.Context, writer client.Client, osds []inventory.Daemon) error {
	for _, d := range osds {
		if err := patchMark(ctx, writer, d.Daemon, inventory.NextUpdateRequest().String(), nil); err != nil {
			return err
		}
	}
	return nil
}

// unmark goes on after an error, because each mark that stays lets Rook restart an OSD. It returns the first one.
func unmark(ctx context.Context, writer client.Client, osds []inventory.Daemon) (first error) {
	for _, d := range osds {
		if err := patchMark(ctx, writer, d.Daemon, nil, rook.OperatorName); first == nil {
			first = err
		}
	}
	return first
}

// patch sets the annotation and the label of a mark. nil removes one.
func patchMark(ctx context.Context, writer client.Client, osd rook.Daemon, asked, createdBy any) error {
	object := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: osd.Namespace, Name: osd.Name()}}
	err := kube.PatchMetadata(ctx, writer, object, v1alpha1.Manager, map[string]any{
		"annotations": map[string]any{v1alpha1.AskedAnnotation: asked},
		"labels":      map[string]any{rook.CreatedByLabel: createdBy},
	})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("patch Deployment %s: %w", osd.Key(), inventory.DeniedWrite("Deployment", osd.Name(), err))
	}
	return nil
}
