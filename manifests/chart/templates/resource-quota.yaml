{{- /* Some clusters allow the system priority classes outside of kube-system only with such a quota. */}}
{{- if and (include "rook-clusterset.manager" .) (hasPrefix "system-" (default "" .Values.priorityClassName)) }}
apiVersion: v1
kind: ResourceQuota
metadata:
  name: rook-clusterset
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  hard:
    pods: "16"
  scopeSelector:
    matchExpressions:
      - scopeName: PriorityClass
        operator: In
        values: [{{ .Values.priorityClassName }}]
{{- end }}
