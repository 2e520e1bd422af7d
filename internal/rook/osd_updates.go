package rook

import "k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

// OSDUpdates are the settings of a CephCluster for the updates of its OSDs (rook v1.20
// pkg/operator/ceph/cluster/osd/update.go).
type OSDUpdates struct {
	// IgnoresCeph is the field because of which Rook stops an OSD without the consent of ok-to-stop, or empty.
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

// Limit returns how many OSDs Rook restarts at once at most.
func (o OSDUpdates) Limit() int {
	const defaultLimit = 20
	if o.MaxParallel <= 0 {
		return defaultLimit
	}
	return o.MaxParallel
}
