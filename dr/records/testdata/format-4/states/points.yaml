counter: 2085
expectedData:
  a: abaaa/256
  newest: gbggg/256
  oldest: eeeed/256
expectedTimes:
  newest: "2000-01-01T00:06:37Z"
  oldest: "2000-01-01T00:01:02Z"
  unverified: "2000-01-01T00:02:34Z"
legend:
  a:
    label: fifth
    modified: 946685228
  b:
    label: later
    modified: 946685046
  c:
    label: later
    modified: 946684893
  d:
    label: first
    modified: 946684800
  e:
    label: second
    modified: 946684862
  f:
    label: third
    modified: 946684954
  g:
    label: fourth
    modified: 946685197
  h:
    label: fifth
    modified: 946685229
  i:
    label: later
    modified: 946685047
  j:
    label: later
    modified: 946684894
  k:
    label: first
    modified: 946684801
  l:
    label: second
    modified: 946684863
  m:
    label: spoiled
    modified: 946684954
  "n":
    label: third
    modified: 946684955
  o:
    label: fourth
    modified: 946685198
sites:
  east:
    deleteDelay: 604800
    images:
      "1":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        globalID: "1"
        head: abaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaa
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"1d"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 207
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:00:00 2000
        - complete: true
          id: 620
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:01:02 2000
        - complete: true
          id: 1034
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:01:33 2000
        - complete: true
          id: 1245
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:34 2000
        - complete: true
          id: 1250
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:03:05 2000
        - complete: true
          id: 1255
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:04:06 2000
        - complete: true
          id: 1463
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:06:37 2000
        - complete: true
          id: 1877
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:07:08 2000
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        primary: true
        received: 1877
        replay:
          state: up+stopped
        size: 1048576
        snapshotData:
          "207": ddd.d/256
          "620": eeeed/256
          "1034": ccccd/256
          "1245": cccfdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdc
          "1250": cccfdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdc
          "1255": cbcfdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdccccdc
          "1463": gbggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcggggcgggg
          "1877": abaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaacaaaa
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
      PersistentVolume pvc-44d772be-f95e-50a7-145b-e0a878811b53:
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          annotations:
            pv.kubernetes.io/provisioned-by: east.rbd.csi.ceph.com
            rook-clusterset.io/pvc: '{"namespace":"shop","name":"a","labels":{"app":"a"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Gi"}'
            rook-clusterset.io/reclaim-policy: Delete
            rook-clusterset.io/snapshot-interval: 1d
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
      csi.volume.ca978112-ca1b-bdca-fac2-31b39a23dc4d:
        csi.imagename: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        csi.volname: pvc-44d772be-f95e-50a7-145b-e0a878811b53
      csi.volumes.default:
        csi.volume.pvc-44d772be-f95e-50a7-145b-e0a878811b53: ca978112-ca1b-bdca-fac2-31b39a23dc4d
      rook-clusterset.peer-records:
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"group":{"annotation":"false"},"replay":{"imageID":"208","newest":1464,"complete":1464,"source":1463,"dataTime":"2000-01-01T00:06:37Z","watchers":["7/0"]}}'
      rook-clusterset.records:
        agent: '{"time":"2000-01-01T00:07:09.556235201Z","mirrorState":"running","peerRead":"2000-01-01T00:07:09.556235201Z"}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","pv":{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"1d"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:01Z","group":{"annotation":"false"},"replay":{"imageID":"1","stopped":true}}'
      rook-clusterset.verifications:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"result":"equal","time":"2000-01-01T00:04:07Z","lastDamage":{"since":"2000-01-01T00:01:33Z","until":"2000-01-01T00:04:07Z"},"images":["1","208"],"dataTime":"2000-01-01T00:04:06Z","damageSeen":"2000-01-01T00:04:06Z","coverage":{"snapshot":1255,"began":"2000-01-01T00:04:07.556235201Z"}}'
    schedules:
    - image: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
      interval: 1d
      startTime: "1970-01-01T00:00:00+00:00"
    versions:
    - ceph version 20.2.4 (0a1b2c) tentacle (stable)
  west:
    deleteDelay: 604800
    images:
      "208":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        - non-primary
        globalID: "1"
        head: hihhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhhjhhhh
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"1d"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 1878
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 1877
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 00:07:09 2000
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        replay:
          began: 946685229
          copied: 256
          dataTime: 946685228
          description: replaying, {"local_snapshot_timestamp":946685228,"replay_state":"idle"}
          lastUpdate: "2000-01-01 00:07:31"
          open: true
          reported: "2000-01-01T00:07:31Z"
          state: up+replaying
        size: 1048576
        snapshotData:
          "209": ./256
          "621": kkk.k/256
          "1035": llllk/256
          "1246": jmjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkj
          "1251": jmjnkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkj
          "1256": jmjnkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkj
          "1464": jijnkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkj
          "1878": oioooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooo
      "827":
        created: Sat Jan  1 00:01:03 2000
        features:
        - exclusive-lock
        head: kkk.k/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000103.643
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "208"
        size: 1048576
        snapshotData:
          "828": kkk.k/256
        userSnapshots:
          "828": kept
      "1241":
        created: Sat Jan  1 00:01:34 2000
        features:
        - exclusive-lock
        head: llllk/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000134.643
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "208"
        size: 1048576
        snapshotData:
          "1242": llllk/256
        userSnapshots:
          "1242": kept
      "1248":
        created: Sat Jan  1 00:02:35 2000
        features:
        - exclusive-lock
        head: jmjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkj
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000235.643
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "208"
        size: 1048576
        snapshotData:
          "1249": jmjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkj
        userSnapshots:
          "1249": kept
      "1252":
        created: Sat Jan  1 00:03:06 2000
        features:
        - exclusive-lock
        head: jmjnkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkj
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000306.643
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "208"
        size: 1048576
        snapshotData:
          "1253": jmjnkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkj
        userSnapshots:
          "1253": kept
      "1670":
        created: Sat Jan  1 00:06:38 2000
        features:
        - exclusive-lock
        head: jijnkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkj
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000638.556
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "208"
        size: 1048576
        snapshotData:
          "1671": jijnkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkjjjjkj
        userSnapshots:
          "1671": kept
      "2084":
        created: Sat Jan  1 00:07:09 2000
        features:
        - exclusive-lock
        head: oioooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooo
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000709.556
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "208"
        size: 1048576
        snapshotData:
          "2085": oioooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooojoooo
        userSnapshots:
          "2085": kept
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
            rook-clusterset.io/recovery-points: 9x1s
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
            rook-clusterset.io/snapshot-interval: 1d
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
      csi.volume.ca978112-ca1b-bdca-fac2-31b39a23dc4d:
        csi.imagename: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        csi.volname: pvc-44d772be-f95e-50a7-145b-e0a878811b53
      csi.volumes.default:
        csi.volume.pvc-44d772be-f95e-50a7-145b-e0a878811b53: ca978112-ca1b-bdca-fac2-31b39a23dc4d
      rook-clusterset.peer-records:
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","pv":{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"1d"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:01Z","group":{"annotation":"false"},"replay":{"imageID":"1","stopped":true}}'
      rook-clusterset.records:
        agent: '{"time":"2000-01-01T00:07:09.556235201Z","mirrorState":"running","peerRead":"2000-01-01T00:07:09.556235201Z"}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"group":{"annotation":"false"},"replay":{"imageID":"208","newest":1878,"complete":1878,"source":1877,"dataTime":"2000-01-01T00:07:08Z","watchers":["7/0"]}}'
      rook-clusterset.recovery-points:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000103.643: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000103.643","time":"2000-01-01T00:00:00Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","used":1048576,"requestedBy":"annotation","kept":{"id":"827","snapshot":828,"parentSnapshot":621,"size":1048576}}'
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000134.643: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000134.643","time":"2000-01-01T00:01:02Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","used":1048576,"requestedBy":"annotation","kept":{"id":"1241","snapshot":1242,"parentSnapshot":1035,"size":1048576}}'
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000235.643: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000235.643","time":"2000-01-01T00:01:33Z","unverified":true,"damaged":true,"volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","used":1048576,"requestedBy":"annotation","kept":{"id":"1248","snapshot":1249,"parentSnapshot":1246,"size":1048576}}'
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000306.643: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000306.643","time":"2000-01-01T00:02:34Z","unverified":true,"damaged":true,"volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","used":1048576,"requestedBy":"annotation","kept":{"id":"1252","snapshot":1253,"parentSnapshot":1251,"size":1048576}}'
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000638.556: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000638.556","time":"2000-01-01T00:04:06Z","unverified":true,"damaged":true,"volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","used":1048576,"requestedBy":"annotation","kept":{"id":"1670","snapshot":1671,"parentSnapshot":1464,"size":1048576}}'
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000709.556: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000709.556","time":"2000-01-01T00:06:37Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","used":1048576,"requestedBy":"annotation","kept":{"id":"2084","snapshot":2085,"parentSnapshot":1878,"size":1048576}}'
      rook-clusterset.verifications:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"result":"equal","time":"2000-01-01T00:04:07Z","lastDamage":{"since":"2000-01-01T00:01:33Z","until":"2000-01-01T00:04:07Z"},"images":["1","208"],"dataTime":"2000-01-01T00:04:06Z","damageSeen":"2000-01-01T00:04:06Z","coverage":{"snapshot":1255,"began":"2000-01-01T00:04:07.556235201Z"}}'
    versions:
    - ceph version 20.2.4 (0a1b2c) tentacle (stable)
time: "2000-01-01T00:07:39.556235201Z"
