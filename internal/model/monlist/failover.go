package monlist

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// FailoverUnderWay reports whether Rook is replacing a mon. The CephCluster's phase stays Ready during a failover, so
// we look for the traces of its steps (rook v1.20 pkg/operator/ceph/cluster/mon/health.go):
//
//  1. Rook marks the old mon as out of quorum, and scales it to 0.
//  2. It creates the Service of the next letter, lists the new mon, and creates its Deployment.
//  3. It removes the old mon's entry, Service and Deployment.
func FailoverUnderWay(cluster inventory.Cluster, endpoints *corev1.ConfigMap, mons map[string]inventory.Observed) bool {
	if endpoints == nil {
		return false
	}
	listed := ListedDaemons(endpoints)
	for id, m := range mons {
		hasObjects := m.Deployed || len(m.ClusterIPs) > 0
		isUnlisted := hasObjects && !listed[id].IsValid()
		// A move counts too, because the migration makes Rook reload the list itself once the move has ended.
		if m.Stopped || m.Move != nil || isUnlisted {
			return true
		}
	}
	for id := range listed {
		// A floating mon has a different kind of Deployment, so it never counts as deployed.
		if m := mons[id]; !m.Deployed && !m.Floating {
			return true
		}
	}
	hasMonOutOfQuorum := strings.Trim(endpoints.Data[rook.EndpointsOutOfQuorum], ", ") != ""
	hasExtraMon := cluster.MonCount > 0 && len(listed) > cluster.MonCount
	return hasMonOutOfQuorum || hasExtraMon
}
