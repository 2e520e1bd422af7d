package proof_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"strconv"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/realceph"
)

// provisionedVolume is a claim with its PersistentVolume, in the form that ceph-csi writes. No CSI driver runs here.
const provisionedVolume = `
apiVersion: v1
kind: PersistentVolume
metadata: {name: pvc-%[1]s}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Gi}
  storageClassName: mirrored
  persistentVolumeReclaimPolicy: Delete
  claimRef: {namespace: default, name: %[1]s}
  csi:
    driver: rook-ceph.rbd.csi.ceph.com
    fsType: ext4
    volumeHandle: 0001-0009-rook-ceph-0000000000000002-%[1]s
    volumeAttributes:
      {clusterID: rook-ceph, pool: %[2]s, journalPool: %[2]s, imageName: %[3]s, imageFeatures: layering,
       mapOptions: "krbd:notrim"}
    nodeStageSecretRef: {name: rook-csi-rbd-node, namespace: rook-ceph}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: %[1]s}
spec:
  volumeName: pvc-%[1]s
  storageClassName: mirrored
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
`

func (c *cephCluster) createClaim(ctx context.Context, pt point, name string, d disk) {
	need(c.node.Kubectl(ctx, fmt.Appendf(nil, provisionedVolume, name, d.pool, d.image), "apply", "-f", "-"))(pt)
}

// createVolume creates an empty image and its claim.
func (c *cephCluster) createVolume(ctx context.Context, pt point, claim string, d disk) {
	need(c.shell.Run(ctx, nil, "rbd", "create", d.spec(), "--size", strconv.Itoa(imageSize),
		"--image-feature=layering"))(pt)
	c.createClaim(ctx, pt, claim, d)
}

// writeRandom changes an image, and returns its checksum.
func (c *cephCluster) writeRandom(ctx context.Context, pt point, d disk, offset uint64) string {
	data := make([]byte, writeSize)
	need(rand.Read(data))(pt)
	require.NoError(pt, realceph.WriteImage(ctx, c.shell, d.pool, d.image, offset, data))
	return c.imageSum(ctx, pt, d)
}

func (c *cephCluster) imageSum(ctx context.Context, pt point, d disk) string {
	return need(realceph.ImageSum(ctx, c.shell, d.pool, d.image))(pt)
}

// checkImage does not wait, because a user starts the application right after the command.
func (c *cephCluster) checkImage(ctx context.Context, pt point, d disk, sum string) {
	require.Equal(pt, sum, c.imageSum(ctx, pt, d), "data in %s", c.name)
	pt.logf("%s has the data of its peer, SHA-256 %s...", c.name, sum[:16])
}
