package rook

import (
	"encoding/json"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
)

// The result of Rook's prepare Job, which names the OSDs on a node or PVC before Rook creates their Deployments (rook
// v1.18 to v1.20 pkg/operator/ceph/cluster/osd/status.go).
const (
	// PrepareStatusLabel with the value PrepareStatusValue is on the ConfigMap rook-ceph-osd-<node>-status.
	PrepareStatusLabel = "status"
	PrepareStatusValue = "provisioning"

	prepareStatusKey = "status"
	prepareCompleted = "completed"

	// maxPrepared is more than the number of OSDs on a node, and maxOSDID more than any OSD ID.
	maxPrepared = 500
	maxOSDID    = 99999
)

type prepareStatus struct {
	OSDs []struct {
		ID int `json:"id"`
	} `json:"osds"`
	Status string `json:"status"`
}

// readPrepared returns the result of a completed prepare Job, or an empty one.
func readPrepared(configMap *corev1.ConfigMap) (status prepareStatus) {
	if json.Unmarshal([]byte(configMap.Data[prepareStatusKey]), &status) != nil || status.Status != prepareCompleted {
		return prepareStatus{}
	}
	status.OSDs = status.OSDs[:min(len(status.OSDs), maxPrepared)]
	return status
}

// PreparedOSDs returns the sorted IDs of the OSDs in the result of a completed prepare Job, or nothing.
func PreparedOSDs(configMap *corev1.ConfigMap) []string {
	var ids []int
	for _, osd := range readPrepared(configMap).OSDs {
		if osd.ID >= 0 && osd.ID <= maxOSDID {
			ids = append(ids, osd.ID)
		}
	}
	slices.Sort(ids)
	var texts []string
	for _, id := range slices.Compact(ids) {
		texts = append(texts, strconv.Itoa(id))
	}
	return texts
}

// TrimPrepared keeps what PreparedOSDs reads.
func TrimPrepared(configMap *corev1.ConfigMap) *corev1.ConfigMap {
	trimmed := &corev1.ConfigMap{ObjectMeta: TrimMeta(configMap.ObjectMeta)}
	if text, err := json.Marshal(readPrepared(configMap)); err == nil {
		trimmed.Data = map[string]string{prepareStatusKey: string(text)}
	}
	return trimmed
}
