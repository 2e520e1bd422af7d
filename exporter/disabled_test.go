package exporter

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

// foreignExport returns a ServiceExport of another client.
func foreignExport(name string) *unstructured.Unstructured {
	e := newExport(serviceExport, rookDaemon(name))
	e.SetLabels(nil)
	return e
}

// relabel sets the labels of the namespace.
func (l *loop) relabel(labels map[string]string) {
	l.t.Helper()
	namespace := &corev1.Namespace{}
	require.NoError(l.t, l.client.Get(l.t.Context(), client.ObjectKey{Name: testNamespace}, namespace))
	namespace.Labels = labels
	require.NoError(l.t, l.client.Update(l.t.Context(), namespace))
}

func TestDisabledNamespaceWithExportsIsReportedOnce(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), monService(monA, "10.96.0.1"))
	l.settle()
	l.relabel(nil)
	_, writes, events := l.reconcile()
	require.Empty(t, writes)
	require.Equal(
		t, []string{
			"NamespaceDisabled: Namespace rook-ceph is disabled but still has exported daemons, whose addresses " +
				"rook-clusterset no longer maintains: restore the rook-clusterset.io/enabled=true label, " +
				"which migrates daemons that lost their global IPs, or delete the exports once no daemon " +
				"advertises a global IP",
		}, events)
	_, _, events = l.reconcile()
	require.Empty(t, events)
}

func TestNamespaceThatWasNeverEnabledIsNotReported(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), monService(monA, "10.96.0.1"), foreignExport(osd0))
	l.relabel(nil)
	_, writes, events := l.reconcile()
	require.Empty(t, writes)
	require.Empty(t, events)
}

func TestOutdatedCacheDoesNotDisableANamespace(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), monService(monA, "10.96.0.1"))
	l.settle()
	behind := newLoop(t, cephClusterObject(nil), newExport(serviceExport, rookDaemon(monA)))
	l.Reconciler.view = fixture.View(view.Readers{Cached: behind.client, Live: l.client}, l.kinds)
	_, _, events := l.reconcile()
	require.Empty(t, events)
}

func TestRequestsOfAnUnnamedNamespaceAreIgnored(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), monService("rook-ceph-mon-a", "10.96.0.1"))
	// The view has no readers, so any read would panic.
	l.view = view.New(view.Options{Namespaces: []string{"other"}})
	var notified []string
	l.store.OnChange(func(namespace string) { notified = append(notified, namespace) })
	l.requestsOf(v1alpha1.AddressesKind.GroupKind())(kube.Named(v1alpha1.AddressesKind, testNamespace, "my-cluster"))
	for _, name := range []string{"", "rook-ceph-mon-a"} {
		result, err := l.Reconcile(t.Context(), request{Namespace: testNamespace, Name: name})
		require.NoError(t, err)
		require.Zero(t, result)
	}
	require.Empty(t, notified, "the status and the migration would fail to read the namespace")
	require.Empty(t, l.writes)
	require.Empty(t, l.events)
}

func TestRooksModeWithoutAClusterIDIsReportedWithoutTheLabel(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(func(o map[string]any) {
		o["spec"] = map[string]any{"network": map[string]any{"multiClusterService": map[string]any{"enabled": true}}}
	}))
	l.relabel(nil)
	_, writes, events := l.reconcile()
	require.Empty(t, writes)
	require.Len(t, events, 1)
	require.Contains(t, events[0], "without a clusterID, and in that state Rook never creates a mon")
	require.Contains(t, events[0], "give namespace rook-ceph the label rook-clusterset.io/enabled=true")
	_, _, events = l.reconcile()
	require.Empty(t, events)
}
