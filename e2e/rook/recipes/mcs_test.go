package recipes_test

import (
	"context"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

func (p *recipe) mcsSteps() []rig.Step {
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

func (p *recipe) startClustersetWithRook(ctx context.Context, st rig.T) {
	p.StartClusterset(ctx, st)
	p.InstallRook(ctx, st, p.East)
	require.NoError(st, p.East.InstallWith(ctx, install.Settings{}))
	// West only has a client.
	p.WestCeph = &rig.CephCluster{Cluster: p.West, Name: p.West.ID, Namespace: "default"}
	p.WestCeph.Shell = rig.Need(rig.StartToolbox(ctx, p.West.API, "default", "toolbox"))(st)
}

// createExportedCluster creates a Ceph cluster in the enabled namespace of east.
func (p *recipe) createExportedCluster(ctx context.Context, st rig.T) {
	p.EastCeph = sites.NewRookCluster(ctx, st, p.East, 3)
	c := p.EastCeph
	c.Label(ctx, st, rig.EnabledLabel)
	sites.CreateCephCluster(ctx, st, c, sites.FastFailover)
	c.CheckAddresses(ctx, st)
	c.CheckUse(ctx, st)
	require.NoError(st, rig.Until(ctx, func() error { return c.CheckHealthy(ctx) }))
	// More reconciles can follow the first one, and would wait for a mon that a later step stops.
	sites.WaitForIdleRook(ctx, st, c)
}

func (p *recipe) useEastFromWest(ctx context.Context, st rig.T) {
	inWest := p.WestCeph.Shell.To(p.EastCeph.Shell.Access)
	p.WriteFromWest(ctx, st, inWest, "from-west")
	p.ReachAllDaemons(ctx, st, inWest)
	p.CheckOtherAddresses(ctx, st, inWest)
}

func (p *recipe) restartOperatorInEast(ctx context.Context, st rig.T) {
	sites.RestartOperator(ctx, st, p.EastCeph)
}
