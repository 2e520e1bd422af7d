package status

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/uuid"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// world is a namespace with a CephCluster, and the writes of the test.
type apiServer struct {
	client.WithWatch
	writer *Writer
	writes int
}

func newAPIServer(t *testing.T, enabled string, objects ...client.Object) *apiServer {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, clientgoscheme.AddToScheme(scheme))
	for _, gvk := range []string{"CephCluster", "ServiceExport"} {
		group := map[string]string{"CephCluster": rook.CephGroup, "ServiceExport": mcs.ServiceExport.Group}[gvk]
		version := map[string]string{"CephCluster": "v1", "ServiceExport": "v1beta1"}[gvk]
		of := v1alpha1.AddressesKind
		of.Group, of.Version, of.Kind = group, version, gvk
		scheme.AddKnownTypeWithName(of, &unstructured.Unstructured{})
		scheme.AddKnownTypeWithName(of.GroupVersion().WithKind(gvk+"List"), &unstructured.UnstructuredList{})
	}
	scheme.AddKnownTypeWithName(v1alpha1.AddressesKind, &unstructured.Unstructured{})
	scheme.AddKnownTypeWithName(v1alpha1.AddressesKind.GroupVersion().WithKind(v1alpha1.AddressesKind.Kind+"List"),
		&unstructured.UnstructuredList{})
	mapper := meta.NewDefaultRESTMapper(scheme.PrioritizedVersionsAllGroups())
	for gvk := range scheme.AllKnownTypes() {
		scope := meta.RESTScope(meta.RESTScopeNamespace)
		if gvk.Kind == "Namespace" {
			scope = meta.RESTScopeRoot
		}
		mapper.Add(gvk, scope)
	}
	w := &apiServer{}
	namespace := &corev1.Namespace{
		Name: "rook-ceph", Labels: map[string]string{v1alpha1.EnabledLabel: enabled},
	}
	fakes := fake.NewClientBuilder().WithScheme(scheme).WithRESTMapper(mapper).
		WithObjects(append(objects, namespace)...).WithStatusSubresource(object(""))
	require.NoError(t, view.Index(t.Context(), fakeIndexer{fakes}))
	w.WithWatch = interceptor.NewClient(fakes.Build(), interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			w.writes++
			o.SetUID(uuid.NewUUID())
			return c.Create(ctx, o, opts...)
		},
		SubResourcePatch: func(
			ctx context.Context, c client.Client, sub string, o client.Object, p client.Patch,
			opts ...client.SubResourcePatchOption,
		) error {
			w.writes++
			return c.SubResource(sub).Patch(ctx, o, p, opts...)
		},
	})
	w.writer = writerWith(fixture.ViewOptions(view.Readers{Cached: w, Live: w}, kube.Discovered{Mapper: mapper}))
	w.writer.now = func() time.Time { return noon }
	return w
}

type fakeIndexer struct{ *fake.ClientBuilder }

func (f fakeIndexer) IndexField(_ context.Context, object client.Object, field string, of client.IndexerFunc) error {
	f.WithIndex(object, field, of)
	return nil
}

func object(name string) *unstructured.Unstructured {
	o := kube.Object(v1alpha1.AddressesKind)
	o.SetNamespace("rook-ceph")
	o.SetName(name)
	return o
}

func cephCluster() *unstructured.Unstructured {
	cluster := kube.Object(kube.CephCluster.WithVersion("v1"))
	cluster.SetNamespace("rook-ceph")
	cluster.SetName("my-cluster")
	cluster.SetUID("u")
	return cluster
}

func (w *apiServer) looks(t *testing.T) {
	t.Helper()
	w.writer.reconciles = kube.NewLimiters(minDelay)
	_, err := w.writer.Reconcile(t.Context(), "rook-ceph")
	require.NoError(t, err)
}

func (w *apiServer) object(
	t *testing.T, name string,
) (*unstructured.Unstructured, v1alpha1.CephClusterAddressesStatus) {
	t.Helper()
	found := object(name)
	require.NoError(t, w.Get(t.Context(), client.ObjectKeyFromObject(found), found))
	return found, store.Decode(found).Status
}

func TestCephClusterAddressesStayAfterTheirCephClusterIsDeleted(t *testing.T) {
	w := newAPIServer(t, "true", cephCluster())
	w.looks(t)
	made, status := w.object(t, "my-cluster")
	require.Empty(t, made.GetOwnerReferences(), "Rook's recovery guide deletes the CephCluster and creates it again")
	require.Equal(t, "true", made.GetLabels()[v1alpha1.ManagedLabel])
	require.Equal(t, "False (MonCountDiffers)", readyOf(status))

	before := w.writes
	w.looks(t)
	require.Equal(t, before, w.writes, "nothing has changed")
}

func TestObjectOfAnAdminOnlyGetsAStatus(t *testing.T) {
	admins := object("my-cluster")
	admins.SetLabels(map[string]string{"argocd.argoproj.io/instance": "storage"})
	w := newAPIServer(t, "true", cephCluster(), admins, object("my-clustre"))
	w.looks(t)
	kept, status := w.object(t, "my-cluster")
	require.Empty(t, kept.GetOwnerReferences())
	require.Equal(t, map[string]string{"argocd.argoproj.io/instance": "storage"}, kept.GetLabels())
	require.Contains(t, readyOf(status), "MonCountDiffers")
	_, misspelt := w.object(t, "my-clustre")
	require.Contains(t, readyOf(misspelt), "CephClusterUnknown")
}

// A user with write access to the namespace of a CephCluster can create any number of objects, each of a megabyte.
func TestObjectsOfOtherProgramsAreNotCached(t *testing.T) {
	objects := []client.Object{cephCluster()}
	for i := range 200 {
		objects = append(objects, object(fmt.Sprintf("a-other client-%d", i)))
	}
	w := newAPIServer(t, "true", objects...)
	w.looks(t)
	_, status := w.object(t, "my-cluster")
	require.Contains(t, readyOf(status), "MonCountDiffers",
		"the object of the CephCluster is cached, although it is the last one")
	require.LessOrEqual(t, w.writes, 10)
}

func TestEnabledNamespaceWithoutClusterIsReported(t *testing.T) {
	w := newAPIServer(t, "true", object("my-cluster"))
	w.looks(t)
	_, status := w.object(t, "my-cluster")
	require.Contains(t, readyOf(status), "False (CephClusterUnknown)")
}

func TestDisabledNamespaceGetsNoObjects(t *testing.T) {
	w := newAPIServer(t, "false", cephCluster(), object("my-cluster"))
	w.looks(t)
	_, status := w.object(t, "my-cluster")
	require.Contains(t, readyOf(status), "False (NamespaceNotEnabled)")

	for _, others := range [][]client.Object{nil, {object("my-clustre")}} {
		w := newAPIServer(t, "false", append(others, cephCluster())...)
		w.looks(t)
		require.Error(t, w.Get(t.Context(), client.ObjectKeyFromObject(object("my-cluster")), object("my-cluster")))
	}
}

func TestNothingIsWrittenWithoutTheCRD(t *testing.T) {
	w := newAPIServer(t, "true", cephCluster())
	w.writer = writerWith(
		fixture.ViewOptions(view.Readers{Cached: w, Live: w}, kube.Discovered{Mapper: meta.NewDefaultRESTMapper(nil)}))
	w.looks(t)
	require.Zero(t, w.writes)
	require.ErrorContains(t, w.writer.Write(t.Context(), "rook-ceph"), "is not installed")
}

func TestChangedRecordIsStoredOnce(t *testing.T) {
	osd := rook.Daemon{Type: rook.OSD, ID: "7", Namespace: "rook-ceph"}
	export := kube.Object(mcs.ServiceExport.WithVersion("v1beta1"))
	export.SetNamespace(osd.Namespace)
	export.SetName(osd.Name())
	export.SetLabels(v1alpha1.ManagedLabels())
	w := newAPIServer(t, "true", cephCluster(), export)
	w.writer.store.Lead(t.Context())
	w.looks(t)
	var notified []string
	w.writer.store.OnChange(func(namespace string) { notified = append(notified, namespace) })
	err := w.writer.store.SetRecord(t.Context(), osd, inventory.Record{GlobalIP: netip.MustParseAddr("242.0.0.9")})
	require.NoError(t, err)
	require.Equal(t, []string{"rook-ceph"}, notified)
	result, err := w.writer.Reconcile(t.Context(), "rook-ceph")
	require.NoError(t, err)
	_, status := w.object(t, "my-cluster")
	require.Empty(t, status.Daemons, "the last write was a moment ago")
	require.Equal(t, 2*time.Second, result.RequeueAfter)

	w.writer.now = func() time.Time { return noon.Add(result.RequeueAfter) }
	_, err = w.writer.Reconcile(t.Context(), "rook-ceph")
	require.NoError(t, err)
	_, status = w.object(t, "my-cluster")
	require.Equal(t, map[string]string{"osd-7": "242.0.0.9"}, status.Daemons)
	require.Empty(t, status.Details, "a healthy daemon only has its address")

	before := w.writes
	w.looks(t)
	require.Equal(t, before, w.writes)
}

func TestDeletionOfTheObjectForgetsOnlyTheFailedAttempts(t *testing.T) {
	failed := inventory.Migration{Failed: 3, RetryAt: noon}
	for name, c := range map[string]struct {
		daemonType    rook.Type
		before, after inventory.Migration
	}{
		"failed moves": {rook.Mon, failed, inventory.Migration{}},
		"a replacement that is under way": {
			rook.Mon, inventory.Migration{Since: noon, Failed: 1}, inventory.Migration{Since: noon, Failed: 1},
		},
		"failed starts of a mgr": {rook.Mgr, failed, inventory.Migration{}},
	} {
		t.Run(name, func(t *testing.T) {
			daemon := rook.Daemon{Type: c.daemonType, ID: "a", Namespace: "rook-ceph"}
			w := newAPIServer(t, "true", cephCluster())
			records := w.writer.store
			records.Lead(t.Context())
			require.NoError(t, records.SetMigration(t.Context(), daemon, c.before, inventory.AddressChange{}))
			migration := func() inventory.Migration {
				w.looks(t)
				record, err := records.Record(t.Context(), daemon.Namespace, daemon.Name())
				require.NoError(t, err)
				return record.Migration
			}
			require.Equal(t, c.before, migration())
			require.Equal(t, c.before, migration())

			require.NoError(t, w.Delete(t.Context(), object("my-cluster")))
			require.Equal(t, c.after, migration())
		})
	}
}

func TestStepsOfAMigrationAreStoredASecondApart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		osd := rook.Daemon{Type: rook.OSD, ID: "7", Namespace: "rook-ceph"}
		export := kube.Object(mcs.ServiceExport.WithVersion("v1beta1"))
		export.SetNamespace(osd.Namespace)
		export.SetName(osd.Name())
		export.SetLabels(v1alpha1.ManagedLabels())
		w := newAPIServer(t, "true", cephCluster(), export)
		options := fixture.ViewOptions(view.Readers{Cached: w, Live: w}, kube.Discovered{Mapper: w.RESTMapper()})
		options.Store = store.New(
			store.Options{Cached: w, Live: w, Writer: w, Installed: options.Installed, WriteInterval: time.Second})
		w.writer = writerWith(options)
		w.writer.store.Lead(t.Context())
		w.looks(t)
		began := time.Now()
		for step := 1; step <= 3; step++ {
			require.NoError(
				t, w.writer.store.SetMigration(t.Context(), osd, inventory.Migration{Failed: step},
					inventory.AddressChange{}))
			if step == 2 {
				// A reconcile waits for its turn. After a requeue, frequent writes of the exporter would keep it out.
				w.looks(t)
			} else {
				require.NoError(t, w.writer.Write(t.Context(), osd.Namespace))
			}
			_, status := w.object(t, "my-cluster")
			require.Equal(t, step, status.Details["osd-7"].Migration.Failed)
			require.Equal(t, time.Duration(step)*time.Second, time.Since(began))
		}
		require.NoError(t, w.writer.store.WaitForWrite(t.Context(), osd.Namespace))
		require.NoError(t, w.writer.Write(t.Context(), osd.Namespace))
		require.Equal(t, 5*time.Second, time.Since(began), "a write of the exporter counts too")
	})
}

func writerWith(o view.Options) *Writer { return NewWriter(view.New(o), o.Store) }

func TestAnotherObjectThatCannotBeWrittenBlocksNoStep(t *testing.T) {
	w := newAPIServer(t, "true", cephCluster(), kube.Named(v1alpha1.AddressesKind, "rook-ceph", "another"))
	w.WithWatch = interceptor.NewClient(w.WithWatch, interceptor.Funcs{SubResourcePatch: func(
		ctx context.Context, c client.Client, _ string, o client.Object, p client.Patch,
		opts ...client.SubResourcePatchOption,
	) error {
		if o.GetName() == "another" {
			return errors.New("etcdserver: request is too large")
		}
		return c.Status().Patch(ctx, o, p, opts...)
	}})
	require.NoError(t, w.writer.Write(t.Context(), "rook-ceph"))
	_, status := w.object(t, "my-cluster")
	require.NotEmpty(t, status.Conditions)
}

func TestAMonThatRookHasFailedToCreateGetsOneEvent(t *testing.T) {
	labels := func(id string) map[string]string {
		return map[string]string{rook.AppLabel: rook.MonApp, rook.DaemonTypeLabel: "mon", rook.DaemonIDLabel: id}
	}
	owners := []metav1.OwnerReference{inventory.ControlledBy(inventory.Cluster{Name: "my-cluster", UID: "u"})}
	w := newAPIServer(t, "true", cephCluster(),
		&appsv1.Deployment{
			Namespace: "rook-ceph", Name: "rook-ceph-mon-a", Labels: labels("a"), OwnerReferences: owners,
		},
		&corev1.Service{
			Namespace: "rook-ceph", Name: "rook-ceph-mon-d", Labels: labels("d"), OwnerReferences: owners,
			Spec: corev1.ServiceSpec{ClusterIP: "10.96.0.4"},
		},
		&corev1.ConfigMap{
			Namespace: "rook-ceph", Name: rook.MonEndpointsName,
			Data: map[string]string{rook.EndpointsDataKey: "a=10.96.0.1:6789,d=242.0.0.4:6789"},
		})
	recorded := events.NewFakeRecorder(10)
	w.writer.events = recorded
	for _, step := range []struct{ seconds, events int }{{0, 0}, {59, 0}, {60, 1}, {3600, 1}} {
		w.writer.now = func() time.Time { return noon.Add(time.Duration(step.seconds) * time.Second) }
		require.NoError(t, w.writer.Write(t.Context(), "rook-ceph"))
		require.Len(t, recorded.Events, step.events, "after %d s", step.seconds)
	}
	require.Contains(t, <-recorded.Events, `Warning MonNotCreated mon "d" is in Rook's mon list`)
}
