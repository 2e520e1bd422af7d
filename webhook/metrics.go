package webhook

import (
	"strings"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	crmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// The values of the "action" label.
const (
	actionAllowed  = "allowed"
	actionPatched  = "patched"
	actionRefused  = "refused"
	actionRejected = "rejected"
)

type metrics struct {
	admissions  *prometheus.CounterVec
	held        prometheus.Gauge
	holdSeconds prometheus.Histogram
}

// registeredMetrics registers the metrics on first use and returns them. All managers in a process share them.
var registeredMetrics = sync.OnceValue(func() *metrics {
	m := newMetrics()
	m.startAtZero()
	crmetrics.Registry.MustRegister(m.admissions, m.held, m.holdSeconds)
	return m
})

func newMetrics() *metrics {
	return &metrics{
		admissions: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "rook_clusterset_admissions_total",
			Help: "Admission requests by the object they are for, what was done (allowed, patched, refused, rejected " +
				"unread) and why. Dry runs do not count.",
		}, []string{
			"object", // the path of the webhook without /mutate-, for example deployment or mon-endpoints
			"action", // allowed, patched, refused, rejected
			"reason", // the code of the reason
		}),
		held: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "rook_clusterset_held_admissions",
			Help: "Admission requests that are waiting for a global IP now.",
		}),
		holdSeconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "rook_clusterset_hold_seconds",
			Help:    "How long admission requests waited for a global IP, of those that had to wait.",
			Buckets: []float64{0.1, 0.25, 0.5, 1, 2.5, 5, 10, 15, 20, 25, 30},
		}),
	}
}

// objectOf returns the value of the "object" label for a path.
func objectOf(path string) string { return strings.TrimPrefix(path, "/mutate-") }

// startAtZero initializes the series that the alerts depend on. If a series first appeared with the value 1, Prometheus
// wouldn't see an increase, and the first error wouldn't fire an alert.
func (m *metrics) startAtZero() {
	create := func(path, action string, codes ...reason.Code) {
		for _, code := range codes {
			m.admissions.WithLabelValues(objectOf(path), action, string(code))
		}
	}
	for _, path := range Paths() {
		create(path, actionAllowed, reason.InternalFault)
	}
	create(MonEndpointsPath, actionRefused, reason.EndpointUnknown, reason.TooManyHeld, reason.InternalFault,
		reason.APIServerSilent, reason.WriteDenied)
	create(DeploymentPath, actionPatched, reason.InternalFault)
	// A new daemon is denied either with its current state or with one of the other reasons below.
	create(DeploymentPath, actionRefused, reason.With(reason.State)...)
	create(DeploymentPath, actionRefused, reason.TooManyHeld, reason.InternalFault, reason.APIServerSilent,
		reason.ClusterUnknown, reason.ServiceUnexpected, reason.NoServiceExportKind)
}
