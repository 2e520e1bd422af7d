package view

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Export returns the export with that name. For a new mon, and for a new daemon without a record, it has the global IP
// that the sources report now.
func (v *View) Export(ctx context.Context, namespace, name string) (inventory.Export, error) {
	kind, id, _ := rook.ParseName(name)
	daemon := rook.Daemon{Type: kind, ID: id, Namespace: namespace}
	objects, err := v.Daemon(ctx, daemon)
	if err != nil {
		return inventory.Export{}, err
	}
	state := objects.state(daemon)
	if kind == rook.Mon || !state.Export.Ready() {
		state, err = v.withCurrentAddress(ctx, state, resolver.Cached)
	}
	return state.Export, err
}

func (v *View) export(ctx context.Context, namespace, name string) (resolver.Export, error) {
	export, err := v.Resolver.Get(ctx, types.NamespacedName{Namespace: namespace, Name: name}, v.freshness)
	if err != nil {
		return resolver.Export{}, err
	}
	export.Record, err = v.Store.Record(ctx, namespace, name)
	return export, err
}

// exports returns the selected exports of one namespace with their records, by name.
func (v *View) exports(ctx context.Context, selected resolver.Selection) (map[string]inventory.Export, error) {
	namespace := selected.Namespace
	found, err := v.Resolver.List(ctx, selected, v.freshness)
	if err != nil {
		return nil, err
	}
	exports := make(map[string]inventory.Export, len(found))
	for service, export := range found {
		exports[service.Name] = export.Export
	}
	err = v.Store.WithRecords(ctx, namespace, func(records map[string]inventory.Record) {
		for name, record := range records {
			// A mon keeps its address without its export, and a new mon stays new.
			if export, exists := exports[name]; exists || record.Advertised.IsValid() || record.New {
				export.Record = record
				exports[name] = export
			}
		}
	})
	return exports, err
}

// ManagedExports returns the sorted names of the managed exports in a namespace.
func (v *View) ManagedExports(ctx context.Context, namespace string) (names []string, err error) {
	exports, err := v.Resolver.List(ctx, resolver.Selection{Namespace: namespace}, v.freshness)
	for service, export := range exports {
		if export.Managed {
			names = append(names, service.Name)
		}
	}
	slices.Sort(names)
	return names, err
}

// DisabledExports returns the number of managed exports in each namespace that is not enabled. It omits namespaces
// without any.
func (v *View) DisabledExports(ctx context.Context) (map[string]int, error) {
	enabled, err := v.EnabledNamespaces(ctx)
	if err != nil {
		return nil, err
	}
	exports, err := v.Resolver.List(ctx, resolver.Selection{}, v.freshness)
	exported := map[string]int{}
	for service, export := range exports {
		if export.Managed && !slices.Contains(enabled, service.Namespace) {
			exported[service.Namespace]++
		}
	}
	return exported, err
}
