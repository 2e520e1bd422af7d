package loadbalancer

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Range implements resolver.Allocator.
func (p *Provider) Range() inventory.Range {
	r := inventory.Range{
		Prefix: p.inRange.Prefix, Mons: monAddresses, MgrsAndMDS: sharedAddresses, SourceRanges: p.sourceRanges,
	}
	if r.Prefix.IsValid() {
		r.OSDs = p.inRange.OSDs()
	}
	return r
}

// Obstacle implements resolver.Allocator.
func (p *Provider) Obstacle(ctx context.Context, d rook.Daemon) (*reason.Reason, error) {
	problem, err := p.Problem(ctx)
	if err != nil {
		return nil, err
	}
	if problem != nil {
		return problem, nil
	}
	self, others, err := p.reader(p.namespace, resolver.Cached).sharingBlock(ctx, d)
	if err != nil {
		return nil, err
	}
	_, refusal := p.inRange.addressFor(self, others)
	return refusal, nil
}

// Allocate implements resolver.Allocator. The caches only show whether there is something to do. Each write follows
// from a read of the API server, so that two daemons never get the same address.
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
	problem, err := p.Problem(ctx)
	if err != nil {
		return step{}, err
	}
	if problem != nil {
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
	s, _ := p.plan(self, others, cluster)
	return s, nil
}

// nextDespiteProblem keeps serving an address that the daemon advertises, as long as the manager allows it and nothing
// else in the cluster has it.
func (p *Provider) nextDespiteProblem(ctx context.Context, self daemon) (step, error) {
	s := p.planStatus(self)
	_, isAllowed := resolver.Within(p.options.Allowed, self.advertised)
	if s.isEmpty() || !isAllowed || self.advertised != self.requested() {
		return step{}, nil
	}
	networks, err := p.readNetworks(ctx)
	if err != nil {
		return step{}, err
	}
	// A copy of a namespace must not take a free address of the original, whose next mon needs it.
	_, isOfOtherNamespace := resolver.Within(networks.servedRanges, self.advertised)
	if isOfOtherNamespace || networks.ownerOf(single(self.advertised)) != "" {
		return step{}, nil
	}
	return s, nil
}
