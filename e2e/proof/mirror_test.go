package proof_test

import (
	"context"
	"fmt"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// mirrorImage mirrors an image of the connected pool from east to west, fails over, and mirrors it back.
func (p *proof) mirrorImage(ctx context.Context, st rig.T) {
	east, west := p.EastCeph, p.WestCeph
	require.NotEqual(st, poolID(ctx, st, east), poolID(ctx, st, west))
	t := p.Terminal(ctx, st)
	p.ApplyStorageClass(t)
	for _, c := range []*rig.CephCluster{east, west} {
		// The real Rook creates these for the CSI driver.
		c.Kubectl(ctx, st, "create", "secret", "generic", "rook-csi-rbd-node")
		c.Kubectl(ctx, st, "create", "secret", "generic", "rook-csi-rbd-provisioner")
	}
	p.Data = provisionWithoutDriver(ctx, st, east, "data")
	d := p.Data
	written := east.WriteRandom(ctx, st, d, 0)
	t.RunPages("protect")
	west.CheckImage(ctx, st, d, written)

	written = east.WriteRandom(ctx, st, d, 0)
	t.RunPages("planned-failover")
	west.CheckImage(ctx, st, d, written)
	writeAndMirror(ctx, st, west, east, d, rig.WriteSize)
	// Unlike that of Rook, this toolbox does not follow the mons that later steps replace.
	east.Kubectl(ctx, st, "delete", "deployment/rook-ceph-tools")
}

// writeAndMirror writes random data into the image, and waits until the peer has the same image.
func writeAndMirror(
	ctx context.Context, st rig.T, c *rig.CephCluster, peer *rig.CephCluster, d rig.Disk, offset uint64,
) {
	written := c.WriteRandom(ctx, st, d, offset)
	rig.Need(c.Shell.Run(ctx, nil, "rbd", "mirror", "image", "snapshot", d.Spec()))(st)
	started := time.Now()
	require.NoError(st, waitForImage(ctx, peer, d, written))
	st.Notef("16 MiB of new data in %s are in %s after %.0fs, SHA-256 %s...",
		c.Name, peer.Name, time.Since(started).Seconds(), written[:16])
}

func waitForImage(ctx context.Context, c *rig.CephCluster, d rig.Disk, sum string) error {
	return rig.Until(ctx, func() error {
		got, err := realceph.ImageSum(ctx, c.Shell, d.Pool, d.Image)
		if err == nil && got != sum {
			err = fmt.Errorf("image %s/%s of %s has the checksum %s, not %s", d.Pool, d.Image, c.Name, got, sum)
		}
		return err
	})
}

// startMirror starts rbd-mirror like Rook.
func startMirror(ctx context.Context, st rig.T, c *rig.CephCluster) {
	daemon := rig.Need(realceph.MirrorDaemon(ctx, c.Shell, c.Namespace, node.CephImage))(st)
	rig.Need(c.API.Kubectl(ctx, daemon, "apply", "-f", "-"))(st)
	require.NoError(st, c.WaitForRollout(ctx, c.Namespace, "deployment/rook-ceph-rbd-mirror-a"))
}
