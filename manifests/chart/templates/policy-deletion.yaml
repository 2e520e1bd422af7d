{{- if include "rook-clusterset.manager" . }}
# Deleting an object that carries a daemon's address cuts off its clients, and Globalnet gives the address to the next Service that it exports.
# The leader lists the names that daemons depend on in the status of CephClusterAddresses, which the API server also reads while no replica runs.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-deletion
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  # It sees the requests of all clients, so an error of its own must not block them.
  failurePolicy: Ignore
  paramKind:
    apiVersion: rook-clusterset.io/v1alpha1
    kind: CephClusterAddresses
  matchConstraints:
    matchPolicy: Equivalent
    # In a disabled namespace, nothing keeps the list up to date.
    namespaceSelector:
      matchLabels:
        rook-clusterset.io/enabled: "true"
    objectSelector: {}
    resourceRules:
      - apiGroups: ["", multicluster.x-k8s.io, submariner.io]
        apiVersions: ["*"]
        resources: [services, serviceexports, globalingressips]
        operations: [DELETE]
        scope: Namespaced
  variables:
    # The deletion of a collection has no name in the request.
    - name: name
      expression: dyn(oldObject).metadata.name
    # A GlobalIngressIP has the name of the export. Globalnet's internal Service, which has the address as its external IP, has it in a label.
    - name: export
      expression: dyn(oldObject).metadata.?labels[?'submariner.io/exportedServiceRef'].orValue(variables.name)
    # A status that was restored from a backup belongs to another object.
    - name: isListed
      expression: >-
        params.?status.?objectUID.orValue('') == dyn(params).metadata.uid && variables.export in params.status.?guarded.orValue([])
    # policy-mon-deletion.yaml decides about these.
    - name: isMonService
      expression: request.resource.resource == 'services' && variables.name.startsWith('rook-ceph-mon-')
    # Globalnet deletes its objects when an export is gone, to repair them, and when it is uninstalled. Its operator always runs it as
    # submariner-globalnet, in a namespace that the admin chooses.
    - name: isSubmariner
      expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:submariner')
    - name: isGuarded
      expression: variables.isListed && !variables.isMonService && !variables.isSubmariner
    {{- include "rook-clusterset.refuse-deletion" . }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-deletion
  labels:
    {{- include "rook-clusterset.guard-labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-deletion
  # This selects the CephClusterAddresses in the namespace of the request, whatever their names.
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
{{- end }}
