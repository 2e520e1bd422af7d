{{- if include "rook-clusterset.monitors" (list . "prometheusRule") }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: rook-clusterset
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels-with" (list . (include "rook-clusterset.monitoring-labels" (list . "rule") | fromJson)) | nindent 4 }}
  annotations:
    # Argo CD can't refuse values that remove the manager while a namespace is enabled, so the rules have to outlive the manager.
    argocd.argoproj.io/sync-options: Prune=false
spec:
  {{- (.Files.Get "files/prometheus-rule.yaml" | fromYaml).spec | toYaml | nindent 2 }}
{{- end }}
