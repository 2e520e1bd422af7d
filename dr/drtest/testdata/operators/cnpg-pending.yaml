# CloudNativePG 1.30.0 has created this PVC for a new Cluster, and has a Job that waits to run initdb on it.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    cnpg.io/nodeSerial: '1'
    cnpg.io/operatorVersion: 1.30.0
    cnpg.io/pvcStatus: initializing
    volume.beta.kubernetes.io/storage-provisioner: west.rbd.csi.ceph.com
    volume.kubernetes.io/storage-provisioner: west.rbd.csi.ceph.com
  labels:
    app.kubernetes.io/component: database
    app.kubernetes.io/managed-by: cloudnative-pg
    app.kubernetes.io/name: postgresql
    cnpg.io/cluster: db
    cnpg.io/instanceName: db-1
    cnpg.io/pvcRole: PG_DATA
  name: db-1
  namespace: shop
  ownerReferences:
  - apiVersion: postgresql.cnpg.io/v1
    controller: true
    kind: Cluster
    name: db
    uid: 8bc8cf8d-ed6b-4e3a-b0ca-04d057f5ed04
  uid: 2431e0b5-90eb-4572-bc79-736b050df7b0
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
  storageClassName: block
  volumeMode: Filesystem
status:
  phase: Pending
