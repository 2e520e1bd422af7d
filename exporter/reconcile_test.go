package exporter

import (
	"context"
	"encoding/json"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/exporter/status"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

var (
	serviceExport = mcs.ServiceExport.WithVersion("v1alpha1")
	cephCluster   = kube.CephCluster.WithVersion("v1")
)

// servedKinds are the installed kinds with their watched versions.
type servedKinds map[schema.GroupKind]schema.GroupVersionKind

func (s servedKinds) InstalledAs(gk schema.GroupKind) (schema.GroupVersionKind, bool) {
	gvk, ok := s[gk]
	return gvk, ok
}

func (servedKinds) Wait(context.Context) error { return nil }

// loop is the reconcile loop with a fake API server. It has all writes, events and requests of the last reconcile.
type loop struct {
	*Reconciler
	t        *testing.T
	client   client.WithWatch
	kinds    servedKinds
	provider scripted

	mu      sync.Mutex
	answers map[string]string
	// allocated are the addresses of the GlobalIngressIPs, by Service.
	allocated map[string]string
	source    string
	refusal   *reason.Reason
	questions []resolver.Request
	cidrs     []netip.Prefix
	peers     map[string][]netip.Prefix
	clock     time.Time
	events    []string
	// reportedAt is the time of the last report of each event.
	reportedAt map[string]time.Time
	writes     []string
	deny       func(write string) error
	enqueued   []request
}

func newLoop(t *testing.T, objects ...client.Object) *loop {
	l := &loop{
		t: t,
		kinds: servedKinds{
			kube.CephCluster: cephCluster, mcs.ServiceExport: serviceExport,
			v1alpha1.AddressesKind.GroupKind(): v1alpha1.AddressesKind,
		},
		answers: map[string]string{},
		cidrs:   []netip.Prefix{netip.MustParsePrefix("242.0.0.0/16")},
		clock:   noon,
	}
	scheme := runtime.NewScheme()
	require.NoError(t, corev1.AddToScheme(scheme))
	require.NoError(t, appsv1.AddToScheme(scheme))
	for _, gvk := range []schema.GroupVersionKind{serviceExport, cephCluster, v1alpha1.AddressesKind} {
		scheme.AddKnownTypeWithName(gvk, &unstructured.Unstructured{})
		scheme.AddKnownTypeWithName(gvk.GroupVersion().WithKind(gvk.Kind+"List"), &unstructured.UnstructuredList{})
	}
	l.client = interceptor.NewClient(
		indexed(scheme).WithStatusSubresource(kube.Object(v1alpha1.AddressesKind)).WithObjects(objects...).Build(),
		interceptor.Funcs{
			Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
				if err := l.write("create", o.GetObjectKind().GroupVersionKind().Kind, o.GetName()); err != nil {
					return err
				}
				if o.GetUID() == "" {
					o.SetUID(uuid.NewUUID())
				}
				return c.Create(ctx, o, opts...)
			},
			Patch: func(
				ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption,
			) error {
				if err := l.write("patch", o.GetObjectKind().GroupVersionKind().Kind, o.GetName()); err != nil {
					return err
				}
				return c.Patch(ctx, o, p, opts...)
			},
			SubResourcePatch: func(
				ctx context.Context, c client.Client, sub string, o client.Object, p client.Patch,
				opts ...client.SubResourcePatchOption,
			) error {
				if err := l.write("patch", o.GetObjectKind().GroupVersionKind().Kind, o.GetName()); err != nil {
					return err
				}
				return c.SubResource(sub).Patch(ctx, o, p, opts...)
			},
			Apply: func(
				ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, opts ...client.ApplyOption,
			) error {
				content, err := json.Marshal(o)
				if err != nil {
					return err
				}
				var applied unstructured.Unstructured
				if err := json.Unmarshal(content, &applied); err != nil {
					return err
				}
				if err := l.write("apply", applied.GetKind(), applied.GetName()); err != nil {
					return err
				}
				return c.Apply(ctx, o, opts...)
			},
			Delete: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.DeleteOption) error {
				if err := l.write("delete", o.GetObjectKind().GroupVersionKind().Kind, o.GetName()); err != nil {
					return err
				}
				return c.Delete(ctx, o, opts...)
			},
		})
	l.restart()
	return l
}

// restart replaces the leader with a new one, which reads the stored state.
func (l *loop) restart() {
	if l.Reconciler != nil {
		l.storeRecords()
	}
	l.Reconciler = NewReconciler(nil, &Ensurer{}, l, time.Hour)
	l.lead(l.client)
	l.reportedAt = map[string]time.Time{}
	l.Now = func() time.Time { return l.clock }
	l.Enqueue = func(to request) { l.enqueued = append(l.enqueued, to) }
}

// lead gives the reconciler the view, the store and the provider of a new leader that reads from the cache.
func (l *loop) lead(cached client.Reader) {
	o := fixture.ViewOptions(view.Readers{Cached: cached, Live: l.client}, l.kinds)
	l.provider = newScripted(l, cached)
	o.Resolver = resolver.New(l.provider.registration())
	o.Store.Lead(l.t.Context())
	l.view, l.store, l.resolver = view.New(o), o.Store, o.Resolver
	l.ensurer = NewEnsurer(l.view, l.store, l.resolver, l.client, l.client)
}

// readFrom makes the leader read from another cache.
func (l *loop) readFrom(cached client.Reader) {
	l.storeRecords()
	l.lead(cached)
}

// storeRecords stores the records, as the writer of the CephClusterAddresses does.
func (l *loop) storeRecords() {
	l.t.Helper()
	writer := status.NewWriter(l.view, l.store)
	namespaces, err := l.view.EnabledNamespaces(l.t.Context())
	require.NoError(l.t, err)
	for _, namespace := range namespaces {
		require.NoError(l.t, writer.Write(l.t.Context(), namespace))
	}
}

// record stores the record of a daemon, and creates its export if there is none.
func (l *loop) record(daemon rook.Daemon, record inventory.Record) {
	l.t.Helper()
	require.NoError(l.t, client.IgnoreAlreadyExists(l.client.Create(l.t.Context(), newExport(serviceExport, daemon))))
	err := l.store.SetRecord(l.t.Context(), daemon, record)
	require.NoError(l.t, err)
}

func (l *loop) write(verb, kind, name string) error {
	write := verb + " " + kind + " " + name
	if kind == "" {
		write = verb + " " + name
	}
	if l.deny != nil {
		if err := l.deny(write); err != nil {
			return err
		}
	}
	l.writes = append(l.writes, write)
	return nil
}

var _ recorder.EventRecorder = &loop{}

// Eventf merges repeated events, as the recorder of client-go does.
func (l *loop) Eventf(_, related runtime.Object, _, code, _, _ string, args ...any) {
	event := code + ": " + args[0].(string)
	if strings.Contains(event, "one more OSD") {
		require.Nil(l.t, related, "the recorder would keep an event for each OSD")
	}
	if last, reported := l.reportedAt[event]; !reported || l.clock.Sub(last) > 6*time.Minute {
		l.events = append(l.events, event)
	}
	l.reportedAt[event] = l.clock
}

func (l *loop) AnnotatedEventf(
	runtime.Object, runtime.Object, map[string]string, string, string, string, string, ...any,
) {
	l.t.Fatal("no event is annotated")
}

// reconcile reconciles the cluster, its daemons and all requests that are enqueued meanwhile. It returns the shortest
// requeueAfter, the writes and the events.
func (l *loop) reconcile() (requeueAfter time.Duration, writes, events []string) {
	l.t.Helper()
	requeueAfter, writes, events, err := l.tryReconcile()
	require.NoError(l.t, err)
	return requeueAfter, writes, events
}

func (l *loop) tryReconcile() (requeueAfter time.Duration, writes, events []string, err error) {
	l.writes, l.events, l.questions, l.enqueued = nil, nil, nil, nil
	names, err := l.view.Names(l.t.Context(), testNamespace)
	require.NoError(l.t, err)
	requests := []request{{Namespace: testNamespace}}
	for _, name := range names {
		requests = append(requests, request{Namespace: testNamespace, Name: name})
	}
	reconciled := map[request]bool{}
	for len(requests) > 0 {
		to := requests[0]
		requests = requests[1:]
		result, failed := l.Reconcile(l.t.Context(), to)
		requeueAfter, err = sooner(requeueAfter, result.RequeueAfter), errors.Join(err, failed)
		reconciled[to] = true
		for _, next := range l.enqueued {
			// A new leader enqueues all daemons, and here they are reconciled in any case.
			if reconciled[next] && !slices.Contains(requests, next) {
				requests = append(requests, next)
			}
		}
		l.enqueued = nil
	}
	return requeueAfter, l.writes, l.events, err
}

// settle reconciles until nothing is written, because each write would enqueue its daemon again.
func (l *loop) settle() {
	l.t.Helper()
	for range 5 {
		if _, writes, _ := l.reconcile(); len(writes) == 0 {
			return
		}
	}
	l.t.Fatalf("still writing: %v", l.writes)
}

// withExports creates the exports that running daemons have had since their creation.
func (l *loop) withExports(names ...string) {
	l.t.Helper()
	for _, name := range names {
		l.create(newExport(serviceExport, rookDaemon(name)))
	}
}

func (l *loop) asked() []string {
	var names []string
	for _, q := range l.questions {
		names = append(names, q.Name)
	}
	slices.Sort(names)
	return names
}

func (l *loop) export(name string) inventory.Export {
	l.t.Helper()
	e, err := l.view.Export(l.t.Context(), testNamespace, name)
	require.NoError(l.t, err)
	return e
}

// report writes the status of an export as an MCS implementation does.
func (l *loop) report(name, status, why string) {
	l.t.Helper()
	export := kube.Object(serviceExport)
	require.NoError(l.t,
		l.client.Get(l.t.Context(), types.NamespacedName{Namespace: testNamespace, Name: name}, export))
	condition := map[string]any{
		"type": "Valid", "status": status, "reason": why, "message": "", "lastTransitionTime": "2026-03-01T12:00:00Z",
	}
	require.NoError(l.t, unstructured.SetNestedSlice(export.Object, []any{condition}, "status", "conditions"))
	require.NoError(l.t, l.client.Update(l.t.Context(), export))
}

func (l *loop) create(objects ...client.Object) {
	l.t.Helper()
	for _, o := range objects {
		fresh := o.DeepCopyObject().(client.Object)
		fresh.SetResourceVersion("")
		require.NoError(l.t, l.client.Create(l.t.Context(), fresh))
	}
}

// indexed builds a fake API server that finds objects as the caches do.
func indexed(scheme *runtime.Scheme) *fake.ClientBuilder {
	builder := fake.NewClientBuilder().WithScheme(scheme)
	index := fakeIndexer{builder}
	_ = view.Index(context.Background(), index)
	for _, kind := range fixture.Kinds() {
		for field, of := range kind.Indexes {
			builder.WithIndex(kube.Object(kind.WithVersion("v1alpha1")), field, of)
		}
	}
	return builder
}

type fakeIndexer struct{ *fake.ClientBuilder }

func (f fakeIndexer) IndexField(_ context.Context, object client.Object, field string, of client.IndexerFunc) error {
	f.WithIndex(object, field, of)
	return nil
}

func enabledNamespace() *corev1.Namespace {
	return &corev1.Namespace{
		Name: testNamespace, Labels: map[string]string{v1alpha1.EnabledLabel: "true"},
	}
}

func cephClusterObject(change func(map[string]any)) *unstructured.Unstructured {
	u := kube.Object(cephCluster)
	u.SetNamespace(testNamespace)
	u.SetName(testCluster)
	u.SetUID(testUID)
	u.Object["spec"] = map[string]any{}
	u.Object["status"] = map[string]any{"phase": "Ready", "version": map[string]any{"version": "18.2.7-0"}}
	if change != nil {
		change(u.Object)
	}
	return u
}

func TestDaemonIsExportedAndResolvedOnce(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	l.create(monService(monA, "10.96.0.1"), deployment(osd0, ""))

	_, writes, events := l.reconcile()
	require.Equal(t, []string{
		"create ServiceExport " + monA, "apply Service " + osd0, "create ServiceExport " + osd0,
	}, writes)
	require.Equal(t, []string{`Exported: mon "a" is exported: ServiceExport rook-ceph/rook-ceph-mon-a`}, events)
	require.True(t, l.export(monA).New)

	requeueAfter, writes, events := l.reconcile()
	require.Empty(t, writes, "the watch reports when the export becomes Valid")
	require.Empty(t, events)
	require.Zero(t, requeueAfter)
	require.Empty(t, l.asked())

	l.answers = map[string]string{monA: "242.0.0.1", osd0: "242.0.1.0"}
	l.report(monA, "True", "Valid")
	l.report(osd0, "True", "Valid")
	_, writes, events = l.reconcile()
	require.Empty(t, writes, "package status writes the record")
	require.Equal(t, []string{
		`AddressResolved: mon "a" has a global IP: 242.0.0.1 from GlobalIngressIP`,
		`AddressResolved: one more OSD has a global IP: see CephClusterAddresses my-cluster`,
	}, events)

	l.create(deployment(monA, "242.0.0.1"))
	l.settle()
	require.Equal(t, addr("242.0.0.1"), l.export(monA).Advertised)

	for range 3 {
		requeueAfter, writes, events = l.reconcile()
		require.Empty(t, writes)
		require.Empty(t, events)
		require.Zero(t, requeueAfter)
	}
	l.restart()
	_, writes, events = l.reconcile()
	require.Empty(t, writes, "a new leader reads the CephClusterAddresses")
	require.Empty(t, events)
}

func TestFailedResolutionIsRetriedWithBackoff(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	l.create(deployment(osd0, ""), deployment(osd1, ""))
	l.settle()
	l.report(osd0, "True", "Valid")
	l.report(osd1, "True", "Valid")
	l.refusal = reason.Errorf(reason.DNSFailed, "from port 4711")

	var waits []time.Duration
	for range 6 {
		requeueAfter, _, _ := l.reconcile()
		require.Equal(t, []string{osd0, osd1}, l.asked())
		waits = append(waits, requeueAfter)
		l.clock = l.clock.Add(requeueAfter)
	}
	require.Equal(t, []time.Duration{5, 5, 10, 20, 40, 60}, inSeconds(waits))

	l.answers[osd0] = "242.0.1.0"
	l.reconcile()
	require.Equal(t, "242.0.1.0", l.export(osd0).GlobalIP.String())
	require.Equal(t, reason.DNSFailed, l.export(osd1).Refused)
}

func TestMissingAddressIsReportedAfterAMoment(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	l.create(monService(monA, "10.96.0.1"), deployment(osd0, ""))
	l.settle()
	l.report(monA, "True", "Valid")
	l.report(osd0, "True", "Valid")
	l.refusal = reason.Errorf(reason.NoAnswer, "no such name")
	requeueAfter, writes, events := l.reconcile()
	require.Empty(t, writes, "the address can be missing in one cache for a moment")
	require.Empty(t, events)
	l.clock = l.clock.Add(requeueAfter)
	_, writes, events = l.reconcile()
	require.Empty(t, writes)
	require.Len(t, events, 2)
	require.Equal(t, reason.NoAnswer, l.export(monA).Refused)

	l = newLoop(t, enabledNamespace(), cephClusterObject(nil))
	l.create(deployment(osd0, ""))
	l.settle()
	l.report(osd0, "True", "Valid")
	l.refusal = reason.Errorf(reason.OutsideGlobalCIDR, "243.0.0.1")
	_, _, events = l.reconcile()
	require.Len(t, events, 1, "a wrong address is reported at once")
	require.Equal(t, reason.OutsideGlobalCIDR, l.export(osd0).Refused)
}

func TestWrongAddressIsClearedWhenNoSourceHasOne(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	l.create(deployment(osd0, ""))
	l.settle()
	l.answers = map[string]string{osd0: "242.0.1.0"}
	l.report(osd0, "True", "Valid")
	l.reconcile()
	require.Equal(t, "242.0.1.0", l.export(osd0).GlobalIP.String())

	delete(l.answers, osd0)
	l.refusal = reason.Errorf(reason.SourcesDisagree, "242.0.1.0 and 242.0.1.9")
	l.changes.Add(1)
	l.reconcile()
	require.Equal(t, reason.SourcesDisagree, l.export(osd0).Refused)
	l.refusal = reason.Errorf(reason.NoAnswer, "")
	l.changes.Add(1)
	l.reconcile()
	require.Empty(t, l.export(osd0).Refused, "the stored address stays")
	require.Equal(t, "242.0.1.0", l.export(osd0).GlobalIP.String())
}

func TestExportCreatedByAdmissionIsReportedOnce(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	cluster, err := l.view.Cluster(t.Context(), testNamespace)
	require.NoError(t, err)
	daemon := rook.Daemon{Type: rook.OSD, ID: "0", Namespace: testNamespace}
	require.NoError(t, l.ensurer.EnsureExport(t.Context(), daemon, *cluster))
	l.settle()
	require.Empty(t, l.events)
	l.answers = map[string]string{osd0: "242.0.1.0"}
	l.report(osd0, "True", "Valid")
	_, _, events := l.reconcile()
	require.Equal(t, []string{
		`AddressResolved: one more OSD has a global IP: see CephClusterAddresses my-cluster`,
	}, events)
	l.create(deployment(osd0, ""))
	l.answers[osd0] = "242.0.1.9"
	l.changes.Add(1)
	_, _, events = l.reconcile()
	require.Equal(t,
		[]string{`AddressResolved: osd "0" has a global IP: 242.0.1.9 replaces 242.0.1.0 at Rook's next update`},
		events)
}

func inSeconds(waits []time.Duration) []time.Duration {
	seconds := make([]time.Duration, len(waits))
	for i, w := range waits {
		seconds[i] = w / time.Second
	}
	return seconds
}

func TestUnsupportedClusterIsReportedOnce(t *testing.T) {
	network := func(key string, value any) func(map[string]any) {
		return func(o map[string]any) { o["spec"] = map[string]any{"network": map[string]any{key: value}} }
	}
	for name, c := range map[string]struct {
		cluster func(map[string]any)
		change  func(*loop)
		want    string
	}{
		"Multus": {cluster: network("provider", "multus"), want: "NetworkUnsupported"},
		"address ranges": {
			cluster: network("addressRanges", map[string]any{"public": []any{"192.168.0.0/24"}}),
			want:    "NetworkUnsupported",
		},
		"IPv6 alone":      {cluster: network("ipFamily", "IPv6"), want: "NetworkUnsupported"},
		"host networking": {cluster: network("provider", "host"), want: "NetworkUnsupported"},
		"Rook's own export": {
			cluster: network("multiClusterService", map[string]any{"enabled": true, "clusterID": "east"}),
			want:    "NetworkUnsupported",
		},
		"Rook's own export without an ID": {
			cluster: network("multiClusterService", map[string]any{"enabled": true}), want: "RooksModeWithoutID",
		},
		"an old Ceph": {cluster: func(o map[string]any) {
			o["status"] = map[string]any{"version": map[string]any{"version": "16.2.15-0"}}
		}, want: "VersionTooOld"},
		"no ServiceExport yet": {
			change: func(l *loop) { delete(l.kinds, mcs.ServiceExport) }, want: "NoServiceExportKind",
		},
		"an old Rook": {change: func(l *loop) {
			d := deployment("rook-ceph-mon-b", "")
			d.Labels[rook.RookVersionLabel] = "v1.10.13"
			l.create(d)
		}, want: "VersionTooOld"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoop(t, enabledNamespace(), cephClusterObject(c.cluster))
			l.create(monService(monA, "10.96.0.1"))
			if c.change != nil {
				c.change(l)
			}
			_, writes, events := l.reconcile()
			require.Empty(t, writes)
			require.Len(t, events, 1)
			require.Contains(t, events[0], c.want+": CephCluster rook-ceph/my-cluster ")
			require.NotContains(t, events[0], "belongs to")
			requeueAfter, _, events := l.reconcile()
			require.Empty(t, events)
			require.Zero(t, requeueAfter)
		})
	}
}

func TestServiceOfAMonReportsAnUnsupportedIPFamily(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), monService(monA, "fd00:96::a"))
	_, err := l.Reconcile(t.Context(), request{Namespace: testNamespace, Name: monA})
	require.NoError(t, err)
	require.Empty(t, l.writes)
	require.Len(t, l.events, 1)
	require.Contains(t, l.events[0], "Service rook-ceph/rook-ceph-mon-a has the address fd00:96::a")
}

func TestPublicNetworkWithoutGlobalIPsIsReportedForANewCluster(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(func(o map[string]any) {
		o["spec"] = map[string]any{
			"cephConfig": map[string]any{"global": map[string]any{"public network": "10.244.0.0/16"}},
		}
	}))
	_, _, events := l.reconcile()
	require.Equal(
		t, []string{
			"OutsidePublicNetwork: CephCluster rook-ceph/my-cluster is waiting until Ceph's public_network includes " +
				"the range of global IPs: public_network is 10.244.0.0/16",
		}, events)
}

func TestOverlappingPeerIsReportedOnceAndBlocksNothing(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), monService("rook-ceph-mon-a", "10.96.0.1"))
	l.peers = map[string][]netip.Prefix{"cluster-b": {netip.MustParsePrefix("0.0.0.0/0")}}
	_, writes, events := l.reconcile()
	require.Contains(t, events, "PeerCIDROverlaps: CephCluster rook-ceph/my-cluster "+
		"shares its range of global IPs with a peer: cluster-b announces 0.0.0.0/0, this cluster has 242.0.0.0/16")
	require.NotEmpty(t, writes, "the mon is exported")
	_, _, events = l.reconcile()
	require.Empty(t, events)
}

func TestOldVersionLabelOfOneDeploymentIsIgnored(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	old := deployment(monA, "")
	old.Labels[rook.RookVersionLabel] = "v1.10.13"
	l.create(old, deployment("rook-ceph-mon-b", ""), deployment(osd0, ""))
	_, writes, _ := l.reconcile()
	require.NotEmpty(t, writes)
}

func TestKindThatIsInstalledLaterIsUsed(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	l.create(monService(monA, "10.96.0.1"))
	delete(l.kinds, mcs.ServiceExport)
	_, _, events := l.reconcile()
	require.Len(t, events, 1)
	l.kinds[mcs.ServiceExport] = serviceExport
	l.settle()
	require.True(t, l.export(monA).Managed)
}

func TestRequestsOutsideOfTheScopeAreIgnored(t *testing.T) {
	for name, objects := range map[string][]client.Object{
		"a namespace that is not enabled": {
			&corev1.Namespace{Name: testNamespace}, cephClusterObject(nil),
		},
		"a namespace without a CephCluster":   {enabledNamespace()},
		"a CephCluster that is being deleted": {enabledNamespace(), dying(cephClusterObject(nil))},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoop(t, objects...)
			l.create(monService(monA, "10.96.0.1"), deployment(osd0, ""))
			requeueAfter, writes, events := l.reconcile()
			require.Empty(t, writes)
			require.Empty(t, events)
			require.Zero(t, requeueAfter)
		})
	}
}

func TestRunningDaemonKeepsItsExportWithAnyOwner(t *testing.T) {
	for name, owners := range map[string][]metav1.OwnerReference{
		"no owner": nil,
		"a deleted CephCluster": {{
			APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: testCluster, UID: "another-uid",
			Controller: new(true),
		}},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
			service, mon, osd := monService(monA, "10.96.0.1"), deployment(monA, "242.0.0.1"),
				deployment(osd0, "242.0.1.0")
			for _, o := range []client.Object{service, mon, osd} {
				o.SetOwnerReferences(owners)
			}
			canary := deployment(osd1, "")
			canary.Labels[rook.CanaryLabel] = "true"
			l.create(service, mon, osd, canary)
			l.exportWrites(restoreSettle)
			l.report(osd0, "True", "Valid")
			l.exportWrites(restoreSettle)
			require.Equal(t, "242.0.0.1", l.export(monA).Advertised.String())
			require.True(t, l.export(osd0).Exists)
			require.False(t, l.export(osd1).Exists, "a canary is not exported")

			l.clock = noon.Add(2 * time.Hour)
			_, writes, _ := l.reconcile()
			require.Empty(t, writes)
		})
	}
}

func dying(u *unstructured.Unstructured) *unstructured.Unstructured {
	u.SetDeletionTimestamp(new(metav1.NewTime(noon)))
	u.SetFinalizers([]string{"cephcluster.ceph.rook.io"})
	return u
}

func TestServiceOfAnotherClientIsReportedIfTheCacheDoesNotHaveIt(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	foreign := &corev1.Service{
		Namespace: testNamespace, Name: osd0,
		Spec: corev1.ServiceSpec{ClusterIP: "10.96.9.9"},
	}
	l.create(foreign, deployment(osd0, ""))
	l.readFrom(hides[*corev1.Service, *corev1.ServiceList]{l.client})
	for i := range 3 {
		_, writes, events := l.reconcile()
		require.Empty(t, writes)
		if i == 0 {
			require.Len(t, events, 1)
			require.Contains(t, events[0], "ServiceUnexpected: ")
		} else {
			require.Empty(t, events)
		}
	}
	require.False(t, l.export(osd0).Exists)
}

// hides is a cache without the objects of type T, which are in lists of type L.
type hides[T client.Object, L client.ObjectList] struct{ client.Reader }

func (h hides[T, L]) Get(
	ctx context.Context, key client.ObjectKey, object client.Object, opts ...client.GetOption,
) error {
	if _, ok := object.(T); ok {
		return apierrors.NewNotFound(schema.GroupResource{}, key.Name)
	}
	return h.Reader.Get(ctx, key, object, opts...)
}

func (h hides[T, L]) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	if _, ok := list.(L); ok {
		return nil
	}
	return h.Reader.List(ctx, list, opts...)
}

func TestExportOfAnotherClientIsReportedOnce(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	foreign := kube.Object(serviceExport)
	foreign.SetNamespace(testNamespace)
	foreign.SetName(monA)
	l.create(foreign, monService(monA, "10.96.0.1"))
	_, writes, events := l.reconcile()
	require.Empty(t, writes)
	require.Equal(
		t, []string{
			`ExportForeign: mon "a" has an export that rook-clusterset didn't create and won't change: ` +
				`ServiceExport rook-ceph/rook-ceph-mon-a`,
		}, events)
	_, _, events = l.reconcile()
	require.Empty(t, events)
}

func TestFailedWriteIsRetriedAndDoesNotBlockOtherDaemons(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	l.create(deployment(osd0, ""), deployment(osd1, ""))
	l.deny = func(write string) error {
		if write == "create ServiceExport "+osd0 {
			return errors.New("etcd has no leader")
		}
		return nil
	}
	_, _, _, err := l.tryReconcile()
	require.ErrorContains(t, err,
		"export rook-ceph-osd-0 of CephCluster rook-ceph/my-cluster: ensure ServiceExport rook-ceph/rook-ceph-osd-0: "+
			"etcd has no leader")
	require.False(t, l.export(osd0).Exists)
	require.True(t, l.export(osd1).Exists)
	l.deny = nil
	l.reconcile()
	require.True(t, l.export(osd0).Exists)
}

func TestGracePeriodOfAnOrphanContinuesWithANewLeader(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	osd := deployment(osd0, "")
	l.create(osd)
	l.settle()
	require.NoError(t, l.client.Delete(t.Context(), osd))
	l.settle()
	requeueAfter, _, _ := l.reconcile()
	require.Equal(t, time.Hour, requeueAfter)

	l.clock = noon.Add(59 * time.Minute)
	l.restart()
	requeueAfter, writes, _ := l.reconcile()
	require.Empty(t, writes)
	require.Equal(t, time.Minute, requeueAfter)

	l.clock = noon.Add(time.Hour)
	_, writes, events := l.reconcile()
	require.Equal(t, []string{"delete Service " + osd0, "delete ServiceExport " + osd0}, writes)
	require.Equal(
		t, []string{
			`ExportRemoved: osd "0" no longer needs this export, which was removed: ServiceExport ` +
				`rook-ceph/rook-ceph-osd-0`,
		}, events)
	require.Equal(t, 1.0, testutil.ToFloat64(l.metrics.orphans.WithLabelValues(testNamespace)))
	_, writes, events = l.reconcile()
	require.Empty(t, writes)
	require.Empty(t, events)

	l.create(deployment(osd0, ""))
	l.answers[osd0] = "242.0.1.0"
	l.settle()
	l.report(osd0, "True", "Valid")
	_, _, events = l.reconcile()
	require.Len(t, events, 1, "a recreated OSD is reported")

	require.NoError(t, l.client.Delete(t.Context(), osd))
	l.settle()
	l.clock = l.clock.Add(time.Hour)
	_, _, events = l.reconcile()
	require.Len(t, events, 1, "its removal is reported")
}

func TestRecreatedOSDIsNotRemovedIfTheCacheIsOld(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	osd := deployment(osd0, "")
	l.create(osd)
	l.settle()
	require.NoError(t, l.client.Delete(t.Context(), osd))
	l.settle()
	l.create(deployment(osd0, ""))
	l.readFrom(hides[*appsv1.Deployment, *appsv1.DeploymentList]{l.client})
	l.clock = noon.Add(2 * time.Hour)
	_, writes, _ := l.reconcile()
	require.Empty(t, writes)
	require.True(t, l.export(osd0).Exists)
}

func TestChangedOrphanIsNotRemoved(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	l.create(deployment(osd0, ""))
	l.settle()
	export := l.exportObject(osd0)
	seen := resolver.Export{UID: export.GetUID(), ResourceVersion: export.GetResourceVersion()}
	l.report(osd0, "True", "Valid")
	err := l.provider.Release(t.Context(), rookDaemon(osd0).Key(), seen)
	require.True(t, apierrors.IsConflict(errors.Unwrap(err)), "got %v", err)
	require.True(t, l.export(osd0).Exists)
}

func (l *loop) exportObject(name string) *unstructured.Unstructured {
	l.t.Helper()
	export := kube.Object(serviceExport)
	require.NoError(l.t,
		l.client.Get(l.t.Context(), types.NamespacedName{Namespace: testNamespace, Name: name}, export))
	return export
}

func TestUnverifiedAddressIsResolvedAgain(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), monService(monA, "10.96.0.1"),
		deployment(monA, "242.0.0.1"))
	l.withExports(monA)
	l.answers = map[string]string{monA: "242.0.0.1"}
	l.settle()
	l.report(monA, "True", "Valid")
	l.settle()
	requeueAfter, _, _ := l.reconcile()
	require.Zero(t, requeueAfter, "the next change of a source enqueues the mon")

	l.answers, l.refusal = nil, reason.Errorf(reason.SourcesDisagree, "242.0.0.1 and 242.0.0.9")
	requeueAfter, _, events := l.reconcile()
	require.Len(t, events, 1)
	require.NotZero(t, requeueAfter)
	early, _, _ := l.reconcile()
	require.Equal(t, requeueAfter, early,
		"the change enqueues the mon, and that reconcile must return requeueAfter again")
	l.answers, l.clock = map[string]string{monA: "242.0.0.1"}, l.clock.Add(time.Minute)
	l.settle()
	require.Empty(t, l.export(monA).Refused)
}

func TestDriftIsReportedWhenTheInternalServiceChangesLate(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), monService(monA, "10.96.0.1"),
		deployment(monA, "242.0.0.1"))
	l.withExports(monA)
	l.answers = map[string]string{monA: "242.0.0.1"}
	l.settle()
	l.report(monA, "True", "Valid")
	l.settle()

	l.answers = nil
	l.refusal = reason.Errorf(reason.GlobalIPNotAllocated,
		"GlobalIngressIP says 242.0.0.9, but Globalnet's internal Service has 242.0.0.1")
	requeueAfter, _, events := l.reconcile()
	require.Empty(t, events, "the GlobalIngressIP does not change the address")
	require.NotZero(t, requeueAfter, "no watch will report a change")
	early, _, _ := l.reconcile()
	require.Equal(t, requeueAfter, early, "each reconcile must return requeueAfter again")
	l.answers, l.clock = map[string]string{monA: "242.0.0.9"}, l.clock.Add(requeueAfter)
	l.settle()
	require.Equal(t, addr("242.0.0.9"), l.export(monA).GlobalIP)
}

func TestSourcesGetTheChecksOfAdmissionForANewDaemon(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), deployment(osd1, "242.0.1.1"))
	for _, name := range []string{monA, osd0, osd1} {
		l.create(newExport(serviceExport, rookDaemon(name)))
		l.report(name, "True", "Valid")
		_, err := l.Reconcile(t.Context(), request{Namespace: testNamespace, Name: name})
		require.NoError(t, err)
		asked := l.questions[len(l.questions)-1]
		require.Equal(t,
			resolver.Request{Namespace: testNamespace, Name: name, New: name != osd1, Permanent: name == monA}, asked)
	}
}

// Without its record, a listed mon with a used letter would be created at its listed address, which Globalnet has
// released.
func TestListedMonStaysNewWithoutItsExport(t *testing.T) {
	endpoints := endpointsOf("a=242.0.0.1:6789")
	endpoints.Data[rook.EndpointsMaxMonIDKey] = "2"
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), endpoints)
	require.NoError(t,
		l.store.SetRecord(t.Context(), rookDaemon(monA), inventory.Record{GlobalIP: addr("242.0.0.1"), New: true}))
	_, err := l.Reconcile(t.Context(), request{Namespace: testNamespace, Name: monA})
	require.NoError(t, err)
	snapshot, err := l.view.Snapshot(t.Context(), testNamespace)
	require.NoError(t, err)
	require.Equal(t, inventory.Record{New: true}, snapshot.Daemons[0].Export.Record)
}
