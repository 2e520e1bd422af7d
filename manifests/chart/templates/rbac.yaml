{{- if include "rook-clusterset.manager" . }}
# This role applies to the whole cluster, and can't change any object. Its reads aren't limited to Rook's namespaces, so that a namespace
# that is missing or has lost its RoleBinding can't keep the pods from starting. There are no rights for Secrets: admission receives the
# only Secret that is corrected. docs/reference/security.md has an overview.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rook-clusterset
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
rules:
  # The settings of the namespaces, and the CephClusters and daemons in them.
  - apiGroups: [""]
    resources: [namespaces, services]
    verbs: [get, list, watch]
  - apiGroups: [ceph.rook.io]
    resources: [cephclusters]
    verbs: [list, watch]
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, list, watch]
  - apiGroups: [rook-clusterset.io]
    resources: [cephclusteraddresses]
    verbs: [list, watch]
  - apiGroups: [rook-clusterset.io]
    resources: [monmoves]
    verbs: [get, list, watch]
  # A namespace that was restored from a backup can lack this RoleBinding.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    resourceNames: [rook-clusterset-writer]
    verbs: [get, list, watch]
  # No move begins without the policy that adds the init container.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingadmissionpolicies, mutatingadmissionpolicybindings]
    resourceNames: [rook-clusterset-move-mon]
    verbs: [get]
  # Rook's prepare Jobs list the new OSDs of a node in ConfigMap rook-ceph-osd-<node>-status, so that all can be exported at once. RBAC
  # cannot restrict a watch by label. The watch selects app=rook-ceph-osd,status=provisioning.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list, watch]
  # Rook's mon endpoints, the settings that change where daemons listen, and the records of peer tokens.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-ceph-mon-endpoints, rook-ceph-operator-config, rook-config-override, rook-clusterset-peer-tokens]
    verbs: [get]
  # Exports, and the sources of global IPs, of their range, and of the ID of this cluster.
  - apiGroups: [multicluster.x-k8s.io]
    resources: [serviceexports, serviceimports]
    verbs: [get, list, watch]
  - apiGroups: [submariner.io]
    resources: [globalingressips]
    verbs: [get, list, watch]
  # A Cluster has the ID and the range of global IPs of one member of the clusterset.
  - apiGroups: [submariner.io]
    resources: [clusters]
    verbs: [list, watch]
  - apiGroups: [about.k8s.io]
    resources: [clusterproperties]
    verbs: [list, watch]
  # An address in the range of Services is not global. Kubernetes before 1.33 does not have this kind.
  - apiGroups: [networking.k8s.io]
    resources: [servicecidrs]
    verbs: [list]
  # Installed kinds and their versions.
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    verbs: [list, watch]
  # The readiness check compares the CA in this configuration with the certificate.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [rook-clusterset]
    verbs: [list, watch]
  # A migration only restarts a daemon that has a node to start on. The range of a namespace must not contain a node or its pods.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list]
  # The PV of a mon can tie it to a node or a zone.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get]
  # The leader and check --uninstall look for the budget that a migration can have left behind.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    resourceNames: [rook-clusterset-mons]
    verbs: [get]
---
# This role has all writes outside of the namespace of rook-clusterset. It is only bound in the namespaces that the installation names.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rook-clusterset-writer
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
rules:
  # Each daemon is exported. The Services of mons belong to Rook, and only get publishNotReadyAddresses.
  - apiGroups: [""]
    resources: [services]
    verbs: [create, patch, delete]
  - apiGroups: [multicluster.x-k8s.io]
    resources: [serviceexports]
    verbs: [create, patch, delete]
  # The status stores the global IPs and all other state.
  - apiGroups: [rook-clusterset.io]
    resources: [cephclusteraddresses]
    verbs: [create]
  - apiGroups: [rook-clusterset.io]
    resources: [cephclusteraddresses/status]
    verbs: [patch]
  # Rook's mon endpoints are written for the first mon.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-ceph-mon-endpoints]
    verbs: [update]
  # Rook reconciles after the deletion of this ConfigMap.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-clusterset-reload]
    verbs: [delete]
  # For the two ConfigMaps above. RBAC cannot restrict a creation by name.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
  # Migration: a label pauses the reconciles of Rook.
  - apiGroups: [ceph.rook.io]
    resources: [cephclusters]
    verbs: [patch]
  # Migration: a mon is scaled to 0, so that Rook replaces it, or a daemon gets an annotation, so that the webhook is called.
  - apiGroups: [apps]
    resources: [deployments, deployments/scale]
    verbs: [patch]
  # The record of a mon that moves.
  - apiGroups: [rook-clusterset.io]
    resources: [monmoves]
    verbs: [create, patch, delete]
  # The pod of a mon has the result of its move, and other daemons are checked at their pod IPs. A migration restarts mons and mgrs.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  # The PVC of a mon names its PV.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get]
  # While a migration has taken a mon down, a budget keeps drains from evicting the others. RBAC cannot restrict a creation by name.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [create]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    resourceNames: [rook-clusterset-mons]
    verbs: [delete]
  # The CSI driver gets the new address of a mon that has moved while Rook is paused.
  - apiGroups: [csi.ceph.io]
    resources: [cephconnections]
    verbs: [get, update]
  {{- $isRouted := and .Values.range.cidrs (eq .Values.range.mode "routed") }}
  {{- if or $isRouted (include "rook-clusterset.fallback-ranges" . | fromJsonArray) }}
  # kube-proxy serves the address in the status of a fallback or routed Service. The policy rook-clusterset-services restricts this write.
  - apiGroups: [""]
    resources: [services/status]
    verbs: [patch]
  {{- end }}
{{- range .Values.namespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rook-clusterset-writer
  namespace: {{ quote . }}
  labels:
    {{- include "rook-clusterset.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rook-clusterset-writer
subjects:
  - kind: ServiceAccount
    name: rook-clusterset
    namespace: {{ $.Release.Namespace }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rook-clusterset
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rook-clusterset
subjects:
  - kind: ServiceAccount
    name: rook-clusterset
    namespace: {{ .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-clusterset
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
rules:
  # Leader election. Its events use the core API group.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [rook-clusterset-exporter]
    verbs: [get, update]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  # The leader publishes its settings, and the commands read them if they run in a pod. The heartbeat is a dry run of a patch.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-clusterset-settings]
    verbs: [get, patch]
  # The commands status and check read the endpoints of the webhook if they run in a pod.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  # The commands version and check read the images and the nodes of the replicas if they run in a pod.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rook-clusterset
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-clusterset
subjects:
  - kind: ServiceAccount
    name: rook-clusterset
    namespace: {{ .Release.Namespace }}
---
# Users with the ClusterRole view, edit or admin can read CephClusterAddresses and MonMoves. Only the ServiceAccount above can write them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rook-clusterset-view
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [rook-clusterset.io]
    resources: [cephclusteraddresses, monmoves]
    verbs: [get, list, watch]
{{- end }}
