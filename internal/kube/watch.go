package kube

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// retryPause is how long to wait before retrying an informer that failed to start. That can happen because the API
	// server only serves a new CRD a moment after it is established.
	retryPause = time.Second
	// resyncPause is how often the kinds are checked even if no CRD changes. It picks up a kind that the manager has
	// since been allowed to read, because RBAC changes aren't watched.
	resyncPause = time.Minute
	// syncTimeout bounds how long a probe waits for caches that have not synced.
	syncTimeout = 500 * time.Millisecond
)

// Watch finds out which kinds are served, and runs an informer for each. It runs on every replica.
type Watch struct {
	wanted []Kind
	cache  cache.Cache
	log    logr.Logger
	listed chan struct{}
	// synced never goes back to false. Otherwise, installing a CRD would make every replica unready until its objects
	// had been listed.
	synced atomic.Bool
	// list requests one object of a kind from the API server.
	list   func(context.Context, schema.GroupVersionKind) error
	resync time.Duration

	mu          sync.Mutex
	watched     map[schema.GroupKind]schema.GroupVersionKind
	subscribers []func(schema.GroupVersionKind)
	onLoss      []func(schema.GroupKind)
}

// NewWatch returns a Watch of the kinds that the manager starts.
func NewWatch(mgr ctrl.Manager, wanted []Kind) (*Watch, error) {
	live := mgr.GetAPIReader()
	k := newWatch(mgr.GetCache(), func(ctx context.Context, gvk schema.GroupVersionKind) error {
		found := &metav1.PartialObjectMetadataList{}
		found.SetGroupVersionKind(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
		return live.List(ctx, found, client.Limit(1))
	}, mgr.GetLogger().WithName("crds"), wanted)
	return k, mgr.Add(k)
}

func newWatch(
	c cache.Cache, list func(context.Context, schema.GroupVersionKind) error, log logr.Logger, wanted []Kind,
) *Watch {
	return &Watch{wanted: wanted, cache: c, log: log, listed: make(chan struct{}), list: list, resync: resyncPause}
}

// NeedLeaderElection implements manager.LeaderElectionRunnable: admission needs the kinds on every replica.
func (*Watch) NeedLeaderElection() bool { return false }

// InstalledAs implements Installed.
func (k *Watch) InstalledAs(gk schema.GroupKind) (schema.GroupVersionKind, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	gvk, ok := k.watched[gk]
	return gvk, ok
}

// Wait implements Installed. Once the kinds are known, it succeeds even if the context has ended, because callers fall
// back to the cache after a read from the API server has used up their deadline.
func (k *Watch) Wait(ctx context.Context) error {
	select {
	case <-k.listed:
	case <-ctx.Done():
	}
	select {
	case <-k.listed:
		return nil
	default:
		return fmt.Errorf("wait for the kinds that are served: %w", ctx.Err())
	}
}

// Ready is a readiness check. It succeeds when the served kinds are known and the caches have synced.
func (k *Watch) Ready(req *http.Request) error {
	if k.synced.Load() {
		return nil
	}
	ctx, cancel := context.WithTimeout(req.Context(), syncTimeout)
	defer cancel()
	if err := k.Wait(ctx); err != nil {
		return err
	}
	if !k.cache.WaitForCacheSync(ctx) {
		return errors.New("the caches are not synced yet")
	}
	k.synced.Store(true)
	return nil
}

// Subscribe calls f for each kind that is being watched, now or later. It calls f again when a kind's version changes
// or its CRD is reinstalled, because the kind then has a new informer.
func (k *Watch) Subscribe(f func(schema.GroupVersionKind)) {
	k.mu.Lock()
	k.subscribers = append(k.subscribers, f)
	watched := slices.Collect(maps.Values(k.watched))
	k.mu.Unlock()
	for _, gvk := range watched {
		f(gvk)
	}
}

// SubscribeLoss calls the function for each kind that is removed.
func (k *Watch) SubscribeLoss(f func(schema.GroupKind)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.onLoss = append(k.onLoss, f)
}

// Start watches the CustomResourceDefinitions until the context ends.
func (k *Watch) Start(ctx context.Context) error {
	changed := make(chan struct{}, 1)
	notify := func(any) {
		select {
		case changed <- struct{}{}:
		default:
		}
	}
	informer, err := k.cache.GetInformer(ctx, &apiextensionsv1.CustomResourceDefinition{})
	if err == nil {
		_, err = informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
			AddFunc: notify, UpdateFunc: func(_, object any) { notify(object) }, DeleteFunc: notify,
		})
	}
	if err != nil {
		return fmt.Errorf("watch CustomResourceDefinitions: %w", err)
	}
	for first := true; ; first = false {
		watched, pause := k.follow(ctx)
		k.mu.Lock()
		before := k.watched
		k.watched = watched
		subscribers := slices.Clone(k.subscribers)
		onLoss := slices.Clone(k.onLoss)
		k.mu.Unlock()
		if first {
			// Close the channel before calling the subscribers, because they may block on it.
			close(k.listed)
		}
		for _, kind := range k.wanted {
			was, is := before[kind.GroupKind], watched[kind.GroupKind]
			isExpected := kind.Needed || kind.Own
			switch {
			case !is.Empty() && is != was:
				k.log.Info("Kind is watched", "kind", kind.String(), "version", is.Version)
				for _, f := range subscribers {
					f(is)
				}
			case is.Empty() && !was.Empty():
				k.log.Info("Kind is no longer installed", "kind", kind.String(), "needed", kind.Needed)
				for _, f := range onLoss {
					f(kind.GroupKind)
				}
			case first && is.Empty() && isExpected:
				k.log.Info("Waiting for a kind that is not installed", "kind", kind.String())
			}
		}
		select {
		case <-changed:
		case <-time.After(pause):
		case <-ctx.Done():
			return nil
		}
	}
}

// follow starts and stops informers as CRDs change. It returns the watched versions, and when to try again.
func (k *Watch) follow(
	ctx context.Context,
) (watched map[schema.GroupKind]schema.GroupVersionKind, pause time.Duration) {
	watched = map[schema.GroupKind]schema.GroupVersionKind{}
	pause = k.resync
	for _, kind := range k.wanted {
		was, _ := k.InstalledAs(kind.GroupKind)
		is, err := k.pick(ctx, kind, was.Version)
		if err != nil {
			is = was
		} else if is != was {
			if err = k.replace(ctx, kind, was, is); err != nil {
				is = schema.GroupVersionKind{}
			}
		}
		if err != nil {
			k.log.Info("Failed to watch a kind, retrying", "kind", kind.String(), "reason", err.Error())
			pause = min(pause, retryPause)
		}
		if !is.Empty() {
			watched[kind.GroupKind] = is
		}
	}
	return watched, pause
}

// pick returns the version in which to watch a kind: the one that is already watched if it is still served, and
// otherwise the most preferred one. The result is empty if the CRD isn't installed. It is also empty for an optional
// kind that the manager isn't allowed to read, because that informer would never sync and would block all reads.
func (k *Watch) pick(ctx context.Context, kind Kind, watched string) (schema.GroupVersionKind, error) {
	crd := &apiextensionsv1.CustomResourceDefinition{}
	if err := k.cache.Get(ctx, types.NamespacedName{Name: kind.Plural + "." + kind.Group}, crd); err != nil {
		return schema.GroupVersionKind{}, client.IgnoreNotFound(err)
	}
	established := apihelpers.IsCRDConditionTrue(crd, apiextensionsv1.Established)
	for _, version := range append([]string{watched}, kind.Versions...) {
		isUsable := established || version == watched
		if !apihelpers.HasServedCRDVersion(crd, version) || !isUsable {
			continue
		}
		gvk := kind.WithVersion(version)
		if version != watched && !kind.Needed {
			if err := k.list(ctx, gvk); apierrors.IsForbidden(err) {
				k.log.Error(err, "No right to read an optional kind, so it is ignored", "kind", kind.String())
				return schema.GroupVersionKind{}, nil
			}
		}
		return gvk, nil
	}
	return schema.GroupVersionKind{}, nil
}

// replace stops the informer of one version of a kind and starts that of another. Either can be empty. It does not wait
// until the new informer has synced.
func (k *Watch) replace(ctx context.Context, kind Kind, old, gvk schema.GroupVersionKind) error {
	if !old.Empty() {
		// Otherwise the informer would log an error at each attempt to list the kind.
		if err := k.cache.RemoveInformer(ctx, Object(old)); err != nil {
			return fmt.Errorf("end the watch of %s: %w", old, err)
		}
	}
	if gvk.Empty() {
		return nil
	}
	if _, err := k.cache.GetInformer(ctx, Object(gvk), cache.BlockUntilSynced(false)); err != nil {
		return fmt.Errorf("watch %s: %w", gvk, err)
	}
	for field, of := range kind.Indexes {
		if err := k.cache.IndexField(ctx, Object(gvk), field, of); err != nil {
			return fmt.Errorf("index %s by %s: %w", gvk, field, err)
		}
	}
	return nil
}
