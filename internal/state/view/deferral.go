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

// addDeferral sets the fields of a CephCluster that let Rook create daemons at its own addresses before the migration
// has begun, given the Services and Deployments of at least the mons.
func (v *View) addDeferral(
	ctx context.Context, cluster *inventory.Cluster, provider resolver.Provider, services []corev1.Service,
	deployments []appsv1.Deployment,
) error {
	if !cluster.WantsGlobalIPs() || !areAtClusterIPs(services, deployments) {
		return nil
	}
	// The leader reports an error.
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

// areAtClusterIPs returns whether there are mons, and each advertises a ClusterIP of its Service. It ignores a mon on
// the host network, and the stopped Deployment that a failover can leave behind.
func areAtClusterIPs(services []corev1.Service, deployments []appsv1.Deployment) bool {
	hasMons := false
	for i := range deployments {
		spec := deployments[i].Spec
		isLeftBehind := ptr.Deref(spec.Replicas, 1) == 0 &&
			!slices.ContainsFunc(services, func(s corev1.Service) bool { return s.Name == deployments[i].Name })
		if deployments[i].Labels[rook.AppLabel] != rook.MonApp || spec.Template.Spec.HostNetwork || isLeftBehind {
			continue
		}
		address, hasAddress := rook.Address(&deployments[i])
		hasIt := func(s corev1.Service) bool {
			return s.Name == deployments[i].Name && slices.Contains(rook.ClusterIPs(&s), address)
		}
		if hasAddress && !slices.ContainsFunc(services, hasIt) {
			return false
		}
		hasMons = hasMons || hasAddress
	}
	return hasMons
}
