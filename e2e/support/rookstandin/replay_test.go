package rookstandin

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// replay repeats a recording with a fake API server, one node, a simulated webhook and the operator, and records the
// calls.
type replay struct {
	t        *testing.T
	cluster  *fakeCluster
	client   client.WithWatch
	operator *Operator
	ceph     *ceph.Cluster
	commands countedCommands
	end      context.CancelFunc

	mu    sync.Mutex
	calls []call
	// firstCall is the first call to compare.
	firstCall string

	managed sync.Map
	// downAfter is the write after which the webhook goes down.
	downAfter atomic.Value
	// afterWrite has a function for the name of an object. It runs once, after the operator has written the object.
	afterWrite sync.Map
	// stale is set while Rook has outdated addresses in memory.
	stale, webhookDown, hideCephConnection atomic.Bool
	// mons is the number of mons that are created during the recording.
	mons    int
	osds    []OSD
	reloads sync.Once
	// unfinished is set if the recording ends before the operator is idle.
	unfinished bool
}

func newReplay(t *testing.T) *replay {
	r := &replay{t: t, osds: []OSD{{ID: "0"}}}
	r.cluster = newFakeCluster(t, r.admit)
	r.client = interceptor.NewClient(r.cluster.client, interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.CreateOption) error {
			return r.record(ctx, "create", o, func() error { return c.Create(ctx, o, options...) })
		},
		Update: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.UpdateOption) error {
			return r.record(ctx, "update", o, func() error { return c.Update(ctx, o, options...) })
		},
		Delete: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.DeleteOption) error {
			return r.record(ctx, "delete", o, func() error { return c.Delete(ctx, o, options...) })
		},
		Get: func(
			ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, options ...client.GetOption,
		) error {
			if kind := o.GetObjectKind().GroupVersionKind(); kind.Group == CephConnectionKind.Group &&
				r.hideCephConnection.Load() {
				return &meta.NoKindMatchError{GroupKind: kind.GroupKind()}
			}
			return c.Get(ctx, key, o, options...)
		},
	})
	r.cluster.createCluster(t)
	return r
}

// record records a call with the object as it is sent.
func (r *replay) record(ctx context.Context, verb string, o client.Object, do func() error) error {
	// A fake client accepts calls after the end of the operator.
	if ctx.Err() != nil {
		return ctx.Err()
	}
	// Convert numbers as in the recorded JSON.
	text, err := json.Marshal(o)
	if err != nil {
		return err
	}
	c := call{By: "rook", Verb: verb, Name: o.GetName(), Code: 200}
	if err := json.Unmarshal(text, &c.Object); err != nil {
		return err
	}
	gvk, err := apiutil.GVKForObject(o, r.cluster.client.Scheme())
	if err != nil {
		return err
	}
	c.Kind = strings.ToLower(gvk.Kind) + "s"
	if secret, ok := o.(*corev1.Secret); ok {
		for key, value := range secret.StringData {
			_ = unstructured.SetNestedField(c.Object, base64.StdEncoding.EncodeToString([]byte(value)), "data", key)
		}
	}
	if strings.HasPrefix(c.Name, "cluster-peer-token-") {
		token, _, _ := unstructured.NestedString(c.Object, "data", "token")
		_ = unstructured.SetNestedField(c.Object, decoded(r.t, decoded(r.t, token)), "data", "token")
	}
	if verb == "update" && strings.HasSuffix(c.Name, "-status") {
		c.By = "osd-prepare"
	}
	before := textAt(c.Object, "data", shapes.EndpointsKey)
	err = do()
	var status apierrors.APIStatus
	if errors.As(err, &status) {
		c.Code = int(status.Status().Code)
	}
	if next, ok := r.afterWrite.LoadAndDelete(c.Name); ok {
		err = errors.Join(err, next.(func() error)())
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.calls = append(r.calls, c)
	if cm, ok := o.(*corev1.ConfigMap); ok && err == nil && cm.Name == EndpointsConfigMap && verb != "delete" {
		r.stale.Store(cm.Data[shapes.EndpointsKey] != before)
	}
	return err
}

func decoded(t *testing.T, text string) string {
	plain, err := base64.StdEncoding.DecodeString(text)
	require.NoError(t, err)
	return string(plain)
}

func (r *replay) recordedCalls() []call {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := slices.IndexFunc(r.calls, func(c call) bool {
		return strings.HasPrefix(c.Verb+" "+c.Kind+" "+c.Name, r.firstCall)
	})
	return r.calls[max(i, 0):]
}

// correct returns the text with the global IPs of the managed mons.
func (r *replay) correct(c client.Client, text string) string {
	services := &corev1.ServiceList{}
	if err := c.List(context.Background(), services); err != nil {
		return text
	}
	for i := range services.Items {
		if ip := services.Items[i].Spec.ClusterIP; r.isManaged(
			strings.TrimPrefix(services.Items[i].Name, "rook-ceph-mon-")) {
			text = strings.ReplaceAll(text, ip, globalOf(ip))
		}
	}
	return text
}

// admit simulates the webhook.
func (r *replay) admit(c client.WithWatch, o client.Object) error {
	if cm, ok := o.(*corev1.ConfigMap); ok && (cm.Name == EndpointsConfigMap || cm.Name == shapes.CSIConfigMap) {
		return r.admitEndpoints(c, cm)
	}
	if d, ok := o.(*appsv1.Deployment); ok && d.Labels["app"] == shapes.OSDApp && r.isManaged("osd") {
		osd := &d.Spec.Template.Spec.Containers[0]
		osd.Args = append(osd.Args, "--public-addr=242.0.1.0")
	}
	if secret, ok := o.(*corev1.Secret); ok && secret.Name != ConfigSecret {
		return nil
	}
	if _, ok := o.(*corev1.Service); ok {
		return nil
	}
	// Convert numbers as in the recorded JSON.
	text, err := json.Marshal(o)
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(r.correct(c, string(text))), o)
}

func (r *replay) isManaged(id string) bool {
	_, ok := r.managed.Load(id)
	return ok
}

func (r *replay) admitEndpoints(c client.WithWatch, cm *corev1.ConfigMap) error {
	if r.webhookDown.Load() {
		return apierrors.NewInternalError(errors.New("failed calling webhook"))
	}
	data := cm.Data[shapes.EndpointsKey]
	for key := range cm.Data {
		cm.Data[key] = r.correct(c, cm.Data[key])
	}
	stored := &corev1.ConfigMap{}
	err := client.IgnoreNotFound(c.Get(context.Background(), client.ObjectKeyFromObject(cm), stored))
	first := cm.Name == EndpointsConfigMap && stored.Name != "" && stored.Data[shapes.EndpointsKey] == ""
	if err != nil || !first || cm.Data[shapes.EndpointsKey] == data {
		return err
	}
	stored.Data = cm.Data
	if err := c.Update(context.Background(), stored); err != nil {
		return err
	}
	return errors.New("stored with the global IP of the first mon")
}

func (r *replay) manage(ids ...string) {
	for _, id := range ids {
		r.managed.Store(id, true)
	}
}

func (r *replay) start(release string) {
	var parsed Release
	_, err := fmt.Sscanf(release, "v1.%d.%d", &parsed.Minor, &parsed.Patch)
	require.NoError(r.t, err)
	version := "18.2.7-0"
	if parsed.AtLeast(20, 0) {
		version = "20.2.4-0"
	}
	if r.ceph == nil {
		// The daemons continue when the operator stops.
		r.ceph, err = ceph.Start(r.t.Context(), r.cluster.client, "rook-ceph")
		require.NoError(r.t, err)
		r.commands.Commands = r.ceph
	}
	ctx, end := context.WithCancel(r.t.Context())
	r.end = end
	r.reloads.Do(func() { go r.reload(r.t.Context()) })
	// With a long backoff, an operator can be stopped between two attempts.
	timing := testTiming()
	timing.BackoffMax = 300 * time.Millisecond
	// The operator starts a stopped mon, and has to wait for it before it can update the next one.
	timing.OKToStopTries = timing.QuorumTries
	r.operator, err = Start(ctx, Options{
		Client: r.client, AssumePods: r.cluster.client, Timing: timing, Commands: &r.commands, Release: parsed,
		CephVersion: version,
		Nodes:       []Node{{Name: "node-0", Address: "192.0.2.1"}}, OSDs: r.osds,
		OnEntry: func(e Entry) {
			if e.Event == Wrote && r.downAfter.CompareAndSwap(e.Kind+" "+e.Object, "") {
				r.webhookDown.Store(true)
				end()
			}
		},
	})
	require.NoError(r.t, err)
}

func (r *replay) stop() {
	r.end()
	r.operator.Wait()
}

// prepareCluster creates a complete cluster, and stops its operator.
func (r *replay) prepareCluster(release string) {
	r.manage("osd", "a", "b", "c")
	r.start(release)
	r.waitIdle()
	r.stop()
	r.resetCalls()
}

func (r *replay) resetCalls() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.calls = nil
}

// countedCommands counts the queries for the quorum.
type countedCommands struct {
	ceph.Commands
	quorumStatus atomic.Int64
}

func (c *countedCommands) QuorumStatus(ctx context.Context, access ceph.Access) (ceph.Quorum, error) {
	c.quorumStatus.Add(1)
	return c.Commands.QuorumStatus(ctx, access)
}

// waitIdle waits until the operator has only run health checks for some time.
func (r *replay) waitIdle() {
	r.t.Helper()
	lastEntries, since := 0, r.commands.quorumStatus.Load()
	eventually(r.t, "the operator is idle", func() bool {
		entries := r.operator.Journal().Entries()
		if len(entries) != lastEntries || r.stale.Load() || len(r.operator.trigger) > 0 {
			lastEntries, since = len(entries), r.commands.quorumStatus.Load()
		}
		reconciles := slices.DeleteFunc(entries, func(e Entry) bool {
			return !strings.HasPrefix(string(e.Event), "reconcile ")
		})
		return r.commands.quorumStatus.Load()-since > 100 && reconciles[len(reconciles)-1].Event == ReconcileSucceeded
	})
}

func (r *replay) scaleToZero(id string) {
	d := r.cluster.deployment(r.t, shapes.MonResource(id))
	d.Spec.Replicas = new(int32(0))
	require.NoError(r.t, r.cluster.client.Update(r.t.Context(), d))
}

// setPause sets or removes the label with which a migration pauses the reconciles.
func (r *replay) setPause(isPaused bool) error {
	value := "null"
	if isPaused {
		value = `"rook-clusterset"`
	}
	return r.cluster.client.Patch(r.t.Context(), NewCephCluster("rook-ceph", "my-cluster"), client.RawPatch(
		types.MergePatchType, []byte(`{"metadata":{"labels":{"ceph.rook.io/do-not-reconcile":`+value+`}}}`)))
}

// askForAddress writes the Deployment of an OSD like a migration, so that the webhook adds its global IP.
func (r *replay) askForAddress(osd OSD) {
	require.NoError(r.t, r.cluster.client.Update(r.t.Context(), r.cluster.deployment(r.t, "rook-ceph-osd-"+osd.ID)))
}

// createMDS creates the MDS that the scenarios use, because the simulated operator has no file systems.
func (r *replay) createMDS() {
	text, err := os.ReadFile("../../../webhook/advertise/testdata/cephfs/v1.20.6.in.yaml")
	require.NoError(r.t, err)
	mds := &appsv1.Deployment{}
	require.NoError(r.t, yaml.Unmarshal(text, mds))
	require.NoError(r.t, r.client.Create(r.t.Context(), mds))
}

func (r *replay) changeSpec(value any, path ...string) {
	require.NoError(r.t, retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		cluster := r.cluster.cluster(r.t)
		cluster.SetGeneration(cluster.GetGeneration() + 1)
		require.NoError(r.t, unstructured.SetNestedField(cluster.Object, value, append([]string{"spec"}, path...)...))
		return r.cluster.client.Update(r.t.Context(), cluster)
	}))
}
