apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: rook-clusterset-agent
  namespace: rook-ceph
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: rook-clusterset-agent
  endpoints:
    - port: metrics
      interval: 30s
      # Keep the label namespace of the metrics, which is that of the PVC and not of the pod. OpenShift ignores this setting, and
      # renames the label to exported_namespace.
      honorLabels: true
