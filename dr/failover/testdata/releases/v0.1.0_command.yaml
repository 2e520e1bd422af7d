east:
  claims:
  - metadata:
      labels:
        app: db
        role: primary
      name: db
      namespace: shop
      resourceVersion: "2"
      uid: 0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 1Gi
      storageClassName: block
      volumeMode: Filesystem
      volumeName: pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b
    status:
      phase: Bound
  images:
    csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c:
      globalID: "1"
      metadata:
        rook-clusterset.io/pv: '{"metadata":{"name":"pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"db\",\"labels\":{\"app\":\"db\",\"role\":\"primary\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-7bdc25d1-694e-f984-782a-16f6f1710c1c","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"db","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
    csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439:
      globalID: "207"
      metadata:
        rook-clusterset.io/pv: '{"metadata":{"name":"pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"old\",\"labels\":{\"app\":\"old\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-cba06b57-36fa-f67e-54b0-7b561eae9439","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"old","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
  omaps:
    csi.volume.7bdc25d1-694e-f984-782a-16f6f1710c1c:
      csi.imagename: csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c
      csi.volname: pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b
    csi.volume.cba06b57-36fa-f67e-54b0-7b561eae9439:
      csi.imagename: csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439
      csi.volname: pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed
    csi.volumes.default:
      csi.volume.pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b: 7bdc25d1-694e-f984-782a-16f6f1710c1c
      csi.volume.pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed: cba06b57-36fa-f67e-54b0-7b561eae9439
  volumes:
  - metadata:
      annotations:
        pv.kubernetes.io/provisioned-by: east.rbd.csi.ceph.com
        rook-clusterset.io/pvc: '{"namespace":"shop","name":"db","labels":{"app":"db","role":"primary"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Gi"}'
        rook-clusterset.io/reclaim-policy: Delete
        rook-clusterset.io/snapshot-interval: 5m
        rook-clusterset.io/source-metadata: '{"labels":{"app":"7bdc25d1694e","role":"986a1b7135f4"}}'
        volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-east
        volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-east
      name: pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b
      resourceVersion: "3"
    spec:
      accessModes:
      - ReadWriteOnce
      capacity:
        storage: 1Gi
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: db
        namespace: shop
        resourceVersion: "1"
        uid: 0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b
      csi:
        controllerExpandSecretRef:
          name: provisioner-of-east
          namespace: rook-east
        controllerPublishSecretRef:
          name: provisioner-of-east
          namespace: rook-east
        driver: east.rbd.csi.ceph.com
        fsType: xfs
        nodeStageSecretRef:
          name: node-of-east
          namespace: rook-east
        volumeAttributes:
          clusterID: rook-east
          imageFeatures: layering,exclusive-lock,object-map,fast-diff,deep-flatten
          imageFormat: "2"
          imageName: csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c
          journalPool: pool
          pool: pool
          storage.kubernetes.io/csiProvisionerIdentity: 1798548497232-1885-east.rbd.csi.ceph.com
        volumeHandle: 0001-0009-rook-east-0000000000000001-7bdc25d1-694e-f984-782a-16f6f1710c1c
      persistentVolumeReclaimPolicy: Retain
      storageClassName: block
      volumeMode: Filesystem
    status:
      phase: Bound
  - metadata:
      annotations:
        pv.kubernetes.io/provisioned-by: east.rbd.csi.ceph.com
        rook-clusterset.io/pvc: '{"namespace":"shop","name":"old","labels":{"app":"old"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Gi"}'
        rook-clusterset.io/reclaim-policy: Delete
        rook-clusterset.io/snapshot-interval: 5m
        rook-clusterset.io/source-metadata: '{"labels":{"app":"cba06b5736fa"}}'
        volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-east
        volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-east
      name: pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed
      resourceVersion: "4"
    spec:
      accessModes:
      - ReadWriteOnce
      capacity:
        storage: 1Gi
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: old
        namespace: shop
        resourceVersion: "1"
        uid: of the deleted PVC
      csi:
        controllerExpandSecretRef:
          name: provisioner-of-east
          namespace: rook-east
        controllerPublishSecretRef:
          name: provisioner-of-east
          namespace: rook-east
        driver: east.rbd.csi.ceph.com
        fsType: xfs
        nodeStageSecretRef:
          name: node-of-east
          namespace: rook-east
        volumeAttributes:
          clusterID: rook-east
          imageFeatures: layering,exclusive-lock,object-map,fast-diff,deep-flatten
          imageFormat: "2"
          imageName: csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439
          journalPool: pool
          pool: pool
          storage.kubernetes.io/csiProvisionerIdentity: 1798548497232-1885-east.rbd.csi.ceph.com
        volumeHandle: 0001-0009-rook-east-0000000000000001-cba06b57-36fa-f67e-54b0-7b561eae9439
      persistentVolumeReclaimPolicy: Retain
      storageClassName: block
      volumeMode: Filesystem
    status:
      lastPhaseTransitionTime: "2000-01-01T00:00:02Z"
      phase: Released
west:
  claims:
  - metadata:
      labels:
        app: db
        role: primary
      name: db
      namespace: shop
      resourceVersion: "2"
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 1Gi
      storageClassName: block
      volumeMode: Filesystem
      volumeName: pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b
    status: {}
  images:
    csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c:
      globalID: "1"
      metadata:
        rook-clusterset.io/pv: '{"metadata":{"name":"pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"db\",\"labels\":{\"app\":\"db\",\"role\":\"primary\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-7bdc25d1-694e-f984-782a-16f6f1710c1c","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"db","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
    csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439:
      globalID: "207"
      metadata:
        rook-clusterset.io/pv: '{"metadata":{"name":"pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"old\",\"labels\":{\"app\":\"old\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-cba06b57-36fa-f67e-54b0-7b561eae9439","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"old","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
  omaps:
    csi.volume.7bdc25d1-694e-f984-782a-16f6f1710c1c:
      csi.imagename: csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c
      csi.volname: pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b
    csi.volume.cba06b57-36fa-f67e-54b0-7b561eae9439:
      csi.imagename: csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439
      csi.volname: pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed
    csi.volumes.default:
      csi.volume.pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b: 7bdc25d1-694e-f984-782a-16f6f1710c1c
      csi.volume.pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed: cba06b57-36fa-f67e-54b0-7b561eae9439
  volumes:
  - metadata:
      annotations:
        pv.kubernetes.io/provisioned-by: west.rbd.csi.ceph.com
        rook-clusterset.io/pvc: '{"namespace":"shop","name":"db","labels":{"app":"db","role":"primary"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Gi"}'
        rook-clusterset.io/reclaim-policy: Delete
        rook-clusterset.io/snapshot-interval: 5m
        rook-clusterset.io/source-metadata: '{"labels":{"app":"7bdc25d1694e","role":"986a1b7135f4"}}'
        volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-west
        volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-west
      name: pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b
      resourceVersion: "2"
    spec:
      accessModes:
      - ReadWriteOnce
      capacity:
        storage: 1Gi
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: db
        namespace: shop
      csi:
        controllerExpandSecretRef:
          name: provisioner-of-west
          namespace: rook-west
        controllerPublishSecretRef:
          name: provisioner-of-west
          namespace: rook-west
        driver: west.rbd.csi.ceph.com
        fsType: xfs
        nodeExpandSecretRef:
          name: provisioner-of-west
          namespace: rook-west
        nodeStageSecretRef:
          name: node-of-west
          namespace: rook-west
        volumeAttributes:
          clusterID: rook-west
          imageFeatures: layering,exclusive-lock,object-map,fast-diff,deep-flatten
          imageName: csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c
          journalPool: pool
          pool: pool
        volumeHandle: 0001-0009-rook-west-0000000000000002-7bdc25d1-694e-f984-782a-16f6f1710c1c
      persistentVolumeReclaimPolicy: Retain
      storageClassName: block
      volumeMode: Filesystem
    status: {}
  - metadata:
      annotations:
        pv.kubernetes.io/provisioned-by: west.rbd.csi.ceph.com
        rook-clusterset.io/pvc: '{"namespace":"shop","name":"old","labels":{"app":"old"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Gi"}'
        rook-clusterset.io/reclaim-policy: Delete
        rook-clusterset.io/released: "2000-01-01T00:00:02Z"
        rook-clusterset.io/snapshot-interval: 5m
        rook-clusterset.io/source-metadata: '{"labels":{"app":"cba06b5736fa"}}'
        volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-west
        volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-west
      name: pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed
      resourceVersion: "2"
    spec:
      accessModes:
      - ReadWriteOnce
      capacity:
        storage: 1Gi
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: old
        namespace: shop
        uid: 00000000-0000-0000-0000-000000000000
      csi:
        controllerExpandSecretRef:
          name: provisioner-of-west
          namespace: rook-west
        controllerPublishSecretRef:
          name: provisioner-of-west
          namespace: rook-west
        driver: west.rbd.csi.ceph.com
        fsType: xfs
        nodeExpandSecretRef:
          name: provisioner-of-west
          namespace: rook-west
        nodeStageSecretRef:
          name: node-of-west
          namespace: rook-west
        volumeAttributes:
          clusterID: rook-west
          imageFeatures: layering,exclusive-lock,object-map,fast-diff,deep-flatten
          imageName: csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439
          journalPool: pool
          pool: pool
        volumeHandle: 0001-0009-rook-west-0000000000000002-cba06b57-36fa-f67e-54b0-7b561eae9439
      persistentVolumeReclaimPolicy: Retain
      storageClassName: block
      volumeMode: Filesystem
    status: {}
