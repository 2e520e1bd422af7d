{{- /* The objects of Rook's manifests, with the permissions that the simulated operator needs. */ -}}
{{define "install"}}
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Namespace
  metadata: {name: {{.namespace}}}
- apiVersion: v1
  kind: ServiceAccount
  metadata: {namespace: {{.namespace}}, name: rook-ceph-system}
{{range list "default" "rook-ceph-default" "rook-ceph-osd" "rook-ceph-mgr" -}}
- apiVersion: v1
  kind: ServiceAccount
  metadata: {namespace: {{$.namespace}}, name: {{.}}}
{{end -}}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata: {name: rook-standin-operator}
  rules:
  - apiGroups: [""]
    resources: [configmaps, secrets, services, events, persistentvolumeclaims]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [""]
    resources: [pods, nodes]
    verbs: [get, list, watch]
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [ceph.rook.io, csi.ceph.io]
    resources: ["*"]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [multicluster.x-k8s.io]
    resources: [serviceexports]
    verbs: [get, create]
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRoleBinding
  metadata: {name: rook-standin-operator-{{.namespace}}}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: rook-standin-operator}
  subjects: [{kind: ServiceAccount, namespace: {{.namespace}}, name: rook-ceph-system}]
- apiVersion: rbac.authorization.k8s.io/v1
  kind: Role
  metadata: {namespace: {{.namespace}}, name: rook-ceph-osd}
  rules:
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list, watch, create, update, delete]
- apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  metadata: {namespace: {{.namespace}}, name: rook-ceph-osd}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: rook-ceph-osd}
  subjects: [{kind: ServiceAccount, namespace: {{.namespace}}, name: rook-ceph-osd}]
{{end}}

{{define "cephCluster"}}
apiVersion: ceph.rook.io/v1
kind: CephCluster
metadata: {namespace: {{quote .namespace}}, name: {{quote .name}}}
spec:
  cephVersion: {image: "quay.io/ceph/ceph:v20.2.4"}
  dataDirHostPath: /var/lib/rook
  mon: {count: 3, allowMultiplePerNode: false}
  mgr: {count: 1}
  network: {}
  storage: {useAllNodes: true, useAllDevices: true}
{{end}}
