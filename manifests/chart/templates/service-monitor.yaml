{{- if include "rook-clusterset.monitors" (list . "serviceMonitor") }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: rook-clusterset
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels-with" (list . .Values.monitoring.labels) | nindent 4 }}
spec:
  {{- $service := printf "rook-clusterset-metrics.%s.svc" .Release.Namespace }}
  {{- (.Files.Get "files/service-monitor.yaml" | replace "rook-clusterset-metrics.rook-clusterset.svc" $service | fromYaml).spec | toYaml | nindent 2 }}
{{- end }}
