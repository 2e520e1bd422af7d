{{- if include "rook-clusterset.manager" . }}
# Rook's design document turns global IPs on with spec.network.multiClusterService, but rook-clusterset skips such a CephCluster. This policy
# only warns, because a takeover and the switch back to Rook's mode both pass through this state.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-multi-cluster-service
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  failurePolicy: Ignore
  matchConstraints:
    matchPolicy: Equivalent
    objectSelector: {}
    namespaceSelector:
      matchExpressions:
        - key: rook-clusterset.io/enabled
          operator: In
          values: ["true"]
        - key: kubernetes.io/metadata.name
          operator: In
          values: {{ toJson .Values.namespaces }}
    resourceRules:
      - apiGroups: [ceph.rook.io]
        apiVersions: [v1]
        resources: [cephclusters]
        operations: [CREATE, UPDATE]
        scope: Namespaced
  validations:
    # The request doesn't show whether Ceph runs, because a CephCluster can be restored next to its daemons. So the message covers both cases.
    - expression: dyn(object).?spec.?network.?multiClusterService.?enabled.orValue(false) != true
      reason: Forbidden
      message: >-
        rook-clusterset doesn't give this CephCluster global IPs while spec.network.multiClusterService.enabled is true.
        If the cluster has no mons yet, set the field to false.
        If Ceph already runs, changing the field restarts each OSD, so keep the namespace enabled and follow the steps for a takeover,
        or those for switching back to Rook's mode:
        https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/set-up/submariner.md#take-over-from-rooks-multiclusterservice
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-multi-cluster-service
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-multi-cluster-service
  validationActions: [Warn]
{{- end }}
