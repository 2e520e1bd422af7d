package sites

import (
	"context"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// CreateRouterPair gives each cluster a router, and links both, as in the quick start. It adds no route.
func (p *Builder) CreateRouterPair(ctx context.Context) error {
	link := []string{
		fmt.Sprintf("-n %s link add wan type veth peer name wan netns %s", p.RouterOf(p.East), p.RouterOf(p.West)),
	}
	for i, c := range p.Clusters() {
		if err := rig.CreateRouter(ctx, p.RouterOf(c), c); err != nil {
			return err
		}
		link = append(link, fmt.Sprintf("-n %s address add 172.16.0.%d/30 dev wan", p.RouterOf(c), i+1),
			fmt.Sprintf("-n %s link set wan up", p.RouterOf(c)))
	}
	return rig.RunIP(ctx, link...)
}

// RouterOf returns the network namespace of a router of CreateRouterPair.
func (p *Builder) RouterOf(c *rig.Cluster) string { return p.Paths.Name(rig.RouterID + "-" + c.ID) }
