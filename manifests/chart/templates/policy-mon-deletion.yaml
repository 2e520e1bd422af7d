{{- if include "rook-clusterset.manager" . }}
# Deleting the Service of a mon releases the global IP of its export. `kubectl rook-ceph mons restore-quorum` deletes the Services of lost mons as
# the admin, and has to work while no leader updates the status that policy-deletion.yaml reads. It takes those mons out of Rook's mon endpoints
# first, so this policy reads that ConfigMap instead. A policy can only have one kind of parameter.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-mon-deletion
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  # It sees the requests of all clients, so an error of its own must not block them.
  failurePolicy: Ignore
  paramKind:
    apiVersion: v1
    kind: ConfigMap
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector:
      matchLabels:
        rook-clusterset.io/enabled: "true"
    objectSelector: {}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [services]
        operations: [DELETE]
        scope: Namespaced
  variables:
    # The deletion of a collection has no name in the request.
    - name: name
      expression: oldObject.metadata.name
    # An entry is ID=IP:PORT, with brackets around an IPv6 address.
    - name: isListedAtGlobalIP
      expression: >-
        params.?data[?'data'].orValue('').split(',').map(entry, entry.replace('[', '').replace(']', '').split('=')).exists(mon,
          size(mon) == 2 && 'rook-ceph-mon-' + mon[0] == variables.name &&
          !(mon[1].substring(0, mon[1].lastIndexOf(':')) in oldObject.spec.?clusterIPs.orValue([])))
    # With the range provider, a Service of our own carries the address.
    - name: hasRange
      expression: dyn(namespaceObject).metadata.?annotations[?'rook-clusterset.io/cidr'].orValue('') != ''
    # Rook deletes the Service of a mon that it has removed sooner than the API server's cache of the list can follow, and doesn't try again. An
    # operator whose ServiceAccount has another name is recognized by the options of that request, which are the same from Rook 1.18 to 1.21.
    - name: isRook
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') && (request.userInfo.username.endsWith(':rook-ceph-system') ||
          request.options.?gracePeriodSeconds.orValue(-1) == 0 && request.options.?propagationPolicy.orValue('') == 'Foreground')
    - name: isGuarded
      expression: variables.isListedAtGlobalIP && !variables.hasRange && !variables.isRook
    {{- include "rook-clusterset.refuse-deletion" . }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-mon-deletion
  labels:
    {{- include "rook-clusterset.guard-labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-mon-deletion
  paramRef:
    name: rook-ceph-mon-endpoints
    parameterNotFoundAction: Allow
  validationActions: [Deny]
---
# Before Kubernetes 1.38, an API server stops watching ConfigMaps for good once no bound policy has them as parameters, and later policies see
# outdated ones (kubernetes/kubernetes#130887). This binding refuses nothing, so it can stay when an admin deletes the guards.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-mon-deletion-audit
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-mon-deletion
  paramRef:
    name: rook-ceph-mon-endpoints
    parameterNotFoundAction: Allow
  validationActions: [Audit]
{{- end }}
