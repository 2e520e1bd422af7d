package webhook

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"gomodules.xyz/jsonpatch/v2"
	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	crmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// answer is the decision of a handler on one request.
type answer struct {
	code reason.Code
	// message is the text for the client of a refused request, or the details of a warning.
	message string
	refuse  bool
	// exists is true for a daemon that has a Deployment already.
	exists bool
	// patch is a JSON patch. It is empty if the object does not change.
	patch []byte
	held  time.Duration
	// fault is the internal error behind the codes InternalFault and APIServerSilent, for the log. message contains it
	// for the client.
	fault error
}

// action is what was done with the request, for the log and the metrics.
func (a answer) action() string {
	switch {
	case a.refuse:
		return "refused"
	case len(a.patch) > 0:
		return "patched"
	default:
		return "allowed"
	}
}

// respond returns the response for an answer, and writes its log line and its metric.
func respond(ctx context.Context, m *metrics, object string, req admission.Request, a answer) admission.Response {
	m.admissions.WithLabelValues(object, a.action(), string(a.code)).Inc()
	log := logf.FromContext(ctx).WithValues("action", a.action(), "reason", a.code, "operation", req.Operation,
		"dryRun", isDryRun(req))
	if a.held > 0 {
		log = log.WithValues("held", a.held.Round(time.Millisecond).String())
	}
	if a.message != "" {
		log = log.WithValues("detail", a.message)
	}
	switch {
	case a.fault != nil:
		log.Error(a.fault, "Decided after an internal error")
	case a.code == reason.AlreadyRight:
		// Rook writes all objects at each reconcile, and most of them are already correct.
		log.V(1).Info("Decided")
	default:
		log.Info("Decided")
	}

	response := admission.Allowed("")
	switch {
	case a.refuse:
		response = admission.Denied(a.message)
		if after := a.code.RetryAfter(); after > 0 {
			// client-go, and so Rook, retries such a request, and another replica can handle it.
			response.Result.Code = http.StatusServiceUnavailable
			response.Result.Reason = metav1.StatusReasonServiceUnavailable
			response.Result.Details = &metav1.StatusDetails{RetryAfterSeconds: after}
		}
	case a.code.Is(reason.WarnsWriter):
		response = admission.Allowed("").WithWarnings(warning(req, a))
	}
	if len(a.patch) > 0 {
		response.Patch = a.patch
		response.PatchType = new(admissionv1.PatchTypeJSONPatch)
	}
	response.AuditAnnotations = map[string]string{"reason": string(a.code)}
	return response
}

func warning(req admission.Request, a answer) string {
	text := fmt.Sprintf("rook-clusterset: %s %s/%s %s", req.Kind.Kind, req.Namespace, req.Name, a.code.Sentence())
	if a.message != "" {
		text += ": " + a.message
	}
	return text
}

func isDryRun(req admission.Request) bool {
	return req.DryRun != nil && *req.DryRun
}

// objectPatch returns the JSON patch from before to after, which must differ. It compares the encoded Go types and not
// the request, so that unknown fields stay.
func objectPatch(before, after any) ([]byte, error) {
	was, errBefore := json.Marshal(before)
	is, errAfter := json.Marshal(after)
	operations, err := jsonpatch.CreatePatch(was, is)
	if err = errors.Join(errBefore, errAfter, err); err != nil {
		return nil, fmt.Errorf("compare the corrected object with the object as it came: %w", err)
	}
	return json.Marshal(operations)
}

type metrics struct {
	admissions  *prometheus.CounterVec
	held        prometheus.Gauge
	holdSeconds prometheus.Histogram
}

// registeredMetrics returns the metrics of this process, which all managers in it share.
var registeredMetrics = sync.OnceValue(func() *metrics {
	m := newMetrics()
	crmetrics.Registry.MustRegister(m.admissions, m.held, m.holdSeconds)
	return m
})

func newMetrics() *metrics {
	return &metrics{
		admissions: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "rook_clusterset_admissions_total",
			Help: "Admission requests by the object they are for, what was done (allowed, patched, refused, rejected " +
				"unread) and why.",
		}, []string{
			"object", // deployment, mon-endpoints, ceph-config, active-mons, csi-config, ceph-connection, mon-service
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
