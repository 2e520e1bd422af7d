{{- if .Values.enabled }}
# RBAC cannot restrict a right by label or by a part of the name, so the ServiceAccount has rights on all Services, ServiceExports and
# ConfigMaps. These policies restrict them to the objects of daemons in enabled namespaces. In disabled namespaces, managed
# ServiceExports and Services can still be deleted.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-exports
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [multicluster.x-k8s.io]
        apiVersions: ["*"]
        resources: [serviceexports]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:rook-clusterset'
  variables:
    # MDS daemons and mgrs need a label of their own.
    - name: enabled
      expression: >-
        has(namespaceObject.metadata.labels) && (['enabled'] + (request.name.startsWith('rook-ceph-mds-') ? ['cephfs'] :
          request.name.startsWith('rook-ceph-mgr-') ? ['mgr'] : [])).all(l, 'rook-clusterset.io/' + l in namespaceObject.metadata.labels &&
          namespaceObject.metadata.labels['rook-clusterset.io/' + l] == 'true')
    - name: wasManaged
      expression: >-
        request.operation == 'CREATE' || has(oldObject.metadata.labels) &&
        'rook-clusterset.io/managed' in oldObject.metadata.labels &&
        oldObject.metadata.labels['rook-clusterset.io/managed'] == 'true'
    # Objects that Rook created with its own multiClusterService are taken over after that is disabled.
    - name: createdByRook
      expression: >-
        request.operation == 'UPDATE' && has(oldObject.metadata.ownerReferences) &&
        oldObject.metadata.ownerReferences.exists(o, o.kind == 'CephCluster' && o.apiVersion.startsWith('ceph.rook.io/')) &&
        (!has(oldObject.metadata.labels) || !('app.kubernetes.io/managed-by' in oldObject.metadata.labels) ||
        oldObject.metadata.labels['app.kubernetes.io/managed-by'] == 'rook-ceph-operator')
    - name: isManaged
      expression: >-
        request.operation == 'DELETE' || has(object.metadata.labels) &&
        'rook-clusterset.io/managed' in object.metadata.labels &&
        object.metadata.labels['rook-clusterset.io/managed'] == 'true'
  validations:
    - expression: request.name.matches('^rook-ceph-(mon-[a-z]+|osd-(0|[1-9][0-9]{0,8})|mds-.+-[a-z]+|mgr-[a-z])$')
      message: rook-clusterset may only export the Services of mons, OSDs, MDS daemons and mgrs
    - expression: request.operation == 'DELETE' || variables.enabled
      message: >-
        rook-clusterset may only export in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true, for an MDS also
        rook-clusterset.io/cephfs=true, and for a mgr also rook-clusterset.io/mgr=true
    - expression: (variables.wasManaged || variables.createdByRook) && variables.isManaged
      message: rook-clusterset may only write ServiceExports with the label rook-clusterset.io/managed=true
    - expression: >-
        request.operation != 'CREATE' || (!has(object.metadata.ownerReferences) && !has(object.metadata.finalizers))
      message: rook-clusterset may not create ServiceExports with ownerReferences or finalizers
    - expression: >-
        request.operation != 'UPDATE' ||
        object.metadata.?finalizers.orValue([]) == oldObject.metadata.?finalizers.orValue([]) &&
        object.metadata.?ownerReferences.orValue([]).all(o, o in oldObject.metadata.?ownerReferences.orValue([]))
      message: rook-clusterset may not change the finalizers of a ServiceExport, or add an owner
    - expression: >-
        request.operation == 'DELETE' ||
        dyn(object).?spec.orValue({}) == (request.operation == 'CREATE' ? dyn({}) : dyn(oldObject).?spec.orValue({}))
      message: rook-clusterset may not set the spec of a ServiceExport
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-exports
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-exports
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-services
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [services]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:rook-clusterset'
    # The policy rook-clusterset-load-balancers restricts these.
    - name: not-a-load-balancer
      expression: "!request.?name.orValue('').startsWith('rook-clusterset-')"
  variables:
    # MDS daemons and mgrs need a label of their own.
    - name: enabled
      expression: >-
        has(namespaceObject.metadata.labels) && (['enabled'] + (request.name.startsWith('rook-ceph-mds-') ? ['cephfs'] :
          request.name.startsWith('rook-ceph-mgr-') ? ['mgr'] : [])).all(l, 'rook-clusterset.io/' + l in namespaceObject.metadata.labels &&
          namespaceObject.metadata.labels['rook-clusterset.io/' + l] == 'true')
    - name: wasManaged
      expression: >-
        request.operation == 'CREATE' || has(oldObject.metadata.labels) &&
        'rook-clusterset.io/managed' in oldObject.metadata.labels &&
        oldObject.metadata.labels['rook-clusterset.io/managed'] == 'true'
    # Objects that Rook created with its own multiClusterService are taken over after that is disabled.
    - name: createdByRook
      expression: >-
        request.operation == 'UPDATE' && has(oldObject.metadata.ownerReferences) &&
        oldObject.metadata.ownerReferences.exists(o, o.kind == 'CephCluster' && o.apiVersion.startsWith('ceph.rook.io/')) &&
        (!has(oldObject.metadata.labels) || !('app.kubernetes.io/managed-by' in oldObject.metadata.labels) ||
        oldObject.metadata.labels['app.kubernetes.io/managed-by'] == 'rook-ceph-operator')
    - name: isManaged
      expression: >-
        request.operation == 'DELETE' || has(object.metadata.labels) &&
        'rook-clusterset.io/managed' in object.metadata.labels &&
        object.metadata.labels['rook-clusterset.io/managed'] == 'true'
    # The one write of a Service of Rook: a mon that moves back to its ClusterIP has to be an endpoint before its pod is Ready.
    - name: publishesMon
      expression: >-
        request.operation == 'UPDATE' && request.name.matches('^rook-ceph-mon-[a-z]+$') &&
          oldObject.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'CephCluster' && o.apiVersion.startsWith('ceph.rook.io/')) &&
          object.spec.?publishNotReadyAddresses.orValue(false) &&
          [[dyn(object).spec, dyn(oldObject).spec], [dyn(object).metadata, dyn(oldObject).metadata]].all(pair, pair.all(fields,
            fields.all(k, k in ['publishNotReadyAddresses', 'managedFields', 'resourceVersion'] ||
              k in pair[0] && k in pair[1] && pair[0][k] == pair[1][k])))
    # The spec of a Service that is taken over must not change.
    - name: keepsSpec
      expression: request.operation == 'DELETE' || variables.publishesMon || variables.createdByRook && object.spec == oldObject.spec
    - name: daemonType
      expression: request.name.substring(10, 13)
    # A map makes it possible to compare all fields, also those that later versions of Kubernetes add.
    - name: spec
      expression: dyn(object).spec
    - name: specBefore
      expression: "request.operation == 'CREATE' ? dyn({}) : dyn(oldObject).spec"
  validations:
    - expression: request.operation == 'DELETE' || variables.enabled
      message: rook-clusterset may only write Services in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true
    - expression: variables.publishesMon || request.name.matches('^rook-ceph-(osd-(0|[1-9][0-9]{0,8})|mds-.+-[a-z]+|mgr-[a-z])$')
      message: rook-clusterset may only write the Services of OSDs, MDS daemons and mgrs
    - expression: variables.publishesMon || (variables.wasManaged || variables.createdByRook) && variables.isManaged
      message: rook-clusterset may only write Services with the label rook-clusterset.io/managed=true
    - expression: >-
        variables.keepsSpec || (object.spec.type == 'ClusterIP' &&
        (!has(object.spec.externalIPs) || object.spec.externalIPs.size() == 0) && !has(object.spec.externalName))
      message: the Service of a daemon must have the type ClusterIP, and neither externalIPs nor an externalName
    - expression: >-
        variables.keepsSpec || (has(object.spec.selector) && object.spec.selector == {'app': 'rook-ceph-' + variables.daemonType,
          (variables.daemonType == 'osd' ? 'ceph-osd-id' : variables.daemonType): request.name.substring(14)})
      message: the Service of a daemon must select exactly this daemon
    # An OSD can have other ports, if ms_bind_port_min is set.
    - expression: >-
        variables.keepsSpec || variables.spec.ports.all(p, p in variables.specBefore.?ports.orValue([]) ||
          p.protocol == 'TCP' && p.targetPort == p.port && (p.port in [6800, 6801] || variables.daemonType == 'osd' && p.port >= 1024))
      message: the Service of a daemon may only have TCP ports from 1024 that lead to the same port, and that of an MDS or mgr only 6800 and 6801
    # The API server sets the addresses, the IP families and the defaults.
    - expression: >-
        variables.keepsSpec || variables.spec.all(k,
          k in ['type', 'selector', 'ports', 'clusterIPs', 'ipFamilies', 'ipFamilyPolicy'] ||
          k in variables.specBefore && variables.spec[k] == variables.specBefore[k] ||
          k == 'clusterIP' && variables.spec[k] != 'None' ||
          k == 'sessionAffinity' && variables.spec[k] == 'None' ||
          k == 'internalTrafficPolicy' && variables.spec[k] == 'Cluster' ||
          k == 'publishNotReadyAddresses' && variables.daemonType == 'osd')
      message: rook-clusterset may only set the selector and the ports of a Service, and publishNotReadyAddresses for an OSD
    - expression: >-
        request.operation != 'CREATE' || (!has(object.metadata.ownerReferences) && !has(object.metadata.finalizers))
      message: rook-clusterset may not create Services with ownerReferences or finalizers
    - expression: >-
        request.operation != 'UPDATE' ||
        object.metadata.?finalizers.orValue([]) == oldObject.metadata.?finalizers.orValue([]) &&
        object.metadata.?ownerReferences.orValue([]).all(o, o in oldObject.metadata.?ownerReferences.orValue([]))
      message: rook-clusterset may not change the finalizers of a Service, or add an owner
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
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-configmaps
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [configmaps]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:rook-clusterset'
    # RBAC restricts this write by the name, and nothing decides by its content.
    - name: not-the-settings
      expression: >-
        request.operation != 'UPDATE' || request.namespace != '{{ .Release.Namespace }}' || request.name != 'rook-clusterset-settings'
  variables:
    - name: endpoints
      expression: request.name == 'rook-ceph-mon-endpoints'
    - name: reload
      expression: request.name == 'rook-clusterset-reload'
    - name: data
      expression: dyn(object).?data.orValue({})
    # New mon endpoints are compared with those that Rook stores before the first mon.
    - name: dataBefore
      expression: >-
        request.operation != 'CREATE' ? dyn(oldObject).?data.orValue({}) :
        dyn({'maxMonId': '-1', 'mapping': '{"node":{}}', 'outOfQuorum': '', 'externalMons': '',
          'csi-cluster-config-json': '[{"clusterID":"' + request.namespace + '","monitors":[],"namespace":""}]'})
    # The pattern of an IP address with a port.
    - name: endpoint
      expression: "'([0-9]{1,3}([.][0-9]{1,3}){3}|[[][0-9a-f]{0,4}(:[0-9a-f]{0,4}){2,7}[]]):[0-9]{1,5}'"
  validations:
    - expression: >-
        has(namespaceObject.metadata.labels) && 'rook-clusterset.io/enabled' in namespaceObject.metadata.labels &&
        namespaceObject.metadata.labels['rook-clusterset.io/enabled'] == 'true'
      message: rook-clusterset may only write ConfigMaps in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true
    - expression: >-
        variables.endpoints && request.operation != 'DELETE' || variables.reload && request.operation != 'UPDATE'
      message: rook-clusterset may only create and update ConfigMap rook-ceph-mon-endpoints, and create and delete rook-clusterset-reload
    - expression: "!variables.reload || request.operation == 'DELETE' || (!has(object.data) && !has(object.binaryData))"
      message: ConfigMap rook-clusterset-reload must be empty
    - expression: >-
        !variables.endpoints || request.operation != 'UPDATE' ||
        ['labels', 'ownerReferences', 'finalizers'].all(k,
          (k in dyn(object).metadata) == (k in dyn(oldObject).metadata) &&
          (!(k in dyn(object).metadata) || dyn(object).metadata[k] == dyn(oldObject).metadata[k]))
      message: rook-clusterset may not change labels, ownerReferences and finalizers of ConfigMap rook-ceph-mon-endpoints
    - expression: >-
        request.operation != 'UPDATE' || object.metadata.?annotations.orValue({}) == oldObject.metadata.?annotations.orValue({})
      message: rook-clusterset may not change the annotations of ConfigMap rook-ceph-mon-endpoints
    - expression: >-
        request.operation != 'CREATE' ||
        object.metadata.?finalizers.orValue([]).all(f, variables.endpoints && f == 'ceph.rook.io/disaster-protection') &&
        object.metadata.?ownerReferences.orValue([]).all(o, o.kind == 'CephCluster' && o.apiVersion.startsWith('ceph.rook.io/'))
      message: rook-clusterset may only create a ConfigMap with the owner and the finalizer that Rook gives it
    - expression: >-
        request.operation != 'DELETE' || oldObject.metadata.?labels[?'rook-clusterset.io/managed'].orValue('') == 'true'
      message: rook-clusterset may only delete a ConfigMap with the label rook-clusterset.io/managed=true
    - expression: >-
        request.operation == 'DELETE' || dyn(object).all(k, k in ['apiVersion', 'kind', 'metadata', 'data'] ||
          request.operation == 'UPDATE' && k in dyn(oldObject) && dyn(object)[k] == dyn(oldObject)[k])
      message: rook-clusterset may only write the field data of a ConfigMap
    - expression: >-
        !variables.endpoints || request.operation == 'DELETE' ||
        variables.dataBefore.all(k, k in variables.data) && variables.data.all(k, k in ['data', 'csi-cluster-config-json'] ||
          k in variables.dataBefore && variables.data[k] == variables.dataBefore[k])
      message: rook-clusterset may only change the keys data and csi-cluster-config-json of ConfigMap rook-ceph-mon-endpoints
    - expression: >-
        !variables.endpoints || request.operation == 'DELETE' ||
        [[variables.data, variables.dataBefore].map(d, d[?'data'].orValue('').split(','))].all(mons,
          mons[0].all(mon, mon in mons[1] || mon.matches('^[a-z]+=' + variables.endpoint + '$')) &&
          mons[1].all(mon, !mon.matches('^[^=]+=' + variables.endpoint + '$') || mons[0].exists(m, m.startsWith(mon.split('=')[0] + '='))))
      message: rook-clusterset may only write mons as ID=IP:PORT into ConfigMap rook-ceph-mon-endpoints, and may not remove one
    # CEL cannot parse JSON, so this checks each string in it.
    - expression: >-
        !variables.endpoints || request.operation == 'DELETE' ||
        [[variables.data, variables.dataBefore].map(d, d[?'csi-cluster-config-json'].orValue(''))].all(texts,
          texts[0].findAll('"[^"]*"').all(text, texts[1].contains(text) || text.matches('^"' + variables.endpoint + '"$')))
      message: rook-clusterset may only change the addresses of mons in the key csi-cluster-config-json
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-configmaps
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-configmaps
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-events
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    # Events of the leader election use the core API group, and a Role restricts them. With Equivalent, they would match too.
    matchPolicy: Exact
    resourceRules:
      - apiGroups: [events.k8s.io]
        apiVersions: ["*"]
        resources: [events]
        operations: [CREATE, UPDATE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:rook-clusterset'
  validations:
    # In a disabled namespace, NamespaceDisabled reports ServiceExports, and WriteDenied a pause or a cleanup that cannot end.
    - expression: >-
        object.reason in ['NamespaceDisabled', 'WriteDenied'] || has(namespaceObject.metadata.labels) &&
        'rook-clusterset.io/enabled' in namespaceObject.metadata.labels &&
        namespaceObject.metadata.labels['rook-clusterset.io/enabled'] == 'true'
      message: rook-clusterset may only create events in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true
    - expression: >-
        [object, oldObject].all(e, e == null || e.reportingController == 'rook-clusterset' &&
          (e.regarding.kind in ['CephCluster', 'ServiceExport'] ||
          e.regarding.kind == 'Service' && e.regarding.name.startsWith('rook-clusterset-')) &&
          !has(e.metadata.finalizers) && !has(e.metadata.ownerReferences))
      message: rook-clusterset may only write its own events, about a CephCluster, a ServiceExport or one of its LoadBalancer Services
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-events
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  policyName: rook-clusterset-events
  validationActions: [Deny]
{{- end }}
