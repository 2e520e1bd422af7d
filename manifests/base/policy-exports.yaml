# RBAC cannot restrict a right by label or by a part of the name, so the ServiceAccount has rights on all Services, ServiceExports and
# ConfigMaps. These policies restrict them to the objects of daemons in enabled namespaces. In disabled namespaces, managed
# ServiceExports and Services can still be deleted.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-exports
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
      expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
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
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-exports
spec:
  policyName: rook-clusterset-exports
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-services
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
      expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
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
    # The spec of a Service that is taken over must not change.
    - name: keepsSpec
      expression: request.operation == 'DELETE' || variables.createdByRook && object.spec == oldObject.spec
  validations:
    - expression: request.operation == 'DELETE' || variables.enabled
      message: rook-clusterset may only write Services in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true
    - expression: request.name.matches('^rook-ceph-(osd-(0|[1-9][0-9]{0,8})|mds-.+-[a-z]+|mgr-[a-z])$')
      message: rook-clusterset may only write the Services of OSDs, MDS daemons and mgrs
    - expression: (variables.wasManaged || variables.createdByRook) && variables.isManaged
      message: rook-clusterset may only write Services with the label rook-clusterset.io/managed=true
    - expression: >-
        variables.keepsSpec || (object.spec.type == 'ClusterIP' &&
        (!has(object.spec.externalIPs) || object.spec.externalIPs.size() == 0) && !has(object.spec.externalName))
      message: the Service of a daemon must have the type ClusterIP, and neither externalIPs nor an externalName
    - expression: >-
        variables.keepsSpec || (has(object.spec.selector) &&
        object.spec.selector in [{'app': 'rook-ceph-osd', 'ceph-osd-id': request.name.substring(14)},
          {'app': 'rook-ceph-mds', 'mds': request.name.substring(14)},
          {'app': 'rook-ceph-mgr', 'mgr': request.name.substring(14)}])
      message: the Service of a daemon must select exactly this daemon
    - expression: variables.keepsSpec || object.spec.ports.all(p, p.port >= 1024 && p.protocol == 'TCP')
      message: the Service of a daemon may only have TCP ports from 1024
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-services
spec:
  policyName: rook-clusterset-services
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-configmaps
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
      expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
  variables:
    - name: endpoints
      expression: request.name == 'rook-ceph-mon-endpoints'
    - name: reload
      expression: request.name == 'rook-clusterset-reload'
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
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-configmaps
spec:
  policyName: rook-clusterset-configmaps
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-events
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
      expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
  validations:
    # The event NamespaceDisabled reports ServiceExports in a disabled namespace.
    - expression: >-
        object.reason in ['NamespaceDisabled', 'WriteDenied'] || has(namespaceObject.metadata.labels) &&
        'rook-clusterset.io/enabled' in namespaceObject.metadata.labels &&
        namespaceObject.metadata.labels['rook-clusterset.io/enabled'] == 'true'
      message: rook-clusterset may only create events in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-events
spec:
  policyName: rook-clusterset-events
  validationActions: [Deny]
