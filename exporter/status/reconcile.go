package status

import (
	"context"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	crmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/state/report"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
)

const (
	// A reconcile reads every daemon of the namespace, so the pause before the next one grows with the number of
	// daemons, from minDelay up to maxDelay.
	delayPerDaemon = 20 * time.Millisecond
	minDelay       = 2 * time.Second
	maxDelay       = 10 * time.Second
	// resync picks up changes that don't trigger a reconcile, such as changes to the settings of Rook's operator.
	resync = time.Minute
	// reconcileTimeout is short, because other writes are blocked while a reconcile runs.
	reconcileTimeout = 10 * time.Second
)

// Setup adds the status controller to the manager. It runs on the leader, and reconciles a namespace whenever the store
// is notified of a change there. reach supplies the results of the connection checks, and is nil if they are disabled.
func (w *Writer) Setup(mgr ctrl.Manager, reach *Reach) error {
	w.reach = reach
	w.events = mgr.GetEventRecorder(v1alpha1.Manager)
	crmetrics.Registry.MustRegister(States{View: w.view})
	return builder.TypedControllerManagedBy[string](mgr).
		Named("addresses").
		WatchesRawSource(w.store.Changes()).
		WithOptions(
			controller.TypedOptions[string]{RateLimiter: store.Backoff(), ReconciliationTimeout: reconcileTimeout}).
		Complete(w)
}

// Reconcile implements reconcile.TypedReconciler. It updates the status in a namespace that is enabled or has a
// CephCluster, and emits an event if the write fails.
func (w *Writer) Reconcile(ctx context.Context, namespace string) (ctrl.Result, error) {
	isUsed, err := w.isUsed(ctx, namespace)
	if err != nil {
		return ctrl.Result{}, err
	}
	if !isUsed {
		return ctrl.Result{}, nil
	}
	if delay := w.reconciles.Take(namespace, w.now()); delay > 0 {
		return ctrl.Result{RequeueAfter: delay}, nil
	}
	if !w.store.IsInstalled() {
		return ctrl.Result{RequeueAfter: minDelay}, nil
	}
	in, err := w.readAndWrite(ctx, namespace)
	delay := min(max(time.Duration(len(in.Daemons))*delayPerDaemon, minDelay), maxDelay)
	w.reconciles.SetInterval(namespace, w.now(), delay)
	// Neither the repair of such an object nor the end of the wait for a mon triggers a reconcile.
	needsPolling := len(in.Unserved) > 0 || slices.ContainsFunc(in.Daemons, in.LacksDeployment)
	if err == nil && needsPolling {
		return ctrl.Result{RequeueAfter: delay}, nil
	}
	// A conflict or a deletion means that the object has changed, which triggers another reconcile anyway.
	if err == nil || apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return ctrl.Result{RequeueAfter: resync}, nil
	}
	if w.events != nil && in.Enabled && in.Cluster != nil {
		why := reason.Reason{Code: reason.StatusNotStored, Detail: err.Error()}
		report.Event(w.events, report.ClusterReference(*in.Cluster), nil, why.Code, "Store",
			advice.Say("CephCluster %s %s", in.Cluster.Name, why))
	}
	return ctrl.Result{}, err
}

// isUsed returns whether a namespace is enabled or has a CephCluster. It only reads from the caches.
func (w *Writer) isUsed(ctx context.Context, namespace string) (bool, error) {
	enabled, err := w.view.EnabledByCache(ctx, namespace)
	if err != nil {
		return enabled, err
	}
	if enabled {
		return enabled, nil
	}
	cluster, err := w.view.Cluster(ctx, namespace)
	return cluster != nil, err
}
