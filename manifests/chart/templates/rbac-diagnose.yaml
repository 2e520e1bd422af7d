{{- if include "rook-clusterset.manager" . }}
# Bind the people who run the commands status, plan, check and version to this role, with a ClusterRoleBinding. It can read no Secret,
# and change no object of Rook. docs/security.md says what each command needs.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rook-clusterset-diagnose
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
rules:
  # The diagnosis of a namespace.
  - apiGroups: [""]
    resources: [namespaces, services]
    verbs: [get, list]
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, list]
  - apiGroups: [ceph.rook.io]
    resources: [cephclusters]
    verbs: [list]
  - apiGroups: [rook-clusterset.io]
    resources: [cephclusteraddresses, monmoves]
    verbs: [get, list]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-ceph-mon-endpoints, rook-ceph-operator-config, rook-config-override, rook-clusterset-peer-tokens, rook-clusterset-settings]
    verbs: [get]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    resourceNames: [rook-clusterset-writer]
    verbs: [get]
  # The pods of a migration, of rook-clusterset and of kube-proxy.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  # Exports, the sources of global IPs, and the networks that a range must not overlap with.
  - apiGroups: [multicluster.x-k8s.io]
    resources: [serviceexports, serviceimports]
    verbs: [get, list]
  - apiGroups: [submariner.io]
    resources: [globalingressips]
    verbs: [get, list]
  - apiGroups: [submariner.io]
    resources: [clusters]
    verbs: [list]
  - apiGroups: [about.k8s.io]
    resources: [clusterproperties]
    verbs: [list]
  - apiGroups: [networking.k8s.io]
    resources: [servicecidrs]
    verbs: [list]
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list]
  # Whether the PV of a mon ties it to a node, and whether a migration has left its budget behind.
  - apiGroups: [""]
    resources: [persistentvolumeclaims, persistentvolumes]
    verbs: [get]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    resourceNames: [rook-clusterset-mons]
    verbs: [get]
  # Whether the leader may connect to the daemons. The check cephfs reads them too.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list]
  # The installation.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [rook-clusterset]
    verbs: [list]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingadmissionpolicies, mutatingadmissionpolicybindings]
    resourceNames: [rook-clusterset-move-mon, rook-clusterset-keep-addresses]
    verbs: [get, list]
  # The rest is only for check.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    verbs: [list]
  - apiGroups: [cert-manager.io]
    resources: [certificates]
    resourceNames: [rook-clusterset-serving]
    verbs: [get]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [rook-clusterset-exporter]
    verbs: [get]
  # The check rights.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles, roles]
    resourceNames: [rook-clusterset, rook-clusterset-writer]
    verbs: [get]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  # The check external-ips.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [cilium-config, kube-proxy, kube-proxy-config]
    verbs: [get, list]
  # The check cephfs.
  - apiGroups: [security.openshift.io]
    resources: [securitycontextconstraints]
    resourceNames: [rook-ceph]
    verbs: [get]
  # The check admission applies an OSD with this name as a dry run. No cluster has this OSD, and the role cannot create it.
  - apiGroups: [apps]
    resources: [deployments]
    resourceNames: [rook-ceph-osd-99999]
    verbs: [patch]
{{- end }}
