package main

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/rook-clusterset/rook-clusterset/exporter"
	"github.com/rook-clusterset/rook-clusterset/exporter/status"
	productstore "github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs/fallback"
)

// leader simulates the controllers of the leading replica.
type leader struct {
	world      *world
	reconciler *exporter.Reconciler
	writer     *status.Writer
	// fallbacks is nil if fallback Services are off.
	fallbacks *fallback.Reconciler
	// due are the queued requests, and later has the times at which others are requeued.
	due   map[types.NamespacedName]bool
	later map[types.NamespacedName]time.Time
	// failures counts the consecutive failed reconciles of a request.
	failures map[types.NamespacedName]int
}

// newLeader makes a replica the leader, with an empty state and all objects in the queue.
func newLeader(r *replica) *leader {
	l := &leader{
		world: r.world, due: map[types.NamespacedName]bool{}, later: map[types.NamespacedName]time.Time{},
		failures: map[types.NamespacedName]int{},
	}
	ctx, stop := context.WithCancel(context.Background())
	r.leader, r.stopLeading = l, stop
	r.store.Lead(ctx)
	l.writer = status.NewWriter(r.view, r.store)
	l.reconciler = exporter.NewReconciler(r.view, r.ensurer, eventRecorder{world: r.world}, orphanGrace)
	l.reconciler.Now = func() time.Time { return r.world.now }
	l.reconciler.Enqueue = func(to types.NamespacedName) { l.due[to] = true }
	if r.world.provider == providerFallback {
		l.fallbacks = newFallbackReconciler(r)
		l.due[fallbackRequest] = true
	}
	for _, rule := range r.world.caches {
		if rule == r.world.rules.fallback {
			continue
		}
		for _, h := range r.world.store.changedBetween(rule.kind, 0, r.seen[rule.name]) {
			if kept := r.world.store.keptAt(rule, h, r.seen[rule.name]); kept != nil {
				l.observe(nil, kept)
			}
		}
	}
	return l
}

// observe enqueues requests for a change. before is nil for a creation, and after for a deletion.
func (l *leader) observe(before, after client.Object) {
	targets, changes := l.reconciler.Watched(cmp.Or(after, before))
	if before != nil && after != nil && !changes.Update(event.UpdateEvent{ObjectOld: before, ObjectNew: after}) {
		return
	}
	for _, object := range []client.Object{before, after} {
		if object == nil {
			continue
		}
		for _, to := range targets(object) {
			l.due[to] = true
		}
	}
}

// pending returns the queued requests in order.
func (l *leader) pending() []types.NamespacedName {
	for to, at := range l.later {
		if !at.After(l.world.now) {
			l.due[to] = true
			delete(l.later, to)
		}
	}
	return slices.SortedFunc(maps.Keys(l.due), compareNames)
}

func (l *leader) reconcile(ctx context.Context, to types.NamespacedName) {
	delete(l.due, to)
	delete(l.later, to)
	l.world.reconciling = true
	result, err := l.run(asActor(ctx, actorLeader), to)
	l.world.reconciling = false
	if err != nil {
		l.failures[to]++
		l.world.logf("the leader fails to reconcile %s: %v", to, err)
		l.later[to] = l.world.now.Add(min(5*time.Millisecond<<min(l.failures[to], 16), 1000*time.Second))
		return
	}
	delete(l.failures, to)
	if result.RequeueAfter > 0 {
		l.later[to] = l.world.now.Add(result.RequeueAfter)
	}
}

func (l *leader) run(ctx context.Context, to types.NamespacedName) (ctrl.Result, error) {
	if to == fallbackRequest {
		return l.fallbacks.Reconcile(ctx, fallback.Request{})
	}
	return l.reconciler.Reconcile(ctx, to)
}

// writeStatus writes the addresses and the conditions of every CephCluster.
func (l *leader) writeStatus(ctx context.Context) {
	for _, c := range l.world.clusters {
		if err := l.writer.Write(asActor(ctx, actorLeader), c.namespace); err != nil {
			l.world.logf("the addresses of %s were not stored: %v", c.namespace, err)
		}
	}
}

// checkRecords compares the mon addresses that the leader stores with those of the running mons.
func (w *world) checkRecords(namespace string, after client.Object) {
	stored := productstore.Decode(after.(*unstructured.Unstructured)).Status
	for name, record := range productstore.RecordsOf(stored) {
		key := types.NamespacedName{Namespace: namespace, Name: name}
		current, running := w.running.at[key]
		if running && record.GlobalIP == current {
			w.running.confirmed[key] = current
		}
		if running && isMon(key) && record.Advertised.IsValid() && record.Advertised != current {
			w.violate("%s runs at %s, but %s is stored", key, current, record.GlobalIP)
		}
	}
}
