package proof_test

import (
	"context"
	"crypto/rand"
	"errors"
	"regexp"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/realceph"
)

// volume is the image of the claim data. No CSI driver runs, so the test creates it, and writes to it with librbd.
var volume = disk{pool: pool, image: "csi-vol-1"}

// provisionedVolume has the fields that the pages read, in the form of ceph-csi.
const provisionedVolume = `
apiVersion: v1
kind: PersistentVolume
metadata: {name: pvc-1}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Gi}
  csi:
    driver: rook-ceph.rbd.csi.ceph.com
    volumeHandle: 0001-0009-rook-ceph-0000000000000002-1
    volumeAttributes: {clusterID: rook-ceph, pool: mirrored, imageName: csi-vol-1}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {volumeName: pvc-1, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`

const promoted = "Image promoted to primary"

// writeVolume changes the volume, as the application would, and returns its checksum.
func (c *cephCluster) writeVolume(ctx context.Context, pt point) string {
	data := make([]byte, writeSize)
	need(rand.Read(data))(pt)
	require.NoError(pt, realceph.WriteImage(ctx, c.shell, volume.pool, volume.image, 0, data))
	return need(realceph.ImageSum(ctx, c.shell, volume.pool, volume.image))(pt)
}

// checkVolume does not wait, because a user starts the application right after the promotion.
func (c *cephCluster) checkVolume(ctx context.Context, pt point, sum string) {
	require.Equal(pt, sum, need(realceph.ImageSum(ctx, c.shell, volume.pool, volume.image))(pt), "data in %s", c.name)
	pt.logf("%s has the data of its peer, SHA-256 %s...", c.name, sum[:16])
}

func (p *proof) mirrorVolume(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	need(p.eastCeph.shell.Run(ctx, nil, "rbd", "create", volume.pool+"/"+volume.image, "--size=64M",
		"--image-feature=layering"))(pt)
	need(p.east.node.Kubectl(ctx, []byte(provisionedVolume), "apply", "-f", "-"))(pt)
	sum := p.eastCeph.writeVolume(ctx, pt)
	require.Equal(pt, "pvc-1 csi-vol-1\n", t.runPages("names-in-east"))
	t.runPages("failover-functions")
	require.Contains(pt, t.runPages("mirror-volume"), "up+replaying")
	p.westCeph.checkVolume(ctx, pt, sum)

	sum = p.eastCeph.writeVolume(ctx, pt)
	require.Contains(pt, t.runPages("first-failover"), promoted)
	p.westCeph.checkVolume(ctx, pt, sum)
	t.runPages("prepare-west")
}

func (p *proof) failBack(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	sum := p.westCeph.writeVolume(ctx, pt)
	require.Contains(pt, t.runPages("failback"), promoted)
	p.eastCeph.checkVolume(ctx, pt, sum)
	require.Contains(pt, t.runPages("after-failback"), "up+replaying")
}

func (p *proof) failOverAndBack(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	sum := p.eastCeph.writeVolume(ctx, pt)
	require.Contains(pt, t.runPages("planned-failover"), promoted)
	p.westCeph.checkVolume(ctx, pt, sum)
	require.Contains(pt, t.runPages("after-failover"), "up+replaying")
	p.failBack(ctx, pt)
}

// surviveDisaster cuts the link between the sites while east continues to write.
func (p *proof) surviveDisaster(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	mirroredSum := need(realceph.ImageSum(ctx, p.eastCeph.shell, volume.pool, volume.image))(pt)
	t.on(p.routerOf(p.east)).run("iptables -w -P FORWARD DROP")
	lostSum := p.eastCeph.writeVolume(ctx, pt)

	require.Equal(pt, "pvc-1 csi-vol-1\n", t.runPages("names-in-west"))
	t.runPages("look-at-copy")
	_, err := t.within(time.Minute).tryPages("forced-promotion")
	if errors.Is(err, context.DeadlineExceeded) {
		pt.logf("the forced promotion has not returned after a minute")
		promoteWithoutMirror(t)
	} else {
		require.NoError(pt, err)
	}
	require.Contains(pt, t.runPages("claim-in-west"), "Bound")
	p.westCeph.checkVolume(ctx, pt, mirroredSum)
	p.westCeph.writeVolume(ctx, pt)

	t.on(p.routerOf(p.east)).run("iptables -w -P FORWARD ACCEPT")
	require.Contains(pt, t.runPages("repair-east"), "namespace rook-ceph is healthy")
	saved := need(realceph.ImageSum(ctx, p.eastCeph.shell, volume.pool, volume.image+"-before-resync"))(pt)
	require.Equal(pt, lostSum, saved, "the copy of the changes that never reached west")
	p.failBack(ctx, pt)
}

// promoteWithoutMirror follows the section about a forced promotion that hangs.
func promoteWithoutMirror(t terminal) {
	t.runPages("stop-mirror")
	if _, err := t.tryPages("promote-again"); err != nil {
		require.ErrorContains(t.pt, err, "image is already primary")
	}
	t.runPages("start-mirror")
}

func (p *proof) replaceEast(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	sum := need(realceph.ImageSum(ctx, p.eastCeph.shell, volume.pool, volume.image))(pt)
	t.on(p.routerOf(p.east)).run("ip link delete " + p.east.id)
	require.NoError(pt, p.east.node.Stop())
	require.Contains(pt, t.runPages("unknown-image",
		edit{"NAME-OF-THE-PERSISTENTVOLUME", "pvc-1"}, edit{"NAME-OF-THE-IMAGE", volume.image}), volume.image)
	promoteWithoutMirror(t)
	p.westCeph.checkVolume(ctx, pt, sum)

	token := strings.Trim(t.runPages("list-tokens"), `["]`)
	peer := regexp.MustCompile(`(?m)^UUID: (\S+)`).FindStringSubmatch(t.run("rbd_in west mirror pool info mirrored"))
	require.NotNil(pt, peer, "the pool of west has no peer")
	t.runPages("remove-east", edit{"NAME-OF-THE-TOKEN", token}, edit{"UUID-OF-THE-PEER", peer[1]})

	p.east = need(p.startSite(ctx, tutorialSites[0]))(pt)
	require.NoError(pt, attachNode(ctx, p.routerOf(p.east), p.east))
	// The new cluster has other credentials.
	t = p.terminal(ctx, pt)
	t.on(p.routerOf(p.east)).runPages("routes-east", edit{"route add", "route replace"})
	require.NoError(pt, p.east.installCertManager(ctx))
	p.installRook(ctx, pt, p.east)
	t.runPages("install-routed", onlyIn(p.east), edit{`kubectl --context west .*`, ""})
	p.eastCeph = newRookCluster(ctx, pt, p.east, 3)
	createFromPage(t, p.eastCeph)
	t.runPages("connect-new-east")
	p.eastCeph.waitForCreation(ctx, pt)
	p.eastCeph.checkVolume(ctx, pt, sum)
	p.failBack(ctx, pt)
}
