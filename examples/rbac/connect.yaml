# What the connect and disconnect commands need in the CephCluster's namespace of both clusters, in addition to the
# permissions for status and check. See docs/reference/security.md.
#
# This Role gives full access to Ceph, because it allows reading Secrets and running commands in the toolbox.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: rook-clusterset-connect, namespace: rook-ceph}
rules:
  # --dry-run needs only these.
  - {apiGroups: [ceph.rook.io], resources: [cephclusters, cephblockpools, cephclients], verbs: [get]}
  - {apiGroups: [""], resources: [secrets, configmaps], verbs: [get]}
  - {apiGroups: [apps], resources: [deployments], resourceNames: [rook-clusterset-agent], verbs: [get]}
  - {apiGroups: [""], resources: [pods, events], verbs: [list]}
  - {apiGroups: [ceph.rook.io], resources: [cephblockpoolradosnamespaces, cephrbdmirrors], verbs: [list]}
  - {apiGroups: [""], resources: [pods/exec], verbs: [get, create]}   # the toolbox, and the mons of rbd-mirror
  # The tokens and their records.
  - {apiGroups: [ceph.rook.io], resources: [cephblockpools], verbs: [patch]}
  - {apiGroups: [""], resources: [secrets, configmaps], verbs: [create, patch]}
  - {apiGroups: [""], resources: [secrets], verbs: [delete]}   # for disconnect, and after the way back was closed
  # The keys of the mirror daemons and of the volume agents.
  - {apiGroups: [ceph.rook.io], resources: [cephclients], verbs: [create, patch, delete]}
  # The restart of a mirror daemon.
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create]}
  # The probe.
  - {apiGroups: [""], resources: [pods], verbs: [create, get, delete]}
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
