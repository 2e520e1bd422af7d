package exporter

import (
	"context"
	"strings"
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

// swapWithDrifted begins a swap if a new mon has the address of a drifted daemon in its namespace. It returns whether
// it has.
func (t clusterReconciler) swapWithDrifted(ctx context.Context, f input) (hasBegun bool, err error) {
	isNewMon := f.daemon.Type == rook.Mon && f.deployment == nil && f.service != nil && !f.export.Advertised.IsValid()
	if !isNewMon || t.cluster.UsesLoadBalancers || f.resolution == nil || f.resolution.holder == "" {
		return false, nil
	}
	name, isSameNamespace := strings.CutPrefix(f.resolution.holder, f.daemon.Namespace+"/")
	kind, id, isDaemon := rook.ParseName(name)
	last := t.state.Swap()
	if !isSameNamespace || !isDaemon || f.now.Sub(last.since) < swapTimeout {
		return false, nil
	}
	// A release cannot be undone.
	mon, err := t.gather(ctx, resolver.Live, f.daemon)
	if err != nil {
		return false, err
	}
	holder, err := t.gather(ctx, resolver.Live, rook.Daemon{Type: kind, ID: id, Namespace: f.daemon.Namespace})
	if err != nil {
		return false, err
	}
	if mon.deployment != nil || mon.export.UID != f.export.UID || !holder.export.Managed || holder.deployment == nil {
		return false, nil
	}
	unused, err := t.resolver.Resolve(ctx, resolver.Request{Namespace: f.daemon.Namespace, Name: name, Latest: true})
	if err != nil {
		// Without a second address there is nothing to exchange, and the refusal of the mon reports the conflict.
		return false, nil //nolint:nilerr // See above.
	}
	advertised, _ := rook.Address(holder.deployment)
	// The monmap can have either address of a move.
	isNeededByMove := holder.move != nil && (unused.IP == holder.move.From || unused.IP == holder.move.To)
	if advertised != f.resolution.answer.IP || unused.IP == advertised || isNeededByMove {
		return false, nil
	}
	next := swap{first: holder.daemon, second: f.daemon, since: f.now}
	if last.first.Name() == name {
		next.first, next.second = next.second, next.first
	}
	t.state.SetSwap(next)
	for _, released := range []input{holder, mon} {
		if err := t.releaseForSwap(ctx, released.daemon, released.export); err != nil {
			return false, err
		}
	}
	t.record(ctx, f.daemon.Name(), note{
		code: reason.AddressesSwapped, subject: f.daemon.String(),
		detail: holder.daemon.String() + " still advertises " + advertised.String(),
	})
	return true, nil
}

// releaseForSwap deletes an export, also if its status has changed since it was read. A swap begins when the address of
// the new mon appears, and the MCS implementation then still writes the conditions of its export. A conflict would cost
// the attempt, and in the same order each time.
func (t clusterReconciler) releaseForSwap(ctx context.Context, daemon rook.Daemon, export resolver.Export) error {
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		latest, err := t.provider.Get(ctx, daemon.Key(), resolver.Live)
		if err != nil {
			return err
		}
		if latest.UID != export.UID || !latest.Managed {
			return nil
		}
		return t.provider.Release(ctx, daemon.Key(), latest)
	})
}

// awaitsSwap returns whether the export of a daemon must not be created yet, because it is part of a swap.
func (t clusterReconciler) awaitsSwap(ctx context.Context, daemon rook.Daemon) (bool, error) {
	current := t.state.Swap()
	age := t.Now().Sub(current.since)
	switch {
	case age >= swapTimeout:
		return false, nil
	case daemon.Name() == current.first.Name():
		return age < swapRelease, nil
	case daemon.Name() != current.second.Name():
		return false, nil
	}
	first, err := t.view.Daemon(ctx, current.first)
	return age < swapRelease || !first.Export.Ready(), err
}

// withoutExport returns the step that only stores the record, and soon tries again.
func (s step) withoutExport() step { return step{record: s.record, requeueAfter: swapRelease / 4} }
