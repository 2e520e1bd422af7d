{{- if include "rook-clusterset.monitors" (list . "serviceMonitor") }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: rook-clusterset
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels-with" (list . (include "rook-clusterset.monitoring-labels" (list . "serviceMonitor") | fromJson)) | nindent 4 }}
spec:
  {{- (.Files.Get "files/service-monitor.yaml" | fromYaml).spec | toYaml | nindent 2 }}
{{- end }}
