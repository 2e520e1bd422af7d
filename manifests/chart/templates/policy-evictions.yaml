{{- if .Values.enabled }}
# rook-clusterset restarts mons around their replacement, and the mgrs after all mons have new addresses. Admission does not see the labels
# of an evicted pod, so this policy goes by its name.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-evictions
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [pods/eviction]
        operations: [CREATE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:rook-clusterset'
  validations:
    - expression: namespaceObject.metadata.?labels[?'rook-clusterset.io/enabled'].orValue('') == 'true'
      message: rook-clusterset may only evict pods in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true
    - expression: request.name.matches('^rook-ceph-(mgr-[a-z]|mon-[a-z]+)-')
      message: rook-clusterset may only evict the pods of mgrs and mons
    - expression: "!dyn(object).?deleteOptions.?gracePeriodSeconds.hasValue()"
      message: rook-clusterset may not change the grace period of a pod
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-evictions
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-evictions
  validationActions: [Deny]
{{- end }}
