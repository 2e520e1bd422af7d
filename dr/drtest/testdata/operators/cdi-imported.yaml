# CDI 1.66.0 has imported a disk into this PVC.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    cdi.kubevirt.io/allowClaimAdoption: 'true'
    cdi.kubevirt.io/createdForDataVolume: 3e757b0e-2df1-473f-b03b-9558a47d4f6e
    cdi.kubevirt.io/storage.condition.running: 'false'
    cdi.kubevirt.io/storage.condition.running.message: Import Complete
    cdi.kubevirt.io/storage.condition.running.reason: Completed
    cdi.kubevirt.io/storage.contentType: kubevirt
    cdi.kubevirt.io/storage.import.endpoint: https://images.example/disk.img
    cdi.kubevirt.io/storage.import.importPodName: importer-root
    cdi.kubevirt.io/storage.import.source: http
    cdi.kubevirt.io/storage.pod.phase: Succeeded
    cdi.kubevirt.io/storage.pod.restarts: '0'
    cdi.kubevirt.io/storage.pod.schedulable: 'true'
    cdi.kubevirt.io/storage.preallocation.requested: 'false'
    cdi.kubevirt.io/storage.usePopulator: 'false'
    pv.kubernetes.io/bind-completed: 'yes'
    pv.kubernetes.io/bound-by-controller: 'yes'
    volume.beta.kubernetes.io/storage-provisioner: west.rbd.csi.ceph.com
    volume.kubernetes.io/storage-provisioner: west.rbd.csi.ceph.com
  labels:
    app: containerized-data-importer
    app.kubernetes.io/component: storage
    app.kubernetes.io/managed-by: cdi-controller
  name: root
  namespace: shop
  ownerReferences:
  - apiVersion: cdi.kubevirt.io/v1beta1
    blockOwnerDeletion: true
    controller: true
    kind: DataVolume
    name: root
    uid: 3e757b0e-2df1-473f-b03b-9558a47d4f6e
  uid: 5fa21a75-1993-4b27-89e5-54a82da1f293
spec:
  accessModes:
  - ReadWriteMany
  resources:
    requests:
      storage: '1073741824'
  storageClassName: block
  volumeMode: Block
  volumeName: own-5fa21a75-1993-4b27-89e5-54a82da1f293
status:
  accessModes:
  - ReadWriteMany
  capacity:
    storage: 2Gi
  phase: Bound
