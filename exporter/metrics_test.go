package exporter

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/exporter/status"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestMetricsContainTheStateOfEachDaemon(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	l.record(rookDaemon(monA), inventory.Record{GlobalIP: addr("242.0.0.9"), Advertised: addr("242.0.0.1")})
	l.record(rookDaemon("rook-ceph-mon-b"),
		inventory.Record{GlobalIP: addr("242.0.0.2"), Advertised: addr("242.0.0.2"), Refused: reason.SourcesDisagree})
	l.record(rookDaemon(osd1), inventory.Record{GlobalIP: addr("242.0.1.1")})
	l.create(deployment(osd1, "242.0.1.1"), newExport(serviceExport, rookDaemon(osd0)))
	l.report(osd1, "True", "Valid")
	registry := prometheus.NewRegistry()
	require.NoError(t, registry.Register(status.States{View: l.view}))
	var series strings.Builder
	for _, labels := range [][]any{
		{"healthy", "mon-a", "leaving"},
		{"unhealthy", "mon-b", "sources_disagree"},
		{"in_progress", "osd-0", "export_not_valid"},
		{"healthy", "osd-1", "ok"},
	} {
		fmt.Fprintf(&series,
			"rook_clusterset_daemon_state{class=%q,daemon=\"rook-ceph-%s\",namespace=\"rook-ceph\",state=%q,"+
				"target=\"global_ip\"} 1\n",
			labels...)
	}
	require.NoError(t, testutil.GatherAndCompare(registry, bytes.NewBufferString(`
# HELP rook_clusterset_cluster_state 1 for each state of a CephCluster in an enabled namespace, besides the states of its daemons.
# TYPE rook_clusterset_cluster_state gauge
rook_clusterset_cluster_state{class="healthy",cluster="my-cluster",namespace="rook-ceph",state="served"} 1
# HELP rook_clusterset_daemon_state 1 for each daemon of a CephCluster that is not skipped, with its state and class.
# TYPE rook_clusterset_daemon_state gauge
`+series.String())))
}

func TestResolutionsAreCountedByResult(t *testing.T) {
	c := newCounters()
	c.resolved("GlobalIngressIP", nil)
	c.resolved("GlobalIngressIP", nil)
	c.resolved("DNS", reason.Errorf(reason.DNSFailed, "after 3s"))
	c.resolved("", reason.Errorf(reason.SourcesDisagree, "two"))
	require.NoError(t, testutil.CollectAndCompare(c.resolutions, bytes.NewBufferString(`
# HELP rook_clusterset_resolutions_total Requests for a global IP, by the source and the reason of the result.
# TYPE rook_clusterset_resolutions_total counter
rook_clusterset_resolutions_total{reason="address_resolved",source="GlobalIngressIP"} 2
rook_clusterset_resolutions_total{reason="dns_failed",source="DNS"} 1
rook_clusterset_resolutions_total{reason="sources_disagree",source="none"} 1
`)))
}

func TestReconcileCountsResolutions(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), deployment(osd0, "10.0.0.1"),
		newExport(serviceExport, rookDaemon(osd0)))
	l.settle()
	l.report(osd0, "True", "Valid")
	l.answers[osd0] = "242.0.1.0"
	l.settle()
	require.Positive(t,
		testutil.ToFloat64(l.metrics.resolutions.WithLabelValues("GlobalIngressIP", string(reason.AddressResolved))))
}

func TestCountersOfANamespaceStartAtZero(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	l.settle()
	require.Equal(t, 1, testutil.CollectAndCount(l.metrics.reloads))
	require.Equal(t, 1, testutil.CollectAndCount(l.metrics.orphans))
}

func TestMetricOfExportsInDisabledNamespaces(t *testing.T) {
	l := newLoop(t, cephClusterObject(nil), newExport(serviceExport, rookDaemon(monA)),
		newExport(serviceExport, rookDaemon(osd0)), foreignExport(osd1))
	require.NoError(t,
		l.client.Create(t.Context(), &corev1.Namespace{Name: testNamespace}))
	registry := prometheus.NewRegistry()
	require.NoError(t, registry.Register(status.States{View: l.view}))
	require.NoError(t, testutil.GatherAndCompare(registry, bytes.NewBufferString(`
# HELP rook_clusterset_exports_in_disabled_namespace Number of managed exports in a namespace that is not enabled.
# TYPE rook_clusterset_exports_in_disabled_namespace gauge
rook_clusterset_exports_in_disabled_namespace{namespace="rook-ceph"} 2
`)))
}
