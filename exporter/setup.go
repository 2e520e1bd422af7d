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
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	crmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

const (
	// reconcileTimeout ends a reconcile that waits for a cache that does not sync, so that others can run.
	reconcileTimeout = 2 * time.Minute
	// maxReconciles limits the number of daemons that are reconciled at the same time. Each can wait for DNS.
	maxReconciles = 16
)

// Setup adds the controller, which runs on the leader, and the caches and metrics of every replica. configMaps are the caches with
// view.PreparedOptions and view.OverrideOptions, and orphanGrace is how long an export outlives its daemon. manifests/base/rbac.yaml lists
// the rights and their reasons. OwnerReferencesPermissionEnforcement needs no more rights, because no owner reference blocks the deletion
// of its owner.
func Setup(mgr ctrl.Manager, configMaps []cache.Cache, v *view.View, installed *kube.Watch, res *resolver.Resolver, orphanGrace time.Duration, throttle Throttle) error {
	for _, object := range []client.Object{&corev1.Namespace{}, &corev1.Service{}, &corev1.ConfigMap{}, &appsv1.Deployment{}} {
		// The controller would start these informers on the leader only, but admission reads them on every replica.
		if _, err := mgr.GetCache().GetInformer(context.Background(), object, cache.BlockUntilSynced(false)); err != nil {
			return fmt.Errorf("watch %T: %w", object, err)
		}
	}
	r := NewReconciler(v, NewEnsurer(mgr.GetClient(), mgr.GetAPIReader(), installed), res, mgr.GetEventRecorder(v1alpha1.Manager), orphanGrace)
	r.throttle = throttle
	crmetrics.Registry.MustRegister(r.metrics.reloads, r.metrics.orphans, r.metrics.resolutions, view.States{View: v})
	c, err := controller.NewTyped("exporter", mgr, controller.TypedOptions[target]{
		Reconciler:              r,
		ReconciliationTimeout:   reconcileTimeout,
		MaxConcurrentReconciles: maxReconciles,
		LogConstructor:          logOf(mgr.GetLogger().WithName("exporter")),
	})
	if err != nil {
		return fmt.Errorf("add the loop to the manager: %w", err)
	}
	w := watches{mgr: mgr, configMaps: configMaps, controller: c, reconciler: r}
	return w.add(installed)
}

func logOf(log logr.Logger) func(*target) logr.Logger {
	return func(to *target) logr.Logger {
		if to == nil {
			return log
		}
		return log.WithValues("namespace", to.Namespace, "target", whatOf(*to))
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
			"source", // GlobalIngressIP, SubmarinerServiceImport, ServiceImport, DNS; none if the result comes from several sources
			"reason", // address_resolved, or the code of a problem
		}),
	}
}

func (c *counters) resolved(source string, refusal *reason.Error) {
	code := reason.AddressResolved
	if refusal != nil {
		code = refusal.Code
	}
	c.resolutions.WithLabelValues(cmp.Or(source, "none"), string(code)).Inc()
}
