package rookstandin

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// writer is the API client of the operator. It adds all writes to the journal.
type writer struct {
	client  client.WithWatch
	journal *Journal
}

func (w *writer) get(ctx context.Context, namespace, name string, o client.Object) error {
	if err := w.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, o); err != nil {
		return fmt.Errorf("failed to get %s: %w", name, err)
	}
	return nil
}

func (w *writer) create(ctx context.Context, o client.Object) error {
	return w.note("create", o, w.client.Create(ctx, o))
}

func (w *writer) update(ctx context.Context, o client.Object) error {
	return w.note("update", o, w.client.Update(ctx, o))
}

// delete ignores missing objects.
func (w *writer) delete(ctx context.Context, o client.Object, options ...client.DeleteOption) error {
	return client.IgnoreNotFound(w.note("delete", o, w.client.Delete(ctx, o, options...)))
}

// createOrUpdate creates the object, or updates it if it exists, like Rook.
func (w *writer) createOrUpdate(ctx context.Context, o client.Object) error {
	fresh, _ := o.DeepCopyObject().(client.Object)
	err := w.create(ctx, o)
	if !apierrors.IsAlreadyExists(err) {
		return err
	}
	return w.update(ctx, fresh)
}

// createIfMissing reads the object, or creates it if it is missing.
func (w *writer) createIfMissing(ctx context.Context, o client.Object) (created bool, err error) {
	fresh, _ := o.DeepCopyObject().(client.Object)
	err = w.get(ctx, o.GetNamespace(), o.GetName(), o)
	if apierrors.IsNotFound(err) {
		return true, w.create(ctx, fresh)
	}
	return false, err
}

// save reads the object, then creates or updates it.
func (w *writer) save(ctx context.Context, o client.Object) error {
	stored, _ := o.DeepCopyObject().(client.Object)
	created, err := w.createIfMissing(ctx, stored)
	if err != nil || created {
		return err
	}
	o.SetResourceVersion(stored.GetResourceVersion())
	return w.update(ctx, o)
}

func (w *writer) note(verb string, o client.Object, err error) error {
	kind, name := w.describe(o)
	switch {
	case err == nil:
		w.journal.add(Wrote, kind, name, "%s", verb)
		return nil
	case apierrors.IsAlreadyExists(err), apierrors.IsNotFound(err), apierrors.IsConflict(err),
		errors.Is(err, context.Canceled):
	default:
		w.journal.add(Refused, kind, name, "%s: %v", verb, err)
	}
	return fmt.Errorf("failed to %s %s %s: %w", verb, kind, name, err)
}

func (w *writer) describe(o client.Object) (kind, name string) {
	gvk, _ := apiutil.GVKForObject(o, w.client.Scheme())
	return gvk.Kind, o.GetNamespace() + "/" + o.GetName()
}

// remove deletes the object and its dependents, and only logs errors.
func (o *Operator) remove(ctx context.Context, object client.Object, failed string) {
	err := o.write.delete(ctx, object, client.PropagationPolicy(metav1.DeletePropagationForeground),
		client.GracePeriodSeconds(0))
	o.logError(failed, object.GetName(), err)
}

// logError logs an error after which the operator continues.
func (o *Operator) logError(after, name string, err error) {
	if err != nil {
		o.journal.add(Continued, "", o.cluster.Namespace+"/"+name, "%s: %v", after, err)
	}
}

// updated has the previous versions of updated Deployments.
type updated []*appsv1.Deployment

// applyUpdate updates the stored Deployment if it differs.
func (o *Operator) applyUpdate(ctx context.Context, wanted *appsv1.Deployment, before func() error) (updated, error) {
	stored := &appsv1.Deployment{}
	if err := o.write.get(ctx, wanted.Namespace, wanted.Name, stored); err != nil {
		return nil, err
	}
	changed, err := shapes.Differs(stored, wanted)
	if err != nil {
		return nil, err
	}
	// The last-applied annotation also differs if Rook wants something else than in its last update.
	if annotation, ok := wanted.Annotations[shapes.LastApplied]; ok {
		changed = changed || annotation != stored.Annotations[shapes.LastApplied]
	}
	if !changed {
		o.journal.add(Unchanged, "Deployment", wanted.Namespace+"/"+wanted.Name, "")
		return nil, nil
	}
	if err := before(); err != nil {
		return nil, err
	}
	shapes.SetLastApplied(wanted)
	if err := o.write.update(ctx, wanted); err != nil {
		return nil, err
	}
	return updated{stored}, nil
}

func (o *Operator) updateAndWait(ctx context.Context, wanted *appsv1.Deployment, before func() error) error {
	written, err := o.applyUpdate(ctx, wanted, before)
	if err != nil {
		return err
	}
	return o.waitForUpdate(ctx, written)
}

// waitForUpdate waits for the rollouts of updated Deployments.
func (o *Operator) waitForUpdate(ctx context.Context, before updated) error {
	started := o.now()
	for _, old := range before {
		now := &appsv1.Deployment{}
		for {
			if err := o.write.get(ctx, old.Namespace, old.Name, now); err != nil {
				return err
			}
			if o.isRolledOut(old, now) {
				break
			}
			if o.now().Sub(started) > o.options.Timing.UpdateTimeout {
				return fmt.Errorf("timed out waiting for deployment %s to update", old.Name)
			}
			if err := o.sleep(ctx, o.options.Timing.UpdateInterval); err != nil {
				return err
			}
		}
		o.journal.add(Updated, "Deployment", old.Namespace+"/"+old.Name, "generation %d to %d after %s",
			old.Generation, now.Generation, o.now().Sub(started).Round(time.Millisecond))
	}
	return nil
}

// isRolledOut reports whether the pods of the updated Deployment are ready.
func (o *Operator) isRolledOut(before, now *appsv1.Deployment) bool {
	return o.options.AssumePods != nil || now.Status.ObservedGeneration != before.Status.ObservedGeneration &&
		now.Status.UpdatedReplicas > 0 && now.Status.ReadyReplicas > 0
}
