package status

import (
	"context"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

var (
	daemonDesc = prometheus.NewDesc("rook_clusterset_daemon_state",
		"1 for each daemon of a CephCluster that is not skipped, with its state and class.",
		[]string{
			"namespace",
			"daemon", // the name of its Deployment, for example rook-ceph-mon-a
			"state",  // ok, leaving, or the code of a problem
			"class",  // healthy, in_progress, unhealthy, unknown
			"target", // where it should be: global_ip, cluster_ip, pod_ip, or unmanaged on the host network
		}, nil)
	clusterDesc = prometheus.NewDesc("rook_clusterset_cluster_state",
		"1 for each state of a CephCluster in an enabled namespace, besides the states of its daemons.",
		[]string{
			"namespace",
			"cluster", // the name of the CephCluster
			"state",   // served if no other state applies, or a code such as migrating or migration_stuck
			"class",   // healthy, in_progress, unhealthy, unknown
		}, nil)
	conditionDesc = prometheus.NewDesc("rook_clusterset_condition",
		"1 for each condition of a CephClusterAddresses that is True, and 0 for one that is False.",
		[]string{
			"namespace",
			"cluster", // the name of the CephCluster
			"type",    // Ready, Healthy, PeersUpToDate
			"reason",  // that of the condition, such as MonsUnreachable
		}, nil)
	disabledExportsDesc = prometheus.NewDesc("rook_clusterset_exports_in_disabled_namespace",
		"Number of managed exports in a namespace that is not enabled.",
		[]string{"namespace"}, nil)
)

// scrapeTimeout limits how long one scrape may spend reading the caches.
const scrapeTimeout = 2 * time.Second

// States is a Prometheus collector for the state of the clusters and their daemons. It reads the caches on every
// scrape, so a series disappears together with its daemon.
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
	unnamed, err := s.View.UnnamedNamespaces(ctx)
	if err != nil {
		return err
	}
	for _, namespace := range unnamed {
		Metrics(health.Unnamed(namespace), nil, metrics)
	}
	namespaces, err := s.View.EnabledNamespaces(ctx)
	if err != nil {
		return err
	}
	for _, namespace := range namespaces {
		snapshot, err := s.View.Snapshot(ctx, namespace)
		if err != nil {
			return err
		}
		if snapshot.Cluster == nil {
			continue
		}
		in, err := health.ReadInput(ctx, s.View, snapshot, time.Now())
		if err != nil {
			return err
		}
		Metrics(health.Diagnose(in), in.Reported.Conditions, metrics)
	}
	return nil
}

var conditionValues = map[metav1.ConditionStatus]float64{metav1.ConditionTrue: 1, metav1.ConditionFalse: 0}

// Metrics sends the metrics of one CephCluster to the channel.
func Metrics(d health.Diagnosis, conditions []metav1.Condition, metrics chan<- prometheus.Metric) {
	gauge := func(desc *prometheus.Desc, value float64, labels ...string) {
		metrics <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value,
			append([]string{d.Namespace}, labels...)...)
	}
	for _, f := range d.Findings {
		gauge(clusterDesc, 1, d.Cluster, string(f.Code), string(f.Class))
	}
	for _, c := range conditions {
		if value, known := conditionValues[c.Status]; known {
			gauge(conditionDesc, value, d.Cluster, c.Type, c.Reason)
		}
	}
	if d.IsSkipped {
		// Omit the daemons, so that a single wrong setting doesn't fire an alert for each of them.
		return
	}
	for i := range d.Daemons {
		daemon := &d.Daemons[i]
		gauge(daemonDesc, 1, daemon.Observed.Daemon.Name(), string(daemon.Code), string(daemon.Class),
			string(daemon.Target.Kind))
	}
}
