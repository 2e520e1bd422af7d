# The mirror daemon as Rook writes it for a CephRBDMirror named a, and its keyring.
apiVersion: v1
kind: Secret
metadata: {namespace: {{.Namespace}}, name: rook-ceph-rbd-mirror-a-keyring}
stringData: {keyring: "[client.rbd-mirror.a]\n\tkey = {{.Key}}\n"}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  namespace: {{.Namespace}}
  name: rook-ceph-rbd-mirror-a
  labels: &labels
    app: rook-ceph-rbd-mirror
    rook_cluster: {{.Namespace}}
    rbd-mirror: a
    ceph_daemon_id: a
    ceph_daemon_type: rbd-mirror
spec:
  replicas: 1
  selector: {matchLabels: *labels}
  strategy: {type: Recreate}
  template:
    metadata: {name: rook-ceph-rbd-mirror-a, labels: *labels}
    spec:
      containers:
      - name: rbd-mirror
        image: {{.Image}}
        imagePullPolicy: IfNotPresent
        command: [rbd-mirror]
        args:
        - --fsid={{.FSID}}
        - --keyring=/etc/ceph/keyring-store/keyring
        - --default-log-to-stderr=true
        - --default-err-to-stderr=true
        - --default-mon-cluster-log-to-stderr=true
        - "--default-log-stderr-prefix=debug "
        - --default-log-to-file=false
        - --default-mon-cluster-log-to-file=false
        - --mon-host=$(ROOK_CEPH_MON_HOST)
        - --mon-initial-members=$(ROOK_CEPH_MON_INITIAL_MEMBERS)
        - --id=a
        - --setuser=ceph
        - --setgroup=ceph
        - --foreground
        # By default, the daemon reports dead mons of a peer after 300 s.
        - --client-mount-timeout=20
        - --name=client.rbd-mirror.a
        env:
        - {name: ROOK_CEPH_MON_HOST, valueFrom: {secretKeyRef: {name: rook-ceph-config, key: mon_host}}}
        - {name: ROOK_CEPH_MON_INITIAL_MEMBERS, valueFrom: {secretKeyRef: {name: rook-ceph-config, key: mon_initial_members}}}
        volumeMounts:
        - {name: rook-config-override, readOnly: true, mountPath: /etc/ceph}
        - {name: keyring, readOnly: true, mountPath: /etc/ceph/keyring-store}
        - {name: ceph-daemons-sock-dir, mountPath: /run/ceph}
      volumes:
      # The daemon insists on an /etc/ceph/ceph.conf; its own cluster it knows from its arguments.
      - {name: rook-config-override, configMap: {name: rook-config-override, items: [{key: config, path: ceph.conf}]}}
      - {name: keyring, secret: {secretName: rook-ceph-rbd-mirror-a-keyring}}
      # Without a directory for its admin socket the daemon aborts; this one is for everybody to write.
      - {name: ceph-daemons-sock-dir, emptyDir: {}}
