# reason: rewritten
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    banzaicloud.com/last-applied: <last-applied, 7872 bytes>
  labels:
    app: rook-ceph-osd
    app.kubernetes.io/component: cephclusters.ceph.rook.io
    app.kubernetes.io/created-by: rook-ceph-operator
    app.kubernetes.io/instance: "0"
    app.kubernetes.io/managed-by: rook-ceph-operator
    app.kubernetes.io/name: ceph-osd
    app.kubernetes.io/part-of: my-cluster
    ceph-osd-id: "0"
    ceph-version: 20.2.4-0
    ceph_daemon_id: "0"
    ceph_daemon_type: osd
    device-class: hdd
    device-type: hdd
    encrypted: "false"
    failure-domain: node-0
    osd: "0"
    osd-store: bluestore
    portable: "false"
    rook-version: v1.21.0
    rook.io/operator-namespace: rook-ceph
    rook_cluster: rook-ceph
    topology-location-host: node-0
    topology-location-root: default
  name: rook-ceph-osd-0
  namespace: rook-ceph
  ownerReferences:
  - apiVersion: ceph.rook.io/v1
    blockOwnerDeletion: true
    controller: true
    kind: CephCluster
    name: my-cluster
    uid: 23ce7c78-4e60-4bf7-9b81-366ae75efcd9
spec:
  progressDeadlineSeconds: 600
  replicas: 1
  revisionHistoryLimit: 10
  selector:
    matchLabels:
      app: rook-ceph-osd
      ceph-osd-id: "0"
      rook_cluster: rook-ceph
  strategy:
    type: Recreate
  template:
    metadata:
      annotations:
        cephx-status: '{"keyGeneration":1,"keyCephVersion":"20.2.4-0"}'
      labels:
        app: rook-ceph-osd
        app.kubernetes.io/component: cephclusters.ceph.rook.io
        app.kubernetes.io/created-by: rook-ceph-operator
        app.kubernetes.io/instance: "0"
        app.kubernetes.io/managed-by: rook-ceph-operator
        app.kubernetes.io/name: ceph-osd
        app.kubernetes.io/part-of: my-cluster
        ceph-osd-id: "0"
        ceph_daemon_id: "0"
        ceph_daemon_type: osd
        device-class: hdd
        device-type: hdd
        encrypted: "false"
        failure-domain: node-0
        osd: "0"
        osd-store: bluestore
        portable: "false"
        rook.io/operator-namespace: rook-ceph
        rook_cluster: rook-ceph
        topology-location-host: node-0
        topology-location-root: default
      name: rook-ceph-osd
    spec:
      affinity: {}
      containers:
      - args:
        - --foreground
        - --id
        - "0"
        - --fsid
        - ce14e86a-f080-4e34-9e12-dcbb8c24de2f
        - --setuser
        - ceph
        - --setgroup
        - ceph
        - --crush-location=root=default host=node-0
        - --default-log-to-stderr=true
        - --default-err-to-stderr=true
        - --default-mon-cluster-log-to-stderr=true
        - '--default-log-stderr-prefix=debug '
        - --default-log-to-file=false
        - --default-mon-cluster-log-to-file=false
        - --ms-learn-addr-from-peer=false
        - --public-addr=242.0.0.12
        - --public-bind-addr=$(ROOK_POD_IP)
        - --cluster-addr=$(ROOK_POD_IP)
        command:
        - ceph-osd
        env:
        - name: ROOK_NODE_NAME
          value: node-0
        - name: ROOK_CLUSTER_ID
          value: 23ce7c78-4e60-4bf7-9b81-366ae75efcd9
        - name: ROOK_CLUSTER_NAME
          value: my-cluster
        - name: ROOK_PRIVATE_IP
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: status.podIP
        - name: ROOK_PUBLIC_IP
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: status.podIP
        - name: POD_NAMESPACE
          value: rook-ceph
        - name: ROOK_MON_ENDPOINTS
          valueFrom:
            configMapKeyRef:
              key: data
              name: rook-ceph-mon-endpoints
        - name: ROOK_CONFIG_DIR
          value: /var/lib/rook
        - name: ROOK_CEPH_CONFIG_OVERRIDE
          value: /etc/rook/config/override.conf
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: spec.nodeName
        - name: ROOK_CRUSHMAP_ROOT
          value: default
        - name: ROOK_CRUSHMAP_HOSTNAME
          value: node-0
        - name: CEPH_VOLUME_DEBUG
          value: "1"
        - name: CEPH_VOLUME_SKIP_RESTORECON
          value: "1"
        - name: DM_DISABLE_UDEV
          value: "1"
        - name: ROOK_OSDS_PER_DEVICE
          value: "1"
        - name: CONTAINER_IMAGE
          value: quay.io/ceph/ceph:v20.2.4
        - name: POD_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.name
        - name: POD_MEMORY_LIMIT
          valueFrom:
            resourceFieldRef:
              divisor: "0"
              resource: limits.memory
        - name: POD_MEMORY_REQUEST
          valueFrom:
            resourceFieldRef:
              divisor: "0"
              resource: requests.memory
        - name: POD_CPU_LIMIT
          valueFrom:
            resourceFieldRef:
              divisor: "1"
              resource: limits.cpu
        - name: POD_CPU_REQUEST
          valueFrom:
            resourceFieldRef:
              divisor: "0"
              resource: requests.cpu
        - name: CEPH_USE_RANDOM_NONCE
          value: "true"
        - name: ROOK_OSD_RESTART_INTERVAL
          value: "0"
        - name: ROOK_OSD_UUID
          value: 7541cbe6-5144-4d9b-89cf-7a9a41955e3d
        - name: ROOK_OSD_ID
          value: "0"
        - name: ROOK_CEPH_MON_HOST
          valueFrom:
            secretKeyRef:
              key: mon_host
              name: rook-ceph-config
        - name: CEPH_ARGS
          value: -m $(ROOK_CEPH_MON_HOST)
        - name: ROOK_BLOCK_PATH
          value: /dev/loop0
        - name: ROOK_CV_MODE
          value: raw
        - name: ROOK_OSD_DEVICE_CLASS
          value: hdd
        - name: ROOK_OSD_CRUSH_DEVICE_CLASS
          value: hdd
        - name: ROOK_POD_IP
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: status.podIP
        - name: ROOK_MSGR2
          value: msgr2_true_encryption_false_compression_false
        envFrom:
        - configMapRef:
            name: rook-ceph-osd-env-override
            optional: true
        image: quay.io/ceph/ceph:v20.2.4
        imagePullPolicy: IfNotPresent
        name: osd
        resources: {}
        securityContext:
          capabilities:
            drop:
            - NET_RAW
          privileged: true
          readOnlyRootFilesystem: false
          runAsUser: 0
        startupProbe:
          exec:
            command:
            - env
            - -i
            - sh
            - -c
            - <script of 7 lines>
          failureThreshold: 720
          initialDelaySeconds: 10
          periodSeconds: 10
          successThreshold: 1
          timeoutSeconds: 5
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
        volumeMounts:
        - mountPath: /var/lib/rook
          name: rook-data
        - mountPath: /etc/ceph
          name: rook-config-override
          readOnly: true
        - mountPath: /run/ceph
          name: ceph-daemons-sock-dir
        - mountPath: /var/log/ceph
          name: rook-ceph-log
        - mountPath: /var/lib/ceph/crash
          name: rook-ceph-crash
        - mountPath: /dev
          name: devices
        - mountPath: /run/udev
          name: run-udev
        - mountPath: /var/lib/ceph/osd/ceph-0
          name: activate-osd
        workingDir: /var/log/ceph
      dnsPolicy: ClusterFirst
      initContainers:
      - command:
        - /bin/bash
        - -c
        - <script of 166 lines>
        env:
        - name: CEPH_VOLUME_DEBUG
          value: "1"
        - name: CEPH_VOLUME_SKIP_RESTORECON
          value: "1"
        - name: DM_DISABLE_UDEV
          value: "1"
        - name: ROOK_CEPH_MON_HOST
          valueFrom:
            secretKeyRef:
              key: mon_host
              name: rook-ceph-config
        - name: CEPH_ARGS
          value: -m $(ROOK_CEPH_MON_HOST)
        - name: ROOK_BLOCK_PATH
          value: /dev/loop0
        - name: ROOK_METADATA_DEVICE
        - name: ROOK_WAL_DEVICE
        - name: ROOK_OSD_ID
          value: "0"
        - name: ROOK_OSD_UUID
          value: 7541cbe6-5144-4d9b-89cf-7a9a41955e3d
        - name: ROOK_OSD_STORE_FLAG
          value: --bluestore
        - name: ROOK_CV_MODE
          value: raw
        - name: ROOK_ENCRYPTED_DEVICE
          value: "false"
        envFrom:
        - configMapRef:
            name: rook-ceph-osd-env-override
            optional: true
        image: quay.io/ceph/ceph:v20.2.4
        imagePullPolicy: IfNotPresent
        name: activate
        resources: {}
        securityContext:
          capabilities:
            drop:
            - NET_RAW
          privileged: true
          runAsUser: 0
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
        volumeMounts:
        - mountPath: /var/lib/ceph/osd/ceph-0
          name: activate-osd
        - mountPath: /dev
          name: devices
        - mountPath: /etc/ceph
          name: rook-config-override
          readOnly: true
        - mountPath: /run/udev
          name: udev
        - mountPath: /etc/ceph/admin-keyring-store/
          name: rook-ceph-admin-keyring
          readOnly: true
      - args:
        - bluefs-bdev-expand
        - --path
        - /var/lib/ceph/osd/ceph-0
        command:
        - ceph-bluestore-tool
        image: quay.io/ceph/ceph:v20.2.4
        imagePullPolicy: IfNotPresent
        name: expand-bluefs
        resources: {}
        securityContext:
          capabilities:
            drop:
            - NET_RAW
          privileged: true
          runAsUser: 0
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
        volumeMounts:
        - mountPath: /var/lib/ceph/osd/ceph-0
          name: activate-osd
        - mountPath: /dev
          name: devices
      - command:
        - /bin/bash
        - -c
        - <script of 27 lines>
        env:
        - name: ROOK_CEPH_MON_HOST
          valueFrom:
            secretKeyRef:
              key: mon_host
              name: rook-ceph-config
        - name: CEPH_ARGS
          value: --mon-host=$(ROOK_CEPH_MON_HOST)
        - name: ROOK_OSD_ID
          value: "0"
        envFrom:
        - configMapRef:
            name: rook-ceph-osd-env-override
            optional: true
        image: quay.io/ceph/ceph:v20.2.4
        imagePullPolicy: IfNotPresent
        name: cephx-keyring-update
        resources: {}
        securityContext:
          capabilities:
            drop:
            - NET_RAW
          privileged: true
          runAsUser: 0
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
        volumeMounts:
        - mountPath: /etc/ceph
          name: rook-config-override
          readOnly: true
        - mountPath: /etc/ceph/admin-keyring-store/
          name: rook-ceph-admin-keyring
          readOnly: true
        - mountPath: /var/lib/ceph/osd/ceph-0
          name: activate-osd
      - args:
        - --verbose
        - --recursive
        - ceph:ceph
        - /var/log/ceph
        - /var/lib/ceph/crash
        - /run/ceph
        command:
        - chown
        image: quay.io/ceph/ceph:v20.2.4
        imagePullPolicy: IfNotPresent
        name: chown-container-data-dir
        resources: {}
        securityContext:
          capabilities:
            drop:
            - NET_RAW
          privileged: true
          readOnlyRootFilesystem: false
          runAsUser: 0
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
        volumeMounts:
        - mountPath: /var/lib/rook
          name: rook-data
        - mountPath: /etc/ceph
          name: rook-config-override
          readOnly: true
        - mountPath: /run/ceph
          name: ceph-daemons-sock-dir
        - mountPath: /var/log/ceph
          name: rook-ceph-log
        - mountPath: /var/lib/ceph/crash
          name: rook-ceph-crash
        - mountPath: /dev
          name: devices
        - mountPath: /run/udev
          name: run-udev
        - mountPath: /var/lib/ceph/osd/ceph-0
          name: activate-osd
      nodeSelector:
        kubernetes.io/hostname: node-0
      restartPolicy: Always
      schedulerName: default-scheduler
      securityContext: {}
      serviceAccount: rook-ceph-osd
      serviceAccountName: rook-ceph-osd
      terminationGracePeriodSeconds: 30
      volumes:
      - hostPath:
          path: /var/lib/rook
          type: ""
        name: rook-data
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
      - hostPath:
          path: /var/lib/rook/exporter
          type: DirectoryOrCreate
        name: ceph-daemons-sock-dir
      - hostPath:
          path: /var/lib/rook/rook-ceph/log
          type: ""
        name: rook-ceph-log
      - hostPath:
          path: /var/lib/rook/rook-ceph/crash
          type: ""
        name: rook-ceph-crash
      - hostPath:
          path: /dev
          type: ""
        name: devices
      - hostPath:
          path: /run/udev
          type: ""
        name: run-udev
      - hostPath:
          path: /var/lib/rook/rook-ceph/ce14e86a-f080-4e34-9e12-dcbb8c24de2f_7541cbe6-5144-4d9b-89cf-7a9a41955e3d
          type: DirectoryOrCreate
        name: activate-osd
      - name: rook-ceph-admin-keyring
        secret:
          defaultMode: 420
          secretName: rook-ceph-admin-keyring
      - hostPath:
          path: /run/udev
          type: ""
        name: udev
status: {}
