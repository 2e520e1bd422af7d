east:
  config:
  - name: ms_connection_idle_timeout
    section: client.rook-clusterset-peer-data
    value: "30"
  deleteDelay: '{"isSet":true,"seconds":604800}'
  issuedKeys: 1
  keyGeneration: 2
  kubernetes:
  - apiVersion: v1
    data:
      west.pool.data: '{"peer":"west","pool":"data","mons":["242.0.0.101:3300","242.0.0.101:6789"],"keyGeneration":2}'
    kind: ConfigMap
    metadata:
      labels:
        app.kubernetes.io/managed-by: rook-clusterset
        rook-clusterset.io/managed: "true"
      managedFields:
      - apiVersion: v1
        fieldsType: FieldsV1
        fieldsV1:
          f:data:
            .: {}
            f:west.pool.data: {}
          f:metadata:
            f:labels:
              .: {}
              f:app.kubernetes.io/managed-by: {}
              f:rook-clusterset.io/managed: {}
        manager: rook-clusterset
        operation: Update
      name: rook-clusterset-peer-tokens
      namespace: rook
  - apiVersion: v1
    kind: Pod
    metadata:
      labels:
        app: rook-ceph-rbd-mirror
      managedFields:
      - apiVersion: v1
        fieldsType: FieldsV1
        fieldsV1:
          f:metadata:
            f:labels:
              .: {}
              f:app: {}
        manager: unknown
        operation: Update
      name: mirror
      namespace: rook
    spec:
      containers: null
    status: {}
  - apiVersion: v1
    data:
      direction: cngtb25seQ==
      pool: ZGF0YQ==
      token: ZXlKamJHbGxiblJmYVdRaU9pSnliMjlyTFdOc2RYTjBaWEp6WlhRdGNHVmxjaTFrWVhSaElpd2labk5wWkNJNkltWXRkMlZ6ZENJc0ltdGxlU0k2SW10bGVTMTNaWE4wTFRFaUxDSnRiMjVmYUc5emRDSTZJakkwTWk0d0xqQXVNVEU1SW4wPQ==
    kind: Secret
    metadata:
      managedFields:
      - apiVersion: v1
        fieldsType: FieldsV1
        fieldsV1:
          f:data:
            .: {}
            f:direction: {}
            f:pool: {}
            f:token: {}
          f:type: {}
        manager: rook-clusterset
        operation: Update
      name: cluster-peer-token-west-data
      namespace: rook
    type: kubernetes.io/rook
  - apiVersion: v1
    data:
      userKey: a2V5LWVhc3QtMQ==
    kind: Secret
    metadata:
      managedFields:
      - apiVersion: v1
        fieldsType: FieldsV1
        fieldsV1:
          f:data:
            .: {}
            f:userKey: {}
          f:metadata:
            f:ownerReferences:
              .: {}
              k:{"uid":""}: {}
        manager: unknown
        operation: Update
      name: rook-ceph-client-rook-clusterset-peer-data
      namespace: rook
      ownerReferences:
      - apiVersion: ceph.rook.io/v1
        blockOwnerDeletion: true
        controller: true
        kind: CephClient
        name: rook-clusterset-peer-data
        uid: ""
  - apiVersion: ceph.rook.io/v1
    kind: CephBlockPool
    metadata:
      managedFields:
      - apiVersion: ceph.rook.io/v1
        fieldsType: FieldsV1
        fieldsV1:
          f:spec:
            f:mirroring:
              f:peers:
                .: {}
                f:secretNames: {}
        manager: rook-clusterset
        operation: Update
      - apiVersion: ceph.rook.io/v1
        fieldsType: FieldsV1
        fieldsV1:
          f:spec:
            .: {}
            f:mirroring:
              .: {}
              f:enabled: {}
              f:mode: {}
          f:status:
            .: {}
            f:phase: {}
        manager: unknown
        operation: Update
      name: data
      namespace: rook
    spec:
      mirroring:
        enabled: true
        mode: init-only
        peers:
          secretNames:
          - cluster-peer-token-west-data
    status:
      phase: Ready
  - apiVersion: ceph.rook.io/v1
    kind: CephClient
    metadata:
      annotations:
        rook-clusterset.io/key-generation: "2"
        rook-clusterset.io/peer-fsid: f-west
      finalizers:
      - cephclient.ceph.rook.io
      labels:
        app.kubernetes.io/managed-by: rook-clusterset
        rook-clusterset.io/managed: "true"
      managedFields:
      - apiVersion: ceph.rook.io/v1
        fieldsType: FieldsV1
        fieldsV1:
          f:metadata:
            f:annotations:
              .: {}
              f:rook-clusterset.io/key-generation: {}
              f:rook-clusterset.io/peer-fsid: {}
            f:labels:
              .: {}
              f:app.kubernetes.io/managed-by: {}
              f:rook-clusterset.io/managed: {}
          f:spec:
            .: {}
            f:caps:
              .: {}
              f:mon: {}
              f:osd: {}
        manager: rook-clusterset
        operation: Update
      - apiVersion: ceph.rook.io/v1
        fieldsType: FieldsV1
        fieldsV1:
          f:metadata:
            f:finalizers: {}
          f:status:
            .: {}
            f:observedGeneration: {}
            f:phase: {}
        manager: unknown
        operation: Update
      name: rook-clusterset-peer-data
      namespace: rook
    spec:
      caps:
        mon: allow r, allow command "config-key get" with key=rbd/mirror/site_name
        osd: allow r class-read pool=data, allow rwx pool=data object_prefix rbd_mirroring,
          allow rwx pool=data object_prefix rbd_header.
    status:
      observedGeneration: 0
      phase: Ready
  peers: '[{"site_name":"f-west","direction":"rx-tx","client_name":"client.rook-clusterset-peer-data","mon_host":"242.0.0.119","key":"key-west-1"}]'
  users:
    client.rbd-mirror-peer: shared-east
    client.rook-clusterset-peer-data: key-east-1
west:
  config:
  - name: ms_connection_idle_timeout
    section: client.rook-clusterset-peer-data
    value: "30"
  deleteDelay: '{"isSet":true,"seconds":604800}'
  issuedKeys: 1
  keyGeneration: 2
  kubernetes:
  - apiVersion: v1
    kind: ConfigMap
    metadata:
      labels:
        app.kubernetes.io/managed-by: rook-clusterset
        rook-clusterset.io/managed: "true"
      managedFields:
      - apiVersion: v1
        fieldsType: FieldsV1
        fieldsV1:
          f:metadata:
            f:labels:
              .: {}
              f:app.kubernetes.io/managed-by: {}
              f:rook-clusterset.io/managed: {}
        manager: rook-clusterset
        operation: Update
      name: rook-clusterset-peer-tokens
      namespace: rook
  - apiVersion: v1
    kind: Pod
    metadata:
      labels:
        app: rook-ceph-rbd-mirror
      managedFields:
      - apiVersion: v1
        fieldsType: FieldsV1
        fieldsV1:
          f:metadata:
            f:labels:
              .: {}
              f:app: {}
        manager: unknown
        operation: Update
      name: mirror
      namespace: rook
    spec:
      containers: null
    status: {}
  - apiVersion: v1
    data:
      direction: cngtb25seQ==
      pool: ZGF0YQ==
      token: ZXlKamJHbGxiblJmYVdRaU9pSnliMjlyTFdOc2RYTjBaWEp6WlhRdGNHVmxjaTFrWVhSaElpd2labk5wWkNJNkltWXRaV0Z6ZENJc0ltdGxlU0k2SW10bGVTMWxZWE4wTFRFaUxDSnRiMjVmYUc5emRDSTZJakkwTWk0d0xqQXVNVEF4SW4wPQ==
    kind: Secret
    metadata:
      managedFields:
      - apiVersion: v1
        fieldsType: FieldsV1
        fieldsV1:
          f:data:
            .: {}
            f:direction: {}
            f:pool: {}
            f:token: {}
          f:type: {}
        manager: rook-clusterset
        operation: Update
      name: cluster-peer-token-east-data
      namespace: rook
    type: kubernetes.io/rook
  - apiVersion: v1
    data:
      userKey: a2V5LXdlc3QtMQ==
    kind: Secret
    metadata:
      managedFields:
      - apiVersion: v1
        fieldsType: FieldsV1
        fieldsV1:
          f:data:
            .: {}
            f:userKey: {}
          f:metadata:
            f:ownerReferences:
              .: {}
              k:{"uid":""}: {}
        manager: unknown
        operation: Update
      name: rook-ceph-client-rook-clusterset-peer-data
      namespace: rook
      ownerReferences:
      - apiVersion: ceph.rook.io/v1
        blockOwnerDeletion: true
        controller: true
        kind: CephClient
        name: rook-clusterset-peer-data
        uid: ""
  - apiVersion: ceph.rook.io/v1
    kind: CephBlockPool
    metadata:
      managedFields:
      - apiVersion: ceph.rook.io/v1
        fieldsType: FieldsV1
        fieldsV1:
          f:spec:
            f:mirroring:
              f:peers:
                .: {}
                f:secretNames: {}
        manager: rook-clusterset
        operation: Update
      - apiVersion: ceph.rook.io/v1
        fieldsType: FieldsV1
        fieldsV1:
          f:spec:
            .: {}
            f:mirroring:
              .: {}
              f:enabled: {}
              f:mode: {}
          f:status:
            .: {}
            f:phase: {}
        manager: unknown
        operation: Update
      name: data
      namespace: rook
    spec:
      mirroring:
        enabled: true
        mode: init-only
        peers:
          secretNames:
          - cluster-peer-token-east-data
    status:
      phase: Ready
  peers: '[{"site_name":"f-east","direction":"rx-tx","client_name":"client.rook-clusterset-peer-data","mon_host":"242.0.0.101","key":"key-east-1"}]'
  users:
    client.rbd-mirror-peer: shared-west
  wayBackIsClosed: true
