package rbd

import (
	"context"
	"slices"
)

const (
	// MapOptionsKey in the metadata of an image has the options with which the kernel maps it, separated by commas. It
	// replaces the value of the pool and that of the cluster. Ceph mirrors it, and clones inherit it.
	MapOptionsKey = "conf_rbd_default_map_options"
	// LockFeature makes a snapshot wait for the writes of the client that has the image mapped.
	LockFeature = "exclusive-lock"
)

// HasLock returns whether the image has LockFeature. A mapping that is older than the feature ignores it.
func (i Image) HasLock() bool { return slices.Contains(i.Features, LockFeature) }

// EnableLock gives an image LockFeature.
func (p Pool) EnableLock(ctx context.Context, image string) error {
	return p.do(ctx, "enable_lock", image)
}

// InheritedMapOptions returns the map options of the pool's images that have no MapOptionsKey.
func (p Pool) InheritedMapOptions(ctx context.Context) (string, error) {
	return ask[string](ctx, p, "inherited_map_options")
}
