# A database on XFS, beside a raw block volume. It names no namespace, so that a rehearsal can use it unchanged.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: db
          image: postgres:15
          env:
            - {name: PGDATA, value: /data/db}
            - {name: PGHOST, value: /tmp}
            - {name: PGUSER, value: postgres}
          command:
            - sh
            - -ec
            - |
              chown 999:999 /data
              as_postgres="setpriv --reuid=999 --regid=999 --clear-groups"
              if [ ! -e $PGDATA ]; then
                # Only the image of make sites-up has a database to copy.
                cp -a /seed $PGDATA || $as_postgres initdb --auth=trust --data-checksums --wal-segsize=1 --no-sync
                sync
              fi
              exec $as_postgres postgres -k /tmp -c listen_addresses= -c jit=off -c shared_buffers=16MB \
                -c recovery_init_sync_method=syncfs
          volumeMounts: [{name: data, mountPath: /data}]
          volumeDevices: [{name: raw, devicePath: /dev/raw-volume}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {storageClassName: shop-xfs, accessModes: [ReadWriteOnce], resources: {requests: {storage: 320Mi}}}
    - metadata: {name: raw}
      spec: {storageClassName: mirrored, volumeMode: Block, accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Mi}}}
