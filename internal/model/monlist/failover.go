package monlist

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// FailoverUnderWay returns whether Rook is replacing a mon. The phase of the CephCluster stays Ready during a failover,
// so the objects have to show it. Rook marks the mon as out of quorum and scales it to 0. It creates the Service of the
// next letter, lists that mon and creates its Deployment. Last, it removes the old mon's entry, Service and Deployment
// (rook v1.20 pkg/operator/ceph/cluster/mon/health.go).
func FailoverUnderWay(cluster inventory.Cluster, endpoints *corev1.ConfigMap, mons map[string]inventory.Observed) bool {
	if endpoints == nil {
		return false
	}
	listed := ListedDaemons(endpoints)
	for id, m := range mons {
		// The migration makes Rook read the list when the move has ended.
		if m.Stopped || m.Move != nil || !listed[id].IsValid() && (m.Deployed || len(m.ClusterIPs) > 0) {
			return true
		}
	}
	for id := range listed {
		// A floating mon, which keeps its ClusterIP, has a Deployment of another kind.
		if m := mons[id]; !m.Deployed && !m.Floating {
			return true
		}
	}
	hasMonOutOfQuorum := strings.Trim(endpoints.Data[rook.EndpointsOutOfQuorum], ", ") != ""
	hasExtraMon := cluster.MonCount > 0 && len(listed) > cluster.MonCount
	return hasMonOutOfQuorum || hasExtraMon
}
