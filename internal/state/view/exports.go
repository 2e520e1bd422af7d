package view

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Export returns the export of the daemon whose objects have the given name. For a mon without a Deployment, and for
// any other new daemon whose export isn't ready yet, the global IP is resolved now instead of being taken from the
// record.
func (v *View) Export(ctx context.Context, namespace, name string) (inventory.Export, error) {
	kind, id, _ := rook.ParseName(name)
	daemon := rook.Daemon{Type: kind, ID: id, Namespace: namespace}
	objects, err := v.Daemon(ctx, daemon)
	if err != nil {
		return inventory.Export{}, err
	}
	state := objects.Observed(daemon)
	if kind == rook.Mon || !state.Export.Ready() {
		state, err = v.withCurrentAddress(ctx, state, resolver.Cached)
	}
	return state.Export, err
}

// export returns a daemon's export together with the leader's record of that daemon.
func (v *View) export(ctx context.Context, provider resolver.Selected, daemon rook.Daemon) (resolver.Export, error) {
	export, err := provider.Get(ctx, daemon.Key(), v.freshness)
	if err != nil {
		return resolver.Export{}, err
	}
	export.Record, err = v.records.Record(ctx, daemon.Namespace, daemon.Name())
	return export, err
}

// exports returns the selected exports of one namespace together with their records, keyed by daemon name.
func (v *View) exports(
	ctx context.Context, provider resolver.Selected, selected resolver.Selection,
) (map[string]inventory.Export, error) {
	namespace := selected.Namespace
	found, err := provider.List(ctx, selected, v.freshness)
	if err != nil {
		return nil, err
	}
	exports := make(map[string]inventory.Export, len(found))
	for service, export := range found {
		exports[service.Name] = export.Export
	}
	err = v.records.WithRecords(ctx, namespace, func(records map[string]inventory.Record) {
		for name, record := range records {
			// A record can matter even without an export. A mon must keep the address that it advertises, and a new mon
			// must still count as new. For other daemons, the record is needed to create a fallback Service and to
			// report that a range is full.
			isKept := record.Advertised.IsValid() || record.New || !selected.OnlyMons
			if export, exists := exports[name]; exists || isKept {
				export.Record = record
				exports[name] = export
			}
		}
	})
	return exports, err
}

// managedExports returns the daemons that have an export managed by rook-clusterset, across all providers. An empty
// namespace selects all namespaces.
func (v *View) managedExports(ctx context.Context, namespace string) (sets.Set[types.NamespacedName], error) {
	managed := sets.New[types.NamespacedName]()
	for _, provider := range v.resolver.Registered() {
		exports, err := provider.Exports.List(ctx, resolver.Selection{Namespace: namespace}, v.freshness)
		for daemon, export := range exports {
			if export.Managed {
				managed.Insert(daemon)
			}
		}
		if err != nil {
			return managed, err
		}
	}
	return managed, nil
}

// ManagedExports returns the sorted names of the daemons in a namespace whose export is managed by rook-clusterset.
func (v *View) ManagedExports(ctx context.Context, namespace string) (names []string, err error) {
	managed, err := v.managedExports(ctx, namespace)
	for daemon := range managed {
		names = append(names, daemon.Name)
	}
	slices.Sort(names)
	return names, err
}

// DisabledExports counts the managed exports that remain in namespaces which the installation names but which aren't
// enabled. The result is keyed by namespace, and omits namespaces that don't have any. It also omits those whose
// CephCluster uses multiClusterService, because Rook then uses the exports.
func (v *View) DisabledExports(ctx context.Context) (map[string]int, error) {
	enabled, err := v.EnabledNamespaces(ctx)
	if err != nil {
		return nil, err
	}
	managed, err := v.managedExports(ctx, "")
	exported := map[string]int{}
	for daemon := range managed {
		if v.IsNamed(daemon.Namespace) && !slices.Contains(enabled, daemon.Namespace) {
			exported[daemon.Namespace]++
		}
	}
	maps.DeleteFunc(exported, func(namespace string, _ int) bool {
		// If the CephCluster can't be read, the exports are reported.
		cluster, _ := oldestCluster(ctx, v.kinds, namespace)
		return cluster != nil && inventory.ReadCluster(cluster).NativeMultiCluster
	})
	return exported, err
}
