{{- /* Lets Prometheus find the pods and get /metrics. */}}
{{- if include "rook-clusterset.monitors" (list . "serviceMonitor") }}
{{- $subject := dict "kind" "ServiceAccount" "name" .Values.monitoring.prometheus.serviceAccount "namespace" .Values.monitoring.prometheus.namespace }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-clusterset-metrics-reader
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
# Kubernetes writes a token of the ServiceAccount into this Secret.
apiVersion: v1
kind: Secret
metadata:
  name: rook-clusterset-metrics-reader
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
  annotations:
    kubernetes.io/service-account.name: rook-clusterset-metrics-reader
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rook-clusterset-prometheus
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rook-clusterset-metrics-reader
subjects:
  - kind: ServiceAccount
    name: rook-clusterset-metrics-reader
    namespace: {{ .Release.Namespace }}
---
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
