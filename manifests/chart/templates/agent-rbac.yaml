{{- if include "rook-clusterset.agent" . }}
{{- $namespace := quote (include "rook-clusterset.agent-namespace" .) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-clusterset-agent
  namespace: {{ $namespace }}
  labels:
    {{- include "rook-clusterset.agent-labels" . | nindent 4 }}
automountServiceAccountToken: false
---
# The ValidatingAdmissionPolicy rook-clusterset-agent narrows the rights to write PVs and PVCs.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rook-clusterset-agent
  labels:
    {{- include "rook-clusterset.agent-labels" . | nindent 4 }}
rules:
  # The labels of a namespace ask for protection, or allow standby PVCs.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list]
  # The agent creates standby PVCs and keeps them up to date. It deletes the standby PVC of a released volume.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, create, patch, delete]
  # It creates standby PVs, and sets the reclaim policy of protected ones to Retain.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, list, create, patch]
  # It builds PVs from the local StorageClasses. VolumeAttachments, pods and nodes show whether a volume is in use, and where.
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses, volumeattachments]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
  # It doesn't touch a volume that has a VolumeReplication.
  - apiGroups: [replication.storage.openshift.io]
    resources: [volumereplications]
    verbs: [list]
  # A standby PVC only counts as protected while the policy that guards it exists.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    resourceNames: [rook-clusterset-standby-claims]
    verbs: [get]
  # A PVC that can't be protected gets an Event with the remedy.
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rook-clusterset-agent
  labels:
    {{- include "rook-clusterset.agent-labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rook-clusterset-agent
subjects:
  - kind: ServiceAccount
    name: rook-clusterset-agent
    namespace: {{ $namespace }}
---
# The agent shares its locks with the volume commands. RBAC can't limit create to a name, so the policy does that.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-clusterset-agent
  namespace: {{ $namespace }}
  labels:
    {{- include "rook-clusterset.agent-labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-clusterset-volume-locks]
    verbs: [get, update, patch, delete]
  # It lists the standby PVCs for the policy that guards them.
  - apiGroups: [rook-clusterset.io]
    resources: [standbyclaims]
    verbs: [get, create, update]
  {{- if not .Values.agent.pools }}
  # The caps of its CephClient tell it which pools to look after. The object doesn't contain the key.
  - apiGroups: [ceph.rook.io]
    resources: [cephclients]
    resourceNames: [rook-clusterset-agent]
    verbs: [get]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rook-clusterset-agent
  namespace: {{ $namespace }}
  labels:
    {{- include "rook-clusterset.agent-labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-clusterset-agent
subjects:
  - kind: ServiceAccount
    name: rook-clusterset-agent
    namespace: {{ $namespace }}
{{- end }}
