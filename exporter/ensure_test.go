package exporter

import (
	"context"
	"errors"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

func TestAdmissionCreatesTheSameObjectsAsTheLeader(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	cluster := aCluster().cluster
	for range 2 {
		require.NoError(t, l.ensurer.EnsureExport(t.Context(), rookDaemon(osd0), cluster))
		require.NoError(t, l.ensurer.EnsureExport(t.Context(), rookDaemon(monA), cluster))
	}
	for _, name := range []string{osd0, monA} {
		export := l.exportObject(name)
		require.True(t, v1alpha1.IsManaged(export.GetLabels()))
		require.Empty(t, export.GetOwnerReferences(), "no object is deleted with the CephCluster")
	}
	var list corev1.ServiceList
	require.NoError(t, l.client.List(t.Context(), &list))
	require.Len(t, list.Items, 1, "only Rook creates the Service of a mon")
	require.Empty(t, list.Items[0].OwnerReferences)
	require.Equal(t, services.NewClusterIP(rookDaemon(osd0), cluster).Spec, list.Items[0].Spec)
}

func TestEnsureExportDoesNotChangeObjectsOfOtherOwners(t *testing.T) {
	meta := metav1.ObjectMeta{Namespace: testNamespace, Name: osd0}
	export := kube.Object(serviceExport)
	export.SetNamespace(testNamespace)
	export.SetName(osd0)
	for name, c := range map[string]struct {
		object client.Object
		code   reason.Code
	}{
		"a Service":       {&corev1.Service{ObjectMeta: meta}, reason.ServiceUnexpected},
		"a ServiceExport": {export, reason.ExportForeign},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoop(t)
			l.create(c.object)
			err := l.ensurer.EnsureExport(t.Context(), rookDaemon(osd0), aCluster().cluster)
			refusal, ok := errors.AsType[*reason.Reason](err)
			require.True(t, ok, "got %v", err)
			require.Equal(t, c.code, refusal.Code)
		})
	}
}

func TestNothingIsCreatedIfServiceExportIsNotInstalled(t *testing.T) {
	l := newLoop(t)
	delete(l.kinds, mcs.ServiceExport)
	err := l.ensurer.EnsureExport(t.Context(), rookDaemon(osd0), aCluster().cluster)
	refusal, ok := errors.AsType[*reason.Reason](err)
	require.True(t, ok, "got %v", err)
	require.Equal(t, reason.NoServiceExportKind, refusal.Code)
	require.Empty(t, l.writes)
}

// firstMon returns the facts of a mon that Rook will create.
func firstMon() map[string]inventory.Observed {
	return map[string]inventory.Observed{"a": {
		Export: inventory.Export{
			Exists: true, Managed: true, Valid: metav1.ConditionTrue,
			Record: inventory.Record{GlobalIP: addr("242.0.0.1")},
		},
		ClusterIPs: []netip.Addr{addr("10.96.0.1")}, Port: 6789, ServiceOwner: testUID,
	}}
}

func TestFirstMonIsStoredAfterAConflict(t *testing.T) {
	l := newLoop(t, endpointsOf(""))
	key := types.NamespacedName{Namespace: testNamespace, Name: rook.MonEndpointsName}
	races, writes := 0, 0
	racing := interceptor.NewClient(l.client, interceptor.Funcs{
		Update: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.UpdateOption) error {
			if races++; races == 1 {
				other := &corev1.ConfigMap{}
				require.NoError(t, c.Get(ctx, key, other))
				other.Data[rook.EndpointsMaxMonIDKey] = "-1"
				require.NoError(t, c.Update(ctx, other))
			}
			writes++
			return c.Update(ctx, o, opts...)
		},
	})
	ensurer := NewEnsurer(l.view, l.store, l.resolver, racing, l.client)
	require.NoError(t, ensurer.StoreEndpoints(t.Context(), aCluster().cluster, firstMon()))
	stored := &corev1.ConfigMap{}
	require.NoError(t, l.client.Get(t.Context(), key, stored))
	require.Equal(
		t, map[string]string{
			rook.EndpointsDataKey: "a=242.0.0.1:6789", rook.EndpointsMaxMonIDKey: "-1", rook.EndpointsCSIKey: "",
		}, stored.Data)

	before := writes
	require.NoError(t, ensurer.StoreEndpoints(t.Context(), aCluster().cluster, firstMon()))
	require.Equal(t, before, writes, "a correct entry is not written again")
}

func TestFirstMonIsStoredIfThereIsNoList(t *testing.T) {
	l := newLoop(t)
	require.NoError(t, l.ensurer.StoreEndpoints(t.Context(), aCluster().cluster, map[string]inventory.Observed{}))
	require.Empty(t, l.writes)
	require.NoError(t, l.ensurer.StoreEndpoints(t.Context(), aCluster().cluster, firstMon()))
	stored := &corev1.ConfigMap{}
	require.NoError(t,
		l.client.Get(t.Context(), types.NamespacedName{Namespace: testNamespace, Name: rook.MonEndpointsName}, stored))
	require.Equal(t, "a=242.0.0.1:6789", stored.Data[rook.EndpointsDataKey])
}

func TestFailedWriteNamesTheObject(t *testing.T) {
	l := newLoop(t)
	l.deny = func(string) error { return apierrors.NewInternalError(errors.New("etcd has no leader")) }
	err := l.ensurer.StoreEndpoints(t.Context(), aCluster().cluster, firstMon())
	require.ErrorContains(t, err, "store ConfigMap rook-ceph/rook-ceph-mon-endpoints: ")
}

// Globalnet 0.19 can allocate a second address for a Service that is written during the allocation.
func TestLeaderDoesNotWriteAServiceThatAdmissionCreated(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	l.answers = map[string]string{osd0: "242.0.1.0"}
	service := ownService(aCluster(), osd0, "10.96.1.0")
	service.CreationTimestamp = metav1.NewTime(noon)
	var written []string
	for _, next := range []func(){
		func() { l.create(service) },
		func() { l.create(newExport(serviceExport, rookDaemon(osd0))) },
		func() { l.report(osd0, "True", "Valid") },
		func() { l.create(deployment(osd0, "242.0.1.0")) },
	} {
		next()
		_, writes, _ := l.reconcile()
		written = append(written, writes...)
	}
	require.Equal(t, addr("242.0.1.0"), l.export(osd0).GlobalIP)
	for _, write := range written {
		require.Contains(t, write, "ServiceExport")
	}
}
