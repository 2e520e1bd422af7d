{{- if include "rook-clusterset.manager" . }}
apiVersion: v1
kind: Service
metadata:
  name: rook-clusterset-webhook
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  selector:
    app.kubernetes.io/name: rook-clusterset
  ports:
    - name: webhook
      port: 443
      targetPort: webhook
      appProtocol: https
---
apiVersion: v1
kind: Service
metadata:
  name: rook-clusterset-metrics
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
    # The ServiceMonitor selects this label, and so not the Service of the webhook.
    app.kubernetes.io/component: metrics
spec:
  selector:
    app.kubernetes.io/name: rook-clusterset
  ports:
    - name: metrics
      port: 8082
      targetPort: metrics
      appProtocol: http
{{- end }}
