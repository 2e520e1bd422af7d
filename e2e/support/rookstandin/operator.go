package rookstandin

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// Operator simulates Rook's operator for the CephCluster of a namespace.
type Operator struct {
	options Options
	write   *writer
	// prepareWrite is the client of the prepare jobs.
	prepareWrite *writer
	journal      *Journal
	memory       *memory
	commands     ceph.Commands
	trigger      chan struct{}
	running      sync.WaitGroup
	// synchronous is set for a Model, which has no goroutines. waited is its virtual time.
	synchronous bool
	waited      time.Duration

	// orchestration is locked by reconciles and health checks.
	orchestration sync.Mutex
	// Only the reconcile writes the fields up to the next blank line, with the lock.
	cluster     *shapes.Cluster
	fsid        string
	monOutSince map[string]time.Time

	mu sync.Mutex
	// life is the context of all reconciles and health checks. It ends when the spec of the CephCluster changes,
	// because Rook then starts over.
	life  context.Context
	abort context.CancelFunc

	// monitoring is set while the health checks run: during the first reconcile of a cluster that has a mgr, or else
	// after the first successful one.
	monitoring atomic.Bool
	reconciled atomic.Int64
}

// newOperator returns an operator that is not started.
func newOperator(options Options) (*Operator, error) {
	options.setDefaults()
	jobs, err := options.clientOf(options.Namespace, shapes.OSDApp)
	if err != nil {
		return nil, err
	}
	options.Client, err = options.clientOf(options.OperatorNamespace, options.ServiceAccount)
	if err != nil {
		return nil, err
	}
	o := &Operator{
		options:     options,
		memory:      newMemory(),
		commands:    options.Commands,
		trigger:     make(chan struct{}, 1),
		monOutSince: map[string]time.Time{},
		cluster:     &shapes.Cluster{Namespace: options.Namespace},
	}
	o.journal = &Journal{onEntry: options.OnEntry, now: o.now}
	o.write = &writer{client: options.Client, journal: o.journal}
	o.prepareWrite = &writer{client: jobs, journal: o.journal}
	if o.commands == nil {
		o.commands = options.Ceph
	}
	return o, nil
}

// Start runs the operator until ctx ends.
func Start(ctx context.Context, options Options) (*Operator, error) {
	o, err := newOperator(options)
	if err != nil {
		return nil, err
	}
	if options.Ceph == nil && options.Commands == nil {
		o.options.Ceph, err = ceph.Start(ctx, o.options.Client, o.options.Namespace)
		if err != nil {
			return nil, fmt.Errorf("start the simulated Ceph cluster: %w", err)
		}
		o.commands = o.options.Ceph
	}
	if u, err := o.findCluster(ctx); err != nil || u == nil {
		o.controlCSI(ctx)
	}
	o.restart(ctx)
	if err := o.watchTriggers(ctx); err != nil {
		return nil, fmt.Errorf("watch the objects of the simulated Rook: %w", err)
	}
	o.running.Go(func() { o.reconcileLoop(ctx) })
	o.running.Go(func() { o.healthLoop(ctx) })
	if o.options.Timing.StatusInterval > 0 {
		o.running.Go(func() { o.statusLoop(ctx) })
	}
	if o.options.Mirroring != nil {
		o.running.Go(func() { o.poolLoop(ctx) })
	}
	return o, nil
}

// Wait waits until everything has stopped.
func (o *Operator) Wait() { o.running.Wait() }

// Journal returns the log of the operator.
func (o *Operator) Journal() *Journal { return o.journal }

// Memory returns the endpoints of the mons that the operator has in memory.
func (o *Operator) Memory() map[string]netip.AddrPort {
	all := map[string]netip.AddrPort{}
	for id, info := range o.memory.snapshot() {
		all[id] = info.Endpoint
	}
	return all
}

// Reconciled returns the number of successful reconciles.
func (o *Operator) Reconciled() int { return int(o.reconciled.Load()) }

// Reconcile triggers a reconcile.
func (o *Operator) Reconcile() {
	select {
	case o.trigger <- struct{}{}:
	default:
	}
}

// FailOver replaces a mon, like the health check after its timeout.
func (o *Operator) FailOver(ctx context.Context, id string) error {
	o.orchestration.Lock()
	defer o.orchestration.Unlock()
	return o.failMon(ctx, len(o.memory.snapshot()), id)
}

func (o *Operator) reconcileLoop(ctx context.Context) {
	var retry <-chan time.Time
	pauses := o.backoff()
	for {
		select {
		case <-ctx.Done():
			return
		case <-o.trigger:
		case <-retry:
		}
		if o.reconcile(o.lifetime()) == nil {
			retry, pauses = nil, o.backoff()
		} else {
			retry = time.After(pauses.Step())
		}
	}
}

// backoff returns the delays after failures.
func (o *Operator) backoff() *wait.Backoff {
	return &wait.Backoff{
		Duration: o.options.Timing.BackoffBase, Factor: 2, Steps: math.MaxInt, Cap: o.options.Timing.BackoffMax,
	}
}

func (o *Operator) healthLoop(ctx context.Context) {
	for o.sleep(ctx, o.options.Timing.HealthInterval) == nil {
		if !o.monitoring.Load() {
			continue
		}
		if err := o.checkMonHealth(o.lifetime()); err != nil && ctx.Err() == nil {
			o.journal.add(HealthCheckFailed, "", "", "%v", err)
		}
	}
}

// lifetime returns the current context for reconciles and health checks.
func (o *Operator) lifetime() context.Context {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.life
}

// restart cancels running reconciles and health checks.
func (o *Operator) restart(ctx context.Context) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.abort != nil {
		o.abort()
	}
	o.life, o.abort = context.WithCancel(ctx)
}

// reconcile reconciles the CephCluster.
func (o *Operator) reconcile(ctx context.Context) error {
	u, err := o.findCluster(ctx)
	if err != nil || u == nil || isSkipped(u) && o.options.Release.AtLeast(18, 9) {
		return err
	}
	started, name := o.now(), u.GetNamespace()+"/"+u.GetName()
	o.journal.add(ReconcileStarted, "CephCluster", name, "")
	if err := o.reconcileCluster(ctx, u); err != nil {
		if ctx.Err() != nil {
			return err
		}
		o.journal.add(ReconcileFailed, "CephCluster", name, "%v", err)
		return errors.Join(err,
			o.setCondition(ctx, u, "Progressing", metav1.ConditionFalse, "ClusterProgressing", err.Error()))
	}
	o.journal.add(ReconcileSucceeded, "CephCluster", name, "after %s", o.now().Sub(started).Round(time.Millisecond))
	o.monitoring.Store(true)
	o.reconciled.Add(1)
	return nil
}

// step is a step of a reconcile, with its error message.
type step struct {
	failed string
	run    func(ctx context.Context) error
}

// inOrder runs the steps until one fails.
func inOrder(ctx context.Context, steps ...step) error {
	for _, s := range steps {
		if err := s.run(ctx); err != nil {
			return fmt.Errorf("%s: %w", s.failed, err)
		}
	}
	return nil
}

func (o *Operator) reconcileCluster(ctx context.Context, u *unstructured.Unstructured) error {
	progress := func(about string) step {
		return step{"failed to set the progress", func(ctx context.Context) error {
			return o.setCondition(ctx, u, "Progressing", metav1.ConditionTrue, "ClusterProgressing", about)
		}}
	}
	// Version detection runs while a health check can work on the mons. The next steps need the lock.
	err := inOrder(ctx, progress("Detecting Ceph version"), step{"failed to detect the version", o.detectVersion})
	if err != nil {
		return err
	}
	o.orchestration.Lock()
	err = inOrder(ctx,
		step{"failed to read the cluster", func(ctx context.Context) error { return o.readCluster(ctx, u) }},
		progress("Configuring Ceph Mons"),
		step{"failed to create the config override", o.ensureConfigOverride},
		step{"failed to initialize ceph cluster info", o.initClusterInfo},
		step{"failed to start the health checks", o.monitorExistingCluster},
		step{
			"failed to start ceph monitors",
			func(ctx context.Context) error { return o.startMons(ctx, o.cluster.Spec.Mon.Count) },
		},
	)
	o.orchestration.Unlock()
	if err != nil {
		return err
	}
	return inOrder(ctx,
		step{"failed to update cluster rbd bootstrap peer token", o.savePeerToken},
		step{"failed to start ceph mgr", o.startMgrs},
		progress("Configuring Ceph OSDs"),
		step{"failed to start ceph osds", o.startOSDs},
		step{"failed to set the health", func(ctx context.Context) error {
			health := o.cephStatus(ctx)
			return o.changeStatus(ctx, u, func(s *clusterStatus) {
				s.Ceph, s.ObservedGeneration = health, o.cluster.Generation
			})
		}},
		step{"failed to set the condition Ready", func(ctx context.Context) error {
			return o.setCondition(ctx, u, "Ready", metav1.ConditionTrue, "ClusterCreated",
				"Cluster created successfully")
		}},
	)
}

// monitorExistingCluster starts the health checks if the cluster has a mgr. Like Rook, an operator that has restarted
// does not wait for the result of its first reconcile. The caller of a Model decides itself when the checks run.
func (o *Operator) monitorExistingCluster(ctx context.Context) error {
	if o.synchronous || o.monitoring.Load() {
		return nil
	}
	mgrs := &appsv1.DeploymentList{}
	err := o.write.client.List(ctx, mgrs, client.InNamespace(o.cluster.Namespace),
		client.MatchingLabels{"app": shapes.MgrApp})
	if err != nil {
		return fmt.Errorf("failed to list the mgrs: %w", err)
	}
	o.monitoring.Store(len(mgrs.Items) > 0)
	return nil
}

func (o *Operator) readCluster(ctx context.Context, u *unstructured.Unstructured) error {
	var err error
	o.cluster, err = shapes.Read(shapes.Operator{
		Release: o.options.Release, CephVersion: o.options.CephVersion, OperatorNamespace: o.options.OperatorNamespace,
		EnforceHostNetwork: o.options.EnforceHostNetwork,
	}, u)
	if err != nil {
		return err
	}
	return o.changeStatus(ctx, u, func(s *clusterStatus) {
		s.Version = map[string]string{"image": o.cluster.Spec.CephVersion.Image, "version": o.options.CephVersion}
	})
}

// findCluster returns the CephCluster, or nil if there is none or it is being deleted.
func (o *Operator) findCluster(ctx context.Context) (*unstructured.Unstructured, error) {
	list := shapes.ListOf(CephClusterKind)
	err := o.write.client.List(ctx, list, client.InNamespace(o.options.Namespace))
	if err != nil && !apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("list CephClusters: %w", err)
	}
	if err != nil || len(list.Items) == 0 || list.Items[0].GetDeletionTimestamp() != nil {
		return nil, nil
	}
	return &list.Items[0], nil
}
