# docs/operate/monitoring.md has the runbook of each alert. Critical alerts mean that a daemon cannot be reached, or that Rook cannot create one.
#
# Problems that an admin answers in the same way share an alert, and its label cause tells them apart. Each cause has a rule with its own
# delay and severity. No two rules of an alert may produce the same cause, because they would then write the same series.
#
# The label class of a state says whether it needs an admin. A rule is muted with "unless" if another one is closer to the problem.
# The Prometheus of OpenShift gives each series the namespace of the pod, and has the namespace of Ceph in exported_namespace.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: rook-clusterset
  namespace: rook-clusterset
  annotations:
    # Argo CD can't refuse values that remove the manager while a namespace is enabled, so the rules have to outlive the manager.
    argocd.argoproj.io/sync-options: Prune=false
spec:
  groups:
    - name: rook-clusterset-serving
      rules:
        - alert: RookClustersetManagerUnhealthy
          expr: absent(up{job="rook-clusterset-metrics"} == 1)
          for: 5m
          labels: {severity: critical, cause: down}
          annotations:
            summary: The manager of rook-clusterset is down
            description: Prometheus cannot scrape any pod of the manager. If none runs, Rook cannot create mons and OSDs. Without the policy rook-clusterset-keep-addresses, it cannot update them either. Running daemons are not affected.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmanagerunhealthy
        - alert: RookClustersetManagerUnhealthy
          # With the range, the alert also fires if only some calls fail. It also fires if no heartbeat has a result, because an outage would then go unnoticed.
          expr: >-
            min(min_over_time(rook_clusterset_webhook_reachable[2m])) == 0
            or (count(up{job="rook-clusterset-metrics"} == 1) unless count(rook_clusterset_webhook_reachable))
          for: 5m
          labels: {severity: critical, cause: webhook_unreachable}
          annotations:
            summary: The heartbeat doesn't reach the webhook of rook-clusterset
            description: >-
              Unless only the heartbeat is blocked, Rook cannot create mons and OSDs, or creates them without global IPs. Running daemons are not affected.
              Run `kubectl rook-clusterset check`.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmanagerunhealthy
        - alert: RookClustersetManagerUnhealthy
          expr: sum(leader_election_master_status{name="rook-clusterset-exporter"}) == 0
          for: 5m
          labels: {severity: critical, cause: no_leader}
          annotations:
            summary: No pod of the manager is the leader
            description: New mons are not exported, so Rook cannot create them. Migration and cleanup stop. Running daemons are not affected.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmanagerunhealthy
        - alert: RookClustersetManagerUnhealthy
          # cert-manager renews the certificate 30 days before it expires.
          expr: min(rook_clusterset_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
          for: 5m
          labels: {severity: critical, cause: certificate_expires}
          annotations:
            summary: The certificate of rook-clusterset expires in less than two weeks
            description: After that, the API server cannot call the webhook, and Rook cannot create mons and OSDs. Without the policy rook-clusterset-keep-addresses, it cannot update them either.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmanagerunhealthy
    - name: rook-clusterset-daemons
      rules:
        - alert: RookClustersetMonsUnreachable
          expr: >-
            max by (namespace, exported_namespace, cluster, cause) (label_replace(
            rook_clusterset_cluster_state{state="quorum_endangered"}
            or (rook_clusterset_cluster_state{state="mons_unreachable"}
            unless on (namespace, exported_namespace) rook_clusterset_daemon_state{class="unhealthy",state="address_drifted"}
            unless on (namespace, exported_namespace) rook_clusterset_migration_step_timestamp_seconds{reason="mon_unreachable"}),
            "cause", "$1", "state", "(.*)"))
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: Mons do not answer at their global IPs
            description: >-
              CephCluster {{ $labels.cluster }} in {{ or $labels.exported_namespace $labels.namespace }}:
              {{ if eq $labels.cause "quorum_endangered" }}the mons can lose their quorum
              {{- else }}peers cannot use the mons, which still have their quorum{{ end }}.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmonsunreachable
        - alert: RookClustersetMonsUnreachable
          expr: max by (namespace, exported_namespace, daemon) (rook_clusterset_daemon_state{class="unhealthy",state="address_drifted"})
          for: 5m
          labels: {severity: critical, cause: address_drifted}
          annotations:
            summary: A mon advertises another global IP than its ServiceExport has
            description: 'Peers cannot reach {{ $labels.daemon }} in {{ or $labels.exported_namespace $labels.namespace }}, or reach another daemon at its address.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmonsunreachable
        - alert: RookClustersetMonsUnreachable
          # The reason is no label, because a move can alternate between these.
          expr: >-
            count by (namespace, exported_namespace, cluster)
            (rook_clusterset_migration_step_timestamp_seconds{reason=~"mon_unreachable|mon_waits_for_quorum|move_unconfirmed|no_quorum"}) > 0
          for: 2m
          labels: {severity: critical, cause: move_stuck}
          annotations:
            summary: A mon cannot move to its new address
            description: 'A mon of {{ $labels.cluster }} in {{ or $labels.exported_namespace $labels.namespace }} can be down or unreachable. Run `kubectl rook-clusterset status -n {{ or $labels.exported_namespace $labels.namespace }}`.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmonsunreachable
        - alert: RookClustersetClusterUnhealthy
          # The cause is the state. The excluded states have rules of their own.
          expr: >-
            max by (namespace, exported_namespace, cluster, cause) (label_replace(rook_clusterset_cluster_state{class="unhealthy",
            state!~"migration_stuck|mons_unreachable|quorum_endangered|peer_token_outdated|rook_blocked"},
            "cause", "$1", "state", "(.*)"))
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: A CephCluster or its namespace has a problem with global IPs
            description: >-
              {{ $labels.cluster }} in {{ or $labels.exported_namespace $labels.namespace }}: {{ $labels.cause }}.
              Run `kubectl rook-clusterset status -n {{ or $labels.exported_namespace $labels.namespace }}`.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetclusterunhealthy
        - alert: RookClustersetClusterUnhealthy
          # There is one alert for a namespace, because one cause often concerns many daemons, and their states can alternate.
          expr: >-
            count by (namespace, exported_namespace) (max by (namespace, exported_namespace, daemon)
            (rook_clusterset_daemon_state{class="unhealthy",state!="address_drifted"}))
            unless on (namespace, exported_namespace)
            rook_clusterset_cluster_state{class="unhealthy",state!~"migration_stuck|setting_invalid|peer_.*"}
          for: 5m
          labels: {severity: warning, cause: daemons_unhealthy}
          annotations:
            summary: Daemons have a problem with their global IPs
            description: >-
              Unhealthy daemons in {{ or $labels.exported_namespace $labels.namespace }}: {{ $value }}. Peers may be unable to reach them.
              Run `kubectl rook-clusterset status -n {{ or $labels.exported_namespace $labels.namespace }}`.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetclusterunhealthy
        - alert: RookClustersetClusterUnhealthy
          expr: >-
            max by (namespace, exported_namespace, cluster) (rook_clusterset_cluster_state{class="unhealthy",state="migration_stuck"})
            unless on (namespace, exported_namespace) (rook_clusterset_daemon_state{class="unhealthy"}
            or rook_clusterset_cluster_state{class="unhealthy",state!~"migration_stuck|setting_invalid|peer_.*"}
            or rook_clusterset_migration_step_timestamp_seconds{reason=~"mon_unreachable|mon_waits_for_quorum|move_unconfirmed|no_quorum"})
          for: 15m
          labels: {severity: warning, cause: migration_stuck}
          annotations:
            summary: The migration of a CephCluster does not continue
            description: >-
              The migration or rollback of {{ $labels.cluster }} in {{ or $labels.exported_namespace $labels.namespace }} is stuck.
              Run `kubectl rook-clusterset status -n {{ or $labels.exported_namespace $labels.namespace }}`.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetclusterunhealthy
        - alert: RookClustersetPeerTokenOutdated
          expr: >-
            max by (namespace, exported_namespace, cluster, reason)
            (rook_clusterset_condition{type="PeersUpToDate",reason!="PeerRecordInvalid"}) == 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: A peer has an outdated token, so mirroring is at risk
            description: >-
              A token of {{ $labels.cluster }} in {{ or $labels.exported_namespace $labels.namespace }}
              has an old key, or at most one mon that still exists.
              Mirroring can stop when the mirror daemon of the peer restarts. Run `kubectl rook-clusterset connect` again.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetpeertokenoutdated
        - alert: RookClustersetExportsInDisabledNamespace
          expr: max by (namespace, exported_namespace) (rook_clusterset_exports_in_disabled_namespace) > 0
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: Mons or OSDs are exported in a disabled namespace
            description: '{{ or $labels.exported_namespace $labels.namespace }} has {{ $value }} ServiceExports. The addresses of their daemons are no longer updated.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetexportsindisablednamespace
    - name: rook-clusterset-admission
      rules:
        - alert: RookClustersetRookBlocked
          # The state only becomes unhealthy after five minutes.
          expr: max by (namespace, exported_namespace, cluster) (rook_clusterset_cluster_state{class="unhealthy",state="rook_blocked"})
          for: 1m
          labels: {severity: critical, cause: rook_blocked}
          annotations:
            summary: rook-clusterset keeps Rook from creating a mon or an OSD
            description: >-
              Rook can't repair or grow CephCluster {{ $labels.cluster }} in {{ or $labels.exported_namespace $labels.namespace }}.
              Run `kubectl rook-clusterset status -n {{ or $labels.exported_namespace $labels.namespace }}` to see the cause.
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetrookblocked
        - alert: RookClustersetRookBlocked
          # The excluded reasons concern one replica or client and not the daemon, are part of creating a cluster, or have an alert of their own.
          # One burst of too_many_held is normal.
          expr: >-
            sum by (reason) (increase(rook_clusterset_admissions_total{action="refused",
            reason!~"shutting_down|too_many_held|client_gone|internal_fault|first_mon_stored"}[30m])) > 2
            unless on () max_over_time(rook_clusterset_cluster_state{class="unhealthy",state="rook_blocked"}[30m])
            unless on (reason) label_replace(rook_clusterset_daemon_state{class="unhealthy"}, "reason", "$1", "state", "(.*)")
            or sum by (reason) (increase(rook_clusterset_admissions_total{reason="too_many_held"}[10m])) > 0
          for: 15m
          labels: {severity: warning, cause: repeated_rejections}
          annotations:
            summary: Rook cannot create a mon or OSD
            description: 'The webhook repeatedly rejects new mons or OSDs: {{ $labels.reason }}.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetrookblocked
        - alert: RookClustersetInternalError
          expr: sum by (object) (increase(rook_clusterset_admissions_total{reason="internal_fault"}[15m])) > 0
          labels: {severity: warning}
          annotations:
            summary: rook-clusterset had an internal error during admission
            description: 'An object ({{ $labels.object }}) was stored without changes, or was rejected.'
            runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetinternalerror
