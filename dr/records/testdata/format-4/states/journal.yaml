counter: 2567
expectedData:
  a: aabaa/256
legend:
  a:
    label: in west
    modified: 946684945
  b:
    label: good
    modified: 946684941
  c:
    label: first
    modified: 946684941
  d:
    label: discarded
    modified: 946684939
  e:
    label: good
    modified: 946684931
  f:
    label: first
    modified: 946684800
  g:
    label: good
    modified: 946684862
  h:
    label: bad
    modified: 946684893
  i:
    label: in west
    modified: 946684939
  j:
    label: good
    modified: 946684929
  k:
    label: first
    modified: 946684801
  l:
    label: good
    modified: 946684863
  m:
    label: bad
    modified: 946684894
sites:
  east:
    deleteDelay: 604800
    images:
      "1":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        - non-primary
        globalID: "1"
        head: dddde/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Mi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Mi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"1d"}},"spec":{"capacity":{"storage":"1Mi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 1677
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 1676
          sourceSite: west
          state: demoted
          taken: Sat Jan  1 00:02:18 2000
        - complete: true
          id: 1678
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:19 2000
        - complete: true
          id: 2090
          name: .mirror.primary.x
          size: 1048576
          state: demoted
          taken: Sat Jan  1 00:02:19 2000
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        received: 1670
        replay:
          began: 946684938
          copied: 256
          dataTime: 946684938
          needsResync: true
          reported: "2000-01-01T00:02:16.5Z"
          state: up+stopped
        size: 1048576
        snapshotData:
          "207": fff.f/256
          "619": fgggg/256
          "1031": fhhhh/256
          "1239": fhhhh/256
          "1241": fhhhh/256
          "1244": fhhhh/256
          "1246": fhhhh/256
          "1458": fhhhh/256
          "1459": fhhhh/256
          "1665": feeee/256
          "1666": feeee/256
          "1667": feeee/256
          "1670": feeee/256
          "1674": feeee/256
          "1675": feeee/256
          "1677": feeee/256
          "1678": feeee/256
          "2090": dddde/256
      "2092":
        created: Sat Jan  1 00:02:20 2000
        features:
        - exclusive-lock
        globalID: "1"
        head: aabaa/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Mi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Mi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"1d"}},"spec":{"capacity":{"storage":"1Mi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 2566
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 2565
          sourceSite: west
          state: demoted
          taken: Sat Jan  1 00:02:29 2000
        - complete: true
          id: 2567
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:30 2000
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        primary: true
        replay:
          began: 946684949
          copied: 256
          dataTime: 946684948
          reported: "2000-01-01T00:02:21Z"
          state: up+stopped
        size: 1048576
        snapshotData:
          "2093": ./256
          "2350": cbbbb/256
          "2351": cbbbb/256
          "2352": cbbbb/256
          "2353": cbbbb/256
          "2560": aabaa/256
          "2562": aabaa/256
          "2564": aabaa/256
          "2566": aabaa/256
          "2567": aabaa/256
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
            rook-clusterset.io/planned-demotion: "2000-01-01T00:02:14Z"
            rook-clusterset.io/pvc: '{"namespace":"shop","name":"a","labels":{"app":"a"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Mi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Mi"}'
            rook-clusterset.io/reclaim-policy: Delete
            rook-clusterset.io/snapshot-interval: 1d
            rook-clusterset.io/source-metadata: '{"labels":{"app":"ca978112ca1b"}}'
            rook-clusterset.io/unused: "true"
            volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-east
            volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-east
          name: pvc-44d772be-f95e-50a7-145b-e0a878811b53
        spec:
          accessModes:
          - ReadWriteOnce
          capacity:
            storage: 1Mi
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
              storage: 1Mi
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
      rook-clusterset.journal:
        failback/shop/LZGPL7RC5ZCPKO5YNJARDTDTYW: '{"kind":"failback","namespace":"shop","from":"west","to":"east","began":"2000-01-01T00:02:19.648417533Z","ended":"2000-01-01T00:02:30.149005925Z","outcome":"succeeded","volumes":[{"claim":"a","outcome":"succeeded"}],"volumeCount":1}'
        planned-failover/shop/TBUCRWJOY5GWE4XZAHXQII3NJC: '{"kind":"planned-failover","namespace":"shop","from":"west","to":"east","began":"2000-01-01T00:02:16.155010472Z","ended":"2000-01-01T00:02:19.648417533Z","outcome":"succeeded","volumes":[{"claim":"a","outcome":"succeeded"}],"volumeCount":1}'
        planned-failover/shop/XLD344WCFNJNJKMUMBYBZ2TAUJ: '{"kind":"planned-failover","namespace":"shop","from":"east","to":"west","began":"2000-01-01T00:02:12.613083869Z","ended":"2000-01-01T00:02:16.155010472Z","outcome":"succeeded","volumes":[{"claim":"a","outcome":"succeeded"}],"volumeCount":1}'
        rehearsal/shop/GQL5O76XSXR5CB46XUAFXXM5P3: '{"kind":"rehearsal","namespace":"shop","from":"east","to":"west","began":"2000-01-01T00:02:04.643956264Z","ended":"2000-01-01T00:02:06.582549005Z","outcome":"succeeded","oldestData":{"time":"2000-01-01T00:02:04Z"},"volumes":[{"claim":"a","outcome":"succeeded","data":{"time":"2000-01-01T00:02:04Z"}}],"volumeCount":1}'
        restore/shop/MQVFN6CETJXOJ275OO34XRAHEM: '{"kind":"restore","namespace":"shop","from":"west","to":"east","began":"2000-01-01T00:02:06.583549005Z","ended":"2000-01-01T00:02:12.613083869Z","outcome":"succeeded","oldestData":{"time":"2000-01-01T00:01:02Z"},"volumes":[{"claim":"a","outcome":"succeeded","data":{"time":"2000-01-01T00:01:02Z"}}],"volumeCount":1}'
      rook-clusterset.peer-records:
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"group":{"annotation":"false"},"replay":{"imageID":"208","newest":620,"complete":620,"source":619,"dataTime":"2000-01-01T00:01:02Z","watchers":["7/0"]}}'
      rook-clusterset.records:
        agent: '{"time":"2000-01-01T00:01:34.643956264Z","mirrorState":"running","peerRead":"2000-01-01T00:01:34.643956264Z"}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","pv":{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Mi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Mi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"1d"}},"spec":{"capacity":{"storage":"1Mi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:01Z","group":{"annotation":"false"},"replay":{"imageID":"1","stopped":true}}'
      rook-clusterset.verifications:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"result":"equal","time":"2000-01-01T00:02:30Z","images":["208","2092"],"dataTime":"2000-01-01T00:02:28Z","coverage":{"snapshot":2565,"began":"2000-01-01T00:02:30.149005925Z"}}'
    schedules:
    - image: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
      interval: 1d
      startTime: "1970-01-01T00:00:00+00:00"
    trash:
    - expires: "2000-01-08T00:02:20Z"
      imageID: "1"
      moved: "2000-01-01T00:02:20Z"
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
        head: iijii/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Mi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Mi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"1d"}},"spec":{"capacity":{"storage":"1Mi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 1671
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 1670
          sourceSite: east
          state: demoted
          taken: Sat Jan  1 00:02:15 2000
        - complete: true
          id: 1672
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:16 2000
        - complete: true
          id: 1673
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:16 2000
        - complete: true
          id: 1676
          name: .mirror.primary.x
          size: 1048576
          state: demoted
          taken: Sat Jan  1 00:02:18 2000
        - complete: true
          id: 1679
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:19 2000
        - complete: true
          id: 2091
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:19 2000
        - complete: true
          id: 2559
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:25 2000
        - complete: true
          id: 2561
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:26 2000
        - complete: true
          id: 2563
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:27 2000
        - complete: true
          id: 2565
          name: .mirror.primary.x
          size: 1048576
          state: demoted
          taken: Sat Jan  1 00:02:28 2000
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        received: 2565
        replay:
          began: 946684935
          copied: 256
          dataTime: 946684934
          reported: "2000-01-01T00:02:13Z"
          state: up+unknown
        size: 1048576
        snapshotData:
          "209": ./256
          "620": kkk.k/256
          "1032": kllll/256
          "1240": kmmmm/256
          "1242": kmmmm/256
          "1245": kmmmm/256
          "1247": kmmmm/256
          "1248": kmmmm/256
          "1251": kmmmm/256
          "1457": kjjjj/256
          "1664": kjjjj/256
          "1668": kjjjj/256
          "1669": kjjjj/256
          "1671": kjjjj/256
          "1672": kjjjj/256
          "1673": kjjjj/256
          "1676": kjjjj/256
          "1679": kjjjj/256
          "2091": iijii/256
          "2559": iijii/256
          "2561": iijii/256
          "2563": iijii/256
          "2565": iijii/256
      "825":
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
          "826": kkk.k/256
        userSnapshots:
          "826": kept
      "1237":
        created: Sat Jan  1 00:01:34 2000
        features:
        - exclusive-lock
        head: kllll/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000134.643
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "208"
        size: 1048576
        snapshotData:
          "1238": kllll/256
        userSnapshots:
          "1238": kept
      "1250":
        created: Sat Jan  1 00:02:09 2000
        features:
        - exclusive-lock
        head: kmmmm/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare"}'
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000209.071
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "208"
        size: 1048576
        snapshotData:
          "1252": kmmmm/256
        userSnapshots:
          "1252": kept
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
      Namespace trial:
        apiVersion: v1
        kind: Namespace
        metadata:
          labels:
            app.kubernetes.io/managed-by: rook-clusterset
          name: trial
        spec: {}
        status: {}
      NetworkPolicy trial/no-egress:
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata:
          labels:
            app.kubernetes.io/managed-by: rook-clusterset
            rook-clusterset.io/managed: "true"
          name: no-egress
          namespace: trial
        spec:
          ingress:
          - from:
            - podSelector: {}
          podSelector: {}
          policyTypes:
          - Ingress
          - Egress
      PersistentVolume pvc-44d772be-f95e-50a7-145b-e0a878811b53:
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          annotations:
            pv.kubernetes.io/provisioned-by: west.rbd.csi.ceph.com
            rook-clusterset.io/planned-demotion: "2000-01-01T00:02:28Z"
            rook-clusterset.io/pvc: '{"namespace":"shop","name":"a","labels":{"app":"a"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Mi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Mi"}'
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
            storage: 1Mi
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
              storage: 1Mi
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
      rook-clusterset.journal:
        failback/shop/CEK5U6FMRBCTYH4YO5EOP7AUV3: '{"kind":"failback","namespace":"shop","from":"west","to":"east","began":"2000-01-01T00:02:19.648417533Z","ended":"2000-01-01T00:02:30.149005925Z","outcome":"succeeded","volumes":[{"claim":"a","outcome":"succeeded"}],"volumeCount":1}'
        forced-failover/shop/P2F6TWBABSGVJNCQL7MNC5IBV5: '{"kind":"forced-failover","namespace":"shop","from":"east","to":"west","began":"2000-01-01T00:02:19.648417533Z","ended":"2000-01-01T00:02:19.648417533Z","outcome":"succeeded","oldestData":{"time":"2000-01-01T00:02:16Z"},"volumes":[{"claim":"a","outcome":"succeeded","data":{"time":"2000-01-01T00:02:16Z"}}],"volumeCount":1}'
        planned-failover/shop/DHRGSVFNDV3TW5GELJHHELZ6DR: '{"kind":"planned-failover","namespace":"shop","from":"west","to":"east","began":"2000-01-01T00:02:16.155010472Z","ended":"2000-01-01T00:02:19.648417533Z","outcome":"succeeded","volumes":[{"claim":"a","outcome":"succeeded"}],"volumeCount":1}'
        planned-failover/shop/FASXQXECDG7M3FD7JS5SABUA2K: '{"kind":"planned-failover","namespace":"shop","from":"east","to":"west","began":"2000-01-01T00:02:12.613083869Z","ended":"2000-01-01T00:02:16.155010472Z","outcome":"succeeded","volumes":[{"claim":"a","outcome":"succeeded"}],"volumeCount":1}'
        rehearsal/shop/IP3MATG6XJR36ORAW3QU4BQQWL: '{"kind":"rehearsal","namespace":"shop","from":"east","to":"west","began":"2000-01-01T00:02:04.643956264Z","ended":"2000-01-01T00:02:06.582549005Z","outcome":"succeeded","oldestData":{"time":"2000-01-01T00:02:04Z"},"volumes":[{"claim":"a","outcome":"succeeded","data":{"time":"2000-01-01T00:02:04Z"}}],"volumeCount":1}'
        restore/shop/45CB7SU3FCJI3PWV5O4YPL5SHY: '{"kind":"restore","namespace":"shop","from":"west","to":"east","began":"2000-01-01T00:02:06.583549005Z","ended":"2000-01-01T00:02:12.613083869Z","outcome":"succeeded","oldestData":{"time":"2000-01-01T00:01:02Z"},"volumes":[{"claim":"a","outcome":"succeeded","data":{"time":"2000-01-01T00:01:02Z"}}],"volumeCount":1}'
      rook-clusterset.peer-records:
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","pv":{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Mi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Mi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"1d"}},"spec":{"capacity":{"storage":"1Mi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering,exclusive-lock,object-map,fast-diff,deep-flatten","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:01Z","group":{"annotation":"false"},"replay":{"imageID":"1","stopped":true}}'
      rook-clusterset.records:
        agent: '{"time":"2000-01-01T00:01:34.643956264Z","mirrorState":"running","peerRead":"2000-01-01T00:01:34.643956264Z"}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"group":{"annotation":"false"},"replay":{"imageID":"208","newest":1032,"complete":1032,"source":1031,"dataTime":"2000-01-01T00:01:33Z","watchers":["7/0"]}}'
      rook-clusterset.recovery-points:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000103.643: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000103.643","time":"2000-01-01T00:00:00Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","used":1048576,"requestedBy":"annotation","kept":{"id":"825","snapshot":826,"parentSnapshot":620,"size":1048576}}'
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000134.643: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000134.643","time":"2000-01-01T00:01:02Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","used":1048576,"requestedBy":"annotation","kept":{"id":"1237","snapshot":1238,"parentSnapshot":1032,"size":1048576}}'
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000209.071: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000209.071","time":"2000-01-01T00:02:06Z","discardedFor":"2000-01-01T00:01:02Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","requestedBy":"command","kept":{"id":"1250","snapshot":1252,"parentSnapshot":1251,"size":1048576}}'
      rook-clusterset.rehearsals: {}
      rook-clusterset.verifications:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"result":"equal","time":"2000-01-01T00:02:30Z","images":["208","2092"],"dataTime":"2000-01-01T00:02:28Z","coverage":{"snapshot":2565,"began":"2000-01-01T00:02:30.149005925Z"}}'
    schedules:
    - image: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
      interval: 1d
      startTime: "1970-01-01T00:00:00+00:00"
    versions:
    - ceph version 20.2.4 (0a1b2c) tentacle (stable)
time: "2000-01-01T00:02:30.149005925Z"
