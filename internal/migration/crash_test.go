package migration

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/patch"
	"github.com/rook-clusterset/rook-clusterset/exporter/status"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

const ns = "rook-ceph"

var (
	clusterKind = kube.CephCluster.WithVersion("v1")
	exportKind  = mcs.ServiceExport.WithVersion("v1beta1")
	began       = time.Date(2026, 11, 25, 12, 0, 0, 0, time.UTC)
)

type allServed map[schema.GroupKind]schema.GroupVersionKind

func (s allServed) InstalledAs(gk schema.GroupKind) (schema.GroupVersionKind, bool) {
	gvk, ok := s[gk]
	return gvk, ok
}

func (allServed) Wait(context.Context) error { return nil }

var everythingServed = allServed{
	kube.CephCluster: clusterKind, mcs.ServiceExport: exportKind,
	v1alpha1.AddressesKind.GroupKind(): v1alpha1.AddressesKind,
}

// aCluster is a fake API server with three mons and two OSDs without global IPs. The test sets its clock.
type aCluster struct {
	t *testing.T
	// world is the client of all other components, and client that of the leader.
	world, client client.WithWatch
	at            time.Time
	// crashAt is the number of the write at which the leader ends. If afterwards is set, the write is done.
	crashAt, writes int
	afterwards      bool
	// leads is the loop of the current leader.
	leads *loop
	// missed counts how often each mon was down.
	missed map[string]int
}

var errCrashed = errors.New("the leader has ended")

func newCluster(t *testing.T) *aCluster {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, corev1.AddToScheme(scheme))
	require.NoError(t, appsv1.AddToScheme(scheme))
	require.NoError(t, policyv1.AddToScheme(scheme))
	for _, gvk := range everythingServed {
		scheme.AddKnownTypeWithName(gvk, &unstructured.Unstructured{})
		scheme.AddKnownTypeWithName(gvk.GroupVersion().WithKind(gvk.Kind+"List"), &unstructured.UnstructuredList{})
	}
	c := &aCluster{t: t, at: began, missed: map[string]int{}}
	objects := []client.Object{
		&corev1.Namespace{
			Name: ns, Labels: map[string]string{v1alpha1.EnabledLabel: "true"},
		},
		&corev1.ConfigMap{Namespace: ns, Name: rook.MonEndpointsName},
		kube.Object(clusterKind),
	}
	objects[2].SetNamespace(ns)
	objects[2].SetName("my-cluster")
	for i, id := range []string{"a", "b", "c"} {
		objects = append(objects, daemonObjects(rook.Mon, id, "10.96.0."+strconv.Itoa(i+1))...)
	}
	objects = append(objects, daemonObjects(rook.OSD, "0", "")...)
	objects = append(objects, daemonObjects(rook.OSD, "1", "")...)
	restarted := v1alpha1.MonRestarts{Since: kube.Time(began), QuorumSince: kube.Time(began.Add(-time.Minute))}
	addresses := store.NewObject(inventory.Cluster{Namespace: ns, Name: "my-cluster"})
	require.NoError(
		t, store.SetStatus(addresses,
			v1alpha1.CephClusterAddressesStatus{RookMemory: monlist.RookMemory{
				Written: began, TokenCorrectSince: began, MonRestarts: restarted,
			}.Data()}))
	objects = append(objects, addresses)
	c.world = fixture.FastClient(scheme).WithObjects(objects...).
		WithStatusSubresource(&appsv1.Deployment{}, addresses).
		WithIndex(&appsv1.Deployment{}, "type", typeOf).WithIndex(&corev1.Service{}, "type", typeOf).
		WithIndex(kube.Object(mcs.ServiceExport.WithVersion("v1beta1")), "type", typeOf).Build()
	c.client = interceptor.NewClient(c.world, interceptor.Funcs{
		Patch: func(
			ctx context.Context, w client.WithWatch, o client.Object, patch client.Patch, options ...client.PatchOption,
		) error {
			return c.write(func() error {
				if err := w.Patch(ctx, o, patch, options...); err != nil {
					return err
				}
				return c.admit(ctx, w, o)
			})
		},
		SubResourcePatch: func(
			ctx context.Context, w client.Client, name string, o client.Object, p client.Patch,
			options ...client.SubResourcePatchOption,
		) error {
			if name != "scale" {
				return c.write(func() error { return w.SubResource(name).Patch(ctx, o, p, options...) })
			}
			require.NoError(t, ctx.Err())
			if len((&client.SubResourcePatchOptions{}).ApplyOptions(options).DryRun) > 0 {
				return nil
			}
			// The fake client cannot apply a Scale.
			body, err := p.Data(o)
			require.NoError(t, err)
			var scale autoscalingv1.Scale
			require.NoError(t, json.Unmarshal(body, &scale))
			d := &appsv1.Deployment{}
			require.NoError(t, w.Get(ctx, client.ObjectKeyFromObject(o), d))
			d.ResourceVersion = scale.ResourceVersion
			d.Spec.Replicas = &scale.Spec.Replicas
			return c.write(func() error { return w.Update(ctx, d) })
		},
	})
	return c
}

// withoutProbes returns settings with which mons are replaced, and OSDs restart one at a time.
func withoutProbes() method.Settings {
	settings := method.DefaultSettings
	settings.NoProbes = true
	return settings
}

func typeOf(o client.Object) []string { return []string{o.GetLabels()[rook.DaemonTypeLabel]} }

func daemonObjects(kind rook.Type, id, address string) []client.Object {
	daemon := rook.Daemon{Type: kind, ID: id, Namespace: ns}
	d := &appsv1.Deployment{
		Namespace: ns, Name: daemon.Name(), Generation: 1,
		Labels: map[string]string{
			rook.AppLabel: kind.App(), rook.DaemonTypeLabel: string(kind), rook.DaemonIDLabel: id,
			rook.RookVersionLabel: "v1.20.6",
		},
		OwnerReferences: []metav1.OwnerReference{
			{APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: "my-cluster", Controller: new(true)},
		},
		Spec: appsv1.DeploymentSpec{Replicas: new(int32(1))},
	}
	container := corev1.Container{Name: string(kind), Args: []string{"--foreground"}}
	if address != "" {
		container.Args = append(container.Args, "--public-addr="+address)
	}
	d.Spec.Template.Spec.Containers = []corev1.Container{container}
	export := kube.Object(exportKind)
	export.SetNamespace(ns)
	export.SetName(daemon.Name())
	export.SetLabels(v1alpha1.ManagedLabels())
	export.Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Valid", "status": "True"}}}
	service := &corev1.Service{
		Namespace: ns, Name: daemon.Name(), Labels: d.Labels,
		Spec: corev1.ServiceSpec{ClusterIP: address},
	}
	return []client.Object{d, export, service}
}

// globalIP returns the global IP of a daemon: 242.0.0.1 for mon a, and 242.0.1.0 for OSD 0.
func globalIP(name string) netip.Addr {
	kind, id, _ := rook.ParseName(name)
	if kind == rook.Mon {
		return netip.AddrFrom4([4]byte{242, 0, 0, id[0] - 'a' + 1})
	}
	return netip.AddrFrom4([4]byte{242, 0, 1, id[0] - '0'})
}

// records stores the addresses of the daemons, as the exporter does.
func (c *aCluster) records(mons *appsv1.DeploymentList) {
	c.t.Helper()
	for i := range mons.Items {
		d := &mons.Items[i]
		kind, id, _ := rook.ParseName(d.Name)
		record := inventory.Record{GlobalIP: globalIP(d.Name)}
		if address, _ := rook.Address(d); kind == rook.Mon {
			record.Advertised = address
		}
		err := c.leads.store.SetRecord(c.t.Context(), rook.Daemon{Type: kind, ID: id, Namespace: ns}, record)
		require.NoError(c.t, err)
	}
}

// write runs a write of the leader. The leader ends before or after the write with number crashAt.
func (c *aCluster) write(do func() error) error {
	c.writes++
	if c.writes == c.crashAt && !c.afterwards {
		return errCrashed
	}
	err := do()
	if c.writes == c.crashAt {
		return errCrashed
	}
	return err
}

// admit rewrites an OSD as admission does.
func (c *aCluster) admit(ctx context.Context, w client.Client, o client.Object) error {
	if _, ok := o.(*appsv1.Deployment); !ok {
		return nil
	}
	d := &appsv1.Deployment{}
	if err := w.Get(ctx, client.ObjectKeyFromObject(o), d); err != nil {
		return err
	}
	daemon, _ := rook.IdentifyManaged(d)
	patch.MustApply(d, advertise.Decide(advertise.Input{
		Daemon: daemon, New: d, Cluster: &inventory.Cluster{Name: daemon.Cluster},
		Export: inventory.Export{Record: inventory.Record{Advertised: globalIP(d.Name)}},
	}).Changes)
	d.Generation++
	return w.Update(ctx, d)
}

// patience is the number of checks with a mon down before Rook replaces it.
const patience = 2

// passes moves the clock. Pods start, Rook replaces stopped mons and updates the health of Ceph. It returns the stopped
// daemons.
func (c *aCluster) passes(d time.Duration) (down []string) {
	c.t.Helper()
	ctx := c.t.Context()
	c.at = c.at.Add(d)
	list := &appsv1.DeploymentList{}
	require.NoError(c.t, c.world.List(ctx, list))
	var endpoints []monlist.Endpoint
	var out []string
	mons := 3
	for i := range list.Items {
		item := &list.Items[i]
		kind, id, _ := rook.ParseName(item.Name)
		if *item.Spec.Replicas == 0 {
			down = append(down, item.Name)
			if c.missed[id]++; c.missed[id] > patience {
				item = c.replace(item, id)
				id = item.Labels[rook.DaemonIDLabel]
			} else {
				out = append(out, id)
				mons--
			}
		}
		c.comesUp(item)
		if address, ok := rook.Address(item); ok && kind == rook.Mon {
			endpoints = append(endpoints, monlist.Endpoint{ID: id, Addr: netip.AddrPortFrom(address, 6789)})
		}
	}
	stored := &corev1.ConfigMap{}
	require.NoError(c.t, c.world.Get(ctx, client.ObjectKey{Namespace: ns, Name: rook.MonEndpointsName}, stored))
	stored.Data = map[string]string{"data": monlist.Format(endpoints), "outOfQuorum": strings.Join(out, ",")}
	require.NoError(c.t, c.world.Update(ctx, stored))
	cluster := kube.Object(clusterKind)
	require.NoError(c.t, c.world.Get(ctx, client.ObjectKey{Namespace: ns, Name: "my-cluster"}, cluster))
	cluster.Object["spec"] = map[string]any{"mon": map[string]any{"count": int64(3)}}
	health := map[string]any{
		"health": "HEALTH_OK", "lastChecked": c.at.Add(time.Second).Format(time.RFC3339),
		"versions": map[string]any{"mon": map[string]any{"v": int64(mons)}},
	}
	if len(out) > 0 {
		health["health"], health["details"] = "HEALTH_WARN", map[string]any{"MON_DOWN": map[string]any{}}
	}
	cluster.Object["status"] = map[string]any{"phase": "Ready", "ceph": health}
	require.NoError(c.t, c.world.Update(ctx, cluster))
	c.at = c.at.Add(2 * time.Second)
	require.NoError(c.t, c.world.List(ctx, list))
	c.records(list)
	return down
}

// replace replaces a stopped mon as Rook's failover does. The ID of the new mon is three letters later.
func (c *aCluster) replace(mon *appsv1.Deployment, id string) *appsv1.Deployment {
	c.t.Helper()
	successor := string(rune(id[0] + 3))
	objects := daemonObjects(rook.Mon, successor, globalIP("rook-ceph-mon-"+successor).String())
	for _, o := range objects {
		require.NoError(c.t, c.world.Create(c.t.Context(), o))
	}
	require.NoError(c.t, c.world.Delete(c.t.Context(), mon))
	d, _ := objects[0].(*appsv1.Deployment)
	return d
}

func (c *aCluster) comesUp(d *appsv1.Deployment) {
	c.t.Helper()
	if d.Status.ObservedGeneration == d.Generation {
		return
	}
	n := *d.Spec.Replicas
	d.Status = appsv1.DeploymentStatus{
		ObservedGeneration: d.Generation, Replicas: n, UpdatedReplicas: n, AvailableReplicas: n,
		Conditions: []appsv1.DeploymentCondition{
			{Type: appsv1.DeploymentAvailable, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(c.at)},
		},
	}
	require.NoError(c.t, c.world.Status().Update(c.t.Context(), d))
}

// leader returns the loop of a new leader, which reads the stored state.
func (c *aCluster) leader() *loop {
	o := fixture.ViewOptions(view.Readers{Cached: c.client, Live: c.client}, everythingServed)
	v := view.New(o)
	o.Store.Lead(c.t.Context())
	c.leads = newLoop(Options{
		View: v, Writer: c.client, Live: c.client, Events: events.NewFakeRecorder(1000), Log: logr.Discard(),
		Settings: withoutProbes(), WriteStatus: status.NewWriter(v, o.Store).Write, Store: o.Store,
		Now: func() time.Time { return c.at },
	})
	return c.leads
}

// reconcile reconciles without a pause.
func (l *loop) reconcile(ctx context.Context, namespace string) error {
	l.reconciles = kube.NewLimiters(intervalOf(method.DefaultSettings))
	_, err := l.Reconcile(ctx, namespace)
	return err
}

// isDone returns whether no daemon is being migrated and none remains.
func (c *aCluster) isDone() bool {
	c.t.Helper()
	facts, err := ReadInput(c.t.Context(), c.leads.live, ns, c.leads.settings, c.leads.now())
	require.NoError(c.t, err)
	_, moving := beingReplaced(facts)
	return !moving && len(MakePlan(facts).Daemons) == 0
}

// isPaused returns whether the CephCluster has the label with which Rook does not reconcile.
func (c *aCluster) isPaused() bool {
	c.t.Helper()
	cluster, err := c.leads.live.LatestCluster(c.t.Context(), ns)
	require.NoError(c.t, err)
	return cluster.Paused()
}

// allWrites is the number of writes of a migration: progress, scale and end for each mon, progress and annotation for
// each OSD, and the start and end of the pause of Rook's reconciles.
const allWrites = 3*3 + 2*2 + 2

func TestNewLeaderContinuesAfterACrashAtAnyWrite(t *testing.T) {
	for at := range allWrites + 1 {
		for _, afterwards := range []bool{false, true} {
			t.Run(fmt.Sprintf("write %d, done %t", at, afterwards), func(t *testing.T) {
				c := newCluster(t)
				c.crashAt, c.afterwards = at, afterwards
				leader := c.leader()
				c.passes(0)
				crashes, stopped := 0, map[string]int{}
				for range 200 {
					if c.isDone() && !c.isPaused() {
						break
					}
					if err := leader.reconcile(t.Context(), ns); err != nil {
						require.ErrorIs(t, err, errCrashed)
						crashes++
						leader = c.leader()
					}
					down := c.passes(15 * time.Second)
					require.LessOrEqual(t, len(down), 1, "%s are down", down)
					for _, name := range down {
						stopped[name] = 1
					}
				}
				require.Equal(t, min(at, 1), crashes)
				require.Equal(t, map[string]int{"rook-ceph-mon-a": 1, "rook-ceph-mon-b": 1, "rook-ceph-mon-c": 1},
					stopped)
				facts, err := ReadInput(t.Context(), leader.live, ns, leader.settings, leader.now())
				require.NoError(t, err)
				require.Empty(t, MakePlan(facts).Daemons)
				for _, d := range facts.Daemons {
					require.Equal(t, inventory.Migration{}, d.Export.Migration, "%s", d.Daemon)
					if d.Daemon.Type == rook.OSD {
						require.EqualValues(t, 2, d.Rollout.Generation, "%s was written once", d.Daemon)
					}
				}
			})
		}
	}
}

func TestOSDIsMigratedWhileTheStatusCannotBeWritten(t *testing.T) {
	c := newCluster(t)
	leader := c.leader()
	leader.writer.WriteStatus = func(context.Context, string) error { return errCrashed }
	in := readLive(t, leader)
	osd, _ := inventory.Find(in.Daemons, func(d inventory.Daemon) bool { return d.Daemon.Type == rook.OSD })
	step := method.Step{Action: method.AnnotateDaemon, Daemon: osd.Daemon}
	require.NoError(t, leader.writer.DryRun(t.Context(), in, step))
	require.ErrorIs(t, leader.writer.Execute(t.Context(), readLive(t, leader), step), errCrashed, "it is reported")
	osd, _ = readLive(t, leader).Find(osd.Daemon)
	require.NotZero(t, osd.Export.Asked)
	stored := &appsv1.Deployment{}
	require.NoError(t, c.world.Get(t.Context(), osd.Daemon.Key(), stored))
	require.Contains(t, stored.Annotations, v1alpha1.AskedAnnotation)
}

// An error would end the pause of Rook in the middle of the move.
func TestMoveGoesOnWhileTheStatusCannotBeWritten(t *testing.T) {
	c := newCluster(t)
	leader := c.leader()
	leader.writer.WriteStatus = func(context.Context, string) error { return errCrashed }
	in := readLive(t, leader)
	mon := &in.Daemons[slices.IndexFunc(in.Daemons, func(d inventory.Daemon) bool { return d.Daemon.Type == rook.Mon })]
	mon.Move = &inventory.Move{Mon: mon.Daemon.ID, From: mon.Address, To: globalIP(mon.Daemon.Name())}
	step := method.Step{Action: method.AnnotateDaemon, Daemon: mon.Daemon, Address: mon.Move.To}
	require.NoError(t, leader.writer.Execute(t.Context(), in, step))
	stored := &appsv1.Deployment{}
	require.NoError(t, c.world.Get(t.Context(), mon.Daemon.Key(), stored))
	require.Contains(t, stored.Annotations, v1alpha1.AskedAnnotation)
}

func TestFailedReadIsReported(t *testing.T) {
	c := newCluster(t)
	c.client = interceptor.NewClient(c.client, interceptor.Funcs{
		List: func(ctx context.Context, w client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if _, isOfNodes := list.(*corev1.NodeList); isOfNodes {
				return errors.New("nodes is forbidden")
			}
			return w.List(ctx, list, opts...)
		},
	})
	leader := c.leader()
	for range 3 {
		c.passes(time.Minute)
	}
	require.Error(t, leader.reconcile(t.Context(), ns))
	require.Contains(t, leader.published[ns].text, "nodes is forbidden")
}

func TestOSDIsNotMarkedAfterAFailedWrite(t *testing.T) {
	c := newCluster(t)
	leader := c.leader()
	leader.writer.Client = interceptor.NewClient(c.client, interceptor.Funcs{
		Patch: func(context.Context, client.WithWatch, client.Object, client.Patch, ...client.PatchOption) error {
			return errCrashed
		},
	})
	facts, err := ReadInput(t.Context(), leader.view, ns, leader.settings, leader.now())
	require.NoError(t, err)
	i := slices.IndexFunc(facts.Daemons, func(d inventory.Daemon) bool { return d.Daemon.Type == rook.OSD })
	step := method.Step{
		Action: method.AnnotateDaemon, Daemon: facts.Daemons[i].Daemon, Migration: inventory.Migration{Failed: 1},
	}
	require.ErrorIs(t, leader.writer.Execute(t.Context(), facts, step), errCrashed)
	facts, err = ReadInput(t.Context(), leader.view, ns, leader.settings, leader.now())
	require.NoError(t, err)
	require.Zero(t, facts.Daemons[i].Export.Asked)
	require.Zero(t, facts.Daemons[i].Export.Migration)
}

func TestAWriteWithoutAGlobalIPAsksForThePodIP(t *testing.T) {
	c := newCluster(t)
	leader := c.leader()
	facts, err := ReadInput(t.Context(), leader.view, ns, leader.settings, leader.now())
	require.NoError(t, err)
	osd := facts.Daemons[len(facts.Daemons)-1].Daemon
	require.NoError(t,
		leader.writer.Execute(t.Context(), facts, method.Step{Action: method.AnnotateDaemon, Daemon: osd}))
	stored := &appsv1.Deployment{}
	require.NoError(t, c.world.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: osd.Name()}, stored))
	require.Regexp(t, "^"+v1alpha1.AskedForPodIP, stored.Annotations[v1alpha1.AskedAnnotation])
}

// withStoppedMon returns a cluster whose first mon is stopped, and whose reconciles are paused.
func withStoppedMon(t *testing.T) (*aCluster, *loop) {
	t.Helper()
	c := newCluster(t)
	leader := c.leader()
	for range 3 {
		c.passes(time.Minute)
		require.NoError(t, leader.reconcile(t.Context(), ns))
	}
	require.True(t, c.isPaused())
	require.Len(t, c.passes(0), 1)
	return c, leader
}

func TestRookReconcilesAgainAfterItsNamespaceWasDisabled(t *testing.T) {
	c, leader := withStoppedMon(t)
	require.NoError(t, c.world.Update(t.Context(), &corev1.Namespace{Name: ns}))
	require.NoError(t, leader.reconcile(t.Context(), ns))
	require.False(t, c.isPaused())
}

func TestMonIsStartedIfTheStatusCannotBeStored(t *testing.T) {
	c, leader := withStoppedMon(t)
	ctx, timeOut := context.WithCancel(t.Context())
	leader.writer.WriteStatus = func(context.Context, string) error { timeOut(); return ctx.Err() }
	facts, err := ReadInput(t.Context(), leader.view, ns, leader.settings, leader.now())
	require.NoError(t, err)
	mon, _ := beingReplaced(facts)
	require.NoError(t, leader.writer.Execute(ctx, facts, method.Step{Action: method.StartMon, Daemon: mon.Daemon}))
	stored := &appsv1.Deployment{}
	require.NoError(t, c.world.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: mon.Daemon.Name()}, stored))
	require.NotZero(t, inventory.ReadRollout(stored).Replicas)
}

func TestMonIsStartedIfRookCannotBeResumed(t *testing.T) {
	c, leader := withStoppedMon(t)
	leader.writer.Client = interceptor.NewClient(c.client, interceptor.Funcs{
		Patch: func(
			ctx context.Context, w client.WithWatch, o client.Object, patch client.Patch, options ...client.PatchOption,
		) error {
			if o.GetName() == "my-cluster" {
				return errors.New("denied")
			}
			return w.Patch(ctx, o, patch, options...)
		},
	})
	c.at = c.at.Add(time.Hour)
	require.ErrorContains(t, leader.reconcile(t.Context(), ns), "denied")
	require.Empty(t, c.passes(0))
}

func TestReplacedMonsCountAsOutdatedIfRooksMemoryIsNotKnown(t *testing.T) {
	c := newCluster(t)
	leader := c.leader()
	object := store.NewObject(inventory.Cluster{Namespace: ns, Name: "my-cluster"})
	require.NoError(t, c.world.Get(t.Context(), client.ObjectKeyFromObject(object), object))
	stale := func() int {
		facts, err := ReadInput(t.Context(), leader.view, ns, leader.settings, leader.now())
		require.NoError(t, err)
		return facts.List.Stale
	}
	mon := &appsv1.Deployment{}
	require.NoError(t, c.world.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: "rook-ceph-mon-a"}, mon))
	mon.Spec.Template.Spec.Containers[0].Args = []string{"--public-addr=242.0.0.1"}
	require.NoError(t, c.world.Update(t.Context(), mon))
	status := store.Decode(object).Status
	store.AddRecord(&status, "rook-ceph-mon-a",
		inventory.Record{GlobalIP: netip.MustParseAddr("242.0.0.1"), Advertised: netip.MustParseAddr("242.0.0.1")})
	require.NoError(t, store.SetStatus(object, status))
	require.NoError(t, c.world.Status().Update(t.Context(), object))
	require.Zero(t, stale())
	status.RookMemory = v1alpha1.RookMemory{}
	require.NoError(t, store.SetStatus(object, status))
	require.NoError(t, c.world.Status().Update(t.Context(), object))
	require.Equal(t, 1, stale())
}

func TestClusterIsRequeuedUntilItIsMigrated(t *testing.T) {
	c := newCluster(t)
	leader := c.leader()
	c.passes(time.Minute)
	for range 500 {
		result, err := leader.Reconcile(t.Context(), ns)
		require.NoError(t, err)
		if result.IsZero() {
			require.True(t, c.isDone())
			require.False(t, c.isPaused())
			return
		}
		c.passes(result.RequeueAfter)
		if c.isDone() && !c.isPaused() {
			c.rookReconciles()
		}
	}
	require.Fail(t, "a migrated cluster is still requeued")
}

// rookReconciles records that Rook has written the addresses of the mons, as the exporter does.
func (c *aCluster) rookReconciles() {
	c.t.Helper()
	patch := fmt.Appendf(nil, `{"status":{"rookMemory":{"peerTokenCorrectSince":%q}}}`, method.FormatTime(c.at))
	object := store.NewObject(inventory.Cluster{Namespace: ns, Name: "my-cluster"})
	require.NoError(c.t, c.world.Status().Patch(c.t.Context(), object, client.RawPatch(types.MergePatchType, patch)))
}

// The label of the pause is a change of the CephCluster, so it starts the next reconcile.
func TestMonIsNotStoppedRightAfterRookWasPaused(t *testing.T) {
	c := newCluster(t)
	leader := c.leader()
	for !c.isPaused() {
		c.passes(time.Minute)
		require.NoError(t, leader.reconcile(t.Context(), ns))
	}
	for range 3 {
		_, err := leader.Reconcile(t.Context(), ns)
		require.NoError(t, err)
		require.Empty(t, c.passes(time.Second))
	}
}

func beingReplaced(in method.Input) (inventory.Daemon, bool) {
	change, m := changeUnderWay(in)
	return change.Daemon, m != nil
}
