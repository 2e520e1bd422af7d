{{- /* Lets Prometheus find the pods. */}}
{{- if include "rook-clusterset.monitors" (list . "serviceMonitor") }}
{{- $subject := dict "kind" "ServiceAccount" "name" .Values.monitoring.prometheus.serviceAccount "namespace" .Values.monitoring.prometheus.namespace }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-clusterset-prometheus
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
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
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-clusterset-prometheus
subjects:
  {{- list $subject | toYaml | nindent 2 }}
{{- end }}
