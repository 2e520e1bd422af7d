{{- if include "rook-clusterset.manager" . }}
# The leader writes its settings here, and the commands read them. A change has no effect.
apiVersion: v1
kind: ConfigMap
metadata:
  name: rook-clusterset-settings
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
{{- end }}
