{{- /* With one replica, it would block the drain of the node. */}}
{{- if and (include "rook-clusterset.manager" .) (gt (int .Values.replicas) 1) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rook-clusterset
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: rook-clusterset
  # A replica that is not ready must not block the drain of a node.
  unhealthyPodEvictionPolicy: AlwaysAllow
{{- end }}
