package exporter

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// enqueued returns the requests that a new object enqueues.
func enqueued(r *Reconciler, object client.Object) []request {
	requests, _ := r.Watched(object)
	return requests(object)
}

var (
	toCluster = request{Namespace: testNamespace}
	toMonA    = request{Namespace: testNamespace, Name: monA}
)

func TestSourceChangeEnqueuesItsDaemon(t *testing.T) {
	importedBySubmariner := map[string]string{
		"lighthouse.submariner.io/sourceNamespace": testNamespace, "multicluster.kubernetes.io/service-name": monA,
	}
	for name, c := range map[string]struct {
		object   client.Object
		requests []request
		aboutAll bool
	}{
		"a GlobalIngressIP": {
			sourceObject("GlobalIngressIP", testNamespace, monA, nil), []request{toMonA}, false,
		},
		"a GlobalIngressIP of no daemon": {sourceObject("GlobalIngressIP", testNamespace, "my-app", nil), nil, false},
		"a ServiceImport": {
			sourceObject("ServiceImport", testNamespace, monA, nil), []request{toMonA}, false,
		},
		"a ServiceImport in Submariner's namespace": {
			sourceObject("ServiceImport", "submariner-operator", "x", importedBySubmariner), []request{toMonA}, false,
		},
		"a Cluster of Submariner": {
			sourceObject("Cluster", "submariner-operator", "east", nil), []request{toCluster}, true,
		},
		"a ServiceExport": {sourceObject("ServiceExport", testNamespace, monA, nil), []request{toMonA}, false},
		"a CephCluster":   {sourceObject("CephCluster", testNamespace, testCluster, nil), []request{toCluster}, false},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
			require.Equal(t, c.requests, enqueued(l.Reconciler, c.object))
			require.Equal(t, c.aboutAll, l.changes.Load() > 0)
		})
	}
}

func TestChangedObjectOfRookEnqueuesItsDaemons(t *testing.T) {
	prepared := endpointsOf("")
	prepared.Name = "rook-ceph-osd-node-status"
	prepared.Data = map[string]string{"status": `{"osds":[{"id":0},{"id":7}],"status":"completed"}`}
	settings := endpointsOf("")
	settings.Name = "rook-ceph-operator-config"
	osd, monB := request{Namespace: testNamespace, Name: osd0},
		request{Namespace: testNamespace, Name: "rook-ceph-mon-b"}
	for name, c := range map[string]struct {
		object client.Object
		want   []request
	}{
		"the Deployment of an OSD": {deployment(osd0, ""), []request{osd}},
		"the Deployment of a mon":  {deployment(monA, ""), []request{toMonA, toCluster}},
		"the Service of a mon":     {monService(monA, "10.96.0.1"), []request{toMonA}},
		"another Service":          {monService("my-app", "10.96.0.1"), nil},
		"the mon endpoints": {
			endpointsOf("a=10.96.0.1:6789,b=10.96.0.2:6789"), []request{toCluster, toMonA, monB},
		},
		"the result of a prepare Job":  {prepared, []request{osd, {Namespace: testNamespace, Name: "rook-ceph-osd-7"}}},
		"the settings of the operator": {settings, []request{toCluster}},
		"a namespace":                  {enabledNamespace(), []request{toCluster}},
	} {
		t.Run(name, func(t *testing.T) {
			require.ElementsMatch(t, c.want, enqueued(newLoop(t).Reconciler, c.object))
		})
	}
}

func TestStatusUpdateOfADeploymentIsIgnored(t *testing.T) {
	before := deployment(monA, "242.0.0.1")
	_, changes := newLoop(t).Watched(before)
	status, spec := before.DeepCopy(), before.DeepCopy()
	status.Status.ReadyReplicas = 1
	spec.Generation++
	require.False(t, changes.Update(event.UpdateEvent{ObjectOld: before, ObjectNew: status}))
	require.True(t, changes.Update(event.UpdateEvent{ObjectOld: before, ObjectNew: spec}))
}

func TestUpdateWithoutAChangeOfCachedFieldsIsIgnored(t *testing.T) {
	object := func(version, ip string) client.Object {
		u := kube.Object(schema.GroupVersionKind{Group: "submariner.io", Version: "v1", Kind: "GlobalIngressIP"})
		u.SetName(monA)
		u.SetResourceVersion(version)
		u.Object["status"] = map[string]any{"allocatedIP": ip}
		return u
	}
	require.False(t,
		cachedFieldsChanged{}.Update(event.UpdateEvent{
			ObjectOld: object("1", "242.0.0.1"), ObjectNew: object("2", "242.0.0.1"),
		}))
	require.True(t,
		cachedFieldsChanged{}.Update(event.UpdateEvent{
			ObjectOld: object("1", "242.0.0.1"), ObjectNew: object("2", "242.0.0.2"),
		}))
}

func sourceObject(kind, namespace, name string, labels map[string]string) client.Object {
	gk := map[string]schema.GroupKind{"ServiceExport": mcs.ServiceExport, "CephCluster": kube.CephCluster}[kind]
	for _, k := range mcs.Kinds(mcs.DefaultSubmarinerNamespace) {
		if k.Kind == kind {
			gk = k.GroupKind
		}
	}
	object := kube.Object(gk.WithVersion("v1"))
	object.SetNamespace(namespace)
	object.SetName(name)
	object.SetLabels(labels)
	return object
}

// neverLooked has no known kinds, and its Wait never returns.
type neverLooked struct{ servedKinds }

func (neverLooked) Wait(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func TestEventHandlersDoNotWaitForKinds(t *testing.T) {
	o := fixture.ViewOptions(view.Readers{Cached: newLoop(t).client}, neverLooked{})
	r := NewReconciler(view.New(o), NewEnsurer(nil, o.Store, o.Resolver, nil, nil), nil, 0)
	submariner := sourceObject("Cluster", "submariner-operator", "east", nil)
	require.Empty(t, enqueued(r, submariner))
}

func TestChangeOfSharedStateEnqueuesAllDaemons(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	l.create(monService(monA, "10.96.0.1"), deployment(osd0, ""))
	cluster := func() []request {
		l.enqueued = nil
		_, err := l.Reconcile(t.Context(), toCluster)
		require.NoError(t, err)
		return l.enqueued
	}
	both := []request{toMonA, {Namespace: testNamespace, Name: osd0}}
	require.Equal(t, both, cluster(), "a new leader")
	require.Empty(t, cluster())
	l.changes.Add(1)
	require.Equal(t, both, cluster(), "a source for all daemons")

	setCeph := func(path []string, value any) {
		ceph := cephClusterObject(nil)
		require.NoError(t, l.client.Get(t.Context(), client.ObjectKeyFromObject(ceph), ceph))
		require.NoError(t, unstructured.SetNestedField(ceph.Object, value, path...))
		require.NoError(t, l.client.Update(t.Context(), ceph))
	}
	setCeph([]string{"status", "phase"}, "Progressing")
	require.Empty(t, cluster(), "the phase does not enqueue the daemons")
	setCeph([]string{"spec", "cephConfig", "mds", "ms_bind_port_min"}, "6900")
	require.Equal(t, both, cluster())
	require.NoError(t, l.client.Delete(t.Context(), enabledNamespace()))
	require.Empty(t, cluster())
	l.create(enabledNamespace())
	require.Equal(t, both, cluster(), "a reenabled namespace")
}
