package exporter

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// The API server does not send an update to admission that changes no address.

func TestStoredMonEndpointsAreCorrected(t *testing.T) {
	for name, c := range map[string]struct{ stored, want string }{
		"Rook has stored the ClusterIP of a mon": {
			"a=10.96.0.1:6789,b=242.0.0.2:6789", "a=242.0.0.1:6789,b=242.0.0.2:6789",
		},
		"a mon keeps its ClusterIP": {"a=242.0.0.1:6789,c=10.96.0.3:6789", "a=242.0.0.1:6789,c=10.96.0.3:6789"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoop(t, enabledNamespace(), cephClusterObject(nil), endpointsOf(c.stored),
				deployment(monA, "242.0.0.1"),
				deployment("rook-ceph-mon-b", "242.0.0.2"), deployment("rook-ceph-mon-c", "10.96.0.3"))
			l.settle()
			stored := endpointsOf("")
			require.NoError(t, l.client.Get(t.Context(), client.ObjectKeyFromObject(stored), stored))
			require.Equal(t, c.want, stored.Data[rook.EndpointsDataKey])
		})
	}
}

func TestOSDWithAnOldAddressIsMarkedOnce(t *testing.T) {
	for name, c := range map[string]struct{ at, mark string }{
		"an OSD at its global IP":        {"242.0.0.5", ""},
		"an OSD at another address":      {"242.0.0.9", v1alpha1.AskedAtNextUpdate},
		"an OSD that has no address yet": {"", ""},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoop(t, enabledNamespace(), cephClusterObject(nil), deployment(osd0, c.at))
			l.withExports(osd0)
			l.answers[osd0] = "242.0.0.5"
			l.settle()
			l.report(osd0, "True", "Valid")
			l.settle()
			osd := &appsv1.Deployment{}
			require.NoError(t, l.client.Get(t.Context(), client.ObjectKey{Namespace: testNamespace, Name: osd0}, osd))
			require.Equal(t, c.mark, osd.Annotations[v1alpha1.AskedAnnotation])
		})
	}
}
