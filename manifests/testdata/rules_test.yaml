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
      - {series: 'rook_clusterset_webhook_reachable{instance="1"}', values: 1x240}
      - {series: 'leader_election_master_status{name="rook-clusterset-exporter",instance="1"}', values: 1x240}
      - {series: 'leader_election_master_status{name="rook-clusterset-exporter",instance="2"}', values: 0x240}
      - {series: 'rook_clusterset_certificate_expiry_timestamp_seconds{instance="1"}', values: 2592000x240}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mon-a",class="healthy",state="ok",instance="1"}', values: 1x240}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mon-b",class="healthy",state="leaving",instance="1"}', values: 1x240}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mon-c",class="in_progress",state="mon_keeps_cluster_ip",instance="1"}', values: 1x240}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mgr-a",class="healthy",state="host_network",instance="1"}', values: 1x240}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="rook-ceph",class="healthy",state="served",instance="1"}', values: 1x240}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="rook-ceph",daemon="",reason="migration_done"}', values: 0x240}
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="patched",reason="rewritten"}', values: 0+5x240}
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="refused",reason="shutting_down"}', values: 0+5x240}
      - {series: 'rook_clusterset_admissions_total{object="mon-endpoints",action="refused",reason="first_mon_stored"}', values: 0 1x240}
    promql_expr_test:
      - expr: count(ALERTS) or vector(0)
        eval_time: 4h
        exp_samples: [{labels: '{}', value: 0}]

  - name: no replica is available
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics",instance="1"}', values: 1x10 0x60}
    alert_rule_test:
      - {alertname: RookClustersetManagerUnhealthy, eval_time: 15m, exp_alerts: []}
      - alertname: RookClustersetManagerUnhealthy
        eval_time: 17m
        exp_alerts:
          - exp_labels: {severity: critical, cause: down}
            exp_annotations:
              summary: The manager of rook-clusterset is down
              description: Prometheus cannot scrape any pod of the manager. If none runs, Rook cannot create mons and OSDs. Without the policy rook-clusterset-keep-addresses, it cannot update them either. Running daemons are not affected.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmanagerunhealthy
    promql_expr_test:
      - {expr: 'ALERTS{cause="webhook_unreachable"}', eval_time: 60m, exp_samples: []}

  - name: the manager and its ServiceMonitor are removed
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics",instance="1"}', values: 1x10 stale}
    promql_expr_test:
      - expr: count by (alertname, cause) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="RookClustersetManagerUnhealthy",cause="down"}', value: 1}]

  - name: the API server cannot call the webhook for a moment, then never, then every other time
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics"}', values: 1x240}
      - {series: 'rook_clusterset_webhook_reachable{instance="1"}', values: 1x4 0 1x13 0x9 1 0 1 0 1 0 1 0 1 0 1x10}
      - {series: 'rook_clusterset_webhook_reachable{instance="2"}', values: 1x19 0x9 1x20}
    alert_rule_test:
      - {alertname: RookClustersetManagerUnhealthy, eval_time: 7m, exp_alerts: []}
      - {alertname: RookClustersetManagerUnhealthy, eval_time: 24m, exp_alerts: []}
      - alertname: RookClustersetManagerUnhealthy
        eval_time: 26m
        exp_alerts:
          - exp_labels: {severity: critical, cause: webhook_unreachable}
            exp_annotations:
              summary: The heartbeat doesn't reach the webhook of rook-clusterset
              description: 'Unless only the heartbeat is blocked, Rook cannot create mons and OSDs, or creates them without global IPs. Running daemons are not affected. Run `kubectl rook-clusterset check`.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmanagerunhealthy
      - alertname: RookClustersetManagerUnhealthy
        eval_time: 38m
        exp_alerts:
          - exp_labels: {severity: critical, cause: webhook_unreachable}
            exp_annotations:
              summary: The heartbeat doesn't reach the webhook of rook-clusterset
              description: 'Unless only the heartbeat is blocked, Rook cannot create mons and OSDs, or creates them without global IPs. Running daemons are not affected. Run `kubectl rook-clusterset check`.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmanagerunhealthy
      - {alertname: RookClustersetManagerUnhealthy, eval_time: 45m, exp_alerts: []}

  - name: the API server denies the heartbeat
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics"}', values: 1x240}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 4m, exp_samples: []}
      - expr: count by (alertname, cause) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="RookClustersetManagerUnhealthy",cause="webhook_unreachable"}', value: 1}

  - name: one of two replicas is available
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_webhook_reachable', values: 1x240}
      - {series: 'up{job="rook-clusterset-metrics",instance="1"}', values: 1x60}
      - {series: 'up{job="rook-clusterset-metrics",instance="2"}', values: 0x60}
    alert_rule_test:
      - {alertname: RookClustersetManagerUnhealthy, eval_time: 30m, exp_alerts: []}

  - name: no replica is the leader, first for a moment while the Lease changes its holder
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics"}', values: 1x240}
      - {series: 'rook_clusterset_webhook_reachable', values: 1x240}
      - {series: 'leader_election_master_status{name="rook-clusterset-exporter",instance="1"}', values: 1x9 0x30}
      - {series: 'leader_election_master_status{name="rook-clusterset-exporter",instance="2"}', values: 0x12 1x7 0x30}
    alert_rule_test:
      - {alertname: RookClustersetManagerUnhealthy, eval_time: 19m, exp_alerts: []}
      - {alertname: RookClustersetManagerUnhealthy, eval_time: 24m, exp_alerts: []}
      - alertname: RookClustersetManagerUnhealthy
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: critical, cause: no_leader}
            exp_annotations:
              summary: No pod of the manager is the leader
              description: New mons are not exported, so Rook cannot create them. Migration and cleanup stop. Running daemons are not affected.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmanagerunhealthy

  - name: one of two certificates expires in two weeks
    interval: 5m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics"}', values: 1x240}
      - {series: 'rook_clusterset_webhook_reachable', values: 1x240}
      - {series: 'rook_clusterset_certificate_expiry_timestamp_seconds{instance="1"}', values: 1213200x24}
      - {series: 'rook_clusterset_certificate_expiry_timestamp_seconds{instance="2"}', values: 9731600x24}
    alert_rule_test:
      - {alertname: RookClustersetManagerUnhealthy, eval_time: 1h, exp_alerts: []}
      - alertname: RookClustersetManagerUnhealthy
        eval_time: 1h10m
        exp_alerts:
          - exp_labels: {severity: critical, cause: certificate_expires}
            exp_annotations:
              summary: The certificate of rook-clusterset expires in less than two weeks
              description: After that, the API server cannot call the webhook, and Rook cannot create mons and OSDs. Without the policy rook-clusterset-keep-addresses, it cannot update them either.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmanagerunhealthy

  - name: both replicas report a drifted mon, which does not answer
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics"}', values: 1x240}
      - {series: 'rook_clusterset_webhook_reachable', values: 1x240}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mon-a",class="unhealthy",state="address_drifted",instance="1"}', values: 1x60}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mon-a",class="unhealthy",state="address_drifted",instance="2"}', values: 1x60}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="unhealthy",state="mons_unreachable"}', values: 1x20 stale}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="unhealthy",state="quorum_endangered"}', values: _x21 1x20}
    alert_rule_test:
      - alertname: RookClustersetMonsUnreachable
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, cause: address_drifted, namespace: rook-ceph, daemon: rook-ceph-mon-a}
            exp_annotations:
              summary: A mon advertises another global IP than its ServiceExport has
              description: 'Peers cannot reach rook-ceph-mon-a in rook-ceph, or reach another daemon at its address.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmonsunreachable
    promql_expr_test:
      - expr: count by (alertname, cause) (ALERTS)
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="RookClustersetMonsUnreachable",cause="address_drifted"}', value: 1}
      - expr: count by (alertname, cause) (ALERTS)
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RookClustersetMonsUnreachable",cause="address_drifted"}', value: 1}
          - {labels: '{alertname="RookClustersetMonsUnreachable",cause="quorum_endangered"}', value: 1}

  - name: two OSDs are unhealthy in changing states, and the webhook rejects one
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics"}', values: 1x240}
      - {series: 'rook_clusterset_webhook_reachable', values: 1x240}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-0",class="unhealthy",state="dns_failed"}', values: 1x2 stale}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-0",class="unhealthy",state="no_answer"}', values: _x3 1x57}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-1",class="unhealthy",state="no_answer",instance="1"}', values: 1x60}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-1",class="unhealthy",state="no_answer",instance="2"}', values: 1x60}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-2",class="in_progress",state="export_missing"}', values: 1x60}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-3",class="unknown",state="source_unreadable"}', values: 1x60}
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="refused",reason="no_answer"}', values: 0+1x60}
    alert_rule_test:
      - {alertname: RookClustersetClusterUnhealthy, eval_time: 4m, exp_alerts: []}
      - alertname: RookClustersetClusterUnhealthy
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, cause: daemons_unhealthy, namespace: rook-ceph}
            exp_annotations:
              summary: Daemons have a problem with their global IPs
              description: 'Unhealthy daemons in rook-ceph: 2. Peers may be unable to reach them. Run `kubectl rook-clusterset status -n rook-ceph`.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetclusterunhealthy
    promql_expr_test:
      - expr: count by (alertname, cause) (ALERTS)
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="RookClustersetClusterUnhealthy",cause="daemons_unhealthy"}', value: 1}

  - name: on OpenShift, the problem of one namespace does not hide that of another
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_daemon_state{namespace="rook-clusterset",exported_namespace="openshift-storage",daemon="rook-ceph-osd-0",class="unhealthy",state="no_answer"}', values: 1x60}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-clusterset",exported_namespace="rook-two",cluster="one",class="unhealthy",state="range_invalid"}', values: 1x60}
    alert_rule_test:
      - alertname: RookClustersetClusterUnhealthy
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, cause: daemons_unhealthy, namespace: rook-clusterset, exported_namespace: openshift-storage}
            exp_annotations:
              summary: Daemons have a problem with their global IPs
              description: 'Unhealthy daemons in openshift-storage: 1. Peers may be unable to reach them. Run `kubectl rook-clusterset status -n openshift-storage`.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetclusterunhealthy

  - name: the network stops to serve the global IPs of two clusters, one of which loses its quorum
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="healthy",state="served",instance="1"}', values: 1x10 _x20}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="unhealthy",state="mons_unreachable",instance="1"}', values: _x11 1x19}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-two",cluster="two",class="unhealthy",state="quorum_endangered",instance="1"}', values: _x11 1x19}
    alert_rule_test:
      - {alertname: RookClustersetMonsUnreachable, eval_time: 10m, exp_alerts: []}
      - alertname: RookClustersetMonsUnreachable
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: rook-ceph, cluster: one, cause: mons_unreachable}
            exp_annotations:
              summary: Mons do not answer at their global IPs
              description: 'CephCluster one in rook-ceph: peers cannot use the mons, which still have their quorum.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmonsunreachable
          - exp_labels: {severity: critical, namespace: rook-two, cluster: two, cause: quorum_endangered}
            exp_annotations:
              summary: Mons do not answer at their global IPs
              description: 'CephCluster two in rook-two: the mons can lose their quorum.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmonsunreachable

  - name: an invalid range blocks daemons and the migration
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics"}', values: 1x240}
      - {series: 'rook_clusterset_webhook_reachable', values: 1x240}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="unhealthy",state="range_invalid"}', values: 1x60}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="unhealthy",state="migration_stuck"}', values: 1x60}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-0",class="unhealthy",state="range_invalid"}', values: 1x60}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-1",class="unhealthy",state="range_invalid"}', values: 1x60}
    alert_rule_test:
      - {alertname: RookClustersetClusterUnhealthy, eval_time: 14m, exp_alerts: []}
      - alertname: RookClustersetClusterUnhealthy
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: rook-ceph, cluster: one, cause: range_invalid}
            exp_annotations:
              summary: A CephCluster or its namespace has a problem with global IPs
              description: 'one in rook-ceph: range_invalid. Run `kubectl rook-clusterset status -n rook-ceph`.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetclusterunhealthy
    promql_expr_test:
      - expr: count by (alertname, cause) (ALERTS)
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="RookClustersetClusterUnhealthy",cause="range_invalid"}', value: 1}

  - name: an invalid setting does not hide an unhealthy daemon
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics"}', values: 1x240}
      - {series: 'rook_clusterset_webhook_reachable', values: 1x240}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="unhealthy",state="setting_invalid"}', values: 1x60}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-0",class="unhealthy",state="no_answer"}', values: 1x60}
    promql_expr_test:
      - expr: count by (alertname, cause) (ALERTS)
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="RookClustersetClusterUnhealthy",cause="setting_invalid"}', value: 1}
          - {labels: '{alertname="RookClustersetClusterUnhealthy",cause="daemons_unhealthy"}', value: 1}

  - name: an invalid record of a peer hides neither an unhealthy daemon nor a stuck migration
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="unhealthy",state="peer_record_invalid"}', values: 1x60}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-0",class="unhealthy",state="no_answer"}', values: 1x60}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-two",cluster="one",class="unhealthy",state="peer_record_invalid"}', values: 1x60}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-two",cluster="one",class="unhealthy",state="migration_stuck"}', values: 1x60}
    promql_expr_test:
      - expr: count by (alertname, cause) (ALERTS{cause=~"daemons_unhealthy|migration_stuck"})
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="RookClustersetClusterUnhealthy",cause="daemons_unhealthy"}', value: 1}
          - {labels: '{alertname="RookClustersetClusterUnhealthy",cause="migration_stuck"}', value: 1}

  - name: one peer token has lost its mons, one has an old key, or at most one mon that still exists, and one is current
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_condition{namespace="rook-ceph",cluster="one",type="PeersUpToDate",reason="PeerTokenOutdated"}', values: 0x60}
      - {series: 'rook_clusterset_condition{namespace="rook-two",cluster="one",type="PeersUpToDate",reason="PeerTokenOutdated"}', values: 0x60}
      - {series: 'rook_clusterset_condition{namespace="rook-three",cluster="one",type="PeersUpToDate",reason="Ok"}', values: 1x60}
    alert_rule_test:
      - {alertname: RookClustersetPeerTokenOutdated, eval_time: 14m, exp_alerts: []}
      - alertname: RookClustersetPeerTokenOutdated
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: rook-ceph, cluster: one, reason: PeerTokenOutdated}
            exp_annotations:
              summary: A peer has an outdated token, so mirroring is at risk
              description: 'A token of one in rook-ceph has an old key, or at most one mon that still exists. Mirroring can stop when the mirror daemon of the peer restarts. Run `kubectl rook-clusterset connect` again.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetpeertokenoutdated
          - exp_labels: {severity: warning, namespace: rook-two, cluster: one, reason: PeerTokenOutdated}
            exp_annotations:
              summary: A peer has an outdated token, so mirroring is at risk
              description: 'A token of one in rook-two has an old key, or at most one mon that still exists. Mirroring can stop when the mirror daemon of the peer restarts. Run `kubectl rook-clusterset connect` again.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetpeertokenoutdated

  - name: ServiceExports in a disabled namespace
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_exports_in_disabled_namespace{namespace="rook-old",instance="1"}', values: 6x90}
      - {series: 'rook_clusterset_exports_in_disabled_namespace{namespace="rook-old",instance="2"}', values: 6x90}
    alert_rule_test:
      - {alertname: RookClustersetExportsInDisabledNamespace, eval_time: 59m, exp_alerts: []}
      - alertname: RookClustersetExportsInDisabledNamespace
        eval_time: 61m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: rook-old}
            exp_annotations:
              summary: Mons or OSDs are exported in a disabled namespace
              description: 'rook-old has 6 ServiceExports. The addresses of their daemons are no longer updated.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetexportsindisablednamespace

  - name: a migration makes progress, is paused, and gets stuck
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics"}', values: 1x240}
      - {series: 'rook_clusterset_webhook_reachable', values: 1x240}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-0",class="in_progress",state="not_advertised"}', values: 1x240}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-1",class="in_progress",state="not_advertised"}', values: 1x240}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="in_progress",state="migrating"}', values: 1x30 stale}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="in_progress",state="migration_off"}', values: _x31 1x178 stale}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="unhealthy",state="migration_stuck"}', values: _x210 1x30}
    alert_rule_test:
      - alertname: RookClustersetClusterUnhealthy
        eval_time: 4h
        exp_alerts:
          - exp_labels: {severity: warning, cause: migration_stuck, namespace: rook-ceph, cluster: one}
            exp_annotations:
              summary: The migration of a CephCluster does not continue
              description: 'The migration or rollback of one in rook-ceph is stuck. Run `kubectl rook-clusterset status -n rook-ceph`.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetclusterunhealthy
    promql_expr_test:
      - expr: count by (alertname, cause) (ALERTS)
        eval_time: 30m
        exp_samples: []
      - expr: count by (alertname, cause) (ALERTS)
        eval_time: 200m
        exp_samples: []
      - expr: count by (alertname, cause) (ALERTS)
        eval_time: 4h
        exp_samples:
          - {labels: '{alertname="RookClustersetClusterUnhealthy",cause="migration_stuck"}', value: 1}

  - name: a migration is stuck because a moved mon does not answer
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics"}', values: 1x240}
      - {series: 'rook_clusterset_webhook_reachable', values: 1x240}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="unhealthy",state="migration_stuck"}', values: 1x60}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="one",reason="mon_unreachable"}', values: 0x60}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="unhealthy",state="mons_unreachable"}', values: 1x60}
    promql_expr_test:
      - expr: count by (alertname, cause) (ALERTS)
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="RookClustersetMonsUnreachable",cause="move_stuck"}', value: 1}

  - name: one internal error
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics"}', values: 1x240}
      - {series: 'rook_clusterset_webhook_reachable', values: 1x240}
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="refused",reason="internal_fault"}', values: 0x10 1x50}
    promql_expr_test:
      - expr: count by (alertname, cause) (ALERTS)
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname, cause) (ALERTS)
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="RookClustersetInternalError"}', value: 1}
      - expr: count by (alertname, cause) (ALERTS)
        eval_time: 30m
        exp_samples: []

  - name: counters that increase all the time
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="refused",reason="export_not_valid"}', values: 0+1x240}
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="refused",reason="too_many_held"}', values: 0+1x240}
      - {series: 'rook_clusterset_admissions_total{object="ceph-config",action="allowed",reason="internal_fault"}', values: 0+1x240}
    alert_rule_test:
      - alertname: RookClustersetRookBlocked
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, cause: repeated_rejections, reason: export_not_valid}
            exp_annotations:
              summary: Rook cannot create a mon or OSD
              description: 'The webhook repeatedly rejects new mons or OSDs: export_not_valid.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetrookblocked
          - exp_labels: {severity: warning, cause: repeated_rejections, reason: too_many_held}
            exp_annotations:
              summary: Rook cannot create a mon or OSD
              description: 'The webhook repeatedly rejects new mons or OSDs: too_many_held.'
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetrookblocked
      - alertname: RookClustersetInternalError
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, object: ceph-config}
            exp_annotations:
              summary: rook-clusterset had an internal error during admission
              description: An object (ceph-config) was stored without changes, or was rejected.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetinternalerror

  - name: the mon endpoints are rejected, but no cluster reports it
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_admissions_total{object="mon-endpoints",action="refused",reason="endpoint_unknown"}', values: 0+1x60}
      - {series: 'rook_clusterset_admissions_total{object="mon-endpoints",action="refused",reason="first_mon_stored"}', values: 0+1x60}
    promql_expr_test:
      - expr: count by (alertname, cause, reason) (ALERTS{alertstate="firing",reason!=""})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="RookClustersetRookBlocked",cause="repeated_rejections",reason="endpoint_unknown"}', value: 1}]

  - name: Rook can't replace a mon for half an hour
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics"}', values: 1x240}
      - {series: 'rook_clusterset_webhook_reachable', values: 1x240}
      - {series: 'rook_clusterset_admissions_total{object="mon-endpoints",action="refused",reason="endpoint_unknown"}', values: 0+1x30 30x200}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="in_progress",state="rook_blocked"}', values: 1x4 stale}
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="unhealthy",state="rook_blocked"}', values: _x5 1x25 stale}
    alert_rule_test:
      - alertname: RookClustersetRookBlocked
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, cause: rook_blocked, namespace: rook-ceph, cluster: one}
            exp_annotations:
              summary: rook-clusterset keeps Rook from creating a mon or an OSD
              description: Rook can't repair or grow CephCluster one in rook-ceph. Run `kubectl rook-clusterset status -n rook-ceph` to see the cause.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetrookblocked
    promql_expr_test:
      - expr: count by (alertname, cause) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 2h
        exp_samples: [{labels: '{alertname="RookClustersetRookBlocked",cause="rook_blocked"}', value: 1}]
      - {expr: ALERTS, eval_time: 32m, exp_samples: []}

  - name: counters that increase rarely
    interval: 1m
    input_series:
      - {series: 'up{job="rook-clusterset-metrics",instance="1"}', values: 1x240}
      - {series: 'rook_clusterset_webhook_reachable{instance="1"}', values: 1x240}
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="refused",reason="export_not_valid"}', values: 0x60 1x180}
      - {series: 'rook_clusterset_admissions_total{object="deployment",action="refused",reason="too_many_held"}', values: 0x60 3x180}
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) or vector(0)
        eval_time: 80m
        exp_samples: [{labels: '{}', value: 0}]

  - name: a cluster is rolled back
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_cluster_state{namespace="rook-ceph",cluster="one",class="healthy",state="rolled_back"}', values: 1x200}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mon-a",class="healthy",state="at_cluster_ip"}', values: 1x200}
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-osd-0",class="healthy",state="rolled_back"}', values: 1x200}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="one",daemon="",reason="rolled_back"}', values: 0x200}
    promql_expr_test:
      - {expr: 'ALERTS{namespace="rook-ceph"}', eval_time: 3h, exp_samples: []}

  - name: a mon moves for five minutes, and then the move is stuck for changing reasons
    interval: 1m
    input_series:
      - {series: 'rook_clusterset_daemon_state{namespace="rook-ceph",daemon="rook-ceph-mon-a",class="in_progress",state="mon_moving"}', values: 1x30}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="one",daemon="rook-ceph-mon-a",reason="mon_moving"}', values: 0x5 stale}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="one",daemon="rook-ceph-mon-a",reason="mon_unreachable"}', values: _x6 0 stale}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="one",daemon="rook-ceph-mon-a",reason="mon_waits_for_quorum"}', values: _x7 0 stale}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="one",daemon="rook-ceph-mon-a",reason="move_unconfirmed"}', values: _x8 0 stale}
      - {series: 'rook_clusterset_migration_step_timestamp_seconds{namespace="rook-ceph",cluster="one",daemon="rook-ceph-mon-a",reason="no_quorum"}', values: _x9 0 stale}
    promql_expr_test:
      - {expr: 'ALERTS{namespace="rook-ceph",alertstate="firing"}', eval_time: 7m, exp_samples: []}
    alert_rule_test:
      - alertname: RookClustersetMonsUnreachable
        eval_time: 8m
        exp_alerts: &stuck
          - exp_labels: {severity: critical, cause: move_stuck, namespace: rook-ceph, cluster: one}
            exp_annotations:
              summary: A mon cannot move to its new address
              description: A mon of one in rook-ceph can be down or unreachable. Run `kubectl rook-clusterset status -n rook-ceph`.
              runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmonsunreachable
      - {alertname: RookClustersetMonsUnreachable, eval_time: 9m, exp_alerts: *stuck}
      - {alertname: RookClustersetMonsUnreachable, eval_time: 10m, exp_alerts: []}
