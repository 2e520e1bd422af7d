{{- if and (include "rook-clusterset.manager" .) (include "rook-clusterset.monitoring" (list . "PrometheusRule")) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: rook-clusterset-dashboard
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels-with" (list . (dict "grafana_dashboard" "1")) | nindent 4 }}
  annotations:
    # Flux would replace the variables of the dashboard.
    kustomize.toolkit.fluxcd.io/substitute: disabled
data:
  rook-clusterset.json: {{ .Files.Get "files/dashboard.json" | toYaml | nindent 4 | trim }}
{{- end }}
