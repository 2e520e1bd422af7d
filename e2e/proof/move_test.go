package proof_test

import (
	"context"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

const (
	movedNamespace = "rook-moved"
	// defaultMonTimeout is the time after which Rook replaces a mon by default.
	defaultMonTimeout = 10 * time.Minute
	// maxTimeRatio limits the time of three moves, as a part of the time of three replacements.
	maxTimeRatio = 0.15
	moveLabel    = "rook-clusterset.io/mon-migration=move"
)

// moveMons migrates a new Ceph cluster with the move method and rolls it back, while clients use it. It only needs
// the point clusters.
func (p *proof) moveMons(ctx context.Context, pt rig.Point) {
	p.createMoved(ctx, pt)
	c, d := p.Moved, rig.Disk{Pool: "local", Image: "disk"}
	require.NoError(pt, realceph.CreatePool(ctx, c.Shell, d.Pool))
	require.NoError(pt, realceph.CreateImage(ctx, c.Shell, d.Pool, d.Image, rig.ImageSize))
	before := rig.Need(realceph.MonDump(ctx, c.Shell))(pt)
	observer := c.ObserveMigration(pt)
	clients := c.StartClients(ctx, pt, d, time.Second)
	took := c.MigrateByMoves(ctx, pt, observer)
	c.RollBack(ctx, pt, observer, before)
	rig.CheckClients(pt, clients.Stop(ctx, pt))
	p.compareWithReplacement(pt, took)
}

// createMoved creates a Ceph cluster at ClusterIPs in east. It differs from the unmanaged one only in Rook's mon
// timeout.
func (p *proof) createMoved(ctx context.Context, pt rig.Point) {
	var err error
	p.Moved, err = createCephCluster(ctx, p.East, p.Report,
		clusterOptions{name: "moved", namespace: movedNamespace, monTimeout: defaultMonTimeout})
	require.NoError(pt, err)
}

// compareWithReplacement compares the time of three moves with that of the point migrate-replace, as if Rook used its
// default timeout there. Without that point, only the timeouts count, which is stricter.
func (p *proof) compareWithReplacement(pt rig.Point, moves time.Duration) {
	replacements := p.replacements + 3*(defaultMonTimeout-shortMonTimeout)
	ratio := moves.Seconds() / replacements.Seconds()
	pt.Notef("from the label to the third mon at its global IP: %.0fs by moves, %.0fs by replacement "+
		"(%.0fs in migrate-replace, and 3 times %.0fs more for Rook's default timeout); the ratio is %.3f",
		moves.Seconds(), replacements.Seconds(), p.replacements.Seconds(),
		(defaultMonTimeout - shortMonTimeout).Seconds(), ratio)
	require.LessOrEqual(pt, ratio, maxTimeRatio)
}
