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
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// watches turns changes of objects into requests for the Reconciler.
type watches struct {
	cache      cache.Cache
	reconciler *Reconciler
	// queue is the controller's work queue. It is nil until the controller starts. Requests can safely be dropped
	// before then, because the controller enqueues everything when it starts.
	queue atomic.Pointer[queue]
}

// newWatches returns the watches for r, and sets r.Enqueue to a function that adds to the controller's queue.
func newWatches(c cache.Cache, r *Reconciler) *watches {
	w := &watches{cache: c, reconciler: r}
	r.Enqueue = func(req request) {
		if started := w.queue.Load(); started != nil {
			(*started).Add(req)
		}
	}
	return w
}

// enqueued returns a source that captures the controller's queue, so that one reconcile can enqueue another. The
// controller only starts on the leader, so the source also tells the store that this pod leads.
func (w *watches) enqueued() source.TypedSource[request] {
	return source.TypedFunc[request](func(ctx context.Context, started queue) error {
		w.reconciler.store.Lead(ctx)
		w.queue.Store(&started)
		return nil
	})
}

// followCRDs watches each optional kind for as long as its CRD is installed. Installing or removing a CRD can affect
// every CephCluster, so both enqueue all of them.
func (w *watches) followCRDs(c controller.TypedController[request], installed *kube.Watch) {
	enqueueClusters := func() {
		w.reconciler.changes.Add(1)
		if w.queue.Load() == nil {
			return
		}
		for _, req := range w.reconciler.clusters() {
			w.reconciler.Enqueue(req)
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

// specOrLabelsChanged filters out status updates of Deployments, which are frequent and irrelevant here.
var specOrLabelsChanged = predicate.Or(predicate.GenerationChangedPredicate{}, predicate.LabelChangedPredicate{})

// osdDelay batches the changes of one OSD. Its six objects change about a dozen times while it is being created. The
// delay is harmless, because admission doesn't wait for the OSD's record.
const osdDelay = 500 * time.Millisecond

type queue = workqueue.TypedRateLimitingInterface[request]

// source returns a source that watches the kind of the given object, and enqueues the requests that each change
// affects.
func (w *watches) source(c cache.Cache, object client.Object) source.TypedSource[request] {
	requests, changes := w.reconciler.Watched(object)
	_, isConfigMap := object.(*corev1.ConfigMap)
	add := func(q queue, changed client.Object) {
		for _, req := range requests(changed) {
			if strings.HasPrefix(req.Name, rook.OSDApp) && !isConfigMap {
				q.AddAfter(req, osdDelay)
			} else {
				q.Add(req)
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

// Watched describes how objects of the given type are watched. It returns a function that maps a changed object to the
// requests to enqueue, and a predicate that filters out irrelevant changes.
func (r *Reconciler) Watched(object client.Object) (func(client.Object) []types.NamespacedName, predicate.Predicate) {
	switch object := object.(type) {
	case *appsv1.Deployment:
		return deploymentRequests, specOrLabelsChanged
	case *corev1.ConfigMap:
		return configMapRequests, predicate.Funcs{}
	case *corev1.Namespace:
		return func(o client.Object) []request { return []request{{Namespace: o.GetName()}} }, predicate.Funcs{}
	case *unstructured.Unstructured:
		return r.requestsOf(object.GroupVersionKind().GroupKind()), cachedFieldsChanged{}
	}
	return daemonRequests, predicate.Funcs{}
}

// cachedFieldsChanged filters out updates that don't change any of the fields that the cache keeps. MCS implementations
// update the status of their objects frequently.
type cachedFieldsChanged struct{ predicate.Funcs }

func (cachedFieldsChanged) Update(e event.UpdateEvent) bool {
	before, ok := e.ObjectOld.(*unstructured.Unstructured)
	after, alsoOK := e.ObjectNew.(*unstructured.Unstructured)
	return !ok || !alsoOK || !reflect.DeepEqual(withoutVersion(before), withoutVersion(after))
}

// withoutVersion returns a shallow copy of the object without its resourceVersion and generation.
func withoutVersion(object *unstructured.Unstructured) map[string]any {
	fields := maps.Clone(object.Object)
	metadata, _ := fields["metadata"].(map[string]any)
	metadata = maps.Clone(metadata)
	delete(metadata, "resourceVersion")
	delete(metadata, "generation")
	fields["metadata"] = metadata
	return fields
}

// requestsOf returns the function that maps a custom resource of the given kind to the requests that it affects.
func (r *Reconciler) requestsOf(kind schema.GroupKind) func(client.Object) []request {
	switch kind {
	case kube.CephCluster:
		return func(o client.Object) []request {
			// Observe the phase here, because the queue merges requests and a reconcile could miss a short phase.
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
			// The notified controllers aren't allowed to read namespaces that the installation doesn't list.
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

// clusters returns a request for each enabled namespace. That includes namespaces without a CephCluster, because the
// daemons of a deleted one may still be running.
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

// requestsNamed returns the request for the daemon that an object of this name belongs to, or nil if there is none.
func requestsNamed(namespace, name string) []request {
	name = inventory.DaemonName(name)
	if _, _, ok := rook.ParseName(name); !ok {
		return nil
	}
	return []request{{Namespace: namespace, Name: name}}
}

func daemonRequests(o client.Object) []request { return requestsNamed(o.GetNamespace(), o.GetName()) }

// deploymentRequests returns the requests for a changed Deployment. A mon's Deployment also shows the version of Rook,
// which affects the whole cluster.
func deploymentRequests(o client.Object) []request {
	requests := daemonRequests(o)
	if kind, _, ok := rook.ParseName(o.GetName()); ok && kind == rook.Mon {
		requests = append(requests, request{Namespace: o.GetNamespace()})
	}
	return requests
}

// configMapRequests returns the requests for a changed ConfigMap. The mon endpoints and the result of an OSD prepare
// Job affect the daemons that they list. The mon endpoints, the configuration of Ceph and of Rook's operator, and the
// peer tokens affect the cluster as a whole.
func configMapRequests(o client.Object) []request {
	configMap, ok := o.(*corev1.ConfigMap)
	if !ok {
		return nil
	}
	if configMap.Name == v1alpha1.PeerTokensName || configMap.Name == rook.OperatorConfigName {
		return []request{{Namespace: o.GetNamespace()}}
	}
	var requests []request
	kind := rook.OSD
	ids := rook.PreparedOSDs(configMap)
	if configMap.Name == rook.MonEndpointsName || configMap.Name == rook.OverrideName {
		requests = []request{{Namespace: o.GetNamespace()}}
		kind = rook.Mon
		ids = slices.Collect(maps.Keys(monlist.Listed(configMap)))
	}
	for _, id := range ids {
		requests = append(requests, request{Namespace: o.GetNamespace(), Name: rook.Daemon{Type: kind, ID: id}.Name()})
	}
	return requests
}
