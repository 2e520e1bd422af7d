package rook

import "k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

// OSDUpdates are the settings of a CephCluster for the updates of its OSDs (rook v1.20
// pkg/operator/ceph/cluster/osd/update.go).
type OSDUpdates struct {
	// IgnoresCeph names the field that makes Rook stop an OSD even if "ceph osd ok-to-stop" fails. It is empty if no
	// such field is set.
	IgnoresCeph string
	// MaxParallel is spec.storage.osdMaxUpdatesInParallel, or zero.
	MaxParallel int
	// WaitsForCleanPGs is spec.upgradeOSDRequiresHealthyPGs.
	WaitsForCleanPGs bool
}

// ReadOSDUpdates reads a CephCluster.
func ReadOSDUpdates(u *unstructured.Unstructured) OSDUpdates {
	var updates OSDUpdates
	for _, field := range []string{"continueUpgradeAfterChecksEvenIfNotHealthy", "skipUpgradeChecks"} {
		if isSet, _, _ := unstructured.NestedBool(u.Object, "spec", field); isSet {
			updates.IgnoresCeph = "spec." + field
		}
	}
	limit, _, _ := unstructured.NestedInt64(u.Object, "spec", "storage", "osdMaxUpdatesInParallel")
	updates.MaxParallel = int(limit)
	updates.WaitsForCleanPGs, _, _ = unstructured.NestedBool(u.Object, "spec", "upgradeOSDRequiresHealthyPGs")
	return updates
}

// Limit returns the maximum number of OSDs that Rook restarts at the same time.
func (o OSDUpdates) Limit() int {
	const defaultLimit = 20
	if o.MaxParallel <= 0 {
		return defaultLimit
	}
	return o.MaxParallel
}
