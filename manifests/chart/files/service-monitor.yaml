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
      interval: 30s
      # Keep the label namespace of the metrics, which is that of the daemon and not of the pod. OpenShift ignores this setting,
      # and renames the label to exported_namespace.
      honorLabels: true
