package view

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// addDeferral works out whether the migration is blocked or postponed in a cluster whose mons all still use their
// ClusterIPs, and sets CannotBegin, IsDeferred and ReplacesMon accordingly. Admission uses these fields to let Rook
// keep creating daemons with its usual addresses. services and deployments must include those of all mons.
func (v *View) addDeferral(
	ctx context.Context, cluster *inventory.Cluster, provider resolver.Provider, services []corev1.Service,
	deployments []appsv1.Deployment,
) error {
	if !cluster.WantsGlobalIPs() || !allMonsUseClusterIPs(services, deployments) {
		return nil
	}
	// The error can be ignored here, because the leader gets the same error and reports it.
	obstacle, _ := provider.Obstacle(ctx, rook.Daemon{Type: rook.Mon, Namespace: cluster.Namespace}, cluster.Settings)
	cluster.CannotBegin = obstacle != nil

	objects, err := v.records.Objects(ctx, cluster.Namespace)
	if err != nil {
		return err
	}
	cluster.IsDeferred = cluster.Settings.MigrationOff || slices.ContainsFunc(objects, func(o store.Object) bool {
		return o.Name == cluster.Name && o.Status.NewAddressesUnreachable
	})
	if !cluster.IsDeferred {
		return nil
	}
	return v.records.WithRecords(ctx, cluster.Namespace, func(records map[string]inventory.Record) {
		for _, record := range records {
			cluster.ReplacesMon = cluster.ReplacesMon || record.Migration.UnderWay()
		}
	})
}

// allMonsUseClusterIPs reports whether there is at least one mon and every mon advertises a ClusterIP of its own
// Service. It ignores mons on the host network, and the scaled-down Deployment that a mon failover can leave behind.
func allMonsUseClusterIPs(services []corev1.Service, deployments []appsv1.Deployment) bool {
	hasMons := false
	for i := range deployments {
		spec := deployments[i].Spec
		isLeftBehind := ptr.Deref(spec.Replicas, 1) == 0 &&
			!slices.ContainsFunc(services, func(s corev1.Service) bool { return s.Name == deployments[i].Name })
		if deployments[i].Labels[rook.AppLabel] != rook.MonApp || spec.Template.Spec.HostNetwork || isLeftBehind {
			continue
		}
		address, hasAddress := rook.Address(&deployments[i])
		servesAddress := func(s corev1.Service) bool {
			return s.Name == deployments[i].Name && slices.Contains(rook.ClusterIPs(&s), address)
		}
		if hasAddress && !slices.ContainsFunc(services, servesAddress) {
			return false
		}
		hasMons = hasMons || hasAddress
	}
	return hasMons
}
