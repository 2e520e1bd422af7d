apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: rook-clusterset
  namespace: rook-clusterset
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: rook-clusterset
      app.kubernetes.io/component: metrics
  endpoints:
    - port: metrics
      scheme: https
      interval: 30s
      # Keep the label namespace of the metrics, which is that of the daemon and not of the pod. OpenShift ignores this setting,
      # and renames the label to exported_namespace.
      honorLabels: true
      # The token and the CA come from Secrets, because OpenShift rejects a ServiceMonitor that names a file. reader.yaml has the token.
      authorization:
        type: Bearer
        credentials:
          name: rook-clusterset-metrics-reader
          key: token
      tlsConfig:
        serverName: rook-clusterset-metrics.rook-clusterset.svc
        ca:
          secret:
            name: rook-clusterset-serving-cert
            key: ca.crt
