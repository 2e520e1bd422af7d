// Package migration brings the daemons of a cluster to their targets: step by step, and only while the cluster
// is healthy.
//
// It has the loop, the pause of Rook, and the choice of the next daemon. The packages move, replace, batch and roll
// have the methods.
//
// Next decides and is a pure function: no client, clock or log. Its input is stored in objects, so that a new leader
// continues where the last one ended.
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
	// longestInterval and shortestInterval limit the time between two reconciles.
	longestInterval  = 10 * time.Second
	shortestInterval = 100 * time.Millisecond
	// intervalPerDaemon makes the interval of a large cluster longer after its migration, because each reconcile reads
	// all daemons.
	intervalPerDaemon = 100 * time.Millisecond
	// timePerDaemon extends the time of a step, because a large cluster is read page by page.
	timePerDaemon = 10 * time.Millisecond
	// timePerWrite extends it for each daemon of a step that changes several.
	timePerWrite = 500 * time.Millisecond
)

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
	// reconciles limits how often a namespace is read.
	reconciles *kube.Limiters
	// backoffs has the namespaces in which the last step failed during a pause.
	backoffs map[string]backoff
	// budgets has the last result of ReadBudget, and checks the last connections, for each namespace.
	budgets map[string]string
	checks  map[string]connectionResults

	mu sync.Mutex
	// published has the last published progress of each namespace.
	published map[string]progress
}

// Reconcile implements reconcile.TypedReconciler. It does at most one step, and requeues a cluster whose next step can
// depend on the clock.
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
		// setBudget reports the error. It must not keep a stopped mon from being started.
		_ = l.readBudget(ctx, namespace)
		l.testConnections(ctx, &input)
		err = l.step(ctx, input)
	} else {
		if input.Cluster != nil {
			// The status would otherwise show the last step for as long as the read fails.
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

// intervalOf returns the time between two reconciles during a migration.
func intervalOf(s method.Settings) time.Duration {
	return max(min(s.Settle, longestInterval), shortestInterval)
}

// step does the next step for a cluster, if there is one. It also begins or ends the pause of Rook's reconciles, and
// the budget of the mons.
func (l *loop) step(ctx context.Context, input method.Input) error {
	step, why := Next(input)
	timeout := method.StepTimeout + time.Duration(len(input.Daemons)+len(input.Nodes))*timePerDaemon +
		time.Duration(len(step.Daemons))*timePerWrite
	stepCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	budget := l.budgets[input.Namespace]
	if step.Action != method.Wait || ChangesPause(input, step) || ExemptMon(input, step, budget) != budget {
		// The cache can be outdated, and Rook may have started a reconcile since.
		live, err := ReadInput(stepCtx, l.live, input.Namespace, l.settings, l.now())
		if err != nil {
			return errors.Join(err, l.resumeOverdue(ctx, input.Namespace))
		}
		live.Probes = input.Probes
		live.Routes = input.Routes
		input = live
		step, why = Next(input)
	}
	// Rook may have begun a reconcile just before its pause, and a drain may have evicted a mon just before the budget.
	// So the mon is only stopped after the next read.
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
	// A restart that has failed can still have had its effect, which only the next read shows.
	if mayHaveRestarted := err != nil && denial == nil && restartsMon(step) && !isPostponed; !mayHaveRestarted {
		budgetErr = l.setBudget(ctx, input, ExemptMon(input, begun, l.budgets[input.Namespace]))
	}
	if input.Cluster == nil {
		return errors.Join(err, budgetErr)
	}
	pause := shouldPauseRook(input, step)
	switch {
	case apierrors.IsConflict(err):
		// The next try has the newer object.
		pause = pause && input.Cluster.Paused()
	case err != nil, denial != nil:
		// Rook must not wait for a migration that makes no progress.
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

// try does a step, or prepares one that is postponed. It begins with a dry run if the step is postponed, or if it was
// denied before.
func (l *loop) try(ctx context.Context, input method.Input, step method.Step, isPostponed bool) (err error) {
	if step.Action == method.Wait {
		return nil
	}
	needsBudget := isPostponed && restartsMon(step)
	if needsBudget && l.budgets[input.Namespace] != step.Daemon.ID {
		// The budget for the previous mon would fail the dry run of an eviction.
		err = l.setBudget(ctx, input, "")
	}
	if err == nil && step.Restarts() && step.Method != nil &&
		(isPostponed || l.store.Denial(input.Namespace, stepTask) != nil) {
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

// Options are the parts of the controller.
type Options struct {
	View  *view.View
	Store *store.Store
	// Writer writes to the API server, and Live reads whole objects from it.
	Writer   client.Client
	Live     client.Reader
	Events   recorder.EventRecorder
	Log      logr.Logger
	Settings method.Settings
	// WriteStatus stores the records of a namespace, and returns once they are stored.
	WriteStatus func(ctx context.Context, namespace string) error
	Connect     reach.Connect
	Now         func() time.Time
}

// NewReconciler returns the reconciler of a namespace, for a caller that has a queue of its own.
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

// Setup adds the controller, which runs on the leader. It takes the clients, the log and the clock from the manager.
// Its rights and their reasons are in manifests/chart/templates/rbac.yaml.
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
