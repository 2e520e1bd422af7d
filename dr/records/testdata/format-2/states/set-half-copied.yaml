counter: 2687
expectedData:
  a: bbb.b/256
  b: bbb.b/256
  discarded a: abaaa/256
  discarded b: abaaa/256
legend:
  a:
    label: after one
    modified: 946684922
  b:
    label: one
    modified: 946684922
  c:
    label: first
    modified: 946684800
  d:
    label: lost
    modified: 946684956
  e:
    label: after one
    modified: 946684924
  f:
    label: one
    modified: 946684923
  g:
    label: first
    modified: 946684801
  h:
    label: after one
    modified: 946684925
linkIsCutSince: "2000-01-01T00:02:37Z"
linkIsSlow: true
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
        head: adddd/256
        metadata:
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 414
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:00:00 2000
        - complete: true
          id: 1239
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:02 2000
        - complete: true
          id: 2065
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:04 2000
        - complete: true
          id: 2685
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:36 2000
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        primary: true
        replay:
          state: up+stopped
        size: 1048576
        snapshotData:
          "414": ccc.c/256
          "1239": bbb.b/256
          "2065": abaaa/256
          "2685": adddd/256
      "207":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        globalID: "207"
        head: abaaa/256
        metadata:
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-b61c7b04-d8f7-955c-b837-bfc64feee019","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"b\",\"labels\":{\"app\":\"b\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-3e23e816-0039-594a-3389-4f6564e1b134","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"b","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 413
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:00:00 2000
        - complete: true
          id: 1240
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:02 2000
        - complete: true
          id: 2063
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:04 2000
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        primary: true
        replay:
          state: up+stopped
        size: 1048576
        snapshotData:
          "413": ccc.c/256
          "1240": bbb.b/256
          "2063": abaaa/256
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
            rook-clusterset.io/consistency-group: "true"
          labels:
            rook-clusterset.io/protect: "true"
          name: shop
        spec: {}
        status: {}
      PersistentVolume pvc-44d772be-f95e-50a7-145b-e0a878811b53:
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          annotations:
            pv.kubernetes.io/provisioned-by: east.rbd.csi.ceph.com
            rook-clusterset.io/pvc: '{"namespace":"shop","name":"a","labels":{"app":"a"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Gi"}'
            rook-clusterset.io/reclaim-policy: Delete
            rook-clusterset.io/snapshot-interval: 5m
            rook-clusterset.io/source-metadata: '{"labels":{"app":"ca978112ca1b"}}'
            volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-east
            volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-east
          name: pvc-44d772be-f95e-50a7-145b-e0a878811b53
        spec:
          accessModes:
          - ReadWriteOnce
          capacity:
            storage: 1Gi
          claimRef:
            apiVersion: v1
            kind: PersistentVolumeClaim
            name: a
            namespace: shop
            resourceVersion: "1"
            uid: 44d772be-f95e-50a7-145b-e0a878811b53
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
              imageName: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
              journalPool: pool
              pool: pool
              storage.kubernetes.io/csiProvisionerIdentity: 1798548497232-1885-east.rbd.csi.ceph.com
            volumeHandle: 0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d
          persistentVolumeReclaimPolicy: Retain
          storageClassName: block
          volumeMode: Filesystem
        status:
          phase: Bound
      PersistentVolume pvc-b61c7b04-d8f7-955c-b837-bfc64feee019:
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          annotations:
            pv.kubernetes.io/provisioned-by: east.rbd.csi.ceph.com
            rook-clusterset.io/pvc: '{"namespace":"shop","name":"b","labels":{"app":"b"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Gi"}'
            rook-clusterset.io/reclaim-policy: Delete
            rook-clusterset.io/snapshot-interval: 5m
            rook-clusterset.io/source-metadata: '{"labels":{"app":"3e23e8160039"}}'
            volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-east
            volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-east
          name: pvc-b61c7b04-d8f7-955c-b837-bfc64feee019
        spec:
          accessModes:
          - ReadWriteOnce
          capacity:
            storage: 1Gi
          claimRef:
            apiVersion: v1
            kind: PersistentVolumeClaim
            name: b
            namespace: shop
            resourceVersion: "1"
            uid: b61c7b04-d8f7-955c-b837-bfc64feee019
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
              imageName: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
              journalPool: pool
              pool: pool
              storage.kubernetes.io/csiProvisionerIdentity: 1798548497232-1885-east.rbd.csi.ceph.com
            volumeHandle: 0001-0009-rook-east-0000000000000001-3e23e816-0039-594a-3389-4f6564e1b134
          persistentVolumeReclaimPolicy: Retain
          storageClassName: block
          volumeMode: Filesystem
        status:
          phase: Bound
      PersistentVolumeClaim shop/a:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata:
          labels:
            app: a
          name: a
          namespace: shop
          uid: 44d772be-f95e-50a7-145b-e0a878811b53
        spec:
          accessModes:
          - ReadWriteOnce
          resources:
            requests:
              storage: 1Gi
          storageClassName: block
          volumeMode: Filesystem
          volumeName: pvc-44d772be-f95e-50a7-145b-e0a878811b53
        status:
          phase: Bound
      PersistentVolumeClaim shop/b:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata:
          labels:
            app: b
          name: b
          namespace: shop
          uid: b61c7b04-d8f7-955c-b837-bfc64feee019
        spec:
          accessModes:
          - ReadWriteOnce
          resources:
            requests:
              storage: 1Gi
          storageClassName: block
          volumeMode: Filesystem
          volumeName: pvc-b61c7b04-d8f7-955c-b837-bfc64feee019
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
      csi.volume.3e23e816-0039-594a-3389-4f6564e1b134:
        csi.imagename: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        csi.volname: pvc-b61c7b04-d8f7-955c-b837-bfc64feee019
      csi.volume.ca978112-ca1b-bdca-fac2-31b39a23dc4d:
        csi.imagename: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        csi.volname: pvc-44d772be-f95e-50a7-145b-e0a878811b53
      csi.volumes.default:
        csi.volume.pvc-44d772be-f95e-50a7-145b-e0a878811b53: ca978112-ca1b-bdca-fac2-31b39a23dc4d
        csi.volume.pvc-b61c7b04-d8f7-955c-b837-bfc64feee019: 3e23e816-0039-594a-3389-4f6564e1b134
      rook-clusterset.peer-records:
        volume/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"globalID":"207","hasStandby":true,"notChecked":["secrets"],"group":{"since":"2000-01-01T00:00:01Z"}}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"group":{"since":"2000-01-01T00:00:01Z"}}'
      rook-clusterset.records:
        agent: '{"time":"2000-01-01T00:02:06Z","mirrorState":"running"}'
        sets/shop: '[{"time":"2000-01-01T00:02:02Z","snapshots":{"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134":{"id":1240,"size":1048576},"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d":{"id":1239,"size":1048576}}}]'
        volume/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"globalID":"207","pv":{"metadata":{"name":"pvc-b61c7b04-d8f7-955c-b837-bfc64feee019","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"b\",\"labels\":{\"app\":\"b\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-3e23e816-0039-594a-3389-4f6564e1b134","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"b","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"group":{"annotation":"true"}}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","pv":{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"group":{"annotation":"true"}}'
    schedules:
    - image: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
      interval: 5m
      startTime: "1970-01-01T00:00:00+00:00"
    - image: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
      interval: 5m
      startTime: "1970-01-01T00:00:00+00:00"
    versions:
    - ceph version 20.2.4 (0a1b2c) tentacle (stable)
  west:
    deleteDelay: 604800
    images:
      "415":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        - non-primary
        globalID: "207"
        head: efeee/256
        metadata:
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-b61c7b04-d8f7-955c-b837-bfc64feee019","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"b\",\"labels\":{\"app\":\"b\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-3e23e816-0039-594a-3389-4f6564e1b134","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"b","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 2064
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2063
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 00:02:04 2000
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        replay:
          began: 946684924
          copied: 256
          dataTime: 946684924
          description: replaying, {"local_snapshot_timestamp":946684924,"replay_state":"idle"}
          lastUpdate: "2000-01-01 00:02:31"
          open: true
          reported: "2000-01-01T00:02:31Z"
          state: up+replaying
        size: 1048576
        snapshotData:
          "417": ./256
          "1651": ggg.g/256
          "2064": fff.f/256
      "416":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        - non-primary
        globalID: "1"
        head: hdhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhh
        metadata:
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 2271
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2065
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 00:02:04 2000
        - complete: false
          id: 2686
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2685
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 00:02:36 2000
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        replay:
          began: 946684956
          copied: 2
          dataTime: 946684924
          description: replaying, {"local_snapshot_timestamp":946684924,"replay_state":"idle"}
          lastUpdate: "2000-01-01 00:02:31"
          open: true
          reported: "2000-01-01T00:02:31Z"
          state: up+replaying
        size: 1048576
        snapshotData:
          "418": ./256
          "1652": ggg.g/256
          "2271": fff.f/256
          "2686": hfhhh/256
      "2477":
        created: Sat Jan  1 00:02:06 2000
        head: fff.f/256
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-000206.000-set
        parent: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        parentID: "415"
        size: 1048576
        snapshotData:
          "2478": fff.f/256
        userSnapshots:
          "2478": kept
      "2479":
        created: Sat Jan  1 00:02:06 2000
        head: fff.f/256
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000206.000-set
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "416"
        size: 1048576
        snapshotData:
          "2480": fff.f/256
        userSnapshots:
          "2480": kept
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
          labels:
            rook-clusterset.io/protect: "true"
          name: shop
        spec: {}
        status: {}
      PersistentVolume pvc-44d772be-f95e-50a7-145b-e0a878811b53:
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          annotations:
            pv.kubernetes.io/provisioned-by: west.rbd.csi.ceph.com
            rook-clusterset.io/pvc: '{"namespace":"shop","name":"a","labels":{"app":"a"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Gi"}'
            rook-clusterset.io/reclaim-policy: Delete
            rook-clusterset.io/snapshot-interval: 5m
            rook-clusterset.io/source-metadata: '{"labels":{"app":"ca978112ca1b"}}'
            rook-clusterset.io/unused: "true"
            volume.kubernetes.io/controller-modify-secret-name: provisioner-of-west
            volume.kubernetes.io/controller-modify-secret-namespace: rook-west
            volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-west
            volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-west
          creationTimestamp: "2000-01-01T00:00:01Z"
          name: pvc-44d772be-f95e-50a7-145b-e0a878811b53
        spec:
          accessModes:
          - ReadWriteOnce
          capacity:
            storage: 1Gi
          claimRef:
            apiVersion: v1
            kind: PersistentVolumeClaim
            name: a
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
              imageName: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
              journalPool: pool
              pool: pool
            volumeHandle: 0001-0009-rook-west-0000000000000002-ca978112-ca1b-bdca-fac2-31b39a23dc4d
          persistentVolumeReclaimPolicy: Retain
          storageClassName: block
          volumeMode: Filesystem
        status: {}
      PersistentVolume pvc-b61c7b04-d8f7-955c-b837-bfc64feee019:
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          annotations:
            pv.kubernetes.io/provisioned-by: west.rbd.csi.ceph.com
            rook-clusterset.io/pvc: '{"namespace":"shop","name":"b","labels":{"app":"b"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Gi"}'
            rook-clusterset.io/reclaim-policy: Delete
            rook-clusterset.io/snapshot-interval: 5m
            rook-clusterset.io/source-metadata: '{"labels":{"app":"3e23e8160039"}}'
            rook-clusterset.io/unused: "true"
            volume.kubernetes.io/controller-modify-secret-name: provisioner-of-west
            volume.kubernetes.io/controller-modify-secret-namespace: rook-west
            volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-west
            volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-west
          creationTimestamp: "2000-01-01T00:00:01Z"
          name: pvc-b61c7b04-d8f7-955c-b837-bfc64feee019
        spec:
          accessModes:
          - ReadWriteOnce
          capacity:
            storage: 1Gi
          claimRef:
            apiVersion: v1
            kind: PersistentVolumeClaim
            name: b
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
              imageName: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
              journalPool: pool
              pool: pool
            volumeHandle: 0001-0009-rook-west-0000000000000002-3e23e816-0039-594a-3389-4f6564e1b134
          persistentVolumeReclaimPolicy: Retain
          storageClassName: block
          volumeMode: Filesystem
        status: {}
      PersistentVolumeClaim shop/a:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata:
          labels:
            app: a
          name: a
          namespace: shop
        spec:
          accessModes:
          - ReadWriteOnce
          resources:
            requests:
              storage: 1Gi
          storageClassName: block
          volumeMode: Filesystem
          volumeName: pvc-44d772be-f95e-50a7-145b-e0a878811b53
        status: {}
      PersistentVolumeClaim shop/b:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata:
          labels:
            app: b
          name: b
          namespace: shop
        spec:
          accessModes:
          - ReadWriteOnce
          resources:
            requests:
              storage: 1Gi
          storageClassName: block
          volumeMode: Filesystem
          volumeName: pvc-b61c7b04-d8f7-955c-b837-bfc64feee019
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
          shop/a: pvc-44d772be-f95e-50a7-145b-e0a878811b53
          shop/b: pvc-b61c7b04-d8f7-955c-b837-bfc64feee019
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
      csi.volume.3e23e816-0039-594a-3389-4f6564e1b134:
        csi.imagename: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        csi.volname: pvc-b61c7b04-d8f7-955c-b837-bfc64feee019
      csi.volume.ca978112-ca1b-bdca-fac2-31b39a23dc4d:
        csi.imagename: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        csi.volname: pvc-44d772be-f95e-50a7-145b-e0a878811b53
      csi.volumes.default:
        csi.volume.pvc-44d772be-f95e-50a7-145b-e0a878811b53: ca978112-ca1b-bdca-fac2-31b39a23dc4d
        csi.volume.pvc-b61c7b04-d8f7-955c-b837-bfc64feee019: 3e23e816-0039-594a-3389-4f6564e1b134
      rook-clusterset.peer-records:
        volume/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"globalID":"207","pv":{"metadata":{"name":"pvc-b61c7b04-d8f7-955c-b837-bfc64feee019","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"b\",\"labels\":{\"app\":\"b\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-3e23e816-0039-594a-3389-4f6564e1b134","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"b","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"group":{"annotation":"true"}}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","pv":{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"group":{"annotation":"true"}}'
      rook-clusterset.records:
        agent: '{"time":"2000-01-01T00:02:06Z","mirrorState":"running"}'
        volume/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"globalID":"207","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T00:02:02Z","since":"2000-01-01T00:00:01Z"}}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T00:02:02Z","since":"2000-01-01T00:00:01Z"}}'
      rook-clusterset.recovery-points:
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-000206.000-set: '{"image":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-000206.000-set","time":"2000-01-01T00:02:02Z","set":"2000-01-01T00:02:02Z","volume":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","namespace":"shop","used":1048576,"temporary":true,"kept":{"id":"2477","snapshot":2478,"parentSnapshot":2064,"size":1048576}}'
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000206.000-set: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000206.000-set","time":"2000-01-01T00:02:02Z","set":"2000-01-01T00:02:02Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","used":1048576,"temporary":true,"kept":{"id":"2479","snapshot":2480,"parentSnapshot":2271,"size":1048576}}'
    versions:
    - ceph version 20.2.4 (0a1b2c) tentacle (stable)
time: "2000-01-01T00:02:37Z"
---
after: 'write 1, west: patch PersistentVolume'
sites:
  west:
    kubernetes:
      ConfigMap rook-west/rook-clusterset-volume-locks:
        apiVersion: v1
        data:
          TDAMTDF7H5CLE4TB7V7FR6P5KN: '{"holder":"a test","since":"2000-01-01T00:02:37Z","renewals":0,"images":["pool/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","pool/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134"]}'
        kind: ConfigMap
        metadata:
          name: rook-clusterset-volume-locks
          namespace: rook-west
      PersistentVolume pvc-b61c7b04-d8f7-955c-b837-bfc64feee019:
        metadata:
          annotations:
            rook-clusterset.io/forced-failover: '{"at":"2000-01-01T00:02:37Z","imageID":"415","snapshot":2064,"data":{"time":"2000-01-01T00:02:04Z"}}'
---
after: 'write 2, west: patch PersistentVolume'
sites:
  west:
    kubernetes:
      PersistentVolume pvc-44d772be-f95e-50a7-145b-e0a878811b53:
        metadata:
          annotations:
            rook-clusterset.io/forced-failover: '{"at":"2000-01-01T00:02:37Z","imageID":"416","snapshot":2271,"data":{"time":"2000-01-01T00:02:04Z","isUpperBound":true}}'
---
after: 'write 4, west: save'
counter: 2689
sites:
  west:
    images:
      "2688":
        created: Sat Jan  1 00:02:37 2000
        head: fff.f/256
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-rook-clusterset-saved
        parentID: "2477"
        saved: '{"imageID":"415","snapshot":2478,"complete":0,"size":1048576,"point":{"image":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-000206.000-set","data":{"time":"2000-01-01T00:02:02Z"},"parentSnapshot":2064,"asOf":"2000-01-01T00:02:02Z","ofSet":true,"discardedImage":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-000237.000","discardedData":{"time":"2000-01-01T00:02:04Z"}}}'
        size: 0
      "2689":
        created: Sat Jan  1 00:02:37 2000
        head: hfhhh/256
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-rook-clusterset-saved
        saved: '{"imageID":"416","snapshot":2686,"complete":2271,"size":1048576}'
        size: 0
---
after: 'write 3, west: save'
---
after: 'write 5, west: delete Pod'
sites:
  west:
    images:
      "415":
        replay:
          description: null
          lastUpdate: null
          open: null
          state: down+stopped
      "416":
        replay:
          description: null
          lastUpdate: null
          open: null
          state: down+stopped
      "2477":
        replay:
          state: down+stopped
      "2479":
        replay:
          state: down+stopped
      "2688":
        replay:
          state: down+stopped
      "2689":
        replay:
          state: down+stopped
    mirrorRestarts: 1
---
after: 'write 6, west: blocklist'
sites:
  west:
    blocklist:
    - 192.0.2.2:0/1
---
after: 'write 7, west: hide'
sites:
  west:
    aliases:
      csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-rook-clusterset-hidden: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
---
after: 'write 9, west: note_differences'
sites:
  west:
    aliases:
      csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-rook-clusterset-hidden: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
---
after: 'write 8, west: hide'
---
after: 'write 10, west: promote_by_force'
counter: 2691
sites:
  west:
    images:
      "416":
        features:
        - exclusive-lock
        head: fff.f/256
        mirrorSnapshots:
        - complete: true
          id: 2691
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:37 2000
        primary: true
        replay:
          state: up+stopped
        snapshotData:
          "2690": hdhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhhfhhhh
          "2691": fff.f/256
---
after: 'write 11, west: promote_by_force'
counter: 2693
sites:
  west:
    images:
      "415":
        features:
        - exclusive-lock
        mirrorSnapshots:
        - complete: true
          id: 2693
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:37 2000
        primary: true
        replay:
          state: up+stopped
        snapshotData:
          "2692": efeee/256
          "2693": efeee/256
---
after: 'write 13, west: set_omap'
counter: 2694
sites:
  west:
    images:
      "416":
        head: hfhhh/256
        mirrorSnapshots:
        - complete: true
          id: 2694
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:37 2000
        snapshotData:
          "2694": hfhhh/256
      "2689":
        saved: null
    omaps:
      rook-clusterset.recovery-points:
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-000237.000: '{"image":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-000237.000","time":"2000-01-01T00:02:04Z","discardedFor":"2000-01-01T00:02:02Z","volume":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","namespace":"shop"}'
---
after: 'write 12, west: restore'
---
after: 'write 14, west: keep'
counter: 2697
sites:
  west:
    images:
      "415":
        snapshotData:
          "2696": efeee/256
      "2695":
        created: Sat Jan  1 00:02:37 2000
        head: efeee/256
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-000237.000
        parent: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        parentID: "415"
        size: 1048576
        snapshotData:
          "2697": efeee/256
        userSnapshots:
          "2697": kept
---
after: 'write 16, west: set_omap'
counter: 2698
sites:
  west:
    images:
      "2689": null
      "2698":
        created: Sat Jan  1 00:02:37 2000
        head: fff.f/256
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-rook-clusterset-saved
        parentID: "2479"
        saved: '{"imageID":"416","snapshot":2480,"complete":0,"size":1048576,"point":{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000206.000-set","data":{"time":"2000-01-01T00:02:02Z"},"parentSnapshot":2271,"asOf":"2000-01-01T00:02:02Z","ofSet":true,"discardedImage":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000237.000","discardedData":{"time":"2000-01-01T00:02:04Z","isUpperBound":true}}}'
        size: 0
    omaps:
      rook-clusterset.recovery-points:
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-000237.000: '{"image":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-000237.000","time":"2000-01-01T00:02:04Z","discardedFor":"2000-01-01T00:02:02Z","volume":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","namespace":"shop","kept":{"id":"2695","snapshot":2697,"parentSnapshot":2696,"size":1048576}}'
---
after: 'write 15, west: save'
---
after: 'write 17, west: restore'
counter: 2903
legend:
  i:
    label: one
    modified: 946684957
  j:
    label: ""
    modified: 946684957
sites:
  west:
    images:
      "415":
        head: ifiji/256
---
after: 'write 18, west: set_omap'
sites:
  west:
    kubernetes:
      PersistentVolume pvc-b61c7b04-d8f7-955c-b837-bfc64feee019:
        metadata:
          annotations:
            rook-clusterset.io/forced-failover: '{"at":"2000-01-01T00:02:37Z","imageID":"415","snapshot":2064,"data":{"time":"2000-01-01T00:02:02Z"}}'
    omaps:
      rook-clusterset.recovery-points:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000237.000: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000237.000","time":"2000-01-01T00:02:04Z","isUpperBound":true,"discardedFor":"2000-01-01T00:02:02Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop"}'
---
after: 'write 19, west: patch PersistentVolume'
---
after: 'write 20, west: keep'
counter: 2906
sites:
  west:
    images:
      "416":
        snapshotData:
          "2905": hfhhh/256
      "2904":
        created: Sat Jan  1 00:02:37 2000
        head: hfhhh/256
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000237.000
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "416"
        size: 1048576
        snapshotData:
          "2906": hfhhh/256
        userSnapshots:
          "2906": kept
---
after: 'write 21, west: reveal'
sites:
  west:
    aliases:
      csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-rook-clusterset-hidden: null
---
after: 'write 23, west: remove_image'
sites:
  west:
    images:
      "2688": null
    omaps:
      rook-clusterset.recovery-points:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000237.000: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000237.000","time":"2000-01-01T00:02:04Z","isUpperBound":true,"discardedFor":"2000-01-01T00:02:02Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","kept":{"id":"2904","snapshot":2906,"parentSnapshot":2905,"size":1048576}}'
---
after: 'write 22, west: set_omap'
---
after: 'write 24, west: schedule add'
sites:
  west:
    schedules:
    - image: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
      interval: 5m
      startTime: "1970-01-01T00:00:00+00:00"
---
after: 'write 25, west: restore'
counter: 3111
sites:
  west:
    images:
      "416":
        head: ifiji/256
---
after: 'write 26, west: patch PersistentVolume'
sites:
  west:
    kubernetes:
      PersistentVolume pvc-44d772be-f95e-50a7-145b-e0a878811b53:
        metadata:
          annotations:
            rook-clusterset.io/forced-failover: '{"at":"2000-01-01T00:02:37Z","imageID":"416","snapshot":2271,"data":{"time":"2000-01-01T00:02:02Z"}}'
---
after: 'write 27, west: reveal'
sites:
  west:
    aliases: null
---
after: 'write 28, west: remove_image'
sites:
  west:
    images:
      "2698": null
---
after: 'write 29, west: schedule add'
sites:
  west:
    schedules:
    - image: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
      interval: 5m
      startTime: "1970-01-01T00:00:00+00:00"
    - image: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
      interval: 5m
      startTime: "1970-01-01T00:00:00+00:00"
