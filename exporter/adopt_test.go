package exporter

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// rooksOwner returns the ownerReferences that Rook sets in its own multi-cluster mode.
func rooksOwner() []metav1.OwnerReference {
	return []metav1.OwnerReference{
		{APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: testCluster, UID: testUID},
	}
}

func rooksService(name string) *corev1.Service {
	service := services.NewClusterIP(rookDaemon(name), aCluster().cluster)
	service.Labels[v1alpha1.ManagedByLabel] = "rook-ceph-operator"
	delete(service.Labels, v1alpha1.ManagedLabel)
	service.OwnerReferences = rooksOwner()
	service.Spec.ClusterIP, service.Spec.ClusterIPs = "10.96.1.0", []string{"10.96.1.0"}
	return service
}

func TestObjectsOfRooksMultiClusterModeAreAdopted(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	export := newExport(serviceExport, rookDaemon(osd0))
	export.SetLabels(nil)
	export.SetOwnerReferences(rooksOwner())
	l.create(export, rooksService(osd0), deployment(osd0, "242.0.1.0"))
	before := l.exportObject(osd0)
	l.settle()
	taken := l.exportObject(osd0)
	require.Equal(t, v1alpha1.Manager, taken.GetLabels()[v1alpha1.ManagedByLabel])
	require.Empty(t, taken.GetOwnerReferences())
	require.Equal(t, before.GetUID(), taken.GetUID(), "the export is not recreated, so it keeps its address")
	require.Equal(t, v1alpha1.Manager, l.service(osd0).Labels[v1alpha1.ManagedByLabel])
	require.Empty(t, l.service(osd0).OwnerReferences)
}

func TestOnlyObjectsOfRookCanBeAdopted(t *testing.T) {
	for name, c := range map[string]struct {
		manager string
		owners  []metav1.OwnerReference
		rooks   bool
	}{
		"a ServiceExport of Rook":    {"", rooksOwner(), true},
		"a Service of Rook":          {"rook-ceph-operator", rooksOwner(), true},
		"an object without an owner": {"", nil, false},
		"an object with another owner": {
			"", []metav1.OwnerReference{{APIVersion: "v1", Kind: "ConfigMap", Name: "c"}}, false,
		},
		"an object with another managed-by label": {"argocd", rooksOwner(), false},
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, c.rooks, rook.IsRooks(c.manager, c.owners)) })
	}
}

func TestNothingIsAdoptedInRooksMultiClusterMode(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(func(content map[string]any) {
		content["spec"] = map[string]any{
			"network": map[string]any{"multiClusterService": map[string]any{"enabled": true}},
		}
	}))
	export := newExport(serviceExport, rookDaemon(osd0))
	export.SetLabels(nil)
	export.SetOwnerReferences(rooksOwner())
	l.create(export, rooksService(osd0), deployment(osd0, "242.0.1.0"))
	l.settle()
	require.Equal(t, rooksOwner(), l.exportObject(osd0).GetOwnerReferences())
	require.Equal(t, "rook-ceph-operator", l.service(osd0).Labels[v1alpha1.ManagedByLabel])
}
