package exporter

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// watches enqueue the requests that a change concerns.
type watches struct {
	cache      cache.Cache
	reconciler *Reconciler
	// queue is that of the controller. It is nil until the controller starts, which enqueues everything.
	queue atomic.Pointer[queue]
}

// newWatches connects Enqueue of the reconciler to the queue.
func newWatches(c cache.Cache, r *Reconciler) *watches {
	w := &watches{cache: c, reconciler: r}
	r.Enqueue = func(to request) {
		if started := w.queue.Load(); started != nil {
			(*started).Add(to)
		}
	}
	return w
}

// enqueued returns the source of the requests that reconciles enqueue.
func (w *watches) enqueued() source.TypedSource[request] {
	return source.TypedFunc[request](func(ctx context.Context, started queue) error {
		w.reconciler.store.Lead(ctx)
		w.queue.Store(&started)
		return nil
	})
}

// followCRDs watches each kind while its CRD is installed. A CRD that is installed or removed concerns every
// CephCluster.
func (w *watches) followCRDs(c controller.TypedController[request], installed *kube.Watch) {
	enqueueClusters := func() {
		w.reconciler.changes.Add(1)
		if w.queue.Load() == nil {
			return
		}
		for _, to := range w.reconciler.clusters() {
			w.reconciler.Enqueue(to)
		}
	}
	installed.SubscribeLoss(func(schema.GroupKind) { enqueueClusters() })
	installed.Subscribe(func(gvk schema.GroupVersionKind) {
		if err := c.Watch(w.source(w.cache, kube.Object(gvk))); err != nil {
			c.GetLogger().Error(err, "Failed to watch objects, so their changes do not trigger a reconcile", "kind",
				gvk.String())
		}
		enqueueClusters()
	})
}

// rewritten ignores changes of the status of a Deployment, which are frequent and not needed.
var rewritten = predicate.Or(predicate.GenerationChangedPredicate{}, predicate.LabelChangedPredicate{})

// osdDelay is how long a change of an OSD waits for more. Its six objects change a dozen times while it is created, and
// admission does not wait for its record.
const osdDelay = 500 * time.Millisecond

type queue = workqueue.TypedRateLimitingInterface[request]

// source returns the source of the requests that the objects of one kind concern.
func (w *watches) source(c cache.Cache, object client.Object) source.TypedSource[request] {
	requests, changes := w.reconciler.Watched(object)
	_, isConfigMap := object.(*corev1.ConfigMap)
	add := func(q queue, changed client.Object) {
		for _, to := range requests(changed) {
			if strings.HasPrefix(to.Name, rook.OSDApp) && !isConfigMap {
				q.AddAfter(to, osdDelay)
			} else {
				q.Add(to)
			}
		}
	}
	enqueue := handler.TypedFuncs[client.Object, request]{
		CreateFunc: func(_ context.Context, e event.CreateEvent, q queue) { add(q, e.Object) },
		UpdateFunc: func(_ context.Context, e event.UpdateEvent, q queue) { add(q, e.ObjectOld); add(q, e.ObjectNew) },
		DeleteFunc: func(_ context.Context, e event.DeleteEvent, q queue) { add(q, e.Object) },
	}
	return source.TypedKind(c, object, enqueue, changes)
}

// Watched returns, for the type of the object, a function that maps a changed object to its requests, and a filter of
// changes.
func (r *Reconciler) Watched(object client.Object) (func(client.Object) []types.NamespacedName, predicate.Predicate) {
	switch object := object.(type) {
	case *appsv1.Deployment:
		return daemonAndRook, rewritten
	case *corev1.ConfigMap:
		return configured, predicate.Funcs{}
	case *corev1.Namespace:
		return func(o client.Object) []request { return []request{{Namespace: o.GetName()}} }, predicate.Funcs{}
	case *unstructured.Unstructured:
		return r.requestsOf(object.GroupVersionKind().GroupKind()), kept{}
	}
	return daemonOf, predicate.Funcs{}
}

// kept ignores updates that change no cached field. MCS implementations write the status of their objects often.
type kept struct{ predicate.Funcs }

func (kept) Update(e event.UpdateEvent) bool {
	before, ok := e.ObjectOld.(*unstructured.Unstructured)
	after, too := e.ObjectNew.(*unstructured.Unstructured)
	return !ok || !too || !reflect.DeepEqual(withoutVersion(before), withoutVersion(after))
}

// withoutVersion returns a shallow copy without the fields that every write changes.
func withoutVersion(object *unstructured.Unstructured) map[string]any {
	fields := maps.Clone(object.Object)
	metadata, _ := fields["metadata"].(map[string]any)
	metadata = maps.Clone(metadata)
	delete(metadata, "resourceVersion")
	delete(metadata, "generation")
	fields["metadata"] = metadata
	return fields
}

// requestsOf returns a function that maps an object of another project's kind to requests.
func (r *Reconciler) requestsOf(kind schema.GroupKind) func(client.Object) []request {
	switch kind {
	case kube.CephCluster:
		return func(o client.Object) []request {
			// A reconcile can miss a phase.
			if cluster, ok := o.(*unstructured.Unstructured); ok && r.view.IsNamed(o.GetNamespace()) {
				r.stateOf(o.GetNamespace()).ObservePhase(inventory.ReadCluster(cluster), r.Now())
			}
			return []request{{Namespace: o.GetNamespace()}}
		}
	case v1alpha1.MonMoveKind.GroupKind():
		return func(o client.Object) []request {
			requests := []request{{Namespace: o.GetNamespace()}}
			object, _ := o.(*unstructured.Unstructured)
			if move := inventory.ReadMove(object); move != nil {
				requests = append(requests,
					requestsNamed(o.GetNamespace(), rook.Daemon{Type: rook.Mon, ID: move.Mon}.Name())...)
			}
			return requests
		}
	case v1alpha1.AddressesKind.GroupKind():
		return func(o client.Object) []request {
			// The controllers that get the notification can't read an unnamed namespace.
			if r.view.IsNamed(o.GetNamespace()) {
				r.store.Notify(o.GetNamespace())
			}
			return nil
		}
	}
	sources := r.resolver.Kinds()
	i := slices.IndexFunc(sources, func(k kube.Kind) bool { return k.GroupKind == kind })
	return func(o client.Object) []request {
		if i >= 0 && sources[i].About != nil {
			service := sources[i].About(o)
			return requestsNamed(service.Namespace, service.Name)
		}
		r.changes.Add(1)
		return r.clusters()
	}
}

// clusters returns a request for each enabled namespace, also for those without a CephCluster, because daemons of a
// deleted one can still run.
func (r *Reconciler) clusters() []request {
	namespaces, err := r.view.EnabledNamespaces(context.Background())
	if err != nil {
		logf.Log.Error(err, "Failed to enqueue the clusters after a change")
	}
	var requests []request
	for _, namespace := range namespaces {
		requests = append(requests, request{Namespace: namespace})
	}
	return requests
}

func requestsNamed(namespace, name string) []request {
	name = inventory.DaemonName(name)
	if _, _, ok := rook.ParseName(name); !ok {
		return nil
	}
	return []request{{Namespace: namespace, Name: name}}
}

func daemonOf(o client.Object) []request { return requestsNamed(o.GetNamespace(), o.GetName()) }

// daemonAndRook returns the requests of a Deployment. That of a mon also has the version of Rook, which concerns the
// cluster.
func daemonAndRook(o client.Object) []request {
	requests := daemonOf(o)
	if kind, _, ok := rook.ParseName(o.GetName()); ok && kind == rook.Mon {
		requests = append(requests, request{Namespace: o.GetNamespace()})
	}
	return requests
}

// configured returns the daemons that a ConfigMap of Rook names: the mon endpoints, or the result of a prepare Job. The
// configuration of Ceph concerns the cluster.
func configured(o client.Object) []request {
	configMap, ok := o.(*corev1.ConfigMap)
	if !ok {
		return nil
	}
	if configMap.Name == v1alpha1.PeerTokensName || configMap.Name == rook.OperatorConfigName {
		return []request{{Namespace: o.GetNamespace()}}
	}
	var requests []request
	kind, ids := rook.OSD, rook.PreparedOSDs(configMap)
	if configMap.Name == rook.MonEndpointsName || configMap.Name == rook.OverrideName {
		requests = []request{{Namespace: o.GetNamespace()}}
		kind, ids = rook.Mon, slices.Collect(maps.Keys(monlist.Listed(configMap)))
	}
	for _, id := range ids {
		requests = append(requests, request{Namespace: o.GetNamespace(), Name: rook.Daemon{Type: kind, ID: id}.Name()})
	}
	return requests
}
