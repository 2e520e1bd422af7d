package inventory

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Failover contains the settings for the failover of mons (rook v1.20 pkg/operator/ceph/cluster/mon/health.go).
// Environment variables of the operator, which are not known here, override Timeout and Interval.
type Failover struct {
	// External is true if some mons run outside of Kubernetes.
	External bool
	// Stretch is true for a stretch cluster, which has two sites and an arbiter.
	Stretch bool
	// Off is true if the health check of mons is disabled, and with it the failover.
	Off bool
	// Timeout is how long a mon is out of quorum before Rook replaces it. Zero means never.
	Timeout time.Duration
	// Interval is the time between two health checks.
	Interval time.Duration
	// Skipped is true if the CephCluster has the label SkipReconcileLabel, and no migration added it.
	Skipped bool
}

// The defaults of Rook.
const (
	defaultMonTimeout  = 10 * time.Minute
	defaultMonInterval = 45 * time.Second
)

// ReadFailover reads a CephCluster. An invalid duration counts as Rook's default.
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

func durationIn(content map[string]any, key string, fallback time.Duration) time.Duration {
	text, _, _ := unstructured.NestedString(content, key)
	if duration, err := time.ParseDuration(text); err == nil && duration >= 0 {
		return duration
	}
	return fallback
}
