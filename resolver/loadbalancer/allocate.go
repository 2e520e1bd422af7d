package loadbalancer

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/settings"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Obstacle implements resolver.Provider.
func (p *Provider) Obstacle(ctx context.Context, d rook.Daemon, asked settings.Namespace) (*reason.Reason, error) {
	l, err := p.limits(ctx, asked)
	if err != nil {
		return nil, err
	}
	self, others, err := p.reader(p.namespace, resolver.Cached).sharingBlock(ctx, d)
	if err != nil {
		return nil, err
	}
	_, refusal := p.inRange.addressFor(self, others, l)
	return refusal, nil
}

// Ensure implements resolver.Provider. Only the leader may choose addresses.
func (p *Provider) Ensure(ctx context.Context, need resolver.Need) (result resolver.Result, err error) {
	if need.Leader == nil {
		return result, nil
	}
	isMissing := !need.Leader.Export.Exists
	if isMissing {
		if result.Refusal, err = p.Obstacle(ctx, need.Daemon, need.Cluster.Settings); err != nil {
			return resolver.Result{KeepsRecord: true}, err
		}
	}
	if !need.IsWanted || result.Refusal != nil {
		return result, nil
	}
	err = p.Allocate(ctx, need.Daemon, need.Cluster)
	return resolver.Result{Created: isMissing && err == nil}, err
}

// Allocate creates or corrects the Service of a daemon. The caches only show whether there is something to do. Each
// write follows from a read of the API server, so that two daemons never get the same address.
func (p *Provider) Allocate(ctx context.Context, d rook.Daemon, cluster inventory.Cluster) error {
	s, err := p.next(ctx, d, cluster, resolver.Cached)
	if err != nil {
		return err
	}
	if s.isEmpty() {
		return nil
	}
	if d.Type != rook.OSD {
		p.choosing.Lock()
		defer p.choosing.Unlock()
	}
	if s, err = p.next(ctx, d, cluster, resolver.Live); err != nil {
		return err
	}
	for _, service := range s.remove {
		if err := p.writer.Remove(ctx, service); err != nil {
			return err
		}
	}
	if s.apply != nil {
		if err := p.writer.Apply(ctx, s.apply); err != nil {
			return err
		}
	}
	if s.serve != nil {
		return p.writer.Serve(ctx, s.serve)
	}
	return nil
}

// next returns the next step for a daemon. It is empty if the daemon can have no address, which Obstacle reports.
func (p *Provider) next(
	ctx context.Context, d rook.Daemon, cluster inventory.Cluster, from resolver.Freshness,
) (step, error) {
	reader := p.reader(p.namespace, from)
	self, others, err := reader.sharingBlock(ctx, d)
	if err != nil {
		return step{}, err
	}
	l, err := p.limits(ctx, cluster.Settings)
	if err != nil {
		return step{}, err
	}
	if l.problem != nil && self.service != nil {
		if l.isUsable(self.requested()) {
			return p.planStatus(self), nil
		}
		return p.nextDespiteProblem(ctx, self)
	}
	if self.service == nil {
		// A Service without our labels can have the name, or a fallback Service of the other provider.
		inTheWay, err := reader.balancer(ctx, d)
		if err != nil {
			return step{}, err
		}
		if inTheWay != nil && v1alpha1.IsManaged(inTheWay.Labels) && !readExport(inTheWay).Exists {
			return step{remove: []*corev1.Service{inTheWay}}, nil
		}
	}
	s, _ := p.plan(self, others, cluster, l)
	return s, nil
}

// nextDespiteProblem keeps serving an address that the daemon advertises, as long as the manager allows it and nothing
// else in the cluster has it.
func (p *Provider) nextDespiteProblem(ctx context.Context, self daemon) (step, error) {
	s := p.planStatus(self)
	if s.isEmpty() || self.advertised != self.requested() {
		return step{}, nil
	}
	networks, err := p.readNetworks(ctx)
	if err != nil {
		return step{}, err
	}
	if !p.isFree(networks, self.advertised) {
		return step{}, nil
	}
	return s, nil
}
