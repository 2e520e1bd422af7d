{{- if include "rook-clusterset.agent" . }}
{{- $namespace := quote (include "rook-clusterset.agent-namespace" .) }}
{{- if include "rook-clusterset.monitoring-part" (list . "serviceMonitor") }}
---
apiVersion: v1
kind: Service
metadata:
  name: rook-clusterset-agent
  namespace: {{ $namespace }}
  labels:
    {{- include "rook-clusterset.agent-labels" . | nindent 4 }}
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
kind: ServiceMonitor
metadata:
  name: rook-clusterset-agent
  namespace: {{ $namespace }}
  labels:
    {{- include "rook-clusterset.agent-labels-with" (list . (include "rook-clusterset.monitoring-labels" (list . "serviceMonitor") | fromJson)) | nindent 4 }}
spec:
  {{- (.Files.Get "files/agent-service-monitor.yaml" | fromYaml).spec | toYaml | nindent 2 }}
---
# Lets Prometheus find the agent's pod.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-clusterset-agent-prometheus
  namespace: {{ $namespace }}
  labels:
    {{- include "rook-clusterset.agent-labels" . | nindent 4 }}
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
  namespace: {{ $namespace }}
  labels:
    {{- include "rook-clusterset.agent-labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-clusterset-agent-prometheus
subjects:
  - kind: ServiceAccount
    name: {{ quote .Values.monitoring.prometheus.serviceAccount }}
    namespace: {{ quote .Values.monitoring.prometheus.namespace }}
{{- end }}
{{- if include "rook-clusterset.monitoring-part" (list . "prometheusRule") }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: rook-clusterset-agent
  namespace: {{ $namespace }}
  labels:
    {{- include "rook-clusterset.agent-labels-with" (list . (include "rook-clusterset.monitoring-labels" (list . "rule") | fromJson)) | nindent 4 }}
spec:
  {{- (.Files.Get "files/agent-prometheus-rule.yaml" | fromYaml).spec | toYaml | nindent 2 }}
{{- end }}
{{- if include "rook-clusterset.monitoring" (list . "PrometheusRule") }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: rook-clusterset-agent-dashboard
  namespace: {{ $namespace }}
  labels:
    {{- include "rook-clusterset.agent-labels-with" (list . (dict "grafana_dashboard" "1")) | nindent 4 }}
  annotations:
    # Flux would replace the variables of the dashboard.
    kustomize.toolkit.fluxcd.io/substitute: disabled
data:
  rook-clusterset-volumes.json: {{ .Files.Get "files/agent-dashboard.json" | toYaml | nindent 4 | trim }}
{{- end }}
{{- end }}
