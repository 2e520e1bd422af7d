package view

import (
	"context"
	"fmt"
	"time"

	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

const (
	// batchDelay is how long a change waits for more changes.
	batchDelay = 500 * time.Millisecond
	// maxBackoff limits the pause after a failed reconcile.
	maxBackoff = 10 * time.Second
)

// OnChange adds a function that Notify calls. It must not block or use the view. Call OnChange before the view is used.
func (v *View) OnChange(changed func(namespace string)) { v.changed = append(v.changed, changed) }

// Notify reports that a record or an object of the namespace has changed.
func (v *View) Notify(namespace string) {
	for _, changed := range v.changed {
		changed(namespace)
	}
}

// AddController adds a controller that runs on the leader, and reconciles one namespace at a time after Notify, within the timeout.
func (v *View) AddController(mgr ctrl.Manager, name string, timeout time.Duration, r reconcile.TypedReconciler[string]) error {
	// The queue exists before the controller starts, because the exporter can start first.
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.NewTypedItemExponentialFailureRateLimiter[string](time.Second, maxBackoff))
	v.OnChange(func(namespace string) { queue.AddAfter(namespace, batchDelay) })
	c, err := controller.NewTyped(name, mgr, controller.TypedOptions[string]{
		Reconciler: r, ReconciliationTimeout: timeout,
		NewQueue: func(string, workqueue.TypedRateLimiter[string]) workqueue.TypedRateLimitingInterface[string] {
			return queue
		},
	})
	if err != nil {
		return fmt.Errorf("add controller %s to the manager: %w", name, err)
	}
	return c.Watch(source.TypedFunc[string](func(ctx context.Context, _ workqueue.TypedRateLimitingInterface[string]) error {
		v.Lead(ctx)
		return nil
	}))
}
