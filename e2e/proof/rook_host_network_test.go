package proof_test

import (
	"context"
	"fmt"

	"github.com/stretchr/testify/require"
)

// hostNetworkSteps uses the plugin between two clusters that have nothing of rook-clusterset.
func (p *proof) hostNetworkSteps() []step {
	return []step{
		{"0", "two clusters run Rook on the host network", p.createOnHostNetwork},
	}
}

// hostNetwork has a single mon and mgr, because two of them can't share the ports of a node.
const hostNetwork = `{network: {provider: host}, mon: {count: 1}, mgr: {count: 1},
  monitoring: {metricsDisabled: false}}`

func (p *proof) createOnHostNetwork(ctx context.Context, pt point) {
	p.startSites(ctx, pt, tutorialSites)
	require.NoError(pt, p.createRouterPair(ctx))
	require.NoError(pt, runIP(ctx,
		fmt.Sprintf("-n %s route add 192.168.2.0/24 via 172.16.0.2", p.routerOf(p.east)),
		fmt.Sprintf("-n %s route add 192.168.1.0/24 via 172.16.0.1", p.routerOf(p.west))))
	p.installRook(ctx, pt, p.east, p.west)
	p.eastCeph, p.westCeph = newRookCluster(ctx, pt, p.east, 3), newRookCluster(ctx, pt, p.west, 3)
	createFromPage(p.terminal(ctx, pt), hostNetwork, p.eastCeph, p.westCeph)
	for _, c := range []*cephCluster{p.eastCeph, p.westCeph} {
		c.waitForCreation(ctx, pt)
		p.startDriver(ctx, pt, c.cluster)
		require.NotContains(pt, c.kubectl(ctx, pt, "get", "crds,namespaces", "-o", "name"), "rook-clusterset")
	}
	p.terminal(ctx, pt).runPages("storage-class")
}
