# An account for a scheduled `volume protect --only-new`. Apply this file in both clusters. The account can run commands in
# Rook's toolbox and create PersistentVolumes, so guard its token like that of an admin. See docs/volume-monitoring.md.
apiVersion: v1
kind: Namespace
metadata: {name: volume-protection}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: protect, namespace: volume-protection}
---
apiVersion: v1
kind: Secret
metadata:
  name: token
  namespace: volume-protection
  annotations: {kubernetes.io/service-account.name: protect}
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: volume-protection}
rules:
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, create, patch]}
  - {apiGroups: [""], resources: [persistentvolumes], verbs: [list, create, patch]}
  - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [list]}
  - {apiGroups: [replication.storage.openshift.io], resources: [volumereplications], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: volume-protection}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: volume-protection}
subjects: [{kind: ServiceAccount, name: protect, namespace: volume-protection}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: volume-protection, namespace: rook-ceph}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - {apiGroups: [""], resources: [pods/exec], verbs: [get, create]}
  - {apiGroups: [""], resources: [configmaps], verbs: [create]}
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-clusterset-volume-locks]
    verbs: [get, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: volume-protection, namespace: rook-ceph}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: volume-protection}
subjects: [{kind: ServiceAccount, name: protect, namespace: volume-protection}]
