# CloudNativePG 1.30.0 has adopted this standby PVC.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    cnpg.io/nodeSerial: '1'
    cnpg.io/operatorVersion: 1.30.0
    cnpg.io/pvcStatus: ready
    pv.kubernetes.io/bind-completed: 'yes'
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
    uid: 802a1a55-e0f0-43e5-8ec0-cfbef0b41e5e
  uid: 228ea5e7-5d2f-46d9-aacb-89e1846dd4ec
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
  storageClassName: block
  volumeMode: Filesystem
  volumeName: pvc-cdc81215-a6c5-7a8a-4b94-94b0813c916c
status:
  accessModes:
  - ReadWriteOnce
  capacity:
    storage: 1Gi
  phase: Bound
