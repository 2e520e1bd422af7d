package inventory

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// IsMonServiceOf returns whether Rook created the Service for a mon of the CephCluster.
func IsMonServiceOf(service *corev1.Service, cluster Cluster) bool {
	return rook.MonPort(service) != 0 && cluster.UID != "" && rook.OwnerCluster(service) == cluster.UID
}

// ServiceApp returns the value of AppLabel for the Services of daemons of the type. That of a mgr differs from App,
// because Rook adds mgr_role=active to the selector of each Service with that value (rook v1.20
// pkg/operator/ceph/cluster/mgr/mgr.go). Rook moves that label up to 15 s after a failover, and the new active mgr
// could not be reached meanwhile.
func ServiceApp(t rook.Type) string {
	if t == rook.Mgr {
		return v1alpha1.Manager + "-" + string(rook.Mgr)
	}
	return t.App()
}
