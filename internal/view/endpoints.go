package view

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// latestTimeout limits the time of the API server. After that, the cache is used, because Rook waits.
const latestTimeout = 1500 * time.Millisecond

// MonEndpoints returns the ConfigMap with the mon addresses from the cache, or nil.
func (v *View) MonEndpoints(ctx context.Context, namespace string) (*corev1.ConfigMap, error) {
	return get(ctx, v.from.Cached, namespace, rook.MonEndpointsName, "ConfigMap", &corev1.ConfigMap{})
}

// LatestMonEndpoints returns the ConfigMap from the API server, because Rook writes it milliseconds before objects that depend on it.
// If the API server does not answer, it returns the cached one and latest is false. That is good enough for a correction, but not for
// the creation of a mon.
func (v *View) LatestMonEndpoints(ctx context.Context, namespace string) (endpoints *corev1.ConfigMap, latest bool, err error) {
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

// RookMemory returns the outdated mon addresses in the memory of Rook's operator. It reads them from the API server, because Rook
// writes its mon list milliseconds before objects that depend on it. If the API server does not answer, it returns the last result.
func (v *View) RookMemory(ctx context.Context, namespace string) (monlist.RookMemory, error) {
	latest, err := v.latestMemory(ctx, namespace)
	if err == nil {
		v.rookMemory.Store(namespace, latest)
		return latest, nil
	}
	last, _ := v.rookMemory.Load(namespace)
	if memory, ok := last.(monlist.RookMemory); ok {
		return memory, nil
	}
	return monlist.RookMemory{}, fmt.Errorf("read the mon addresses in Rook's memory: %w", err)
}

// latestMemory reads only the object of the current CephCluster, because that of a deleted one can remain.
func (v *View) latestMemory(ctx context.Context, namespace string) (monlist.RookMemory, error) {
	ctx, cancel := context.WithTimeout(ctx, latestTimeout)
	defer cancel()
	found, err := v.latestAddresses(ctx, namespace)
	if err != nil {
		return monlist.RookMemory{}, err
	}
	cluster, err := v.oldestCluster(ctx, v.kinds, namespace)
	if err != nil {
		return monlist.RookMemory{}, err
	}
	uid, err := v.namespaceUID(ctx, namespace)
	latest := monlist.ReadRookMemory(nil, "", uid)
	for i := range found {
		if cluster != nil && found[i].GetName() == cluster.GetName() && !IsRestored(&found[i]) {
			stored, _, _ := unstructured.NestedStringMap(found[i].Object, "status", "rookMemory")
			latest = monlist.ReadRookMemory(stored, found[i].GetResourceVersion(), uid)
		}
	}
	return latest, err
}
