{{- if include "rook-clusterset.mutating-policies" . }}
# While a MonMove exists, this policy adds the init container that moves the mon to each new pod of this mon. The container is not in the
# Deployment, so Rook cannot remove it. A move that has begun must be finished, so the policy needs no replica and no label of the namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: rook-clusterset-move-mon
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
  annotations:
    # Flux would replace the variables of the script.
    kustomize.toolkit.fluxcd.io/substitute: disabled
spec:
  # A mon must be able to start without this policy. The leader notices a pod without the container.
  failurePolicy: Ignore
  reinvocationPolicy: Never
  paramKind:
    apiVersion: rook-clusterset.io/v1alpha1
    kind: MonMove
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector:
      matchExpressions:
        - {key: app, operator: In, values: [rook-ceph-mon]}
        - {key: mon_canary, operator: DoesNotExist}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [pods]
        operations: [CREATE]
        scope: Namespaced
  matchConditions:
    # A MonMove from a backup has the UID of the original in its spec.
    - name: not-restored
      expression: params.spec.?objectUID.orValue('') == params.metadata.uid
    - name: moving-mon
      expression: object.metadata.labels[?'ceph_daemon_id'].orValue('') == params.spec.mon
    - name: pod-network
      expression: "!object.spec.?hostNetwork.orValue(false)"
    # The script compares the address as text with what Ceph prints.
    - name: new-address
      expression: >-
        ip.isCanonical(params.spec.to) &&
        object.spec.containers.exists(c, c.name == 'mon' && c.?args.orValue([]).exists(a, a == '--public-addr=' + params.spec.to))
    - name: not-added
      expression: object.spec.?initContainers.orValue([]).all(c, c.name != 'rook-clusterset-move-mon')
  variables:
    - name: index
      expression: object.spec.containers.transformList(i, c, c.name == 'mon', i)[0]
    - name: mon
      expression: object.spec.containers[variables.index]
    # The JSON paths of the mon's container and of the new one.
    - name: source
      expression: "'/spec/containers/' + string(variables.index)"
    - name: target
      expression: "'/spec/initContainers/' + string(object.spec.initContainers.size())"
    # The configuration, the key and the store.
    - name: mountPaths
      expression: "['/etc/ceph', '/etc/ceph/keyring-store', '/etc/ceph/keyring-store/', '/var/lib/ceph/mon/ceph-' + string(params.spec.mon)]"
    # This is files/move-mon.sh of the chart. Each $ before a parenthesis is doubled, so that the kubelet expands nothing.
    - name: script
      expression: |-
        r'''{{ .Files.Get "files/move-mon.sh" | replace "$(" "$$(" | indent 8 | trim | replace "\n        \n" "\n\n" }}
        '''
  mutations:
    # Copies also keep the fields that later versions of Kubernetes add.
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          [JSONPatch{op: 'add', path: '/spec/initContainers/-', value: {
            'name': dyn('rook-clusterset-move-mon'),
            'command': dyn(['bash', '-c', variables.script, 'move-mon']),
            'args': dyn([string(params.spec.mon), string(params.spec.to)]),
            'terminationMessagePath': dyn('/dev/termination-log'),
            'volumeMounts': dyn([])}}] +
          (['image', 'imagePullPolicy', 'resources'] + (has(variables.mon.securityContext) ? ['securityContext'] : [])).map(field,
            JSONPatch{op: 'copy', from: variables.source + '/' + field, path: variables.target + '/' + field}) +
          variables.mon.volumeMounts.transformList(i, m, string(m.mountPath) in variables.mountPaths,
            JSONPatch{op: 'copy', from: variables.source + '/volumeMounts/' + string(i), path: variables.target + '/volumeMounts/-'})
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-move-mon
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-move-mon
  # Without a namespace, this is the MonMove in the namespace of the pod.
  paramRef:
    name: current
    parameterNotFoundAction: Allow
{{- end }}
