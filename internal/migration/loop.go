// Package migration brings the daemons of a running cluster to their target addresses one step at a time, and holds the
// control loop, the choice of the next daemon and the safeguards around a step, such as pausing Rook. How a particular
// daemon gets its address belongs in the packages of the methods: move, replace, batch and roll.
//
// Next makes the decision. It is a pure function that doesn't use a client, a clock or a log. Its input comes from
// objects in the cluster, so a new leader continues where the previous one stopped.
package migration

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	crmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/state/keeper"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

const (
	// longestInterval and shortestInterval are the bounds of the time between two reconciles during a migration.
	longestInterval  = 10 * time.Second
	shortestInterval = 100 * time.Millisecond
	// intervalPerDaemon lengthens the interval of a large cluster once its migration is complete, because every
	// reconcile reads all daemons.
	intervalPerDaemon = 100 * time.Millisecond
	// timePerDaemon extends a step's timeout for each daemon and node, because a large cluster is read page by page.
	timePerDaemon = 10 * time.Millisecond
	// timePerWrite extends the timeout for each daemon that a step with several daemons writes to.
	timePerWrite = 500 * time.Millisecond
)

// loop is the controller that migrates the enabled namespaces. It reconciles one namespace at a time, so only the state
// that the metrics read needs a lock.
type loop struct {
	view     *view.View
	live     *view.View
	reader   client.Reader
	store    *store.Store
	writer   method.Writer
	connect  reach.Connect
	events   recorder.EventRecorder
	log      logr.Logger
	settings method.Settings

	now func() time.Time
	// reconciles limits how often each namespace is reconciled.
	reconciles *kube.Limiters
	// backoffs holds the backoff of each namespace whose last step failed while Rook was paused.
	backoffs map[string]backoff
	// budgets holds the last result of ReadBudget for each namespace, and has no entry while that is unknown.
	budgets map[string]string
	// checks holds the last connection results for each namespace, to count consecutive failures.
	checks map[string]connectionResults

	mu sync.Mutex
	// published holds the progress that was last published for each namespace. It is guarded by mu.
	published map[string]progress
}

// Reconcile implements reconcile.TypedReconciler. It executes at most one step, and requeues the namespace as long as a
// step can become due just because time passes.
func (l *loop) Reconcile(ctx context.Context, namespace string) (ctrl.Result, error) {
	if delay := l.reconciles.Take(namespace, l.now()); delay > 0 {
		return ctrl.Result{RequeueAfter: delay}, nil
	}
	enabled, err := l.view.EnabledByCache(ctx, namespace)
	if err != nil {
		return ctrl.Result{}, err
	}
	if !enabled {
		l.mu.Lock()
		delete(l.published, namespace)
		l.mu.Unlock()
		delete(l.backoffs, namespace)
		delete(l.checks, namespace)
		l.store.ClearDenial(namespace, stepTask)
		hasBudget, err := l.releaseBudgetOfDisabled(ctx, namespace)
		if err = errors.Join(err, l.resumeDisabled(ctx, namespace)); err != nil || !hasBudget {
			return ctrl.Result{}, err
		}
		return ctrl.Result{RequeueAfter: intervalOf(l.settings)}, nil
	}
	input, err := ReadInput(ctx, l.view, namespace, l.settings, l.now())
	if err == nil {
		// A failed read must not keep a stopped mon from being started. setBudget reads again and reports the error.
		_ = l.readBudget(ctx, namespace)
		l.testConnections(ctx, &input)
		err = l.step(ctx, input)
	} else {
		if input.Cluster != nil {
			// Otherwise the status would keep showing the previous step for as long as the read fails.
			l.publish(input, method.Step{}, reason.Reason{Code: reason.StepFailed, Detail: err.Error()})
		}
		err = errors.Join(err, l.resumeOverdue(ctx, namespace))
	}
	if err != nil {
		return ctrl.Result{}, fmt.Errorf("migrate the cluster in %s: %w", namespace, err)
	}
	interval := intervalOf(l.settings)
	if isIdle(input) && l.budgets[namespace] == "" {
		l.reconciles.SetInterval(namespace, l.now(),
			max(interval, min(time.Duration(len(input.Daemons))*intervalPerDaemon, time.Minute)))
		return ctrl.Result{}, nil
	}
	l.reconciles.SetInterval(namespace, l.now(), interval)
	return ctrl.Result{RequeueAfter: interval}, nil
}

// intervalOf returns the time between two reconciles while a migration is running.
func intervalOf(s method.Settings) time.Duration {
	return max(min(s.Settle, longestInterval), shortestInterval)
}

// step decides on the next step, executes it and publishes the result. It also pauses or resumes Rook's reconciles, and
// creates or deletes the mons' PodDisruptionBudget.
func (l *loop) step(ctx context.Context, input method.Input) error {
	step, why := Next(input)
	timeout := method.StepTimeout + time.Duration(len(input.Daemons)+len(input.Nodes))*timePerDaemon +
		time.Duration(len(step.Daemons))*timePerWrite
	stepCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	budget := l.budgets[input.Namespace]
	if step.Action != method.Wait || ChangesPause(input, step) || ExemptMon(input, step, budget) != budget {
		// Decide again from live reads before writing anything. The cache can be outdated, and Rook may have started a
		// reconcile in the meantime.
		live, err := ReadInput(stepCtx, l.live, input.Namespace, l.settings, l.now())
		if err != nil {
			return errors.Join(err, l.resumeOverdue(ctx, input.Namespace))
		}
		live.Probes = input.Probes
		live.Routes = input.Routes
		input = live
		step, why = Next(input)
	}
	// Rook may start a reconcile just before it is paused, and a drain may evict a mon just before the budget exists.
	// The restart is therefore postponed to the next reconcile, which reads the cluster with both safeguards in place.
	lacksPause := step.NeedsPause && ChangesPause(input, step)
	lacksBudget := restartsMon(step) && budget != step.Daemon.ID
	isPostponed := lacksPause || lacksBudget
	if lacksPause && !input.Cluster.Paused() && input.Now.Before(l.backoffs[input.Namespace].until) {
		return nil
	}
	err := l.try(stepCtx, input, step, isPostponed)
	denial := l.recordDenial(input, step, why, err)
	switch {
	case denial != nil:
		l.publishDenial(input, step, *denial)
	case err != nil && !apierrors.IsConflict(err):
		l.publish(input, step, reason.Reason{Code: reason.StepFailed, Detail: err.Error()})
	case err == nil && !isPostponed:
		l.publish(input, step, why)
	}
	begun := step
	if err != nil || denial != nil {
		begun = method.Step{}
	}
	var budgetErr error
	// A request that failed may still have restarted the mon, so the budget stays as it is until the next read.
	if mayHaveRestarted := err != nil && denial == nil && restartsMon(step) && !isPostponed; !mayHaveRestarted {
		budgetErr = l.setBudget(ctx, input, ExemptMon(input, begun, l.budgets[input.Namespace]))
	}
	if input.Cluster == nil {
		return errors.Join(err, budgetErr)
	}
	pause := shouldPauseRook(input, step)
	switch {
	case apierrors.IsConflict(err):
		// The next attempt will read the newer object, so an existing pause can stay, but no new one begins.
		pause = pause && input.Cluster.Paused()
	case err != nil, denial != nil:
		// Rook must not stay paused for a migration that isn't making progress.
		pause = false
		if input.Cluster.Paused() {
			l.backoffs[input.Namespace] = l.backoffs[input.Namespace].afterFailure(input.Now,
				max(l.settings.Settle, time.Second))
		}
	case step.Action != method.Wait && !isPostponed:
		delete(l.backoffs, input.Namespace)
	}
	return errors.Join(err, budgetErr, l.setPause(ctx, *input.Cluster, pause))
}

// try executes a step, or only prepares it if it is postponed. A restart is first tested with a dry run if it is
// postponed, or if the previous attempt was denied.
func (l *loop) try(ctx context.Context, input method.Input, step method.Step, isPostponed bool) (err error) {
	if step.Action == method.Wait {
		return nil
	}
	needsBudget := isPostponed && restartsMon(step)
	if needsBudget && l.budgets[input.Namespace] != step.Daemon.ID {
		// The budget that exempts the previous mon would make the dry run of this mon's eviction fail.
		err = l.setBudget(ctx, input, "")
	}
	if err == nil && l.needsDryRun(input.Namespace, step, isPostponed) {
		err = step.Method.DryRun(ctx, l.writer, input, step)
	}
	if err == nil && needsBudget {
		err = l.setBudget(ctx, input, step.Daemon.ID)
	}
	if err == nil && !isPostponed {
		err = l.execute(ctx, input, step)
	}
	if err != nil {
		return fmt.Errorf("%s %s/%s: %w", step.Action, input.Namespace, step.Daemon.Name(), err)
	}
	return nil
}

func (l *loop) needsDryRun(namespace string, step method.Step, isPostponed bool) bool {
	if !step.Restarts() || step.Method == nil {
		return false
	}
	return isPostponed || l.store.Denial(namespace, stepTask) != nil
}

// execute hands a step to its method. The only steps without a method are those for the restarts of the mgrs.
func (l *loop) execute(ctx context.Context, in method.Input, step method.Step) error {
	if step.Method != nil {
		return step.Method.Execute(ctx, l.writer, in, step)
	}
	if step.Action == method.Evict {
		return method.EvictPod(ctx, l.writer.Client, in.Namespace, step.Pod)
	}
	after := in.RookMemory
	after.MonHost, _ = step.Data.(v1alpha1.MonHost)
	return l.writer.WriteMemory(ctx, in, after)
}

// Options holds the controller's dependencies.
type Options struct {
	View  *view.View
	Store *store.Store
	// Writer is the client for all writes. Live reads complete objects from the API server, bypassing the cache.
	Writer   client.Client
	Live     client.Reader
	Events   recorder.EventRecorder
	Log      logr.Logger
	Settings method.Settings
	// WriteStatus writes the namespace's records to the status of its CephClusterAddresses, and only returns once they
	// are stored.
	WriteStatus func(ctx context.Context, namespace string) error
	Connect     reach.Connect
	Now         func() time.Time
}

// NewReconciler returns the controller's reconciler, whose requests are namespace names. It is meant for callers with a
// work queue of their own, such as the simulation.
func NewReconciler(o Options) reconcile.TypedReconciler[string] { return newLoop(o) }

func newLoop(o Options) *loop {
	return &loop{
		view:   o.View,
		live:   o.View.Uncached(),
		reader: o.Live,
		writer: method.Writer{
			Client: o.Writer, View: o.View, Store: o.Store, Log: o.Log, WriteStatus: o.WriteStatus,
			Keeper: keeper.New(o.View, o.Store, o.Writer, o.Live),
		},
		connect:    o.Connect,
		events:     o.Events,
		log:        o.Log,
		settings:   o.Settings,
		store:      o.Store,
		now:        o.Now,
		reconciles: kube.NewLimiters(intervalOf(o.Settings)),
		backoffs:   map[string]backoff{},
		budgets:    map[string]string{},
		checks:     map[string]connectionResults{},
		published:  map[string]progress{},
	}
}

// Setup adds the controller to the manager, where it only runs on the leader. It fills in the clients, the event
// recorder, the log and the clock of the options itself. manifests/chart/templates/rbac.yaml lists the permissions that
// the controller needs, and explains each of them.
func Setup(mgr ctrl.Manager, o Options) error {
	o.Writer = mgr.GetClient()
	o.Live = mgr.GetAPIReader()
	o.Events = mgr.GetEventRecorder(v1alpha1.Manager)
	o.Log = mgr.GetLogger().WithName("migration")
	o.Now = time.Now
	l := newLoop(o)
	crmetrics.Registry.MustRegister(l)
	return builder.TypedControllerManagedBy[string](mgr).
		Named("migration").
		WatchesRawSource(o.Store.Changes()).
		WithOptions(controller.TypedOptions[string]{
			RateLimiter: store.Backoff(), ReconciliationTimeout: 3 * time.Minute,
		}).
		Complete(l)
}
