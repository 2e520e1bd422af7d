{{- if include "rook-clusterset.manager" . }}
# The leader only patches metadata, but another admission policy can change more in the same write, and an admin can have written a moment
# before. Only the API server sees the object that is about to be stored, so these two checks can't be made in the manager.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-migration
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [apps, ceph.rook.io]
        apiVersions: [v1]
        resources: [deployments, cephclusters]
        operations: [UPDATE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:rook-clusterset'
  variables:
    - name: versions
      expression: "[dyn(object), dyn(oldObject)]"
    - name: asked
      expression: variables.versions.map(o, o.metadata.?annotations[?'rook-clusterset.io/asked'].orValue(''))
  validations:
    # The leader marks many OSDs at once. If these writes changed their pods, all would restart without asking Ceph.
    - expression: >-
        request.kind.kind != 'Deployment' || variables.versions[0].spec.template == variables.versions[1].spec.template ||
        !(variables.asked[0] in ['', 'next-update']) && variables.asked[0] != variables.asked[1]
      reason: Forbidden
      message: this write would restart the daemon, although rook-clusterset doesn't mean to. Another admission policy has changed its pod
    - expression: >-
        request.kind.kind != 'CephCluster' ||
        variables.versions[1].metadata.?labels[?'ceph.rook.io/do-not-reconcile'].orValue('rook-clusterset-').startsWith('rook-clusterset-')
      reason: Forbidden
      message: another client has set the label ceph.rook.io/do-not-reconcile, so rook-clusterset may not change it
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-migration
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-migration
  validationActions: [Deny]
{{- end }}
