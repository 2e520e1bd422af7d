# A database on XFS that has its write-ahead log on a second volume.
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
              chown 999:999 /data /wal
              as_postgres="setpriv --reuid=999 --regid=999 --clear-groups"
              if [ ! -e $PGDATA ]; then
                # Only the image of make sites-up has a database to copy.
                cp -a /seed $PGDATA || $as_postgres initdb --auth=trust --data-checksums --wal-segsize=1 --no-sync
                mv $PGDATA/pg_wal /wal/log
                ln -s /wal/log $PGDATA/pg_wal
                sync
              fi
              exec $as_postgres postgres -k /tmp -c listen_addresses= -c jit=off -c shared_buffers=16MB \
                -c recovery_init_sync_method=syncfs
          volumeMounts: [{name: data, mountPath: /data}, {name: wal, mountPath: /wal}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {storageClassName: shop-xfs, accessModes: [ReadWriteOnce], resources: {requests: {storage: 320Mi}}}
    - metadata: {name: wal}
      spec: {storageClassName: mirrored, accessModes: [ReadWriteOnce], resources: {requests: {storage: 128Mi}}}
