counter: 2472
expectedData:
  a: acccc/256
  b: acccc/256
expectedTimes:
  as of: "2000-01-01T01:02:02Z"
hasGroups: true
legend:
  a:
    label: first
    modified: 946684800
  b:
    label: bad
    modified: 946688703
  c:
    label: good
    modified: 946688522
  d:
    label: first
    modified: 946684801
  e:
    label: bad
    modified: 946688704
  f:
    label: good
    modified: 946688523
sites:
  east:
    deleteDelay: 604800
    images:
      "1":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        globalID: "1"
        head: abbbb/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 414
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:00:00 2000
        - complete: true
          id: 1237
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:02:02 2000
        - complete: true
          id: 2057
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:03 2000
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        primary: true
        received: 2057
        replay:
          state: up+stopped
        size: 1048576
        snapshotData:
          "414": aaa.a/256
          "1237": acccc/256
          "2057": abbbb/256
        snapshotLabels:
          "1237": '{"set":"2000-01-01T01:02:02Z","time":"2000-01-01T01:02:02Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T01:04:32Z","previous":414,"userSnapshots":0}'
          "2057": '{"set":"2000-01-01T01:05:03Z","time":"2000-01-01T01:05:03Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T01:11:01.5Z","previous":1237,"previousSet":"2000-01-01T01:02:02Z","previousTime":"2000-01-01T01:02:02Z","userSnapshots":0}'
      "207":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        globalID: "207"
        head: abbbb/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-b61c7b04-d8f7-955c-b837-bfc64feee019","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"b\",\"labels\":{\"app\":\"b\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-3e23e816-0039-594a-3389-4f6564e1b134","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"b","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 413
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:00:00 2000
        - complete: true
          id: 1238
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:02:02 2000
        - complete: true
          id: 2058
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:03 2000
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        primary: true
        received: 2058
        replay:
          state: up+stopped
        size: 1048576
        snapshotData:
          "413": aaa.a/256
          "1238": acccc/256
          "2058": abbbb/256
        snapshotLabels:
          "1238": '{"set":"2000-01-01T01:02:02Z","time":"2000-01-01T01:02:02Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T01:04:32Z","previous":413,"userSnapshots":0}'
          "2058": '{"set":"2000-01-01T01:05:03Z","time":"2000-01-01T01:05:03Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T01:11:01.5Z","previous":1238,"previousSet":"2000-01-01T01:02:02Z","previousTime":"2000-01-01T01:02:02Z","userSnapshots":0}'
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
        volume/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"globalID":"207","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T01:02:02Z","since":"2000-01-01T00:00:01Z","seen":{"imageID":"415","snapshot":1239,"complete":true,"sets":["2000-01-01T01:02:02Z"]}},"replay":{"imageID":"415","newest":1239,"complete":1239,"source":1238,"dataTime":"2000-01-01T01:02:02Z","watchers":["7/0"]}}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T01:02:02Z","since":"2000-01-01T00:00:01Z","seen":{"imageID":"416","snapshot":1240,"complete":true,"sets":["2000-01-01T01:02:02Z"]}},"replay":{"imageID":"416","newest":1240,"complete":1240,"source":1237,"dataTime":"2000-01-01T01:02:02Z","watchers":["7/0"]}}'
      rook-clusterset.records:
        agent: '{"time":"2000-01-01T01:05:04.643956264Z","mirrorState":"running","peerRead":"2000-01-01T01:05:04.643956264Z"}'
        volume/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"globalID":"207","pv":{"metadata":{"name":"pvc-b61c7b04-d8f7-955c-b837-bfc64feee019","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"b\",\"labels\":{\"app\":\"b\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-3e23e816-0039-594a-3389-4f6564e1b134","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"b","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:01Z","replay":{"imageID":"207","stopped":true}}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","pv":{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:01Z","replay":{"imageID":"1","stopped":true}}'
      rook-clusterset.sets:
        last/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"set":"2000-01-01T01:05:03Z","snapshot":2058,"id":"2000-01-01T01:05:03Z","member":true,"minutes":5,"size":2}'
        last/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"set":"2000-01-01T01:05:03Z","snapshot":2057,"id":"2000-01-01T01:05:03Z","member":true,"minutes":5,"size":2}'
      rook-clusterset.verifications: {}
    schedules:
    - image: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
      interval: 15m
      startTime: "1970-01-01T00:02:00+00:00"
    - image: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
      interval: 15m
      startTime: "1970-01-01T00:05:00+00:00"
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
        head: deeee/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-b61c7b04-d8f7-955c-b837-bfc64feee019","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"b\",\"labels\":{\"app\":\"b\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-3e23e816-0039-594a-3389-4f6564e1b134","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"b","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 2059
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2058
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 01:05:04 2000
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        replay:
          began: 946688704
          copied: 256
          dataTime: 946688703
          description: replaying, {"local_snapshot_timestamp":946688703,"replay_state":"idle"}
          lastUpdate: "2000-01-01 01:05:31"
          open: true
          reported: "2000-01-01T01:05:31Z"
          state: up+replaying
        setLabel: '{"set":"2000-01-01T01:05:03Z","time":"2000-01-01T01:05:03Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T01:11:01.5Z","previous":1238,"previousSet":"2000-01-01T01:02:02Z","previousTime":"2000-01-01T01:02:02Z","userSnapshots":0}'
        size: 1048576
        snapshotData:
          "417": ./256
          "1239": ddd.d/256
          "2059": dffff/256
        snapshotLabels:
          "2059": '{"set":"2000-01-01T01:02:02Z","time":"2000-01-01T01:02:02Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T01:04:32Z","previous":413,"userSnapshots":0}'
      "416":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        - non-primary
        globalID: "1"
        head: deeee/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 2060
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2057
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 01:05:04 2000
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        replay:
          began: 946688704
          copied: 256
          dataTime: 946688703
          description: replaying, {"local_snapshot_timestamp":946688703,"replay_state":"idle"}
          lastUpdate: "2000-01-01 01:05:31"
          open: true
          reported: "2000-01-01T01:05:31Z"
          state: up+replaying
        setLabel: '{"set":"2000-01-01T01:05:03Z","time":"2000-01-01T01:05:03Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T01:11:01.5Z","previous":1237,"previousSet":"2000-01-01T01:02:02Z","previousTime":"2000-01-01T01:02:02Z","userSnapshots":0}'
        size: 1048576
        snapshotData:
          "418": ./256
          "1240": ddd.d/256
          "2060": dffff/256
        snapshotLabels:
          "2060": '{"set":"2000-01-01T01:02:02Z","time":"2000-01-01T01:02:02Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T01:04:32Z","previous":414,"userSnapshots":0}'
      "2469":
        created: Sat Jan  1 01:05:04 2000
        features:
        - exclusive-lock
        head: dffff/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010504.643
        parent: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        parentID: "415"
        size: 1048576
        snapshotData:
          "2470": dffff/256
        userSnapshots:
          "2470": kept
      "2471":
        created: Sat Jan  1 01:05:04 2000
        features:
        - exclusive-lock
        head: dffff/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010504.643
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "416"
        size: 1048576
        snapshotData:
          "2472": dffff/256
        userSnapshots:
          "2472": kept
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
            rook-clusterset.io/recovery-points: 2x1h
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
        volume/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"globalID":"207","pv":{"metadata":{"name":"pvc-b61c7b04-d8f7-955c-b837-bfc64feee019","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"b\",\"labels\":{\"app\":\"b\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-3e23e816-0039-594a-3389-4f6564e1b134","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"b","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:01Z","replay":{"imageID":"207","stopped":true}}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","pv":{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:01Z","replay":{"imageID":"1","stopped":true}}'
      rook-clusterset.records:
        agent: '{"time":"2000-01-01T01:05:04.643956264Z","mirrorState":"running","peerRead":"2000-01-01T01:05:04.643956264Z"}'
        volume/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"globalID":"207","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T01:05:03Z","since":"2000-01-01T00:00:01Z","seen":{"imageID":"415","snapshot":2059,"complete":true,"sets":["2000-01-01T01:02:02Z","2000-01-01T01:05:03Z"]}},"replay":{"imageID":"415","newest":2059,"complete":2059,"source":2058,"dataTime":"2000-01-01T01:05:03Z","watchers":["7/0"]}}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T01:05:03Z","since":"2000-01-01T00:00:01Z","seen":{"imageID":"416","snapshot":2060,"complete":true,"sets":["2000-01-01T01:02:02Z","2000-01-01T01:05:03Z"]}},"replay":{"imageID":"416","newest":2060,"complete":2060,"source":2057,"dataTime":"2000-01-01T01:05:03Z","watchers":["7/0"]}}'
      rook-clusterset.recovery-points:
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010504.643: '{"image":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010504.643","time":"2000-01-01T01:02:02Z","set":"2000-01-01T01:02:02Z","volume":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","namespace":"shop","used":1048576,"requestedBy":"annotation","setSize":2,"kept":{"id":"2469","snapshot":2470,"parentSnapshot":2059,"size":1048576}}'
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010504.643: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010504.643","time":"2000-01-01T01:02:02Z","set":"2000-01-01T01:02:02Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","used":1048576,"requestedBy":"annotation","setSize":2,"kept":{"id":"2471","snapshot":2472,"parentSnapshot":2060,"size":1048576}}'
    versions:
    - ceph version 20.2.4 (0a1b2c) tentacle (stable)
time: "2000-01-01T01:05:34.643956264Z"
---
after: 'write 1, west: set_omap'
sites:
  east:
    kubernetes:
      ConfigMap rook-east/rook-clusterset-volume-locks:
        apiVersion: v1
        data:
          E2SFZF6S47CBLP2LACOM4LQAKG: '{"holder":"a test","since":"2000-01-01T01:05:34Z","renewals":0,"images":["pool/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","pool/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134"],"isRestore":true}'
        kind: ConfigMap
        metadata:
          name: rook-clusterset-volume-locks
          namespace: rook-east
  west:
    kubernetes:
      ConfigMap rook-west/rook-clusterset-volume-locks:
        apiVersion: v1
        data:
          E2SFZF6S47CBLP2LACOM4LQAKG: '{"holder":"a test","since":"2000-01-01T01:05:34Z","renewals":0,"images":["pool/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","pool/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134"],"isRestore":true}'
        kind: ConfigMap
        metadata:
          name: rook-clusterset-volume-locks
          namespace: rook-west
    omaps:
      rook-clusterset.recovery-points:
        restore/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"imageID":"415","point":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010504.643","data":{"time":"2000-01-01T01:02:02Z"},"asOf":"2000-01-01T01:02:02Z","returns":true,"changed":"2000-01-01T01:05:34Z"}'
time: "2000-01-01T01:05:34.644956264Z"
---
after: 'write 2, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.recovery-points:
        restore/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"imageID":"416","point":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010504.643","data":{"time":"2000-01-01T01:02:02Z"},"asOf":"2000-01-01T01:02:02Z","returns":true,"changed":"2000-01-01T01:05:34Z"}'
---
after: 'write 3, east: mirror snapshot'
counter: 2473
sites:
  east:
    images:
      "207":
        mirrorSnapshots:
        - complete: true
          id: 413
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:00:00 2000
        - complete: true
          id: 1238
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:02:02 2000
        - complete: true
          id: 2058
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:03 2000
        - complete: true
          id: 2473
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:34 2000
        snapshotData:
          "2473": abbbb/256
---
after: 'write 4, east: mirror snapshot'
counter: 2474
sites:
  east:
    images:
      "1":
        mirrorSnapshots:
        - complete: true
          id: 414
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:00:00 2000
        - complete: true
          id: 1237
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:02:02 2000
        - complete: true
          id: 2057
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:03 2000
        - complete: true
          id: 2474
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:34 2000
        snapshotData:
          "2474": abbbb/256
---
after: 'write 5, west: set_omap'
counter: 2476
sites:
  east:
    images:
      "1":
        received: 2474
      "207":
        received: 2473
  west:
    images:
      "415":
        mirrorSnapshots:
        - complete: true
          id: 2475
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2473
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 01:05:35 2000
        replay:
          began: 946688735
          dataTime: 946688734
        setLabel: null
        snapshotData:
          "2475": deeee/256
        snapshotLabels:
          "2475": '{"set":"2000-01-01T01:05:03Z","time":"2000-01-01T01:05:03Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T01:11:01.5Z","previous":1238,"previousSet":"2000-01-01T01:02:02Z","previousTime":"2000-01-01T01:02:02Z","userSnapshots":0}'
      "416":
        mirrorSnapshots:
        - complete: true
          id: 2476
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2474
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 01:05:35 2000
        replay:
          began: 946688735
          dataTime: 946688734
        setLabel: null
        snapshotData:
          "2476": deeee/256
        snapshotLabels:
          "2476": '{"set":"2000-01-01T01:05:03Z","time":"2000-01-01T01:05:03Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T01:11:01.5Z","previous":1237,"previousSet":"2000-01-01T01:02:02Z","previousTime":"2000-01-01T01:02:02Z","userSnapshots":0}'
    omaps:
      rook-clusterset.verifications:
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"result":"equal","time":"2000-01-01T01:05:35Z","images":["207","415"],"dataTime":"2000-01-01T01:05:34Z","coverage":{"snapshot":2473,"began":"2000-01-01T01:05:35.557235201Z"}}'
time: "2000-01-01T01:05:35.557235201Z"
---
after: 'write 6, east: set_omap'
sites:
  east:
    omaps:
      rook-clusterset.verifications:
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"result":"equal","time":"2000-01-01T01:05:35Z","images":["207","415"],"dataTime":"2000-01-01T01:05:34Z","coverage":{"snapshot":2473,"began":"2000-01-01T01:05:35.557235201Z"}}'
---
after: 'write 7, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.verifications:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"result":"equal","time":"2000-01-01T01:05:35Z","images":["1","416"],"dataTime":"2000-01-01T01:05:34Z","coverage":{"snapshot":2474,"began":"2000-01-01T01:05:35.557235201Z"}}'
---
after: 'write 8, east: set_omap'
sites:
  east:
    omaps:
      rook-clusterset.verifications:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"result":"equal","time":"2000-01-01T01:05:35Z","images":["1","416"],"dataTime":"2000-01-01T01:05:34Z","coverage":{"snapshot":2474,"began":"2000-01-01T01:05:35.557235201Z"}}'
---
after: 'write 9, west: hide'
sites:
  west:
    aliases:
      csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-rook-clusterset-hidden: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
---
after: 'write 10, west: hide'
sites:
  west:
    aliases:
      csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-rook-clusterset-hidden: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
---
after: 'write 11, east: patch PersistentVolume'
sites:
  east:
    kubernetes:
      PersistentVolume pvc-b61c7b04-d8f7-955c-b837-bfc64feee019:
        metadata:
          annotations:
            rook-clusterset.io/planned-demotion: "2000-01-01T01:05:35Z"
---
after: 'write 13, east: mirror demote'
counter: 2477
sites:
  east:
    images:
      "207":
        features:
        - exclusive-lock
        - non-primary
        mirrorSnapshots:
        - complete: true
          id: 413
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:00:00 2000
        - complete: true
          id: 1238
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:02:02 2000
        - complete: true
          id: 2058
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:03 2000
        - complete: true
          id: 2473
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:34 2000
        - complete: true
          id: 2477
          name: .mirror.primary.x
          size: 1048576
          state: demoted
          taken: Sat Jan  1 01:05:35 2000
        primary: null
        snapshotData:
          "2477": abbbb/256
    kubernetes:
      PersistentVolume pvc-44d772be-f95e-50a7-145b-e0a878811b53:
        metadata:
          annotations:
            rook-clusterset.io/planned-demotion: "2000-01-01T01:05:35Z"
---
after: 'write 12, east: patch PersistentVolume'
---
after: 'write 14, east: mirror demote'
counter: 2478
sites:
  east:
    images:
      "1":
        features:
        - exclusive-lock
        - non-primary
        mirrorSnapshots:
        - complete: true
          id: 414
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:00:00 2000
        - complete: true
          id: 1237
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:02:02 2000
        - complete: true
          id: 2057
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:03 2000
        - complete: true
          id: 2474
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:34 2000
        - complete: true
          id: 2478
          name: .mirror.primary.x
          size: 1048576
          state: demoted
          taken: Sat Jan  1 01:05:35 2000
        primary: null
        snapshotData:
          "2478": abbbb/256
---
after: 'write 15, west: set_omap'
counter: 2480
sites:
  east:
    images:
      "1":
        received: 2478
        replay:
          state: up+unknown
      "207":
        received: 2477
        replay:
          state: up+unknown
  west:
    images:
      "415":
        mirrorSnapshots:
        - complete: true
          id: 2479
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2477
          sourceSite: east
          state: demoted
          taken: Sat Jan  1 01:05:36 2000
        replay:
          began: 946688736
          dataTime: 946688735
          description: null
          lastUpdate: null
          open: null
          state: up+unknown
        snapshotData:
          "2479": deeee/256
      "416":
        mirrorSnapshots:
        - complete: true
          id: 2480
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2478
          sourceSite: east
          state: demoted
          taken: Sat Jan  1 01:05:36 2000
        replay:
          began: 946688736
          dataTime: 946688735
          description: null
          lastUpdate: null
          open: null
          state: up+unknown
        snapshotData:
          "2480": deeee/256
    omaps:
      rook-clusterset.verifications:
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"result":"equal","time":"2000-01-01T01:05:37Z","images":["207","415"],"dataTime":"2000-01-01T01:05:35Z","coverage":{"snapshot":2477,"began":"2000-01-01T01:05:37.018529658Z"}}'
time: "2000-01-01T01:05:37.018529658Z"
---
after: 'write 16, east: set_omap'
sites:
  east:
    omaps:
      rook-clusterset.verifications:
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"result":"equal","time":"2000-01-01T01:05:37Z","images":["207","415"],"dataTime":"2000-01-01T01:05:35Z","coverage":{"snapshot":2477,"began":"2000-01-01T01:05:37.018529658Z"}}'
---
after: 'write 17, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.verifications:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"result":"equal","time":"2000-01-01T01:05:37Z","images":["1","416"],"dataTime":"2000-01-01T01:05:35Z","coverage":{"snapshot":2478,"began":"2000-01-01T01:05:37.018529658Z"}}'
---
after: 'write 18, east: set_omap'
sites:
  east:
    omaps:
      rook-clusterset.verifications:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"result":"equal","time":"2000-01-01T01:05:37Z","images":["1","416"],"dataTime":"2000-01-01T01:05:35Z","coverage":{"snapshot":2478,"began":"2000-01-01T01:05:37.018529658Z"}}'
---
after: 'write 19, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.recovery-points:
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010504.643: '{"image":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010504.643","time":"2000-01-01T01:02:02Z","set":"2000-01-01T01:02:02Z","volume":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","namespace":"shop","used":1048576,"requestedBy":"annotation","setSize":2,"superseded":true,"kept":{"id":"2469","snapshot":2470,"parentSnapshot":2059,"size":1048576}}'
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010504.643: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010504.643","time":"2000-01-01T01:02:02Z","set":"2000-01-01T01:02:02Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","used":1048576,"requestedBy":"annotation","setSize":2,"superseded":true,"kept":{"id":"2471","snapshot":2472,"parentSnapshot":2060,"size":1048576}}'
---
after: 'write 20, west: mirror promote'
counter: 2481
sites:
  west:
    images:
      "415":
        features:
        - exclusive-lock
        mirrorSnapshots:
        - complete: true
          id: 2479
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2477
          sourceSite: east
          state: demoted
          taken: Sat Jan  1 01:05:36 2000
        - complete: true
          id: 2481
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:37 2000
        primary: true
        replay:
          state: up+stopped
        snapshotData:
          "2481": deeee/256
---
after: 'write 21, west: mirror promote'
counter: 2482
sites:
  west:
    images:
      "416":
        features:
        - exclusive-lock
        mirrorSnapshots:
        - complete: true
          id: 2480
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2478
          sourceSite: east
          state: demoted
          taken: Sat Jan  1 01:05:36 2000
        - complete: true
          id: 2482
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:37 2000
        primary: true
        replay:
          state: up+stopped
        snapshotData:
          "2482": deeee/256
---
after: 'write 22, west: save'
counter: 2483
sites:
  west:
    images:
      "2483":
        created: Sat Jan  1 01:05:37 2000
        head: dffff/256
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-rook-clusterset-saved
        parentID: "2469"
        saved: '{"imageID":"415","snapshot":2470,"complete":0,"size":1048576,"point":{"image":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010504.643","data":{"time":"2000-01-01T01:02:02Z"},"parentSnapshot":2059,"asOf":"2000-01-01T01:02:02Z","discardedImage":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010537.018","discardedData":{"time":"2000-01-01T01:05:34Z"}}}'
        size: 0
---
after: 'write 23, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.recovery-points:
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010537.018: '{"image":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010537.018","time":"2000-01-01T01:05:34Z","discardedFor":"2000-01-01T01:02:02Z","volume":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","namespace":"shop","requestedBy":"command"}'
---
after: 'write 24, west: keep'
counter: 2486
sites:
  west:
    images:
      "415":
        snapshotData:
          "2485": deeee/256
      "2484":
        created: Sat Jan  1 01:05:37 2000
        features:
        - exclusive-lock
        head: deeee/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010537.018
        parent: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        parentID: "415"
        size: 1048576
        snapshotData:
          "2486": deeee/256
        userSnapshots:
          "2486": kept
---
after: 'write 26, west: set_omap'
counter: 2487
sites:
  west:
    images:
      "2487":
        created: Sat Jan  1 01:05:37 2000
        head: dffff/256
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-rook-clusterset-saved
        parentID: "2471"
        saved: '{"imageID":"416","snapshot":2472,"complete":0,"size":1048576,"point":{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010504.643","data":{"time":"2000-01-01T01:02:02Z"},"parentSnapshot":2060,"asOf":"2000-01-01T01:02:02Z","discardedImage":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010537.018","discardedData":{"time":"2000-01-01T01:05:34Z"}}}'
        size: 0
    omaps:
      rook-clusterset.recovery-points:
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010537.018: '{"image":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010537.018","time":"2000-01-01T01:05:34Z","discardedFor":"2000-01-01T01:02:02Z","volume":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","namespace":"shop","requestedBy":"command","kept":{"id":"2484","snapshot":2486,"parentSnapshot":2485,"size":1048576}}'
---
after: 'write 27, west: restore'
counter: 2691
legend:
  g:
    label: good
    modified: 946688737
sites:
  west:
    images:
      "415":
        head: dgggg/256
---
after: 'write 25, west: save'
---
after: 'write 28, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.recovery-points:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010537.018: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010537.018","time":"2000-01-01T01:05:34Z","discardedFor":"2000-01-01T01:02:02Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","requestedBy":"command"}'
---
after: 'write 29, west: keep'
counter: 2694
sites:
  west:
    images:
      "416":
        snapshotData:
          "2693": deeee/256
      "2692":
        created: Sat Jan  1 01:05:37 2000
        features:
        - exclusive-lock
        head: deeee/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010537.018
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "416"
        size: 1048576
        snapshotData:
          "2694": deeee/256
        userSnapshots:
          "2694": kept
---
after: 'write 30, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.recovery-points:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010537.018: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010537.018","time":"2000-01-01T01:05:34Z","discardedFor":"2000-01-01T01:02:02Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","requestedBy":"command","kept":{"id":"2692","snapshot":2694,"parentSnapshot":2693,"size":1048576}}'
---
after: 'write 31, west: restore'
counter: 2898
sites:
  west:
    images:
      "416":
        head: dgggg/256
---
after: 'write 33, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.recovery-points:
        restore/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"imageID":"415","point":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010504.643","data":{"time":"2000-01-01T01:02:02Z"},"asOf":"2000-01-01T01:02:02Z","returns":true,"written":true,"changed":"2000-01-01T01:05:37Z"}'
        restore/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"imageID":"416","point":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010504.643","data":{"time":"2000-01-01T01:02:02Z"},"asOf":"2000-01-01T01:02:02Z","returns":true,"written":true,"changed":"2000-01-01T01:05:37Z"}'
---
after: 'write 32, west: set_omap'
---
after: 'write 34, west: remove_image'
sites:
  west:
    images:
      "2483": null
---
after: 'write 35, west: remove_image'
sites:
  west:
    images:
      "2487": null
---
after: 'write 36, west: mirror snapshot'
counter: 2899
sites:
  west:
    images:
      "415":
        mirrorSnapshots:
        - complete: true
          id: 2479
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2477
          sourceSite: east
          state: demoted
          taken: Sat Jan  1 01:05:36 2000
        - complete: true
          id: 2481
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:37 2000
        - complete: true
          id: 2899
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:37 2000
        snapshotData:
          "2899": dgggg/256
---
after: 'write 37, west: mirror snapshot'
counter: 2900
sites:
  west:
    images:
      "416":
        mirrorSnapshots:
        - complete: true
          id: 2480
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2478
          sourceSite: east
          state: demoted
          taken: Sat Jan  1 01:05:36 2000
        - complete: true
          id: 2482
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:37 2000
        - complete: true
          id: 2900
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:37 2000
        snapshotData:
          "2900": dgggg/256
---
after: 'write 38, east: set_omap'
counter: 3312
legend:
  h:
    label: good
    modified: 946688739
sites:
  east:
    images:
      "1":
        head: ahhhh/256
        mirrorSnapshots:
        - complete: true
          id: 2904
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2900
          sourceSite: west
          state: non-primary
          taken: Sat Jan  1 01:05:38 2000
        replay:
          began: 946688738
          copied: 256
          dataTime: 946688737
          description: replaying, {"local_snapshot_timestamp":0,"replay_state":"syncing"}
          lastUpdate: "2000-01-01 01:05:37"
          open: true
          reported: "2000-01-01T01:05:37.5Z"
          state: up+replaying
        snapshotData:
          "2902": abbbb/256
          "2904": abbbb/256
      "207":
        head: ahhhh/256
        mirrorSnapshots:
        - complete: true
          id: 2903
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2899
          sourceSite: west
          state: non-primary
          taken: Sat Jan  1 01:05:38 2000
        replay:
          began: 946688738
          copied: 256
          dataTime: 946688737
          description: replaying, {"local_snapshot_timestamp":0,"replay_state":"syncing"}
          lastUpdate: "2000-01-01 01:05:37"
          open: true
          reported: "2000-01-01T01:05:37.5Z"
          state: up+replaying
        snapshotData:
          "2901": abbbb/256
          "2903": abbbb/256
    omaps:
      rook-clusterset.verifications:
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"result":"equal","time":"2000-01-01T01:05:39Z","images":["415","207"],"dataTime":"2000-01-01T01:05:37Z","coverage":{"snapshot":2899,"began":"2000-01-01T01:05:39.099161804Z"}}'
  west:
    images:
      "415":
        received: 2899
      "416":
        received: 2900
time: "2000-01-01T01:05:39.099161804Z"
---
after: 'write 39, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.verifications:
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"result":"equal","time":"2000-01-01T01:05:39Z","images":["415","207"],"dataTime":"2000-01-01T01:05:37Z","coverage":{"snapshot":2899,"began":"2000-01-01T01:05:39.099161804Z"}}'
---
after: 'write 40, east: set_omap'
sites:
  east:
    omaps:
      rook-clusterset.verifications:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"result":"equal","time":"2000-01-01T01:05:39Z","images":["416","1"],"dataTime":"2000-01-01T01:05:37Z","coverage":{"snapshot":2900,"began":"2000-01-01T01:05:39.099161804Z"}}'
---
after: 'write 41, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.verifications:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"result":"equal","time":"2000-01-01T01:05:39Z","images":["416","1"],"dataTime":"2000-01-01T01:05:37Z","coverage":{"snapshot":2900,"began":"2000-01-01T01:05:39.099161804Z"}}'
---
after: 'write 42, west: patch PersistentVolume'
sites:
  west:
    kubernetes:
      PersistentVolume pvc-b61c7b04-d8f7-955c-b837-bfc64feee019:
        metadata:
          annotations:
            rook-clusterset.io/planned-demotion: "2000-01-01T01:05:39Z"
---
after: 'write 44, west: mirror demote'
counter: 3313
sites:
  west:
    images:
      "415":
        features:
        - exclusive-lock
        - non-primary
        mirrorSnapshots:
        - complete: true
          id: 2479
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2477
          sourceSite: east
          state: demoted
          taken: Sat Jan  1 01:05:36 2000
        - complete: true
          id: 2481
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:37 2000
        - complete: true
          id: 2899
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:37 2000
        - complete: true
          id: 3313
          name: .mirror.primary.x
          size: 1048576
          state: demoted
          taken: Sat Jan  1 01:05:39 2000
        primary: null
        snapshotData:
          "3313": dgggg/256
    kubernetes:
      PersistentVolume pvc-44d772be-f95e-50a7-145b-e0a878811b53:
        metadata:
          annotations:
            rook-clusterset.io/planned-demotion: "2000-01-01T01:05:39Z"
---
after: 'write 43, west: patch PersistentVolume'
---
after: 'write 45, west: mirror demote'
counter: 3314
sites:
  west:
    images:
      "416":
        features:
        - exclusive-lock
        - non-primary
        mirrorSnapshots:
        - complete: true
          id: 2480
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2478
          sourceSite: east
          state: demoted
          taken: Sat Jan  1 01:05:36 2000
        - complete: true
          id: 2482
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:37 2000
        - complete: true
          id: 2900
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:37 2000
        - complete: true
          id: 3314
          name: .mirror.primary.x
          size: 1048576
          state: demoted
          taken: Sat Jan  1 01:05:39 2000
        primary: null
        snapshotData:
          "3314": dgggg/256
---
after: 'write 46, east: set_omap'
counter: 3316
sites:
  east:
    images:
      "1":
        mirrorSnapshots:
        - complete: true
          id: 3316
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 3314
          sourceSite: west
          state: demoted
          taken: Sat Jan  1 01:05:39 2000
        replay:
          began: 946688739
          dataTime: 946688739
          description: null
          lastUpdate: null
          open: null
          state: up+unknown
        snapshotData:
          "3316": ahhhh/256
      "207":
        mirrorSnapshots:
        - complete: true
          id: 3315
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 3313
          sourceSite: west
          state: demoted
          taken: Sat Jan  1 01:05:39 2000
        replay:
          began: 946688739
          dataTime: 946688739
          description: null
          lastUpdate: null
          open: null
          state: up+unknown
        snapshotData:
          "3315": ahhhh/256
    kubernetes:
      ConfigMap rook-east/rook-clusterset-volume-locks:
        data:
          E2SFZF6S47CBLP2LACOM4LQAKG: '{"holder":"a test","since":"2000-01-01T01:05:34Z","renewals":1,"images":["pool/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","pool/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134"],"isRestore":true}'
    omaps:
      rook-clusterset.verifications:
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"result":"equal","time":"2000-01-01T01:05:40Z","images":["415","207"],"dataTime":"2000-01-01T01:05:39Z","coverage":{"snapshot":3313,"began":"2000-01-01T01:05:40.560456261Z"}}'
  west:
    images:
      "415":
        received: 3313
        replay:
          state: up+unknown
      "416":
        received: 3314
        replay:
          state: up+unknown
    kubernetes:
      ConfigMap rook-west/rook-clusterset-volume-locks:
        data:
          E2SFZF6S47CBLP2LACOM4LQAKG: '{"holder":"a test","since":"2000-01-01T01:05:34Z","renewals":1,"images":["pool/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","pool/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134"],"isRestore":true}'
time: "2000-01-01T01:05:40.560456261Z"
---
after: 'write 47, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.verifications:
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"result":"equal","time":"2000-01-01T01:05:40Z","images":["415","207"],"dataTime":"2000-01-01T01:05:39Z","coverage":{"snapshot":3313,"began":"2000-01-01T01:05:40.560456261Z"}}'
---
after: 'write 48, east: set_omap'
sites:
  east:
    omaps:
      rook-clusterset.verifications:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"result":"equal","time":"2000-01-01T01:05:40Z","images":["416","1"],"dataTime":"2000-01-01T01:05:39Z","coverage":{"snapshot":3314,"began":"2000-01-01T01:05:40.560456261Z"}}'
---
after: 'write 49, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.verifications:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"result":"equal","time":"2000-01-01T01:05:40Z","images":["416","1"],"dataTime":"2000-01-01T01:05:39Z","coverage":{"snapshot":3314,"began":"2000-01-01T01:05:40.560456261Z"}}'
---
after: 'write 50, west: reveal'
sites:
  west:
    aliases:
      csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-rook-clusterset-hidden: null
---
after: 'write 51, west: reveal'
sites:
  west:
    aliases: null
---
after: 'write 52, east: mirror promote'
counter: 3317
sites:
  east:
    images:
      "207":
        features:
        - exclusive-lock
        mirrorSnapshots:
        - complete: true
          id: 3315
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 3313
          sourceSite: west
          state: demoted
          taken: Sat Jan  1 01:05:39 2000
        - complete: true
          id: 3317
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:40 2000
        primary: true
        replay:
          state: up+stopped
        snapshotData:
          "3317": ahhhh/256
---
after: 'write 53, east: mirror promote'
counter: 3318
sites:
  east:
    images:
      "1":
        features:
        - exclusive-lock
        mirrorSnapshots:
        - complete: true
          id: 3316
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 3314
          sourceSite: west
          state: demoted
          taken: Sat Jan  1 01:05:39 2000
        - complete: true
          id: 3318
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:05:40 2000
        primary: true
        replay:
          state: up+stopped
        snapshotData:
          "3318": ahhhh/256
