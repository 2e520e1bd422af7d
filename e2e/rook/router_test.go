package rook_test

import (
	"context"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// createRouterPair gives each cluster a router, and links both, as in the quick start. It adds no route.
func (p *part) createRouterPair(ctx context.Context) error {
	link := []string{
		fmt.Sprintf("-n %s link add wan type veth peer name wan netns %s", p.routerOf(p.East), p.routerOf(p.West)),
	}
	for i, c := range p.Clusters() {
		if err := rig.CreateRouter(ctx, p.routerOf(c), c); err != nil {
			return err
		}
		link = append(link, fmt.Sprintf("-n %s address add 172.16.0.%d/30 dev wan", p.routerOf(c), i+1),
			fmt.Sprintf("-n %s link set wan up", p.routerOf(c)))
	}
	return rig.RunIP(ctx, link...)
}

// routerOf returns the network namespace of a router of createRouterPair.
func (p *part) routerOf(c *rig.Cluster) string { return p.Paths.Name(rig.RouterID + "-" + c.ID) }
