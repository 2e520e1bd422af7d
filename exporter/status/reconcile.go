package status

import (
	"context"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
)

const (
	// Each reconcile reads all daemons of the namespace. So the pause after it grows with their number, from minPause to maxPause.
	pausePerDaemon = 20 * time.Millisecond
	minPause       = 2 * time.Second
	maxPause       = 10 * time.Second
	// minGap also limits the writes that a migration asks for.
	minGap = time.Second
	// resync is for changes without a notification, such as those of the settings of Rook's operator.
	resync = time.Minute
	// reconcileTimeout is short, because other writes wait for a reconcile.
	reconcileTimeout = 10 * time.Second
)

// Setup adds the controller, which runs on the leader and reconciles a namespace after the view was notified of a change there. reach adds
// the condition MonsReachable, and can be nil.
func (w *Writer) Setup(mgr ctrl.Manager, reach *Reach) error {
	w.reach, w.events = reach, mgr.GetEventRecorder(v1alpha1.Manager)
	w.gap = minGap
	return w.view.AddController(mgr, "addresses", reconcileTimeout, w)
}

// Reconcile implements reconcile.TypedReconciler. It writes the status in a namespace that is enabled or has a CephCluster, and reports a
// failed write in an event.
func (w *Writer) Reconcile(ctx context.Context, namespace string) (ctrl.Result, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if remaining := w.next[namespace].Sub(w.now()); remaining > 0 {
		return ctrl.Result{RequeueAfter: remaining}, nil
	}
	// Wait with the lock held. With a requeue, frequent writes of the exporter would always come first.
	time.Sleep(w.remainingGap(namespace))
	delete(w.next, namespace)
	delete(w.written, namespace)
	if used, err := w.isUsed(ctx, namespace); err != nil || !used {
		return ctrl.Result{}, err
	}
	if !w.view.CanStore() {
		return ctrl.Result{RequeueAfter: minPause}, nil
	}
	snapshot, err := w.view.Snapshot(ctx, namespace)
	if err != nil {
		return ctrl.Result{}, fmt.Errorf("read namespace %s: %w", namespace, err)
	}
	w.next[namespace] = w.now().Add(min(max(time.Duration(len(snapshot.Daemons))*pausePerDaemon, minPause), maxPause))
	// After a conflict or a deletion, the change of the object starts the next reconcile.
	if err = w.writeSnapshot(ctx, snapshot); err == nil || apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return ctrl.Result{RequeueAfter: resync}, nil
	}
	if w.events != nil && snapshot.Enabled && snapshot.Cluster != nil {
		why := inventory.State{Code: reason.StatusNotStored, Detail: err.Error()}
		view.CreateEvent(w.events, view.ClusterReference(*snapshot.Cluster), nil, why.Code, "Store", "CephCluster "+snapshot.Cluster.Name+" "+why.String())
	}
	return ctrl.Result{}, err
}

// isUsed returns whether a namespace is enabled or has a CephCluster. It only reads caches, because any user can cause a change in another
// namespace.
func (w *Writer) isUsed(ctx context.Context, namespace string) (bool, error) {
	if enabled, err := w.view.EnabledByCache(ctx, namespace); err != nil || enabled {
		return enabled, err
	}
	withClusters, err := w.view.ClusterNamespaces(ctx)
	return slices.Contains(withClusters, namespace), err
}
