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

// Advertisers returns the daemons of all namespaces that advertise the address.
func (v *View) Advertisers(ctx context.Context, address netip.Addr) ([]types.NamespacedName, error) {
	deployments, err := listDeployments(ctx, v.from.Cached, client.MatchingFields{addressIndex: address.String()})
	var daemons []types.NamespacedName
	for i := range deployments {
		daemons = append(daemons, client.ObjectKeyFromObject(&deployments[i]))
	}
	return daemons, err
}

// InUseBy returns the daemon in an enabled namespace that prevents the given daemon from advertising the global IP of
// its export, or "". Only a move changes the address of a running mon, and the migration checks that itself.
func (v *View) InUseBy(ctx context.Context, state inventory.Observed) (string, error) {
	wanted := state.Export.GlobalIP
	keepsAddress := state.Deployed && (state.Daemon.Type == rook.Mon || state.Address == wanted)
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
			// An OSD that lost its global IP to this one gets another at its next update. If two were swapped, neither
			// has to wait.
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

// MonAt returns a mon other than except that advertises the address, that Rook lists there, or that moves away from it.
// It looks in all enabled namespaces.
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

// enabledAdvertisers returns the daemons of enabled namespaces that advertise the address, or will after a maintenance.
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
		sleeping, err := v.sleepingMonAt(ctx, namespace, address)
		if err != nil {
			return nil, err
		}
		daemons = append(daemons, sleeping...)
	}
	return slices.DeleteFunc(daemons, func(daemon types.NamespacedName) bool {
		return !slices.Contains(namespaces, daemon.Namespace)
	}), nil
}

// sleepingMonAt returns the mon that Rook lists at the address, and whose Deployment has no address because it runs
// sleep instead of the mon.
func (v *View) sleepingMonAt(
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
