package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// simulatedCluster is a CephCluster in its own namespace, with its Rook operator.
type simulatedCluster struct {
	world     *world
	namespace string
	mons      int
	osds      []string
	ceph      *ceph.Cluster
	rook      *rookClient
	model     *rookstandin.Model
	// waited is how much of the model's time has passed in the simulation.
	waited time.Duration
	// monitoring is set after the first successful reconcile; reconciled counts them.
	monitoring bool
	reconciled int
	// stopped is set while no operator runs.
	stopped bool
	// killed has the mons that a fault stopped.
	killed map[string]bool
	// hadCIDR has each value that the annotation with the range of the namespace ever had.
	hadCIDR map[string]bool
	// nextHealthCheck is the time of the next health check.
	nextHealthCheck time.Time
}

// rookTiming has Rook's own intervals, with fewer retries.
var rookTiming = rookstandin.Timing{
	QuorumTries: 4, QuorumInterval: 5 * time.Second, CommandTimeout: 15 * time.Second,
	CanaryTries: 3, CanaryInterval: 5 * time.Second, OKToStopTries: 2, OKToStopInterval: 60 * time.Second,
	PrepareJob: time.Second, UpdateInterval: 2 * time.Second, UpdateTimeout: time.Minute,
	BackoffBase: 5 * time.Second, BackoffMax: time.Minute,
	HealthInterval: healthInterval, MonOutTimeout: 2 * time.Minute, DetectVersion: 2 * time.Second,
}

const healthInterval = 45 * time.Second

func newSimulatedCluster(w *world, namespace string, mons int, osds ...string) *simulatedCluster {
	return &simulatedCluster{
		world: w, namespace: namespace, mons: mons, osds: osds, ceph: ceph.New(), killed: map[string]bool{},
		hadCIDR: map[string]bool{},
	}
}

// start starts a new operator without any state, and stops the previous one.
func (c *simulatedCluster) start(ctx context.Context) error {
	if c.rook != nil {
		c.rook.gone = true
	}
	c.rook = &rookClient{apiServer: c.world.api, cluster: c}
	options := rookstandin.Options{
		Client: c.rook, Namespace: c.namespace, OperatorNamespace: operatorNamespace, Timing: rookTiming, Ceph: c.ceph,
		AssumePods: c.world.api, Release: c.world.release,
	}
	for _, id := range c.osds {
		options.OSDs = append(options.OSDs, rookstandin.OSD{ID: id})
	}
	if c.world.log != nil {
		options.OnEntry = c.logEntry
	}
	if c.world.moves != nil {
		c.world.moves.adaptRook(&options)
	}
	model, err := rookstandin.NewModel(ctx, options)
	if err != nil {
		return fmt.Errorf("start Rook of %s: %w", c.namespace, err)
	}
	c.model, c.waited, c.monitoring, c.stopped = model, 0, false, false
	c.model.Operator().Reconcile()
	return nil
}

func (c *simulatedCluster) logEntry(e rookstandin.Entry) {
	switch e.Event {
	case rookstandin.Wrote, rookstandin.Unchanged, rookstandin.Waiting, rookstandin.PrepareReported,
		rookstandin.Updated:
	default:
		c.world.logf("Rook of %s: %s %s %s %s", c.namespace, e.Event, e.Kind, e.Object, e.Message)
	}
}

func (c *simulatedCluster) isDue() bool {
	return !c.stopped && (c.model.NeedsReconcile() || c.monitoring && !c.world.now.Before(c.nextHealthCheck))
}

// run runs a reconcile, or a health check of the mons.
func (c *simulatedCluster) run(ctx context.Context) {
	if c.model.NeedsReconcile() {
		c.world.logf("Rook of %s reconciles", c.namespace)
		if c.model.Reconcile(ctx) == nil {
			c.monitoring = true
			c.reconciled++
		}
	} else {
		c.world.logf("Rook of %s checks its mons", c.namespace)
		// The model waits before the health check, so this time has already passed.
		_ = c.model.CheckHealth(ctx)
		c.waited += healthInterval
	}
	c.nextHealthCheck = c.world.now.Add(healthInterval)
	c.world.passFor(c)
	if c.rook.gone && !c.stopped {
		c.world.faults["operator restarted in a reconcile"]++
		c.world.noError(c.start(ctx))
	}
}

// rookClient is the API client of Rook. Other components act between its writes.
type rookClient struct {
	*apiServer
	cluster *simulatedCluster
	// gone is set after the operator has ended; all its requests fail.
	gone bool
}

func (c *rookClient) before(ctx context.Context, o client.Object) error {
	if actorOf(ctx) != actorRook {
		return nil
	}
	if c.gone {
		return context.Canceled
	}
	w := c.cluster.world
	w.passFor(c.cluster)
	w.order(o)
	if w.faulty && w.rng.IntN(400) == 0 {
		w.logf("the operator of %s crashes before it writes %s", c.cluster.namespace, describe(o))
		c.gone = true
		return context.Canceled
	}
	return nil
}

func (c *rookClient) Get(
	ctx context.Context, key client.ObjectKey, into client.Object, opts ...client.GetOption,
) error {
	if c.gone && actorOf(ctx) == actorRook {
		return context.Canceled
	}
	return c.apiServer.Get(ctx, key, into, opts...)
}

func (c *rookClient) Create(ctx context.Context, o client.Object, opts ...client.CreateOption) error {
	if err := c.before(ctx, o); err != nil {
		return err
	}
	return c.apiServer.Create(ctx, o, opts...)
}

func (c *rookClient) Update(ctx context.Context, o client.Object, opts ...client.UpdateOption) error {
	if err := c.before(ctx, o); err != nil {
		return err
	}
	return c.apiServer.Update(ctx, o, opts...)
}

func (c *rookClient) Delete(ctx context.Context, o client.Object, opts ...client.DeleteOption) error {
	if err := c.before(ctx, o); err != nil {
		return err
	}
	if w := c.cluster.world; actorOf(ctx) == actorRook && w.failsToDelete(o) {
		return apierrors.NewInternalError(errors.New("etcd is busy"))
	}
	return c.apiServer.Delete(ctx, o, opts...)
}

// order sorts the lists in Rook's objects, whose order depends on Go maps, so that a seed always gives the same run.
// The seed determines the order of the mon endpoints.
func (w *world) order(o client.Object) {
	switch o := o.(type) {
	case *corev1.ConfigMap:
		if o.Name != rookstandin.EndpointsConfigMap && o.Name != shapes.CSIConfigMap {
			return
		}
		for _, key := range []string{"data", "outOfQuorum"} {
			if entries := strings.Split(o.Data[key], ","); len(entries) > 1 {
				slices.Sort(entries)
				at := w.rng.IntN(len(entries))
				o.Data[key] = strings.Join(slices.Concat(entries[at:], entries[:at]), ",")
			}
		}
		orderCSI(o)
	case *unstructured.Unstructured:
		if monitors, found, err := unstructured.NestedStringSlice(o.Object, "spec", "monitors"); found && err == nil {
			slices.Sort(monitors)
			w.noError(unstructured.SetNestedStringSlice(o.Object, monitors, "spec", "monitors"))
		}
	}
}

func orderCSI(o *corev1.ConfigMap) {
	const key = "csi-cluster-config-json"
	var clusters []map[string]any
	if json.Unmarshal([]byte(o.Data[key]), &clusters) != nil {
		return
	}
	for _, cluster := range clusters {
		if monitors, ok := cluster["monitors"].([]any); ok {
			slices.SortFunc(monitors, func(a, b any) int { return strings.Compare(a.(string), b.(string)) })
		}
	}
	text, err := json.Marshal(clusters)
	if err == nil {
		o.Data[key] = string(text)
	}
}
