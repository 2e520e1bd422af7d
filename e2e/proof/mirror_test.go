package proof_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/realceph"
)

const (
	// imageSize is in MiB, writeSize in bytes.
	imageSize = 64
	writeSize = 16 << 20
)

type disk struct{ pool, image string }

// mirrored is the image that fails over.
var mirrored = disk{pool: pool, image: "disk"}

// mirrorImage connects the pool, mirrors an image from east to west, fails over, and mirrors it back.
func (p *proof) mirrorImage(ctx context.Context, pt point) {
	east, west, d := p.eastCeph, p.westCeph, mirrored
	p.connectPool(ctx, pt)
	require.NoError(pt, realceph.CreateImage(ctx, east.shell, d.pool, d.image, imageSize))
	east.writeAndMirror(ctx, pt, west, d, 0)

	started := time.Now()
	failing, end := context.WithTimeout(ctx, process.HangTimeout)
	defer end()
	require.NoError(pt, realceph.FailOver(failing, east.shell, west.shell, d.pool, d.image))
	pt.logf("demoted in east and promoted in west after %.0fs", time.Since(started).Seconds())

	west.writeAndMirror(ctx, pt, east, d, writeSize)
}

// writeAndMirror writes random data into the image, and waits until the peer has the same image.
func (c *cephCluster) writeAndMirror(ctx context.Context, pt point, peer *cephCluster, d disk, offset uint64) {
	data := make([]byte, writeSize)
	need(rand.Read(data))(pt)
	require.NoError(pt, realceph.WriteImage(ctx, c.shell, d.pool, d.image, offset, data))
	written := need(realceph.ImageSum(ctx, c.shell, d.pool, d.image))(pt)
	started := time.Now()
	require.NoError(pt, peer.waitForImage(ctx, d, written))
	pt.logf("16 MiB of new data in %s are in %s after %.0fs, SHA-256 %s...",
		c.name, peer.name, time.Since(started).Seconds(), written[:16])
}

func (c *cephCluster) waitForImage(ctx context.Context, d disk, sum string) error {
	return until(ctx, func() error {
		got, err := realceph.ImageSum(ctx, c.shell, d.pool, d.image)
		if err == nil && got != sum {
			err = fmt.Errorf("image %s/%s of %s has the checksum %s, not %s", d.pool, d.image, c.name, got, sum)
		}
		return err
	})
}

// startMirror starts rbd-mirror like Rook.
func (c *cephCluster) startMirror(ctx context.Context, pt point) {
	daemon := need(realceph.MirrorDaemon(ctx, c.shell, c.namespace, node.CephImage))(pt)
	need(c.node.Kubectl(ctx, daemon, "apply", "-f", "-"))(pt)
	require.NoError(pt, c.waitForRollout(ctx, c.namespace, "deployment/rook-ceph-rbd-mirror-a"))
}
