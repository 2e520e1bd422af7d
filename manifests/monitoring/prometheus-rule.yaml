# docs/alerts.md has the runbook of each alert. Critical alerts mean that a daemon cannot be reached, or that Rook cannot create one.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: rook-clusterset
  namespace: rook-clusterset
spec:
  groups:
    - name: rook-clusterset-serving
      rules:
        - alert: RookClustersetDown
          expr: absent(up{job="rook-clusterset-metrics"} == 1)
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: No replica of rook-clusterset is available
            description: If none runs, Rook cannot create mons and OSDs. Without the policy rook-clusterset-keep-addresses, it cannot update them either. Running daemons are not affected.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetdown
        - alert: RookClustersetReplicaDown
          expr: up{job="rook-clusterset-metrics"} == 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: A replica of rook-clusterset is not available
            description: 'Replica {{ $labels.instance }} has not answered for 15 minutes. If the last replica fails, Rook cannot create mons and OSDs.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetreplicadown
        - alert: RookClustersetNoLeader
          expr: sum(leader_election_master_status{name="rook-clusterset-exporter"}) == 0
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: No replica of rook-clusterset is the leader
            description: New mons are not exported, so Rook cannot create them. Migration and cleanup stop. Running daemons are not affected.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetnoleader
        - alert: RookClustersetCertificateNotRenewed
          expr: min(rook_clusterset_certificate_expiry_timestamp_seconds) - time() < 20 * 86400
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: The certificate of rook-clusterset was not renewed
            description: It expires in {{ $value | humanizeDuration }}. cert-manager should renew it 30 days before.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetcertificatenotrenewed
        - alert: RookClustersetCertificateExpires
          expr: min(rook_clusterset_certificate_expiry_timestamp_seconds) - time() < 2 * 86400
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: The certificate of rook-clusterset expires in less than two days
            description: After that, the API server cannot call the webhook, and Rook cannot create mons and OSDs. Without the policy rook-clusterset-keep-addresses, it cannot update them either.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetcertificateexpires
    - name: rook-clusterset-daemons
      rules:
        - alert: RookClustersetMonDrifted
          expr: max by (namespace, daemon) (rook_clusterset_daemon_state{state="address_drifted"}) == 1
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: A mon advertises another global IP than its ServiceExport has
            description: 'Peers cannot reach {{ $labels.daemon }} in {{ $labels.namespace }}, or reach another daemon at its address.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetmondrifted
        - alert: RookClustersetMonsUnreachable
          expr: max by (namespace, cluster, reason) (rook_clusterset_condition{type="MonsReachable"}) == 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: Mons do not answer at their global IPs
            description: >-
              CephCluster {{ $labels.cluster }} in {{ $labels.namespace }}: {{ if eq $labels.reason "QuorumEndangered" }}the mons can lose their
              quorum{{ else }}peers cannot use the mons, which still have their quorum{{ end }}.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetmonsunreachable
        - alert: RookClustersetGlobalIPNotAdvertised
          # The excluded states need no action, or have an alert of their own. After a rollback, no daemon should have a global IP.
          expr: >-
            max by (namespace, daemon) (rook_clusterset_daemon_state{state!~"ok|leaving|mon_keeps_cluster_ip|at_cluster_ip|address_drifted"}
            unless rook_clusterset_daemon_state{state="host_network",daemon=~"rook-ceph-(mds|mgr)-.*"}
            unless on (namespace) rook_clusterset_cluster_state{state="rolled_back"}) == 1
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: A daemon does not advertise its global IP
            description: 'Peers may be unable to reach {{ $labels.daemon }} in {{ $labels.namespace }}. Run `rook-clusterset status -n {{ $labels.namespace }}`.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetglobalipnotadvertised
        - alert: RookClustersetClusterSkipped
          expr: max by (namespace, cluster, state) (rook_clusterset_cluster_state{state!~"served|rolled_back"}) == 1
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: rook-clusterset skips a CephCluster in an enabled namespace
            description: '{{ $labels.cluster }} in {{ $labels.namespace }}: {{ $labels.state }}.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetclusterskipped
        - alert: RookClustersetExportsInDisabledNamespace
          expr: max by (namespace) (rook_clusterset_exports_in_disabled_namespace) > 0
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: Mons or OSDs are exported in a disabled namespace
            description: '{{ $labels.namespace }} has {{ $value }} ServiceExports. The addresses of their daemons are no longer updated.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetexportsindisablednamespace
        - alert: RookClustersetMigrationStuck
          expr: >-
            time() - max by (namespace, cluster, daemon, reason)
            (rook_clusterset_migration_step_timestamp_seconds{reason!~"migration_(done|off)|rolled_back"}) > 2 * 3600
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The migration of a CephCluster does not continue
            description: '{{ $labels.cluster }} in {{ $labels.namespace }} has waited for {{ $value | humanizeDuration }}: {{ $labels.reason }}{{ with $labels.daemon }} ({{ . }}){{ end }}.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetmigrationstuck
        - alert: RookClustersetMonMoveStuck
          # The reason is no label, because a move can alternate between these.
          expr: >-
            count by (namespace, cluster)
            (rook_clusterset_migration_step_timestamp_seconds{reason=~"mon_unreachable|mon_waits_for_quorum|move_unconfirmed|no_quorum"}) > 0
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: A mon cannot move to its new address
            description: 'A mon of {{ $labels.cluster }} in {{ $labels.namespace }} can be down or unreachable. Run `rook-clusterset status -n {{ $labels.namespace }}`.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetmonmovestuck
        - alert: RookClustersetMonEndpointsReloadedTooOften
          expr: sum by (namespace) (increase(rook_clusterset_reloads_total[1h])) > 6
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: Rook was requested too often to read its mon endpoints again
            description: 'Rook still has outdated mon addresses of {{ $labels.namespace }} in memory.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetmonendpointsreloadedtoooften
    - name: rook-clusterset-admission
      rules:
        - alert: RookClustersetDaemonsRejected
          # The excluded reasons concern one replica or client, and not the daemon.
          expr: >-
            sum by (reason) (increase(rook_clusterset_admissions_total{object="deployment",action="refused",
            reason!~"shutting_down|too_many_held|client_gone"}[30m])) > 2
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: Rook cannot create a mon or OSD
            description: 'The webhook repeatedly rejects new mons or OSDs: {{ $labels.reason }}.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetdaemonsrejected
        - alert: RookClustersetTooManyHeld
          expr: sum(increase(rook_clusterset_admissions_total{reason="too_many_held"}[10m])) > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: Too many new mons and OSDs wait for a global IP
            description: Rook retries after 10 s. Most likely, the MCS implementation is slow or allocates no addresses.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersettoomanyheld
        - alert: RookClustersetInternalError
          expr: sum by (object) (increase(rook_clusterset_admissions_total{reason="internal_fault"}[15m])) > 0
          labels: {severity: warning}
          annotations:
            summary: rook-clusterset had an internal error during admission
            description: 'An object ({{ $labels.object }}) was stored without changes, or was rejected.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetinternalerror
        - alert: RookClustersetInvalidRequests
          expr: sum by (reason) (rate(rook_clusterset_admissions_total{action="rejected"}[5m])) > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: The webhook receives invalid requests
            description: 'It rejects them: {{ $labels.reason }}. Most likely, another client than the API server sends them.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetinvalidrequests
        - alert: RookClustersetAddressRejected
          expr: >-
            sum by (source, reason) (increase(rook_clusterset_resolutions_total{reason=~"sources_disagree|outside_global_cidr|used_by_another_daemon|unroutable_address|service_address"}[30m])) > 5
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: A source reports a global IP that fails the checks
            description: 'Source: {{ $labels.source }}. Reason: {{ $labels.reason }}.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/alerts.md#rookclustersetaddressrejected
