# What ceph-csi 3.17.0 and its provisioner 6.2.0 write for a PVC. The tests replace the words that begin with a dollar sign.
# The finalizers are left out, because no controller would remove them.
apiVersion: v1
kind: PersistentVolume
metadata:
  name: pvc-$UID
  annotations:
    pv.kubernetes.io/provisioned-by: $SITE.rbd.csi.ceph.com
    volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-$SITE
    volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-$SITE
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Gi}
  claimRef: {apiVersion: v1, kind: PersistentVolumeClaim, namespace: $NAMESPACE, name: $CLAIM, uid: $UID, resourceVersion: "1"}
  persistentVolumeReclaimPolicy: Delete
  storageClassName: block
  volumeMode: Filesystem
  csi:
    driver: $SITE.rbd.csi.ceph.com
    fsType: xfs
    volumeHandle: $HANDLE
    volumeAttributes:
      clusterID: rook-$SITE
      imageFeatures: $FEATURES
      imageFormat: "2"
      imageName: $IMAGE
      journalPool: pool
      pool: pool
      storage.kubernetes.io/csiProvisionerIdentity: 1798548497232-1885-$SITE.rbd.csi.ceph.com
    controllerExpandSecretRef: {name: provisioner-of-$SITE, namespace: rook-$SITE}
    controllerPublishSecretRef: {name: provisioner-of-$SITE, namespace: rook-$SITE}
    nodeExpandSecretRef: {name: provisioner-of-$SITE, namespace: rook-$SITE}
    nodePublishSecretRef: {name: provisioner-of-$SITE, namespace: rook-$SITE}
    nodeStageSecretRef: {name: node-of-$SITE, namespace: rook-$SITE}
status: {phase: Bound}
