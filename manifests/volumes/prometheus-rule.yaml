# Alerts on the age of mirrored RBD images, from the counters of rbd-mirror that Rook's ceph-exporter serves. Apply this
# file in both clusters. It works without rook-clusterset. See docs/volume-monitoring.md.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: rook-clusterset-volumes
  namespace: rook-ceph
spec:
  groups:
    - name: rook-clusterset-volumes
      rules:
        - alert: VolumeCopyOld
          # The limit has to be longer than the interval of the snapshots plus the time of a transfer.
          expr: |
            time()
              - max by (cluster, namespace, exported_namespace, pool, image) (ceph_rbd_mirror_snapshot_image_local_timestamp)
              > 30 * 60
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: A mirrored volume has no recent copy
            description: >-
              This cluster has no recent complete copy of image {{ $labels.pool }}/{{ $labels.image }}, so a disaster would
              lose more data than planned. Run kubectl rook-clusterset volume status to see why.
        - alert: VolumeMirrorStopped
          # A daemon that isn't connected to the peer of a pool has no counters for its images. They also disappear when
          # all volumes have moved to this cluster, but the daemon then still has a socket for the peer of each pool.
          expr: |
            count by (cluster, namespace) (
              last_over_time(ceph_rbd_mirror_snapshot_image_local_timestamp[1d])
                unless on (cluster, namespace, pool) ceph_rbd_mirror_snapshot_image_local_timestamp
            )
            unless
              count by (cluster, namespace) (
                group by (cluster, namespace, pool) (last_over_time(ceph_rbd_mirror_snapshot_image_local_timestamp[1d]))
              )
              <= sum by (cluster, namespace) (ceph_daemon_socket_up{ceph_daemon=~".*rbd-mirror-peer.*"})
          for: 15m
          labels: {severity: critical}
          annotations:
            summary: rbd-mirror has stopped copying volumes
            description: >-
              rbd-mirror in namespace {{ $labels.namespace }} isn't running, or isn't connected to the peer of a pool.
              Run kubectl rook-clusterset volume status to see how old the copies are.
