{{- if include "rook-clusterset.manager" . }}
# Deleting a daemon's ServiceExport or Service cuts off its clients, and Globalnet gives the address to the next Service that it exports. The
# leader lists the objects that daemons depend on in the status of CephClusterAddresses, which the API server also reads while no replica runs.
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
      - apiGroups: ["", multicluster.x-k8s.io]
        apiVersions: ["*"]
        resources: [services, serviceexports]
        operations: [DELETE]
        scope: Namespaced
  variables:
    # The deletion of a collection has no name in the request.
    - name: name
      expression: dyn(oldObject).metadata.name
    # A status that was restored from a backup belongs to another object.
    - name: isGuarded
      expression: >-
        params.?status.?objectUID.orValue('') == dyn(params).metadata.uid && variables.name in params.status.?guarded.orValue([])
    - name: isIntended
      expression: dyn(oldObject).metadata.?annotations[?'rook-clusterset.io/allow-deletion'].orValue('') == 'true'
    - name: isManager
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:rook-clusterset'
    # Rook deletes the Service of a mon that it has removed, sooner than the list can follow, and doesn't try again. An operator whose
    # ServiceAccount has another name is recognized by the options of that request, which are the same from Rook 1.18 to 1.21.
    - name: isRook
      expression: >-
        request.resource.resource == 'services' && variables.name.startsWith('rook-ceph-mon-') &&
        request.userInfo.username.startsWith('system:serviceaccount:') && (request.userInfo.username.endsWith(':rook-ceph-system') ||
          request.options.?gracePeriodSeconds.orValue(-1) == 0 && request.options.?propagationPolicy.orValue('') == 'Foreground')
    # The name of the garbage collector depends on how the cluster was set up. Unlike kubectl, it always names the UID of the dependent.
    - name: isGarbageCollector
      expression: has(dyn(oldObject).metadata.ownerReferences) && request.options.?preconditions.?uid.hasValue()
  validations:
    - expression: >-
        !variables.isGuarded || variables.isIntended || variables.isManager || variables.isRook || variables.isGarbageCollector ||
        has(namespaceObject.metadata.deletionTimestamp)
      reason: Forbidden
      message: >-
        a Ceph daemon advertises the global IP of this object. To delete it anyway, give it the annotation
        rook-clusterset.io/allow-deletion=true first
      messageExpression: >-
        'a Ceph daemon advertises the global IP of this ' + request.kind.kind + ', and deleting it would cut off the clients of that daemon. ' +
        'To delete it anyway, first run: kubectl -n ' + request.namespace + ' annotate --overwrite ' + request.resource.resource +
        (request.resource.group == '' ? '' : '.' + request.resource.group) + ' ' + variables.name + ' rook-clusterset.io/allow-deletion=true'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-deletion
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-deletion
  # This selects the CephClusterAddresses in the namespace of the request, whatever their names.
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
{{- end }}
