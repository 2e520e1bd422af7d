package exporter

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

func TestAnMDSIsExportedWhileItsNamespaceEnablesThat(t *testing.T) {
	const mds = "rook-ceph-mds-myfs-a"
	namespace := enabledNamespace()
	l := newLoop(t, namespace, cephClusterObject(nil))
	l.create(deployment(mds, ""))
	_, writes, _ := l.reconcile()
	require.Empty(t, writes)

	enable := func(value string) {
		require.NoError(t, l.client.Get(t.Context(), client.ObjectKeyFromObject(namespace), namespace))
		namespace.Labels[v1alpha1.CephFSLabel] = value
		require.NoError(t, l.client.Update(t.Context(), namespace))
	}
	enable("true")
	_, writes, _ = l.reconcile()
	require.Equal(t, []string{"apply Service " + mds, "create ServiceExport " + mds}, writes)
	l.answers = map[string]string{mds: "242.0.1.0"}
	l.report(mds, "True", "Valid")
	l.settle()
	require.Equal(t, addr("242.0.1.0"), l.export(mds).GlobalIP)

	// The MDS still advertises the address.
	require.NoError(t, l.client.Update(t.Context(), deployment(mds, "242.0.1.0")))
	enable("false")
	for range 2 {
		_, writes, _ = l.reconcile()
		require.NotContains(t, writes, "delete ServiceExport "+mds)
		l.clock = l.clock.Add(2 * time.Hour)
	}
	require.NoError(t, l.client.Update(t.Context(), deployment(mds, "")))
	l.settle()
	l.clock = l.clock.Add(2 * time.Hour)
	_, writes, _ = l.reconcile()
	require.Equal(t, []string{"delete Service " + mds, "delete ServiceExport " + mds}, writes)
}
