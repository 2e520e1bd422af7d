package exporter

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestRestoredOrphanRecordOfARunningDaemonIsRemoved(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), deployment(osd0, "242.0.1.0"))
	l.answers = map[string]string{osd0: "242.0.1.0"}
	l.record(rookDaemon(osd0), inventory.Record{GlobalIP: addr("242.0.1.0"), OrphanedSince: noon.Add(-24 * time.Hour)})
	l.report(osd0, "True", "Valid")
	l.settle()
	require.NoError(t, l.client.Delete(t.Context(), deployment(osd0, "")))
	l.clock = noon.Add(time.Hour)
	l.reconcile()
	require.True(t, l.export(osd0).Exists, "the Deployment existed a moment ago")
	require.Equal(t, l.clock, l.export(osd0).OrphanedSince)
}

func TestRestoredAddressOfANewMonIsRemoved(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), monService(monA, "10.96.0.1"), endpointsOf(""))
	l.answers = map[string]string{monA: "242.0.0.7"}
	l.record(rookDaemon(monA), inventory.Record{GlobalIP: addr("242.0.0.1"), Advertised: addr("242.0.0.1")})
	l.report(monA, "True", "Valid")
	l.settle()
	require.False(t, l.export(monA).Advertised.IsValid())
	require.Equal(t, addr("242.0.0.7"), l.export(monA).GlobalIP)
}
