package rook_test

import (
	"context"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

func (p *part) mcsSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "both clusters run with the stand-in of Submariner, and east has Rook",
			p.startClustersetWithRook),
		rig.NewStep("ceph", "a new Ceph cluster in east gets its global IPs", p.createExportedCluster),
		rig.NewStep("peer-access", "a pod in west reads and writes in east at global IPs", p.useEastFromWest),
		rig.NewStep("replace-mon", "Rook replaces a guarded mon while a client in west continues", p.replaceGuardedMon),
		rig.NewStep("restart-rook", "a restart of the operator restarts no daemon", p.restartOperatorInEast),
		rig.NewStep("replace-disk", "an OSD keeps its global IP when Rook replaces its disk in place", p.replaceDisk),
	}
}

func (p *part) startClustersetWithRook(ctx context.Context, pt rig.Point) {
	p.StartClusterset(ctx, pt)
	p.installRook(ctx, pt, p.East)
	require.NoError(pt, p.East.InstallWith(ctx, install.Settings{}))
	// West only has a client.
	p.WestCeph = &rig.CephCluster{Cluster: p.West, Name: p.West.ID, Namespace: "default"}
	p.WestCeph.Shell = rig.Need(rig.StartToolbox(ctx, p.West.Node, "default", "toolbox"))(pt)
}

// createExportedCluster creates a Ceph cluster in the enabled namespace of east.
func (p *part) createExportedCluster(ctx context.Context, pt rig.Point) {
	p.EastCeph = newRookCluster(ctx, pt, p.East, 3)
	c := p.EastCeph
	c.Label(ctx, pt, rig.EnabledLabel)
	createCephCluster(ctx, pt, c, fastFailover)
	c.CheckAddresses(ctx, pt)
	c.CheckUse(ctx, pt)
	require.NoError(pt, rig.Until(ctx, func() error { return c.CheckHealthy(ctx) }))
	// More reconciles can follow the first one, and would wait for a mon that a later point stops.
	waitForIdleRook(ctx, pt, c)
}

func (p *part) useEastFromWest(ctx context.Context, pt rig.Point) {
	inWest := p.WestCeph.Shell.To(p.EastCeph.Shell.Access)
	p.WriteFromWest(ctx, pt, inWest, "from-west")
	p.ReachAllDaemons(ctx, pt, inWest)
	p.CheckOtherAddresses(ctx, pt, inWest)
}

func (p *part) restartOperatorInEast(ctx context.Context, pt rig.Point) {
	restartOperator(ctx, pt, p.EastCeph)
}
