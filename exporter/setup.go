package exporter

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	crmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

const (
	// reconcileTimeout aborts a reconcile that is stuck on a cache that doesn't sync, so that others can run.
	reconcileTimeout = 2 * time.Minute
	// maxReconciles is how many daemons are reconciled concurrently. Each of them may have to wait for DNS.
	maxReconciles = 16
)

// Setup adds the exporter's controller to the manager. The controller only runs on the leader, but its informers run in
// every pod. configMaps are the caches built with caches.PreparedOptions, caches.OverrideOptions,
// caches.OperatorOptions and caches.PeerTokenOptions. orphanGrace is how long an export is kept after its daemon has
// disappeared.
//
// manifests/chart/templates/rbac.yaml lists the required permissions and the reason for each. The
// OwnerReferencesPermissionEnforcement admission plugin doesn't require any more, because none of our owner references
// sets blockOwnerDeletion.
func Setup(
	mgr ctrl.Manager, configMaps []cache.Cache, v *view.View, ensurer *Ensurer, installed *kube.Watch,
	orphanGrace time.Duration,
) error {
	builtIn := []client.Object{&corev1.Namespace{}, &corev1.Service{}, &corev1.ConfigMap{}, &appsv1.Deployment{}}
	for _, object := range builtIn {
		// The controller would only start these informers on the leader, but admission needs them in every pod.
		if _, err := mgr.GetCache().
			GetInformer(context.Background(), object, cache.BlockUntilSynced(false)); err != nil {
			return fmt.Errorf("watch %T: %w", object, err)
		}
	}
	r := NewReconciler(v, ensurer, mgr.GetEventRecorder(v1alpha1.Manager), orphanGrace)
	crmetrics.Registry.MustRegister(r.metrics.reloads, r.metrics.orphans, r.metrics.resolutions)
	w := newWatches(mgr.GetCache(), r)
	b := builder.TypedControllerManagedBy[request](mgr).
		Named("exporter").
		WithOptions(controller.TypedOptions[request]{
			ReconciliationTimeout: reconcileTimeout, MaxConcurrentReconciles: maxReconciles,
		}).
		WithLogConstructor(logConstructor(mgr.GetLogger().WithName("exporter"))).
		WatchesRawSource(w.enqueued())
	for _, object := range builtIn {
		b = b.WatchesRawSource(w.source(mgr.GetCache(), object))
	}
	for _, c := range configMaps {
		b = b.WatchesRawSource(w.source(c, &corev1.ConfigMap{}))
	}
	c, err := b.Build(r)
	if err != nil {
		return fmt.Errorf("add the exporter to the manager: %w", err)
	}
	w.followCRDs(c, installed)
	return nil
}

func logConstructor(log logr.Logger) func(*request) logr.Logger {
	return func(req *request) logr.Logger {
		if req == nil {
			return log
		}
		return log.WithValues("namespace", req.Namespace, "request", requestName(*req))
	}
}

type counters struct {
	reloads, orphans, resolutions *prometheus.CounterVec
}

func newCounters() *counters {
	return &counters{
		reloads: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "rook_clusterset_reloads_total",
			Help: "How often Rook was requested to read its mon endpoints again.",
		}, []string{"namespace"}),
		orphans: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "rook_clusterset_orphans_removed_total",
			Help: "How many daemons' exports were removed after the grace period.",
		}, []string{"namespace"}),
		resolutions: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "rook_clusterset_resolutions_total",
			Help: "Requests for a global IP, by the source and the reason of the result.",
		}, []string{
			"source", // GlobalIngressIP, SubmarinerServiceImport, ServiceImport, DNS, LoadBalancer; none for several
			"reason", // address_resolved, or the code of a problem
		}),
	}
}

// startAtZero initializes the series of a namespace. If a series first appeared with the value 1, Prometheus wouldn't
// see that as an increase.
func (c *counters) startAtZero(namespace string) {
	c.reloads.WithLabelValues(namespace)
	c.orphans.WithLabelValues(namespace)
}

func (c *counters) resolved(source string, refusal *reason.Reason) {
	code := reason.AddressResolved
	if refusal != nil {
		code = refusal.Code
	}
	c.resolutions.WithLabelValues(cmp.Or(source, "none"), string(code)).Inc()
}
