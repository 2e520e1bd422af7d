package status

import (
	"context"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/view"
)

var (
	daemonDesc = prometheus.NewDesc("rook_clusterset_daemon_state",
		"1 for each mon and OSD; state is ok, or what keeps it from advertising its global IP.",
		[]string{
			"namespace",
			"daemon", // the name of its Deployment, for example rook-ceph-mon-a
			"state",  // ok, leaving, or the code of a problem
		}, nil)
	clusterDesc = prometheus.NewDesc("rook_clusterset_cluster_state",
		"1 for each CephCluster in an enabled namespace; state is served, or why it is skipped.",
		[]string{
			"namespace",
			"cluster", // the name of the CephCluster
			"state",   // served, or the code of the reason why it is skipped
		}, nil)
	conditionDesc = prometheus.NewDesc("rook_clusterset_condition",
		"1 for each condition of a CephClusterAddresses that is True, and 0 for one that is False.",
		[]string{
			"namespace",
			"cluster", // the name of the CephCluster
			"type",    // Ready, AddressesComplete, PeerTokenRight, MonsReachable
			"reason",  // that of the condition, such as MonsUnreachable
		}, nil)
	disabledExportsDesc = prometheus.NewDesc("rook_clusterset_exports_in_disabled_namespace",
		"Number of managed exports in a namespace that is not enabled.",
		[]string{"namespace"}, nil)
)

// scrapeTimeout bounds the reading of the caches for one scrape.
const scrapeTimeout = 2 * time.Second

// States reports the state of the daemons in the caches at each scrape, so that no series outlives its daemon.
type States struct{ View *view.View }

// Describe implements prometheus.Collector.
func (States) Describe(descs chan<- *prometheus.Desc) {
	descs <- daemonDesc
	descs <- clusterDesc
	descs <- conditionDesc
	descs <- disabledExportsDesc
}

// Collect implements prometheus.Collector.
func (s States) Collect(metrics chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), scrapeTimeout)
	defer cancel()
	if err := s.collect(ctx, metrics); err != nil {
		metrics <- prometheus.NewInvalidMetric(daemonDesc, fmt.Errorf("read the state of the daemons: %w", err))
	}
}

func (s States) collect(ctx context.Context, metrics chan<- prometheus.Metric) error {
	exported, err := s.View.DisabledExports(ctx)
	if err != nil {
		return err
	}
	for namespace, exports := range exported {
		metrics <- prometheus.MustNewConstMetric(disabledExportsDesc, prometheus.GaugeValue, float64(exports),
			namespace)
	}
	namespaces, err := s.View.EnabledNamespaces(ctx)
	if err != nil {
		return err
	}
	gauge := func(desc *prometheus.Desc, labels ...string) {
		metrics <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, 1, labels...)
	}
	for _, namespace := range namespaces {
		snapshot, err := s.View.Snapshot(ctx, namespace)
		if err != nil {
			return err
		}
		if snapshot.Cluster == nil {
			continue
		}
		gauge(clusterDesc, namespace, snapshot.Cluster.Name, string(snapshot.Cluster.State().Code))
		if err := s.collectConditions(ctx, namespace, snapshot.Cluster.Name, metrics); err != nil {
			return err
		}
		for _, daemon := range snapshot.Daemons {
			gauge(daemonDesc, namespace, daemon.Daemon.Name(), string(daemon.State().Code))
		}
	}
	return nil
}

var conditionValues = map[metav1.ConditionStatus]float64{metav1.ConditionTrue: 1, metav1.ConditionFalse: 0}

func (s States) collectConditions(
	ctx context.Context, namespace, cluster string, metrics chan<- prometheus.Metric,
) error {
	objects, err := s.View.Store.Objects(ctx, namespace)
	for i := range objects {
		if objects[i].GetName() != cluster {
			continue
		}
		for _, c := range objects[i].Status.Conditions {
			if value, known := conditionValues[c.Status]; known {
				metrics <- prometheus.MustNewConstMetric(conditionDesc, prometheus.GaugeValue, value, namespace,
					cluster, c.Type, c.Reason)
			}
		}
	}
	return err
}
