# Generated from manifests/chart by `go generate`. Do not edit. It needs the CRDs of the Prometheus operator.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: rook-clusterset
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  endpoints:
  - honorLabels: true
    interval: 30s
    port: metrics
  selector:
    matchLabels:
      app.kubernetes.io/component: metrics
      app.kubernetes.io/name: rook-clusterset
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-clusterset-prometheus
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
rules:
  - apiGroups: [""]
    resources: [services, endpoints, pods]
    verbs: [get, list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rook-clusterset-prometheus
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-clusterset-prometheus
subjects:
  - kind: ServiceAccount
    name: prometheus-k8s
    namespace: monitoring
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: rook-clusterset
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  annotations:
    # Argo CD can't refuse values that remove the manager while a namespace is enabled, so the rules have to outlive the manager.
    argocd.argoproj.io/sync-options: Prune=false
spec:
  groups:
  - name: rook-clusterset-serving
    rules:
    - alert: RookClustersetManagerUnhealthy
      annotations:
        description: Prometheus cannot scrape any pod of the manager. If none runs,
          Rook cannot create mons and OSDs. Without the policy rook-clusterset-keep-addresses,
          it cannot update them either. Running daemons are not affected.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmanagerunhealthy
        summary: The manager of rook-clusterset is down
      expr: absent(up{job="rook-clusterset-metrics"} == 1)
      for: 5m
      labels:
        cause: down
        severity: critical
    - alert: RookClustersetManagerUnhealthy
      annotations:
        description: Unless only the heartbeat is blocked, Rook cannot create mons and
          OSDs, or creates them without global IPs. Running daemons are not affected.
          Run `kubectl rook-clusterset check`.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmanagerunhealthy
        summary: The heartbeat doesn't reach the webhook of rook-clusterset
      expr: min(min_over_time(rook_clusterset_webhook_reachable[2m])) == 0 or (count(up{job="rook-clusterset-metrics"}
        == 1) unless count(rook_clusterset_webhook_reachable))
      for: 5m
      labels:
        cause: webhook_unreachable
        severity: critical
    - alert: RookClustersetManagerUnhealthy
      annotations:
        description: New mons are not exported, so Rook cannot create them. Migration
          and cleanup stop. Running daemons are not affected.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmanagerunhealthy
        summary: No pod of the manager is the leader
      expr: sum(leader_election_master_status{name="rook-clusterset-exporter"}) == 0
      for: 5m
      labels:
        cause: no_leader
        severity: critical
    - alert: RookClustersetManagerUnhealthy
      annotations:
        description: After that, the API server cannot call the webhook, and Rook cannot
          create mons and OSDs. Without the policy rook-clusterset-keep-addresses, it
          cannot update them either.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmanagerunhealthy
        summary: The certificate of rook-clusterset expires in less than two weeks
      expr: min(rook_clusterset_certificate_expiry_timestamp_seconds) - time() < 14
        * 86400
      for: 5m
      labels:
        cause: certificate_expires
        severity: critical
  - name: rook-clusterset-daemons
    rules:
    - alert: RookClustersetMonsUnreachable
      annotations:
        description: 'CephCluster {{ $labels.cluster }} in {{ or $labels.exported_namespace
          $labels.namespace }}: {{ if eq $labels.cause "quorum_endangered" }}the mons
          can lose their quorum {{- else }}peers cannot use the mons, which still have
          their quorum{{ end }}.'
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmonsunreachable
        summary: Mons do not answer at their global IPs
      expr: max by (namespace, exported_namespace, cluster, cause) (label_replace( rook_clusterset_cluster_state{state="quorum_endangered"}
        or (rook_clusterset_cluster_state{state="mons_unreachable"} unless on (namespace,
        exported_namespace) rook_clusterset_daemon_state{class="unhealthy",state="address_drifted"}
        unless on (namespace, exported_namespace) rook_clusterset_migration_step_timestamp_seconds{reason="mon_unreachable"}),
        "cause", "$1", "state", "(.*)"))
      for: 1m
      labels:
        severity: critical
    - alert: RookClustersetMonsUnreachable
      annotations:
        description: Peers cannot reach {{ $labels.daemon }} in {{ or $labels.exported_namespace
          $labels.namespace }}, or reach another daemon at its address.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmonsunreachable
        summary: A mon advertises another global IP than its ServiceExport has
      expr: max by (namespace, exported_namespace, daemon) (rook_clusterset_daemon_state{class="unhealthy",state="address_drifted"})
      for: 5m
      labels:
        cause: address_drifted
        severity: critical
    - alert: RookClustersetMonsUnreachable
      annotations:
        description: A mon of {{ $labels.cluster }} in {{ or $labels.exported_namespace
          $labels.namespace }} can be down or unreachable. Run `kubectl rook-clusterset
          status -n {{ or $labels.exported_namespace $labels.namespace }}`.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetmonsunreachable
        summary: A mon cannot move to its new address
      expr: count by (namespace, exported_namespace, cluster) (rook_clusterset_migration_step_timestamp_seconds{reason=~"mon_unreachable|mon_waits_for_quorum|move_unconfirmed|no_quorum"})
        > 0
      for: 2m
      labels:
        cause: move_stuck
        severity: critical
    - alert: RookClustersetClusterUnhealthy
      annotations:
        description: '{{ $labels.cluster }} in {{ or $labels.exported_namespace $labels.namespace
          }}: {{ $labels.cause }}. Run `kubectl rook-clusterset status -n {{ or $labels.exported_namespace
          $labels.namespace }}`.'
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetclusterunhealthy
        summary: A CephCluster or its namespace has a problem with global IPs
      expr: max by (namespace, exported_namespace, cluster, cause) (label_replace(rook_clusterset_cluster_state{class="unhealthy",
        state!~"migration_stuck|mons_unreachable|quorum_endangered|peer_token_outdated|rook_blocked"},
        "cause", "$1", "state", "(.*)"))
      for: 15m
      labels:
        severity: warning
    - alert: RookClustersetClusterUnhealthy
      annotations:
        description: 'Unhealthy daemons in {{ or $labels.exported_namespace $labels.namespace
          }}: {{ $value }}. Peers may be unable to reach them. Run `kubectl rook-clusterset
          status -n {{ or $labels.exported_namespace $labels.namespace }}`.'
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetclusterunhealthy
        summary: Daemons have a problem with their global IPs
      expr: count by (namespace, exported_namespace) (max by (namespace, exported_namespace,
        daemon) (rook_clusterset_daemon_state{class="unhealthy",state!="address_drifted"}))
        unless on (namespace, exported_namespace) rook_clusterset_cluster_state{class="unhealthy",state!~"migration_stuck|setting_invalid|peer_.*"}
      for: 5m
      labels:
        cause: daemons_unhealthy
        severity: warning
    - alert: RookClustersetClusterUnhealthy
      annotations:
        description: The migration or rollback of {{ $labels.cluster }} in {{ or $labels.exported_namespace
          $labels.namespace }} is stuck. Run `kubectl rook-clusterset status -n {{ or
          $labels.exported_namespace $labels.namespace }}`.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetclusterunhealthy
        summary: The migration of a CephCluster does not continue
      expr: max by (namespace, exported_namespace, cluster) (rook_clusterset_cluster_state{class="unhealthy",state="migration_stuck"})
        unless on (namespace, exported_namespace) (rook_clusterset_daemon_state{class="unhealthy"}
        or rook_clusterset_cluster_state{class="unhealthy",state!~"migration_stuck|setting_invalid|peer_.*"}
        or rook_clusterset_migration_step_timestamp_seconds{reason=~"mon_unreachable|mon_waits_for_quorum|move_unconfirmed|no_quorum"})
      for: 15m
      labels:
        cause: migration_stuck
        severity: warning
    - alert: RookClustersetPeerTokenOutdated
      annotations:
        description: A token of {{ $labels.cluster }} in {{ or $labels.exported_namespace
          $labels.namespace }} has an old key, or at most one mon that still exists.
          Mirroring can stop when the mirror daemon of the peer restarts. Run `kubectl
          rook-clusterset connect` again.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetpeertokenoutdated
        summary: A peer has an outdated token, so mirroring is at risk
      expr: max by (namespace, exported_namespace, cluster, reason) (rook_clusterset_condition{type="PeersUpToDate",reason!="PeerRecordInvalid"})
        == 0
      for: 15m
      labels:
        severity: warning
    - alert: RookClustersetExportsInDisabledNamespace
      annotations:
        description: '{{ or $labels.exported_namespace $labels.namespace }} has {{ $value
          }} ServiceExports. The addresses of their daemons are no longer updated.'
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetexportsindisablednamespace
        summary: Mons or OSDs are exported in a disabled namespace
      expr: max by (namespace, exported_namespace) (rook_clusterset_exports_in_disabled_namespace)
        > 0
      for: 1h
      labels:
        severity: warning
  - name: rook-clusterset-admission
    rules:
    - alert: RookClustersetRookBlocked
      annotations:
        description: Rook can't repair or grow CephCluster {{ $labels.cluster }} in
          {{ or $labels.exported_namespace $labels.namespace }}. Run `kubectl rook-clusterset
          status -n {{ or $labels.exported_namespace $labels.namespace }}` to see the
          cause.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetrookblocked
        summary: rook-clusterset keeps Rook from creating a mon or an OSD
      expr: max by (namespace, exported_namespace, cluster) (rook_clusterset_cluster_state{class="unhealthy",state="rook_blocked"})
      for: 1m
      labels:
        cause: rook_blocked
        severity: critical
    - alert: RookClustersetRookBlocked
      annotations:
        description: 'The webhook repeatedly rejects new mons or OSDs: {{ $labels.reason
          }}.'
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetrookblocked
        summary: Rook cannot create a mon or OSD
      expr: sum by (reason) (increase(rook_clusterset_admissions_total{action="refused",
        reason!~"shutting_down|too_many_held|client_gone|internal_fault|first_mon_stored"}[30m]))
        > 2 unless on () max_over_time(rook_clusterset_cluster_state{class="unhealthy",state="rook_blocked"}[30m])
        unless on (reason) label_replace(rook_clusterset_daemon_state{class="unhealthy"},
        "reason", "$1", "state", "(.*)") or sum by (reason) (increase(rook_clusterset_admissions_total{reason="too_many_held"}[10m]))
        > 0
      for: 15m
      labels:
        cause: repeated_rejections
        severity: warning
    - alert: RookClustersetInternalError
      annotations:
        description: An object ({{ $labels.object }}) was stored without changes, or
          was rejected.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#rookclustersetinternalerror
        summary: rook-clusterset had an internal error during admission
      expr: sum by (object) (increase(rook_clusterset_admissions_total{reason="internal_fault"}[15m]))
        > 0
      labels:
        severity: warning
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: rook-clusterset-dashboard
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
    grafana_dashboard: "1"
  annotations:
    # Flux would replace the variables of the dashboard.
    kustomize.toolkit.fluxcd.io/substitute: disabled
data:
  rook-clusterset.json: |
      {
        "uid": "rook-clusterset",
        "title": "rook-clusterset",
        "tags": [
          "rook",
          "ceph"
        ],
        "timezone": "",
        "schemaVersion": 39,
        "version": 1,
        "editable": true,
        "refresh": "30s",
        "time": {
          "from": "now-3h",
          "to": "now"
        },
        "templating": {
          "list": [
            {
              "name": "datasource",
              "type": "datasource",
              "query": "prometheus",
              "label": "Prometheus"
            },
            {
              "name": "namespace",
              "type": "query",
              "label": "Namespace",
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "query": {
                "query": "label_values(rook_clusterset_cluster_state, namespace)",
                "refId": "namespace"
              },
              "refresh": 2,
              "includeAll": true,
              "allValue": ".*",
              "multi": true,
              "current": {
                "text": "All",
                "value": "$__all"
              }
            }
          ]
        },
        "annotations": {
          "list": []
        },
        "panels": [
          {
            "id": 27,
            "type": "row",
            "title": "Overview",
            "collapsed": false,
            "gridPos": {
              "x": 0,
              "y": 0,
              "w": 24,
              "h": 1
            },
            "panels": []
          },
          {
            "id": 24,
            "type": "stat",
            "title": "Webhook",
            "description": "Whether the API server could call the webhook in the last heartbeat of each replica.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 0,
              "y": 1,
              "w": 4,
              "h": 4
            },
            "fieldConfig": {
              "defaults": {
                "unit": "short",
                "thresholds": {
                  "mode": "absolute",
                  "steps": [
                    {
                      "color": "red",
                      "value": null
                    },
                    {
                      "color": "green",
                      "value": 1
                    }
                  ]
                },
                "noValue": "no data",
                "mappings": [
                  {
                    "type": "value",
                    "options": {
                      "0": {
                        "text": "unreachable",
                        "index": 0
                      },
                      "1": {
                        "text": "reachable",
                        "index": 1
                      }
                    }
                  }
                ]
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "min(rook_clusterset_webhook_reachable)",
                "instant": true
              }
            ],
            "options": {
              "reduceOptions": {
                "calcs": [
                  "lastNotNull"
                ]
              },
              "colorMode": "value"
            }
          },
          {
            "id": 17,
            "type": "stat",
            "title": "Running replicas",
            "description": "Replicas that Prometheus can scrape. The panel Webhook shows whether the API server reaches them.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 4,
              "y": 1,
              "w": 4,
              "h": 4
            },
            "fieldConfig": {
              "defaults": {
                "unit": "short",
                "thresholds": {
                  "mode": "absolute",
                  "steps": [
                    {
                      "color": "red",
                      "value": null
                    },
                    {
                      "color": "orange",
                      "value": 1
                    },
                    {
                      "color": "green",
                      "value": 2
                    }
                  ]
                },
                "noValue": "no data"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "sum(up{job=\"rook-clusterset-metrics\"}) or vector(0)",
                "instant": true
              }
            ],
            "options": {
              "reduceOptions": {
                "calcs": [
                  "lastNotNull"
                ]
              },
              "colorMode": "value"
            }
          },
          {
            "id": 18,
            "type": "stat",
            "title": "Leaders",
            "description": "One, except for a moment while the Lease changes its holder.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 8,
              "y": 1,
              "w": 4,
              "h": 4
            },
            "fieldConfig": {
              "defaults": {
                "unit": "short",
                "thresholds": {
                  "mode": "absolute",
                  "steps": [
                    {
                      "color": "red",
                      "value": null
                    },
                    {
                      "color": "green",
                      "value": 1
                    }
                  ]
                },
                "noValue": "no data"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "sum(leader_election_master_status{name=\"rook-clusterset-exporter\"}) or vector(0)",
                "instant": true
              }
            ],
            "options": {
              "reduceOptions": {
                "calcs": [
                  "lastNotNull"
                ]
              },
              "colorMode": "value"
            }
          },
          {
            "id": 23,
            "type": "stat",
            "title": "Unhealthy CephClusters",
            "description": "CephClusters that need an action, for example after a migration has got stuck.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 12,
              "y": 1,
              "w": 4,
              "h": 4
            },
            "fieldConfig": {
              "defaults": {
                "unit": "short",
                "thresholds": {
                  "mode": "absolute",
                  "steps": [
                    {
                      "color": "red",
                      "value": null
                    },
                    {
                      "color": "green",
                      "value": 0
                    },
                    {
                      "color": "red",
                      "value": 1
                    }
                  ]
                },
                "noValue": "no data"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "count(max by (namespace, exported_namespace, cluster) (rook_clusterset_cluster_state{namespace=~\"$namespace\",class=\"unhealthy\"})) or 0 * count(rook_clusterset_cluster_state{namespace=~\"$namespace\"})",
                "instant": true
              }
            ],
            "options": {
              "reduceOptions": {
                "calcs": [
                  "lastNotNull"
                ]
              },
              "colorMode": "value"
            }
          },
          {
            "id": 2,
            "type": "stat",
            "title": "Unhealthy daemons",
            "description": "Daemons that need an action. Those that are being created or migrated do not count.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 16,
              "y": 1,
              "w": 4,
              "h": 4
            },
            "fieldConfig": {
              "defaults": {
                "unit": "short",
                "thresholds": {
                  "mode": "absolute",
                  "steps": [
                    {
                      "color": "red",
                      "value": null
                    },
                    {
                      "color": "green",
                      "value": 0
                    },
                    {
                      "color": "red",
                      "value": 1
                    }
                  ]
                },
                "noValue": "no data"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "count(max by (namespace, exported_namespace, daemon) (rook_clusterset_daemon_state{namespace=~\"$namespace\",class=\"unhealthy\"})) or 0 * count(rook_clusterset_cluster_state{namespace=~\"$namespace\"})",
                "instant": true
              }
            ],
            "options": {
              "reduceOptions": {
                "calcs": [
                  "lastNotNull"
                ]
              },
              "colorMode": "value"
            }
          },
          {
            "id": 25,
            "type": "stat",
            "title": "Outdated peer tokens",
            "description": "CephClusters whose token at a peer has lost its mons or has an old key. Run kubectl rook-clusterset connect. Only tokens that connect has recorded count.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 20,
              "y": 1,
              "w": 4,
              "h": 4
            },
            "fieldConfig": {
              "defaults": {
                "unit": "short",
                "thresholds": {
                  "mode": "absolute",
                  "steps": [
                    {
                      "color": "red",
                      "value": null
                    },
                    {
                      "color": "green",
                      "value": 0
                    },
                    {
                      "color": "red",
                      "value": 1
                    }
                  ]
                },
                "noValue": "no data"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "count(max by (namespace, exported_namespace, cluster) (rook_clusterset_condition{namespace=~\"$namespace\",type=\"PeersUpToDate\"}) == 0) or 0 * count(rook_clusterset_cluster_state{namespace=~\"$namespace\"})",
                "instant": true
              }
            ],
            "options": {
              "reduceOptions": {
                "calcs": [
                  "lastNotNull"
                ]
              },
              "colorMode": "value"
            }
          },
          {
            "id": 6,
            "type": "table",
            "title": "CephClusters",
            "description": "The state of each CephCluster. See https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/reference/messages.md",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 0,
              "y": 5,
              "w": 12,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "short"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "max by (namespace, exported_namespace, cluster, class, state) (rook_clusterset_cluster_state{namespace=~\"$namespace\"})",
                "format": "table",
                "instant": true
              }
            ],
            "transformations": [
              {
                "id": "organize",
                "options": {
                  "excludeByName": {
                    "Time": true
                  },
                  "renameByName": {
                    "Value": ""
                  }
                }
              }
            ]
          },
          {
            "id": 26,
            "type": "table",
            "title": "Conditions",
            "description": "The conditions of each CephClusterAddresses that are True or False. See https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/troubleshooting.md#read-the-status",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 12,
              "y": 5,
              "w": 12,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "short"
              },
              "overrides": [
                {
                  "matcher": {
                    "id": "byName",
                    "options": "status"
                  },
                  "properties": [
                    {
                      "id": "mappings",
                      "value": [
                        {
                          "type": "value",
                          "options": {
                            "0": {
                              "text": "False",
                              "index": 0,
                              "color": "red"
                            },
                            "1": {
                              "text": "True",
                              "index": 1,
                              "color": "green"
                            }
                          }
                        }
                      ]
                    },
                    {
                      "id": "custom.cellOptions",
                      "value": {
                        "type": "color-text"
                      }
                    }
                  ]
                }
              ]
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "min by (namespace, exported_namespace, cluster, type, reason) (rook_clusterset_condition{namespace=~\"$namespace\"})",
                "format": "table",
                "instant": true
              }
            ],
            "transformations": [
              {
                "id": "organize",
                "options": {
                  "excludeByName": {
                    "Time": true
                  },
                  "renameByName": {
                    "Value": "status"
                  }
                }
              }
            ]
          },
          {
            "id": 1,
            "type": "row",
            "title": "Daemons",
            "collapsed": false,
            "gridPos": {
              "x": 0,
              "y": 12,
              "w": 24,
              "h": 1
            },
            "panels": []
          },
          {
            "id": 3,
            "type": "stat",
            "title": "Drifted mons",
            "description": "Mons that were created with another global IP than their ServiceExport has now.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 0,
              "y": 13,
              "w": 4,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "short",
                "thresholds": {
                  "mode": "absolute",
                  "steps": [
                    {
                      "color": "red",
                      "value": null
                    },
                    {
                      "color": "green",
                      "value": 0
                    },
                    {
                      "color": "red",
                      "value": 1
                    }
                  ]
                },
                "noValue": "no data"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "count(max by (namespace, exported_namespace, daemon) (rook_clusterset_daemon_state{namespace=~\"$namespace\",state=\"address_drifted\"})) or 0 * count(rook_clusterset_cluster_state{namespace=~\"$namespace\"})",
                "instant": true
              }
            ],
            "options": {
              "reduceOptions": {
                "calcs": [
                  "lastNotNull"
                ]
              },
              "colorMode": "value"
            }
          },
          {
            "id": 4,
            "type": "timeseries",
            "title": "Daemons by state",
            "description": "Each state is explained in https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/reference/messages.md",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 4,
              "y": 13,
              "w": 10,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "short",
                "custom": {
                  "stacking": {
                    "mode": "normal"
                  },
                  "fillOpacity": 20
                }
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "sum by (state) (max by (namespace, exported_namespace, daemon, state) (rook_clusterset_daemon_state{namespace=~\"$namespace\"}))",
                "legendFormat": "{{state}}"
              }
            ],
            "options": {
              "legend": {
                "displayMode": "list",
                "placement": "bottom"
              },
              "tooltip": {
                "mode": "multi"
              }
            }
          },
          {
            "id": 5,
            "type": "table",
            "title": "Daemons that are not healthy",
            "description": "The state of each daemon that is unhealthy, in progress or unknown.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 14,
              "y": 13,
              "w": 10,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "short"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "max by (namespace, exported_namespace, daemon, class, state) (rook_clusterset_daemon_state{namespace=~\"$namespace\",class!=\"healthy\"})",
                "format": "table",
                "instant": true
              }
            ],
            "transformations": [
              {
                "id": "organize",
                "options": {
                  "excludeByName": {
                    "Time": true
                  },
                  "renameByName": {
                    "Value": ""
                  }
                }
              }
            ]
          },
          {
            "id": 7,
            "type": "row",
            "title": "Migration",
            "collapsed": false,
            "gridPos": {
              "x": 0,
              "y": 20,
              "w": 24,
              "h": 1
            },
            "panels": []
          },
          {
            "id": 8,
            "type": "timeseries",
            "title": "Remaining daemons",
            "description": "Mons and OSDs that still have to be migrated to their global IPs.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 0,
              "y": 21,
              "w": 12,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "short"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "max by (namespace, exported_namespace, cluster, type) (rook_clusterset_migration_remaining_daemons{namespace=~\"$namespace\"})",
                "legendFormat": "{{namespace}} {{exported_namespace}} {{type}}"
              }
            ],
            "options": {
              "legend": {
                "displayMode": "list",
                "placement": "bottom"
              },
              "tooltip": {
                "mode": "multi"
              }
            }
          },
          {
            "id": 9,
            "type": "table",
            "title": "Current step",
            "description": "What the migration does or waits for, and for how long.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 12,
              "y": 21,
              "w": 12,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "s"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "time() - max by (namespace, exported_namespace, cluster, daemon, reason) (rook_clusterset_migration_step_timestamp_seconds{namespace=~\"$namespace\"})",
                "format": "table",
                "instant": true
              }
            ],
            "transformations": [
              {
                "id": "organize",
                "options": {
                  "excludeByName": {
                    "Time": true
                  },
                  "renameByName": {
                    "Value": "age"
                  }
                }
              }
            ]
          },
          {
            "id": 10,
            "type": "row",
            "title": "Admission",
            "collapsed": false,
            "gridPos": {
              "x": 0,
              "y": 28,
              "w": 24,
              "h": 1
            },
            "panels": []
          },
          {
            "id": 11,
            "type": "timeseries",
            "title": "Requests by object and action",
            "description": "Requests per second, without dry runs.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 0,
              "y": 29,
              "w": 12,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "reqps"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "sum by (object, action) (rate(rook_clusterset_admissions_total[$__rate_interval]))",
                "legendFormat": "{{object}} {{action}}"
              }
            ],
            "options": {
              "legend": {
                "displayMode": "list",
                "placement": "bottom"
              },
              "tooltip": {
                "mode": "multi"
              }
            }
          },
          {
            "id": 12,
            "type": "timeseries",
            "title": "Requests by reason",
            "description": "Requests per second, without those that needed no change.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 12,
              "y": 29,
              "w": 12,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "reqps"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "sum by (reason) (rate(rook_clusterset_admissions_total{reason!=\"already_right\"}[$__rate_interval])) > 0",
                "legendFormat": "{{reason}}"
              }
            ],
            "options": {
              "legend": {
                "displayMode": "list",
                "placement": "bottom"
              },
              "tooltip": {
                "mode": "multi"
              }
            }
          },
          {
            "id": 13,
            "type": "timeseries",
            "title": "Held requests",
            "description": "Requests that are waiting for a global IP.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 0,
              "y": 36,
              "w": 8,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "short"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "sum(rook_clusterset_held_admissions)",
                "legendFormat": "held"
              }
            ],
            "options": {
              "legend": {
                "displayMode": "list",
                "placement": "bottom"
              },
              "tooltip": {
                "mode": "multi"
              }
            }
          },
          {
            "id": 14,
            "type": "timeseries",
            "title": "Hold time",
            "description": "How long requests waited for a global IP, of those that had to wait.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 8,
              "y": 36,
              "w": 8,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "s"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "histogram_quantile(0.5, sum by (le) (rate(rook_clusterset_hold_seconds_bucket[$__rate_interval])))",
                "legendFormat": "median"
              },
              {
                "refId": "B",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "histogram_quantile(0.95, sum by (le) (rate(rook_clusterset_hold_seconds_bucket[$__rate_interval])))",
                "legendFormat": "95th percentile"
              }
            ],
            "options": {
              "legend": {
                "displayMode": "list",
                "placement": "bottom"
              },
              "tooltip": {
                "mode": "multi"
              }
            }
          },
          {
            "id": 15,
            "type": "timeseries",
            "title": "Lookups of global IPs",
            "description": "Lookups per second, by the source and the result.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 16,
              "y": 36,
              "w": 8,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "reqps"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "sum by (source, reason) (rate(rook_clusterset_resolutions_total[$__rate_interval]))",
                "legendFormat": "{{source}} {{reason}}"
              }
            ],
            "options": {
              "legend": {
                "displayMode": "list",
                "placement": "bottom"
              },
              "tooltip": {
                "mode": "multi"
              }
            }
          },
          {
            "id": 16,
            "type": "row",
            "title": "Replicas",
            "collapsed": false,
            "gridPos": {
              "x": 0,
              "y": 43,
              "w": 24,
              "h": 1
            },
            "panels": []
          },
          {
            "id": 19,
            "type": "stat",
            "title": "Certificate expires in",
            "description": "cert-manager renews it 30 days before.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 0,
              "y": 44,
              "w": 4,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "s",
                "thresholds": {
                  "mode": "absolute",
                  "steps": [
                    {
                      "color": "red",
                      "value": null
                    },
                    {
                      "color": "orange",
                      "value": 172800
                    },
                    {
                      "color": "green",
                      "value": 1728000
                    }
                  ]
                },
                "noValue": "no data"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "min(rook_clusterset_certificate_expiry_timestamp_seconds) - time()",
                "instant": true
              }
            ],
            "options": {
              "reduceOptions": {
                "calcs": [
                  "lastNotNull"
                ]
              },
              "colorMode": "value"
            }
          },
          {
            "id": 20,
            "type": "timeseries",
            "title": "Reloads and ServiceExports",
            "description": "Reloads of Rook's mon endpoints and removed ServiceExports in the last hour, and all ServiceExports in disabled namespaces.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 4,
              "y": 44,
              "w": 20,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "short"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "sum by (namespace, exported_namespace) (increase(rook_clusterset_reloads_total{namespace=~\"$namespace\"}[1h]))",
                "legendFormat": "reloads {{namespace}} {{exported_namespace}}"
              },
              {
                "refId": "B",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "sum by (namespace, exported_namespace) (increase(rook_clusterset_orphans_removed_total{namespace=~\"$namespace\"}[1h]))",
                "legendFormat": "removed {{namespace}} {{exported_namespace}}"
              },
              {
                "refId": "C",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "max by (namespace, exported_namespace) (rook_clusterset_exports_in_disabled_namespace) or 0 * count(rook_clusterset_cluster_state{namespace=~\"$namespace\"})",
                "legendFormat": "in disabled namespace {{namespace}} {{exported_namespace}}"
              }
            ],
            "options": {
              "legend": {
                "displayMode": "list",
                "placement": "bottom"
              },
              "tooltip": {
                "mode": "multi"
              }
            }
          },
          {
            "id": 21,
            "type": "timeseries",
            "title": "Memory",
            "description": "",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 0,
              "y": 51,
              "w": 12,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "bytes"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "process_resident_memory_bytes{job=\"rook-clusterset-metrics\"}",
                "legendFormat": "{{instance}}"
              }
            ],
            "options": {
              "legend": {
                "displayMode": "list",
                "placement": "bottom"
              },
              "tooltip": {
                "mode": "multi"
              }
            }
          },
          {
            "id": 22,
            "type": "timeseries",
            "title": "CPU",
            "description": "",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 12,
              "y": 51,
              "w": 12,
              "h": 7
            },
            "fieldConfig": {
              "defaults": {
                "unit": "percentunit"
              },
              "overrides": []
            },
            "targets": [
              {
                "refId": "A",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "rate(process_cpu_seconds_total{job=\"rook-clusterset-metrics\"}[$__rate_interval])",
                "legendFormat": "{{instance}}"
              }
            ],
            "options": {
              "legend": {
                "displayMode": "list",
                "placement": "bottom"
              },
              "tooltip": {
                "mode": "multi"
              }
            }
          }
        ]
      }
