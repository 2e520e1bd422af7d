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
          # A daemon that can't reach its peer when it starts has no counters for any image. They also disappear when all
          # volumes have moved to this cluster, but the daemon has then copied their last snapshots.
          expr: |
            count by (cluster, namespace) (last_over_time(ceph_rbd_mirror_snapshot_image_local_timestamp[1d]))
              unless count by (cluster, namespace) (ceph_rbd_mirror_snapshot_image_local_timestamp)
              unless sum by (cluster, namespace) (ceph_rbd_mirror_snapshot_snapshots) > 0
          for: 15m
          labels: {severity: critical}
          annotations:
            summary: rbd-mirror has stopped copying volumes
            description: >-
              rbd-mirror in namespace {{ $labels.namespace }} isn't running, or hasn't copied anything since it started.
              Run kubectl rook-clusterset volume status to see how old the copies are.
