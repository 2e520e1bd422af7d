package mcs

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// servicePlan says what to do about the ClusterIP Service behind a ServiceExport. At most one field is set.
type servicePlan struct {
	// unusable explains why the Service must not be exported.
	unusable reason.Reason
	apply    *corev1.Service
	// awaitsAllocation is true if the Service needs an update that has to wait until the export has its address.
	awaitsAllocation bool
}

// planService decides whether a daemon's Service has to be created or updated. It never changes a mon's Service, which
// belongs to Rook.
func planService(cluster inventory.Cluster, daemon rook.Daemon, o resolver.Objects) servicePlan {
	if why := whyUnusable(daemon, o.Service); why != "" {
		detail := fmt.Sprintf("Service %s %s", daemon.Key(), why)
		return servicePlan{unusable: reason.Reason{Code: reason.ServiceUnexpected, Detail: detail}}
	}
	if daemon.Type == rook.Mon {
		return servicePlan{}
	}
	wanted := services.NewClusterIP(daemon, cluster)
	if o.Service == nil {
		return servicePlan{apply: wanted}
	}
	services.KeepPorts(wanted, o.Service)
	switch {
	case !services.NeedsUpdate(o.Service, wanted, cluster.Settings):
		return servicePlan{}
	case o.Export.Exists && !o.Export.Ready():
		// Changing the Service while Globalnet is allocating its address can cause a second allocation.
		return servicePlan{awaitsAllocation: true}
	}
	return servicePlan{apply: wanted}
}

func whyUnusable(daemon rook.Daemon, service *corev1.Service) string {
	switch {
	case service == nil:
	case daemon.Type != rook.Mon && !v1alpha1.IsManaged(service.Labels):
		return "was not created by rook-clusterset"
	case service.Spec.Type != "" && service.Spec.Type != corev1.ServiceTypeClusterIP,
		service.Spec.ClusterIP == corev1.ClusterIPNone:
		return "is not of type ClusterIP, or is headless"
	}
	return ""
}
