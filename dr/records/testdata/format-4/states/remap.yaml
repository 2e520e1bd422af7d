counter: 418
expectedData:
  a: '.........aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aa'
legend:
  a:
    label: first
    modified: 946684800
  b:
    label: first
    modified: 946684801
sites:
  east:
    deleteDelay: 604800
    images:
      "1":
        created: Sat Jan  1 00:00:00 2000
        features:
        - exclusive-lock
        globalID: "1"
        head: '.........aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aa'
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare","locked":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 207
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:00:00 2000
        - complete: true
          id: 415
          name: .mirror.primary.x
          size: 1048576
          state: primary
          taken: Sat Jan  1 00:02:30 2000
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        primary: true
        received: 415
        replay:
          state: up+stopped
        size: 1048576
        snapshotData:
          "207": aaa.a/256
          "415": '.........aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aaaa.aa'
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
      Node n1:
        apiVersion: v1
        kind: Node
        metadata:
          name: n1
        spec: {}
        status:
          conditions:
          - lastHeartbeatTime: null
            lastTransitionTime: null
            status: "True"
            type: Ready
          daemonEndpoints:
            kubeletEndpoint:
              Port: 0
          nodeInfo:
            architecture: ""
            bootID: ""
            containerRuntimeVersion: ""
            kernelVersion: ""
            kubeProxyVersion: ""
            kubeletVersion: ""
            machineID: ""
            operatingSystem: ""
            osImage: ""
            systemUUID: ""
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
              imageFeatures: layering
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
      Pod shop/app:
        apiVersion: v1
        kind: Pod
        metadata:
          name: app
          namespace: shop
        spec:
          containers: null
          nodeName: n1
          volumes:
          - name: a
            persistentVolumeClaim:
              claimName: a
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
      VolumeAttachment of-a:
        apiVersion: storage.k8s.io/v1
        kind: VolumeAttachment
        metadata:
          name: of-a
          uid: old
        spec:
          attacher: ""
          nodeName: n1
          source:
            persistentVolumeName: pvc-44d772be-f95e-50a7-145b-e0a878811b53
        status:
          attached: false
    omaps:
      csi.volume.ca978112-ca1b-bdca-fac2-31b39a23dc4d:
        csi.imagename: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        csi.volname: pvc-44d772be-f95e-50a7-145b-e0a878811b53
      csi.volumes.default:
        csi.volume.pvc-44d772be-f95e-50a7-145b-e0a878811b53: ca978112-ca1b-bdca-fac2-31b39a23dc4d
      rook-clusterset.peer-records:
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"group":{"annotation":"false"},"replay":{"imageID":"208","newest":209,"complete":209,"source":207,"dataTime":"2000-01-01T00:00:00Z","watchers":["7/0"]}}'
      rook-clusterset.records:
        agent: '{"time":"2000-01-01T00:02:31Z","mirrorState":"running","peerRead":"2000-01-01T00:02:31Z"}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","pv":{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:00Z","problem":"it
          was mapped before it got the settings that mirroring needs, so Ceph can
          still damage its copy without an error. Restart the application in this
          cluster once: stop pod app, and start it again when no VolumeAttachment
          refers to pvc-44d772be-f95e-50a7-145b-e0a878811b53","group":{"annotation":"false"},"replay":{"imageID":"1","stopped":true}}'
      rook-clusterset.verifications:
        remap/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"image":"1","isListed":true,"attachments":["old"]}'
    schedules:
    - image: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
      interval: 5m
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
        head: bbb.b/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare","locked":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d"}'
          rook-clusterset.io/pv: '{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}}'
        mirrorSnapshots:
        - complete: true
          id: 416
          name: .mirror.non_primary.x
          size: 1048576
          sourceID: 415
          sourceSite: east
          state: non-primary
          taken: Sat Jan  1 00:02:30 2000
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        replay:
          began: 946684950
          copied: 256
          dataTime: 946684950
          description: replaying, {"local_snapshot_timestamp":946684950,"replay_state":"idle"}
          lastUpdate: "2000-01-01 00:03:00"
          open: true
          reported: "2000-01-01T00:03:00.5Z"
          state: up+replaying
        size: 1048576
        snapshotData:
          "209": ./256
          "416": bbb.b/256
      "417":
        created: Sat Jan  1 00:02:31 2000
        features:
        - exclusive-lock
        head: bbb.b/256
        metadata:
          conf_rbd_default_map_options: notrim,noshare
          rook-clusterset.io/map-options: '{"before":"","after":"notrim,noshare","locked":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d"}'
        name: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000231.000
        parent: csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d
        parentID: "208"
        size: 1048576
        snapshotData:
          "418": bbb.b/256
        userSnapshots:
          "418": kept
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
      PersistentVolume pvc-44d772be-f95e-50a7-145b-e0a878811b53:
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          annotations:
            pv.kubernetes.io/provisioned-by: west.rbd.csi.ceph.com
            rook-clusterset.io/pvc: '{"namespace":"shop","name":"a","labels":{"app":"a"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Mi"}},"storageClassName":"block","volumeMode":"Filesystem"},"capacity":"1Mi"}'
            rook-clusterset.io/reclaim-policy: Delete
            rook-clusterset.io/snapshot-interval: 5m
            rook-clusterset.io/source-metadata: '{"labels":{"app":"ca978112ca1b"}}'
            rook-clusterset.io/unused: "true"
            volume.kubernetes.io/controller-modify-secret-name: provisioner-of-west
            volume.kubernetes.io/controller-modify-secret-namespace: rook-west
            volume.kubernetes.io/provisioner-deletion-secret-name: provisioner-of-west
            volume.kubernetes.io/provisioner-deletion-secret-namespace: rook-west
          creationTimestamp: "2000-01-01T00:00:30Z"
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
              imageFeatures: layering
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
      rook-clusterset.peer-records:
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","pv":{"metadata":{"name":"pvc-44d772be-f95e-50a7-145b-e0a878811b53","annotations":{"rook-clusterset.io/pvc":"{\"namespace\":\"shop\",\"name\":\"a\",\"labels\":{\"app\":\"a\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],\"resources\":{\"requests\":{\"storage\":\"1Gi\"}},\"storageClassName\":\"block\",\"volumeMode\":\"Filesystem\"},\"capacity\":\"1Gi\"}","rook-clusterset.io/reclaim-policy":"Delete","rook-clusterset.io/snapshot-interval":"5m"}},"spec":{"capacity":{"storage":"1Gi"},"csi":{"driver":"east.rbd.csi.ceph.com","volumeHandle":"0001-0009-rook-east-0000000000000001-ca978112-ca1b-bdca-fac2-31b39a23dc4d","fsType":"xfs","volumeAttributes":{"clusterID":"rook-east","imageFeatures":"layering","imageFormat":"2","imageName":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","journalPool":"pool","pool":"pool","storage.kubernetes.io/csiProvisionerIdentity":"1798548497232-1885-east.rbd.csi.ceph.com"},"controllerPublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeStageSecretRef":{"name":"node-of-east","namespace":"rook-east"},"nodePublishSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"controllerExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"},"nodeExpandSecretRef":{"name":"provisioner-of-east","namespace":"rook-east"}},"accessModes":["ReadWriteOnce"],"claimRef":{"kind":"PersistentVolumeClaim","namespace":"shop","name":"a","apiVersion":"v1"},"persistentVolumeReclaimPolicy":"Retain","storageClassName":"block","volumeMode":"Filesystem"},"status":{}},"primarySince":"2000-01-01T00:00:00Z","problem":"it
          was mapped before it got the settings that mirroring needs, so Ceph can
          still damage its copy without an error. Restart the application in this
          cluster once: stop pod app, and start it again when no VolumeAttachment
          refers to pvc-44d772be-f95e-50a7-145b-e0a878811b53","group":{"annotation":"false"},"replay":{"imageID":"1","stopped":true}}'
      rook-clusterset.records:
        agent: '{"time":"2000-01-01T00:02:31Z","mirrorState":"running","peerRead":"2000-01-01T00:02:31Z"}'
        volume/csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d: '{"globalID":"1","hasStandby":true,"notChecked":["secrets"],"group":{"annotation":"false"},"replay":{"imageID":"208","newest":416,"complete":416,"source":415,"dataTime":"2000-01-01T00:02:30Z","watchers":["7/0"]}}'
      rook-clusterset.recovery-points:
        csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000231.000: '{"image":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d-point-20000101-000231.000","time":"2000-01-01T00:00:00Z","volume":"csi-vol-ca978112-ca1b-bdca-fac2-31b39a23dc4d","namespace":"shop","used":1048576,"requestedBy":"default","kept":{"id":"417","snapshot":418,"parentSnapshot":416,"size":1048576}}'
    versions:
    - ceph version 20.2.4 (0a1b2c) tentacle (stable)
time: "2000-01-01T00:03:01Z"
