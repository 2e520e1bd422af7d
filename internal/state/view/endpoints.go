package view

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// latestTimeout limits the time of the API server. After that, the cache is used, because Rook waits.
const latestTimeout = 1500 * time.Millisecond

// MonEndpoints returns the ConfigMap with the mon addresses from the cache, or nil.
func (v *View) MonEndpoints(ctx context.Context, namespace string) (*corev1.ConfigMap, error) {
	return kube.Get(ctx, v.from.Cached, namespace, rook.MonEndpointsName, "ConfigMap", &corev1.ConfigMap{})
}

// LatestMonEndpoints returns the ConfigMap from the API server, because Rook writes it milliseconds before objects that
// depend on it. If the API server does not answer, it returns the cached one and latest is false. That is good enough
// for a correction, but not for the creation of a mon.
func (v *View) LatestMonEndpoints(
	ctx context.Context, namespace string,
) (endpoints *corev1.ConfigMap, latest bool, err error) {
	// +guard=latest-mon-endpoints
	live, cancel := context.WithTimeout(ctx, latestTimeout)
	defer cancel()
	endpoints, err = v.Uncached().MonEndpoints(live, namespace)
	if err == nil {
		return endpoints, true, nil
	}
	logf.FromContext(ctx).Error(err, "Failed to read the mon endpoints from the API server, using the cache")
	endpoints, err = v.MonEndpoints(ctx, namespace)
	return endpoints, false, err
}

// RookMemory returns the outdated mon addresses in the memory of Rook's operator.
func (v *View) RookMemory(ctx context.Context, namespace string) (monlist.RookMemory, error) {
	cluster, err := oldestCluster(ctx, v.kinds, namespace)
	if err != nil {
		return monlist.RookMemory{}, err
	}
	name := ""
	if cluster != nil {
		name = cluster.GetName()
	}
	return v.records.RookMemory(ctx, namespace, name)
}
