package proof_test

import (
	"context"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
)

func (p *proof) mcsSteps() []step {
	return []step{
		{"clusters", "both clusters run with the stand-in of Submariner, and east has Rook", p.startClustersetWithRook},
		{"ceph", "a new Ceph cluster in east gets its global IPs", p.createExportedCluster},
		{"peer-access", "a pod in west reads and writes in east at global IPs", p.useEastFromWest},
		{"replace-mon", "Rook replaces a mon while a client in west continues", p.replaceMon},
		{"restart-rook", "a restart of the operator restarts no daemon", p.restartOperatorInEast},
	}
}

func (p *proof) startClustersetWithRook(ctx context.Context, pt point) {
	p.startClusterset(ctx, pt)
	p.installRook(ctx, pt, p.east)
	require.NoError(pt, p.east.installWith(ctx, install.Settings{}))
	// West only has a client.
	p.westCeph = &cephCluster{cluster: p.west, name: p.west.id, namespace: "default"}
	p.westCeph.shell = need(startToolbox(ctx, p.west.node, "default", "toolbox"))(pt)
}

// createExportedCluster creates a Ceph cluster in the enabled namespace of east.
func (p *proof) createExportedCluster(ctx context.Context, pt point) {
	p.eastCeph = newRookCluster(ctx, pt, p.east, 3)
	c := p.eastCeph
	c.label(ctx, pt, enabledLabel)
	c.create(ctx, pt, fastFailover)
	c.checkAddresses(ctx, pt)
	c.checkUse(ctx, pt)
	require.NoError(pt, until(ctx, func() error { return c.checkHealthy(ctx) }))
}

func (p *proof) useEastFromWest(ctx context.Context, pt point) {
	inWest := p.westCeph.shell.to(p.eastCeph.shell.access)
	p.writeFromWest(ctx, pt, inWest, "from-west")
	p.reachAllDaemons(ctx, pt, inWest)
	p.checkOtherAddresses(ctx, pt, inWest)
}

func (p *proof) restartOperatorInEast(ctx context.Context, pt point) {
	p.eastCeph.restartOperator(ctx, pt)
}
