{{- if include "rook-clusterset.mutating-policies" . }}
# Since Kubernetes 1.36, this policy restores the addresses of existing daemons in the updates of Rook, so that these updates do not
# need the webhook. Older API servers do not have its kind. For what the policy skips, the API server calls the webhook.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: rook-clusterset-keep-addresses
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  failurePolicy: Ignore
  # The webhook catches a later change. A second evaluation would take as long as the first.
  reinvocationPolicy: Never
  matchConstraints:
    matchPolicy: Equivalent
    # It also protects an enabled namespace that the installation no longer names.
    namespaceSelector:
      matchLabels:
        rook-clusterset.io/enabled: "true"
    objectSelector:
      matchExpressions:
        - key: app
          operator: In
          values: [rook-ceph-mds, rook-ceph-mgr, rook-ceph-mon, rook-ceph-osd]
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments]
        operations: [UPDATE]
        scope: Namespaced
  matchConditions:
    - name: pod-network
      expression: "!object.spec.template.spec.?hostNetwork.orValue(false)"
    # Otherwise the webhook changes the address.
    - name: not-asked
      expression: >-
        [[object, oldObject].map(o, o.metadata.?annotations[?'rook-clusterset.io/asked'].orValue(''))
        ].exists(asked, asked[0] == asked[1] || (asked[1] != 'next-update' && asked[0] in ['', 'next-update']))
    - name: loses-address
      expression: >-
        oldObject.spec.template.spec.containers.exists(c, c.name in ['mds', 'mgr', 'mon', 'osd'] && c.?args.orValue([]).exists(a,
        a.startsWith('--public-addr=') && !object.spec.template.spec.containers.exists(n, n.name == c.name && a in n.?args.orValue([]))))
  variables:
    # The args of the stored daemon, and its flag --public-addr.
    - name: storedArgs
      expression: >-
        oldObject.spec.template.spec.containers.filter(c, c.name in ['mds', 'mgr', 'mon', 'osd'])
        .map(c, c.?args.orValue([])).flatten().map(a, string(a))
    - name: stored
      expression: variables.storedArgs.filter(a, a.matches('^--public-addr=.'))
    # The flags that the webhook adds to an OSD.
    - name: osdFlags
      expression: variables.stored + ['--public-bind-addr=$(ROOK_POD_IP)', '--cluster-addr=$(ROOK_POD_IP)']
    - name: initContainers
      expression: object.spec.template.spec.?initContainers.orValue([])
    # The container that adds the address to the pod of an MDS or mgr, unless the update has it.
    - name: ownAddress
      expression: >-
        variables.initContainers.exists(c, c.name == 'rook-clusterset-address') ? [] :
        oldObject.spec.template.spec.?initContainers.orValue([]).filter(c, c.name == 'rook-clusterset-address')
    # A typed object cannot be a value of a JSON patch.
    - name: resources
      expression: >-
        [object.spec.template.spec.containers.filter(c, c.name in ['mds', 'mgr'])[0].?resources].map(r, {
          'requests': r.?requests.orValue({}).transformMap(k, v, string(v)),
          'limits': r.?limits.orValue({}).transformMap(k, v, string(v))})[0]
  mutations:
    # Rook writes the flag for a mon, with an address that can be outdated, for an MDS or mgr with its pod IP, and no address flag for an OSD.
    # If the other args of an OSD are unchanged, it gets its stored args, because another order would restart it.
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          variables.stored.size() != 1 ? [] :
          object.spec.template.spec.containers.transformList(i, c,
              (c.name == 'mon' || c.name in ['mds', 'mgr'] && variables.ownAddress.size() > 0) && has(c.args),
            JSONPatch{op: 'replace', path: '/spec/template/spec/containers/' + string(i) + '/args',
              value: c.args.map(a, a.startsWith('--public-addr=') ? variables.stored[0] : a)}) +
          variables.initContainers.transformList(i, c, c.name == 'init-mon-fs' && has(c.args),
            JSONPatch{op: 'replace', path: '/spec/template/spec/initContainers/' + string(i) + '/args',
              value: c.args.map(a, a.startsWith('--public-addr=') ? variables.stored[0] : a)}) +
          variables.ownAddress.map(c, JSONPatch{op: 'add', path: '/spec/template/spec/initContainers/-', value: {
            'name': dyn(c.name), 'image': dyn(c.image), 'imagePullPolicy': dyn(c.imagePullPolicy), 'args': dyn(c.args.map(a, a)),
            'resources': dyn(variables.resources),
            'securityContext': dyn({'runAsUser': dyn(0), 'runAsNonRoot': dyn(false), 'allowPrivilegeEscalation': dyn(false),
              'readOnlyRootFilesystem': dyn(true), 'capabilities': dyn({'add': ['NET_ADMIN'], 'drop': ['ALL']}),
              ?'seccompProfile': c.?securityContext.?seccompProfile.optMap(p, dyn({'type': string(p.type)}))})}}) +
          object.spec.template.spec.containers.transformList(i, c, c.name == 'osd' && has(c.args) &&
              c.?env.orValue([]).exists(e, e.name == 'ROOK_POD_IP') &&
              !c.args.exists(a, a.matches('^--(public|cluster)[-_]') && !a.startsWith('--cluster-addr=')),
            JSONPatch{op: 'replace', path: '/spec/template/spec/containers/' + string(i) + '/args',
              value: variables.storedArgs.filter(a, !(a in variables.osdFlags)) == c.args.map(a, string(a)) ? variables.storedArgs :
                c.args + variables.osdFlags.filter(flag, !c.args.exists(a, a.startsWith('--cluster-addr=') && flag.startsWith('--cluster-addr=')))})
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-keep-addresses
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-keep-addresses
{{- end }}
