package proof_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/uuid"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// imageFeatures are those of the quick start's StorageClass.
const imageFeatures = "layering,exclusive-lock,object-map,fast-diff,deep-flatten"

// provisionedVolume is the PersistentVolume that ceph-csi 3.17 writes for the quick start's StorageClass. Its handle
// has the length of the cluster ID, that ID, the ID of the pool and the UUID of the image.
const provisionedVolume = `
apiVersion: v1
kind: PersistentVolume
metadata:
  name: pvc-%[2]s
  annotations:
    pv.kubernetes.io/provisioned-by: rook-ceph.rbd.csi.ceph.com
    volume.kubernetes.io/provisioner-deletion-secret-name: rook-csi-rbd-provisioner
    volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-ceph
  finalizers: [external-provisioner.volume.kubernetes.io/finalizer]
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: %[7]dMi}
  storageClassName: mirrored
  persistentVolumeReclaimPolicy: Delete
  volumeMode: Filesystem
  claimRef: {apiVersion: v1, kind: PersistentVolumeClaim, namespace: default, name: %[1]s, uid: %[2]s}
  csi:
    driver: rook-ceph.rbd.csi.ceph.com
    fsType: ext4
    volumeHandle: 0001-0009-rook-ceph-%016[4]x-%[5]s
    volumeAttributes:
      clusterID: rook-ceph
      pool: %[3]s
      journalPool: %[3]s
      imageName: csi-vol-%[5]s
      imageFeatures: %[6]s
      mapOptions: krbd:notrim,noshare
      storage.kubernetes.io/csiProvisionerIdentity: 1798548497232-1885-rook-ceph.rbd.csi.ceph.com
    controllerExpandSecretRef: {name: rook-csi-rbd-provisioner, namespace: rook-ceph}
    controllerPublishSecretRef: {name: rook-csi-rbd-provisioner, namespace: rook-ceph}
    nodeStageSecretRef: {name: rook-csi-rbd-node, namespace: rook-ceph}
`

// provisionWithoutDriver creates a PVC with an empty image, as the CSI driver would, for the tests that don't have it.
func provisionWithoutDriver(ctx context.Context, st rig.T, c *rig.CephCluster, claim string) rig.Disk {
	id := string(uuid.NewUUID())
	d := rig.Disk{Pool: rig.Pool, Image: "csi-vol-" + id}
	rig.Need(c.Shell.Run(ctx, nil, "rbd", "create", d.Spec(), "--size", strconv.Itoa(rig.ImageSize),
		"--image-feature="+imageFeatures))(st)
	c.RequestClaims(ctx, st, claim)
	uid := rig.Need(c.API.Kubectl(ctx, nil, "get", "pvc", claim, "-o", "jsonpath={.metadata.uid}"))(st)
	manifest := fmt.Appendf(nil, provisionedVolume, claim, uid, d.Pool, poolID(ctx, st, c), id, imageFeatures,
		rig.ImageSize)
	rig.Need(c.API.Kubectl(ctx, manifest, "create", "-f", "-"))(st)
	return c.VolumeOf(ctx, st, claim)
}

// poolID returns the ID of the mirrored pool.
func poolID(ctx context.Context, st rig.T, c *rig.CephCluster) int {
	var found struct {
		ID int `json:"pool_id"`
	}
	out := rig.Need(c.Shell.Run(ctx, nil, "ceph", "osd", "pool", "get", rig.Pool, "size", "--format=json"))(st)
	require.NoError(st, json.Unmarshal([]byte(out), &found))
	require.Positive(st, found.ID, out)
	return found.ID
}
