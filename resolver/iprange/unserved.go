package iprange

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// Unserved implements resolver.Inspector. The leader repairs these Services, so a fault only lasts while there is no
// leader, or while another client keeps changing them. A missing Service already shows as a missing export.
func (p *Provider) Unserved(
	ctx context.Context, cluster inventory.Cluster, daemons []inventory.Daemon,
) (map[string]reason.Reason, error) {
	balancers, err := p.reader(p.namespace, resolver.Cached).balancers(ctx, "")
	if err != nil {
		return nil, err
	}
	byName := services.ByName(balancers)
	faults := map[string]reason.Reason{}
	for _, d := range daemons {
		if service := byName[inventory.BalancerName(d.Daemon)]; service != nil {
			if fault := balancerFault(service, d, cluster); fault != nil {
				faults[d.Daemon.Name()] = *fault
			}
		}
	}
	return faults, nil
}

// balancerFault returns why a LoadBalancer Service doesn't forward the advertised address to its daemon, or nil.
func balancerFault(service *corev1.Service, d inventory.Daemon, cluster inventory.Cluster) *reason.Reason {
	if problem := balancerProblem(service, d.Export.GlobalIP); problem != nil {
		return problem
	}
	name := "Service " + service.Namespace + "/" + service.Name
	if !inventory.Serves(service, d.Address) {
		return reason.Errorf(reason.ServiceUnexpected, "%s has %s instead of %s",
			name, inventory.RequestedAddress(service), d.Address)
	}
	wanted := services.NewBalancer(d.Daemon, cluster, services.Balancer{Address: d.Address})
	if difference := services.Difference(service, wanted); difference != "" {
		return reason.Errorf(reason.ServiceUnexpected, "%s %s", name, difference)
	}
	return nil
}
