# reason: rewritten
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    banzaicloud.com/last-applied: UEsDBBQACAgIAAAAAAAAAAAAAAAAAAAAAAAIAAAAb3JpZ2luYWyMkE1PwzAMhv9KlXPTJmUfKrchDlxAaELiggNK3a2R8qHY3YSq/ncyBoJNQ=
  labels:
    app: rook-ceph-osd
    app.kubernetes.io/component: cephclusters.ceph.rook.io
    app.kubernetes.io/created-by: rook-ceph-operator
    app.kubernetes.io/instance: "3"
    app.kubernetes.io/managed-by: rook-ceph-operator
    app.kubernetes.io/name: ceph-osd
    app.kubernetes.io/part-of: rook-ceph
    ceph-osd-id: "3"
    ceph-version: 20.2.4-0
    ceph_daemon_id: "3"
    ceph_daemon_type: osd
    device-class: ssd
    device-type: ssd
    encrypted: "false"
    failure-domain: node-b-example-net
    osd: "3"
    osd-store: bluestore
    portable: "false"
    rook-version: v1.20.6
    rook.io/operator-namespace: rook-ceph
    rook_cluster: rook-ceph
    topology-location-host: node-b-example-net
    topology-location-region: eu
    topology-location-root: default
    topology-location-zone: eu-1
  name: rook-ceph-osd-3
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
      app: rook-ceph-osd
      ceph-osd-id: "3"
      rook_cluster: rook-ceph
  strategy:
    type: Recreate
  template:
    metadata:
      annotations:
        cephx-status: '{"keyGeneration":1,"keyCephVersion":"19.2.3-0"}'
      labels:
        app: rook-ceph-osd
        app.kubernetes.io/component: cephclusters.ceph.rook.io
        app.kubernetes.io/created-by: rook-ceph-operator
        app.kubernetes.io/instance: "3"
        app.kubernetes.io/managed-by: rook-ceph-operator
        app.kubernetes.io/name: ceph-osd
        app.kubernetes.io/part-of: rook-ceph
        ceph-osd-id: "3"
        ceph_daemon_id: "3"
        ceph_daemon_type: osd
        device-class: ssd
        device-type: ssd
        encrypted: "false"
        failure-domain: node-b-example-net
        osd: "3"
        osd-store: bluestore
        portable: "false"
        rook.io/operator-namespace: rook-ceph
        rook_cluster: rook-ceph
        topology-location-host: node-b-example-net
        topology-location-region: eu
        topology-location-root: default
        topology-location-zone: eu-1
      name: rook-ceph-osd-3
      namespace: rook-ceph
    spec:
      affinity: {}
      containers:
      - args:
        - --foreground
        - --id
        - "3"
        - --fsid
        - 6b5d6d1e-51a4-4d0c-9ad5-6f5a6d0a7c11
        - --setuser
        - ceph
        - --setgroup
        - ceph
        - --crush-location=root=default host=node-b-example-net region=eu zone=eu-1
        - --default-log-to-stderr=true
        - --default-err-to-stderr=true
        - --default-mon-cluster-log-to-stderr=true
        - '--default-log-stderr-prefix=debug '
        - --default-log-to-file=false
        - --default-mon-cluster-log-to-file=false
        - --ms-learn-addr-from-peer=false
        - --public-addr=242.0.0.10
        - --public-bind-addr=$(ROOK_POD_IP)
        - --cluster-addr=$(ROOK_POD_IP)
        command:
        - ceph-osd
        env:
        - name: ROOK_NODE_NAME
          value: node-b-example-net
        - name: ROOK_CLUSTER_ID
          value: 0f8b1c9e-8d2f-4b52-9d5e-2c1d7f3a9b40
        - name: ROOK_CLUSTER_NAME
          value: rook-ceph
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
        - name: ROOK_CRUSHMAP_ROOT
          value: default
        - name: ROOK_CRUSHMAP_HOSTNAME
          value: node-b-example-net
        - name: CEPH_VOLUME_DEBUG
          value: "1"
        - name: CEPH_VOLUME_SKIP_RESTORECON
          value: "1"
        - name: DM_DISABLE_UDEV
          value: "1"
        - name: ROOK_FSID
          valueFrom:
            secretKeyRef:
              key: fsid
              name: rook-ceph-mon
        - name: ROOK_OSD_UUID
          value: 8c1e1f5a-7d31-4f0a-9b53-5f6d0a2e4c73
        - name: ROOK_OSD_ID
          value: "3"
        - name: CONTAINER_IMAGE
          value: quay.io/ceph/ceph:v20.2.4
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
        - name: ROOK_OSD_STORE_TYPE
          value: bluestore
        - name: ROOK_OSD_CRUSH_DEVICE_CLASS
        - name: ROOK_OSD_CRUSH_INITIAL_WEIGHT
        - name: ROOK_CEPH_MON_HOST
          valueFrom:
            secretKeyRef:
              key: mon_host
              name: rook-ceph-config
        - name: CEPH_ARGS
          value: -m $(ROOK_CEPH_MON_HOST)
        - name: ROOK_BLOCK_PATH
          value: /dev/disk/by-id/nvme-Vendor_Disk_S4Z0NX0R300123
        - name: ROOK_CV_MODE
          value: raw
        - name: ROOK_OSD_DEVICE_CLASS
          value: ssd
        - name: ROOK_POD_IP
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: status.podIP
        envFrom:
        - configMapRef:
            name: rook-ceph-osd-env-override
            optional: true
        image: quay.io/ceph/ceph:v20.2.4
        imagePullPolicy: IfNotPresent
        livenessProbe:
          exec:
            command:
            - env
            - -i
            - sh
            - -c
            - |2

              outp="$(ceph --admin-daemon /run/ceph/ceph-osd.3.asok status 2>&1)"
              rc=$?
              if [ $rc -ne 0 ] && [ ! -f /tmp/ceph-osd.3.stopping ]; then
                echo "osd of this daemon did not answer:"
                echo "$outp" | sed -e 's/^/> /g'
                exit $rc
              fi
          failureThreshold: 3
          initialDelaySeconds: 10
          periodSeconds: 10
          successThreshold: 1
          timeoutSeconds: 5
        name: osd
        resources:
          limits:
            memory: 6Gi
          requests:
            cpu: "2"
            memory: 4Gi
        securityContext:
          capabilities:
            drop:
            - NET_RAW
          privileged: true
        startupProbe:
          exec:
            command:
            - env
            - -i
            - sh
            - -c
            - |2

              outp="$(ceph --admin-daemon /run/ceph/ceph-osd.3.asok status 2>&1)"
              rc=$?
              if [ $rc -ne 0 ] && [ ! -f /tmp/ceph-osd.3.stopping ]; then
                echo "osd of this daemon did not answer:"
                echo "$outp" | sed -e 's/^/> /g'
                exit $rc
              fi
          failureThreshold: 720
          initialDelaySeconds: 10
          periodSeconds: 10
          successThreshold: 1
          timeoutSeconds: 5
        volumeMounts:
        - mountPath: /etc/ceph
          name: rook-config-override
          readOnly: true
        - mountPath: /etc/ceph/keyring-store/
          name: rook-ceph-osd-3-keyring
          readOnly: true
        - mountPath: /run/ceph
          name: ceph-daemons-sock-dir
        - mountPath: /var/log/ceph
          name: rook-ceph-log
        - mountPath: /var/lib/ceph/crash
          name: rook-ceph-crash
        - mountPath: /var/lib/rook
          name: rook-data
        - mountPath: /var/lib/ceph/osd/ceph-3
          name: activate-osd
        - mountPath: /run/udev
          name: run-udev
        - mountPath: /dev
          name: devices
        workingDir: /var/log/ceph
      dnsPolicy: ClusterFirst
      hostPID: true
      initContainers:
      - command:
        - /bin/bash
        - -c
        - |2

          set -o errexit -o pipefail -o nounset -o xtrace

          OSD_ID="$ROOK_OSD_ID"
          CV_MODE="$ROOK_CV_MODE"
          DEVICE="$ROOK_BLOCK_PATH"
          OSD_DATA_DIR=/var/lib/ceph/osd/ceph-"$OSD_ID"
          OSD_LIST="$(mktemp)"

          mkdir --parents "$OSD_DATA_DIR"
          if [ "$CV_MODE" = lvm ]; then
            ceph-volume lvm activate --no-systemd "$OSD_ID" "$ROOK_OSD_UUID"
          else
            ceph-volume raw list "$DEVICE" > "$OSD_LIST"
            cat "$OSD_LIST"
            ceph-volume raw activate --device "$DEVICE" --no-systemd --no-tmpfs
          fi
        env:
        - name: ROOK_NODE_NAME
          value: node-b-example-net
        - name: ROOK_CLUSTER_ID
          value: 0f8b1c9e-8d2f-4b52-9d5e-2c1d7f3a9b40
        - name: ROOK_CLUSTER_NAME
          value: rook-ceph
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
        - name: ROOK_CRUSHMAP_ROOT
          value: default
        - name: ROOK_CRUSHMAP_HOSTNAME
          value: node-b-example-net
        - name: CEPH_VOLUME_DEBUG
          value: "1"
        - name: CEPH_VOLUME_SKIP_RESTORECON
          value: "1"
        - name: DM_DISABLE_UDEV
          value: "1"
        - name: ROOK_FSID
          valueFrom:
            secretKeyRef:
              key: fsid
              name: rook-ceph-mon
        - name: ROOK_OSD_UUID
          value: 8c1e1f5a-7d31-4f0a-9b53-5f6d0a2e4c73
        - name: ROOK_OSD_ID
          value: "3"
        - name: CONTAINER_IMAGE
          value: quay.io/ceph/ceph:v20.2.4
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
        - name: ROOK_OSD_STORE_TYPE
          value: bluestore
        - name: ROOK_OSD_CRUSH_DEVICE_CLASS
        - name: ROOK_OSD_CRUSH_INITIAL_WEIGHT
        - name: ROOK_CEPH_MON_HOST
          valueFrom:
            secretKeyRef:
              key: mon_host
              name: rook-ceph-config
        - name: CEPH_ARGS
          value: -m $(ROOK_CEPH_MON_HOST)
        - name: ROOK_BLOCK_PATH
          value: /dev/disk/by-id/nvme-Vendor_Disk_S4Z0NX0R300123
        - name: ROOK_CV_MODE
          value: raw
        - name: ROOK_OSD_DEVICE_CLASS
          value: ssd
        - name: ROOK_POD_IP
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: status.podIP
        image: quay.io/ceph/ceph:v20.2.4
        imagePullPolicy: IfNotPresent
        name: activate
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
          name: rook-ceph-osd-3-keyring
          readOnly: true
        - mountPath: /run/ceph
          name: ceph-daemons-sock-dir
        - mountPath: /var/log/ceph
          name: rook-ceph-log
        - mountPath: /var/lib/ceph/crash
          name: rook-ceph-crash
        - mountPath: /var/lib/rook
          name: rook-data
        - mountPath: /var/lib/ceph/osd/ceph-3
          name: activate-osd
        - mountPath: /run/udev
          name: run-udev
        - mountPath: /dev
          name: devices
      - args:
        - bluefs-bdev-expand
        - --path
        - /var/lib/ceph/osd/ceph-3
        command:
        - ceph-bluestore-tool
        image: quay.io/ceph/ceph:v20.2.4
        imagePullPolicy: IfNotPresent
        name: expand-bluefs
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
          name: rook-ceph-osd-3-keyring
          readOnly: true
        - mountPath: /run/ceph
          name: ceph-daemons-sock-dir
        - mountPath: /var/log/ceph
          name: rook-ceph-log
        - mountPath: /var/lib/ceph/crash
          name: rook-ceph-crash
        - mountPath: /var/lib/rook
          name: rook-data
        - mountPath: /var/lib/ceph/osd/ceph-3
          name: activate-osd
        - mountPath: /run/udev
          name: run-udev
        - mountPath: /dev
          name: devices
      - command:
        - /bin/bash
        - -c
        - |2

          set -e
          if [ -n "$(ls -A /etc/ceph/keyring-store)" ]; then
            cp --verbose /etc/ceph/keyring-store/keyring /var/lib/ceph/osd/ceph-3/keyring
          fi
        image: quay.io/ceph/ceph:v20.2.4
        imagePullPolicy: IfNotPresent
        name: cephx-keyring-update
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
          name: rook-ceph-osd-3-keyring
          readOnly: true
        - mountPath: /run/ceph
          name: ceph-daemons-sock-dir
        - mountPath: /var/log/ceph
          name: rook-ceph-log
        - mountPath: /var/lib/ceph/crash
          name: rook-ceph-crash
        - mountPath: /var/lib/rook
          name: rook-data
        - mountPath: /var/lib/ceph/osd/ceph-3
          name: activate-osd
        - mountPath: /run/udev
          name: run-udev
        - mountPath: /dev
          name: devices
      - args:
        - --verbose
        - --recursive
        - ceph:ceph
        - /var/log/ceph
        - /var/lib/ceph/crash
        - /run/ceph
        - /var/lib/ceph/osd/ceph-3
        command:
        - chown
        image: quay.io/ceph/ceph:v20.2.4
        imagePullPolicy: IfNotPresent
        name: chown-container-data-dir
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
          name: rook-ceph-osd-3-keyring
          readOnly: true
        - mountPath: /run/ceph
          name: ceph-daemons-sock-dir
        - mountPath: /var/log/ceph
          name: rook-ceph-log
        - mountPath: /var/lib/ceph/crash
          name: rook-ceph-crash
        - mountPath: /var/lib/rook
          name: rook-data
        - mountPath: /var/lib/ceph/osd/ceph-3
          name: activate-osd
        - mountPath: /run/udev
          name: run-udev
        - mountPath: /dev
          name: devices
      nodeSelector:
        kubernetes.io/hostname: node-b.example.net
      restartPolicy: Always
      securityContext: {}
      serviceAccountName: rook-ceph-osd
      terminationGracePeriodSeconds: 30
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
      - name: rook-ceph-osd-3-keyring
        secret:
          defaultMode: 420
          secretName: rook-ceph-osd-3-keyring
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
          path: /var/lib/rook
          type: ""
        name: rook-data
      - hostPath:
          path: /run/udev
          type: ""
        name: run-udev
      - hostPath:
          path: /var/lib/rook/rook-ceph/6b5d6d1e-51a4-4d0c-9ad5-6f5a6d0a7c11_8c1e1f5a
          type: DirectoryOrCreate
        name: activate-osd
      - hostPath:
          path: /dev
          type: ""
        name: devices
status: {}
