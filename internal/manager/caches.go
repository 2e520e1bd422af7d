package manager

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	toolscache "k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"github.com/rook-clusterset/rook-clusterset/internal/caches"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
)

// otherCaches are those besides the cache of the manager, which has only one selector for each kind.
type otherCaches struct {
	prepared, operators, overrides, peerTokens cache.Cache
}

// addCaches adds the other caches and all indexes, and lets the scope follow the labels of the namespaces.
func addCaches(ctx context.Context, mgr ctrl.Manager, scope *kube.Scope) (c otherCaches, err error) {
	if c.prepared, err = addCache(ctx, mgr, caches.PreparedOptions(scope)); err != nil {
		return otherCaches{}, err
	}
	if c.operators, err = addCache(ctx, mgr, caches.OperatorOptions(scope)); err != nil {
		return otherCaches{}, err
	}
	if c.overrides, err = addCache(ctx, mgr, caches.OverrideOptions(scope)); err != nil {
		return otherCaches{}, err
	}
	if c.peerTokens, err = addCache(ctx, mgr, caches.PeerTokenOptions(scope)); err != nil {
		return otherCaches{}, err
	}
	return c, errors.Join(view.Index(ctx, mgr.GetFieldIndexer()), view.IndexPrepared(ctx, c.prepared),
		followNamespaces(ctx, mgr.GetCache(), scope))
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

// awaited is a cache that has to sync before the manager starts the watch of kinds, without which a replica is not
// ready.
type awaited struct{ cache.Cache }

func (c awaited) GetCache() cache.Cache { return c.Cache }

// followNamespaces makes the scope contain the namespaces in the cache, which holds only those of caches.IsInScope.
func followNamespaces(ctx context.Context, c cache.Cache, scope *kube.Scope) error {
	informer, err := c.GetInformer(ctx, &corev1.Namespace{}, cache.BlockUntilSynced(false))
	if err != nil {
		return fmt.Errorf("watch the namespaces: %w", err)
	}
	set := func(isInScope bool) func(any) {
		return func(object any) {
			if name, err := toolscache.DeletionHandlingObjectToName(object); err == nil {
				scope.Set(name.Name, isInScope)
			}
		}
	}
	handler, err := informer.AddEventHandler(
		toolscache.ResourceEventHandlerFuncs{AddFunc: set(true), DeleteFunc: set(false)})
	if err != nil {
		return fmt.Errorf("follow the namespaces: %w", err)
	}
	go func() {
		select {
		case <-handler.HasSyncedChecker().Done():
			scope.Start()
		case <-ctx.Done():
		}
	}()
	return nil
}
