counter: 829
expectedData:
  db: aaa.a/256
  old: aaa.a/256
legend:
  a:
    label: first
    modified: 946684800
  b:
    label: first
    modified: 946684801
linkIsCutSince: "2000-01-01T03:07:30Z"
sites:
  east:
    deleteDelay: 604800
    down: true
    images:
      "1":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        globalID: "1"
        head: aaa.a/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"db\",\"labels\":{\"app\":\"db\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-7bdc25d1-694e-f984-782a-16f6f1710c1c","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"db","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 414
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:00:00 2000
        name: csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c
        primary: true
        received: 414
        replay:
          state: up+stopped
        size: 1048576
        snapshotData:
          "414": aaa.a/256
      "207":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        globalID: "207"
        head: aaa.a/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"old\",\"labels\":{\"app\":\"old\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-cba06b57-36fa-f67e-54b0-7b561eae9439","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"old","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 415
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:00:00 2000
        name: csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439
        primary: true
        received: 415
        replay:
          state: up+stopped
        size: 1048576
        snapshotData:
          "415": aaa.a/256
      "413":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        head: ./256
        name: csi-vol-9ba88c41-6538-1adc-0eea-e696d66c6995
        size: 1048576
    kubernetes:
      Namespace rook-east:
        apiVersion: v1
        kind: Namespace
        metadata:
          name: rook-east
        spec: {}
        status: {}
      Namespace shop:
        apiVersion: v1
        kind: Namespace
        metadata:
          annotations:
            rook-clusterset.io/consistency-group: "false"
          labels:
            rook-clusterset.io/protect: "true"
          name: shop
        spec: {}
        status: {}
      PersistentVolume pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b:
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          annotations:
            pv.kubernetes.io/provisioned-by: east.rbd.csi.ceph.com
            rook-clusterset.io/pvc: '{"namespace":"shop","name":"db","labels":{"app":"db","role":"primary"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Gi"}'
            rook-clusterset.io/reclaim-policy: Delete
            rook-clusterset.io/snapshot-interval: 5m
            rook-clusterset.io/source-metadata: '{"labels":{"app":"7bdc25d1694e","role":"986a1b7135f4"}}'
            volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-east
            volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-east
          name: pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b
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
            nodeExpandSecretRef:
              name: provisioner-of-east
              namespace: rook-east
            nodePublishSecretRef:
              name: provisioner-of-east
              namespace: rook-east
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
      PersistentVolume pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed:
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          annotations:
            pv.kubernetes.io/provisioned-by: east.rbd.csi.ceph.com
            rook-clusterset.io/pvc: '{"namespace":"shop","name":"old","labels":{"app":"old"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Gi"}'
            rook-clusterset.io/reclaim-policy: Delete
            rook-clusterset.io/snapshot-interval: 5m
            rook-clusterset.io/source-metadata: '{"labels":{"app":"cba06b5736fa"}}'
            volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-east
            volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-east
          name: pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed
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
            nodeExpandSecretRef:
              name: provisioner-of-east
              namespace: rook-east
            nodePublishSecretRef:
              name: provisioner-of-east
              namespace: rook-east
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
          lastPhaseTransitionTime: "2000-01-01T00:02:30Z"
          phase: Released
      PersistentVolume pvc-63607573-3c31-42dd-d974-f5a65f4c0e5f:
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          annotations:
            pv.kubernetes.io/provisioned-by: east.rbd.csi.ceph.com
            volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-east
            volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-east
          name: pvc-63607573-3c31-42dd-d974-f5a65f4c0e5f
        spec:
          accessModes:
          - ReadWriteOnce
          capacity:
            storage: 1Gi
          claimRef:
            apiVersion: v1
            kind: PersistentVolumeClaim
            name: uploads
            namespace: shop
            resourceVersion: "1"
            uid: 63607573-3c31-42dd-d974-f5a65f4c0e5f
          csi:
            controllerExpandSecretRef:
              name: provisioner-of-east
              namespace: rook-east
            controllerPublishSecretRef:
              name: provisioner-of-east
              namespace: rook-east
            driver: east.cephfs.csi.ceph.com
            fsType: xfs
            nodeExpandSecretRef:
              name: provisioner-of-east
              namespace: rook-east
            nodePublishSecretRef:
              name: provisioner-of-east
              namespace: rook-east
            nodeStageSecretRef:
              name: node-of-east
              namespace: rook-east
            volumeAttributes:
              clusterID: rook-east
              imageFeatures: layering,exclusive-lock,object-map,fast-diff,deep-flatten
              imageFormat: "2"
              imageName: csi-vol-9ba88c41-6538-1adc-0eea-e696d66c6995
              journalPool: pool
              pool: pool
              storage.kubernetes.io/csiProvisionerIdentity: 1798548497232-1885-east.rbd.csi.ceph.com
            volumeHandle: 0001-0009-rook-east-0000000000000001-9ba88c41-6538-1adc-0eea-e696d66c6995
          persistentVolumeReclaimPolicy: Delete
          storageClassName: block
          volumeMode: Filesystem
        status:
          phase: Bound
      PersistentVolumeClaim shop/db:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata:
          labels:
            app: db
            role: primary
          name: db
          namespace: shop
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
      PersistentVolumeClaim shop/uploads:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata:
          labels:
            app: uploads
          name: uploads
          namespace: shop
          uid: 63607573-3c31-42dd-d974-f5a65f4c0e5f
        spec:
          accessModes:
          - ReadWriteOnce
          resources:
            requests:
              storage: 1Gi
          storageClassName: block
          volumeMode: Filesystem
          volumeName: pvc-63607573-3c31-42dd-d974-f5a65f4c0e5f
        status:
          phase: Bound
      Pod rook-east/mirror:
        apiVersion: v1
        kind: Pod
        metadata:
          labels:
            app: rook-ceph-rbd-mirror
          name: mirror
          namespace: rook-east
        spec:
          containers:
          - image: ceph
            name: mirror
            resources: {}
        status: {}
      Secret rook-east/node-of-east:
        apiVersion: v1
        kind: Secret
        metadata:
          name: node-of-east
          namespace: rook-east
      Secret rook-east/provisioner-of-east:
        apiVersion: v1
        kind: Secret
        metadata:
          name: provisioner-of-east
          namespace: rook-east
      StandbyClaims rook-east/rook-clusterset-agent:
        apiVersion: rook-clusterset.io/v1alpha1
        kind: StandbyClaims
        metadata:
          name: rook-clusterset-agent
          namespace: rook-east
      StorageClass block:
        allowVolumeExpansion: true
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata:
          name: block
        parameters:
          clusterID: rook-east
          csi.storage.k8s.io/node-stage-secret-name: node-of-east
          csi.storage.k8s.io/node-stage-secret-namespace: rook-east
          csi.storage.k8s.io/secret-name: provisioner-of-east
          csi.storage.k8s.io/secret-namespace: rook-east
          pool: pool
        provisioner: east.rbd.csi.ceph.com
      ValidatingAdmissionPolicy rook-clusterset-standby-claims:
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata:
          name: rook-clusterset-standby-claims
        spec: {}
        status: {}
      ValidatingAdmissionPolicyBinding rook-clusterset-standby-claims:
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata:
          name: rook-clusterset-standby-claims
        spec:
          paramRef:
            name: rook-clusterset-agent
            namespace: rook-east
          policyName: rook-clusterset-standby-claims
          validationActions:
          - Deny
    omaps:
      csi.volume.7bdc25d1-694e-f984-782a-16f6f1710c1c:
        csi.imagename: csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c
        csi.volname: pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b
      csi.volume.9ba88c41-6538-1adc-0eea-e696d66c6995:
        csi.imagename: csi-vol-9ba88c41-6538-1adc-0eea-e696d66c6995
        csi.volname: pvc-63607573-3c31-42dd-d974-f5a65f4c0e5f
      csi.volume.cba06b57-36fa-f67e-54b0-7b561eae9439:
        csi.imagename: csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439
        csi.volname: pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed
      csi.volumes.default:
        csi.volume.pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b: 7bdc25d1-694e-f984-782a-16f6f1710c1c
        csi.volume.pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed: cba06b57-36fa-f67e-54b0-7b561eae9439
        csi.volume.pvc-63607573-3c31-42dd-d974-f5a65f4c0e5f: 9ba88c41-6538-1adc-0eea-e696d66c6995
      rook-clusterset.peer-records:
        volume/csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"pointsProblem":"no
          recovery point has been taken for 3h6m. A point needs two mirror snapshots
          in a row that arrive without a resumed transfer, a shrink or a user snapshot
          between them","group":{"annotation":"false"},"replay":{"imageID":"416","newest":418,"complete":418,"source":414,"dataTime":"2000-01-01T00:00:00Z","watchers":["7/0"]}}'
        volume/csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439: '{"globalID":"207","group":{"annotation":"false"},"replay":{"imageID":"417","newest":419,"complete":419,"source":415,"dataTime":"2000-01-01T00:00:00Z","watchers":["7/0"]}}'
      rook-clusterset.records:
        agent: '{"time":"2000-01-01T03:07:00Z","mirrorState":"running","peerRead":"2000-01-01T03:07:00Z"}'
        claim/shop/uploads: '{"labels":{"app":"uploads"}}'
        volume/csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c: '{"globalID":"1","pv":{"metadata":{"name":"pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"db\",\"labels\":{\"app\":\"db\",\"role\":\"primary\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-7bdc25d1-694e-f984-782a-16f6f1710c1c","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"db","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:00Z","group":{"annotation":"false"},"replay":{"imageID":"1","stopped":true}}'
        volume/csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439: '{"globalID":"207","pv":{"metadata":{"name":"pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"old\",\"labels\":{\"app\":\"old\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-cba06b57-36fa-f67e-54b0-7b561eae9439","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"old","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"released":{"since":"2000-01-01T00:02:30Z"},"primarySince":"2000-01-01T00:00:00Z","group":{"annotation":"false"},"replay":{"imageID":"207","stopped":true}}'
      rook-clusterset.verifications: {}
    schedules:
    - image: csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c
      interval: 5m
      startTime: "1970-01-01T00:00:00+00:00"
    - image: csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439
      interval: 5m
      startTime: "1970-01-01T00:00:00+00:00"
    versions:
    - ceph version 20.2.4 (0a1b2c) tentacle (stable)
  west:
    deleteDelay: 604800
    images:
      "416":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        - non-primary
        globalID: "1"
        head: bbb.b/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"db\",\"labels\":{\"app\":\"db\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-7bdc25d1-694e-f984-782a-16f6f1710c1c","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"db","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 418
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 414
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 00:00:01 2000
        name: csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c
        replay:
          began: 946684801
          copied: 256
          dataTime: 946684800
          description: replaying, {"local_snapshot_timestamp":946684800,"replay_state":"idle"}
          lastUpdate: "2000-01-01 03:07:01"
          open: true
          reported: "2000-01-01T03:07:01Z"
          state: up+replaying
        size: 1048576
        snapshotData:
          "418": ./256
      "417":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        - non-primary
        globalID: "207"
        head: bbb.b/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"old\",\"labels\":{\"app\":\"old\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-cba06b57-36fa-f67e-54b0-7b561eae9439","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"old","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 419
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 415
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 00:00:01 2000
        name: csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439
        replay:
          began: 946684801
          copied: 256
          dataTime: 946684800
          description: replaying, {"local_snapshot_timestamp":946684800,"replay_state":"idle"}
          lastUpdate: "2000-01-01 03:07:01"
          open: true
          reported: "2000-01-01T03:07:01Z"
          state: up+replaying
        size: 1048576
        snapshotData:
          "419": ./256
    kubernetes:
      Namespace rook-west:
        apiVersion: v1
        kind: Namespace
        metadata:
          name: rook-west
        spec: {}
        status: {}
      Namespace shop:
        apiVersion: v1
        kind: Namespace
        metadata:
          annotations:
            rook-clusterset.io/consistency-group: "false"
          labels:
            rook-clusterset.io/protect: "true"
          name: shop
        spec: {}
        status: {}
      PersistentVolume pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b:
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          annotations:
            pv.kubernetes.io/provisioned-by: west.rbd.csi.ceph.com
            rook-clusterset.io/pvc: '{"namespace":"shop","name":"db","labels":{"app":"db","role":"primary"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Mi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Mi"}'
            rook-clusterset.io/reclaim-policy: Delete
            rook-clusterset.io/snapshot-interval: 5m
            rook-clusterset.io/source-metadata: '{"labels":{"app":"7bdc25d1694e","role":"986a1b7135f4"}}'
            rook-clusterset.io/unused: "true"
            volume.kubernetes.io/controller-modify-secret-name: provisioner-of-west
            volume.kubernetes.io/controller-modify-secret-namespace: rook-west
            volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-west
            volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-west
          creationTimestamp: "2000-01-01T00:00:30Z"
          name: pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b
        spec:
          accessModes:
          - ReadWriteOnce
          capacity:
            storage: 1Mi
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
            nodePublishSecretRef:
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
      PersistentVolume pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed:
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          annotations:
            pv.kubernetes.io/provisioned-by: west.rbd.csi.ceph.com
            rook-clusterset.io/pvc: '{"namespace":"shop","name":"old","labels":{"app":"old"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Mi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Mi"}'
            rook-clusterset.io/reclaim-policy: Delete
            rook-clusterset.io/released: "2000-01-01T00:02:30Z"
            rook-clusterset.io/snapshot-interval: 5m
            rook-clusterset.io/source-metadata: '{"labels":{"app":"cba06b5736fa"}}'
            volume.kubernetes.io/controller-modify-secret-name: provisioner-of-west
            volume.kubernetes.io/controller-modify-secret-namespace: rook-west
            volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-west
            volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-west
          creationTimestamp: "2000-01-01T00:00:30Z"
          name: pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed
        spec:
          accessModes:
          - ReadWriteOnce
          capacity:
            storage: 1Mi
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
            nodePublishSecretRef:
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
      PersistentVolumeClaim shop/db:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata:
          labels:
            app: db
            role: primary
          name: db
          namespace: shop
        spec:
          accessModes:
          - ReadWriteOnce
          resources:
            requests:
              storage: 1Mi
          storageClassName: block
          volumeMode: Filesystem
          volumeName: pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b
        status: {}
      Pod rook-west/mirror:
        apiVersion: v1
        kind: Pod
        metadata:
          labels:
            app: rook-ceph-rbd-mirror
          name: mirror
          namespace: rook-west
        spec:
          containers:
          - image: ceph
            name: mirror
            resources: {}
        status: {}
      Secret rook-west/node-of-west:
        apiVersion: v1
        kind: Secret
        metadata:
          name: node-of-west
          namespace: rook-west
      Secret rook-west/provisioner-of-west:
        apiVersion: v1
        kind: Secret
        metadata:
          name: provisioner-of-west
          namespace: rook-west
      StandbyClaims rook-west/rook-clusterset-agent:
        apiVersion: rook-clusterset.io/v1alpha1
        kind: StandbyClaims
        metadata:
          name: rook-clusterset-agent
          namespace: rook-west
        volumes:
          shop/db: pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b
      StorageClass block:
        allowVolumeExpansion: true
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata:
          name: block
        parameters:
          clusterID: rook-west
          csi.storage.k8s.io/node-stage-secret-name: node-of-west
          csi.storage.k8s.io/node-stage-secret-namespace: rook-west
          csi.storage.k8s.io/secret-name: provisioner-of-west
          csi.storage.k8s.io/secret-namespace: rook-west
          pool: pool
        provisioner: west.rbd.csi.ceph.com
      ValidatingAdmissionPolicy rook-clusterset-standby-claims:
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata:
          name: rook-clusterset-standby-claims
        spec: {}
        status: {}
      ValidatingAdmissionPolicyBinding rook-clusterset-standby-claims:
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata:
          name: rook-clusterset-standby-claims
        spec:
          paramRef:
            name: rook-clusterset-agent
            namespace: rook-west
          policyName: rook-clusterset-standby-claims
          validationActions:
          - Deny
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
      rook-clusterset.peer-records:
        claim/shop/uploads: '{"labels":{"app":"uploads"}}'
        volume/csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c: '{"globalID":"1","pv":{"metadata":{"name":"pvc-0f2dc3cf-c791-b6cd-1ccb-e949caa07c6b","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"db\",\"labels\":{\"app\":\"db\",\"role\":\"primary\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-7bdc25d1-694e-f984-782a-16f6f1710c1c","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"db","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:00Z","group":{"annotation":"false"},"replay":{"imageID":"1","stopped":true}}'
        volume/csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439: '{"globalID":"207","pv":{"metadata":{"name":"pvc-237ece5e-91f7-e83c-3192-ffbffbd61bed","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"old\",\"labels\":{\"app\":\"old\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-cba06b57-36fa-f67e-54b0-7b561eae9439","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"old","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"released":{"since":"2000-01-01T00:02:30Z"},"primarySince":"2000-01-01T00:00:00Z","group":{"annotation":"false"},"replay":{"imageID":"207","stopped":true}}'
      rook-clusterset.records:
        agent: '{"time":"2000-01-01T03:07:00Z","mirrorState":"running","peerRead":"2000-01-01T03:07:00Z"}'
        volume/csi-vol-7bdc25d1-694e-f984-782a-16f6f1710c1c: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"pointsProblem":"no
          recovery point has been taken for 3h6m. A point needs two mirror snapshots
          in a row that arrive without a resumed transfer, a shrink or a user snapshot
          between them","group":{"annotation":"false"},"replay":{"imageID":"416","newest":418,"complete":418,"source":414,"dataTime":"2000-01-01T00:00:00Z","watchers":["7/0"]}}'
        volume/csi-vol-cba06b57-36fa-f67e-54b0-7b561eae9439: '{"globalID":"207","group":{"annotation":"false"},"replay":{"imageID":"417","newest":419,"complete":419,"source":415,"dataTime":"2000-01-01T00:00:00Z","watchers":["7/0"]}}'
    versions:
    - ceph version 20.2.4 (0a1b2c) tentacle (stable)
time: "2000-01-01T03:07:30Z"
