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

// latestTimeout is how long LatestMonEndpoints waits for the API server before it falls back to the cache. It is short
// because Rook is waiting for the admission response in the meantime.
const latestTimeout = 1500 * time.Millisecond

// MonEndpoints returns the rook-ceph-mon-endpoints ConfigMap from the cache, or nil if it doesn't exist.
func (v *View) MonEndpoints(ctx context.Context, namespace string) (*corev1.ConfigMap, error) {
	return kube.Get(ctx, v.from.Cached, namespace, rook.MonEndpointsName, "ConfigMap", &corev1.ConfigMap{})
}

// LatestMonEndpoints reads the rook-ceph-mon-endpoints ConfigMap from the API server. The cache isn't fresh enough,
// because Rook writes the ConfigMap only milliseconds before the objects that depend on it.
//
// If the read fails, it returns the cached ConfigMap and sets latest to false. The cached copy is good enough for
// correcting a mon list, but not for admitting a new mon.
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

// RookMemory returns what is known about the copy of the mon list that Rook's operator keeps in memory, in particular
// which of its addresses are outdated.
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
