package view

import (
	"context"
	"net/netip"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Advertisers returns the daemons that advertise the address, in any namespace that the cache covers.
func (v *View) Advertisers(ctx context.Context, address netip.Addr) ([]types.NamespacedName, error) {
	deployments, err := listDeployments(ctx, v.from.Cached, client.MatchingFields{addressIndex: address.String()})
	var daemons []types.NamespacedName
	for i := range deployments {
		daemons = append(daemons, client.ObjectKeyFromObject(&deployments[i]))
	}
	return daemons, err
}

// InUseBy checks whether another daemon already advertises the global IP that the given daemon is about to take. It
// returns that daemon as "namespace/name", or "" if there is no conflict. Only enabled namespaces are searched.
//
// A mon that has a Deployment is never checked. Only a move changes its address, and the migration does its own check
// before a move.
func (v *View) InUseBy(ctx context.Context, state inventory.Observed) (string, error) {
	wanted := state.Export.GlobalIP
	isMonOrAtAddress := state.Daemon.Type == rook.Mon || state.Address == wanted
	keepsAddress := state.Deployed && isMonOrAtAddress
	if !state.Export.Ready() || keepsAddress {
		return "", nil
	}
	others, err := v.enabledAdvertisers(ctx, wanted)
	if err != nil {
		return "", err
	}
	// +guard=address-in-use
	for _, other := range others {
		if other == state.Daemon.Key() {
			continue
		}
		// +guard=address-in-other-namespace
		if kind, _, _ := rook.ParseName(other.Name); kind != rook.Mon && state.Daemon.Type != rook.Mon {
			// If the other daemon's record shows that it has lost this global IP, it gets a new one at its next update
			// and doesn't count as a conflict. Otherwise, two OSDs whose addresses were swapped would wait for each
			// other forever.
			record, err := v.records.Record(ctx, other.Namespace, other.Name)
			if err != nil {
				return "", err
			}
			if record.GlobalIP != wanted {
				continue
			}
		}
		return other.String(), nil
	}
	return "", nil
}

// MonAt searches all enabled namespaces for a mon, other than except, that occupies the address. A mon occupies an
// address if it advertises it, if Rook's mon list has it there, or if it is being moved away from it.
func (v *View) MonAt(ctx context.Context, address netip.Addr, except rook.Daemon) (rook.Daemon, bool, error) {
	advertisers, err := v.Advertisers(ctx, address)
	if err != nil {
		return rook.Daemon{}, false, err
	}
	namespaces, err := v.EnabledNamespaces(ctx)
	if err != nil {
		return rook.Daemon{}, false, err
	}
	for _, namespace := range namespaces {
		endpoints, err := v.MonEndpoints(ctx, namespace)
		if err != nil {
			return rook.Daemon{}, false, err
		}
		move, err := v.Move(ctx, namespace)
		if err != nil {
			return rook.Daemon{}, false, err
		}
		var ids []string
		for id, listed := range monlist.Listed(endpoints) {
			if listed == address {
				ids = append(ids, id)
			}
		}
		if move != nil && move.From == address {
			ids = append(ids, move.Mon)
		}
		for _, daemon := range advertisers {
			if kind, id, _ := rook.ParseName(daemon.Name); kind == rook.Mon && daemon.Namespace == namespace {
				ids = append(ids, id)
			}
		}
		slices.Sort(ids)
		for _, id := range ids {
			if mon := (rook.Daemon{Type: rook.Mon, ID: id, Namespace: namespace}); mon.Key() != except.Key() {
				return mon, true, nil
			}
		}
	}
	return rook.Daemon{}, false, nil
}

// enabledAdvertisers returns the daemons in enabled namespaces that advertise the address. It includes a mon that is in
// maintenance and will advertise the address again afterwards.
func (v *View) enabledAdvertisers(ctx context.Context, address netip.Addr) ([]types.NamespacedName, error) {
	daemons, err := v.Advertisers(ctx, address)
	if err != nil {
		return nil, err
	}
	namespaces, err := v.EnabledNamespaces(ctx)
	if err != nil {
		return nil, err
	}
	for _, namespace := range namespaces {
		inMaintenance, err := v.monInMaintenanceAt(ctx, namespace, address)
		if err != nil {
			return nil, err
		}
		daemons = append(daemons, inMaintenance...)
	}
	return slices.DeleteFunc(daemons, func(daemon types.NamespacedName) bool {
		return !slices.Contains(namespaces, daemon.Namespace)
	}), nil
}

// monInMaintenanceAt returns the mon that Rook's mon list has at the address, if that mon is in maintenance. During
// maintenance the Deployment runs sleep instead of ceph-mon, so it has no address that the index could find. The result
// has at most one element.
func (v *View) monInMaintenanceAt(
	ctx context.Context, namespace string, address netip.Addr,
) ([]types.NamespacedName, error) {
	endpoints, err := v.MonEndpoints(ctx, namespace)
	if err != nil {
		return nil, err
	}
	id := monlist.ListedAt(endpoints, address, "")
	if id == "" {
		return nil, nil
	}
	name := rook.Daemon{Type: rook.Mon, ID: id}.Name()
	deployment, err := v.Deployment(ctx, namespace, name)
	if err != nil {
		return nil, err
	}
	if deployment == nil {
		return nil, nil
	}
	if _, hasAddress := rook.Address(deployment); hasAddress {
		return nil, nil
	}
	return []types.NamespacedName{{Namespace: namespace, Name: name}}, nil
}
