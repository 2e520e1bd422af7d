package mcs

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Ensure implements resolver.Provider.
func (p *Provider) Ensure(ctx context.Context, need resolver.Need) (resolver.Result, error) {
	daemon, leader := need.Daemon, need.Leader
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
	// Also an export that is no longer wanted can get the address of a mon.
	withdrawn, err := p.withdraw(ctx, daemon, leader, found.address)
	switch {
	case err != nil:
		return resolver.Result{KeepsRecord: true}, err
	case withdrawn.IsWithdrawn, withdrawn.KeepsRecord:
		return withdrawn, nil
	}
	service := planService(need.Cluster, daemon, leader.Objects)
	// The exporter reports an export of another owner, which is the more useful message.
	isForeign := leader.Export.Exists && !leader.Export.Managed
	if service.unusable.Code != "" && !isForeign {
		return resolver.Result{KeepsRecord: true, Event: service.unusable}, nil
	}
	// The ports of a Service follow from the CephCluster.
	if !need.IsWanted || need.Cluster.Name == "" || need.Cluster.Deleting {
		p.leaveQueue(daemon, leader)
		return resolver.Result{}, nil
	}
	if !leader.Export.Exists {
		return p.createInTurn(ctx, daemon, leader, service.apply, found)
	}
	swapped, err := p.swapWithDrifted(ctx, daemon, leader)
	if err != nil || swapped.Code != "" {
		return resolver.Result{KeepsRecord: true, Event: swapped, RequeueAfter: swapRelease}, err
	}
	return p.maintain(ctx, daemon, leader, service, found)
}

// createInTurn creates an export, unless other exports have to get their addresses first.
func (p *Provider) createInTurn(
	ctx context.Context, daemon rook.Daemon, leader *resolver.Leader, service *corev1.Service, found allocation,
) (resolver.Result, error) {
	var waiting resolver.Result
	var err error
	if p.swaps.includes(daemon, leader.Now) {
		waiting, err = p.awaitSwap(ctx, daemon, leader)
	} else {
		waiting, err = p.awaitTurn(ctx, daemon, leader, found)
	}
	switch {
	case err != nil:
		return resolver.Result{KeepsRecord: true}, err
	case waiting.IsPostponed && service != nil:
		// An admin who restores the address needs the Service.
		return waiting, p.services.Apply(ctx, service)
	case waiting.IsPostponed:
		return waiting, nil
	case !p.pending.begin(daemon, leader.Now):
		return resolver.Result{IsPostponed: true, RequeueAfter: pendingTimeout}, nil
	}
	return p.create(ctx, daemon, service)
}

// create writes the Service, which can be nil, before Globalnet allocates its address.
func (p *Provider) create(ctx context.Context, daemon rook.Daemon, service *corev1.Service) (resolver.Result, error) {
	if _, isInstalled := p.exportVersion(); isInstalled && service != nil {
		if err := p.services.Apply(ctx, service); err != nil {
			return resolver.Result{}, err
		}
	}
	err := p.createExport(ctx, daemon.Key())
	return resolver.Result{Created: err == nil}, err
}

// allocationDelay is when to check again whether an export has its address, so that its Service can be updated.
const allocationDelay = 5 * time.Second

// maintain corrects the Service of an existing export, and reports an export that is stuck.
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
