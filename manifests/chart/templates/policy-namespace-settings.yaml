{{- if include "rook-clusterset.manager" . }}
# A wrong key would be ignored, and its default can be the opposite of what the admin means. So this policy denies the whole write. It only
# checks keys that change, so that a namespace with an older mistake can still be repaired and deleted. The leader reports such a mistake.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-namespace-settings
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  # It sees the writes of all clients, so an error of its own must not block them.
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [namespaces]
        operations: [CREATE, UPDATE]
  variables:
    - name: keys
      expression: |-
        {{- .Files.Get "files/namespace-settings.json" | trim | nindent 8 }}
    {{- range list "label" "annotation" }}
    - name: {{ . }}s
      expression: dyn(object).metadata.?{{ . }}s.orValue({})
    - name: changed{{ title . }}s
      expression: >-
        variables.{{ . }}s.filter(key, key.startsWith('rook-clusterset.io/') &&
          (oldObject == null || dyn(oldObject).metadata.?{{ . }}s[?key] != optional.of(variables.{{ . }}s[key])))
    - name: wrong{{ title . }}s
      expression: >-
        variables.changed{{ title . }}s.filter(key, !(key in variables.keys) || variables.keys[key].place != '{{ . }}' ||
          !variables.{{ . }}s[key].matches(variables.keys[key].pattern))
    {{- end }}
  validations:
    {{- $keys := .Files.Get "files/namespace-settings.json" | fromJson }}
    {{- range $place := list "label" "annotation" }}
    {{- $names := list }}
    {{- range $name, $key := $keys }}{{ if eq $key.place $place }}{{ $names = append $names (base $name) }}{{ end }}{{ end }}
    - expression: size(variables.wrong{{ title $place }}s) == 0
      reason: Forbidden
      message: the namespace has a wrong {{ $place }} of rook-clusterset
      messageExpression: >-
        [string(variables.wrong{{ title $place }}s[0])].map(key, '{{ $place }} ' + key + (
          !(key in variables.keys) ? ' is unknown: use one of the {{ $place }}s {{ join ", " $names }}' :
          variables.keys[key].place != '{{ $place }}' ? ' has no effect there: move it to the ' + variables.keys[key].place + 's' :
          ' must be ' + variables.keys[key].allowed))[0]
    {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-namespace-settings
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-namespace-settings
  validationActions: [Deny]
{{- end }}
