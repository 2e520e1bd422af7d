east:
  deleteDelay: '{}'
  issuedKeys: 1
  keyGeneration: 2
  kubernetes:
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
      name: rook-ceph-client-rook-clusterset-agent-reader
      namespace: rook
      ownerReferences:
      - apiVersion: ceph.rook.io/v1
        blockOwnerDeletion: true
        controller: true
        kind: CephClient
        name: rook-clusterset-agent-reader
        uid: ""
  - apiVersion: v1
    data:
      mon_host: MjQyLjAuMC4xMTk=
      userID: cm9vay1jbHVzdGVyc2V0LWFnZW50LXJlYWRlcg==
      userKey: a2V5LXdlc3QtMQ==
    kind: Secret
    metadata:
      annotations:
        rook-clusterset.io/peer-fsid: f-west
        rook-clusterset.io/peer-pools: data
      labels:
        app.kubernetes.io/managed-by: rook-clusterset
        rook-clusterset.io/managed: "true"
      managedFields:
      - apiVersion: v1
        fieldsType: FieldsV1
        fieldsV1:
          f:data:
            .: {}
            f:mon_host: {}
            f:userID: {}
            f:userKey: {}
          f:metadata:
            f:annotations:
              .: {}
              f:rook-clusterset.io/peer-fsid: {}
              f:rook-clusterset.io/peer-pools: {}
            f:labels:
              .: {}
              f:app.kubernetes.io/managed-by: {}
              f:rook-clusterset.io/managed: {}
        manager: unknown
        operation: Update
      name: rook-clusterset-agent-peer
      namespace: rook
  - apiVersion: ceph.rook.io/v1
    kind: CephBlockPool
    metadata:
      managedFields:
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
    status:
      phase: Ready
  - apiVersion: ceph.rook.io/v1
    kind: CephBlockPool
    metadata:
      name: logs
      namespace: rook
  - apiVersion: ceph.rook.io/v1
    kind: CephClient
    metadata:
      managedFields:
      - apiVersion: ceph.rook.io/v1
        fieldsType: FieldsV1
        fieldsV1:
          f:spec:
            .: {}
            f:caps:
              .: {}
              f:mgr: {}
              f:mon: {}
              f:osd: {}
        manager: unknown
        operation: Update
      name: rook-clusterset-agent
      namespace: rook
    spec:
      caps:
        mgr: profile rbd pool=data, profile rbd pool=logs
        mon: profile rbd
        osd: profile rbd pool=data, profile rbd pool=logs, profile rbd pool=ec
  - apiVersion: ceph.rook.io/v1
    kind: CephClient
    metadata:
      annotations:
        rook-clusterset.io/key-generation: "2"
        rook-clusterset.io/peer-fsid: f-west
        rook-clusterset.io/peer-pools: data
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
              f:rook-clusterset.io/peer-pools: {}
            f:finalizers: {}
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
          f:status:
            .: {}
            f:observedGeneration: {}
            f:phase: {}
        manager: unknown
        operation: Update
      name: rook-clusterset-agent-reader
      namespace: rook
    spec:
      caps:
        mon: allow r
        osd: allow r class-read pool=data, allow r class-read pool=ec
    status:
      observedGeneration: 0
      phase: Ready
  peers: '[]'
  users:
    client.rbd-mirror-peer: shared-east
    client.rook-clusterset-agent-reader: key-east-1
west:
  deleteDelay: '{}'
  issuedKeys: 1
  keyGeneration: 2
  kubernetes:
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
      name: rook-ceph-client-rook-clusterset-agent-reader
      namespace: rook
      ownerReferences:
      - apiVersion: ceph.rook.io/v1
        blockOwnerDeletion: true
        controller: true
        kind: CephClient
        name: rook-clusterset-agent-reader
        uid: ""
  - apiVersion: v1
    data:
      mon_host: MjQyLjAuMC4xMDE=
      userID: cm9vay1jbHVzdGVyc2V0LWFnZW50LXJlYWRlcg==
      userKey: a2V5LWVhc3QtMQ==
    kind: Secret
    metadata:
      annotations:
        rook-clusterset.io/peer-fsid: f-east
        rook-clusterset.io/peer-pools: data
      labels:
        app.kubernetes.io/managed-by: rook-clusterset
        rook-clusterset.io/managed: "true"
      managedFields:
      - apiVersion: v1
        fieldsType: FieldsV1
        fieldsV1:
          f:data:
            .: {}
            f:mon_host: {}
            f:userID: {}
            f:userKey: {}
          f:metadata:
            f:annotations:
              .: {}
              f:rook-clusterset.io/peer-fsid: {}
              f:rook-clusterset.io/peer-pools: {}
            f:labels:
              .: {}
              f:app.kubernetes.io/managed-by: {}
              f:rook-clusterset.io/managed: {}
        manager: unknown
        operation: Update
      name: rook-clusterset-agent-peer
      namespace: rook
  - apiVersion: ceph.rook.io/v1
    kind: CephBlockPool
    metadata:
      managedFields:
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
    status:
      phase: Ready
  - apiVersion: ceph.rook.io/v1
    kind: CephBlockPool
    metadata:
      name: logs
      namespace: rook
  - apiVersion: ceph.rook.io/v1
    kind: CephClient
    metadata:
      managedFields:
      - apiVersion: ceph.rook.io/v1
        fieldsType: FieldsV1
        fieldsV1:
          f:spec:
            .: {}
            f:caps:
              .: {}
              f:mgr: {}
              f:mon: {}
              f:osd: {}
        manager: unknown
        operation: Update
      name: rook-clusterset-agent
      namespace: rook
    spec:
      caps:
        mgr: profile rbd pool=data, profile rbd pool=logs
        mon: profile rbd
        osd: profile rbd pool=data, profile rbd pool=logs, profile rbd pool=ec
  - apiVersion: ceph.rook.io/v1
    kind: CephClient
    metadata:
      annotations:
        rook-clusterset.io/key-generation: "2"
        rook-clusterset.io/peer-fsid: f-east
        rook-clusterset.io/peer-pools: data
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
              f:rook-clusterset.io/peer-pools: {}
            f:finalizers: {}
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
          f:status:
            .: {}
            f:observedGeneration: {}
            f:phase: {}
        manager: unknown
        operation: Update
      name: rook-clusterset-agent-reader
      namespace: rook
    spec:
      caps:
        mon: allow r
        osd: allow r class-read pool=data, allow r class-read pool=ec
    status:
      observedGeneration: 0
      phase: Ready
  peers: '[]'
  users:
    client.rbd-mirror-peer: shared-west
    client.rook-clusterset-agent-reader: key-west-1
