package proof_test

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

const (
	// imageSize is in MiB, writeSize in bytes.
	imageSize = 64
	writeSize = 16 << 20
)

type disk struct{ pool, image string }

func (d disk) spec() string { return d.pool + "/" + d.image }

// isOfClaim returns whether the image is that of a PVC. Those are mirrored by snapshots, and the others have a journal.
func (d disk) isOfClaim() bool { return strings.HasPrefix(d.image, "csi-vol-") }

// mirrorImage mirrors an image of the connected pool from east to west, fails over, and mirrors it back.
func (p *proof) mirrorImage(ctx context.Context, pt point) {
	east, west := p.eastCeph, p.westCeph
	require.NotEqual(pt, east.poolID(ctx, pt), west.poolID(ctx, pt))
	t := p.terminal(ctx, pt)
	t.runPages("storage-class")
	for _, c := range []*cephCluster{east, west} {
		// The real Rook creates these for the CSI driver.
		c.kubectl(ctx, pt, "create", "secret", "generic", "rook-csi-rbd-node")
		c.kubectl(ctx, pt, "create", "secret", "generic", "rook-csi-rbd-provisioner")
	}
	p.data = east.provisionWithoutDriver(ctx, pt, "data")
	d := p.data
	written := east.writeRandom(ctx, pt, d, 0)
	t.runPages("protect")
	west.checkImage(ctx, pt, d, written)

	written = east.writeRandom(ctx, pt, d, 0)
	t.runPages("planned-failover")
	west.checkImage(ctx, pt, d, written)
	west.writeAndMirror(ctx, pt, east, d, writeSize)
	// Unlike that of Rook, this toolbox does not follow the mons that later points replace.
	east.kubectl(ctx, pt, "delete", "deployment/rook-ceph-tools")
}

// forceAndResync promotes the copy in east by force, writes to it, and discards it again. The test of the tutorial does
// so with Ceph 20, whose output differs.
func (p *proof) forceAndResync(ctx context.Context, pt point) {
	east, d, t := p.eastCeph, p.data, p.terminal(ctx, pt)
	east.startRookToolbox(ctx, pt)
	require.NoError(pt, until(ctx, func() error {
		_, err := t.tryPages("volume-status")
		return err
	}))
	sum := need(realceph.ImageSum(ctx, p.westCeph.shell, d.pool, d.image))(pt)
	require.Regexp(pt, `has the data of \S+Z`,
		t.run("kubectl rook-clusterset volume failover west east data --force --yes"))
	east.checkImage(ctx, pt, d, sum)
	discarded := east.writeRandom(ctx, pt, d, 0)
	out := t.run("kubectl rook-clusterset volume resync east west data --discard east --yes")
	require.Contains(pt, oneLine(out), "warning: east took it over by force")
	east.checkImage(ctx, pt, d, sum)
	require.Equal(pt, discarded, east.recoverFromTrash(t, d))
	east.kubectl(ctx, pt, "delete", "deployment/rook-ceph-tools")
}

// writeAndMirror writes random data into the image, and waits until the peer has the same image.
func (c *cephCluster) writeAndMirror(ctx context.Context, pt point, peer *cephCluster, d disk, offset uint64) {
	written := c.writeRandom(ctx, pt, d, offset)
	if d.isOfClaim() {
		need(c.shell.Run(ctx, nil, "rbd", "mirror", "image", "snapshot", d.spec()))(pt)
	}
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
