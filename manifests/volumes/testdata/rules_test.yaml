rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: one copy stops, and one moves to another daemon
    interval: 1m
    input_series:
      - series: ceph_rbd_mirror_snapshot_image_local_timestamp{namespace="rook", pool="p", image="old", ceph_daemon="a"}
        values: 0+60x10 600x60
      - series: ceph_rbd_mirror_snapshot_image_local_timestamp{namespace="rook", pool="p", image="new", ceph_daemon="a"}
        values: 0+60x10 600x60
      - series: ceph_rbd_mirror_snapshot_image_local_timestamp{namespace="rook", pool="p", image="new", ceph_daemon="b"}
        values: _x10 600+60x60
    promql_expr_test:
      - {expr: ALERTS, eval_time: 40m, exp_samples: []}
      - expr: count by (alertname, image) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples: [{labels: '{alertname="VolumeCopyOld", image="old"}', value: 1}]
  - name: the counters of a pool disappear
    interval: 1m
    input_series:
      - series: ceph_rbd_mirror_snapshot_image_local_timestamp{namespace="restarts", pool="p", image="i"}
        values: 0+60x10 stale
      - series: ceph_daemon_socket_up{namespace="restarts", ceph_daemon="client.rbd-mirror-peer.1"}
        values: 1x10 0x120
      - series: ceph_daemon_socket_up{namespace="restarts", ceph_daemon="client.rbd-mirror.a.1"}
        values: 1x130
      - series: ceph_rbd_mirror_snapshot_image_local_timestamp{namespace="ends", pool="p", image="i"}
        values: 0+60x10 stale
      - series: ceph_rbd_mirror_snapshot_image_local_timestamp{namespace="loses-one-pool", pool="p", image="i"}
        values: 0+60x10 stale
      - series: ceph_rbd_mirror_snapshot_image_local_timestamp{namespace="loses-one-pool", pool="q", image="i"}
        values: 0+60x130
      - series: ceph_daemon_socket_up{namespace="loses-one-pool", ceph_daemon="client.rbd-mirror-peer.2"}
        values: 1x130
      - series: ceph_rbd_mirror_snapshot_image_local_timestamp{namespace="takes-over", pool="p", image="i"}
        values: 0+60x10 stale
      - series: ceph_daemon_socket_up{namespace="takes-over", ceph_daemon="client.rbd-mirror-peer.1"}
        values: 1x130
      - series: ceph_rbd_mirror_snapshot_image_local_timestamp{namespace="another-user", pool="p", image="i"}
        values: 0+60x130
    promql_expr_test:
      - expr: count by (alertname, namespace) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="VolumeMirrorStopped", namespace="restarts"}', value: 1}
          - {labels: '{alertname="VolumeMirrorStopped", namespace="ends"}', value: 1}
          - {labels: '{alertname="VolumeMirrorStopped", namespace="loses-one-pool"}', value: 1}
