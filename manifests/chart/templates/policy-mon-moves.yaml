{{- if .Values.enabled }}
# A MonMove changes the monmap at the next start of a mon. So rook-clusterset may only create one where the admin has chosen this method. A
# move that has begun must end, so it may reverse and delete its MonMove in any namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-mon-moves
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [rook-clusterset.io]
        apiVersions: ["*"]
        resources: [monmoves]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:rook-clusterset'
  variables:
    - name: now
      expression: dyn(object)
    - name: before
      expression: dyn(oldObject)
  validations:
    - expression: >-
        [variables.now, variables.before].all(o, o == null ||
          o.metadata.name == 'current' && o.metadata.?labels[?'rook-clusterset.io/managed'].orValue('') == 'true')
      message: rook-clusterset may only write the MonMove current with the label rook-clusterset.io/managed=true
    - expression: >-
        request.operation != 'CREATE' ||
        namespaceObject.metadata.?labels[?'rook-clusterset.io/enabled'].orValue('') == 'true' &&
        namespaceObject.metadata.?labels[?'rook-clusterset.io/mon-migration'].orValue('') != 'replace'
      message: >-
        rook-clusterset may only create a MonMove in namespaces with the label rook-clusterset.io/enabled=true, and without
        rook-clusterset.io/mon-migration=replace
    - expression: >-
        request.operation == 'DELETE' || ['finalizers', 'ownerReferences'].all(k,
          variables.now.metadata[?k].orValue([]) == (variables.before == null ? [] : variables.before.metadata[?k].orValue([])))
      message: rook-clusterset may not set ownerReferences or finalizers of a MonMove
    # A write that is repeated after a lost answer changes nothing.
    - expression: >-
        request.operation != 'UPDATE' || variables.now.spec == variables.before.spec ||
        variables.before.spec.all(k, k in variables.now.spec && variables.now.spec[k] == variables.before.spec[k]) &&
        variables.now.spec.all(k, k == 'objectUID' || k in variables.before.spec) ||
        variables.now.spec.mon == variables.before.spec.mon &&
        variables.now.spec.from == variables.before.spec.to && variables.now.spec.to == variables.before.spec.from
      message: rook-clusterset may only swap the two addresses of a MonMove, and add its UID
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-mon-moves
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-mon-moves
  validationActions: [Deny]
{{- end }}
