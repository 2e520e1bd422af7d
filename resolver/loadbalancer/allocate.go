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
	// The load balancer can have given the address to another Service. An OSD has no other one.
	p.isChoosing = need.IsWanted && need.Daemon.Type != rook.OSD && !need.Leader.Export.Ready()
	if isMissing {
		if result.Refusal, err = p.Obstacle(ctx, need.Daemon, need.Cluster.Settings); err != nil {
			return resolver.Result{KeepsRecord: true}, err
		}
	}
	if !need.IsWanted || result.Refusal != nil {
		return result, nil //nolint:nilerr // The result has the refusal.
	}
	result.Event, err = p.allocate(ctx, need.Daemon, need.Cluster)
	result.Created = isMissing && err == nil
	if p.isChoosing {
		result.RequeueAfter = networksAgeWithProblem
	}
	return result, err
}

// allocate creates or corrects the Service of a daemon, and returns the event about a repair. The caches only show
// whether there is something to do. Each write follows from a read of the API server, so that two daemons never get the
// same address.
func (p *Provider) allocate(
	ctx context.Context, d rook.Daemon, cluster inventory.Cluster,
) (none reason.Reason, _ error) {
	s, err := p.next(ctx, d, cluster, resolver.Cached)
	if err != nil {
		return none, err
	}
	if s.isEmpty() {
		return none, nil
	}
	if d.Type != rook.OSD {
		p.choosing.Lock()
		defer p.choosing.Unlock()
	}
	if s, err = p.next(ctx, d, cluster, resolver.Live); err != nil {
		return none, err
	}
	if s.repair == nil {
		return none, p.write(ctx, s)
	}
	if err := p.writer.Repair(ctx, s.repair); err != nil {
		return none, err
	}
	return s.repair.Event(), nil
}

func (p *Provider) write(ctx context.Context, s step) error {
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
