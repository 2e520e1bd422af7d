// Package view reads the state of a namespace and its daemons from the objects of Rook, the exports of the provider and
// the records of the store. All other packages use it, so that they see the same state. It decides nothing and writes
// nothing.
package view

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/semaphore"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/store"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Readers are the sources of a View. A command uses the API server for all but Prepared.
type Readers struct {
	// Cached reads from the caches with caches.Options.
	Cached client.Reader
	// Live reads from the API server, for data that must not be outdated.
	Live client.Reader
	// Prepared reads from the cache with caches.PreparedOptions. It can be nil.
	Prepared client.Reader
	// Operators reads from the cache with caches.OperatorOptions, and Overrides from that with caches.OverrideOptions.
	// Both can be nil.
	Operators, Overrides client.Reader
	// PeerTokens reads from the cache with caches.PeerTokenOptions. It can be nil.
	PeerTokens client.Reader
}

// Options are the parts of a View.
type Options struct {
	Readers
	Installed kube.Installed
	Store     *store.Store
	Resolver  *resolver.Resolver
	// Scope has the namespaces whose objects the caches hold. It is nil if there are no caches.
	Scope *kube.Scope
	// ResolvesNewDaemons asks the provider for the global IP of a daemon that is about to take it. Otherwise the record
	// is used.
	ResolvesNewDaemons bool
}

// View reads the state of a cluster. What does not exist is nil or zero. An error means that the state is unknown.
// Returned objects belong to the cache and must not be changed.
type View struct {
	records  records
	resolver *resolver.Resolver
	// selected is the provider of all reads, or nil if each read selects it.
	selected *resolver.Selected

	from               Readers
	kinds              kube.Reader
	freshness          resolver.Freshness
	scope              *kube.Scope
	resolvesNewDaemons bool
	listingOperators   *semaphore.Weighted
}

// records is the part of store.Store that only reads.
type records interface {
	NamespaceUID(ctx context.Context, namespace string) (types.UID, error)
	Objects(ctx context.Context, namespace string) ([]store.Object, error)
	Record(ctx context.Context, namespace, name string) (inventory.Record, error)
	WithRecords(ctx context.Context, namespace string, read func(map[string]inventory.Record)) error
	Denials(ctx context.Context, namespace string, uid types.UID) ([]inventory.Denial, error)
	RookMemory(ctx context.Context, namespace, cluster string) (monlist.RookMemory, error)
}

// New returns a View.
func New(o Options) *View {
	return &View{
		records:            o.Store,
		resolver:           o.Resolver,
		from:               o.Readers,
		kinds:              kube.Reader{Objects: o.Cached, Installed: o.Installed},
		scope:              o.Scope,
		resolvesNewDaemons: o.ResolvesNewDaemons,
		listingOperators:   semaphore.NewWeighted(1),
	}
}

// With returns a View for one decision about one namespace, which uses this provider for all reads.
func (v *View) With(provider resolver.Selected) *View {
	with := *v
	with.selected = &provider
	return &with
}

func (v *View) provider(ctx context.Context, namespace string) (resolver.Selected, error) {
	if v.selected != nil {
		return *v.selected, nil
	}
	return v.resolver.For(ctx, namespace)
}

// Addresses returns the CephClusterAddresses of a namespace.
func (v *View) Addresses(ctx context.Context, namespace string) ([]store.Object, error) {
	return v.records.Objects(ctx, namespace)
}

// Uncached returns a View that only reads from the API server, for decisions that cannot be undone. Its objects have
// the same fields as those in the caches.
func (v *View) Uncached() *View {
	reader := kube.Paged{Reader: v.from.Live, Size: kube.PageSize, Keep: trimLive}
	live := *v
	live.from.Cached = reader
	live.kinds.Objects = reader
	live.freshness = resolver.Live
	live.scope = nil
	return &live
}

// Enabled returns whether the namespace is enabled. If the cache does not have the label, it asks the API server,
// because the namespace can have been enabled a moment ago. It returns true only when the caches hold the objects of
// the namespace.
func (v *View) Enabled(ctx context.Context, namespace string) (bool, error) {
	enabled, err := v.EnabledByCache(ctx, namespace)
	if err != nil {
		return false, err
	}
	if enabled {
		return true, nil
	}
	return v.isEnabled(ctx, v.from.Live, namespace)
}

func (v *View) isEnabled(ctx context.Context, from client.Reader, namespace string) (bool, error) {
	found, err := kube.Get(ctx, from, "", namespace, "Namespace", &corev1.Namespace{})
	if err != nil {
		return false, err
	}
	if found == nil || !settings.Read(found).Enabled {
		return false, nil
	}
	if err := v.AwaitCaches(ctx, namespace); err != nil {
		return false, err
	}
	return true, nil
}

// AwaitCaches returns when the caches hold all objects of a namespace that has a label of IsInScope.
func (v *View) AwaitCaches(ctx context.Context, namespace string) error {
	return v.scope.Await(ctx, namespace)
}

// LatestNamespace returns the Namespace from the API server, or nil if it doesn't exist.
func (v *View) LatestNamespace(ctx context.Context, name string) (*corev1.Namespace, error) {
	return kube.Get(ctx, v.from.Live, "", name, "Namespace", &corev1.Namespace{})
}

// EnabledByCache returns whether the namespace is enabled according to the cache. It is for the reconciler, which runs
// again after a change.
func (v *View) EnabledByCache(ctx context.Context, namespace string) (bool, error) {
	return v.isEnabled(ctx, v.from.Cached, namespace)
}

// ClusterNamespaces returns the sorted names of all namespaces with a CephCluster, enabled or not.
func (v *View) ClusterNamespaces(ctx context.Context) ([]string, error) {
	found, err := v.kinds.List(ctx, kube.CephCluster)
	var names []string
	for i := range found {
		names = append(names, found[i].GetNamespace())
	}
	slices.Sort(names)
	return slices.Compact(names), err
}

// EnabledNamespaces returns the sorted names of the enabled namespaces. It omits one whose objects the caches are still
// reading.
func (v *View) EnabledNamespaces(ctx context.Context) (names []string, err error) {
	list := &corev1.NamespaceList{}
	if err := v.from.Cached.List(ctx, list, client.UnsafeDisableDeepCopy,
		client.MatchingLabels{v1alpha1.EnabledLabel: "true"}); err != nil {
		return nil, fmt.Errorf("list the enabled namespaces: %w", err)
	}
	for i := range list.Items {
		if name := list.Items[i].Name; v.scope.IsComplete(name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names, nil
}

// trimLive trims an object from the API server like the caches do. Requests that admission holds keep such objects in
// memory.
func trimLive(object runtime.Object) runtime.Object {
	switch o := object.(type) {
	case *appsv1.Deployment:
		return inventory.TrimDeployment(o)
	case *corev1.Service:
		return inventory.TrimService(o)
	case *corev1.ConfigMap:
		return monlist.Trim(o)
	}
	return object
}
