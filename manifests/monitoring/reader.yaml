# Prometheus gets /metrics with the token of this ServiceAccount, which has no other right.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-clusterset-metrics-reader
  namespace: rook-clusterset
automountServiceAccountToken: false
---
# Kubernetes writes a token of the ServiceAccount into this Secret.
apiVersion: v1
kind: Secret
metadata:
  name: rook-clusterset-metrics-reader
  namespace: rook-clusterset
  annotations:
    kubernetes.io/service-account.name: rook-clusterset-metrics-reader
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rook-clusterset-prometheus
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rook-clusterset-metrics-reader
subjects:
  - kind: ServiceAccount
    name: rook-clusterset-metrics-reader
    namespace: rook-clusterset
---
# Prometheus finds the pods with its own ServiceAccount. The binding names that of kube-prometheus. Patch it if yours has another name.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-clusterset-prometheus
  namespace: rook-clusterset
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
  name: rook-clusterset-prometheus
  namespace: rook-clusterset
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-clusterset-prometheus
subjects:
  - kind: ServiceAccount
    name: prometheus-k8s
    namespace: monitoring
