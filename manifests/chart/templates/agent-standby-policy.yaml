{{- if include "rook-clusterset.agent" . }}
{{- /* controller-gen writes the file from api/v1alpha1. */}}
{{- $crd := .Files.Get "files/rook-clusterset.io_standbyclaims.yaml" | fromYaml }}
{{- $_ := set $crd.metadata "labels" (include "rook-clusterset.agent-labels" . | fromYaml) }}
{{ toYaml $crd }}
---
# Flux, Argo CD and Helm can delete a standby PVC and create it again, which would give it an empty volume. This policy refuses the new PVC.
# The agent or a failover then creates it for the copy, and the tool adopts it. Refusing the deletion instead would leave a Helm release stuck.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-standby-claims
  labels:
    {{- include "rook-clusterset.agent-labels" . | nindent 4 }}
spec:
  # It sees the writes of all clients, so an error of its own must not block them.
  failurePolicy: Ignore
  paramKind:
    apiVersion: rook-clusterset.io/v1alpha1
    kind: StandbyClaims
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [persistentvolumeclaims]
        operations: [CREATE]
        scope: "*"
  matchConditions:
    - name: gets-a-new-volume
      expression: object.spec.?volumeName.orValue('') == ''
  variables:
    - name: copy
      expression: params.?volumes[?(request.namespace + '/' + object.metadata.name)].orValue('')
  validations:
    - expression: variables.copy in ['', object.metadata.?annotations[?'rook-clusterset.io/replaces'].orValue('')]
      reason: Forbidden
      message: this PVC would get an empty volume in place of its mirrored copy
      messageExpression: >-
        'this PVC would get an empty volume in place of its mirrored copy, PersistentVolume ' + variables.copy +
        '. Try again when the volume agent or a failover has created the PVC for that copy. To start with an empty volume on purpose, ' +
        'give the PVC the annotation rook-clusterset.io/replaces: ' + variables.copy
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-standby-claims
  labels:
    {{- include "rook-clusterset.agent-labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-standby-claims
  paramRef:
    name: rook-clusterset-agent
    namespace: {{ quote (include "rook-clusterset.agent-namespace" .) }}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
{{- end }}
