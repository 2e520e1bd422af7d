counter: 6614
expectedData:
  a: aaaab/256
  b: aaaab/256
  c: aaaab/256
  early a: fff.f/256
  early b: fff.f/256
  late a: ddddb/256
  late b: ddddb/256
  late c: ddddb/256
expectedTimes:
  early: "2000-01-01T00:02:02Z"
  late: "2000-01-01T01:09:05Z"
hasGroups: true
legend:
  a:
    label: three
    modified: 946692726
  b:
    label: joined
    modified: 946685284
  c:
    label: first
    modified: 946685134
  d:
    label: two
    modified: 946688945
  e:
    label: first
    modified: 946684800
  f:
    label: one
    modified: 946684922
  g:
    label: before c
    modified: 946684953
  h:
    label: three
    modified: 946692727
  i:
    label: joined
    modified: 946685285
  j:
    label: first
    modified: 946685136
  k:
    label: two
    modified: 946688946
  l:
    label: first
    modified: 946684801
  m:
    label: one
    modified: 946684923
  "n":
    label: before c
    modified: 946684954
sites:
  east:
    deleteDelay: 604800
    images:
      "1":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        globalID: "1"
        head: aaaab/256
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
          id: 1239
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:02 2000
        - complete: true
          id: 2063
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:33 2000
        - complete: true
          id: 3510
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:08:04 2000
        - complete: true
          id: 4746
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:09:05 2000
        - complete: true
          id: 5988
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 02:12:06 2000
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        primary: true
        received: 5988
        replay:
          state: up+stopped
        size: 1048576
        snapshotData:
          "414": eee.e/256
          "1239": fff.f/256
          "2063": ggfgg/256
          "3510": bbfbb/256
          "4746": ddddb/256
          "5988": aaaab/256
        snapshotLabels:
          "1239": '{"set":"2000-01-01T00:02:02Z","time":"2000-01-01T00:02:02Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T00:04:32Z","previous":414,"userSnapshots":0}'
          "2063": '{"set":"2000-01-01T00:02:33Z","time":"2000-01-01T00:02:33Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T00:09:46.5Z","previous":1239,"previousSet":"2000-01-01T00:02:02Z","previousTime":"2000-01-01T00:02:02Z","userSnapshots":0}'
          "3510": '{"set":"2000-01-01T00:08:04Z","time":"2000-01-01T00:08:04Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T00:12:32Z","previous":2063,"previousSet":"2000-01-01T00:02:33Z","previousTime":"2000-01-01T00:02:33Z","userSnapshots":0}'
          "4746": '{"set":"2000-01-01T01:09:05Z","time":"2000-01-01T01:09:05Z","namespace":"shop","members":"92lF6P,W1EH6y,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T01:16:02.5Z","previous":3510,"previousSet":"2000-01-01T00:08:04Z","previousTime":"2000-01-01T00:08:04Z","userSnapshots":0}'
          "5988": '{"set":"2000-01-01T02:12:06Z","time":"2000-01-01T02:12:06Z","namespace":"shop","members":"92lF6P,W1EH6y,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T02:18:03Z","previous":4746,"previousSet":"2000-01-01T01:09:05Z","previousTime":"2000-01-01T01:09:05Z","userSnapshots":0}'
      "207":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        globalID: "207"
        head: aaaab/256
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
          id: 1240
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:02 2000
        - complete: true
          id: 2064
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:33 2000
        - complete: true
          id: 3512
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:08:04 2000
        - complete: true
          id: 4748
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:09:05 2000
        - complete: true
          id: 5990
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 02:12:06 2000
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        primary: true
        received: 5990
        replay:
          state: up+stopped
        size: 1048576
        snapshotData:
          "413": eee.e/256
          "1240": fff.f/256
          "2064": ggfgg/256
          "3512": bbfbb/256
          "4748": ddddb/256
          "5990": aaaab/256
        snapshotLabels:
          "1240": '{"set":"2000-01-01T00:02:02Z","time":"2000-01-01T00:02:02Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T00:04:32Z","previous":413,"userSnapshots":0}'
          "2064": '{"set":"2000-01-01T00:02:33Z","time":"2000-01-01T00:02:33Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T00:09:46.5Z","previous":1240,"previousSet":"2000-01-01T00:02:02Z","previousTime":"2000-01-01T00:02:02Z","userSnapshots":0}'
          "3512": '{"set":"2000-01-01T00:08:04Z","time":"2000-01-01T00:08:04Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T00:12:32Z","previous":2064,"previousSet":"2000-01-01T00:02:33Z","previousTime":"2000-01-01T00:02:33Z","userSnapshots":0}'
          "4748": '{"set":"2000-01-01T01:09:05Z","time":"2000-01-01T01:09:05Z","namespace":"shop","members":"92lF6P,W1EH6y,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T01:16:02.5Z","previous":3512,"previousSet":"2000-01-01T00:08:04Z","previousTime":"2000-01-01T00:08:04Z","userSnapshots":0}'
          "5990": '{"set":"2000-01-01T02:12:06Z","time":"2000-01-01T02:12:06Z","namespace":"shop","members":"92lF6P,W1EH6y,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T02:18:03Z","previous":4748,"previousSet":"2000-01-01T01:09:05Z","previousTime":"2000-01-01T01:09:05Z","userSnapshots":0}'
      "2481":
        created: Sat Jan  1 00:05:34 2000
        features:
        - exclusive-lock
        globalID: "2481"
        head: aaaab/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-481d6669-0656-c35e-0134-c4eb4b09e27f","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"c\",\"labels\":{\"app\":\"c\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-2e7d2c03-a950-7ae2-65ec-f5b5356885a5","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"c","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 2687
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:05:34 2000
        - complete: true
          id: 3511
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:08:04 2000
        - complete: true
          id: 4747
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 01:09:05 2000
        - complete: true
          id: 5989
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 02:12:06 2000
        name: csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5
        primary: true
        received: 5989
        replay:
          state: up+stopped
        size: 1048576
        snapshotData:
          "2687": ccc.c/256
          "3511": bbcbb/256
          "4747": ddddb/256
          "5989": aaaab/256
        snapshotLabels:
          "3511": '{"set":"2000-01-01T00:08:04Z","time":"2000-01-01T00:08:04Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"2481","mirrorUUID":"east","until":"2000-01-01T00:10:34Z","previous":2687,"userSnapshots":0}'
          "4747": '{"set":"2000-01-01T01:09:05Z","time":"2000-01-01T01:09:05Z","namespace":"shop","members":"92lF6P,W1EH6y,TEI4e1","globalID":"2481","mirrorUUID":"east","until":"2000-01-01T01:16:02.5Z","previous":3511,"previousSet":"2000-01-01T00:08:04Z","previousTime":"2000-01-01T00:08:04Z","userSnapshots":0}'
          "5989": '{"set":"2000-01-01T02:12:06Z","time":"2000-01-01T02:12:06Z","namespace":"shop","members":"92lF6P,W1EH6y,TEI4e1","globalID":"2481","mirrorUUID":"east","until":"2000-01-01T02:18:03Z","previous":4747,"previousSet":"2000-01-01T01:09:05Z","previousTime":"2000-01-01T01:09:05Z","userSnapshots":0}'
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
      PersistentVolume pvc-481d6669-0656-c35e-0134-c4eb4b09e27f:
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          annotations:
            pv.kubernetes.io/provisioned-by: east.rbd.csi.ceph.com
            rook-clusterset.io/pvc: '{"namespace":"shop","name":"c","labels":{"app":"c"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Gi"}'
            rook-clusterset.io/reclaim-policy: Delete
            rook-clusterset.io/snapshot-interval: 5m
            rook-clusterset.io/source-metadata: '{"labels":{"app":"2e7d2c03a950"}}'
            volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-east
            volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-east
          name: pvc-481d6669-0656-c35e-0134-c4eb4b09e27f
        spec:
          accessModes:
          - ReadWriteOnce
          capacity:
            storage: 1Gi
          claimRef:
            apiVersion: v1
            kind: PersistentVolumeClaim
            name: c
            namespace: shop
            resourceVersion: "1"
            uid: 481d6669-0656-c35e-0134-c4eb4b09e27f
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
              imageName: csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5
              journalPool: pool
              pool: pool
              storage.kubernetes.io/csiProvisionerIdentity: 1798548497232-1885-east.rbd.csi.ceph.com
            volumeHandle: 0001-0009-rook-east-0000000000000001-2e7d2c03-a950-7ae2-65ec-f5b5356885a5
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
      PersistentVolumeClaim shop/c:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata:
          labels:
            app: c
          name: c
          namespace: shop
          uid: 481d6669-0656-c35e-0134-c4eb4b09e27f
        spec:
          accessModes:
          - ReadWriteOnce
          resources:
            requests:
              storage: 1Gi
          storageClassName: block
          volumeMode: Filesystem
          volumeName: pvc-481d6669-0656-c35e-0134-c4eb4b09e27f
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
      csi.volume.2e7d2c03-a950-7ae2-65ec-f5b5356885a5:
        csi.imagename: csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5
        csi.volname: pvc-481d6669-0656-c35e-0134-c4eb4b09e27f
      csi.volume.3e23e816-0039-594a-3389-4f6564e1b134:
        csi.imagename: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        csi.volname: pvc-b61c7b04-d8f7-955c-b837-bfc64feee019
      csi.volume.ca978112-ca1b-bdca-fac2-31b39a23dc4d:
        csi.imagename: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        csi.volname: pvc-44d772be-f95e-50a7-145b-e0a878811b53
      csi.volumes.default:
        csi.volume.pvc-44d772be-f95e-50a7-145b-e0a878811b53: ca978112-ca1b-bdca-fac2-31b39a23dc4d
        csi.volume.pvc-481d6669-0656-c35e-0134-c4eb4b09e27f: 2e7d2c03-a950-7ae2-65ec-f5b5356885a5
        csi.volume.pvc-b61c7b04-d8f7-955c-b837-bfc64feee019: 3e23e816-0039-594a-3389-4f6564e1b134
      rook-clusterset.peer-records:
        volume/csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5: '{"globalID":"2481","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T02:12:06Z","since":"2000-01-01T00:06:04Z","seen":{"imageID":"2688","snapshot":5991,"complete":true,"sets":["2000-01-01T01:09:05Z","2000-01-01T02:12:06Z"]}},"replay":{"imageID":"2688","newest":5991,"complete":5991,"source":5989,"dataTime":"2000-01-01T02:12:06Z","watchers":["7/0"]}}'
        volume/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"globalID":"207","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T02:12:06Z","since":"2000-01-01T00:00:01Z","seen":{"imageID":"415","snapshot":5992,"complete":true,"sets":["2000-01-01T01:09:05Z","2000-01-01T02:12:06Z"]}},"replay":{"imageID":"415","newest":5992,"complete":5992,"source":5990,"dataTime":"2000-01-01T02:12:06Z","watchers":["7/0"]}}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T02:12:06Z","since":"2000-01-01T00:00:01Z","seen":{"imageID":"416","snapshot":5993,"complete":true,"sets":["2000-01-01T01:09:05Z","2000-01-01T02:12:06Z"]}},"replay":{"imageID":"416","newest":5993,"complete":5993,"source":5988,"dataTime":"2000-01-01T02:12:06Z","watchers":["7/0"]}}'
      rook-clusterset.records:
        agent: '{"time":"2000-01-01T02:14:37.643956264Z","mirrorState":"running","peerRead":"2000-01-01T02:14:37.643956264Z"}'
        volume/csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5: '{"globalID":"2481","pv":{"metadata":{"name":"pvc-481d6669-0656-c35e-0134-c4eb4b09e27f","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"c\",\"labels\":{\"app\":\"c\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-2e7d2c03-a950-7ae2-65ec-f5b5356885a5","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"c","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:05:34Z","replay":{"imageID":"2481","stopped":true}}'
        volume/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"globalID":"207","pv":{"metadata":{"name":"pvc-b61c7b04-d8f7-955c-b837-bfc64feee019","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"b\",\"labels\":{\"app\":\"b\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-3e23e816-0039-594a-3389-4f6564e1b134","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"b","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:01Z","replay":{"imageID":"207","stopped":true}}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","pv":{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:01Z","replay":{"imageID":"1","stopped":true}}'
      rook-clusterset.sets:
        last/csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5: '{"set":"2000-01-01T02:12:06Z","snapshot":5989,"id":"2000-01-01T02:12:06Z","member":true,"minutes":5,"size":3}'
        last/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"set":"2000-01-01T02:12:06Z","snapshot":5990,"id":"2000-01-01T02:12:06Z","member":true,"minutes":5,"size":3}'
        last/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"set":"2000-01-01T02:12:06Z","snapshot":5988,"id":"2000-01-01T02:12:06Z","member":true,"minutes":5,"size":3}'
      rook-clusterset.verifications: {}
    schedules:
    - image: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
      interval: 15m
      startTime: "1970-01-01T00:12:00+00:00"
    - image: csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5
      interval: 15m
      startTime: "1970-01-01T00:12:00+00:00"
    - image: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
      interval: 15m
      startTime: "1970-01-01T00:12:00+00:00"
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
        head: hhhhi/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-b61c7b04-d8f7-955c-b837-bfc64feee019","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"b\",\"labels\":{\"app\":\"b\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-3e23e816-0039-594a-3389-4f6564e1b134","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"b","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 5992
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 5990
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 02:12:07 2000
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        replay:
          began: 946692727
          copied: 256
          dataTime: 946692726
          description: replaying, {"local_snapshot_timestamp":946692726,"replay_state":"idle"}
          lastUpdate: "2000-01-01 02:15:01"
          open: true
          reported: "2000-01-01T02:15:01Z"
          state: up+replaying
        setLabel: '{"set":"2000-01-01T02:12:06Z","time":"2000-01-01T02:12:06Z","namespace":"shop","members":"92lF6P,W1EH6y,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T02:18:03Z","previous":4748,"previousSet":"2000-01-01T01:09:05Z","previousTime":"2000-01-01T01:09:05Z","userSnapshots":0}'
        size: 1048576
        snapshotData:
          "417": ./256
          "1241": lll.l/256
          "2065": mmm.m/256
          "3514": nnmnn/256
          "4750": iimii/256
          "5992": kkkki/256
        snapshotLabels:
          "2065": '{"set":"2000-01-01T00:02:02Z","time":"2000-01-01T00:02:02Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T00:04:32Z","previous":413,"userSnapshots":0}'
          "3514": '{"set":"2000-01-01T00:02:33Z","time":"2000-01-01T00:02:33Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T00:09:46.5Z","previous":1240,"previousSet":"2000-01-01T00:02:02Z","previousTime":"2000-01-01T00:02:02Z","userSnapshots":0}'
          "4750": '{"set":"2000-01-01T00:08:04Z","time":"2000-01-01T00:08:04Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T00:12:32Z","previous":2064,"previousSet":"2000-01-01T00:02:33Z","previousTime":"2000-01-01T00:02:33Z","userSnapshots":0}'
          "5992": '{"set":"2000-01-01T01:09:05Z","time":"2000-01-01T01:09:05Z","namespace":"shop","members":"92lF6P,W1EH6y,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T01:16:02.5Z","previous":3512,"previousSet":"2000-01-01T00:08:04Z","previousTime":"2000-01-01T00:08:04Z","userSnapshots":0}'
      "416":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        - non-primary
        globalID: "1"
        head: hhhhi/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 5993
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 5988
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 02:12:07 2000
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        replay:
          began: 946692727
          copied: 256
          dataTime: 946692726
          description: replaying, {"local_snapshot_timestamp":946692726,"replay_state":"idle"}
          lastUpdate: "2000-01-01 02:15:01"
          open: true
          reported: "2000-01-01T02:15:01Z"
          state: up+replaying
        setLabel: '{"set":"2000-01-01T02:12:06Z","time":"2000-01-01T02:12:06Z","namespace":"shop","members":"92lF6P,W1EH6y,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T02:18:03Z","previous":4746,"previousSet":"2000-01-01T01:09:05Z","previousTime":"2000-01-01T01:09:05Z","userSnapshots":0}'
        size: 1048576
        snapshotData:
          "418": ./256
          "1242": lll.l/256
          "2066": mmm.m/256
          "3515": nnmnn/256
          "4751": iimii/256
          "5993": kkkki/256
        snapshotLabels:
          "2066": '{"set":"2000-01-01T00:02:02Z","time":"2000-01-01T00:02:02Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T00:04:32Z","previous":414,"userSnapshots":0}'
          "3515": '{"set":"2000-01-01T00:02:33Z","time":"2000-01-01T00:02:33Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T00:09:46.5Z","previous":1239,"previousSet":"2000-01-01T00:02:02Z","previousTime":"2000-01-01T00:02:02Z","userSnapshots":0}'
          "4751": '{"set":"2000-01-01T00:08:04Z","time":"2000-01-01T00:08:04Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T00:12:32Z","previous":2063,"previousSet":"2000-01-01T00:02:33Z","previousTime":"2000-01-01T00:02:33Z","userSnapshots":0}'
          "5993": '{"set":"2000-01-01T01:09:05Z","time":"2000-01-01T01:09:05Z","namespace":"shop","members":"92lF6P,W1EH6y,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T01:16:02.5Z","previous":3510,"previousSet":"2000-01-01T00:08:04Z","previousTime":"2000-01-01T00:08:04Z","userSnapshots":0}'
      "2477":
        created: Sat Jan  1 00:02:34 2000
        features:
        - exclusive-lock
        head: mmm.m/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-000234.643
        parent: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        parentID: "415"
        size: 1048576
        snapshotData:
          "2478": mmm.m/256
        userSnapshots:
          "2478": kept
      "2479":
        created: Sat Jan  1 00:02:34 2000
        features:
        - exclusive-lock
        head: mmm.m/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000234.643
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "416"
        size: 1048576
        snapshotData:
          "2480": mmm.m/256
        userSnapshots:
          "2480": kept
      "2688":
        created: Sat Jan  1 00:05:35 2000
        features:
        - exclusive-lock
        - non-primary
        globalID: "2481"
        head: hhhhi/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-481d6669-0656-c35e-0134-c4eb4b09e27f","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"c\",\"labels\":{\"app\":\"c\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-2e7d2c03-a950-7ae2-65ec-f5b5356885a5","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"c","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 5991
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 5989
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 02:12:07 2000
        name: csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5
        replay:
          began: 946692727
          copied: 256
          dataTime: 946692726
          description: replaying, {"local_snapshot_timestamp":946692726,"replay_state":"idle"}
          lastUpdate: "2000-01-01 02:15:05"
          open: true
          reported: "2000-01-01T02:15:05.5Z"
          state: up+replaying
        setLabel: '{"set":"2000-01-01T02:12:06Z","time":"2000-01-01T02:12:06Z","namespace":"shop","members":"92lF6P,W1EH6y,TEI4e1","globalID":"2481","mirrorUUID":"east","until":"2000-01-01T02:18:03Z","previous":4747,"previousSet":"2000-01-01T01:09:05Z","previousTime":"2000-01-01T01:09:05Z","userSnapshots":0}'
        size: 1048576
        snapshotData:
          "2689": ./256
          "3513": jjj.j/256
          "4749": iijii/256
          "5991": kkkki/256
        snapshotLabels:
          "4749": '{"set":"2000-01-01T00:08:04Z","time":"2000-01-01T00:08:04Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"2481","mirrorUUID":"east","until":"2000-01-01T00:10:34Z","previous":2687,"userSnapshots":0}'
          "5991": '{"set":"2000-01-01T01:09:05Z","time":"2000-01-01T01:09:05Z","namespace":"shop","members":"92lF6P,W1EH6y,TEI4e1","globalID":"2481","mirrorUUID":"east","until":"2000-01-01T01:16:02.5Z","previous":3511,"previousSet":"2000-01-01T00:08:04Z","previousTime":"2000-01-01T00:08:04Z","userSnapshots":0}'
      "5367":
        created: Sat Jan  1 01:09:06 2000
        features:
        - exclusive-lock
        head: iijii/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5-point-20000101-010906.643
        parent: csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5
        parentID: "2688"
        size: 1048576
        snapshotData:
          "5368": iijii/256
        userSnapshots:
          "5368": kept
      "5369":
        created: Sat Jan  1 01:09:06 2000
        features:
        - exclusive-lock
        head: iimii/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010906.643
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "416"
        size: 1048576
        snapshotData:
          "5370": iimii/256
        userSnapshots:
          "5370": kept
      "5371":
        created: Sat Jan  1 01:09:06 2000
        features:
        - exclusive-lock
        head: iimii/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010906.643
        parent: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        parentID: "415"
        size: 1048576
        snapshotData:
          "5372": iimii/256
        userSnapshots:
          "5372": kept
      "6609":
        created: Sat Jan  1 02:12:07 2000
        features:
        - exclusive-lock
        head: kkkki/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5-point-20000101-021207.643
        parent: csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5
        parentID: "2688"
        size: 1048576
        snapshotData:
          "6610": kkkki/256
        userSnapshots:
          "6610": kept
      "6611":
        created: Sat Jan  1 02:12:07 2000
        features:
        - exclusive-lock
        head: kkkki/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-021207.643
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "416"
        size: 1048576
        snapshotData:
          "6612": kkkki/256
        userSnapshots:
          "6612": kept
      "6613":
        created: Sat Jan  1 02:12:07 2000
        features:
        - exclusive-lock
        head: kkkki/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-021207.643
        parent: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        parentID: "415"
        size: 1048576
        snapshotData:
          "6614": kkkki/256
        userSnapshots:
          "6614": kept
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
      PersistentVolume pvc-481d6669-0656-c35e-0134-c4eb4b09e27f:
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          annotations:
            pv.kubernetes.io/provisioned-by: west.rbd.csi.ceph.com
            rook-clusterset.io/pvc: '{"namespace":"shop","name":"c","labels":{"app":"c"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Mi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Mi"}'
            rook-clusterset.io/reclaim-policy: Delete
            rook-clusterset.io/snapshot-interval: 5m
            rook-clusterset.io/source-metadata: '{"labels":{"app":"2e7d2c03a950"}}'
            rook-clusterset.io/unused: "true"
            volume.kubernetes.io/controller-modify-secret-name: provisioner-of-west
            volume.kubernetes.io/controller-modify-secret-namespace: rook-west
            volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-west
            volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-west
          creationTimestamp: "2000-01-01T00:06:04Z"
          name: pvc-481d6669-0656-c35e-0134-c4eb4b09e27f
        spec:
          accessModes:
          - ReadWriteOnce
          capacity:
            storage: 1Mi
          claimRef:
            apiVersion: v1
            kind: PersistentVolumeClaim
            name: c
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
              imageName: csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5
              journalPool: pool
              pool: pool
            volumeHandle: 0001-0009-rook-west-0000000000000002-2e7d2c03-a950-7ae2-65ec-f5b5356885a5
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
      PersistentVolumeClaim shop/c:
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata:
          labels:
            app: c
          name: c
          namespace: shop
        spec:
          accessModes:
          - ReadWriteOnce
          resources:
            requests:
              storage: 1Mi
          storageClassName: block
          volumeMode: Filesystem
          volumeName: pvc-481d6669-0656-c35e-0134-c4eb4b09e27f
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
          shop/c: pvc-481d6669-0656-c35e-0134-c4eb4b09e27f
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
      csi.volume.2e7d2c03-a950-7ae2-65ec-f5b5356885a5:
        csi.imagename: csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5
        csi.volname: pvc-481d6669-0656-c35e-0134-c4eb4b09e27f
      csi.volume.3e23e816-0039-594a-3389-4f6564e1b134:
        csi.imagename: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        csi.volname: pvc-b61c7b04-d8f7-955c-b837-bfc64feee019
      csi.volume.ca978112-ca1b-bdca-fac2-31b39a23dc4d:
        csi.imagename: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        csi.volname: pvc-44d772be-f95e-50a7-145b-e0a878811b53
      csi.volumes.default:
        csi.volume.pvc-44d772be-f95e-50a7-145b-e0a878811b53: ca978112-ca1b-bdca-fac2-31b39a23dc4d
        csi.volume.pvc-481d6669-0656-c35e-0134-c4eb4b09e27f: 2e7d2c03-a950-7ae2-65ec-f5b5356885a5
        csi.volume.pvc-b61c7b04-d8f7-955c-b837-bfc64feee019: 3e23e816-0039-594a-3389-4f6564e1b134
      rook-clusterset.peer-records:
        volume/csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5: '{"globalID":"2481","pv":{"metadata":{"name":"pvc-481d6669-0656-c35e-0134-c4eb4b09e27f","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"c\",\"labels\":{\"app\":\"c\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-2e7d2c03-a950-7ae2-65ec-f5b5356885a5","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"c","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:05:34Z","replay":{"imageID":"2481","stopped":true}}'
        volume/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"globalID":"207","pv":{"metadata":{"name":"pvc-b61c7b04-d8f7-955c-b837-bfc64feee019","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"b\",\"labels\":{\"app\":\"b\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-3e23e816-0039-594a-3389-4f6564e1b134","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"b","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:01Z","replay":{"imageID":"207","stopped":true}}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","pv":{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:01Z","replay":{"imageID":"1","stopped":true}}'
      rook-clusterset.records:
        agent: '{"time":"2000-01-01T02:14:37.643956264Z","mirrorState":"running","peerRead":"2000-01-01T02:14:37.643956264Z"}'
        volume/csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5: '{"globalID":"2481","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T02:12:06Z","since":"2000-01-01T00:06:04Z","seen":{"imageID":"2688","snapshot":5991,"complete":true,"sets":["2000-01-01T01:09:05Z","2000-01-01T02:12:06Z"]}},"replay":{"imageID":"2688","newest":5991,"complete":5991,"source":5989,"dataTime":"2000-01-01T02:12:06Z","watchers":["7/0"]}}'
        volume/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"globalID":"207","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T02:12:06Z","since":"2000-01-01T00:00:01Z","seen":{"imageID":"415","snapshot":5992,"complete":true,"sets":["2000-01-01T01:09:05Z","2000-01-01T02:12:06Z"]}},"replay":{"imageID":"415","newest":5992,"complete":5992,"source":5990,"dataTime":"2000-01-01T02:12:06Z","watchers":["7/0"]}}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T02:12:06Z","since":"2000-01-01T00:00:01Z","seen":{"imageID":"416","snapshot":5993,"complete":true,"sets":["2000-01-01T01:09:05Z","2000-01-01T02:12:06Z"]}},"replay":{"imageID":"416","newest":5993,"complete":5993,"source":5988,"dataTime":"2000-01-01T02:12:06Z","watchers":["7/0"]}}'
      rook-clusterset.recovery-points:
        csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5-point-20000101-010906.643: '{"image":"csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5-point-20000101-010906.643","time":"2000-01-01T00:08:04Z","set":"2000-01-01T00:08:04Z","volume":"csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5","namespace":"shop","used":1048576,"requestedBy":"default","setSize":3,"kept":{"id":"5367","snapshot":5368,"parentSnapshot":4749,"size":1048576}}'
        csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5-point-20000101-021207.643: '{"image":"csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5-point-20000101-021207.643","time":"2000-01-01T01:09:05Z","set":"2000-01-01T01:09:05Z","volume":"csi-vol-2e7d2c03-a950-7ae2-65ec-f5b5356885a5","namespace":"shop","used":1048576,"requestedBy":"default","setSize":3,"kept":{"id":"6609","snapshot":6610,"parentSnapshot":5991,"size":1048576}}'
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-000234.643: '{"image":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-000234.643","time":"2000-01-01T00:02:02Z","set":"2000-01-01T00:02:02Z","volume":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","namespace":"shop","used":1048576,"requestedBy":"default","setSize":2,"kept":{"id":"2477","snapshot":2478,"parentSnapshot":2065,"size":1048576}}'
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010906.643: '{"image":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-010906.643","time":"2000-01-01T00:08:04Z","set":"2000-01-01T00:08:04Z","volume":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","namespace":"shop","used":1048576,"requestedBy":"default","setSize":3,"kept":{"id":"5371","snapshot":5372,"parentSnapshot":4750,"size":1048576}}'
        csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-021207.643: '{"image":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-point-20000101-021207.643","time":"2000-01-01T01:09:05Z","set":"2000-01-01T01:09:05Z","volume":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","namespace":"shop","used":1048576,"requestedBy":"default","setSize":3,"kept":{"id":"6613","snapshot":6614,"parentSnapshot":5992,"size":1048576}}'
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000234.643: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000234.643","time":"2000-01-01T00:02:02Z","set":"2000-01-01T00:02:02Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","used":1048576,"requestedBy":"default","setSize":2,"kept":{"id":"2479","snapshot":2480,"parentSnapshot":2066,"size":1048576}}'
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010906.643: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-010906.643","time":"2000-01-01T00:08:04Z","set":"2000-01-01T00:08:04Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","used":1048576,"requestedBy":"default","setSize":3,"kept":{"id":"5369","snapshot":5370,"parentSnapshot":4751,"size":1048576}}'
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-021207.643: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-021207.643","time":"2000-01-01T01:09:05Z","set":"2000-01-01T01:09:05Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","used":1048576,"requestedBy":"default","setSize":3,"kept":{"id":"6611","snapshot":6612,"parentSnapshot":5993,"size":1048576}}'
    versions:
    - ceph version 20.2.4 (0a1b2c) tentacle (stable)
time: "2000-01-01T02:15:07.643956264Z"
