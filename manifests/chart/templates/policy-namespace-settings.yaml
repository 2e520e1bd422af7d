{{- if include "rook-clusterset.manager" . }}
# A wrong key would be ignored, and its default can be the opposite of what the admin means. So this policy denies the whole write. It only
# checks keys that change, so that a namespace with an older mistake can still be repaired and deleted. The leader reports such a mistake.
# It also denies the removal of a setting that daemons depend on, because Flux removes every key that isn't in Git.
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
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [namespaces]
        operations: [CREATE, UPDATE]
        scope: "*"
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
    - name: before
      expression: >-
        {'label': dyn(oldObject).metadata.?labels.orValue({}), 'annotation': dyn(oldObject).metadata.?annotations.orValue({})}
    # The old label counts if the write removes it, so that one write can remove all keys of a disabled namespace.
    - name: isDisabled
      expression: >-
        variables.labels[?'rook-clusterset.io/enabled'].or(variables.before.label[?'rook-clusterset.io/enabled']).orValue('') == 'false'
    # An invalid value may be removed, because it has never been in effect. The list keeps the order of the message stable.
    {{- $guarded := list }}
    {{- range $name, $key := .Files.Get "files/namespace-settings.json" | fromJson }}
    {{- if $key.effect }}{{ $guarded = append $guarded $name }}{{ end }}
    {{- end }}
    - name: lost
      expression: >-
        {{ toJson $guarded }}
        .filter(key, key in variables.before[variables.keys[key].place] &&
          !(key in (variables.keys[key].place == 'label' ? variables.labels : variables.annotations)) &&
          variables.before[variables.keys[key].place][key] != variables.keys[key]['default'] &&
          variables.before[variables.keys[key].place][key].matches(variables.keys[key].pattern))
  validations:
    - expression: oldObject == null || size(variables.lost) == 0 || variables.isDisabled
      reason: Forbidden
      message: this write removes a setting of rook-clusterset that daemons depend on. Keep the setting, or give it another value
      messageExpression: >-
        variables.lost.map(key, 'Removing the ' + key + ' ' + variables.keys[key].place + ' ' + variables.keys[key].effect +
          '. To keep it, commit ' + key + ': ' + strings.quote(string(variables.before[variables.keys[key].place][key])) +
          " to the Namespace's " + variables.keys[key].place + 's. To give it up, set it to ' +
          strings.quote(variables.keys[key]['default']) + ' instead.').join(' ')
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
    {{- include "rook-clusterset.guard-labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-namespace-settings
  validationActions: [Deny]
{{- end }}
