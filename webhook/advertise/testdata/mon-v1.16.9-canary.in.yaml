# global-ip: 242.0.0.10
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    banzaicloud.com/last-applied: UEsDBBQACAgIAAAAAAAAAAAAAAAAAAAAAAAIAAAAb3JpZ2luYWyMkE1PwzAMhv9KlXPTJmUfKrchDlxAaELiggNK3a2R8qHY3YSq/ncyBoJNQ=
  labels:
    app: rook-ceph-mon
    app.kubernetes.io/component: cephclusters.ceph.rook.io
    app.kubernetes.io/created-by: rook-ceph-operator
    app.kubernetes.io/instance: a
    app.kubernetes.io/managed-by: rook-ceph-operator
    app.kubernetes.io/name: ceph-mon
    app.kubernetes.io/part-of: rook-ceph
    ceph-version: 19.2.0-0
    ceph_daemon_id: a
    ceph_daemon_type: mon
    mon: a
    mon_canary: 'true'
    mon_cluster: rook-ceph
    rook-version: v1.16.9
    rook.io/operator-namespace: rook-ceph
    rook_cluster: rook-ceph
  name: rook-ceph-mon-a-canary
  namespace: rook-ceph
  ownerReferences:
    - apiVersion: ceph.rook.io/v1
      blockOwnerDeletion: true
      controller: true
      kind: CephCluster
      name: rook-ceph
      uid: 0f8b1c9e-8d2f-4b52-9d5e-2c1d7f3a9b40
spec:
  replicas: 1
  revisionHistoryLimit: 10
  selector:
    matchLabels:
      app: rook-ceph-mon
      ceph_daemon_id: a
      mon: a
      mon_canary: 'true'
      mon_cluster: rook-ceph
      rook_cluster: rook-ceph
  strategy:
    type: Recreate
  template:
    metadata:
      labels:
        app: rook-ceph-mon
        app.kubernetes.io/component: cephclusters.ceph.rook.io
        app.kubernetes.io/created-by: rook-ceph-operator
        app.kubernetes.io/instance: a
        app.kubernetes.io/managed-by: rook-ceph-operator
        app.kubernetes.io/name: ceph-mon
        app.kubernetes.io/part-of: rook-ceph
        ceph_daemon_id: a
        ceph_daemon_type: mon
        mon: a
        mon_canary: 'true'
        mon_cluster: rook-ceph
        rook.io/operator-namespace: rook-ceph
        rook_cluster: rook-ceph
      name: rook-ceph-mon-a-canary
      namespace: rook-ceph
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels:
                  app: rook-ceph-mon
              topologyKey: kubernetes.io/hostname
      containers:
        - args:
            - '3600'
          command:
            - sleep
          env:
            - name: CONTAINER_IMAGE
              value: quay.io/ceph/ceph:v19.2.0
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.namespace
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: spec.nodeName
            - name: POD_MEMORY_LIMIT
              valueFrom:
                resourceFieldRef:
                  divisor: '0'
                  resource: limits.memory
            - name: POD_MEMORY_REQUEST
              valueFrom:
                resourceFieldRef:
                  divisor: '0'
                  resource: requests.memory
            - name: POD_CPU_LIMIT
              valueFrom:
                resourceFieldRef:
                  divisor: '1'
                  resource: limits.cpu
            - name: POD_CPU_REQUEST
              valueFrom:
                resourceFieldRef:
                  divisor: '0'
                  resource: requests.cpu
            - name: CEPH_USE_RANDOM_NONCE
              value: 'true'
            - name: ROOK_MSGR2
              value: msgr2_false_encryption_false_compression_false
            - name: ROOK_CEPH_MON_HOST
              valueFrom:
                secretKeyRef:
                  key: mon_host
                  name: rook-ceph-config
            - name: ROOK_CEPH_MON_INITIAL_MEMBERS
              valueFrom:
                secretKeyRef:
                  key: mon_initial_members
                  name: rook-ceph-config
            - name: ROOK_POD_IP
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: status.podIP
          image: quay.io/ceph/ceph:v19.2.0
          imagePullPolicy: IfNotPresent
          name: mon
          ports:
            - containerPort: 3300
              name: tcp-msgr2
              protocol: TCP
            - containerPort: 6789
              name: tcp-msgr1
              protocol: TCP
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 1Gi
          securityContext:
            capabilities:
              drop:
                - NET_RAW
            privileged: true
          volumeMounts:
            - mountPath: /etc/ceph
              name: rook-config-override
              readOnly: true
            - mountPath: /etc/ceph/keyring-store/
              name: rook-ceph-mons-keyring
              readOnly: true
            - mountPath: /run/ceph
              name: ceph-daemons-sock-dir
            - mountPath: /var/log/ceph
              name: rook-ceph-log
            - mountPath: /var/lib/ceph/crash
              name: rook-ceph-crash
            - mountPath: /var/lib/ceph/mon/ceph-a
              name: ceph-daemon-data
          workingDir: /var/log/ceph
      nodeSelector:
        kubernetes.io/hostname: node-a
      restartPolicy: Always
      securityContext: {}
      serviceAccountName: rook-ceph-default
      tolerations:
        - effect: NoExecute
          key: node.kubernetes.io/unreachable
          operator: Exists
          tolerationSeconds: 5
      volumes:
        - name: rook-config-override
          projected:
            defaultMode: 420
            sources:
              - configMap:
                  items:
                    - key: config
                      mode: 292
                      path: ceph.conf
                  name: rook-config-override
        - name: rook-ceph-mons-keyring
          secret:
            defaultMode: 420
            secretName: rook-ceph-mons-keyring
        - hostPath:
            path: /var/lib/rook/exporter
            type: DirectoryOrCreate
          name: ceph-daemons-sock-dir
        - hostPath:
            path: /var/lib/rook/rook-ceph/log
            type: ''
          name: rook-ceph-log
        - hostPath:
            path: /var/lib/rook/rook-ceph/crash
            type: ''
          name: rook-ceph-crash
        - hostPath:
            path: /var/lib/rook/mon-a/data
            type: ''
          name: ceph-daemon-data
