package view_test

import (
	"context"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

const namespace = "rook-ceph"

var (
	serviceExport = mcs.ServiceExport.WithVersion("v1alpha1")
	cephCluster   = kube.CephCluster.WithVersion("v1")
)

func addr(text string) netip.Addr { return netip.MustParseAddr(text) }

// served are the installed kinds.
type served map[schema.GroupKind]schema.GroupVersionKind

func (s served) InstalledAs(gk schema.GroupKind) (schema.GroupVersionKind, bool) {
	gvk, ok := s[gk]
	return gvk, ok
}

func (served) Wait(context.Context) error { return nil }

func everything() served {
	return served{
		kube.CephCluster: cephCluster, mcs.ServiceExport: serviceExport,
		v1alpha1.AddressesKind.GroupKind(): v1alpha1.AddressesKind,
	}
}

// newClient returns a fake API server with the indexes of the caches.
func newClient(t *testing.T, objects ...client.Object) client.WithWatch {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, corev1.AddToScheme(scheme))
	require.NoError(t, appsv1.AddToScheme(scheme))
	require.NoError(t, rbacv1.AddToScheme(scheme))
	for _, gvk := range []schema.GroupVersionKind{serviceExport, cephCluster, v1alpha1.AddressesKind} {
		scheme.AddKnownTypeWithName(gvk, &unstructured.Unstructured{})
		scheme.AddKnownTypeWithName(gvk.GroupVersion().WithKind(gvk.Kind+"List"), &unstructured.UnstructuredList{})
	}
	builder := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...)
	index := indexer{builder}
	require.NoError(t, view.Index(t.Context(), index))
	require.NoError(t, view.IndexPrepared(t.Context(), index))
	for _, kind := range fixture.Kinds() {
		for field, of := range kind.Indexes {
			builder.WithIndex(kube.Object(kind.WithVersion(kind.Versions[len(kind.Versions)-1])), field, of)
		}
	}
	return builder.Build()
}

type indexer struct{ *fake.ClientBuilder }

func (i indexer) IndexField(_ context.Context, object client.Object, field string, of client.IndexerFunc) error {
	i.WithIndex(object, field, of)
	return nil
}

func viewOf(t *testing.T, objects ...client.Object) *view.View {
	t.Helper()
	c := newClient(t, objects...)
	return fixture.View(view.Readers{Cached: c, Live: c, Prepared: c}, everything())
}

func namespaceObject(name, enabled string) *corev1.Namespace {
	return &corev1.Namespace{
		Name: name, Labels: map[string]string{v1alpha1.EnabledLabel: enabled},
	}
}

func cluster(name string) *unstructured.Unstructured {
	u := kube.Object(cephCluster)
	u.SetNamespace(namespace)
	u.SetName(name)
	u.SetUID("cluster-uid")
	return u
}

// recorded returns the object in which the leader has stored the records of a namespace.
func recorded(where string, records map[string]inventory.Record) *unstructured.Unstructured {
	var status v1alpha1.CephClusterAddressesStatus
	for name, record := range records {
		store.AddRecord(&status, name, record)
	}
	object := store.NewObject(inventory.Cluster{Namespace: where, Name: "my-cluster"})
	utilruntime.Must(store.SetStatus(object, status))
	return object
}

func export(name string) *unstructured.Unstructured {
	u := kube.Object(serviceExport)
	u.SetNamespace(namespace)
	u.SetName(name)
	u.SetLabels(v1alpha1.ManagedLabels())
	return u
}

func service(name, app, clusterIP string) *corev1.Service {
	return &corev1.Service{
		Namespace: namespace, Name: name, Labels: map[string]string{rook.AppLabel: app},
		Spec: corev1.ServiceSpec{ClusterIP: clusterIP, ClusterIPs: []string{clusterIP}},
	}
}

func deployment(name, publicAddr string) *appsv1.Deployment {
	kind, id, _ := rook.ParseName(name)
	return &appsv1.Deployment{
		Namespace: namespace, Name: name,
		Labels: map[string]string{
			rook.AppLabel: "rook-ceph-" + string(kind), rook.DaemonTypeLabel: string(kind), rook.DaemonIDLabel: id,
			rook.RookVersionLabel: "v1.20.6",
		},
		OwnerReferences: []metav1.OwnerReference{{
			APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: "my-cluster", UID: "cluster-uid",
			Controller: new(true),
		}},
		Spec: appsv1.DeploymentSpec{Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			Containers: []corev1.Container{{Name: string(kind), Args: []string{"--public-addr=" + publicAddr}}},
		}}},
	}
}

func endpoints(data string) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		Namespace: namespace, Name: rook.MonEndpointsName,
		Data: map[string]string{rook.EndpointsDataKey: data},
	}
}

func daemon(name string) rook.Daemon {
	kind, id, _ := rook.ParseName(name)
	return rook.Daemon{Type: kind, ID: id, Namespace: namespace}
}

// starting is the state of a Deployment that the fake client has stored.
var starting = inventory.Rollout{Replicas: 1, Version: "999", Down: true}

func TestMonFactsComeFromItsObjects(t *testing.T) {
	canary := deployment("rook-ceph-mon-d", "")
	canary.Name += "-canary"
	canary.Labels[rook.CanaryLabel] = "true"
	dying := service("rook-ceph-mon-f", rook.MonApp, "10.96.0.6")
	dying.DeletionTimestamp, dying.Finalizers = new(metav1.Now()), []string{"x"}
	leaving := export("rook-ceph-mon-g")
	leaving.SetDeletionTimestamp(new(metav1.Now()))
	leaving.SetFinalizers([]string{"x"})
	v := viewOf(t,
		service("rook-ceph-mon-a", rook.MonApp, "10.96.0.1"), deployment("rook-ceph-mon-b", "242.0.0.2"),
		export("rook-ceph-mon-c"), recorded(namespace, map[string]inventory.Record{
			"rook-ceph-mon-c": {GlobalIP: addr("242.0.0.3")}, "rook-ceph-mon-g": {GlobalIP: addr("242.0.0.7")},
		}),
		canary, service("rook-ceph-mon-e", rook.FloatingMonApp, "10.96.0.5"), dying, leaving,
		deployment("rook-ceph-osd-0", "242.0.1.0"))

	mons, err := v.Mons(t.Context(), namespace)
	require.NoError(t, err)
	of := func(id string) rook.Daemon { return rook.Daemon{Type: rook.Mon, ID: id, Namespace: namespace} }
	b := of("b")
	b.Cluster = "my-cluster"
	require.Equal(t, map[string]inventory.Observed{
		"a": {Daemon: of("a"), ClusterIPs: []netip.Addr{addr("10.96.0.1")}},
		"b": {Daemon: b, Deployed: true, Address: addr("242.0.0.2"), Rollout: starting},
		"c": {
			Daemon: of("c"),
			Export: inventory.Export{
				Kind: "ServiceExport", Exists: true, Managed: true,
				Record: inventory.Record{GlobalIP: addr("242.0.0.3")},
			},
		},
		"e": {Daemon: of("e"), Floating: true, ClusterIPs: []netip.Addr{addr("10.96.0.5")}},
	}, mons, "what is being deleted is gone for everybody")
	g, err := v.Export(t.Context(), namespace, "rook-ceph-mon-g")
	require.NoError(t, err)
	require.False(t, g.Exists)
}

func TestMonIsDeployedWithAnyOwner(t *testing.T) {
	ownerless := deployment("rook-ceph-mon-a", "242.0.0.1")
	ownerless.OwnerReferences = nil
	mons, err := viewOf(t, ownerless).Mons(t.Context(), namespace)
	require.NoError(t, err)
	require.Equal(t, map[string]inventory.Observed{
		"a": {
			Daemon: rook.Daemon{Type: rook.Mon, ID: "a", Namespace: namespace}, Deployed: true,
			Address: addr("242.0.0.1"), Rollout: starting,
		},
	}, mons)
}

func TestLatestDaemonReadsTheAPIServer(t *testing.T) {
	cached := newClient(t, service("rook-ceph-mon-a", rook.MonApp, "10.96.0.1"),
		recorded(namespace, map[string]inventory.Record{"rook-ceph-mon-a": {GlobalIP: addr("242.0.0.1")}}))
	live := newClient(t, service("rook-ceph-mon-a", rook.MonApp, "10.96.0.9"),
		deployment("rook-ceph-mon-a", "242.0.0.1"),
		export("rook-ceph-mon-a"))
	v := fixture.View(view.Readers{Cached: cached, Live: live}, everything())
	facts, err := v.LatestDaemon(t.Context(), daemon("rook-ceph-mon-a"))
	require.NoError(t, err)
	require.True(t, facts.Deployed)
	require.Equal(t, addr("242.0.0.1"), facts.Address)
	require.Equal(t, []netip.Addr{addr("10.96.0.9")}, facts.ClusterIPs)
	require.Equal(t, addr("242.0.0.1"), facts.Export.GlobalIP)
	facts, err = v.LatestDaemon(t.Context(), daemon("rook-ceph-mon-b"))
	require.NoError(t, err)
	require.Equal(t, inventory.Observed{Daemon: daemon("rook-ceph-mon-b")}, facts)
}

func TestSnapshotHasEachDaemonOnceInOrder(t *testing.T) {
	v := viewOf(t, namespaceObject(namespace, "true"), cluster("my-cluster"),
		endpoints("a=242.0.0.1:6789,k=10.96.0.9:6789"),
		export("rook-ceph-osd-10"), deployment("rook-ceph-osd-2", "242.0.1.2"), export("rook-ceph-osd-2"),
		service("rook-ceph-osd-3", rook.OSDApp, "10.96.1.3"), deployment("rook-ceph-mon-a", "242.0.0.1"),
		export("not-a-daemon"))
	s, err := v.Snapshot(t.Context(), namespace)
	require.NoError(t, err)
	require.True(t, s.Enabled)
	require.Equal(t, "v1.20.6", s.Cluster.RookVersion)
	names := map[string]netip.Addr{}
	var order []string
	for _, d := range s.Daemons {
		order = append(order, d.Daemon.Name())
		names[d.Daemon.Name()] = d.Listed
		require.Equal(t, namespace, d.Daemon.Namespace)
	}
	require.Equal(t, []string{"rook-ceph-mon-a", "rook-ceph-mon-k", "rook-ceph-osd-2", "rook-ceph-osd-10"}, order)
	require.Equal(t, addr("242.0.0.1"), names["rook-ceph-mon-a"])
	require.Equal(t, addr("10.96.0.9"), names["rook-ceph-mon-k"])
}

func TestMissingObjectsAreNil(t *testing.T) {
	c := newClient(t)
	v := fixture.View(view.Readers{Cached: c, Live: c}, served{})
	ctx := t.Context()
	enabled, err := v.Enabled(ctx, namespace)
	require.NoError(t, err)
	require.False(t, enabled)
	found, err := v.Cluster(ctx, namespace)
	require.NoError(t, err)
	require.Nil(t, found)
	objects, err := v.Daemon(ctx, daemon("rook-ceph-osd-0"))
	require.NoError(t, err)
	require.Zero(t, objects)
	endpoints, latest, err := v.LatestMonEndpoints(ctx, namespace)
	require.NoError(t, err)
	require.True(t, latest)
	require.Nil(t, endpoints)
	exports, err := v.Mons(ctx, namespace)
	require.NoError(t, err)
	require.Empty(t, exports)
}

func TestOldestCephClusterOfANamespaceIsUsed(t *testing.T) {
	first, second := cluster("z-first"), cluster("a-second")
	first.SetCreationTimestamp(metav1.Date(2026, 1, 1, 0, 0, 0, 0, metav1.Now().Location()))
	second.SetCreationTimestamp(metav1.Date(2026, 1, 2, 0, 0, 0, 0, metav1.Now().Location()))
	found, err := viewOf(t, second, first).Cluster(t.Context(), namespace)
	require.NoError(t, err)
	require.Equal(t, "z-first", found.Name)
}

func TestOutdatedCacheDoesNotDisableANamespace(t *testing.T) {
	behind, now := newClient(t), newClient(t, namespaceObject(namespace, "true"), namespaceObject("off", "false"))
	v := fixture.View(view.Readers{Cached: behind, Live: now}, everything())
	enabled, err := v.Enabled(t.Context(), namespace)
	require.NoError(t, err)
	require.True(t, enabled)
	enabled, err = v.Enabled(t.Context(), "off")
	require.NoError(t, err)
	require.False(t, enabled)
	enabled, err = v.EnabledByCache(t.Context(), namespace)
	require.NoError(t, err)
	require.False(t, enabled)
	names, err := viewOf(t, namespaceObject("b", "true"), namespaceObject("a", "true"),
		namespaceObject("off", "false")).EnabledNamespaces(t.Context())
	require.NoError(t, err)
	require.Equal(t, []string{"a", "b"}, names)
}

func TestClusterNamespacesIncludeDisabledOnes(t *testing.T) {
	names, err := viewOf(t, namespaceObject("empty", "true"), cluster("first"), cluster("second")).ClusterNamespaces(
		t.Context())
	require.NoError(t, err)
	require.Equal(t, []string{namespace}, names)
}

func TestLatestMonEndpointsComeFromTheCacheIfTheAPIServerDoesNotAnswer(t *testing.T) {
	cached, live := newClient(t, endpoints("a=10.96.0.1:6789")), newClient(t, endpoints("a=242.0.0.1:6789"))
	v := fixture.View(view.Readers{Cached: cached, Live: live}, everything())
	found, latest, err := v.LatestMonEndpoints(t.Context(), namespace)
	require.NoError(t, err)
	require.True(t, latest)
	require.Equal(t, addr("242.0.0.1"), monlist.Listed(found)["a"])

	silent := interceptor.NewClient(live, interceptor.Funcs{
		Get: func(
			ctx context.Context, _ client.WithWatch, _ client.ObjectKey, _ client.Object, _ ...client.GetOption,
		) error {
			<-ctx.Done()
			return ctx.Err()
		},
	})
	v = fixture.View(view.Readers{Cached: cached, Live: silent}, everything())
	found, latest, err = v.LatestMonEndpoints(t.Context(), namespace)
	require.NoError(t, err)
	require.False(t, latest, "the result shows that it is from the cache")
	require.Equal(t, addr("10.96.0.1"), monlist.Listed(found)["a"])
}

func TestAddressIsInUseWhileADaemonOfAnEnabledNamespaceAdvertisesIt(t *testing.T) {
	wanted := addr("242.0.0.1")
	of := func(where string, d *appsv1.Deployment) client.Object {
		d.Namespace, d.OwnerReferences = where, nil
		return d
	}
	canary := deployment("rook-ceph-mon-c", "242.0.0.1")
	canary.Labels[rook.CanaryLabel] = "true"
	osd := inventory.Daemon{
		Daemon: rook.Daemon{Type: rook.OSD, ID: "0", Namespace: namespace},
		Export: inventory.Export{
			Kind: "ServiceExport", Exists: true, Managed: true, Valid: metav1.ConditionTrue,
			Record: inventory.Record{GlobalIP: wanted},
		},
	}
	moving := osd
	moving.Deployed, moving.Address = true, addr("242.0.0.9")
	for name, c := range map[string]struct {
		other       client.Object
		osd, moving string
	}{
		"a canary":          {canary, "", ""},
		"the daemon itself": {deployment("rook-ceph-osd-0", "242.0.0.1"), "", ""},
		"a daemon of another namespace": {
			of("on", deployment("rook-ceph-mon-b", "242.0.0.1")), "on/rook-ceph-mon-b", "on/rook-ceph-mon-b",
		},
		"a daemon of a disabled namespace": {of("off", deployment("rook-ceph-mon-b", "242.0.0.1")), "", ""},
		"an OSD": {
			deployment("rook-ceph-osd-1", "242.0.0.1"), namespace + "/rook-ceph-osd-1", namespace + "/rook-ceph-osd-1",
		},
		"a record of an OSD with another address": {deployment("rook-ceph-osd-2", "242.0.0.1"), "", ""},
		"a mon that was stopped for maintenance": {
			deployment("rook-ceph-mon-a", ""), namespace + "/rook-ceph-mon-a", namespace + "/rook-ceph-mon-a",
		},
	} {
		t.Run(name, func(t *testing.T) {
			v := viewOf(t, c.other, endpoints("a=242.0.0.1:6789"), namespaceObject("on", "true"),
				namespaceObject("off", "false"), namespaceObject(namespace, "true"),
				recorded(namespace, map[string]inventory.Record{
					"rook-ceph-osd-1": {GlobalIP: wanted}, "rook-ceph-osd-2": {GlobalIP: addr("242.0.0.9")},
				}))
			for facts, want := range map[*inventory.Daemon]string{&osd: c.osd, &moving: c.moving} {
				held, err := v.InUseBy(t.Context(), facts.Observed)
				require.NoError(t, err)
				require.Equal(t, want, held)
			}
		})
	}
}

func TestSourcesAreReadAgainForANewDaemon(t *testing.T) {
	const mon, osd = "rook-ceph-mon-a", "rook-ceph-osd-0"
	was := addr("242.0.0.1")
	pinned := inventory.Record{GlobalIP: was, Advertised: was}
	sleeping := deployment(mon, "")
	sleeping.Spec.Template.Spec.Containers[0].Args = []string{"infinity"}
	for name, c := range map[string]struct {
		daemon string
		record inventory.Record
		stored []client.Object
		asked  bool
	}{
		"a new OSD without a record": {osd, inventory.Record{}, nil, true},
		"an existing OSD": {
			osd, inventory.Record{GlobalIP: was}, []client.Object{deployment(osd, "242.0.0.1")}, false,
		},
		"a new mon":                {mon, inventory.Record{GlobalIP: was}, nil, true},
		"a mon with only a record": {mon, pinned, nil, true},
		"a recreated mon with the same address in Rook's list": {
			mon, pinned, []client.Object{endpoints("a=242.0.0.1:6789")}, false,
		},
		"a recreated mon with another address in Rook's list": {
			mon, pinned, []client.Object{endpoints("a=242.0.0.9:6789")}, true,
		},
		"a mon that was stopped for maintenance": {mon, pinned, []client.Object{sleeping}, false},
		"an existing mon":                        {mon, pinned, []client.Object{deployment(mon, "242.0.0.1")}, false},
	} {
		t.Run(name, func(t *testing.T) {
			valid := export(c.daemon)
			valid.Object["status"] = map[string]any{
				"conditions": []any{map[string]any{"type": "Valid", "status": "True"}},
			}
			v := viewOf(t,
				append(c.stored, valid, recorded(namespace, map[string]inventory.Record{c.daemon: c.record}))...)
			var asked []bool
			answerWith(v, func(req resolver.Request) (netip.Addr, *reason.Reason) {
				require.Equal(t, c.daemon, req.Name)
				require.False(t, req.Known.IsValid())
				asked = append(asked, req.Latest)
				return netip.Addr{}, reason.Errorf(reason.NoAnswer, "nothing")
			})
			export, err := v.Export(t.Context(), namespace, c.daemon)
			require.NoError(t, err)
			latest, err := v.LatestDaemon(t.Context(), daemon(c.daemon))
			require.NoError(t, err)
			require.Equal(t, export, latest.Export)
			if !c.asked {
				require.Empty(t, asked)
				require.Equal(t, was, export.GlobalIP)
				return
			}
			require.Equal(t, []bool{false, true}, asked)
			require.False(t, export.Ready())
			require.Equal(t, reason.NoAnswer, export.Refused)
		})
	}
}

// Admission does not see an update that repeats mon_host, so a ClusterIP would still be in it when the mon starts.
func TestCopiesHaveAGlobalIPForANewMonThatWaitsAtItsClusterIP(t *testing.T) {
	const mon = "rook-ceph-mon-a"
	for name, c := range map[string]struct {
		answer  netip.Addr
		refusal *reason.Reason
		want    string
	}{
		"the sources answer": {answer: addr("242.0.0.2"), want: "242.0.0.2:6789"},
		"the sources can't be read": {
			refusal: reason.Errorf(reason.SourceUnreadable, "timeout"), want: "242.0.0.1:6789",
		},
	} {
		t.Run(name, func(t *testing.T) {
			valid, listed := export(mon), endpoints("a=10.96.0.1:6789")
			valid.Object["status"] = map[string]any{
				"conditions": []any{map[string]any{"type": "Valid", "status": "True"}},
			}
			record := recorded(namespace, map[string]inventory.Record{mon: {GlobalIP: addr("242.0.0.1"), New: true}})
			v := viewOf(t, valid, listed, record, service(mon, rook.Mon.App(), "10.96.0.1"))
			answerWith(v, func(resolver.Request) (netip.Addr, *reason.Reason) {
				return c.answer, c.refusal
			})
			mons, err := v.Mons(t.Context(), namespace)
			require.NoError(t, err)
			require.Equal(t, c.want, monlist.MonsForCopies(listed, mons)["a"].String())
		})
	}
}

func TestSourcesAreReadOnceForTheCreationOfARecordedOSD(t *testing.T) {
	const osd = "rook-ceph-osd-0"
	valid := export(osd)
	valid.Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Valid", "status": "True"}}}
	v := viewOf(t, valid, recorded(namespace, map[string]inventory.Record{osd: {GlobalIP: addr("242.0.0.1")}}))
	reads := 0
	answerWith(v, func(resolver.Request) (netip.Addr, *reason.Reason) {
		reads++
		return addr("242.0.0.2"), nil
	})
	_, err := v.Export(t.Context(), namespace, osd)
	require.NoError(t, err)
	latest, err := v.LatestDaemon(t.Context(), daemon(osd))
	require.NoError(t, err)
	require.Equal(t, addr("242.0.0.2"), latest.Export.GlobalIP)
	require.Equal(t, 1, reads)
}

func TestSourcesAreReadAgainBeforeAnOSDMoves(t *testing.T) {
	const osd = "rook-ceph-osd-0"
	valid := export(osd)
	valid.Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Valid", "status": "True"}}}
	v := viewOf(t, valid, deployment(osd, "242.0.0.9"),
		recorded(namespace, map[string]inventory.Record{osd: {GlobalIP: addr("242.0.0.1")}}))
	answerWith(v, func(resolver.Request) (netip.Addr, *reason.Reason) {
		return addr("242.0.0.9"), nil
	})
	cached, err := v.Export(t.Context(), namespace, osd)
	require.NoError(t, err)
	require.Equal(t, addr("242.0.0.1"), cached.GlobalIP)
	latest, err := v.LatestDaemon(t.Context(), daemon(osd))
	require.NoError(t, err)
	require.Equal(t, addr("242.0.0.9"), latest.Export.GlobalIP)
}

func TestLatestStateOfAMonUsesTheMonEndpointsOfTheAPIServer(t *testing.T) {
	const mon = "rook-ceph-mon-a"
	was := addr("242.0.0.1")
	objects := []client.Object{
		export(mon), recorded(namespace, map[string]inventory.Record{mon: {GlobalIP: was, Advertised: was}}),
	}
	v := fixture.View(view.Readers{
		Cached: newClient(t, objects...), Live: newClient(t, append(objects, endpoints("a=242.0.0.1:6789"))...),
	}, everything())
	answerWith(v, func(resolver.Request) (netip.Addr, *reason.Reason) {
		return addr("242.0.0.9"), nil
	})
	latest, err := v.LatestDaemon(t.Context(), daemon(mon))
	require.NoError(t, err)
	require.Equal(t, was, latest.Export.GlobalIP, "Rook recreates the mon at its address")
}

func TestRecordsOfADeletedNamespaceAreDropped(t *testing.T) {
	first, second := namespaceObject(namespace, "true"), namespaceObject(namespace, "true")
	first.UID, second.UID = "first", "second"
	c := newClient(t, first)
	v := fixture.View(view.Readers{Cached: c, Live: c}, everything())
	v.Store().Lead(t.Context())
	ip := addr("242.0.0.1")
	err := v.Store().SetRecord(t.Context(), daemon("rook-ceph-mon-a"), inventory.Record{GlobalIP: ip, Advertised: ip})
	require.NoError(t, err)
	exports, err := v.Mons(t.Context(), namespace)
	require.NoError(t, err)
	require.Equal(t, ip, exports["a"].Export.Advertised)

	require.NoError(t, c.Delete(t.Context(), first))
	require.NoError(t, c.Create(t.Context(), second))
	exports, err = v.Mons(t.Context(), namespace)
	require.NoError(t, err)
	require.Empty(t, exports, "the new namespace has other daemons")
}

func TestNewMonHasNoAddressThatIsInUse(t *testing.T) {
	valid := export("rook-ceph-mon-d")
	record := recorded(namespace, map[string]inventory.Record{"rook-ceph-mon-d": {GlobalIP: addr("242.0.0.1")}})
	valid.Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Valid", "status": "True"}}}
	drifted := deployment("rook-ceph-mon-a", "242.0.0.1")
	mons, err := viewOf(t, valid, record, drifted, namespaceObject(namespace, "true")).Mons(t.Context(), namespace)
	require.NoError(t, err)
	require.Equal(t, namespace+"/rook-ceph-mon-a", mons["d"].InUseBy)
	_, known := mons["d"].ActualAddress()
	require.False(t, known)

	drifted.Spec.Template.Spec.Containers[0].Args = []string{"--public-addr=242.0.0.2"}
	mons, err = viewOf(t, valid, record, drifted, namespaceObject(namespace, "true")).Mons(t.Context(), namespace)
	require.NoError(t, err)
	_, known = mons["d"].ActualAddress()
	require.True(t, known)
}

func TestOSDIsPreparedAfterItsJobAndBeforeItsDeployment(t *testing.T) {
	status := func(text string) *corev1.ConfigMap {
		return &corev1.ConfigMap{
			Namespace: namespace, Name: "rook-ceph-osd-node-0-status",
			Data: map[string]string{"status": text},
		}
	}
	const completed = `{"osds":[{"id":0},{"id":10}],"status":"completed"}`
	for name, c := range map[string]struct {
		objects []client.Object
		want    bool
	}{
		"the Job is completed": {[]client.Object{status(completed)}, true},
		"the Job is running":   {[]client.Object{status(`{"osds":[{"id":10}],"status":"orchestrating"}`)}, false},
		"the Job has prepared another OSD": {
			[]client.Object{status(`{"osds":[{"id":1}],"status":"completed"}`)}, false,
		},
		"the OSD has a Deployment": {[]client.Object{status(completed), deployment("rook-ceph-osd-10", "")}, false},
		"there is no Job":          {nil, false},
	} {
		t.Run(name, func(t *testing.T) {
			objects, err := viewOf(t, c.objects...).Daemon(t.Context(), daemon("rook-ceph-osd-10"))
			require.NoError(t, err)
			require.Equal(t, c.want, objects.Prepared)
		})
	}
}

func TestNewDaemonNeedsAServiceOrAPrepareJob(t *testing.T) {
	monService := func(id string) *corev1.Service {
		s := service("rook-ceph-mon-"+id, rook.MonApp, "10.96.0.1")
		s.Labels[rook.OperatorNamespaceLabel] = "rook-operator"
		s.Spec.Selector = map[string]string{
			"app": "rook-ceph-mon", "ceph_daemon_id": id, "mon": id, "mon_cluster": namespace,
			"rook_cluster": namespace,
		}
		s.Spec.Ports = []corev1.ServicePort{
			{Port: 3300, TargetPort: intstr.FromInt32(3300), Protocol: corev1.ProtocolTCP},
		}
		s.OwnerReferences = []metav1.OwnerReference{
			{APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: "my-cluster", UID: "cluster-uid"},
		}
		return s
	}
	forged := monService("zz")
	forged.Spec.Ports[0].Port, forged.Labels[rook.OperatorNamespaceLabel] = 22, "evil"
	prepared := &corev1.ConfigMap{
		Namespace: namespace, Name: "rook-ceph-osd-n1-status",
		Data: map[string]string{"status": `{"osds":[{"id":7}],"status":"completed"}`},
	}
	v := viewOf(t, monService("a"), forged, prepared)
	served := inventory.Cluster{Namespace: namespace, Name: "my-cluster", UID: "cluster-uid"}
	for name, wanted := range map[string]bool{
		"rook-ceph-mon-a": true, "rook-ceph-mon-b": false, "rook-ceph-mon-zz": false, "rook-ceph-osd-7": true,
		"rook-ceph-osd-777": false,
	} {
		expected, err := v.Expected(t.Context(), daemon(name), served)
		require.NoError(t, err)
		require.Equal(t, wanted, expected, name)
	}
	operator, err := v.OperatorNamespace(t.Context(), namespace)
	require.NoError(t, err)
	require.Equal(t, "rook-operator", operator)

	other := monService("b")
	other.Labels[rook.OperatorNamespaceLabel] = "elsewhere"
	operator, err = viewOf(t, monService("a"), other).OperatorNamespace(t.Context(), namespace)
	require.NoError(t, err)
	require.Empty(t, operator, "different operators are a conflict")
}

func TestIPv6ClusterIsSupportedWithIPv6GlobalIPs(t *testing.T) {
	single := cluster("my-cluster")
	require.NoError(t, unstructured.SetNestedField(single.Object, "IPv6", "spec", "network", "ipFamily"))
	v := viewOf(t, single)
	found, err := v.Cluster(t.Context(), namespace)
	require.NoError(t, err)
	require.Equal(t, reason.NetworkUnsupported, found.Unsupported().Code)
	v.SetProvider(withIPv6{v.Provider()})
	found, err = v.Cluster(t.Context(), namespace)
	require.NoError(t, err)
	require.Empty(t, found.Unsupported().Code)
	s, err := v.Snapshot(t.Context(), namespace)
	require.NoError(t, err)
	require.Empty(t, s.Cluster.Unsupported().Code)
}

// answering is a provider whose addresses come from a function.
type answering struct {
	resolver.Provider
	answer func(resolver.Request) (netip.Addr, *reason.Reason)
}

func (a answering) Lookup(_ context.Context, req resolver.Request) (resolver.Answer, error) {
	ip, refusal := a.answer(req)
	if refusal != nil {
		return resolver.Answer{}, refusal
	}
	return resolver.Answer{IP: ip}, nil
}

// answerWith makes the view ask the function for the addresses of new daemons.
func answerWith(v *view.View, answer func(resolver.Request) (netip.Addr, *reason.Reason)) {
	v.SetProvider(answering{v.Provider(), answer})
	v.ResolveNewDaemons()
}

type withIPv6 struct{ resolver.Provider }

func (withIPv6) Properties() inventory.Provider { return inventory.Provider{AllowsIPv6: true} }

func TestExportOfAnotherOwnerOnlyConcernsADaemonWithItsName(t *testing.T) {
	ofNoDaemon, ofNewMon := export("rook-ceph-osd-99"), export("rook-ceph-mon-a")
	ofNoDaemon.SetLabels(nil)
	ofNewMon.SetLabels(nil)
	v := viewOf(t, ofNoDaemon, ofNewMon, service("rook-ceph-mon-a", rook.MonApp, "10.96.0.1"))
	s, err := v.Snapshot(t.Context(), namespace)
	require.NoError(t, err)
	require.Len(t, s.Daemons, 1)
	require.Equal(t, reason.ExportForeign, s.StateOf(s.Daemons[0]).Code)
}

func TestOnlyANamedNamespaceIsEnabled(t *testing.T) {
	binding := &rbacv1.RoleBinding{Namespace: namespace, Name: v1alpha1.WriterName}
	c := newClient(t, namespaceObject(namespace, "true"), binding, namespaceObject("restored", "true"),
		namespaceObject("dropped", "true"), namespaceObject("other", "false"))
	options := fixture.ViewOptions(view.Readers{Cached: c, Live: c}, everything())
	options.Namespaces = []string{namespace, "restored", "not-created"}
	v := view.New(options)

	enabled, err := v.EnabledNamespaces(t.Context())
	require.NoError(t, err)
	require.Equal(t, []string{"restored", namespace}, enabled)
	dropped, err := v.UnnamedNamespaces(t.Context())
	require.NoError(t, err)
	require.Equal(t, []string{"dropped"}, dropped)

	type facts struct{ enabled, isUnnamed, lacksRoleBinding bool }
	for name, want := range map[string]facts{
		namespace:     {enabled: true},
		"restored":    {enabled: true, lacksRoleBinding: true},
		"not-created": {lacksRoleBinding: true},
		"dropped":     {isUnnamed: true},
		"other":       {isUnnamed: true},
	} {
		t.Run(name, func(t *testing.T) {
			isEnabled, err := v.Enabled(t.Context(), name)
			require.NoError(t, err)
			require.Equal(t, want.enabled, isEnabled)
			s, err := v.Snapshot(t.Context(), name)
			require.NoError(t, err)
			require.Equal(t, want, facts{s.Enabled, s.IsUnnamed, s.LacksRoleBinding})
			require.Equal(t, want.isUnnamed, s.SkipReason().Code == reason.NoRights)
		})
	}
}
