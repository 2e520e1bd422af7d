{{- if .Values.enabled }}
# rook-clusterset may only create CephClusterAddresses in enabled namespaces, and write their status.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-addresses
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [rook-clusterset.io]
        apiVersions: ["*"]
        resources: [cephclusteraddresses, cephclusteraddresses/status]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:rook-clusterset'
  validations:
    - expression: >-
        request.operation == 'CREATE' || request.operation == 'UPDATE' && has(request.subResource) && request.subResource == 'status'
      message: rook-clusterset may only create CephClusterAddresses and write their status
    - expression: >-
        request.operation != 'CREATE' || has(namespaceObject.metadata.labels) &&
        'rook-clusterset.io/enabled' in namespaceObject.metadata.labels &&
        namespaceObject.metadata.labels['rook-clusterset.io/enabled'] == 'true'
      message: rook-clusterset may only create CephClusterAddresses in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true
    - expression: >-
        request.operation != 'CREATE' || !has(object.metadata.finalizers) && !has(object.metadata.ownerReferences)
      message: rook-clusterset may not create CephClusterAddresses with ownerReferences or finalizers
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-addresses
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-addresses
  validationActions: [Deny]
{{- end }}
