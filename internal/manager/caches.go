package manager

import (
	"context"
	"errors"
	"fmt"

	rbacv1 "k8s.io/api/rbac/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"github.com/rook-clusterset/rook-clusterset/internal/state/caches"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

// otherCaches are the caches in addition to the main one. They are needed because a cache can only have one selector
// for each kind.
type otherCaches struct {
	prepared, operators, overrides, peerTokens cache.Cache
}

// addCaches adds the other caches and all indexes.
func addCaches(ctx context.Context, mgr ctrl.Manager, namespaces []string) (c otherCaches, err error) {
	if c.prepared, err = addCache(ctx, mgr, caches.PreparedOptions(namespaces)); err != nil {
		return otherCaches{}, err
	}
	if c.operators, err = addCache(ctx, mgr, caches.OperatorOptions()); err != nil {
		return otherCaches{}, err
	}
	if c.overrides, err = addCache(ctx, mgr, caches.OverrideOptions(namespaces)); err != nil {
		return otherCaches{}, err
	}
	if c.peerTokens, err = addCache(ctx, mgr, caches.PeerTokenOptions(namespaces)); err != nil {
		return otherCaches{}, err
	}
	if _, err := mgr.GetCache().GetInformer(ctx, &rbacv1.RoleBinding{}, cache.BlockUntilSynced(false)); err != nil {
		return otherCaches{}, fmt.Errorf("watch the RoleBindings: %w", err)
	}
	return c, errors.Join(view.Index(ctx, mgr.GetFieldIndexer()), view.IndexPrepared(ctx, c.prepared))
}

func addCache(ctx context.Context, mgr ctrl.Manager, options cache.Options) (cache.Cache, error) {
	options.HTTPClient = mgr.GetHTTPClient()
	options.Scheme = mgr.GetScheme()
	options.Mapper = mgr.GetRESTMapper()
	added, err := cache.New(mgr.GetConfig(), options)
	if err != nil {
		return nil, fmt.Errorf("set up a cache: %w", err)
	}
	for object := range options.ByObject {
		if _, err := added.GetInformer(ctx, object, cache.BlockUntilSynced(false)); err != nil {
			return nil, fmt.Errorf("watch %T: %w", object, err)
		}
	}
	if err := mgr.Add(awaited{added}); err != nil {
		return nil, fmt.Errorf("add a cache to the manager: %w", err)
	}
	return added, nil
}

// awaited makes controller-runtime treat an additional cache like its own, and wait for it to sync before it starts
// kube.Watch. A replica therefore isn't ready until all caches have synced.
type awaited struct{ cache.Cache }

func (c awaited) GetCache() cache.Cache { return c.Cache }
