package fallback

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/recorder"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/report"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

const (
	// batchDelay batches changes to Services, because each reconcile reads all daemons.
	batchDelay = time.Second
	// resync picks up changes to daemons, records and probe results. They don't need a faster reaction, because none of
	// them stops an address from being served. It also covers the rare edit that takes the last address out of a
	// Service, whose event no longer shows that the Service had one.
	resync = 10 * time.Second
	// reconcileTimeout aborts a reconcile that is stuck on a cache that doesn't sync.
	reconcileTimeout = 2 * time.Minute
	// task is the controller's name, and the key under which the store keeps its denied writes.
	task = "fallback"
)

// Request is the Reconciler's only request. It covers all namespaces, because their daemons share one range of
// addresses.
type Request struct{}

// Reconciler creates, updates and deletes the fallback Services. It runs on the leader.
type Reconciler struct {
	View  *view.View
	Store *store.Store
	// Services reads from the cache that was built with CacheOptions.
	Services client.Reader
	// Kinds reads Globalnet's objects from the caches.
	Kinds  kube.Reader
	Writer services.Writer
	Events recorder.EventRecorder
	// Ranges are the ranges in which the leader may serve addresses.
	Ranges []netip.Prefix
	// Unreachable returns the mons of a namespace that answer at their ClusterIPs but not at their global IPs.
	Unreachable func(namespace string) []rook.Daemon
	Now         func() time.Time
}

// Setup adds the controller to the manager, and sets r.Services and r.Events. inRanges must be a cache that was built
// with CacheOptions.
func (r *Reconciler) Setup(mgr ctrl.Manager, inRanges cache.Cache) error {
	r.Services = inRanges
	r.Events = mgr.GetEventRecorder(v1alpha1.Manager)
	type queue = workqueue.TypedRateLimitingInterface[Request]
	start := source.TypedFunc[Request](func(ctx context.Context, q queue) error {
		r.Store.Lead(ctx)
		q.Add(Request{})
		return nil
	})
	changed := func(q queue, versions ...*corev1.Service) {
		if slices.ContainsFunc(versions, func(s *corev1.Service) bool { return len(addressesOf(s)) > 0 }) {
			q.AddAfter(Request{}, batchDelay)
		}
	}
	changes := handler.TypedFuncs[*corev1.Service, Request]{
		CreateFunc: func(_ context.Context, e event.TypedCreateEvent[*corev1.Service], q queue) {
			changed(q, e.Object)
		},
		UpdateFunc: func(_ context.Context, e event.TypedUpdateEvent[*corev1.Service], q queue) {
			changed(q, e.ObjectOld, e.ObjectNew)
		},
		DeleteFunc: func(_ context.Context, e event.TypedDeleteEvent[*corev1.Service], q queue) {
			changed(q, e.Object)
		},
	}
	return builder.TypedControllerManagedBy[Request](mgr).
		Named(task).
		WithOptions(controller.TypedOptions[Request]{
			ReconciliationTimeout: reconcileTimeout,
			RateLimiter:           workqueue.NewTypedItemExponentialFailureRateLimiter[Request](batchDelay, resync),
		}).
		WatchesRawSource(start).
		WatchesRawSource(source.TypedKind(inRanges, &corev1.Service{}, changes)).
		Complete(r)
}

// Reconcile implements reconcile.TypedReconciler.
func (r *Reconciler) Reconcile(ctx context.Context, _ Request) (ctrl.Result, error) {
	namespaces, err := r.namespaces(ctx)
	if err != nil {
		return ctrl.Result{}, err
	}
	var snapshots []inventory.Snapshot
	var failed []error
	for _, namespace := range namespaces {
		snapshot, err := r.View.Snapshot(ctx, namespace)
		if err != nil {
			failed = append(failed, fmt.Errorf("read namespace %s: %w", namespace, err))
			continue
		}
		snapshots = append(snapshots, snapshot)
	}
	// Read the Services after the daemons. Globalnet creates its Service before a daemon advertises the address, so in
	// this order a new daemon doesn't appear to be without one.
	inRanges, err := r.inRanges(ctx)
	if err != nil {
		return ctrl.Result{}, err
	}
	for _, snapshot := range snapshots {
		if err := r.reconcileNamespace(ctx, snapshot, inRanges); err != nil {
			failed = append(failed,
				fmt.Errorf("keep the daemons of namespace %s reachable: %w", snapshot.Namespace, err))
		}
	}
	if len(failed) > 0 {
		return ctrl.Result{}, errors.Join(failed...)
	}
	return ctrl.Result{RequeueAfter: resync}, nil
}

func (r *Reconciler) inRanges(ctx context.Context) (*corev1.ServiceList, error) {
	list := &corev1.ServiceList{}
	if err := r.Services.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list the Services with global IPs: %w", err)
	}
	list.Items = slices.DeleteFunc(list.Items, func(s corev1.Service) bool { return len(addressesOf(&s)) == 0 })
	return list, nil
}

// namespaces returns the namespaces that are enabled or contain a fallback Service, sorted by name.
func (r *Reconciler) namespaces(ctx context.Context) ([]string, error) {
	namespaces, err := r.View.EnabledNamespaces(ctx)
	if err != nil {
		return nil, err
	}
	inRanges, err := r.inRanges(ctx)
	if err != nil {
		return nil, err
	}
	for i := range inRanges.Items {
		service := &inRanges.Items[i]
		if isServedFallback(service) && r.View.IsNamed(service.Namespace) {
			namespaces = append(namespaces, service.Namespace)
		}
	}
	slices.Sort(namespaces)
	return slices.Compact(namespaces), nil
}

// reconcileNamespace carries out the steps for one namespace. It appends the Services that it creates to inRanges, so
// that no other namespace takes their addresses.
func (r *Reconciler) reconcileNamespace(
	ctx context.Context, snapshot inventory.Snapshot, inRanges *corev1.ServiceList,
) error {
	namespace := snapshot.Namespace
	allocations, err := mcs.Allocations(ctx, r.Kinds)
	if err != nil {
		return err
	}
	stored, err := r.Store.Objects(ctx, namespace)
	if err != nil {
		return err
	}
	hadGlobalnet := slices.ContainsFunc(stored, func(o store.Object) bool { return o.Status.Globalnet })
	input := Input{
		Snapshot: snapshot, Ranges: r.Ranges, Services: inRanges.Items, Unreachable: r.Unreachable(namespace),
		Allocations: allocations, IsWithoutGlobalnet: !snapshot.HasGlobalnet && !hadGlobalnet,
	}
	var denied *inventory.Denial
	var failed []error
	for _, s := range Decide(input) {
		err := r.execute(ctx, s)
		denial, isDenied := errors.AsType[*inventory.Denial](err)
		switch {
		case isDenied && denied == nil:
			denied = denial
		case isDenied:
		case err != nil:
			failed = append(failed, err)
		default:
			r.report(ctx, snapshot, s)
		}
		if s.IsNew {
			inRanges.Items = append(inRanges.Items, *asServed(s.Apply))
		}
	}
	switch {
	case denied == nil:
		r.Store.ClearDenial(namespace, task)
	case r.Store.SetDenial(namespace, task, *denied, r.Now()) && snapshot.Cluster != nil:
		report.Event(r.Events, report.ClusterReference(*snapshot.Cluster), nil, reason.WriteDenied, denied.Action(),
			advice.Say("CephCluster %s %s", snapshot.Cluster.Name, denied.State(namespace)))
	}
	return errors.Join(failed...)
}

func (r *Reconciler) execute(ctx context.Context, s Step) error {
	if s.Remove != nil {
		return r.Writer.Remove(ctx, s.Remove)
	}
	if s.Repair != nil {
		return r.Writer.Repair(ctx, s.Repair)
	}
	if s.Apply != nil {
		if err := r.Writer.Apply(ctx, s.Apply); err != nil {
			return err
		}
	}
	if s.Serve != nil {
		return r.Writer.Serve(ctx, s.Serve)
	}
	return nil
}

// report logs and emits an event if the step created a Service, repaired one, or removed one because of a conflict.
func (r *Reconciler) report(ctx context.Context, snapshot inventory.Snapshot, s Step) {
	var state reason.Reason
	switch {
	case s.IsNew:
		state = inventory.FallbackState(s.Apply)
	case s.Repair != nil:
		state = s.Repair.Event()
	case s.Rival != nil:
		state = reason.Reason{
			Code: reason.FallbackRemoved,
			Detail: fmt.Sprintf("Service %s/%s has %s now", s.Rival.Namespace, s.Rival.Name,
				inventory.RequestedAddress(s.Remove)),
		}
	default:
		return
	}
	text := s.Daemon.String() + " " + state.String()
	logf.FromContext(ctx).Info(text, "reason", state.Code, "namespace", snapshot.Namespace, "daemon", s.Daemon.Name())
	if snapshot.Enabled && snapshot.Cluster != nil {
		service := kube.Named(services.Kind, snapshot.Namespace, inventory.BalancerName(s.Daemon))
		report.Event(r.Events, report.ClusterReference(*snapshot.Cluster), service, state.Code, "Serve",
			state.Advised(text))
	}
}
