{{- if include "rook-clusterset.agent" . }}
# RBAC can only allow the agent to write all PVs and PVCs or none. That would include a PV for a directory of a node, for example.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-agent
  labels:
    {{- include "rook-clusterset.agent-labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [persistentvolumes]
        operations: [CREATE, UPDATE]
        scope: "*"
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [persistentvolumeclaims]
        operations: [CREATE, DELETE]
        scope: "*"
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [configmaps]
        operations: [CREATE]
        scope: "*"
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ include "rook-clusterset.agent-namespace" . }}:rook-clusterset-agent'
  variables:
    - name: writesPV
      expression: request.kind.kind == 'PersistentVolume'
    - name: createsPVC
      expression: request.kind.kind == 'PersistentVolumeClaim' && request.operation == 'CREATE'
    - name: deletesPVC
      expression: request.kind.kind == 'PersistentVolumeClaim' && request.operation == 'DELETE'
  validations:
    - expression: >-
        !variables.writesPV || dyn(object).spec.?csi.?driver.orValue('').endsWith('rbd.csi.ceph.com')
      reason: Forbidden
      message: the volume agent may only write PVs of Ceph's RBD CSI driver
    - expression: >-
        !variables.writesPV || dyn(object).spec.persistentVolumeReclaimPolicy == 'Retain'
      reason: Forbidden
      message: the volume agent may only write PVs with the reclaim policy Retain
    - expression: >-
        !variables.writesPV || dyn(object).metadata.?annotations[?'rook-clusterset.io/snapshot-interval'].hasValue()
      reason: Forbidden
      message: the volume agent may only write protected PVs, which have the annotation rook-clusterset.io/snapshot-interval
    - expression: >-
        !variables.createsPVC || ['rook-clusterset.io/protect', 'rook-clusterset.io/standby'].exists(label,
        dyn(namespaceObject).metadata.?labels[?label].orValue('') == 'true')
      reason: Forbidden
      message: the volume agent may only create PVCs in a namespace with the label rook-clusterset.io/protect=true or rook-clusterset.io/standby=true
    # Without volumeName, the provisioner would create a new volume.
    - expression: >-
        !variables.createsPVC || dyn(object).spec.?volumeName.orValue('') != ''
      reason: Forbidden
      message: the volume agent may only create PVCs that name their PV in spec.volumeName
    - expression: >-
        !variables.deletesPVC || dyn(oldObject).metadata.?annotations[?'rook-clusterset.io/released'].hasValue()
      reason: Forbidden
      message: the volume agent may only delete PVCs with the annotation rook-clusterset.io/released
    # Rook takes its settings from ConfigMaps in the same namespace, and some of them don't have to exist.
    - expression: request.kind.kind != 'ConfigMap' || request.name == 'rook-clusterset-volume-locks'
      reason: Forbidden
      message: the volume agent may only create the ConfigMap rook-clusterset-volume-locks
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-agent
  labels:
    {{- include "rook-clusterset.agent-labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-agent
  validationActions: [Deny]
{{- end }}
