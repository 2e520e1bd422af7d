// Package view reads the state of a namespace and its daemons by combining Rook's objects, the provider's exports and
// the store's records, so that the webhook, the controllers and the commands all see the same thing. It only reads:
// decisions belong in the packages under internal/model or in the caller, and writes in store and keeper.
package view

import (
	"context"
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

// Readers are the clients that a View reads from. The manager has a separate cache for most of them. A command has no
// caches, so it leaves Prepared nil and uses the API server for the rest.
type Readers struct {
	// Cached reads from the main cache, which caches.Options configures.
	Cached client.Reader
	// Live reads from the API server, for data that must not be outdated.
	Live client.Reader
	// Prepared reads the results of OSD prepare Jobs (see caches.PreparedOptions). It may be nil.
	Prepared client.Reader
	// Operators reads the Deployments and settings of Rook's operators (see caches.OperatorOptions), and Overrides
	// reads the rook-config-override ConfigMaps (see caches.OverrideOptions). Both may be nil.
	Operators, Overrides client.Reader
	// PeerTokens reads the records of peer tokens (see caches.PeerTokenOptions). It may be nil.
	PeerTokens client.Reader
}

// Options configure a View.
type Options struct {
	Readers
	Installed kube.Installed
	Store     *store.Store
	Resolver  *resolver.Resolver
	// Namespaces lists the namespaces that the installation names. The caches don't hold daemons from any other
	// namespace. If it is nil, every namespace counts as named.
	Namespaces []string
	// ResolvesNewDaemons makes the View ask the provider for the global IP of a daemon that is about to take its
	// address. If it is false, the View relies on the leader's record.
	ResolvesNewDaemons bool
}

// View reads the state of a Kubernetes cluster. Its methods return nil or a zero value for something that doesn't
// exist, and an error only if the state is unknown. The objects that they return are shared with the cache and must not
// be modified.
type View struct {
	Workloads Workloads

	records  records
	resolver *resolver.Resolver
	// selected is the provider that With has fixed. If it is nil, every read looks up the namespace's provider.
	selected *resolver.Selected

	from               Readers
	kinds              kube.Reader
	freshness          resolver.Freshness
	namespaces         []string
	resolvesNewDaemons bool
	listingOperators   *semaphore.Weighted
}

// records is the read-only part of store.Store.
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

// With returns a copy of the View that uses the given provider for all reads. Use it for a single decision about one
// namespace, so that the provider can't change halfway through.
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

// Addresses returns the CephClusterAddresses objects in a namespace, from the cache.
func (v *View) Addresses(ctx context.Context, namespace string) ([]store.Object, error) {
	return v.records.Objects(ctx, namespace)
}

// Uncached returns a copy of the View that bypasses the main cache and reads from the API server, for decisions that
// can't be undone. It trims objects to the same fields as the cache does.
func (v *View) Uncached() *View {
	reader := kube.Paged{Reader: v.from.Live, Size: kube.PageSize, Keep: trimLive}
	live := *v
	live.from.Cached = reader
	live.kinds.Objects = reader
	live.freshness = resolver.Live
	return &live
}

// IsNamed reports whether the installation lists the namespace, which is a prerequisite for enabling it.
func (v *View) IsNamed(namespace string) bool {
	return v.namespaces == nil || slices.Contains(v.namespaces, namespace)
}

// Enabled reports whether the installation names the namespace and the namespace has the enabled label. If the cached
// Namespace lacks the label, Enabled checks with the API server, because the label may have been added a moment ago.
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

// EnabledByCache is like Enabled, but never asks the API server. That is enough for a reconciler, which runs again when
// the cache catches up.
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

// UnnamedNamespaces returns the sorted names of the namespaces that have the enabled label although the installation
// doesn't name them.
func (v *View) UnnamedNamespaces(ctx context.Context) ([]string, error) {
	labelled, err := labelledNamespaces(ctx, v.from.Cached)
	return slices.DeleteFunc(labelled, v.IsNamed), err
}

func labelledNamespaces(ctx context.Context, from client.Reader) (names []string, _ error) {
	list := &corev1.NamespaceList{}
	if err := from.List(ctx, list, client.UnsafeDisableDeepCopy,
		client.MatchingLabels{v1alpha1.EnabledLabel: "true"}); err != nil {
		return nil, kube.Failed(err, "list the enabled namespaces")
	}
	for i := range list.Items {
		names = append(names, list.Items[i].Name)
	}
	slices.Sort(names)
	return names, nil
}

// lacksRoleBinding reports whether the installation's RoleBinding is missing from a namespace that the installation
// names. It returns false if a command doesn't know which namespaces are named, or if its user isn't allowed to read
// the RoleBinding.
func (v *View) lacksRoleBinding(ctx context.Context, namespace string) (bool, error) {
	if v.namespaces == nil || !v.IsNamed(namespace) {
		return false, nil
	}
	found, err := kube.Get(ctx, v.from.Cached, namespace, v1alpha1.WriterName, "RoleBinding", &rbacv1.RoleBinding{})
	return found == nil && err == nil, kube.IgnoreForbidden(err)
}

// trimLive removes the same fields from an object as the caches do. This matters because the webhook keeps such objects
// in memory for as long as it holds an admission request.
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
