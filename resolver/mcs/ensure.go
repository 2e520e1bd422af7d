package mcs

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Ensure implements resolver.Provider. When admission calls it, it simply creates the Service and the ServiceExport.
// When the leader calls it, it goes through these steps, and returns as soon as one of them settles the matter:
//
//  1. It adopts the objects that Rook's own multi-cluster mode has left behind (adopt).
//  2. It deletes the export if that has been given the address of another mon (withdraw).
//  3. It stops if the Service can't be exported, or if the export isn't wanted.
//  4. It creates a missing export once it is the daemon's turn (createInOrder).
//  5. It starts a swap if a new mon has been given an address that another daemon still advertises (swapWithDrifted).
//  6. It keeps the Service up to date, and reports an export that is stuck (maintain).
func (p *Provider) Ensure(ctx context.Context, need resolver.Need) (resolver.Result, error) {
	daemon := need.Daemon
	leader := need.Leader
	if leader == nil {
		return p.create(ctx, daemon, planService(need.Cluster, daemon, resolver.Objects{}).apply)
	}
	if leader.Export.Valid == metav1.ConditionTrue {
		if next, found := p.pending.end(daemon); found {
			leader.Enqueue(next.Key())
		}
	}
	if found, err := p.adopt(ctx, daemon, leader.Objects); found {
		return resolver.Result{KeepsRecord: true}, err
	}
	found, err := allocationOf(ctx, p.cached, daemon)
	if err != nil {
		return resolver.Result{KeepsRecord: true}, err
	}
	// This comes before the check of IsWanted, because an unwanted export can be given a mon's address too.
	withdrawn, err := p.withdraw(ctx, daemon, leader, found.address)
	switch {
	case err != nil:
		return resolver.Result{KeepsRecord: true}, err
	case withdrawn.IsWithdrawn, withdrawn.KeepsRecord:
		return withdrawn, nil
	}
	service := planService(need.Cluster, daemon, leader.Objects)
	// If the export belongs to someone else, let the exporter report that instead, as it is more useful.
	isForeign := leader.Export.Exists && !leader.Export.Managed
	if service.unusable.Code != "" && !isForeign {
		return resolver.Result{KeepsRecord: true, Event: service.unusable}, nil
	}
	// A Service can't be written without a CephCluster, which determines its ports.
	if !need.IsWanted || need.Cluster.Name == "" || need.Cluster.Deleting {
		p.leaveQueue(daemon, leader)
		return resolver.Result{}, nil
	}
	if !leader.Export.Exists {
		return p.createInOrder(ctx, daemon, leader, service.apply, found)
	}
	swapped, err := p.swapWithDrifted(ctx, daemon, leader)
	if err != nil || swapped.Code != "" {
		return resolver.Result{KeepsRecord: true, Event: swapped, RequeueAfter: swapRelease}, err
	}
	return p.maintain(ctx, daemon, leader, service, found)
}

// createInOrder creates a missing export, unless other exports have to get their addresses first. It may have to wait
// for a swap, for lost addresses to be restored, or for the number of pending exports to drop.
func (p *Provider) createInOrder(
	ctx context.Context, daemon rook.Daemon, leader *resolver.Leader, service *corev1.Service, found allocation,
) (resolver.Result, error) {
	var waiting resolver.Result
	var err error
	if p.swaps.includes(daemon, leader.Now) {
		waiting, err = p.awaitSwap(ctx, daemon, leader)
	} else {
		waiting, err = p.awaitRestoreOrder(ctx, daemon, leader, found)
	}
	switch {
	case err != nil:
		return resolver.Result{KeepsRecord: true}, err
	case waiting.IsPostponed && service != nil:
		// Create the Service anyway, because an admin needs it to restore the address by hand.
		return waiting, p.services.Apply(ctx, service)
	case waiting.IsPostponed:
		return waiting, nil
	case !p.pending.begin(daemon, leader.Now):
		return resolver.Result{IsPostponed: true, RequeueAfter: pendingTimeout}, nil
	}
	return p.create(ctx, daemon, service)
}

// create writes the Service, unless it is nil, and then creates the ServiceExport. In this order, the Service doesn't
// change while Globalnet allocates its address.
func (p *Provider) create(ctx context.Context, daemon rook.Daemon, service *corev1.Service) (resolver.Result, error) {
	if _, isInstalled := p.exportVersion(); isInstalled && service != nil {
		if err := p.services.Apply(ctx, service); err != nil {
			return resolver.Result{}, err
		}
	}
	err := p.createExport(ctx, daemon.Key())
	return resolver.Result{Created: err == nil}, err
}

// allocationDelay is how often to check whether an export has its address while an update of its Service is waiting for
// that.
const allocationDelay = 5 * time.Second

// maintain keeps the Service of an existing export up to date, and reports the export if it is stuck.
func (p *Provider) maintain(
	ctx context.Context, daemon rook.Daemon, leader *resolver.Leader, service servicePlan, found allocation,
) (result resolver.Result, err error) {
	result.Refusal, result.RequeueAfter = p.unconfirmed.observe(daemon.Key(), leader.Export, found, leader.Now)
	if p.followAllocation(ctx, daemon, leader, found) {
		result.RequeueAfter = restoreInterval
	}
	if service.awaitsAllocation {
		result.RequeueAfter = allocationDelay
	}
	if service.apply != nil {
		err = p.services.Apply(ctx, service.apply)
	}
	return result, err
}
