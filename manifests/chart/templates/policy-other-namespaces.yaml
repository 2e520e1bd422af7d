{{- if include "rook-clusterset.manager" . }}
# rook-clusterset has no rights in a namespace that the installation doesn't name, and its webhook isn't called there. So this policy
# keeps such a namespace from being enabled. If one was enabled before the installation changed, it keeps Rook from restarting the daemons
# without their global IPs, until an admin names the namespace again or disables it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-other-namespaces
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  # It sees the writes of other clients, so an error of its own must not block them.
  failurePolicy: Ignore
  matchConstraints:
    matchPolicy: Equivalent
    objectSelector: {}
    # For the write of a Namespace, the selector applies to its new labels.
    namespaceSelector:
      matchExpressions:
        - key: rook-clusterset.io/enabled
          operator: In
          values: ["true"]
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: {{ toJson .Values.namespaces }}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [namespaces]
        operations: [CREATE, UPDATE]
        scope: "*"
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments]
        operations: [UPDATE]
        scope: "*"
  variables:
    - name: isNamespace
      expression: request.kind.kind == 'Namespace'
    - name: isDaemon
      expression: >-
        !variables.isNamespace &&
        dyn(oldObject).metadata.?labels.?app.orValue('') in ['rook-ceph-mds', 'rook-ceph-mgr', 'rook-ceph-mon', 'rook-ceph-osd']
    # The fixed addresses of the daemon after the write and before it. A pod IP comes from a variable.
    - name: addresses
      expression: >-
        [dyn(object), dyn(oldObject)].map(o, o.spec.template.spec.containers.filter(c, c.name in ['mds', 'mgr', 'mon', 'osd'])
          .map(c, c.?args.orValue([]).filter(a, a.matches('^--public-addr=[^$]')).join(' ')).join(''))
  validations:
    - expression: >-
        !variables.isNamespace || oldObject != null && dyn(oldObject).metadata.?labels[?'rook-clusterset.io/enabled'].orValue('') == 'true'
      reason: Forbidden
      message: >-
        the installation of rook-clusterset doesn't name this namespace. Add it to the value namespaces of the chart,
        apply the installation again, and then set the label rook-clusterset.io/enabled
    - expression: "!variables.isDaemon || variables.addresses[1] in ['', variables.addresses[0]]"
      reason: Forbidden
      message: >-
        this daemon would lose its address, because its namespace is enabled and the installation of rook-clusterset doesn't name it. Add
        the namespace to the value namespaces of the chart, and apply the installation again. To give up the
        global IPs instead, set the label rook-clusterset.io/enabled of the namespace to false
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-other-namespaces
  labels:
    {{- include "rook-clusterset.guard-labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-other-namespaces
  validationActions: [Deny]
{{- end }}
