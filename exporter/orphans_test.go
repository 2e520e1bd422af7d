package exporter

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

func (l *loop) service(name string) *corev1.Service {
	l.t.Helper()
	service := &corev1.Service{}
	require.NoError(l.t, l.client.Get(l.t.Context(), client.ObjectKey{Namespace: testNamespace, Name: name}, service))
	return service
}

func TestExportsOfRunningDaemonsStayAfterTheirCephClusterIsDeleted(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	service, mon, osd := monService(monA, "10.96.0.1"), deployment(monA, "242.0.0.1"), deployment(osd0, "242.0.1.0")
	for _, o := range []client.Object{service, mon, osd} {
		// Rook's guide to restore a deleted CephCluster removes the ownerReferences.
		o.SetOwnerReferences(nil)
	}
	l.create(service, mon, osd)
	l.withExports(monA, osd0)
	l.answers = map[string]string{monA: "242.0.0.1", osd0: "242.0.1.0"}
	l.settle()
	l.report(monA, "True", "Valid")
	l.report(osd0, "True", "Valid")
	l.settle()
	before := []inventory.Export{l.export(monA), l.export(osd0)}

	require.NoError(t, l.client.Delete(t.Context(), cephClusterObject(nil)))
	for _, later := range []time.Duration{0, time.Hour, 24 * time.Hour} {
		l.clock = noon.Add(later)
		_, writes, events := l.reconcile()
		require.Empty(t, writes)
		require.Empty(t, events)
	}
	recreated := cephClusterObject(nil)
	recreated.SetUID("another-uid")
	l.create(recreated)
	l.settle()
	after := []inventory.Export{l.export(monA), l.export(osd0)}
	require.Equal(t, before, after)
}

func TestOrphansAreRemovedWithoutACephCluster(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	osd, mon, service := deployment(osd0, "242.0.1.0"), deployment(monA, "242.0.0.1"), monService(monA, "10.96.0.1")
	l.create(osd, mon, service)
	l.withExports(monA, osd0)
	l.settle()
	l.storeRecords()
	require.NoError(t, l.client.Delete(t.Context(), cephClusterObject(nil)))
	require.NoError(t, l.client.Delete(t.Context(), osd))
	requeueAfter, _, _ := l.reconcile()
	require.Equal(t, time.Hour, requeueAfter)
	require.Equal(t, noon, l.export(osd0).OrphanedSince)
	require.NoError(t, l.client.Delete(t.Context(), mon))
	require.NoError(t, l.client.Delete(t.Context(), service))
	l.clock = noon.Add(59 * time.Minute)
	l.settle()

	l.clock = noon.Add(time.Hour)
	l.restart()
	_, writes, events := l.reconcile()
	require.Equal(t, []string{"delete Service " + osd0, "delete ServiceExport " + osd0}, writes)
	require.Equal(
		t, []string{
			`ExportRemoved: osd "0" no longer needs this export, which was removed: ServiceExport ` +
				`rook-ceph/rook-ceph-osd-0`,
		}, events)
	require.True(t, l.export(monA).Exists, "its grace period began later")

	l.clock = noon.Add(2 * time.Hour)
	_, writes, _ = l.reconcile()
	require.Equal(t, []string{"delete ServiceExport " + monA}, writes)
}

func TestNothingIsCreatedWithoutACephCluster(t *testing.T) {
	l := newLoop(t, enabledNamespace())
	l.create(monService(monA, "10.96.0.1"), deployment(osd0, ""), newExport(serviceExport, rookDaemon(osd1)),
		deployment(osd1, ""))
	l.answers = map[string]string{osd1: "242.0.1.1"}
	l.report(osd1, "True", "Valid")
	_, writes, events := l.reconcile()
	require.NotContains(t, writes, "create ServiceExport "+monA)
	require.NotContains(t, writes, "apply Service "+osd0)
	require.Empty(t, events)
	require.Empty(t, l.asked())
}

// Policy engines set the label app.kubernetes.io/managed-by to a value of their own.
func TestObjectStaysManagedAfterAPolicyEngineChangesManagedBy(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	export, service := newExport(serviceExport, rookDaemon(osd0)),
		services.NewClusterIP(rookDaemon(osd0), aCluster().cluster)
	for _, o := range []client.Object{export, service} {
		labels := o.GetLabels()
		labels[v1alpha1.ManagedByLabel] = "a-policy-engine"
		o.SetLabels(labels)
	}
	l.create(export, service, deployment(osd0, ""))
	_, writes, events := l.reconcile()
	require.Empty(t, writes)
	require.Empty(t, events)
	require.True(t, l.export(osd0).Managed)

	require.NoError(t, l.client.Delete(t.Context(), deployment(osd0, "")))
	l.clock = noon.Add(time.Hour)
	l.settle()
	l.clock = noon.Add(3 * time.Hour)
	_, writes, _ = l.reconcile()
	require.Equal(t, []string{"delete Service " + osd0, "delete ServiceExport " + osd0}, writes)
}
