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

// Globalnet gives a new mon the address that a drifted daemon has lost and still advertises, and after each new export
// the same again. So the mon could never be created. The leader then releases both exports. That frees two addresses,
// of which the next export gets the same one each time. So in one of the two orders, the drifted daemon gets its
// address back and the new mon takes the other.
const (
	// swapRelease is the time that the MCS implementation gets to free both addresses.
	swapRelease = 2 * time.Second
	// swapTimeout is how long the second export waits for the address of the first, and the time between two attempts.
	swapTimeout = 15 * time.Second
)

// swap is an attempt to exchange the addresses of two daemons. The zero value is none.
type swap struct {
	// first is exported again before second.
	first, second rook.Daemon
	since         time.Time
}

// swaps has the last swap of each namespace.
type swaps struct{ byNamespace sync.Map }

func (s *swaps) last(namespace string) swap {
	found, _ := s.byNamespace.Load(namespace)
	last, _ := found.(swap)
	return last
}

// includes returns whether a swap of the daemon is under way.
func (s *swaps) includes(daemon rook.Daemon, now time.Time) bool {
	last := s.last(daemon.Namespace)
	return now.Sub(last.since) < swapTimeout && (daemon.Key() == last.first.Key() || daemon.Key() == last.second.Key())
}

// swapWithDrifted begins a swap if a new mon has the address of a drifted daemon in its namespace. It then returns the
// event for it.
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

	// A release cannot be undone.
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
		// Without a second address there is nothing to exchange, and the refusal of the mon reports the conflict.
		return none, nil //nolint:nilerr // See above.
	}
	advertised, _ := rook.Address(ofDrifted.Deployment)
	// The monmap can have either address of a move.
	isNeededByMove := ofDrifted.Move != nil && (unused.IP == ofDrifted.Move.From || unused.IP == ofDrifted.Move.To)
	if advertised != leader.Answer || unused.IP == advertised || isNeededByMove {
		return none, nil
	}

	next := swap{first: drifted, second: mon, since: leader.Now}
	if last.first.Name() == name {
		next.first, next.second = next.second, next.first
	}
	p.swaps.byNamespace.Store(mon.Namespace, next)
	if err := p.deleteDespiteStatus(ctx, drifted, ofDrifted.Export); err != nil {
		return none, err
	}
	if err := p.deleteDespiteStatus(ctx, mon, ofMon.Export); err != nil {
		return none, err
	}
	return *reason.Errorf(reason.AddressesSwapped, "%s still advertises %s", drifted, advertised), nil
}

// deleteDespiteStatus deletes an export, also if its status has changed since it was read. The callers react to a new
// address, and the MCS implementation then still writes the conditions of the export.
func (p *Provider) deleteDespiteStatus(ctx context.Context, daemon rook.Daemon, export resolver.Export) error {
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

// awaitSwap returns a postponed Result if the export of a daemon in a swap must not be created yet.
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
