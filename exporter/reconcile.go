// Package exporter exports the daemons of each CephCluster, and records their global IPs.
//
// The Reconciler runs on the leader. It reconciles single daemons, and the state that all daemons of a namespace share.
// The Ensurer runs on every replica, and does the writes that admission needs at once.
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
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/store"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// request is what to reconcile: one daemon by the name of its objects, or without a name the state that all daemons of
// the namespace share.
type request = types.NamespacedName

// Reconciler exports the daemons of the CephClusters and records their global IPs. It reconciles several requests at
// the same time.
type Reconciler struct {
	Now     func() time.Time
	Enqueue func(types.NamespacedName)

	view     *view.View
	ensurer  *Ensurer
	store    *store.Store
	resolver *resolver.Resolver
	// changes counts the changes of the sources that can concern every daemon.
	changes atomic.Int64

	events  recorder.EventRecorder
	metrics *counters
	grace   time.Duration

	// states holds the *namespaceState of each namespace.
	states sync.Map
}

// NewReconciler returns a Reconciler. Set Enqueue before using it.
func NewReconciler(
	v *view.View, ensurer *Ensurer, events recorder.EventRecorder, orphanGrace time.Duration,
) *Reconciler {
	return &Reconciler{
		Now: time.Now, view: v, ensurer: ensurer, store: ensurer.store, resolver: ensurer.resolver, events: events,
		metrics: newCounters(), grace: orphanGrace,
	}
}

// Reconcile implements reconcile.TypedReconciler.
func (r *Reconciler) Reconcile(ctx context.Context, to request) (ctrl.Result, error) {
	if !r.view.IsNamed(to.Namespace) {
		// The caches have the objects of some kinds in all namespaces.
		return ctrl.Result{}, nil
	}
	// The status of the namespace depends on the same objects.
	defer r.store.Notify(to.Namespace)
	enabled, err := r.view.EnabledByCache(ctx, to.Namespace)
	if err != nil {
		return ctrl.Result{}, err
	}
	provider, err := r.resolver.For(ctx, to.Namespace)
	if err != nil {
		return ctrl.Result{}, err
	}
	v := r.view.With(provider)
	cluster, err := v.Cluster(ctx, to.Namespace)
	if err != nil {
		return ctrl.Result{}, err
	}
	if cluster == nil {
		// The Services of running daemons are still repaired, and must keep the labels of the admin.
		cluster = &inventory.Cluster{Namespace: to.Namespace, Provider: provider.Properties()}
		if cluster.Settings, err = v.Settings(ctx, to.Namespace); err != nil {
			return ctrl.Result{}, err
		}
	}
	c := clusterReconciler{
		Reconciler: r, view: v, provider: provider, cluster: *cluster, state: r.stateOf(to.Namespace),
	}
	run := c.runDisabled
	if enabled {
		run = c.run
		r.metrics.startAtZero(to.Namespace)
	}
	requeueAfter, err := run(ctx, to)
	if requeueAfter, err = c.reportDenial(ctx, to, requeueAfter, err); err != nil {
		return ctrl.Result{}, fmt.Errorf("export %s of CephCluster %s/%s: %w",
			whatOf(to), to.Namespace, cluster.Name, err)
	}
	return ctrl.Result{RequeueAfter: requeueAfter}, nil
}

func whatOf(to request) string { return cmp.Or(to.Name, "the daemons") }

type clusterReconciler struct {
	*Reconciler
	// provider is that of the namespace, and view reads with it.
	provider resolver.Selected
	view     *view.View
	// cluster has no name if there is no CephCluster.
	cluster inventory.Cluster
	state   *namespaceState
}

// clusterGone returns whether the CephCluster does not exist or is being deleted. Its daemons can still run, and a new
// CephCluster can take them over.
func (c clusterReconciler) clusterGone() bool { return c.cluster.Name == "" || c.cluster.Deleting }

func (c clusterReconciler) run(ctx context.Context, to request) (time.Duration, error) {
	kind, id, ok := rook.ParseName(to.Name)
	daemon := rook.Daemon{Type: kind, ID: id, Namespace: to.Namespace, Cluster: c.cluster.Name}
	switch {
	case to.Name == "":
		return c.runNamespace(ctx)
	case !ok:
		return 0, nil
	case c.clusterGone():
		return c.runOrphan(ctx, daemon)
	case c.cluster.SkipReason().Code != "":
		// The objects of a daemon can be the reason, and nothing else triggers a reconcile of the cluster then.
		return c.runCluster(ctx)
	}
	return c.runDaemon(ctx, daemon)
}

// runNamespace reconciles what does not belong to a single daemon.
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

// runOrphan keeps the export of a running daemon, and removes that of a missing one.
func (c clusterReconciler) runOrphan(ctx context.Context, daemon rook.Daemon) (time.Duration, error) {
	in, err := c.gather(ctx, resolver.Cached, daemon)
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
		// A CephCluster that is created again needs its mons.
		if _, err := c.ensure(ctx, in); err != nil {
			return 0, err
		}
	}
	p := planner{in: in}
	p.planCleanup(p.alive())
	return p.step.requeueAfter, c.execute(ctx, in, p.step)
}

// runCluster reconciles the shared state of a namespace, and enqueues all daemons if it changed.
func (c clusterReconciler) runCluster(ctx context.Context) (time.Duration, error) {
	whole := "CephCluster " + c.cluster.Namespace + "/" + c.cluster.Name
	if state := c.cluster.SkipReason(); state.Code != "" {
		c.recordNews(ctx, "", []note{{code: state.Code, subject: whole, detail: state.Detail}})
		c.state.SetSharedInput(nil)
		return 0, nil
	}
	in, err := c.provider.Membership(ctx)
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Failed to read the range of global IPs")
	}
	var notes []note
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
		notes = append(notes, note{code: why.Code, subject: whole, detail: why.Detail})
	}
	if !c.cluster.AcceptsAny(in.GlobalCIDRs) {
		notes = append(notes, note{
			code: reason.OutsideNetwork, subject: whole, detail: "public_network is " + c.cluster.PublicNetwork,
		})
	}
	c.recordNews(ctx, "", notes)
	if err := c.enqueueAll(ctx, problem); err != nil {
		return 0, err
	}
	if err := c.ensurer.Correct(ctx, c.cluster); err != nil {
		return 0, err
	}
	requeueAfter, err := c.followRookMemory(ctx)
	// A problem can begin and end with a change of a node or of another namespace, which starts no reconcile here.
	switch {
	case problem.Code != "":
		requeueAfter = sooner(requeueAfter, minRetryDelay)
	case c.cluster.Provider.ChoosesAddresses:
		requeueAfter = sooner(requeueAfter, maxRetryDelay)
	}
	return requeueAfter, err
}

// followRookMemory makes Rook read a corrected mon list. A reconcile of Rook changes the phase of the CephCluster,
// which triggers the next reconcile here.
func (c clusterReconciler) followRookMemory(ctx context.Context) (time.Duration, error) {
	outcome, err := c.ensurer.FollowRookMemory(ctx, c.cluster, c.Now(), c.state.ReconcileTook())
	if err != nil {
		return 0, err
	}
	if outcome.Code == reason.ReloadRequested {
		c.metrics.reloads.WithLabelValues(c.cluster.Namespace).Inc()
	}
	if outcome.Code != "" {
		c.record(ctx, "", note{code: outcome.Code, subject: outcome.Subject, detail: outcome.Detail})
	}
	if outcome.IsPostponed {
		return outcome.RequeueAfter, errPostponed
	}
	return outcome.RequeueAfter, nil
}

// enqueueAll enqueues every daemon if the state on which all daemons depend has changed.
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

func (c clusterReconciler) runDaemon(ctx context.Context, daemon rook.Daemon) (time.Duration, error) {
	in, err := c.gather(ctx, resolver.Cached, daemon)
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
	// A write that fails must not keep a new address out of the record, so its error comes last.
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

func (c clusterReconciler) gather(ctx context.Context, from resolver.Freshness, daemon rook.Daemon) (input, error) {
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
