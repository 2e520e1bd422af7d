package batch

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// DryRun tests the writes that mark the OSDs, and leaves other steps to roll.Method.
func (m Method) DryRun(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	if step.Action == method.MarkOSDs {
		return mark(ctx, client.NewDryRunClient(w.Client), step.Daemons)
	}
	return m.Method.DryRun(ctx, w, in, step)
}

// Execute adds or removes the marks of OSDs, and leaves other steps to roll.Method.
func (m Method) Execute(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	switch step.Action {
	case method.MarkOSDs:
		return markAndReconcile(ctx, w, in, step.Daemons)
	case Unmark:
		return errors.Join(
			recordStage(ctx, w, in, step.Daemons, inventory.Marking),
			unmark(ctx, w.Client, step.Daemons),
			w.StoreProgress(ctx, in.Namespace))
	case UnmarkSkipped:
		return unmark(ctx, w.Client, step.Daemons)
	default:
		return m.Method.Execute(ctx, w, in, step)
	}
}

// markAndReconcile marks the OSDs and triggers a reconcile. It stores their records first, so that a new leader
// verifies every OSD that Rook has restarted. It goes ahead even if the status can't be written, because this leader
// still has the records in memory.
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

// recordStage sets the stage in the records of those OSDs that still need to be migrated.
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

// mark sets the asked annotation of each OSD, and removes a label so that Rook sees a reason to update the Deployment.
// This doesn't restart anything by itself. Rook's update restores the label and removes the annotation.
func mark(ctx context.Context, writer client.Client, osds []inventory.Daemon) error {
	for _, d := range osds {
		if err := patchMark(ctx, writer, d.Daemon, inventory.NextUpdateRequest().String(), nil); err != nil {
			return err
		}
	}
	return nil
}

// unmark removes the marks, and returns the first error. It continues after an error, because every mark that remains
// allows Rook to restart an OSD.
func unmark(ctx context.Context, writer client.Client, osds []inventory.Daemon) (first error) {
	for _, d := range osds {
		if err := patchMark(ctx, writer, d.Daemon, nil, rook.OperatorName); first == nil {
			first = err
		}
	}
	return first
}

// patchMark sets the annotation and the label that make up a mark. A nil value removes the key.
func patchMark(ctx context.Context, writer client.Client, osd rook.Daemon, asked, createdBy any) error {
	object := &appsv1.Deployment{Namespace: osd.Namespace, Name: osd.Name()}
	err := kube.PatchMetadata(ctx, writer, object, v1alpha1.Manager, map[string]any{
		"annotations": map[string]any{v1alpha1.AskedAnnotation: asked},
		"labels":      map[string]any{rook.CreatedByLabel: createdBy},
	})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("patch Deployment %s: %w", osd.Key(), inventory.DeniedWrite("Deployment", osd.Name(), err))
	}
	return nil
}

// TryWrites tries to restart the OSD on its own, as happens to the first one, and to mark it.
func (m Method) TryWrites(ctx context.Context, api client.Client, in method.Input, osd inventory.Daemon) []error {
	errs := m.Method.TryWrites(ctx, api, in, osd)
	if whyRookDoesNotAsk(in) != "" {
		return errs
	}
	return append(errs, patchMark(ctx, api, osd.Daemon, inventory.NextUpdateRequest().String(), nil))
}
