// Package view reads the state of a namespace and its daemons. All other packages use it, so that they see the same state. It decides
// nothing.
package view

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"sync"

	"golang.org/x/sync/semaphore"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

// Readers are the sources of a View. A command uses the API server for all but Prepared.
type Readers struct {
	// Cached reads from the caches with Options.
	Cached client.Reader
	// Live reads from the API server, for data that must not be outdated.
	Live client.Reader
	// Prepared reads from the cache with PreparedOptions. It can be nil.
	Prepared client.Reader
	// Operators reads from the cache with OperatorOptions, and Overrides from that with OverrideOptions. Both can be nil.
	Operators, Overrides client.Reader
}

// View reads the state of a cluster. What does not exist is nil or zero. An error means that the state is unknown. Returned objects
// belong to the cache and must not be changed.
type View struct {
	from          Readers
	kinds         kube.Reader
	ipv6GlobalIPs bool
	// global returns the ranges of global IPs. It can be nil.
	global func(context.Context) []netip.Prefix
	// sources returns the global IPs of new daemons. If it is nil, the recorded ones are used.
	sources Sources
	records *records
	denials *denials
	// changed are called for each change in a namespace.
	changed []func(namespace string)
	// rookMemory has the last rook.Memory of each namespace.
	rookMemory       *sync.Map
	listingOperators *semaphore.Weighted
}

// New returns a View.
func New(readers Readers, installed kube.Installed) *View {
	reader := kube.Reader{Objects: readers.Cached, Installed: installed}
	return &View{
		from:             readers,
		kinds:            reader,
		rookMemory:       &sync.Map{},
		denials:          &denials{of: map[string]map[string]inventory.Denial{}},
		listingOperators: semaphore.NewWeighted(1),
		records:          &records{cached: reader, own: map[string]versioned{}, read: map[string]versioned{}},
	}
}

// SetIPv6 sets whether IPv6 addresses can be global IPs. Call it before the view is used.
func (v *View) SetIPv6(allowed bool) { v.ipv6GlobalIPs = allowed }

// SetRanges sets the function that returns the ranges of global IPs, or none if they are unknown. Call it before the view is used.
func (v *View) SetRanges(global func(context.Context) []netip.Prefix) { v.global = global }

// pageSize is the number of objects in one response of the API server. Each can have more than 1 MiB.
const pageSize = 20

// Uncached returns a View that only reads from the API server, for decisions that cannot be undone.
func (v *View) Uncached() *View {
	live, paged := *v, kube.Paged{Reader: v.from.Live, Size: pageSize, Keep: trimListed}
	live.from.Cached, live.kinds.Objects = paged, paged
	return &live
}

// Installed returns which CRDs are installed.
func (v *View) Installed() kube.Installed { return v.kinds.Installed }

// Enabled returns whether the namespace is enabled. If the cache does not have the label, it asks the API server, because the namespace
// can have been enabled a moment ago.
func (v *View) Enabled(ctx context.Context, namespace string) (bool, error) {
	if enabled, err := v.EnabledByCache(ctx, namespace); enabled || err != nil {
		return enabled, err
	}
	found, err := get(ctx, v.from.Live, "", namespace, "Namespace", &corev1.Namespace{})
	return found != nil && found.Labels[v1alpha1.EnabledLabel] == "true", err
}

// Disabled returns whether the namespace exists and is disabled, and whether its unused exports are to be removed. It reads the API
// server, because the cache can be outdated and has no disabled namespaces.
func (v *View) Disabled(ctx context.Context, namespace string) (disabled, cleanup bool, err error) {
	found, err := get(ctx, v.from.Live, "", namespace, "Namespace", &corev1.Namespace{})
	if err != nil || found == nil || found.DeletionTimestamp != nil || found.Labels[v1alpha1.EnabledLabel] == "true" {
		return false, false, err
	}
	return true, found.Labels[v1alpha1.CleanupLabel] == "true", nil
}

// EnabledByCache returns whether the namespace is enabled according to the cache. It is for the reconciler, which runs again after a
// change.
func (v *View) EnabledByCache(ctx context.Context, namespace string) (bool, error) {
	found, err := get(ctx, v.from.Cached, "", namespace, "Namespace", &corev1.Namespace{})
	return found != nil && found.Labels[v1alpha1.EnabledLabel] == "true", err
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
func (v *View) EnabledNamespaces(ctx context.Context) (names []string, err error) {
	list := &corev1.NamespaceList{}
	if err := v.from.Cached.List(ctx, list, client.UnsafeDisableDeepCopy, client.MatchingLabels{v1alpha1.EnabledLabel: "true"}); err != nil {
		return nil, fmt.Errorf("list the enabled namespaces: %w", err)
	}
	for i := range list.Items {
		names = append(names, list.Items[i].Name)
	}
	slices.Sort(names)
	return names, nil
}
