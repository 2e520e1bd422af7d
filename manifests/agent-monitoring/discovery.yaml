# The ServiceMonitor finds the agent's pod through this Service.
apiVersion: v1
kind: Service
metadata:
  name: rook-clusterset-agent
  namespace: rook-ceph
  labels:
    app.kubernetes.io/name: rook-clusterset-agent
spec:
  selector:
    app.kubernetes.io/name: rook-clusterset-agent
  ports:
    - name: metrics
      port: 8080
      targetPort: metrics
      appProtocol: http
---
# Prometheus finds the pod with its own ServiceAccount. The binding names that of kube-prometheus. Patch it if yours has another name.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-clusterset-agent-prometheus
  namespace: rook-ceph
rules:
  - apiGroups: [""]
    resources: [services, endpoints, pods]
    verbs: [get, list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rook-clusterset-agent-prometheus
  namespace: rook-ceph
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-clusterset-agent-prometheus
subjects:
  - kind: ServiceAccount
    name: prometheus-k8s
    namespace: monitoring
