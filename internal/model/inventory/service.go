package inventory

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// IsMonServiceOf reports whether Rook created the Service for one of this CephCluster's mons.
func IsMonServiceOf(service *corev1.Service, cluster Cluster) bool {
	return rook.MonPort(service) != 0 && cluster.UID != "" && rook.OwnerCluster(service) == cluster.UID
}

// ServiceApp returns the value of rook.AppLabel for the Services of this type of daemon.
//
// A mgr's Service doesn't get Rook's value, because Rook adds mgr_role=active to the selector of every Service that has
// it (rook v1.20 pkg/operator/ceph/cluster/mgr/mgr.go). After a mgr failover, Rook takes up to 15 seconds to move that
// label, and the new active mgr would be unreachable until then.
func ServiceApp(t rook.Type) string {
	if t == rook.Mgr {
		return v1alpha1.Manager + "-" + string(rook.Mgr)
	}
	return t.App()
}
