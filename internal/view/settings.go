package view

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/settings"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Settings returns what the admin asks for in a namespace.
func (v *View) Settings(ctx context.Context, namespace string) (settings.Namespace, error) {
	cluster, err := oldestCluster(ctx, v.kinds, namespace)
	if err != nil {
		return settings.Namespace{}, err
	}
	return settingsWith(ctx, v.from.Cached, namespace, cluster)
}

// settingsWith is Settings for a caller that has the CephCluster, which can be nil.
func settingsWith(
	ctx context.Context, from client.Reader, namespace string, cluster *unstructured.Unstructured,
) (asked settings.Namespace, err error) {
	found, err := kube.Get(ctx, from, "", namespace, "Namespace", &corev1.Namespace{})
	if found != nil {
		asked = settings.Read(found)
	}
	if cluster != nil {
		asked.AddCluster(cluster)
	}
	return asked, err
}

// cannotBegin returns Cluster.CannotBegin, given the Services and Deployments of at least the mons.
func cannotBegin(
	ctx context.Context, cluster *inventory.Cluster, provider resolver.Provider, services []corev1.Service,
	deployments []appsv1.Deployment,
) bool {
	hasMons := false
	for i := range deployments {
		if deployments[i].Labels[rook.AppLabel] != rook.MonApp {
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
	if !hasMons || !cluster.WantsGlobalIPs() {
		return false
	}
	// The leader reports an error.
	obstacle, _ := provider.Obstacle(ctx, rook.Daemon{Type: rook.Mon, Namespace: cluster.Namespace}, cluster.Settings)
	return obstacle != nil
}
