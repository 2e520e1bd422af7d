counter: 2790
expectedData:
  a: ddddb/256
  b: ddddb/256
hasGroups: true
legend:
  a:
    label: three
    modified: 946684984
  b:
    label: one
    modified: 946684922
  c:
    label: first
    modified: 946684800
  d:
    label: two
    modified: 946684953
  e:
    label: three
    modified: 946684985
  f:
    label: one
    modified: 946684923
  g:
    label: two
    modified: 946684954
  h:
    label: first
    modified: 946684801
linkIsCutSince: "2000-01-01T00:03:05.643956264Z"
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
        head: daddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbd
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
          id: 2683
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:03:04 2000
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        primary: true
        received: 2683
        replay:
          state: up+stopped
        size: 1048576
        snapshotData:
          "414": ccc.c/256
          "1239": bbb.b/256
          "2063": ddddb/256
          "2683": daddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbddddbd
        snapshotLabels:
          "1239": '{"set":"2000-01-01T00:02:02Z","time":"2000-01-01T00:02:02Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T00:04:32Z","previous":414,"userSnapshots":0}'
          "2063": '{"set":"2000-01-01T00:02:33Z","time":"2000-01-01T00:02:33Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T00:09:46.5Z","previous":1239,"previousSet":"2000-01-01T00:02:02Z","previousTime":"2000-01-01T00:02:02Z","userSnapshots":0}'
          "2683": '{"set":"2000-01-01T00:03:04Z","time":"2000-01-01T00:03:04Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T00:10:02Z","previous":2063,"previousSet":"2000-01-01T00:02:33Z","previousTime":"2000-01-01T00:02:33Z","userSnapshots":0}'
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
          id: 2684
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:03:04 2000
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        primary: true
        received: 2064
        replay:
          state: up+stopped
        size: 1048576
        snapshotData:
          "413": ccc.c/256
          "1240": bbb.b/256
          "2064": ddddb/256
          "2684": aaaab/256
        snapshotLabels:
          "1240": '{"set":"2000-01-01T00:02:02Z","time":"2000-01-01T00:02:02Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T00:04:32Z","previous":413,"userSnapshots":0}'
          "2064": '{"set":"2000-01-01T00:02:33Z","time":"2000-01-01T00:02:33Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T00:09:46.5Z","previous":1240,"previousSet":"2000-01-01T00:02:02Z","previousTime":"2000-01-01T00:02:02Z","userSnapshots":0}'
          "2684": '{"set":"2000-01-01T00:03:04Z","time":"2000-01-01T00:03:04Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T00:10:02Z","previous":2064,"previousSet":"2000-01-01T00:02:33Z","previousTime":"2000-01-01T00:02:33Z","userSnapshots":0}'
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
        volume/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"globalID":"207","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T00:02:02Z","since":"2000-01-01T00:00:01Z","seen":{"imageID":"415","snapshot":1241,"complete":true,"sets":["2000-01-01T00:02:02Z"]}},"replay":{"imageID":"415","newest":1241,"complete":1241,"source":1240,"dataTime":"2000-01-01T00:02:02Z","watchers":["7/0"]}}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T00:02:02Z","since":"2000-01-01T00:00:01Z","seen":{"imageID":"416","snapshot":1242,"complete":true,"sets":["2000-01-01T00:02:02Z"]}},"replay":{"imageID":"416","newest":1242,"complete":1242,"source":1239,"dataTime":"2000-01-01T00:02:02Z","watchers":["7/0"]}}'
      rook-clusterset.records:
        agent: '{"time":"2000-01-01T00:02:34.643956264Z","mirrorState":"running","peerRead":"2000-01-01T00:02:34.643956264Z"}'
        volume/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"globalID":"207","pv":{"metadata":{"name":"pvc-b61c7b04-d8f7-955c-b837-bfc64feee019","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"b\",\"labels\":{\"app\":\"b\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-3e23e816-0039-594a-3389-4f6564e1b134","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"b","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:01Z","replay":{"imageID":"207","stopped":true}}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","pv":{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:01Z","replay":{"imageID":"1","stopped":true}}'
      rook-clusterset.sets:
        last/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"set":"2000-01-01T00:03:04Z","snapshot":2684,"id":"2000-01-01T00:03:04Z","member":true,"minutes":5,"size":2}'
        last/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"set":"2000-01-01T00:03:04Z","snapshot":2683,"id":"2000-01-01T00:03:04Z","member":true,"minutes":5,"size":2}'
      rook-clusterset.verifications: {}
    schedules:
    - image: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
      interval: 15m
      startTime: "1970-01-01T00:02:00+00:00"
    - image: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
      interval: 15m
      startTime: "1970-01-01T00:03:00+00:00"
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
        head: eeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeegfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfg
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-b61c7b04-d8f7-955c-b837-bfc64feee019","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"b\",\"labels\":{\"app\":\"b\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-3e23e816-0039-594a-3389-4f6564e1b134","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-3e23e816-0039-594a-3389-4f6564e1b134","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"b","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 2065
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2064
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 00:02:34 2000
        - complete: false
          id: 2685
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2684
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 00:03:05 2000
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
        replay:
          began: 946684985
          copied: 128
          dataTime: 946684953
          description: replaying, {"local_snapshot_timestamp":946684953,"replay_state":"idle"}
          lastUpdate: "2000-01-01 00:03:01"
          open: true
          reported: "2000-01-01T00:03:01Z"
          state: up+replaying
        setLabel: '{"set":"2000-01-01T00:02:33Z","time":"2000-01-01T00:02:33Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T00:09:46.5Z","previous":1240,"previousSet":"2000-01-01T00:02:02Z","previousTime":"2000-01-01T00:02:02Z","userSnapshots":0}'
        size: 1048576
        snapshotData:
          "417": ./256
          "1241": hhh.h/256
          "2065": fff.f/256
          "2685": ggggf/256
        snapshotLabels:
          "2065": '{"set":"2000-01-01T00:02:02Z","time":"2000-01-01T00:02:02Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T00:04:32Z","previous":413,"userSnapshots":0}'
          "2685": '{"set":"2000-01-01T00:02:33Z","time":"2000-01-01T00:02:33Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T00:09:46.5Z","previous":1240,"previousSet":"2000-01-01T00:02:02Z","previousTime":"2000-01-01T00:02:02Z","userSnapshots":0}'
      "416":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        - non-primary
        globalID: "1"
        head: geggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfg
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 2686
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2683
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 00:03:05 2000
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        replay:
          began: 946684985
          copied: 256
          dataTime: 946684984
          description: replaying, {"local_snapshot_timestamp":946684953,"replay_state":"idle"}
          lastUpdate: "2000-01-01 00:03:01"
          open: true
          reported: "2000-01-01T00:03:01Z"
          state: up+replaying
        setLabel: '{"set":"2000-01-01T00:03:04Z","time":"2000-01-01T00:03:04Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T00:10:02Z","previous":2063,"previousSet":"2000-01-01T00:02:33Z","previousTime":"2000-01-01T00:02:33Z","userSnapshots":0}'
        size: 1048576
        snapshotData:
          "418": ./256
          "1242": hhh.h/256
          "2066": fff.f/256
          "2686": ggggf/256
        snapshotLabels:
          "2066": '{"set":"2000-01-01T00:02:02Z","time":"2000-01-01T00:02:02Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T00:04:32Z","previous":414,"userSnapshots":0}'
          "2686": '{"set":"2000-01-01T00:02:33Z","time":"2000-01-01T00:02:33Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T00:09:46.5Z","previous":1239,"previousSet":"2000-01-01T00:02:02Z","previousTime":"2000-01-01T00:02:02Z","userSnapshots":0}'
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
            rook-clusterset.io/recovery-points: "0"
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
        agent: '{"time":"2000-01-01T00:02:34.643956264Z","mirrorState":"running","peerRead":"2000-01-01T00:02:34.643956264Z"}'
        volume/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134: '{"globalID":"207","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T00:02:33Z","since":"2000-01-01T00:00:01Z","seen":{"imageID":"415","snapshot":2065,"complete":true,"sets":["2000-01-01T00:02:02Z","2000-01-01T00:02:33Z"]}},"replay":{"imageID":"415","newest":2065,"complete":2065,"source":2064,"dataTime":"2000-01-01T00:02:33Z","watchers":["7/0"]}}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"group":{"newestSet":"2000-01-01T00:02:33Z","since":"2000-01-01T00:00:01Z","seen":{"imageID":"416","snapshot":2066,"complete":true,"sets":["2000-01-01T00:02:02Z","2000-01-01T00:02:33Z"]}},"replay":{"imageID":"416","newest":2066,"complete":2066,"source":2063,"dataTime":"2000-01-01T00:02:33Z","watchers":["7/0"]}}'
    versions:
    - ceph version 20.2.4 (0a1b2c) tentacle (stable)
time: "2000-01-01T00:03:05.643956264Z"
---
after: 'write 1, west: hide'
sites:
  west:
    aliases:
      csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-rook-clusterset-hidden: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
    kubernetes:
      ConfigMap rook-west/rook-clusterset-volume-locks:
        apiVersion: v1
        data:
          MJFY3LQ64T6WIRCPAHIPOYB27J: '{"holder":"a test","since":"2000-01-01T00:03:05Z","renewals":0,"images":["pool/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","pool/csi-vol-3e23e816-0039-594a-3389-4f6564e1b134"]}'
        kind: ConfigMap
        metadata:
          name: rook-clusterset-volume-locks
          namespace: rook-west
---
after: 'write 2, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.recovery-points:
        restore/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"imageID":"416","point":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d@2686","data":{"time":"2000-01-01T00:02:33Z"},"asOf":"2000-01-01T00:02:33Z","ofSet":true,"changed":"2000-01-01T00:03:05Z"}'
---
after: 'write 3, west: patch PersistentVolume'
sites:
  west:
    kubernetes:
      PersistentVolume pvc-44d772be-f95e-50a7-145b-e0a878811b53:
        metadata:
          annotations:
            rook-clusterset.io/forced-failover: '{"at":"2000-01-01T00:03:05Z","imageID":"416","snapshot":2686,"data":{"time":"2000-01-01T00:03:04Z"},"set":"2000-01-01T00:02:33Z"}'
---
after: 'write 4, west: save'
counter: 2791
sites:
  west:
    images:
      "2791":
        created: Sat Jan  1 00:03:05 2000
        head: ggggf/256
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-rook-clusterset-saved
        parentID: "416"
        saved: '{"imageID":"416","snapshot":2686,"complete":0,"size":1048576,"point":{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d@2686","data":{"time":"2000-01-01T00:02:33Z"},"parentSnapshot":2686,"asOf":"2000-01-01T00:02:33Z","ofSet":true,"discardedImage":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000305.643","discardedData":{"time":"2000-01-01T00:03:04Z"}}}'
        size: 0
---
after: 'write 5, west: patch PersistentVolume'
sites:
  west:
    kubernetes:
      PersistentVolume pvc-b61c7b04-d8f7-955c-b837-bfc64feee019:
        metadata:
          annotations:
            rook-clusterset.io/forced-failover: '{"at":"2000-01-01T00:03:05Z","imageID":"415","snapshot":2065,"data":{"time":"2000-01-01T00:02:33Z"},"set":"2000-01-01T00:02:33Z"}'
---
after: 'write 6, west: save'
counter: 2792
sites:
  west:
    images:
      "2792":
        created: Sat Jan  1 00:03:05 2000
        head: ggggf/256
        name: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-rook-clusterset-saved
        saved: '{"imageID":"415","snapshot":2685,"complete":2065,"size":1048576}'
        size: 0
---
after: 'write 7, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.sets:
        fenced: '[{"ended":"2000-01-01T00:03:05Z"}]'
---
after: 'write 8, west: delete Pod'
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
      "2791":
        replay:
          state: down+stopped
      "2792":
        replay:
          state: down+stopped
    kubernetes:
      Pod rook-west/mirror:
        status:
          containerStatuses:
          - image: ""
            imageID: ""
            lastState: {}
            name: ""
            ready: false
            restartCount: 0
            state:
              running:
                startedAt: "2000-01-01T00:03:05Z"
    mirrorRestarts: 1
---
after: 'write 9, west: blocklist'
sites:
  west:
    blocklist:
    - 192.0.2.2:0/1
---
after: 'write 10, west: promote_by_force'
counter: 2794
sites:
  west:
    images:
      "416":
        features:
        - exclusive-lock
        mirrorSnapshots:
        - complete: true
          id: 2794
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:03:05 2000
        primary: true
        replay:
          state: up+stopped
        snapshotData:
          "2793": geggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfg
          "2794": geggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfg
        snapshotLabels:
          "2793": '{"set":"2000-01-01T00:03:04Z","time":"2000-01-01T00:03:04Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T00:10:02Z","previous":2063,"previousSet":"2000-01-01T00:02:33Z","previousTime":"2000-01-01T00:02:33Z","userSnapshots":0}'
          "2794": '{"set":"2000-01-01T00:03:04Z","time":"2000-01-01T00:03:04Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"1","mirrorUUID":"east","until":"2000-01-01T00:10:02Z","previous":2063,"previousSet":"2000-01-01T00:02:33Z","previousTime":"2000-01-01T00:02:33Z","userSnapshots":0}'
---
after: 'write 11, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.recovery-points:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000305.643: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000305.643","time":"2000-01-01T00:03:04Z","discardedFor":"2000-01-01T00:02:33Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","requestedBy":"command"}'
---
after: 'write 12, west: keep'
counter: 2797
sites:
  west:
    images:
      "416":
        snapshotData:
          "2796": geggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfg
      "2795":
        created: Sat Jan  1 00:03:05 2000
        features:
        - exclusive-lock
        head: geggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfg
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000305.643
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "416"
        size: 1048576
        snapshotData:
          "2797": geggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfg
        userSnapshots:
          "2797": kept
---
after: 'write 14, west: set_omap'
sites:
  west:
    aliases:
      csi-vol-3e23e816-0039-594a-3389-4f6564e1b134-rook-clusterset-hidden: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
    omaps:
      rook-clusterset.recovery-points:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000305.643: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000305.643","time":"2000-01-01T00:03:04Z","discardedFor":"2000-01-01T00:02:33Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","requestedBy":"command","kept":{"id":"2795","snapshot":2797,"parentSnapshot":2796,"size":1048576}}'
---
after: 'write 13, west: hide'
---
after: 'write 16, west: note_differences'
counter: 2798
legend:
  i:
    label: two
    modified: 946684985
sites:
  west:
    images:
      "416":
        head: giggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfg
---
after: 'write 17, west: promote_by_force'
counter: 2800
sites:
  west:
    images:
      "415":
        features:
        - exclusive-lock
        head: fff.f/256
        mirrorSnapshots:
        - complete: true
          id: 2800
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:03:05 2000
        primary: true
        replay:
          state: up+stopped
        snapshotData:
          "2799": eeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeeefeeegfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfggggfg
          "2800": fff.f/256
        snapshotLabels:
          "2799": '{"set":"2000-01-01T00:02:33Z","time":"2000-01-01T00:02:33Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T00:09:46.5Z","previous":1240,"previousSet":"2000-01-01T00:02:02Z","previousTime":"2000-01-01T00:02:02Z","userSnapshots":0}'
          "2800": '{"set":"2000-01-01T00:02:33Z","time":"2000-01-01T00:02:33Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T00:09:46.5Z","previous":1240,"previousSet":"2000-01-01T00:02:02Z","previousTime":"2000-01-01T00:02:02Z","userSnapshots":0}'
---
after: 'write 15, west: restore'
---
after: 'write 18, west: set_omap'
sites:
  west:
    omaps:
      rook-clusterset.recovery-points:
        restore/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"imageID":"416","point":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d@2686","data":{"time":"2000-01-01T00:02:33Z"},"asOf":"2000-01-01T00:02:33Z","ofSet":true,"written":true,"changed":"2000-01-01T00:03:05Z"}'
---
after: 'write 19, west: patch PersistentVolume'
sites:
  west:
    kubernetes:
      PersistentVolume pvc-44d772be-f95e-50a7-145b-e0a878811b53:
        metadata:
          annotations:
            rook-clusterset.io/forced-failover: '{"at":"2000-01-01T00:03:05Z","imageID":"416","snapshot":2686,"data":{"time":"2000-01-01T00:02:33Z"},"set":"2000-01-01T00:02:33Z"}'
---
after: 'write 20, west: reveal'
sites:
  west:
    aliases:
      csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-rook-clusterset-hidden: null
---
after: 'write 22, west: remove_image'
counter: 2801
sites:
  west:
    images:
      "415":
        head: ggggf/256
        mirrorSnapshots:
        - complete: true
          id: 2801
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:03:05 2000
        snapshotData:
          "2801": ggggf/256
        snapshotLabels:
          "2801": '{"set":"2000-01-01T00:02:33Z","time":"2000-01-01T00:02:33Z","namespace":"shop","members":"92lF6P,TEI4e1","globalID":"207","mirrorUUID":"east","until":"2000-01-01T00:09:46.5Z","previous":1240,"previousSet":"2000-01-01T00:02:02Z","previousTime":"2000-01-01T00:02:02Z","userSnapshots":0}'
      "2791": null
      "2792":
        saved: null
---
after: 'write 21, west: restore'
sites:
  west:
    schedules:
    - image: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
      interval: 5m
      startTime: "1970-01-01T00:00:00+00:00"
---
after: 'write 24, west: reveal'
sites:
  west:
    aliases: null
---
after: 'write 25, west: remove_image'
sites:
  west:
    images:
      "2792": null
---
after: 'write 23, west: schedule add'
---
after: 'write 26, west: schedule add'
sites:
  west:
    schedules:
    - image: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
      interval: 5m
      startTime: "1970-01-01T00:00:00+00:00"
    - image: csi-vol-3e23e816-0039-594a-3389-4f6564e1b134
      interval: 5m
      startTime: "1970-01-01T00:00:00+00:00"
