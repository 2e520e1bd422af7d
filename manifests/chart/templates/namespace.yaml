{{- if and (include "rook-clusterset.manager" .) .Values.createNamespace }}
{{- $level := .Values.hostNetwork | ternary "privileged" "restricted" }}
{{- $security := dict }}
{{- range list "enforce" "audit" "warn" }}
{{- $_ := set $security (printf "pod-security.kubernetes.io/%s" .) $level }}
{{- end }}
apiVersion: v1
kind: Namespace
metadata:
  name: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels-with" (list . $security) | nindent 4 }}
  annotations:
    # The alerts in this namespace have to outlive the manager.
    argocd.argoproj.io/sync-options: Prune=false
{{- end }}
