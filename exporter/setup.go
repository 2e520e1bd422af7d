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
	"github.com/rook-clusterset/rook-clusterset/internal/view"
)

const (
	// reconcileTimeout ends a reconcile that waits for a cache that does not sync, so that others can run.
	reconcileTimeout = 2 * time.Minute
	// maxReconciles limits the number of daemons that are reconciled at the same time. Each can wait for DNS.
	maxReconciles = 16
)

// Setup adds the controller, which runs on the leader, and the caches of every replica. configMaps are the caches with
// caches.PreparedOptions, caches.OverrideOptions, caches.OperatorOptions and caches.PeerTokenOptions. orphanGrace is
// how long an export outlives its daemon. manifests/chart/templates/rbac.yaml lists the rights and their reasons.
// OwnerReferencesPermissionEnforcement needs no more rights, because no owner reference blocks the deletion of its
// owner.
func Setup(
	mgr ctrl.Manager, configMaps []cache.Cache, v *view.View, ensurer *Ensurer, installed *kube.Watch,
	orphanGrace time.Duration,
) error {
	builtIn := []client.Object{&corev1.Namespace{}, &corev1.Service{}, &corev1.ConfigMap{}, &appsv1.Deployment{}}
	for _, object := range builtIn {
		// The controller would start these informers on the leader only, but admission reads them on every replica.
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
		WithLogConstructor(logOf(mgr.GetLogger().WithName("exporter"))).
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

func logOf(log logr.Logger) func(*request) logr.Logger {
	return func(to *request) logr.Logger {
		if to == nil {
			return log
		}
		return log.WithValues("namespace", to.Namespace, "request", whatOf(*to))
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

// startAtZero creates the series of a namespace. Prometheus sees no increase in a series that appears with the value 1.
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
