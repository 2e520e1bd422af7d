package mcs

import (
	"context"
	"net/netip"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// This file gets daemons their global IPs back after their ServiceExports were deleted. Globalnet gives the highest
// free address to the next export. So the daemons regain the addresses that they still advertise if they are exported
// one at a time, starting with the highest address.
//
// That doesn't work if there is another free address in between, or if another Service has taken one of the addresses.
// withdraw.go deals with those cases.

// restoreInterval is how often a queued daemon checks whether it is its turn. It is also enqueued as soon as the daemon
// ahead of it is done.
const restoreInterval = 10 * time.Second

// advertisedGlobalIP returns the global IP at which clients expect the daemon, or the zero value if it doesn't
// advertise one. It works even if the export is gone.
func (p *Provider) advertisedGlobalIP(ctx context.Context, daemon rook.Daemon, o resolver.Objects) netip.Addr {
	observed := o.Observed(daemon)
	// Only count an address that the daemon has actually used, not one that it is about to get.
	observed.Export.Managed = false
	observed.Address, _ = observed.ActualAddress()
	// The ranges are unknown if Submariner has been uninstalled. We can still tell for most daemons, because only a mon
	// ever advertises a ClusterIP.
	m, _ := p.ReadMembership(ctx)
	isKnownGlobal := daemon.Type != rook.Mon || o.Export.HasConfirmed(observed.Address)
	isGlobalWithoutRanges := len(m.GlobalCIDRs) == 0 && isKnownGlobal
	if isGlobalWithoutRanges || observed.AdvertisesGlobalIP(m.GlobalCIDRs) {
		return observed.Address
	}
	return netip.Addr{}
}

// allocation is the state of a Service's GlobalIngressIP.
type allocation struct {
	exists bool
	// address is the zero value if none is allocated. hasFailed is true if Globalnet has reported that it can't
	// allocate one.
	address   netip.Addr
	hasFailed bool
}

func allocationOf(ctx context.Context, from kube.Reader, daemon rook.Daemon) (allocation, error) {
	object, err := from.Get(ctx, ingressIPKind.GroupKind, daemon.Key())
	if err != nil || object == nil {
		return allocation{}, err
	}
	found := allocation{exists: true}
	if service := stringAt(object, serviceRefName); service == "" || service == daemon.Name() {
		found.address, _ = allocatedAddress(object, "")
	}
	c := kube.Latest(kube.Conditions(object), allocated)
	found.hasFailed = c != nil && c.Status == metav1.ConditionFalse
	return found, nil
}

// isPending returns whether the MCS implementation has neither allocated an address for the export nor refused to.
func (a allocation) isPending(export resolver.Export) bool {
	hasAnswer := a.address.IsValid() || a.hasFailed
	awaitsAddress := export.Valid == "" || export.ValidReason == globalIPUnavailable
	return !hasAnswer && awaitsAddress
}

// awaitRestoreOrder returns a postponed Result if it is too early to create a daemon's missing export. A daemon that
// has lost its address waits for its turn in the restore queue. Any other daemon waits as long as its export could take
// a mon's address.
func (p *Provider) awaitRestoreOrder(
	ctx context.Context, daemon rook.Daemon, leader *resolver.Leader, found allocation,
) (resolver.Result, error) {
	result := resolver.Result{
		IsPostponed: true, Refusal: &reason.Reason{Code: reason.ExportPostponed}, RequeueAfter: restoreInterval,
	}
	lost := lostAddress{address: p.advertisedGlobalIP(ctx, daemon, leader.Objects)}
	switch {
	case !found.exists, !lost.address.IsValid():
		lost.state = stateReleased
	case found.address == lost.address:
		lost.state = stateReserved
	default:
		lost.state = stateReleasing
	}
	if lost.state != stateReserved {
		conflict, err := p.remainingConflict(ctx, daemon, leader)
		if err != nil {
			return resolver.Result{}, err
		}
		if conflict != nil {
			lost.state = stateWithdrawn
			result.Refusal = conflict
			result.WithdrawnIP = leader.Export.WithdrawnIP
		}
	}
	if !lost.address.IsValid() {
		p.leaveQueue(daemon, leader)
		if lost.state == stateWithdrawn || p.restoring.hasMon(leader.Now) {
			return result, nil
		}
		return resolver.Result{}, nil
	}
	result.RequeueAfter = p.restoring.wait(daemon, lost, leader.Now)
	if result.RequeueAfter > 0 {
		return result, nil
	}
	return resolver.Result{}, nil
}

// followAllocation holds up the restore queue until the daemon's new export has been answered. It returns true while
// that answer is outstanding.
func (p *Provider) followAllocation(
	ctx context.Context, daemon rook.Daemon, leader *resolver.Leader, found allocation,
) (isPending bool) {
	if found.isPending(leader.Export) {
		if address := p.advertisedGlobalIP(ctx, daemon, leader.Objects); address.IsValid() {
			p.restoring.wait(daemon, lostAddress{address: address, state: stateAllocating}, leader.Now)
			return true
		}
	}
	p.leaveQueue(daemon, leader)
	return false
}

// leaveQueue removes the daemon from the restore queue, and enqueues the daemon whose turn it is next.
func (p *Provider) leaveQueue(daemon rook.Daemon, leader *resolver.Leader) {
	if next, found := p.restoring.leave(daemon); found {
		leader.Enqueue(next)
	}
}
