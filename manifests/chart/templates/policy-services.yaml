{{- if include "rook-clusterset.manager" . }}
# kube-proxy sends the traffic for the external IPs and the LoadBalancer addresses of a Service to its pods, from every namespace and on
# every node. RBAC can't limit these addresses, so this policy does.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-services
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [services, services/status]
        operations: [CREATE, UPDATE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:rook-clusterset'
  variables:
    - name: isDelegated
      expression: {{ eq .Values.range.mode "delegated" | quote }}
    # The addresses that a LoadBalancer Service asks for, and those that a write of its status begins to serve.
    - name: addresses
      expression: >-
        object.spec.type != 'LoadBalancer' ? [] :
        [string(object.metadata.?annotations[?'rook-clusterset.io/address'].orValue(''))] +
        (has(object.spec.loadBalancerIP) ? [string(object.spec.loadBalancerIP)] : []) +
        (request.?subResource.orValue('') != 'status' ? [] :
        object.?status.?loadBalancer.?ingress.orValue([]).map(i, string(i.?ip.orValue(''))))
    - name: inAllowedRanges
      expression: {{ include "rook-clusterset.address-in" .Values.range.cidrs }}
    - name: inFallbackRanges
      expression: {{ include "rook-clusterset.address-in" (include "rook-clusterset.fallback-ranges" . | fromJsonArray) }}
  validations:
    - expression: >-
        object.spec.?externalIPs.orValue([]).all(a, oldObject != null && a in oldObject.spec.?externalIPs.orValue([]))
      reason: Forbidden
      message: rook-clusterset may not give a Service external IPs
    # The load balancer of the cluster would give a Service of its class any address.
    - expression: >-
        object.spec.type != 'LoadBalancer' || oldObject != null && oldObject.spec.type == 'LoadBalancer' || variables.isDelegated ||
        object.spec.?loadBalancerClass.orValue('') == 'rook-clusterset.io/routed'
      reason: Forbidden
      message: rook-clusterset may only ask the load balancer of the cluster for an address in the delegated mode
    - expression: size(variables.addresses) == 0 || variables.inAllowedRanges || variables.inFallbackRanges
      reason: Forbidden
      message: >-
        rook-clusterset may only serve addresses in the ranges that its installation allows. Add the range to the value range.cidrs
        or fallback.cidrs of the chart
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-services
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-services
  validationActions: [Deny]
{{- end }}
