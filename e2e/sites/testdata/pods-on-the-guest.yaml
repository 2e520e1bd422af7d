# Only a guest can mount a volume. This policy sends the pods with a PVC there, so that those of the documentation need no change.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: pods-on-the-guest}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  matchConditions:
    - name: has-a-claim
      expression: object.spec.?volumes.orValue([]).exists(volume, has(volume.persistentVolumeClaim))
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          [JSONPatch{op: "add", path: "/spec/nodeSelector", value: {"e2e.rook-clusterset.io/guest": "true"}},
           JSONPatch{op: "add", path: "/spec/tolerations", value: [{"operator": "Exists"}]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: pods-on-the-guest}
spec: {policyName: pods-on-the-guest}
