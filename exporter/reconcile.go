// Package exporter decides which Ceph daemons need a global IP, has the provider request one, and records the address
// that each daemon gets. It never changes the address that a daemon advertises or restarts a daemon, which is the job
// of the webhook and the migration.
//
// A global IP is the address at which other Kubernetes clusters reach the daemon. The object that requests it is called
// an export: a ServiceExport or a LoadBalancer Service, depending on the provider.
//
// The Reconciler runs on the leader. It reconciles individual daemons, as well as the state that all daemons of a
// namespace share. The Ensurer runs in every manager pod, and makes the writes that an admission request can't wait
// for. Start reading at runDaemon and plan.go.
package exporter

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// request identifies what to reconcile. Its name is that of a daemon's Deployment, such as rook-ceph-mon-a, or empty
// for the state that all daemons of the namespace share.
type request = types.NamespacedName

// Reconciler exports the daemons of all CephClusters and records their global IPs. It handles several requests
// concurrently.
type Reconciler struct {
	Now     func() time.Time
	Enqueue func(types.NamespacedName)

	view     *view.View
	ensurer  *Ensurer
	store    *store.Store
	resolver *resolver.Resolver
	// changes counts the changes that can affect every daemon, such as a new CRD or a new range of global IPs.
	changes atomic.Int64

	events  recorder.EventRecorder
	metrics *counters
	grace   time.Duration

	// states maps each namespace to its *namespaceState.
	states sync.Map
}

// NewReconciler returns a Reconciler that keeps an export for orphanGrace after its daemon has disappeared. The caller
// must set Enqueue before the first reconcile.
func NewReconciler(
	v *view.View, ensurer *Ensurer, events recorder.EventRecorder, orphanGrace time.Duration,
) *Reconciler {
	return &Reconciler{
		Now: time.Now, view: v, ensurer: ensurer, store: ensurer.store, resolver: ensurer.resolver, events: events,
		metrics: newCounters(), grace: orphanGrace,
	}
}

// Reconcile implements reconcile.TypedReconciler.
func (r *Reconciler) Reconcile(ctx context.Context, req request) (ctrl.Result, error) {
	if !r.view.IsNamed(req.Namespace) {
		// Some kinds are cached cluster-wide, so requests also arrive for namespaces that the installation doesn't
		// list.
		return ctrl.Result{}, nil
	}
	// The status of the namespace is derived from the same objects, so it may need an update too.
	defer r.store.Notify(req.Namespace)
	enabled, err := r.view.EnabledByCache(ctx, req.Namespace)
	if err != nil {
		return ctrl.Result{}, err
	}
	provider, err := r.resolver.For(ctx, req.Namespace)
	if err != nil {
		return ctrl.Result{}, err
	}
	v := r.view.With(provider)
	cluster, err := v.Cluster(ctx, req.Namespace)
	if err != nil {
		return ctrl.Result{}, err
	}
	if cluster == nil {
		// Even without a CephCluster, the Services of running daemons are repaired, and they must keep the labels that
		// the admin has configured.
		cluster = &inventory.Cluster{Namespace: req.Namespace, Provider: provider.Properties()}
		if cluster.Settings, err = v.Settings(ctx, req.Namespace); err != nil {
			return ctrl.Result{}, err
		}
	}
	c := clusterReconciler{
		Reconciler: r, view: v, provider: provider, cluster: *cluster, state: r.stateOf(req.Namespace),
	}
	run := c.runDisabled
	if enabled {
		run = c.run
		r.metrics.startAtZero(req.Namespace)
	}
	requeueAfter, err := run(ctx, req)
	if requeueAfter, err = c.reportDenial(ctx, req, requeueAfter, err); err != nil {
		return ctrl.Result{}, fmt.Errorf("export %s of CephCluster %s/%s: %w",
			requestName(req), req.Namespace, cluster.Name, err)
	}
	return ctrl.Result{RequeueAfter: requeueAfter}, nil
}

func requestName(req request) string { return cmp.Or(req.Name, "the daemons") }

// clusterReconciler is a Reconciler together with what one reconcile has read about its namespace.
type clusterReconciler struct {
	*Reconciler
	// provider is the provider that the namespace uses. view reads exports through it.
	provider resolver.Selected
	view     *view.View
	// cluster has an empty name if the namespace has no CephCluster.
	cluster inventory.Cluster
	state   *namespaceState
}

// clusterGone returns whether the CephCluster is missing or being deleted. Its daemons may still be running, and a new
// CephCluster can adopt them.
func (c clusterReconciler) clusterGone() bool { return c.cluster.Name == "" || c.cluster.Deleting }

// run handles a request in an enabled namespace, and returns when to requeue it. Zero means never.
func (c clusterReconciler) run(ctx context.Context, req request) (time.Duration, error) {
	kind, id, ok := rook.ParseName(req.Name)
	daemon := rook.Daemon{Type: kind, ID: id, Namespace: req.Namespace, Cluster: c.cluster.Name}
	switch {
	case req.Name == "":
		return c.runNamespace(ctx)
	case !ok:
		return 0, nil
	case c.clusterGone():
		return c.runOrphan(ctx, daemon)
	case c.cluster.SkipReason().Code != "":
		// The cluster may be skipped because of this daemon's objects. In that case nothing else would trigger the
		// cluster-wide reconcile that reports it.
		return c.runCluster(ctx)
	}
	return c.runDaemon(ctx, daemon)
}

// runNamespace reconciles everything that isn't specific to one daemon.
func (c clusterReconciler) runNamespace(ctx context.Context) (time.Duration, error) {
	var requeueAfter time.Duration
	var err error
	if c.clusterGone() {
		err = c.enqueueAll(ctx, reason.Reason{})
	} else {
		requeueAfter, err = c.runCluster(ctx)
	}
	if err != nil {
		return requeueAfter, err
	}
	leftovers, err := c.removeLeftovers(ctx)
	return sooner(requeueAfter, leftovers), err
}

// runOrphan reconciles a daemon whose CephCluster is gone. It keeps the export while the daemon exists, and removes it
// after the grace period otherwise.
func (c clusterReconciler) runOrphan(ctx context.Context, daemon rook.Daemon) (time.Duration, error) {
	in, err := c.readInput(ctx, resolver.Cached, daemon)
	if err != nil {
		return 0, err
	}
	if !in.export.Managed || in.isOnHostNetwork() {
		return 0, nil
	}
	if err := c.withdrawIfHarmful(ctx, in); err != nil {
		return 0, err
	}
	if in.deployment != nil && in.export.Valid != metav1.ConditionTrue {
		// Keep the export working, because a recreated CephCluster needs to reach its mons.
		if _, err := c.ensure(ctx, in); err != nil {
			return 0, err
		}
	}
	p := planner{in: in}
	p.planCleanup(p.alive())
	return p.step.requeueAfter, c.execute(ctx, in, p.step)
}

// runCluster reconciles the state that all daemons of a CephCluster share:
//
//  1. It emits events for problems of the whole cluster. If the cluster is skipped, it stops there.
//  2. It enqueues all daemons if anything that they depend on has changed.
//  3. It corrects wrong addresses in Rook's mon endpoints.
//  4. It asks Rook to reload the mon endpoints if the operator still has old addresses in memory.
func (c clusterReconciler) runCluster(ctx context.Context) (time.Duration, error) {
	if state := c.cluster.SkipReason(); state.Code != "" {
		c.emitIfChanged(ctx, "", []clusterEvent{c.problemEvent(state)})
		c.state.SetSharedInput(nil)
		return 0, nil
	}
	in, err := c.provider.Membership(ctx)
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Failed to read the range of global IPs")
	}
	var events []clusterEvent
	problem := c.provider.Report(ctx)
	moves, err := c.view.Moves(ctx, c.cluster.Namespace)
	if err != nil {
		return 0, err
	}
	known := inventory.Snapshot{
		Cluster: &c.cluster, ProviderProblem: problem, PeerOverlaps: in.Overlaps(),
		ForeignMove: moves[inventory.ForeignMove],
	}
	for _, why := range known.ClusterProblems() {
		events = append(events, c.problemEvent(why))
	}
	if !c.cluster.AcceptsAny(in.GlobalCIDRs) {
		events = append(events, c.problemEvent(reason.Reason{
			Code: reason.OutsideNetwork, Detail: "public_network is " + rook.Quote(c.cluster.PublicNetwork),
		}))
	}
	c.emitIfChanged(ctx, "", events)
	if err := c.enqueueAll(ctx, problem); err != nil {
		return 0, err
	}
	if err := c.ensurer.Correct(ctx, c.cluster); err != nil {
		return 0, err
	}
	requeueAfter, err := c.followRookMemory(ctx)
	// Poll, because a problem can be caused or resolved by a change to a node or to another namespace, and neither
	// triggers a reconcile here.
	switch {
	case problem.Code != "":
		requeueAfter = sooner(requeueAfter, minRetryDelay)
	case c.cluster.Provider.ChoosesAddresses:
		requeueAfter = sooner(requeueAfter, maxRetryDelay)
	}
	return requeueAfter, err
}

// problemEvent returns the event for a problem of the whole CephCluster. If a setting of the CephCluster is the cause,
// it has the remedy too, because the admin may not have the plugin at hand when Rook creates the cluster.
func (c clusterReconciler) problemEvent(problem reason.Reason) clusterEvent {
	message := c.cluster.Describe(problem)
	isSetting := problem.ClusterCause != 0 || problem.Code == reason.RooksModeWithoutID
	if isSetting && problem.Code.Class() == reason.Unhealthy {
		message += ". " + problem.Remedy(c.cluster.Namespace, "").Words
	}
	return clusterEvent{code: problem.Code, message: message}
}

// followRookMemory asks Rook's operator to reload the mon endpoints after they have been corrected. When Rook
// reconciles, it changes the phase of the CephCluster, which triggers our next reconcile.
func (c clusterReconciler) followRookMemory(ctx context.Context) (time.Duration, error) {
	outcome, err := c.ensurer.FollowRookMemory(ctx, c.cluster, c.Now(), c.state.ReconcileTook())
	if err != nil {
		return 0, err
	}
	if outcome.Code == reason.ReloadRequested {
		c.metrics.reloads.WithLabelValues(c.cluster.Namespace).Inc()
	}
	if outcome.Code != "" {
		c.emit(ctx, "", clusterEvent{code: outcome.Code, subject: outcome.Subject, detail: outcome.Detail})
	}
	if outcome.IsPostponed {
		return outcome.RequeueAfter, errPostponed
	}
	return outcome.RequeueAfter, nil
}

// enqueueAll enqueues every daemon of the namespace if their shared input has changed since the last call.
func (c clusterReconciler) enqueueAll(ctx context.Context, ofProvider reason.Reason) error {
	if !c.state.SetSharedInput(newSharedInput(c.cluster, ofProvider, c.changes.Load())) {
		return nil
	}
	names, err := c.view.Names(ctx, c.cluster.Namespace)
	if err != nil {
		return err
	}
	for _, name := range names {
		c.Enqueue(request{Namespace: c.cluster.Namespace, Name: name})
	}
	return nil
}

// runDaemon reconciles one daemon of a supported CephCluster:
//
//  1. It reads the daemon's objects from the caches. A daemon that doesn't need an export is left to runUnneeded.
//  2. It looks up the global IP of the export, if there is one already.
//  3. It lets the provider create or repair the export.
//  4. It plans the new record (makePlan), and carries out that plan (execute).
//
// Each reconcile starts again from the objects in the cluster, so the next one completes whatever was interrupted.
func (c clusterReconciler) runDaemon(ctx context.Context, daemon rook.Daemon) (time.Duration, error) {
	in, err := c.readInput(ctx, resolver.Cached, daemon)
	if err != nil {
		return 0, err
	}
	if !in.needsExport() {
		return c.runUnneeded(ctx, in)
	}
	if c.waitsForRook(in) {
		return maxRetryDelay, errPostponed
	}
	if in.resolution, err = c.resolve(ctx, in); err != nil {
		return 0, err
	}
	// A failed write must not prevent a new address from being recorded, so carry on and return the error at the end.
	var notEnsured error
	in.ensured, notEnsured = c.ensure(ctx, in)
	s := makePlan(in)
	if err := c.execute(ctx, in, s); err != nil {
		return 0, err
	}
	if in.resolution != nil {
		return sooner(s.requeueAfter, in.resolution.requeueAfter), notEnsured
	}
	return s.requeueAfter, notEnsured
}

// readInput reads the daemon's objects. It leaves out a Deployment or Service that has the daemon's name but doesn't
// belong to such a daemon. The mon endpoints always come from the cache.
func (c clusterReconciler) readInput(ctx context.Context, from resolver.Freshness, daemon rook.Daemon) (input, error) {
	v := c.view
	if from == resolver.Live {
		v = v.Uncached()
	}
	objects, err := v.Daemon(ctx, daemon)
	if err != nil {
		return input{}, err
	}
	in := input{
		now: c.Now(), grace: c.grace, cluster: c.cluster, daemon: daemon, live: from == resolver.Live,
		export: objects.Export, prepared: objects.Prepared, move: objects.Move,
	}
	if d := objects.Deployment; d != nil {
		if _, code := rook.Identify(d); code == "" {
			in.deployment = d
		}
	}
	if s := objects.Service; s != nil && s.Labels[rook.AppLabel] == inventory.ServiceApp(daemon.Type) {
		in.service = s
	}
	if daemon.Type == rook.Mon {
		if in.endpoints, err = c.view.MonEndpoints(ctx, daemon.Namespace); err != nil {
			return input{}, err
		}
		in.listed = monlist.Listed(in.endpoints)[daemon.ID]
	}
	return in, nil
}
