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

// Globalnet gives the highest free address to the next export. So daemons that still advertise lost addresses get them
// back if they are exported one at a time, highest address first. That fails if another address is free in between, or
// if another Service has taken one. withdraw.go deals with the result.

// restoreInterval is how often a daemon that waits for its turn asks again. The daemon before it also enqueues it.
const restoreInterval = 10 * time.Second

// advertisedGlobalIP returns the global IP at which clients look for a daemon, or none. It doesn't need the export.
func (p *Provider) advertisedGlobalIP(ctx context.Context, daemon rook.Daemon, o resolver.Objects) netip.Addr {
	observed := o.Observed(daemon)
	// Only an address that the daemon has used counts, and not one that it is about to get.
	observed.Export.Managed = false
	observed.Address, _ = observed.ActualAddress()
	// Submariner can be uninstalled, and then the ranges are unknown. Only a mon ever advertises a ClusterIP.
	m, _ := p.ReadMembership(ctx)
	isKnownGlobal := daemon.Type != rook.Mon || o.Export.HasConfirmed(observed.Address)
	isGlobalWithoutRanges := len(m.GlobalCIDRs) == 0 && isKnownGlobal
	if isGlobalWithoutRanges || observed.AdvertisesGlobalIP(m.GlobalCIDRs) {
		return observed.Address
	}
	return netip.Addr{}
}

// allocation is what the GlobalIngressIP of a Service shows.
type allocation struct {
	exists bool
	// address is invalid if none is allocated. hasFailed is true if Globalnet has reported that it can't allocate one.
	address   netip.Addr
	hasFailed bool
}

func allocationOf(ctx context.Context, from kube.Reader, daemon rook.Daemon) (allocation, error) {
	object, err := from.Get(ctx, ingressIPKind.GroupKind, daemon.Key())
	if err != nil || object == nil {
		return allocation{}, err
	}
	found := allocation{exists: true}
	if service := text(object, serviceRefName); service == "" || service == daemon.Name() {
		found.address, _ = allocatedAddress(object, "")
	}
	c := kube.Latest(kube.Conditions(object), allocated)
	found.hasFailed = c != nil && c.Status == metav1.ConditionFalse
	return found, nil
}

// isPending returns whether the MCS implementation has yet to answer an export, with an address or with a refusal.
func (a allocation) isPending(export resolver.Export) bool {
	hasAnswer := a.address.IsValid() || a.hasFailed
	return !hasAnswer && (export.Valid == "" || export.ValidReason == noAddress)
}

// awaitTurn returns a postponed Result if the missing export of a daemon must not be created yet.
func (p *Provider) awaitTurn(
	ctx context.Context, daemon rook.Daemon, leader *resolver.Leader, found allocation,
) (resolver.Result, error) {
	result := resolver.Result{
		IsPostponed: true, Refusal: &reason.Reason{Code: reason.ExportPostponed}, RequeueAfter: restoreInterval,
	}
	lost := lostAddress{address: p.advertisedGlobalIP(ctx, daemon, leader.Objects)}
	switch {
	case !found.exists, !lost.address.IsValid():
		lost.state = isReleased
	case found.address == lost.address:
		lost.state = isReserved
	default:
		lost.state = isReleasing
	}
	if lost.state != isReserved {
		conflict, err := p.lastingConflict(ctx, daemon, leader)
		if err != nil {
			return resolver.Result{}, err
		}
		if conflict != nil {
			lost.state = isWithdrawn
			result.Refusal, result.WithdrawnIP = conflict, leader.Export.WithdrawnIP
		}
	}
	if !lost.address.IsValid() {
		p.leaveQueue(daemon, leader)
		if lost.state == isWithdrawn || p.restoring.hasMon(leader.Now) {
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

// followAllocation keeps the next daemon waiting until an export has its answer, and returns whether it still lacks it.
func (p *Provider) followAllocation(
	ctx context.Context, daemon rook.Daemon, leader *resolver.Leader, found allocation,
) (isPending bool) {
	if found.isPending(leader.Export) {
		if address := p.advertisedGlobalIP(ctx, daemon, leader.Objects); address.IsValid() {
			p.restoring.wait(daemon, lostAddress{address: address, state: isAllocating}, leader.Now)
			return true
		}
	}
	p.leaveQueue(daemon, leader)
	return false
}

func (p *Provider) leaveQueue(daemon rook.Daemon, leader *resolver.Leader) {
	if next, found := p.restoring.leave(daemon); found {
		leader.Enqueue(next)
	}
}
