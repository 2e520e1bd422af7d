package mcs

import (
	"context"
	"net/netip"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// withdraw deletes a daemon's export if Globalnet has given it an address that another mon advertises. Otherwise
// connections to that mon would reach the wrong daemon, and the mon's fallback Service would be removed.
// Result.IsWithdrawn says whether the export was deleted.
func (p *Provider) withdraw(
	ctx context.Context, daemon rook.Daemon, leader *resolver.Leader, address netip.Addr,
) (resolver.Result, error) {
	hasOtherAddress := address.IsValid() && !usesAddress(leader.Observed(daemon), address)
	if !leader.Export.Managed || !hasOtherAddress || p.swaps.includes(daemon, leader.Now) {
		return resolver.Result{}, nil
	}
	mon, found, err := leader.MonAt(ctx, address, daemon)
	if err != nil || !found {
		return resolver.Result{}, err
	}
	lost := p.advertisedGlobalIP(ctx, daemon, leader.Objects)
	// Deleting an export can't be undone, so the API server has to confirm what the caches show.
	for _, from := range []resolver.Freshness{resolver.Cached, resolver.Live} {
		own, err := leader.Read(ctx, daemon, from)
		if err != nil {
			return resolver.Result{}, err
		}
		other, err := leader.Read(ctx, mon, from)
		if err != nil {
			return resolver.Result{}, err
		}
		if own.Export.UID != leader.Export.UID {
			return resolver.Result{KeepsRecord: true}, nil
		}
		if !mustWithdraw(own.Observed(daemon), other.Observed(mon), address, lost.IsValid()) {
			return resolver.Result{}, nil
		}
	}
	if latest, err := allocationOf(ctx, p.latest, daemon); err != nil || latest.address != address {
		return resolver.Result{}, err
	}

	result := resolver.Result{IsWithdrawn: true, Refusal: conflictWith(mon, address), RequeueAfter: restoreInterval}
	state := stateReleasing
	// Only a new export proves that the next one would get this address too. If Globalnet has changed the address of an
	// older export, restoring in the right order hasn't been tried yet.
	if !leader.Export.GlobalIP.IsValid() {
		isNew := !lost.IsValid() || p.restoring.has(daemon)
		if isNew {
			result.WithdrawnIP = address
			state = stateWithdrawn
		}
	}
	if lost.IsValid() {
		p.restoring.wait(daemon, lostAddress{address: lost, state: state}, leader.Now)
	}
	return result, p.deleteIgnoringStatus(ctx, daemon, leader.Export)
}

// usesAddress returns whether the daemon runs at the address or could start there.
func usesAddress(d inventory.Observed, address netip.Addr) bool {
	if isAddressOfMove(d.Move, address) {
		return true
	}
	wouldStartThere := !d.Address.IsValid() && address == d.Export.Advertised
	return address == d.Address || wouldStartThere
}

// isAddressOfMove reports whether a mon is moving from or to the address. move may be nil.
func isAddressOfMove(move *inventory.Move, address netip.Addr) bool {
	if move == nil {
		return false
	}
	return address == move.From || address == move.To
}

// mustWithdraw returns whether a daemon's export has to give up an address because the mon uses it. hasLost is true if
// the daemon itself advertises a different global IP.
func mustWithdraw(daemon, mon inventory.Observed, address netip.Addr, hasLost bool) bool {
	// +guard=export-has-no-mon-address
	switch {
	case usesAddress(daemon, address), !usesAddress(mon, address):
		return false
	case hasLost, !mon.Export.Exists:
		return true
	}
	// The mon already has a new address and is going to leave this one. In the meantime, a daemon that listens on other
	// ports does no harm here, and a new mon in the same namespace gets a different address through a swap.
	canSwap := !daemon.Deployed && daemon.Daemon.Namespace == mon.Daemon.Namespace
	return daemon.Daemon.Type == rook.Mon && !canSwap
}

// remainingConflict returns a reason if recreating a withdrawn export would give it a mon's address again, and nil
// otherwise. The conflict ends when the mon leaves the address, or when Globalnet allocates the address to another
// Service, such as the mon's own.
func (p *Provider) remainingConflict(
	ctx context.Context, daemon rook.Daemon, leader *resolver.Leader,
) (*reason.Reason, error) {
	address := leader.Export.WithdrawnIP
	if !address.IsValid() {
		return nil, nil
	}
	mon, found, err := leader.MonAt(ctx, address, daemon)
	if err != nil || !found {
		return nil, err
	}
	holders, err := p.cached.List(ctx, ingressIPKind.GroupKind, client.MatchingFields{allocatedIndex: address.String()})
	if err != nil {
		return nil, err
	}
	for i := range holders {
		if client.ObjectKeyFromObject(&holders[i]) != daemon.Key() {
			return nil, nil
		}
	}
	return conflictWith(mon, address), nil
}

func conflictWith(mon rook.Daemon, address netip.Addr) *reason.Reason {
	return reason.Errorf(reason.ExportWithdrawn, "%s in namespace %s advertises %s", mon, mon.Namespace, address)
}
