# Takes a VolumeSnapshot of the chart's PVC, and starts a pod on a PVC that is restored from it.
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata: {name: mirrored}
driver: rook-ceph.rbd.csi.ceph.com
deletionPolicy: Delete
parameters:
  clusterID: rook-ceph
  csi.storage.k8s.io/snapshotter-secret-name: rook-csi-rbd-provisioner
  csi.storage.k8s.io/snapshotter-secret-namespace: rook-ceph
---
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshot
metadata: {name: backup}
spec: {volumeSnapshotClassName: mirrored, source: {persistentVolumeClaimName: uploads}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: restored}
spec:
  storageClassName: mirrored
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 128Mi}}
  dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: backup}
---
apiVersion: v1
kind: Pod
metadata: {name: restored}
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: db
      image: busybox:stable
      command: [tail, -f, /dev/null]
      volumeMounts: [{name: uploads, mountPath: /volumes/uploads}]
  volumes: [{name: uploads, persistentVolumeClaim: {claimName: restored}}]
