# Input of `promtool test rules`. A Go test copies the rules to rules.yaml. Each series has one sample a minute.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: a protected volume
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="protected"}', values: 1x120}
      - {series: 'rook_clusterset_volume_copy_age_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 899x120}
      - {series: 'rook_clusterset_volume_snapshot_interval_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 300x120}
      - {series: 'rook_clusterset_volume_verification_different{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 0x120}
      - {series: 'rook_clusterset_volume_verification_due_timestamp_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 0x120}
    promql_expr_test:
      - expr: count(last_over_time(ALERTS{alertstate="firing"}[2h])) or vector(0)
        eval_time: 2h
        exp_samples: [{labels: '{}', value: 0}]

  - name: a released volume whose copy differed, and its successor
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="released"}', values: 1x120}
      - {series: 'rook_clusterset_volume_verification_different{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 1x120}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-2",pod="a",state="protected"}', values: 1x120}
      - {series: 'rook_clusterset_volume_verification_different{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-2",pod="a"}', values: 0x120}
    promql_expr_test:
      - expr: count(last_over_time(ALERTS{alertstate="firing"}[2h])) or vector(0)
        eval_time: 2h
        exp_samples: [{labels: '{}', value: 0}]

  - name: released volumes become a week old after 10 minutes, and are pruned after a restart of the agent
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x29 stale}
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="b"}', values: _x35 2100+60x60}
      - {series: 'rook_clusterset_volume_released_timestamp_seconds{namespace="ci",persistentvolumeclaim="build-1",persistentvolume="pv-build-1",pod="a"}', values: '-604230x29 stale'}
      - {series: 'rook_clusterset_volume_released_timestamp_seconds{namespace="ci",persistentvolumeclaim="build-2",persistentvolume="pv-build-2",pod="a"}', values: '-604230x29 stale'}
      - {series: 'rook_clusterset_volume_released_timestamp_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-data",pod="a"}', values: '0x29 stale'}
      - {series: 'rook_clusterset_volume_released_timestamp_seconds{namespace="ci",persistentvolumeclaim="build-2",persistentvolume="pv-build-2",pod="b"}', values: '_x35 -604230x9 stale'}
    alert_rule_test:
      - {alertname: VolumeReleasedNotPruned, eval_time: 24m, exp_alerts: []}
      - alertname: VolumeReleasedNotPruned
        eval_time: 25m
        exp_alerts: &VolumeReleasedNotPruned
          - exp_labels: {severity: warning, namespace: ci}
            exp_annotations:
              summary: The volumes of deleted PVCs still take up space
              description: >-
                Namespace ci has volumes whose PVCs were deleted more than a week ago,
                and which still take up space in both clusters. `kubectl rook-clusterset volume status` shows their size, and the command that
                deletes them.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumereleasednotpruned
      - {alertname: VolumeReleasedNotPruned, eval_time: 33m, exp_alerts: *VolumeReleasedNotPruned}
      - {alertname: VolumeReleasedNotPruned, eval_time: 40m, exp_alerts: *VolumeReleasedNotPruned}
      - {alertname: VolumeReleasedNotPruned, eval_time: 46m, exp_alerts: []}

  - name: a namespace about which nobody has decided, until it gets a label
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volumes_undecided{namespace="blog",pod="a"}', values: 2x9 3x19 stale}
    alert_rule_test:
      - {alertname: VolumeNamespaceUndecided, eval_time: 14m, exp_alerts: []}
      - alertname: VolumeNamespaceUndecided
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: blog}
            exp_annotations:
              summary: Nobody has decided whether a namespace needs copies of its PVCs
              description: >-
                The PVCs in namespace blog have no copy, so they wouldn't survive the loss of this cluster. Label the namespace
                rook-clusterset.io/protect=true, or rook-clusterset.io/protect=false if it doesn't need copies.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumenamespaceundecided
      - {alertname: VolumeNamespaceUndecided, eval_time: 31m, exp_alerts: []}

  - name: a PVC that can't be protected until its cause is fixed
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="unprotected"}', values: 1x29 stale}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="protected"}', values: _x30 1x30}
    alert_rule_test:
      - {alertname: VolumeNotProtected, eval_time: 14m, exp_alerts: []}
      - alertname: VolumeNotProtected
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: &VolumeNotProtected
              summary: A PVC that should be protected isn't
              description: PVC shop/data may not survive the loss of its cluster. Its Events and `kubectl rook-clusterset volume status` show why.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumenotprotected
      - {alertname: VolumeNotProtected, eval_time: 30m, exp_alerts: []}

  - name: changes between bad states don't reset the timer
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="unprotected"}', values: 1x3 stale}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="pending"}', values: _x4 1x3 stale}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="unknown"}', values: _x8 1x3 stale}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="problem"}', values: _x12 1x30}
    alert_rule_test:
      - {alertname: VolumeNotProtected, eval_time: 14m, exp_alerts: []}
      - alertname: VolumeNotProtected
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeNotProtected

  - name: a backup tool that always has a new clone of the same name
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="new-clone"}', values: 1x199 stale}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-2",pod="a",state="new-clone"}', values: _x200 1x199 stale}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-3",pod="a",state="new-clone"}', values: _x400 1x199 stale}
    promql_expr_test:
      - expr: count(last_over_time(ALERTS[10h])) or vector(0)
        eval_time: 10h
        exp_samples: [{labels: '{}', value: 0}]

  - name: a clone that stays
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="new-clone"}', values: 1x239 stale}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="unprotected"}', values: _x240 1x60}
    alert_rule_test:
      - {alertname: VolumeNotProtected, eval_time: 4h14m, exp_alerts: []}
      - alertname: VolumeNotProtected
        eval_time: 4h15m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeNotProtected

  - name: a first copy that takes five hours
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="pending"}', values: 1x299 stale}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="protected"}', values: _x300 1x200}
    promql_expr_test:
      - expr: count(last_over_time(ALERTS{alertstate="firing"}[8h])) or vector(0)
        eval_time: 8h
        exp_samples: [{labels: '{}', value: 0}]

  - name: a first copy that never ends, with a restart of the agent
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x99 stale}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="pending"}', values: 1x99 stale}
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="b"}', values: _x103 6180+60x400}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="b",state="pending"}', values: _x103 1x400}
    alert_rule_test:
      - {alertname: VolumeNotProtected, eval_time: 6h14m, exp_alerts: []}
      - alertname: VolumeNotProtected
        eval_time: 6h15m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeNotProtected
      - alertname: VolumeNotProtected
        eval_time: 7h43m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeNotProtected

  - name: a second full copy has its own six hours
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="pending"}', values: 1x59 stale _x299 1x120}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="protected"}', values: _x60 1x299 stale}
    promql_expr_test:
      - expr: count(last_over_time(ALERTS{alertstate="firing"}[8h])) or vector(0)
        eval_time: 8h
        exp_samples: [{labels: '{}', value: 0}]

  - name: each copy is measured against its own interval
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volume_copy_age_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 0+60x60}
      - {series: 'rook_clusterset_volume_snapshot_interval_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 300x60}
      - {series: 'rook_clusterset_volume_copy_age_seconds{namespace="shop",persistentvolumeclaim="logs",persistentvolume="pv-2",pod="a"}', values: 0+60x60}
      - {series: 'rook_clusterset_volume_snapshot_interval_seconds{namespace="shop",persistentvolumeclaim="logs",persistentvolume="pv-2",pod="a"}', values: 3600x60}
    alert_rule_test:
      - {alertname: VolumeCopyTooOld, eval_time: 20m, exp_alerts: []}
      - alertname: VolumeCopyTooOld
        eval_time: 21m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: &VolumeCopyTooOld
              summary: The copy of a PVC is too old
              description: >-
                The copy of PVC shop/data is more than three snapshot intervals old, so a disaster would lose more data than planned.
                Run "kubectl rook-clusterset volume status" to see whether the cause is the snapshot scheduler in Ceph's mgr, rbd-mirror,
                the link or a slow transfer.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumecopytooold
      - alertname: VolumeCopyTooOld
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeCopyTooOld

  - name: no snapshot arrives for more than a day, and then one does
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volume_copy_age_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 0+60x1799 60x10}
      - {series: 'rook_clusterset_volume_snapshot_interval_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 300x1810}
    alert_rule_test:
      - alertname: VolumeCopyTooOld
        eval_time: 29h
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeCopyTooOld
      - {alertname: VolumeCopyTooOld, eval_time: 30h, exp_alerts: []}

  - name: alerts keep firing while the agent is away, before its first round, and afterwards
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x29 stale}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="problem"}', values: 1x29 stale}
      - {series: 'rook_clusterset_volume_copy_age_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 9000x29 stale}
      - {series: 'rook_clusterset_volume_snapshot_interval_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 300x29 stale}
      - {series: 'rook_clusterset_volume_verification_different{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 1x29 stale}
      - {series: 'rook_clusterset_volume_verification_due_timestamp_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: -90000x29 stale}
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="b"}', values: _x90 0x2 5580+60x30}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="b",state="problem"}', values: _x93 1x30}
      - {series: 'rook_clusterset_volume_copy_age_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="b"}', values: _x93 9000x30}
      - {series: 'rook_clusterset_volume_snapshot_interval_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="b"}', values: _x93 300x30}
      - {series: 'rook_clusterset_volume_verification_different{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="b"}', values: _x93 1x30}
      - {series: 'rook_clusterset_volume_verification_due_timestamp_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="b"}', values: _x93 -90000x30}
    alert_rule_test:
      - alertname: VolumeNotProtected
        eval_time: 91m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeNotProtected
      - alertname: VolumeCopyTooOld
        eval_time: 91m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeCopyTooOld
      - alertname: VolumeCopyDiffers
        eval_time: 91m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: &VolumeCopyDiffers
              summary: The copy of a PVC has wrong data
              description: The last verification found that the copy of PVC shop/data differs from the original. Repair it while both clusters work.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumecopydiffers
      - alertname: VolumeVerificationOverdue
        eval_time: 91m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: &VolumeVerificationOverdue
              summary: The verification of a copy is overdue
              description: The copy of PVC shop/data was due to be verified more than a day ago, so damage to it could go unnoticed.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumeverificationoverdue
      - alertname: VolumeNotProtected
        eval_time: 94m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeNotProtected
      - alertname: VolumeCopyTooOld
        eval_time: 94m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeCopyTooOld
      - alertname: VolumeCopyDiffers
        eval_time: 94m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeCopyDiffers
      - alertname: VolumeVerificationOverdue
        eval_time: 94m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeVerificationOverdue

  - name: an alert resolves if the new agent no longer has the volume
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x29 stale}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="problem"}', values: 1x29 stale}
      - {series: 'rook_clusterset_volume_copy_age_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 9000x29 stale}
      - {series: 'rook_clusterset_volume_snapshot_interval_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 300x29 stale}
      - {series: 'rook_clusterset_volume_verification_different{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 1x29 stale}
      - {series: 'rook_clusterset_volume_verification_due_timestamp_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: -90000x29 stale}
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="b"}', values: _x35 2100+60x30}
    alert_rule_test:
      - {alertname: VolumeNotProtected, eval_time: 35m, exp_alerts: []}
      - {alertname: VolumeCopyTooOld, eval_time: 35m, exp_alerts: []}
      - {alertname: VolumeCopyDiffers, eval_time: 35m, exp_alerts: []}
      - {alertname: VolumeVerificationOverdue, eval_time: 35m, exp_alerts: []}

  - name: a copy differs until it is repaired
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volume_verification_different{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 1x29 0x30}
    alert_rule_test:
      - alertname: VolumeCopyDiffers
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeCopyDiffers
      - {alertname: VolumeCopyDiffers, eval_time: 30m, exp_alerts: []}

  - name: a verification is a day late
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volume_verification_due_timestamp_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 3600x1600}
    alert_rule_test:
      - {alertname: VolumeVerificationOverdue, eval_time: 25h, exp_alerts: []}
      - alertname: VolumeVerificationOverdue
        eval_time: 25h16m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeVerificationOverdue

  - name: recovery points aren't taken, even while the agent is away, until the cause is gone
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x19 stale}
      - {series: 'rook_clusterset_volume_recovery_points_failing{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 1x19 stale}
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="b"}', values: _x30 1800+60x30}
      - {series: 'rook_clusterset_volume_recovery_points_failing{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="b"}', values: _x30 0x30}
    alert_rule_test:
      - {alertname: VolumeRecoveryPointsNotTaken, eval_time: 14m, exp_alerts: []}
      - alertname: VolumeRecoveryPointsNotTaken
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, persistentvolumeclaim: data}
            exp_annotations:
              summary: A PVC isn't getting its recovery points
              description: PVC shop/data isn't getting its recovery points. The PVC's Events in this cluster say why.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumerecoverypointsnottaken
      - {alertname: VolumeRecoveryPointsNotTaken, eval_time: 50m, exp_alerts: []}

  - name: points are deleted early, and then the pool is exhausted
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x30}
      - {series: 'rook_clusterset_volume_recovery_points_deleted_early{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 1 2x20}
      - {series: 'rook_clusterset_recovery_points_pool_exhausted{pool="mirrored",pod="a"}', values: _x5 1x5 stale}
    alert_rule_test:
      - {alertname: VolumePoolExhausted, eval_time: 3m, exp_alerts: []}
      - alertname: VolumeRecoveryPointsDeletedEarly
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, persistentvolumeclaim: data}
            exp_annotations:
              summary: Recovery points were deleted for lack of space
              description: PVC shop/data has lost some recovery points, because its pool was running out of space. The PVC's Events in this cluster list them.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumerecoverypointsdeletedearly
      - alertname: VolumePoolExhausted
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, pool: mirrored}
            exp_annotations:
              summary: A pool with recovery points is almost full
              description: Pool mirrored has less than a tenth of its capacity free, and the volume agent may not delete any more recovery points. Mirroring stops when the pool is full.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumepoolexhausted
      - {alertname: VolumePoolExhausted, eval_time: 15m, exp_alerts: []}

  - name: OpenShift renames the namespace
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volume_state{namespace="rook-ceph",exported_namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",state="unprotected"}', values: 1x30}
    alert_rule_test:
      - alertname: VolumeNotProtected
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: rook-ceph, exported_namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeNotProtected

  - name: the agent disappears
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x9 stale}
    alert_rule_test:
      - {alertname: VolumeAgentMissing, eval_time: 14m, exp_alerts: []}
      - alertname: VolumeAgentMissing
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: &VolumeAgentMissing
              summary: The volume agent isn't working
              description: The volume agent isn't running, can't be scraped, or has stopped completing its rounds. Ceph keeps mirroring, but new PVCs aren't protected, and the other volume alerts of this cluster can't be trusted.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumeagentmissing

  - name: the agent's rounds stop
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 0+60x10 600x30}
    alert_rule_test:
      - {alertname: VolumeAgentMissing, eval_time: 19m, exp_alerts: []}
      - alertname: VolumeAgentMissing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: *VolumeAgentMissing

  - name: the agent never completes a round
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 0x30}
    alert_rule_test:
      - alertname: VolumeAgentMissing
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: *VolumeAgentMissing

  - name: a shadowed volume until it is bound again
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volume_shadowed{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 1x9 stale}
    alert_rule_test:
      - {alertname: VolumeShadowedByNewPVC, eval_time: 0m, exp_alerts: []}
      - alertname: VolumeShadowedByNewPVC
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations:
              summary: A new PVC shadows a mirrored volume
              description: >-
                PVC shop/data in this cluster isn't bound to its mirrored volume, so the application gets an empty volume here instead of its data.
                `kubectl rook-clusterset volume rebind` corrects that, and retains the other volume.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumeshadowedbynewpvc
      - {alertname: VolumeShadowedByNewPVC, eval_time: 10m, exp_alerts: []}

  - name: a pod on the old primary until it has stopped
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_volume_outdated_in_use{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 1x9 stale}
    alert_rule_test:
      - {alertname: VolumeOutdatedInUse, eval_time: 0m, exp_alerts: []}
      - alertname: VolumeOutdatedInUse
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations:
              summary: An application runs on outdated data after a disaster
              description: >-
                A pod in this cluster uses PVC shop/data, although the other cluster has taken it over by force. A resync discards whatever the pod
                writes. Stop the application here.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumeoutdatedinuse
      - {alertname: VolumeOutdatedInUse, eval_time: 10m, exp_alerts: []}

  - name: an outage is one alert, and what is still wrong afterwards has its own
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_agent_peer_up{pod="a"}', values: 1x9 0x49 1x30}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",role="standby",state="protected"}', values: 1x9 stale}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",role="standby",state="problem"}', values: _x10 1x80}
      - {series: 'rook_clusterset_volume_copy_age_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 60x9 120+60x80}
      - {series: 'rook_clusterset_volume_snapshot_interval_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 60x90}
      - {series: 'rook_clusterset_volume_recovery_points_failing{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: 0x9 1x80}
      - {series: 'rook_clusterset_volume_verification_due_timestamp_seconds{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a"}', values: -85800x90}
    alert_rule_test:
      - {alertname: VolumePeerUnreachable, eval_time: 11m, exp_alerts: []}
      - alertname: VolumePeerUnreachable
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: &VolumePeerUnreachable
              summary: The other site is unreachable
              description: >-
                The volume agent can't reach Ceph in the other cluster, so that site or the link to it may be down. Run
                `kubectl rook-clusterset volume status OTHER_CONTEXT THIS_CONTEXT -A` with the kubectl contexts of your two clusters. It
                doesn't change anything, works while a cluster is down, shows how old the copies are, and prints the failover command if you
                need one.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/use/disaster.md
      - {alertname: VolumePeerUnreachable, eval_time: 60m, exp_alerts: []}
      - alertname: VolumeCopyTooOld
        eval_time: 66m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeCopyTooOld
    promql_expr_test:
      - expr: count by (alertname) (last_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 59m
        exp_samples: [{labels: '{alertname="VolumePeerUnreachable"}', value: 1}]

  - name: neither an outage nor a restart of the agent during it resolves an alert
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x39 stale}
      - {series: 'rook_clusterset_agent_peer_up{pod="a"}', values: 1x19 0x19 stale}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",role="standby",state="problem"}', values: 1x39 stale}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="logs",persistentvolume="pv-2",pod="a",role="standby",state="unknown"}', values: _x20 1x19 stale}
    alert_rule_test:
      - alertname: VolumePeerUnreachable
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: *VolumePeerUnreachable
      - alertname: VolumeNotProtected
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeNotProtected

  - name: a link that often fails for a moment doesn't hold back an alert
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_agent_peer_up{pod="a"}', values: 1x3 0 1x3 0 1x3 0 1x3 0}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",role="standby",state="problem"}', values: 1x20}
    alert_rule_test:
      - alertname: VolumeNotProtected
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeNotProtected

  - name: an agent that has never been connected misses no peer
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_agent_last_round_timestamp_seconds{pod="a"}', values: 1+60x2000}
      - {series: 'rook_clusterset_agent_peer_up{pod="a"}', values: 0x30}
      - {series: 'rook_clusterset_volume_state{namespace="shop",persistentvolumeclaim="data",persistentvolume="pv-1",pod="a",role="none",state="unprotected"}', values: 1x30}
    alert_rule_test:
      - {alertname: VolumePeerUnreachable, eval_time: 15m, exp_alerts: []}
      - alertname: VolumeNotProtected
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, persistentvolumeclaim: data}
            exp_annotations: *VolumeNotProtected
