package mcs

import (
	"context"
	"strings"
	"sync"
	"time"

	"k8s.io/client-go/util/retry"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// This file resolves a deadlock between a new mon and a drifted daemon, which is one that still advertises a global IP
// that its export has lost. Globalnet gives the lost address to the new mon, and does so again every time the mon's
// export is recreated. The mon can't use the address, so it would never be created.
//
// The leader therefore deletes both exports. That frees two addresses, and Globalnet always gives the same one of them
// to the next export. So in one of the two possible orders, the drifted daemon gets its address back and the new mon
// gets the other one. If the first order doesn't work, the next attempt uses the second.
const (
	// swapRelease is how long the MCS implementation is given to free both addresses.
	swapRelease = 2 * time.Second
	// swapTimeout is how long the second export waits for the first to get its address. It is also the minimum time
	// between two attempts.
	swapTimeout = 15 * time.Second
)

// swap is one attempt to exchange the addresses of two daemons. The zero value means that there has been none.
type swap struct {
	// The export of first is recreated before that of second.
	first, second rook.Daemon
	since         time.Time
}

// swaps remembers the latest swap in each namespace.
type swaps struct{ byNamespace sync.Map }

func (s *swaps) last(namespace string) swap {
	found, _ := s.byNamespace.Load(namespace)
	last, _ := found.(swap)
	return last
}

// includes returns whether the daemon is part of a swap that is in progress.
func (s *swaps) includes(daemon rook.Daemon, now time.Time) bool {
	last := s.last(daemon.Namespace)
	isInProgress := now.Sub(last.since) < swapTimeout
	isInvolved := daemon.Key() == last.first.Key() || daemon.Key() == last.second.Key()
	return isInProgress && isInvolved
}

// swapWithDrifted starts a swap if a new mon has been given an address that a drifted daemon in the same namespace
// still advertises. It returns the event to emit, which is empty if it didn't start a swap.
func (p *Provider) swapWithDrifted(
	ctx context.Context, mon rook.Daemon, leader *resolver.Leader,
) (none reason.Reason, err error) {
	isNew := leader.Deployment == nil && leader.Service != nil && !leader.Export.Advertised.IsValid()
	name, isSameNamespace := strings.CutPrefix(leader.InUseBy, mon.Namespace+"/")
	kind, id, isDaemon := rook.ParseName(name)
	last := p.swaps.last(mon.Namespace)
	if mon.Type != rook.Mon || !isNew || !isSameNamespace || !isDaemon || leader.Now.Sub(last.since) < swapTimeout {
		return none, nil
	}

	// Deleting an export can't be undone, so confirm the situation with the API server first.
	drifted := rook.Daemon{Type: kind, ID: id, Namespace: mon.Namespace}
	ofMon, err := leader.Read(ctx, mon, resolver.Live)
	if err != nil {
		return none, err
	}
	ofDrifted, err := leader.Read(ctx, drifted, resolver.Live)
	if err != nil {
		return none, err
	}
	hasChanged := ofMon.Deployment != nil || ofMon.Export.UID != leader.Export.UID
	if hasChanged || !ofDrifted.Export.Managed || ofDrifted.Deployment == nil {
		return none, nil
	}
	unused, err := resolver.Resolve(ctx, p, resolver.Request{Namespace: mon.Namespace, Name: name, Latest: true})
	if err != nil {
		// Without a second address there is nothing to swap. The conflict is still reported, as the reason why the mon
		// has no address.
		return none, nil //nolint:nilerr // See above.
	}
	advertised, _ := rook.Address(ofDrifted.Deployment)
	// While a mon is moving, the monmap may contain either of its two addresses.
	isNeededByMove := isAddressOfMove(ofDrifted.Move, unused.IP)
	if advertised != leader.Answer || unused.IP == advertised || isNeededByMove {
		return none, nil
	}

	next := swap{first: drifted, second: mon, since: leader.Now}
	if last.first.Name() == name {
		next.first, next.second = next.second, next.first
	}
	p.swaps.byNamespace.Store(mon.Namespace, next)
	if err := p.deleteIgnoringStatus(ctx, drifted, ofDrifted.Export); err != nil {
		return none, err
	}
	if err := p.deleteIgnoringStatus(ctx, mon, ofMon.Export); err != nil {
		return none, err
	}
	return *reason.Errorf(reason.AddressesSwapped, "%s still advertises %s", drifted, advertised), nil
}

// deleteIgnoringStatus deletes an export even if its status has changed since it was read. The callers react to a newly
// allocated address, and at that point the MCS implementation is still updating the export's conditions.
func (p *Provider) deleteIgnoringStatus(ctx context.Context, daemon rook.Daemon, export resolver.Export) error {
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		latest, err := p.Get(ctx, daemon.Key(), resolver.Live)
		if err != nil {
			return err
		}
		if latest.UID != export.UID || !latest.Managed {
			return nil
		}
		return p.deleteExport(ctx, daemon.Key(), latest)
	})
}

// awaitSwap returns a postponed Result if the daemon is part of a swap and it is too early to recreate its export.
func (p *Provider) awaitSwap(
	ctx context.Context, daemon rook.Daemon, leader *resolver.Leader,
) (resolver.Result, error) {
	current := p.swaps.last(daemon.Namespace)
	mustWait := leader.Now.Sub(current.since) < swapRelease
	if daemon.Key() == current.second.Key() {
		first, err := leader.Read(ctx, current.first, resolver.Cached)
		if err != nil {
			return resolver.Result{}, err
		}
		mustWait = mustWait || !first.Export.Ready()
	}
	return resolver.Result{IsPostponed: mustWait, RequeueAfter: swapRelease / 4}, nil
}
