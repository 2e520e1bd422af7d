package mcs

import (
	"context"
	"net/netip"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// withdraw deletes an export to which Globalnet has given an address that another mon advertises. The connections to
// that mon would otherwise reach the wrong daemon, and its fallback Service would be removed. The Result says whether
// the export is gone.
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
	// A deletion cannot be undone, so the API server has to confirm what the caches show.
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
		if !mustGiveUp(own.Observed(daemon), other.Observed(mon), address, lost.IsValid()) {
			return resolver.Result{}, nil
		}
	}
	if latest, err := allocationOf(ctx, p.latest, daemon); err != nil || latest.address != address {
		return resolver.Result{}, err
	}

	result := resolver.Result{IsWithdrawn: true, Refusal: conflictWith(mon, address), RequeueAfter: restoreInterval}
	state := isReleasing
	// If Globalnet has replaced the address of an older export, the right order hasn't been tried yet.
	isNew := !leader.Export.GlobalIP.IsValid() && (!lost.IsValid() || p.restoring.has(daemon))
	if isNew {
		result.WithdrawnIP, state = address, isWithdrawn
	}
	if lost.IsValid() {
		p.restoring.wait(daemon, lostAddress{address: lost, state: state}, leader.Now)
	}
	return result, p.deleteDespiteStatus(ctx, daemon, leader.Export)
}

// usesAddress returns whether the daemon runs at the address, or could start there.
func usesAddress(d inventory.Observed, address netip.Addr) bool {
	if d.Move != nil && (address == d.Move.From || address == d.Move.To) {
		return true
	}
	return address == d.Address || !d.Address.IsValid() && address == d.Export.Advertised
}

// mustGiveUp returns whether the export of a daemon must not keep an address because of a mon. hasLost is true if the
// daemon advertises another global IP.
func mustGiveUp(daemon, mon inventory.Observed, address netip.Addr, hasLost bool) bool {
	// +guard=export-has-no-mon-address
	switch {
	case usesAddress(daemon, address), !usesAddress(mon, address):
		return false
	case hasLost, !mon.Export.Exists:
		return true
	}
	// The mon has a new address and is going to leave this one. Until then, a daemon with other ports does no harm
	// there, and a mon that replaces it gets another address by a swap.
	canSwap := !daemon.Deployed && daemon.Daemon.Namespace == mon.Daemon.Namespace
	return daemon.Daemon.Type == rook.Mon && !canSwap
}

// lastingConflict returns why a withdrawn export would get the address of a mon again, or nil. That ends when the mon
// has left the address, or when Globalnet has allocated it to another Service, such as that of the mon.
func (p *Provider) lastingConflict(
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
