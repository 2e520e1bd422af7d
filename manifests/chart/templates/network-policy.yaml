{{- if and (include "rook-clusterset.manager" .) .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rook-clusterset
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: rook-clusterset
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: webhook
          protocol: TCP
      from:
        {{- range .Values.networkPolicy.apiServers }}
        - ipBlock:
            cidr: {{ . }}
        {{- end }}
    - ports:
        - port: health
          protocol: TCP
    # The metrics have no authentication, so only Prometheus's namespace should have this label.
    - ports:
        - port: metrics
          protocol: TCP
      from:
        - namespaceSelector:
            matchLabels:
              rook-clusterset.io/reads-metrics: "true"
{{- end }}
