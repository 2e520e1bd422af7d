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
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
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
	// Namespaces are those that the installation names. The caches don't have the daemons of any other. If it is nil,
	// every namespace counts as named.
	Namespaces []string
	// ResolvesNewDaemons asks the provider for the global IP of a daemon that is about to take it. Otherwise the record
	// is used.
	ResolvesNewDaemons bool
}

// View reads the state of a cluster. What does not exist is nil or zero. An error means that the state is unknown.
// Returned objects belong to the cache and must not be changed.
type View struct {
	Workloads Workloads

	records  records
	resolver *resolver.Resolver
	// selected is the provider of all reads, or nil if each read selects it.
	selected *resolver.Selected

	from               Readers
	kinds              kube.Reader
	freshness          resolver.Freshness
	namespaces         []string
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
		Workloads:          Workloads{live: o.Live},
		records:            o.Store,
		resolver:           o.Resolver,
		from:               o.Readers,
		kinds:              kube.Reader{Objects: o.Cached, Installed: o.Installed},
		namespaces:         o.Namespaces,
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
	return &live
}

// IsNamed returns whether the installation names the namespace. Only such a namespace can be enabled.
func (v *View) IsNamed(namespace string) bool {
	return v.namespaces == nil || slices.Contains(v.namespaces, namespace)
}

// Enabled returns whether the namespace is named and has the label that enables it. If the cache does not have the
// label, it asks the API server, because the namespace can have been enabled a moment ago.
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
	if !v.IsNamed(namespace) {
		return false, nil
	}
	found, err := kube.Get(ctx, from, "", namespace, "Namespace", &corev1.Namespace{})
	return found != nil && settings.Read(found).Enabled, err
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

// EnabledNamespaces returns the sorted names of the enabled namespaces.
func (v *View) EnabledNamespaces(ctx context.Context) ([]string, error) {
	labelled, err := labelledNamespaces(ctx, v.from.Cached)
	return slices.DeleteFunc(labelled, func(name string) bool { return !v.IsNamed(name) }), err
}

// DroppedNamespaces returns the sorted names of the namespaces that have the label that enables them, but that the
// installation doesn't name.
func (v *View) DroppedNamespaces(ctx context.Context) ([]string, error) {
	labelled, err := labelledNamespaces(ctx, v.from.Cached)
	return slices.DeleteFunc(labelled, v.IsNamed), err
}

func labelledNamespaces(ctx context.Context, from client.Reader) (names []string, _ error) {
	list := &corev1.NamespaceList{}
	if err := from.List(ctx, list, client.UnsafeDisableDeepCopy,
		client.MatchingLabels{v1alpha1.EnabledLabel: "true"}); err != nil {
		return nil, fmt.Errorf("list the enabled namespaces: %w", err)
	}
	for i := range list.Items {
		names = append(names, list.Items[i].Name)
	}
	slices.Sort(names)
	return names, nil
}

// lacksRoleBinding returns whether a named namespace has lost the RoleBinding of the installation. It returns false if
// the user of a command may not read that, or doesn't know the installation.
func (v *View) lacksRoleBinding(ctx context.Context, namespace string) (bool, error) {
	if v.namespaces == nil || !v.IsNamed(namespace) {
		return false, nil
	}
	found, err := kube.Get(ctx, v.from.Cached, namespace, v1alpha1.WriterName, "RoleBinding", &rbacv1.RoleBinding{})
	return found == nil && err == nil, ignoreForbidden(err)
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
