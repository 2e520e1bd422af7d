package view

import (
	"cmp"
	"context"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Cluster returns the CephCluster that Rook manages in the namespace, together with the settings from other objects
// that affect it. It returns nil if the namespace has no CephCluster.
func (v *View) Cluster(ctx context.Context, namespace string) (*inventory.Cluster, error) {
	found, err := oldestCluster(ctx, v.kinds, namespace)
	if err != nil {
		return nil, err
	}
	if found == nil {
		return nil, nil
	}
	provider, err := v.provider(ctx, namespace)
	if err != nil {
		return nil, err
	}
	ofMons := []client.ListOption{client.InNamespace(namespace), resolver.OnlyMons}
	mons, err := listDeployments(ctx, v.from.Cached, ofMons...)
	if err != nil {
		return nil, err
	}
	services, err := daemonServices(ctx, v.from.Cached, ofMons...)
	if err != nil {
		return nil, err
	}
	cluster := readCluster(found, provider, mons)
	if cluster.Settings, err = settingsWith(ctx, v.from.Cached, namespace, found); err != nil {
		return nil, err
	}
	return &cluster, v.addSettings(ctx, &cluster, provider, services, mons)
}

// LatestCluster reads the CephCluster from the API server, and returns nil if there isn't one. Unlike Cluster, it
// doesn't fill in Rook's version or the settings that come from other objects.
func (v *View) LatestCluster(ctx context.Context, namespace string) (*inventory.Cluster, error) {
	found, err := oldestCluster(ctx, kube.Reader{Objects: v.from.Live, Installed: v.kinds.Installed}, namespace)
	if err != nil {
		return nil, err
	}
	if found == nil {
		return nil, nil
	}
	provider, err := v.provider(ctx, namespace)
	if err != nil {
		return nil, err
	}
	return new(readCluster(found, provider, nil)), nil
}

// oldestCluster returns the oldest CephCluster in the namespace, or nil. That is the one that Rook manages, because
// Rook rejects any further CephCluster in the same namespace.
func oldestCluster(ctx context.Context, reader kube.Reader, namespace string) (*unstructured.Unstructured, error) {
	oldest, _, err := clustersByAge(ctx, reader, namespace)
	return oldest, err
}

// clustersByAge is like oldestCluster, and also returns the other CephClusters in the namespace.
func clustersByAge(
	ctx context.Context, reader kube.Reader, namespace string,
) (oldest *unstructured.Unstructured, others []unstructured.Unstructured, err error) {
	found, err := reader.List(ctx, kube.CephCluster, client.InNamespace(namespace))
	if err != nil {
		return nil, nil, kube.Failed(err, "look for the CephCluster of %s", namespace)
	}
	if len(found) == 0 {
		return nil, nil, nil
	}
	found = slices.SortedFunc(slices.Values(found), func(a, b unstructured.Unstructured) int {
		byAge := a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time)
		return cmp.Or(byAge, strings.Compare(a.GetName(), b.GetName()))
	})
	return &found[0], found[1:], nil
}

// readCluster converts a CephCluster object. It adds the provider's properties and Rook's version, which it takes from
// a label on the Deployments.
func readCluster(
	u *unstructured.Unstructured, provider resolver.Selected, deployments []appsv1.Deployment,
) inventory.Cluster {
	cluster := inventory.ReadCluster(u)
	cluster.Provider = provider.Properties()
	for i := range deployments {
		version := deployments[i].Labels[rook.RookVersionLabel]
		if version == "" {
			continue
		}
		cluster.RookVersion = version
		// While Rook is being upgraded, some Deployments still carry the old version, so the first supported version
		// wins.
		if !cluster.RookTooOld() {
			break
		}
	}
	return cluster
}
