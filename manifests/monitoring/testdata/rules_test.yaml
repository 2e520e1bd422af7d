# Input of `promtool test rules`. A Go test copies the rules to rules.yaml. Each alert has a test case in which it fires, and a similar
# one in which it does not.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: healthy replicas and daemons
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics",instance="1"}', values: 1x240}
      - {series: 'up{job="rook-clusterset-metrics",instance="2"}', values: 1x240}
      - {series: 'leader_election_master_status{name="rook-clusterset-exporter",instance="1"}', values: 1x240}
      - {series: 'leader_election_master_status{name="rook-clusterset-exporter",instance="2"}', values: 0x240}
      - {series: 'rook_clusterset_certificate_expiry_timestamp_seconds{instance="1"}', values: 2592000x240}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mon-a",state="ok",instance="1"}', values: 1x240}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mon-b",state="leaving",instance="1"}', values: 1x240}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mon-c",state="mon_keeps_cluster_ip",instance="1"}', values: 1x240}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mgr-a",state="host_network",instance="1"}', values: 1x240}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="rook-ceph",state="served",instance="1"}', values: 1x240}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="rook-ceph",daemon="",reason="migration_done"}', values: 0x240}
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="patched",reason="rewritten"}', values: 0+5x240}
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="refused",reason="shutting_down"}', values: 0+5x240}
      - {series: 'rook_clusterset_admissions_total{object="mon-endpoints",action="refused",reason="first_mon_stored"}', values: 0 1x240}
      - {series: 'rook_clusterset_resolutions_total{source="GlobalIngressIP",reason="address_resolved"}', values: 0+5x240}
      - {series: 'rook_clusterset_resolutions_total{source="none",reason="no_answer"}', values: 0+5x240}
      - {series: 'rook_clusterset_reloads_total{namespace="rook-ceph"}', values: 0 1 2x240}
    promql_expr_test:
      - expr: count(ALERTS) or vector(0)
        eval_time: 4h
        exp_samples: [{labels: '{}', value: 0}]

  - name: no replica is available
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics",instance="1"}', values: 1x10 0x60}
    alert_rule_test:
      - {alertname: RookClustersetDown, eval_time: 15m, exp_alerts: []}
      - alertname: RookClustersetDown
        eval_time: 17m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No replica of rook-clusterset is available
              description: If none runs, Rook cannot create mons and OSDs. Without the policy rook-clusterset-keep-addresses, it cannot update them either. Running daemons are not affected.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetdown

  - name: one of two replicas is available
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics",instance="1"}', values: 1x60}
      - {series: 'up{job="rook-clusterset-metrics",instance="2"}', values: 0x60}
    alert_rule_test:
      - {alertname: RookClustersetDown, eval_time: 30m, exp_alerts: []}
      - {alertname: RookClustersetReplicaDown, eval_time: 14m, exp_alerts: []}
      - alertname: RookClustersetReplicaDown
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, job: rook-clusterset-metrics, instance: "2"}
            exp_annotations:
              summary: A replica of rook-clusterset is not available
              description: Replica 2 has not answered for 15 minutes. If the last replica fails, Rook cannot create mons and OSDs.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetreplicadown

  - name: no replica is the leader, first for a moment while the Lease changes its holder
    interval: 1m
    input_series:
      - {series: 'leader_election_master_status{name="rook-clusterset-exporter",instance="1"}', values: 1x9 0x30}
      - {series: 'leader_election_master_status{name="rook-clusterset-exporter",instance="2"}', values: 0x12 1x7 0x30}
    alert_rule_test:
      - {alertname: RookClustersetNoLeader, eval_time: 19m, exp_alerts: []}
      - {alertname: RookClustersetNoLeader, eval_time: 24m, exp_alerts: []}
      - alertname: RookClustersetNoLeader
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No replica of rook-clusterset is the leader
              description: New mons are not exported, so Rook cannot create them. Migration and cleanup stop. Running daemons are not affected.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetnoleader

  - name: one of two certificates expires in 20 days
    interval: 5m
    input_series:
      - {series: 'rook_clusterset_certificate_expiry_timestamp_seconds{instance="1"}', values: 1731600x40}
      - {series: 'rook_clusterset_certificate_expiry_timestamp_seconds{instance="2"}', values: 9731600x40}
    alert_rule_test:
      - {alertname: RookClustersetCertificateNotRenewed, eval_time: 1h, exp_alerts: []}
      - {alertname: RookClustersetCertificateExpires, eval_time: 2h10m, exp_alerts: []}
      - alertname: RookClustersetCertificateNotRenewed
        eval_time: 2h10m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The certificate of rook-clusterset was not renewed
              description: It expires in 19d 22h 50m 0s. cert-manager should renew it 30 days before.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetcertificatenotrenewed

  - name: a certificate expires in two days
    interval: 5m
    input_series:
      - {series: 'rook_clusterset_certificate_expiry_timestamp_seconds{instance="1"}', values: 176400x24}
    alert_rule_test:
      - {alertname: RookClustersetCertificateExpires, eval_time: 1h, exp_alerts: []}
      - alertname: RookClustersetCertificateExpires
        eval_time: 1h10m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: The certificate of rook-clusterset expires in less than two days
              description: After that, the API server cannot call the webhook, and Rook cannot create mons and OSDs. Without the policy rook-clusterset-keep-addresses, it cannot update them either.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetcertificateexpires

  - name: both replicas report a drifted mon, and an OSD waits longer than another
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mon-a",state="address_drifted",instance="1"}', values: 1x60}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mon-a",state="address_drifted",instance="2"}', values: 1x60}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-0",state="export_missing",instance="1"}', values: 1x8 _x52}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-0",state="export_not_valid",instance="1"}', values: _x8 1x52}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-1",state="export_not_valid",instance="1"}', values: 1x8 _x52}
    alert_rule_test:
      - alertname: RookClustersetMonDrifted
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: rook-ceph, daemon: rook-ceph-mon-a}
            exp_annotations:
              summary: A mon advertises another global IP than its ServiceExport has
              description: Peers cannot reach rook-ceph-mon-a in rook-ceph, or reach another daemon at its address.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetmondrifted
      - alertname: RookClustersetGlobalIPNotAdvertised
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: rook-ceph, daemon: rook-ceph-osd-0}
            exp_annotations:
              summary: A daemon does not advertise its global IP
              description: Peers may be unable to reach rook-ceph-osd-0 in rook-ceph. Run `rook-clusterset status -n rook-ceph`.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetglobalipnotadvertised

  - name: the network stops to serve the global IPs of two clusters, one of which loses its quorum
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_condition{namespace="rook-ceph",cluster="one",type="MonsReachable",reason="MonsReachable",instance="1"}', values: 1x10 _x20}
      - {series: 'rook_clusterset_condition{namespace="rook-ceph",cluster="one",type="MonsReachable",reason="MonsUnreachable",instance="1"}', values: _x11 0x19}
      - {series: 'rook_clusterset_condition{namespace="rook-two",cluster="two",type="MonsReachable",reason="QuorumEndangered",instance="1"}', values: _x11 0x19}
      - {series: 'rook_clusterset_condition{namespace="rook-two",cluster="two",type="Ready",reason="QuorumEndangered",instance="1"}', values: _x11 0x19}
    alert_rule_test:
      - {alertname: RookClustersetMonsUnreachable, eval_time: 10m, exp_alerts: []}
      - alertname: RookClustersetMonsUnreachable
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: rook-ceph, cluster: one, reason: MonsUnreachable}
            exp_annotations:
              summary: Mons do not answer at their global IPs
              description: 'CephCluster one in rook-ceph: peers cannot use the mons, which still have their quorum.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetmonsunreachable
          - exp_labels: {severity: critical, namespace: rook-two, cluster: two, reason: QuorumEndangered}
            exp_annotations:
              summary: Mons do not answer at their global IPs
              description: 'CephCluster two in rook-two: the mons can lose their quorum.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetmonsunreachable

  - name: an unsupported CephCluster, and ServiceExports in a disabled namespace
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="rook-ceph",state="network_unsupported",instance="1"}', values: 1x90}
      - {series: 'rook_clusterset_exports_in_disabled_namespace{namespace="rook-old",instance="1"}', values: 6x90}
      - {series: 'rook_clusterset_exports_in_disabled_namespace{namespace="rook-old",instance="2"}', values: 6x90}
    alert_rule_test:
      - {alertname: RookClustersetExportsInDisabledNamespace, eval_time: 59m, exp_alerts: []}
      - alertname: RookClustersetClusterSkipped
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: rook-ceph, cluster: rook-ceph, state: network_unsupported}
            exp_annotations:
              summary: rook-clusterset skips a CephCluster in an enabled namespace
              description: 'rook-ceph in rook-ceph: network_unsupported.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetclusterskipped
      - alertname: RookClustersetExportsInDisabledNamespace
        eval_time: 61m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: rook-old}
            exp_annotations:
              summary: Mons or OSDs are exported in a disabled namespace
              description: rook-old has 6 ServiceExports. The addresses of their daemons are no longer updated.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetexportsindisablednamespace

  - name: one migration waits for a recent status, another is disabled
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="rook-ceph",daemon="",reason="status_old"}', values: 0x240}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-two",cluster="two",daemon="",reason="migration_off"}', values: 0x240}
    alert_rule_test:
      - {alertname: RookClustersetMigrationStuck, eval_time: 120m, exp_alerts: []}
      - alertname: RookClustersetMigrationStuck
        eval_time: 3h
        exp_alerts:
          - exp_labels: {severity: warning, namespace: rook-ceph, cluster: rook-ceph, reason: status_old}
            exp_annotations:
              summary: The migration of a CephCluster does not continue
              description: 'rook-ceph in rook-ceph has waited for 3h 0m 0s: status_old.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetmigrationstuck

  - name: counters that increase all the time
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_reloads_total{namespace="rook-ceph"}', values: 0+0.2x240}
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="refused",reason="export_not_valid"}', values: 0+1x240}
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="refused",reason="too_many_held"}', values: 0+1x240}
      - {series: 'rook_clusterset_admissions_total{object="ceph-config",action="allowed",reason="internal_fault"}', values: 0+1x240}
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="rejected",reason="body_rejected"}', values: 0+1x240}
      - {series: 'rook_clusterset_resolutions_total{source="none",reason="sources_disagree"}', values: 0+1x240}
    alert_rule_test:
      - alertname: RookClustersetMonEndpointsReloadedTooOften
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, namespace: rook-ceph}
            exp_annotations:
              summary: Rook was requested too often to read its mon endpoints again
              description: Rook still has outdated mon addresses of rook-ceph in memory.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetmonendpointsreloadedtoooften
      - alertname: RookClustersetDaemonsRejected
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, reason: export_not_valid}
            exp_annotations:
              summary: Rook cannot create a mon or OSD
              description: 'The webhook repeatedly rejects new mons or OSDs: export_not_valid.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetdaemonsrejected
      - alertname: RookClustersetTooManyHeld
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Too many new mons and OSDs wait for a global IP
              description: Rook retries after 10 s. Most likely, the MCS implementation is slow or allocates no addresses.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersettoomanyheld
      - alertname: RookClustersetInternalError
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, object: ceph-config}
            exp_annotations:
              summary: rook-clusterset had an internal error during admission
              description: An object (ceph-config) was stored without changes, or was rejected.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetinternalerror
      - alertname: RookClustersetInvalidRequests
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, reason: body_rejected}
            exp_annotations:
              summary: The webhook receives invalid requests
              description: 'It rejects them: body_rejected. Most likely, another client than the API server sends them.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetinvalidrequests
      - alertname: RookClustersetAddressRejected
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, source: none, reason: sources_disagree}
            exp_annotations:
              summary: A source reports a global IP that fails the checks
              description: 'Source: none. Reason: sources_disagree.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetaddressrejected

  - name: counters that increase rarely
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics",instance="1"}', values: 1x240}
      - {series: 'rook_clusterset_reloads_total{namespace="rook-ceph"}', values: 0+0.02x240}
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="refused",reason="export_not_valid"}', values: 0x60 1x180}
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="refused",reason="too_many_held"}', values: 0x60 3x180}
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="rejected",reason="too_busy"}', values: 0x60 1x180}
      - {series: 'rook_clusterset_resolutions_total{source="none",reason="sources_disagree"}', values: 0x60 2x180}
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) or vector(0)
        eval_time: 80m
        exp_samples: [{labels: '{}', value: 0}]

  - name: a cluster is rolled back
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",state="rolled_back"}', values: 1x200}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mon-a",state="at_cluster_ip"}', values: 1x200}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-0",state="export_missing"}', values: 1x200}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="one",daemon="",reason="rolled_back"}', values: 0x200}
    promql_expr_test:
      - {expr: 'ALERTS{namespace="rook-ceph"}', eval_time: 3h, exp_samples: []}

  - name: a mon moves for five minutes, and then the move is stuck for changing reasons
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mon-a",state="mon_moving"}', values: 1x30}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="one",daemon="rook-ceph-mon-a",reason="mon_moving"}', values: 0x5 stale}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="one",daemon="rook-ceph-mon-a",reason="mon_unreachable"}', values: _x6 0 stale}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="one",daemon="rook-ceph-mon-a",reason="mon_waits_for_quorum"}', values: _x7 0 stale}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="one",daemon="rook-ceph-mon-a",reason="move_unconfirmed"}', values: _x8 0 stale}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="one",daemon="rook-ceph-mon-a",reason="no_quorum"}', values: _x9 0 stale}
    promql_expr_test:
      - {expr: 'ALERTS{namespace="rook-ceph",alertstate="firing"}', eval_time: 7m, exp_samples: []}
    alert_rule_test:
      - alertname: RookClustersetMonMoveStuck
        eval_time: 8m
        exp_alerts: &stuck
          - exp_labels: {severity: critical, namespace: rook-ceph, cluster: one}
            exp_annotations:
              summary: A mon cannot move to its new address
              description: A mon of one in rook-ceph can be down or unreachable. Run `rook-clusterset status -n rook-ceph`.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetmonmovestuck
      - {alertname: RookClustersetMonMoveStuck, eval_time: 9m, exp_alerts: *stuck}
      - {alertname: RookClustersetMonMoveStuck, eval_time: 10m, exp_alerts: []}
