package exporter

import (
	"context"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/keeper"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

// staleMemory returns a cluster with two mons. Rook has a wrong address of one in memory.
func staleMemory(t *testing.T) *loop {
	t.Helper()
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), deployment(monA, "242.0.0.1"),
		deployment("rook-ceph-mon-b", "242.0.0.2"),
		endpointsOf("a=242.0.0.1:6789,b=242.0.0.2:6789"))
	l.settle()
	l.storeMemory(
		monlist.OperatorWrite{Operator: "rook-system", FromMemory: true, Wrong: []monlist.Endpoint{endpointB}})
	return l
}

var endpointB = func() monlist.Endpoint {
	listed, _ := monlist.Parse("b=10.96.0.2:6789")
	return listed[0]
}()

// storeMemory stores the memory of Rook, as admission does after a write of Rook.
func (l *loop) storeMemory(w monlist.OperatorWrite) {
	l.t.Helper()
	before, err := l.view.RookMemory(l.t.Context(), testNamespace)
	require.NoError(l.t, err)
	after, news := before.After(w, l.clock)
	require.True(l.t, news)
	require.NoError(l.t, l.ensurer.StoreRookMemory(l.t.Context(), aCluster().cluster, before, after))
}

func (l *loop) memory() monlist.RookMemory {
	l.t.Helper()
	r, err := l.view.RookMemory(l.t.Context(), testNamespace)
	require.NoError(l.t, err)
	return r
}

func operator(ready int32) *appsv1.Deployment {
	return &appsv1.Deployment{
		Namespace: "rook-system", Name: rook.OperatorName,
		Status: appsv1.DeploymentStatus{ReadyReplicas: ready},
	}
}

const patchAddresses = "patch CephClusterAddresses " + testCluster

var asksForReload = []string{patchAddresses, "create " + v1alpha1.ReloadName, "delete " + v1alpha1.ReloadName}

func TestReloadIsRequestedAtMostOnceInTwoMinutes(t *testing.T) {
	l := staleMemory(t)
	requeueAfter, writes, events := l.reconcile()
	require.Equal(t, asksForReload, writes)
	require.Equal(
		t, []string{
			"ReloadRequested: CephCluster rook-ceph/my-cluster has to read the mon endpoints again: Rook last wrote " +
				"b=10.96.0.2:6789",
		}, events)
	require.Equal(t, 2*time.Minute, requeueAfter)
	require.Equal(t, 1.0, testutil.ToFloat64(l.metrics.reloads.WithLabelValues(testNamespace)))

	l.clock = noon.Add(30 * time.Second)
	l.restart()
	requeueAfter, writes, _ = l.reconcile()
	require.Empty(t, writes)
	require.Equal(t, 90*time.Second, requeueAfter)

	l.clock = noon.Add(2 * time.Minute)
	_, writes, events = l.reconcile()
	require.Len(t, writes, 3)
	require.Len(t, events, 1)
}

func TestNoReloadIsRequestedIfTheOperatorIsNotReady(t *testing.T) {
	l := staleMemory(t)
	l.create(operator(0))
	_, writes, events := l.reconcile()
	require.Empty(t, writes)
	require.Empty(t, events)

	require.NoError(t, l.client.Delete(t.Context(), operator(0)))
	l.create(operator(1))
	_, writes, _ = l.reconcile()
	require.Equal(t, asksForReload, writes)
}

func TestNoReloadIsRequestedDuringAFailover(t *testing.T) {
	l := staleMemory(t)
	replaced := deployment("rook-ceph-mon-b", "242.0.0.2")
	require.NoError(t, l.client.Get(t.Context(), client.ObjectKeyFromObject(replaced), replaced))
	replaced.Spec.Replicas = new(int32(0))
	require.NoError(t, l.client.Update(t.Context(), replaced))
	requeueAfter, writes, _ := l.reconcile()
	require.Empty(t, writes)
	require.Equal(t, 15*time.Second, requeueAfter)

	replaced.Spec.Replicas = new(int32(1))
	require.NoError(t, l.client.Update(t.Context(), replaced))
	_, writes, _ = l.reconcile()
	require.Equal(t, asksForReload, writes)
}

func TestPeerTokenIsNotOfferedWhileAMonHasNoGlobalIP(t *testing.T) {
	l := staleMemory(t)
	l.storeMemory(monlist.OperatorWrite{FromMemory: true})
	_, _, events := l.reconcile()
	require.NotZero(t, l.memory().TokenCorrectSince)
	require.Empty(t, events, "connect would refuse the token")
}

func TestCorrectPeerTokenIsReportedAfterAReconcileOfRook(t *testing.T) {
	l := staleMemory(t)
	for name, ip := range map[string]string{monA: "242.0.0.1", "rook-ceph-mon-b": "242.0.0.2"} {
		l.record(rookDaemon(name), inventory.Record{GlobalIP: addr(ip), Advertised: addr(ip)})
	}
	phase := func(phase string) {
		u := kube.Object(cephCluster)
		require.NoError(t,
			l.client.Get(t.Context(), types.NamespacedName{Namespace: testNamespace, Name: testCluster}, u))
		require.NoError(t, unstructured.SetNestedField(u.Object, phase, "status", "phase"))
		require.NoError(t, l.client.Update(t.Context(), u))
	}
	l.reconcile()
	require.Zero(t, l.memory().TokenCorrectSince)

	phase("Progressing")
	l.storeMemory(monlist.OperatorWrite{FromMemory: true})
	_, writes, events := l.reconcile()
	require.Empty(t, writes)
	require.Empty(t, events, "the token is written later in the same reconcile")

	phase("Ready")
	l.clock = noon.Add(time.Minute)
	_, writes, events = l.reconcile()
	require.Equal(t, []string{patchAddresses}, writes)
	require.Equal(
		t, []string{
			"PeerTokenRight: Secret rook-ceph/cluster-peer-token-my-cluster now contains the global IPs of the " +
				"mons, and can be copied to a peer",
		}, events)
	require.Equal(t, noon.Add(time.Minute), l.memory().TokenCorrectSince)
	_, writes, events = l.reconcile()
	require.Empty(t, writes)
	require.Empty(t, events)

	l.storeMemory(monlist.OperatorWrite{FromMemory: true, Wrong: []monlist.Endpoint{endpointB}})
	require.Zero(t, l.memory().TokenCorrectSince, "a new wrong write makes the token stale again")
}

func TestPhaseFromTheCacheDoesNotConfirmTheToken(t *testing.T) {
	l := staleMemory(t)
	l.storeMemory(monlist.OperatorWrite{FromMemory: true})
	progressing := interceptor.NewClient(l.client, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			err := c.List(ctx, list, opts...)
			if u, ok := list.(*unstructured.UnstructuredList); ok && u.GroupVersionKind().Group == rook.CephGroup {
				for i := range u.Items {
					_ = unstructured.SetNestedField(u.Items[i].Object, "Progressing", "status", "phase")
				}
			}
			return err
		},
	})
	l.Reconciler.view = fixture.View(view.Readers{Cached: l.client, Live: progressing}, l.kinds)
	l.ensurer.Keeper = keeper.New(l.view, l.store, l.client, progressing)
	_, writes, events := l.reconcile()
	require.Empty(t, writes)
	require.Empty(t, events)
}

func TestTokenIsNotConfirmedIfRookWroteMeanwhile(t *testing.T) {
	l := staleMemory(t)
	l.storeMemory(monlist.OperatorWrite{FromMemory: true})
	l.deny = func(write string) error {
		if write == patchAddresses {
			return apierrors.NewConflict(schema.GroupResource{Resource: v1alpha1.AddressesResource}, testCluster, nil)
		}
		return nil
	}
	requeueAfter, _, events := l.reconcile()
	require.Equal(t, time.Second, requeueAfter)
	require.Empty(t, events)
}

func TestNoTokenReportWithoutOutdatedMemory(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), deployment(monA, "242.0.0.1"),
		endpointsOf("a=242.0.0.1:6789"))
	_, writes, events := l.reconcile()
	require.Empty(t, writes)
	require.Empty(t, events)
}

func TestConcurrentWritesOfRookMemoryAreMerged(t *testing.T) {
	l := staleMemory(t)
	before := l.memory()
	asked, wrote := before, before
	asked.ReloadRequested = noon
	wrote.Mons = nil
	require.NoError(t, l.ensurer.StoreRookMemory(t.Context(), aCluster().cluster, before, asked))
	require.NoError(t, l.ensurer.StoreRookMemory(t.Context(), aCluster().cluster, before, wrote))
	found := store.NewObject(aCluster().cluster)
	require.NoError(t, l.client.Get(t.Context(), client.ObjectKeyFromObject(found), found))
	status := store.Decode(found).Status
	require.Empty(t, status.RookMemory.Mons)
	require.Equal(t, "rook-system", status.RookMemory.OperatorNamespace)
	require.True(t, noon.Equal(status.RookMemory.ReloadRequested.Time))
	require.Empty(t, found.GetOwnerReferences(), "its deletion must not make Rook reconcile")
}

func TestReloadIsRequestedOnceIfRookMemoryIsUnknown(t *testing.T) {
	service := monService(monA, "10.96.0.1")
	service.Labels[rook.OperatorNamespaceLabel] = "rook-system"
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), deployment(monA, "242.0.0.1"), service,
		endpointsOf("a=242.0.0.1:6789"), operator(1))
	l.withExports(monA)
	l.answers = map[string]string{monA: "242.0.0.1"}
	l.settle()
	l.report(monA, "True", "Valid")
	l.reconcile()
	_, writes, events := l.reconcile()
	require.Contains(t, writes, "delete "+v1alpha1.ReloadName)
	require.Len(t, events, 1)
	require.Contains(t, events[0], "ReloadRequested: ")
	_, writes, _ = l.reconcile()
	require.NotContains(t, writes, "delete "+v1alpha1.ReloadName)
}

func TestWritesOfRooksMemory(t *testing.T) {
	l := staleMemory(t)
	var managers []string
	l.client = interceptor.NewClient(l.client, interceptor.Funcs{
		SubResourcePatch: func(
			_ context.Context, _ client.Client, _ string, o client.Object, _ client.Patch,
			opts ...client.SubResourcePatchOption,
		) error {
			managers = append(managers, (&client.SubResourcePatchOptions{}).ApplyOptions(opts).FieldManager)
			// The API server drops a field that an older CRD does not have.
			delete(o.(*unstructured.Unstructured).Object, "status")
			return nil
		},
	})
	l.lead(l.client)

	_, err := l.Reconcile(t.Context(), request{Namespace: testNamespace})
	require.ErrorContains(t, err, "install the CRD of this release")
	require.Error(t, l.ensurer.StoreRookMemory(t.Context(), aCluster().cluster, monlist.RookMemory{}, l.memory()))
	require.Equal(t, []string{"rook-clusterset", "rook-clusterset-admission"}, managers)
}
