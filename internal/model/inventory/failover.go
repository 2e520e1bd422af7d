package inventory

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Failover has the CephCluster's settings for mon failover (rook v1.20 pkg/operator/ceph/cluster/mon/health.go).
type Failover struct {
	// External is true if some mons run outside of Kubernetes.
	External bool
	// Stretch is true for a stretch cluster, which has two sites and an arbiter.
	Stretch bool
	// Off is true if the mon health check is disabled, which also disables failover.
	Off bool
	// Timeout is how long a mon has to be out of quorum before Rook replaces it. Zero means that Rook never does.
	Timeout time.Duration
	// operatorTimeout names the operator's setting from which Timeout comes, or is empty.
	operatorTimeout string
	// Interval is the time between two health checks.
	Interval time.Duration
	// Skipped is true if somebody other than a migration has set rook.SkipReconcileLabel on the CephCluster.
	Skipped bool
}

// The defaults of Rook.
const (
	defaultMonTimeout  = 10 * time.Minute
	defaultMonInterval = 45 * time.Second
)

// ReadFailover reads the failover settings from a CephCluster. A missing or invalid duration counts as Rook's default.
func ReadFailover(u *unstructured.Unstructured) Failover {
	external, _, _ := unstructured.NestedSlice(u.Object, "spec", "mon", "externalMonIDs")
	zones, _, _ := unstructured.NestedSlice(u.Object, "spec", "mon", "stretchCluster", "zones")
	check, _, _ := unstructured.NestedMap(u.Object, "spec", "healthCheck", "daemonHealth", "mon")
	off, _, _ := unstructured.NestedBool(check, "disabled")
	_, skipped := readSkipLabel(u)
	return Failover{
		External: len(external) > 0,
		Stretch:  len(zones) > 0,
		Off:      off,
		Timeout:  durationIn(check, "timeout", defaultMonTimeout),
		Interval: durationIn(check, "interval", defaultMonInterval),
		Skipped:  skipped,
	}
}

// WithOperator applies the settings of Rook's operator. If one has any value, Rook ignores the CephCluster's.
func (f Failover) WithOperator(timeout, interval rook.OperatorSetting) Failover {
	if timeout.Value != "" {
		f.Timeout, f.operatorTimeout = durationOr(timeout.Value, defaultMonTimeout), timeout.Source
	}
	if interval.Value != "" {
		f.Interval = durationOr(interval.Value, defaultMonInterval)
	}
	return f
}

// TimeoutSetting names the setting that an admin has to change to get another Timeout.
func (f Failover) TimeoutSetting() string {
	return cmp.Or(f.operatorTimeout, "spec.healthCheck.daemonHealth.mon.timeout")
}

func durationIn(content map[string]any, key string, fallback time.Duration) time.Duration {
	text, _, _ := unstructured.NestedString(content, key)
	return durationOr(text, fallback)
}

func durationOr(text string, fallback time.Duration) time.Duration {
	if duration, err := time.ParseDuration(text); err == nil && duration >= 0 {
		return duration
	}
	return fallback
}
