package iprange

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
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
	_, refusal := p.layout.addressFor(self, others, l)
	return refusal, nil
}

// Ensure implements resolver.Provider. It does nothing when admission calls it, because only the leader may choose
// addresses.
func (p *Provider) Ensure(ctx context.Context, need resolver.Need) (result resolver.Result, err error) {
	if need.Leader == nil {
		return result, nil
	}
	isMissing := !need.Leader.Export.Exists
	// Until the export is ready, the daemon may need another address, because the load balancer could have given this
	// one to a different Service. That doesn't apply to an OSD, which has only one possible address.
	p.needsRecentNetworks = need.IsWanted && need.Daemon.Type != rook.OSD && !need.Leader.Export.Ready()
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
	if p.needsRecentNetworks {
		result.RequeueAfter = networksAgeWithProblem
	}
	return result, err
}

// allocate creates or repairs a daemon's Service, and returns the event to emit for a repair. It only uses the caches
// to find out whether there is anything to do. Before it writes, it plans again with objects from the API server, so
// that two daemons never get the same address.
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
		p.allocating.Lock()
		defer p.allocating.Unlock()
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

// next plans the next step for a daemon. The step is empty if the daemon can't get an address, which Obstacle reports.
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
		// The name may be taken by a Service without our labels, or by a fallback Service of the mcs provider.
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
