# Generated from manifests/chart by `go generate`. Do not edit. It needs the CRDs of the Prometheus operator.
apiVersion: v1
kind: ConfigMap
metadata:
  name: rook-clusterset-agent-dashboard
  namespace: "rook-ceph"
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
    grafana_dashboard: "1"
  annotations:
    # Flux would replace the variables of the dashboard.
    kustomize.toolkit.fluxcd.io/substitute: disabled
data:
  rook-clusterset-volumes.json: |
      {
        "uid": "rook-clusterset-volumes",
        "title": "rook-clusterset volumes",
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
            }
          ]
        },
        "annotations": {
          "list": []
        },
        "panels": [
          {
            "id": 1,
            "type": "stat",
            "title": "Protected",
            "description": "The PVCs that have a copy, in either direction. The panels on the right show whether the copies are recent and right.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 0,
              "y": 0,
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
                "expr": "count(rook_clusterset_volume_state{state=\"protected\"}) or 0 * max(rook_clusterset_agent_last_round_timestamp_seconds > 0)",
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
            "title": "Not protected",
            "description": "The PVCs that wait for their first copy, can't get one, have a problem, or whose peer can't be read.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 4,
              "y": 0,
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
                "expr": "count(rook_clusterset_volume_state{state=~\"pending|unprotected|problem|unknown\"}) or 0 * max(rook_clusterset_agent_last_round_timestamp_seconds > 0)",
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
            "id": 3,
            "type": "stat",
            "title": "Too old",
            "description": "The copies that are more than three of their snapshot intervals old.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 8,
              "y": 0,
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
                "expr": "count(rook_clusterset_volume_copy_age_seconds > 3 * rook_clusterset_volume_snapshot_interval_seconds) or 0 * max(rook_clusterset_agent_last_round_timestamp_seconds > 0)",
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
            "type": "stat",
            "title": "Different",
            "description": "The copies that differed from their original at the last verification.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 12,
              "y": 0,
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
                "expr": "count(rook_clusterset_volume_verification_different == 1 unless on (persistentvolume) rook_clusterset_volume_state{state=\"released\"}) or 0 * max(rook_clusterset_agent_last_round_timestamp_seconds > 0)",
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
            "id": 5,
            "type": "stat",
            "title": "Peer",
            "description": "Whether the agent can read the other cluster.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 16,
              "y": 0,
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
                "expr": "min(rook_clusterset_agent_peer_up)",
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
            "type": "stat",
            "title": "Last round",
            "description": "The time since the agent last read this cluster. The other panels show what it saw then.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 20,
              "y": 0,
              "w": 4,
              "h": 4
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
                      "color": "green",
                      "value": 0
                    },
                    {
                      "color": "red",
                      "value": 300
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
                "expr": "time() - max(rook_clusterset_agent_last_round_timestamp_seconds > 0)",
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
            "id": 7,
            "type": "table",
            "title": "PVCs",
            "description": "Each PVC that has a copy or should have one. See https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#metrics",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 0,
              "y": 4,
              "w": 24,
              "h": 12
            },
            "fieldConfig": {
              "defaults": {
                "custom": {
                  "filterable": true
                },
                "color": {
                  "mode": "fixed",
                  "fixedColor": "text"
                }
              },
              "overrides": [
                {
                  "matcher": {
                    "id": "byName",
                    "options": "Age of the copy"
                  },
                  "properties": [
                    {
                      "id": "unit",
                      "value": "s"
                    }
                  ]
                },
                {
                  "matcher": {
                    "id": "byName",
                    "options": "Interval"
                  },
                  "properties": [
                    {
                      "id": "unit",
                      "value": "s"
                    }
                  ]
                },
                {
                  "matcher": {
                    "id": "byName",
                    "options": "Verified"
                  },
                  "properties": [
                    {
                      "id": "unit",
                      "value": "dateTimeFromNow"
                    }
                  ]
                },
                {
                  "matcher": {
                    "id": "byName",
                    "options": "Verification due"
                  },
                  "properties": [
                    {
                      "id": "unit",
                      "value": "dateTimeFromNow"
                    }
                  ]
                },
                {
                  "matcher": {
                    "id": "byName",
                    "options": "Released"
                  },
                  "properties": [
                    {
                      "id": "unit",
                      "value": "dateTimeFromNow"
                    }
                  ]
                },
                {
                  "matcher": {
                    "id": "byName",
                    "options": "Result"
                  },
                  "properties": [
                    {
                      "id": "mappings",
                      "value": [
                        {
                          "type": "value",
                          "options": {
                            "0": {
                              "text": "equal",
                              "color": "green",
                              "index": 0
                            },
                            "1": {
                              "text": "different",
                              "color": "red",
                              "index": 1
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
                },
                {
                  "matcher": {
                    "id": "byName",
                    "options": "State"
                  },
                  "properties": [
                    {
                      "id": "mappings",
                      "value": [
                        {
                          "type": "value",
                          "options": {
                            "protected": {
                              "text": "protected",
                              "color": "green",
                              "index": 0
                            },
                            "pending": {
                              "text": "pending",
                              "color": "yellow",
                              "index": 1
                            },
                            "unprotected": {
                              "text": "unprotected",
                              "color": "red",
                              "index": 2
                            },
                            "problem": {
                              "text": "problem",
                              "color": "red",
                              "index": 3
                            },
                            "unknown": {
                              "text": "unknown",
                              "color": "orange",
                              "index": 4
                            },
                            "released": {
                              "text": "released",
                              "color": "blue",
                              "index": 5
                            },
                            "new-clone": {
                              "text": "new-clone",
                              "color": "yellow",
                              "index": 6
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
                "expr": "max by (namespace, exported_namespace, persistentvolumeclaim, persistentvolume, role, state) (rook_clusterset_volume_state)",
                "format": "table",
                "instant": true
              },
              {
                "refId": "B",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "max by (namespace, exported_namespace, persistentvolumeclaim, persistentvolume) (rook_clusterset_volume_copy_age_seconds)",
                "format": "table",
                "instant": true
              },
              {
                "refId": "C",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "max by (namespace, exported_namespace, persistentvolumeclaim, persistentvolume) (rook_clusterset_volume_snapshot_interval_seconds)",
                "format": "table",
                "instant": true
              },
              {
                "refId": "D",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "max by (namespace, exported_namespace, persistentvolumeclaim, persistentvolume) (1000 * rook_clusterset_volume_verification_timestamp_seconds)",
                "format": "table",
                "instant": true
              },
              {
                "refId": "E",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "max by (namespace, exported_namespace, persistentvolumeclaim, persistentvolume) (rook_clusterset_volume_verification_different)",
                "format": "table",
                "instant": true
              },
              {
                "refId": "F",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "max by (namespace, exported_namespace, persistentvolumeclaim, persistentvolume) (1000 * rook_clusterset_volume_verification_due_timestamp_seconds)",
                "format": "table",
                "instant": true
              },
              {
                "refId": "G",
                "datasource": {
                  "type": "prometheus",
                  "uid": "${datasource}"
                },
                "expr": "max by (namespace, exported_namespace, persistentvolumeclaim, persistentvolume) (1000 * rook_clusterset_volume_released_timestamp_seconds)",
                "format": "table",
                "instant": true
              }
            ],
            "transformations": [
              {
                "id": "merge",
                "options": {}
              },
              {
                "id": "organize",
                "options": {
                  "excludeByName": {
                    "Time": true,
                    "Value #A": true
                  },
                  "indexByName": {
                    "namespace": 0,
                    "exported_namespace": 1,
                    "persistentvolumeclaim": 2,
                    "role": 3,
                    "state": 4,
                    "Value #B": 5,
                    "Value #C": 6,
                    "Value #D": 7,
                    "Value #E": 8,
                    "Value #F": 9,
                    "Value #G": 10,
                    "persistentvolume": 11
                  },
                  "renameByName": {
                    "namespace": "Namespace",
                    "exported_namespace": "PVC namespace",
                    "persistentvolumeclaim": "PVC",
                    "role": "Role",
                    "state": "State",
                    "Value #B": "Age of the copy",
                    "Value #C": "Interval",
                    "Value #D": "Verified",
                    "Value #E": "Result",
                    "Value #F": "Verification due",
                    "Value #G": "Released",
                    "persistentvolume": "PV"
                  }
                }
              }
            ]
          },
          {
            "id": 8,
            "type": "timeseries",
            "title": "Oldest copies",
            "description": "How much data a disaster would have lost, for the ten oldest copies at each time.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 0,
              "y": 16,
              "w": 8,
              "h": 8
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
                "expr": "topk(10, max by (namespace, exported_namespace, persistentvolumeclaim, persistentvolume) (rook_clusterset_volume_copy_age_seconds))",
                "legendFormat": "{{namespace}}/{{persistentvolumeclaim}}"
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
            "type": "timeseries",
            "title": "PVCs by state",
            "description": "The number of PVCs in each state.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 8,
              "y": 16,
              "w": 8,
              "h": 8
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
                "expr": "sum by (state) (max by (namespace, exported_namespace, persistentvolumeclaim, persistentvolume, state) (rook_clusterset_volume_state))",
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
            "id": 10,
            "type": "timeseries",
            "title": "Not checked",
            "description": "The number of volumes for which the agents can't check a subject. No alert covers these subjects, so run volume status now and then.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 16,
              "y": 16,
              "w": 8,
              "h": 8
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
                "expr": "max by (subject) (rook_clusterset_volumes_not_checked)",
                "legendFormat": "{{subject}}"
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
            "id": 11,
            "type": "timeseries",
            "title": "Time since the last rehearsal",
            "description": "A namespace only appears once volume rehearse has succeeded for it.",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "gridPos": {
              "x": 0,
              "y": 24,
              "w": 24,
              "h": 8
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
                "expr": "time() - max by (namespace, exported_namespace) (rook_clusterset_rehearsal_timestamp_seconds)",
                "legendFormat": "{{exported_namespace}} {{namespace}}"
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
---
# Lets Prometheus find the agent's pod.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-clusterset-agent-prometheus
  namespace: "rook-ceph"
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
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
  name: rook-clusterset-agent-prometheus
  namespace: "rook-ceph"
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-clusterset-agent-prometheus
subjects:
  - kind: ServiceAccount
    name: "prometheus-k8s"
    namespace: "monitoring"
---
apiVersion: v1
kind: Service
metadata:
  name: rook-clusterset-agent
  namespace: "rook-ceph"
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
spec:
  selector:
    app.kubernetes.io/name: rook-clusterset-agent
  ports:
    - name: metrics
      port: 8080
      targetPort: metrics
      appProtocol: http
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: rook-clusterset-agent
  namespace: "rook-ceph"
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
spec:
  groups:
  - name: rook-clusterset-volumes
    rules:
    - alert: VolumePeerUnreachable
      annotations:
        description: The volume agent can't reach Ceph in the other cluster, so that
          site or the link to it may be down. Run `kubectl rook-clusterset volume status
          OTHER_CONTEXT THIS_CONTEXT -A` with the kubectl contexts of your two clusters.
          It doesn't change anything, works while a cluster is down, shows how old the
          copies are, and prints the failover command if you need one.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/use/disaster.md
        summary: The other site is unreachable
      expr: |
        group (
          rook_clusterset_agent_peer_up == 0 and on () rook_clusterset_volume_state{role=~"primary|standby"}
          or
          ALERTS{alertname="VolumePeerUnreachable"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
        )
      for: 2m
      labels:
        severity: critical
    - alert: VolumeNotProtected
      annotations:
        description: PVC {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.persistentvolumeclaim
          }} may not survive the loss of its cluster. Its Events and `kubectl rook-clusterset
          volume status` show why.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumenotprotected
        summary: A PVC that should be protected isn't
      expr: |
        group by (namespace, exported_namespace, persistentvolumeclaim) (
          rook_clusterset_volume_state{state=~"unprotected|problem|unknown"}
          or
          rook_clusterset_volume_state{state="pending"}
            and on (namespace, exported_namespace, persistentvolumeclaim) (
              ALERTS{alertname="VolumeNotProtected"}
              or
              rook_clusterset_volume_state{state="pending"} offset 6h
                unless on (namespace, exported_namespace, persistentvolumeclaim)
                  last_over_time(rook_clusterset_volume_state{state="protected"}[6h])
            )
          or
          ALERTS{alertname="VolumeNotProtected"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
        ) unless on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
        or
        group by (namespace, exported_namespace, persistentvolumeclaim) (
          ALERTS{alertname="VolumeNotProtected", alertstate="firing"}
            and on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
        )
      for: 15m
      labels:
        severity: critical
    - alert: VolumeNamespaceUndecided
      annotations:
        description: The PVCs in namespace {{ or $labels.exported_namespace $labels.namespace
          }} have no copy, so they wouldn't survive the loss of this cluster. Label
          the namespace rook-clusterset.io/protect=true, or rook-clusterset.io/protect=false
          if it doesn't need copies.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumenamespaceundecided
        summary: Nobody has decided whether a namespace needs copies of its PVCs
      expr: |
        group by (namespace, exported_namespace) (
          rook_clusterset_volumes_undecided > 0
          or
          ALERTS{alertname="VolumeNamespaceUndecided"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
        )
      for: 15m
      labels:
        severity: warning
    - alert: VolumeShadowedByNewPVC
      annotations:
        description: PVC {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.persistentvolumeclaim
          }} in this cluster isn't bound to its mirrored volume, so the application
          gets an empty volume here instead of its data. `kubectl rook-clusterset volume
          rebind` corrects that, and retains the other volume.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumeshadowedbynewpvc
        summary: A new PVC shadows a mirrored volume
      expr: |
        group by (namespace, exported_namespace, persistentvolumeclaim) (
          rook_clusterset_volume_shadowed
          or
          ALERTS{alertname="VolumeShadowedByNewPVC"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
        )
      for: 1m
      labels:
        severity: critical
    - alert: VolumeOutdatedInUse
      annotations:
        description: A pod in this cluster uses PVC {{ or $labels.exported_namespace
          $labels.namespace }}/{{ $labels.persistentvolumeclaim }}, although the other
          cluster has taken it over by force. A resync discards whatever the pod writes.
          Stop the application here.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumeoutdatedinuse
        summary: An application runs on outdated data after a disaster
      expr: |
        group by (namespace, exported_namespace, persistentvolumeclaim) (
          rook_clusterset_volume_outdated_in_use
          or
          ALERTS{alertname="VolumeOutdatedInUse"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
        )
      for: 1m
      labels:
        severity: critical
    - alert: VolumeCopyTooOld
      annotations:
        description: The copy of PVC {{ or $labels.exported_namespace $labels.namespace
          }}/{{ $labels.persistentvolumeclaim }} is more than three snapshot intervals
          old, so a disaster would lose more data than planned. Run "kubectl rook-clusterset
          volume status" to see whether the cause is the snapshot scheduler in Ceph's
          mgr, rbd-mirror, the link or a slow transfer.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumecopytooold
        summary: The copy of a PVC is too old
      expr: |
        group by (namespace, exported_namespace, persistentvolumeclaim) (
          rook_clusterset_volume_copy_age_seconds > 3 * rook_clusterset_volume_snapshot_interval_seconds
          or
          ALERTS{alertname="VolumeCopyTooOld"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
        ) unless on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
        or
        group by (namespace, exported_namespace, persistentvolumeclaim) (
          ALERTS{alertname="VolumeCopyTooOld", alertstate="firing"}
            and on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
        )
      for: 5m
      labels:
        severity: critical
    - alert: VolumeCopyDiffers
      annotations:
        description: The last verification found that the copy of PVC {{ or $labels.exported_namespace
          $labels.namespace }}/{{ $labels.persistentvolumeclaim }} differs from the
          original. Repair it while both clusters work.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumecopydiffers
        summary: The copy of a PVC has wrong data
      expr: |
        group by (namespace, exported_namespace, persistentvolumeclaim) (
          rook_clusterset_volume_verification_different == 1
            unless on (persistentvolume) rook_clusterset_volume_state{state="released"}
          or
          ALERTS{alertname="VolumeCopyDiffers"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
        )
      for: 5m
      labels:
        severity: critical
    - alert: VolumeVerificationOverdue
      annotations:
        description: The copy of PVC {{ or $labels.exported_namespace $labels.namespace
          }}/{{ $labels.persistentvolumeclaim }} was due to be verified more than a
          day ago, so damage to it could go unnoticed.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumeverificationoverdue
        summary: The verification of a copy is overdue
      expr: |
        group by (namespace, exported_namespace, persistentvolumeclaim) (
          time() - rook_clusterset_volume_verification_due_timestamp_seconds > 24 * 3600
          or
          ALERTS{alertname="VolumeVerificationOverdue"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
        ) unless on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
        or
        group by (namespace, exported_namespace, persistentvolumeclaim) (
          ALERTS{alertname="VolumeVerificationOverdue", alertstate="firing"}
            and on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
        )
      for: 15m
      labels:
        severity: warning
    - alert: VolumeRecoveryPointsNotTaken
      annotations:
        description: PVC {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.persistentvolumeclaim
          }} isn't getting its recovery points. The PVC's Events in this cluster say
          why.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumerecoverypointsnottaken
        summary: A PVC isn't getting its recovery points
      expr: |
        group by (namespace, exported_namespace, persistentvolumeclaim) (
          rook_clusterset_volume_recovery_points_failing == 1
          or
          ALERTS{alertname="VolumeRecoveryPointsNotTaken"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
        ) unless on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
        or
        group by (namespace, exported_namespace, persistentvolumeclaim) (
          ALERTS{alertname="VolumeRecoveryPointsNotTaken", alertstate="firing"}
            and on () ALERTS{alertname="VolumePeerUnreachable", alertstate="firing"}
        )
      for: 15m
      labels:
        severity: warning
    - alert: VolumeRecoveryPointsDeletedEarly
      annotations:
        description: PVC {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.persistentvolumeclaim
          }} has lost some recovery points, because its pool was running out of space.
          The PVC's Events in this cluster list them.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumerecoverypointsdeletedearly
        summary: Recovery points were deleted for lack of space
      expr: |
        group by (namespace, exported_namespace, persistentvolumeclaim) (
          rook_clusterset_volume_recovery_points_deleted_early > 0
        )
      for: 1m
      labels:
        severity: warning
    - alert: VolumePoolExhausted
      annotations:
        description: Pool {{ $labels.pool }} has less than a tenth of its capacity free,
          and the volume agent may not delete any more recovery points. Mirroring stops
          when the pool is full.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumepoolexhausted
        summary: A pool with recovery points is almost full
      expr: |
        group by (pool) (
          rook_clusterset_recovery_points_pool_exhausted == 1
          or
          ALERTS{alertname="VolumePoolExhausted"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
        )
      for: 1m
      labels:
        severity: critical
    - alert: VolumeReleasedNotPruned
      annotations:
        description: Namespace {{ or $labels.exported_namespace $labels.namespace }}
          has volumes whose PVCs were deleted more than a week ago, and which still
          take up space in both clusters. `kubectl rook-clusterset volume status` shows
          their size, and the command that deletes them.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumereleasednotpruned
        summary: The volumes of deleted PVCs still take up space
      expr: |
        group by (namespace, exported_namespace) (
          time() - rook_clusterset_volume_released_timestamp_seconds > 7 * 24 * 3600
          or
          ALERTS{alertname="VolumeReleasedNotPruned"} unless on () rook_clusterset_agent_last_round_timestamp_seconds > 0
        )
      for: 15m
      labels:
        severity: warning
    - alert: VolumeAgentMissing
      annotations:
        description: The volume agent isn't running, can't be scraped, or has stopped
          completing its rounds. Ceph keeps mirroring, but new PVCs aren't protected,
          and the other volume alerts of this cluster can't be trusted.
        runbook_url: https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md#volumeagentmissing
        summary: The volume agent isn't working
      expr: absent(time() - rook_clusterset_agent_last_round_timestamp_seconds < 5 *
        60)
      for: 5m
      labels:
        severity: critical
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: rook-clusterset-agent
  namespace: "rook-ceph"
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
    app.kubernetes.io/version: v0.1.0
spec:
  endpoints:
  - honorLabels: true
    interval: 30s
    port: metrics
  selector:
    matchLabels:
      app.kubernetes.io/name: rook-clusterset-agent
