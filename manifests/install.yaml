# Generated from manifests/base by `make manifests`. Do not edit. Install cert-manager first.
apiVersion: v1
kind: Namespace
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
    pod-security.kubernetes.io/audit: restricted
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
  name: rook-clusterset
---
apiVersion: v1
kind: ResourceQuota
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset
  namespace: rook-clusterset
spec:
  hard:
    pods: "16"
  scopeSelector:
    matchExpressions:
    - operator: In
      scopeName: PriorityClass
      values:
      - system-cluster-critical
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: cephclusteraddresses.rook-clusterset.io
spec:
  group: rook-clusterset.io
  names:
    kind: CephClusterAddresses
    listKind: CephClusterAddressesList
    plural: cephclusteraddresses
    singular: cephclusteraddresses
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .status.total
      name: Daemons
      type: integer
    - jsonPath: .status.atGlobalIPs
      name: At Global IPs
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: CephClusterAddresses has the global IPs of the mons and OSDs
          of the CephCluster of the same name.
        properties:
          status:
            default:
              conditions:
              - lastTransitionTime: "1970-01-01T00:00:00Z"
                message: rook-clusterset has not written the status yet
                reason: Pending
                status: Unknown
                type: Ready
            description: The state that rook-clusterset observed. It is rebuilt if
              it is lost.
            properties:
              atGlobalIPs:
                description: The number of daemons that advertise their global IPs,
                  or are being removed.
                type: integer
              conditions:
                description: AddressesComplete is True if the CephCluster has all
                  its mons, and every mon and OSD advertises its global IP. PeerTokenRight
                  is True if the peer token is not known to contain wrong addresses.
                  MonsReachable is True if the mons answer at their global IPs. Ready
                  is True if all others are.
                items:
                  properties:
                    lastTransitionTime:
                      format: date-time
                      type: string
                    message:
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      maxLength: 1024
                      minLength: 1
                      type: string
                    status:
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      maxLength: 316
                      type: string
                  required:
                  - type
                  - status
                  - reason
                  - message
                  - lastTransitionTime
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              daemons:
                additionalProperties:
                  type: string
                description: 'The global IP of each daemon, for example osd-7: 242.0.0.9.'
                type: object
                x-kubernetes-map-type: atomic
              denied:
                description: The writes of rook-clusterset that the API server denies,
                  for example because of an admission policy.
                items:
                  properties:
                    kind:
                      description: The kind of the object.
                      type: string
                    message:
                      description: The message of the API server.
                      type: string
                    name:
                      description: The name of the object.
                      type: string
                    since:
                      description: When the write was first denied.
                      format: date-time
                      type: string
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              details:
                additionalProperties:
                  properties:
                    advertised:
                      description: The address that a mon was created with. It never
                        changes.
                      type: string
                    asked:
                      description: The last attempt to change the address of an OSD,
                        MDS or mgr.
                      properties:
                        at:
                          description: The time.
                          format: date-time
                          type: string
                        for:
                          description: The global IP, or none for the pod IP.
                          type: string
                      type: object
                    migration:
                      description: The progress of a migration that lets Rook replace
                        the mon. An MDS or mgr has only the last two fields.
                      properties:
                        failed:
                          description: How often the migration failed.
                          type: integer
                        generation:
                          description: The generation of its Deployment before that.
                          format: int64
                          type: integer
                        newest:
                          description: The newest mon at that time.
                          type: string
                        retryAt:
                          description: When the next attempt begins.
                          format: date-time
                          type: string
                        since:
                          description: When the mon was stopped.
                          format: date-time
                          type: string
                        undone:
                          description: How often Rook has started the mon again.
                          type: integer
                      type: object
                    new:
                      description: True for a mon that is not created yet.
                      type: boolean
                    orphanedSince:
                      description: When the daemon was first missing.
                      format: date-time
                      type: string
                    refused:
                      description: Why the address that the sources report is not
                        used.
                      type: string
                    refusedDetail:
                      description: The details of this reason.
                      type: string
                  type: object
                description: Other data about a daemon, for example the progress of
                  its migration.
                type: object
                x-kubernetes-map-type: atomic
              namespaceUID:
                description: The UID of the namespace. A status with another UID,
                  for example from a backup, is ignored.
                type: string
              objectUID:
                description: The UID of this object. A status with another UID is
                  ignored too.
                type: string
              observedGeneration:
                description: The generation of the object when the status was written.
                format: int64
                type: integer
              rookMemory:
                additionalProperties:
                  type: string
                description: Outdated mon addresses in the memory of Rook's operator,
                  and since when the peer token is correct.
                type: object
              total:
                description: The number of daemons.
                type: integer
              unhealthy:
                additionalProperties:
                  type: string
                description: The state of each daemon that does not advertise its
                  global IP.
                type: object
                x-kubernetes-map-type: atomic
            type: object
        type: object
    served: true
    storage: true
    subresources:
      status: {}
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset
  namespace: rook-clusterset
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset
  namespace: rook-clusterset
rules:
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
- apiGroups:
  - coordination.k8s.io
  resourceNames:
  - rook-clusterset-exporter
  resources:
  - leases
  verbs:
  - get
  - update
- apiGroups:
  - ""
  resources:
  - events
  verbs:
  - create
  - patch
- apiGroups:
  - discovery.k8s.io
  resources:
  - endpointslices
  verbs:
  - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset
rules:
- apiGroups:
  - ""
  resources:
  - namespaces
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - ceph.rook.io
  resources:
  - cephclusters
  verbs:
  - list
  - watch
- apiGroups:
  - ceph.rook.io
  resources:
  - cephclusters
  verbs:
  - patch
- apiGroups:
  - apps
  resources:
  - deployments
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - apps
  resources:
  - deployments
  verbs:
  - patch
- apiGroups:
  - apps
  resources:
  - deployments/scale
  verbs:
  - update
- apiGroups:
  - ""
  resources:
  - services
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - multicluster.x-k8s.io
  resources:
  - serviceexports
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - ""
  resourceNames:
  - rook-ceph-mon-endpoints
  resources:
  - configmaps
  verbs:
  - get
  - update
- apiGroups:
  - ""
  resources:
  - configmaps
  verbs:
  - list
  - watch
- apiGroups:
  - ""
  resourceNames:
  - rook-ceph-operator-config
  - rook-config-override
  resources:
  - configmaps
  verbs:
  - get
- apiGroups:
  - ""
  resourceNames:
  - rook-clusterset-reload
  resources:
  - configmaps
  verbs:
  - delete
- apiGroups:
  - ""
  resources:
  - configmaps
  verbs:
  - create
- apiGroups:
  - rook-clusterset.io
  resources:
  - cephclusteraddresses
  verbs:
  - list
  - watch
  - create
- apiGroups:
  - rook-clusterset.io
  resources:
  - cephclusteraddresses/status
  verbs:
  - patch
- apiGroups:
  - multicluster.x-k8s.io
  resources:
  - serviceimports
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - submariner.io
  resources:
  - globalingressips
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - submariner.io
  resources:
  - submariners
  - clusters
  verbs:
  - list
  - watch
- apiGroups:
  - about.k8s.io
  resources:
  - clusterproperties
  verbs:
  - list
  - watch
- apiGroups:
  - networking.k8s.io
  resources:
  - servicecidrs
  verbs:
  - list
- apiGroups:
  - apiextensions.k8s.io
  resources:
  - customresourcedefinitions
  verbs:
  - list
  - watch
- apiGroups:
  - admissionregistration.k8s.io
  resourceNames:
  - rook-clusterset
  resources:
  - mutatingwebhookconfigurations
  verbs:
  - list
  - watch
- apiGroups:
  - authentication.k8s.io
  resources:
  - tokenreviews
  verbs:
  - create
- apiGroups:
  - authorization.k8s.io
  resources:
  - subjectaccessreviews
  verbs:
  - create
- apiGroups:
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-metrics-reader
rules:
- nonResourceURLs:
  - /metrics
  verbs:
  - get
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
    rbac.authorization.k8s.io/aggregate-to-view: "true"
  name: rook-clusterset-view
rules:
- apiGroups:
  - rook-clusterset.io
  resources:
  - cephclusteraddresses
  verbs:
  - get
  - list
  - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset
  namespace: rook-clusterset
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-clusterset
subjects:
- kind: ServiceAccount
  name: rook-clusterset
  namespace: rook-clusterset
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rook-clusterset
subjects:
- kind: ServiceAccount
  name: rook-clusterset
  namespace: rook-clusterset
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: metrics
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-metrics
  namespace: rook-clusterset
spec:
  ports:
  - appProtocol: https
    name: metrics
    port: 8443
    targetPort: metrics
  selector:
    app.kubernetes.io/name: rook-clusterset
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-webhook
  namespace: rook-clusterset
spec:
  ports:
  - appProtocol: https
    name: webhook
    port: 443
    targetPort: webhook
  selector:
    app.kubernetes.io/name: rook-clusterset
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset
  namespace: rook-clusterset
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: rook-clusterset
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: manager
      labels:
        app.kubernetes.io/name: rook-clusterset
        app.kubernetes.io/version: v0.1.0
    spec:
      automountServiceAccountToken: true
      containers:
      - args:
        - manager
        env:
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: GODEBUG
          value: memprofilerate=0
        - name: GOMAXPROCS
          value: "1"
        - name: GOMEMLIMIT
          valueFrom:
            resourceFieldRef:
              resource: limits.memory
        image: ghcr.io/rook-clusterset/rook-clusterset:v0.1.0
        imagePullPolicy: IfNotPresent
        lifecycle:
          preStop:
            sleep:
              seconds: 10
        livenessProbe:
          httpGet:
            path: /healthz
            port: health
          initialDelaySeconds: 10
          periodSeconds: 20
          timeoutSeconds: 5
        name: manager
        ports:
        - containerPort: 9443
          name: webhook
        - containerPort: 8443
          name: metrics
        - containerPort: 8081
          name: health
        readinessProbe:
          httpGet:
            path: /readyz
            port: health
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          limits:
            memory: 256Mi
          requests:
            cpu: 50m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /var/run/rook-clusterset/certs
          name: certs
          readOnly: true
      enableServiceLinks: false
      nodeSelector:
        kubernetes.io/os: linux
      priorityClassName: system-cluster-critical
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: rook-clusterset
      terminationGracePeriodSeconds: 45
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/name: rook-clusterset
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      - labelSelector:
          matchLabels:
            app.kubernetes.io/name: rook-clusterset
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - name: certs
        secret:
          items:
          - key: tls.crt
            path: tls.crt
          - key: tls.key
            path: tls.key
          secretName: rook-clusterset-serving-cert
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset
  namespace: rook-clusterset
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: rook-clusterset
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-addresses
spec:
  failurePolicy: Fail
  matchConditions:
  - expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
    name: service-account
  matchConstraints:
    resourceRules:
    - apiGroups:
      - rook-clusterset.io
      apiVersions:
      - '*'
      operations:
      - CREATE
      - UPDATE
      - DELETE
      resources:
      - cephclusteraddresses
      - cephclusteraddresses/status
      scope: Namespaced
  validations:
  - expression: request.operation == 'CREATE' || request.operation == 'UPDATE' &&
      has(request.subResource) && request.subResource == 'status'
    message: rook-clusterset may only create CephClusterAddresses and write their
      status
  - expression: request.operation != 'CREATE' || has(namespaceObject.metadata.labels)
      && 'rook-clusterset.io/enabled' in namespaceObject.metadata.labels && namespaceObject.metadata.labels['rook-clusterset.io/enabled']
      == 'true'
    message: rook-clusterset may only create CephClusterAddresses in enabled namespaces.
      Label the namespace rook-clusterset.io/enabled=true
  - expression: request.operation != 'CREATE' || !has(object.metadata.finalizers)
      && !has(object.metadata.ownerReferences)
    message: rook-clusterset may not create CephClusterAddresses with ownerReferences
      or finalizers
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-configmaps
spec:
  failurePolicy: Fail
  matchConditions:
  - expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
    name: service-account
  matchConstraints:
    resourceRules:
    - apiGroups:
      - ""
      apiVersions:
      - v1
      operations:
      - CREATE
      - UPDATE
      - DELETE
      resources:
      - configmaps
      scope: Namespaced
  validations:
  - expression: has(namespaceObject.metadata.labels) && 'rook-clusterset.io/enabled'
      in namespaceObject.metadata.labels && namespaceObject.metadata.labels['rook-clusterset.io/enabled']
      == 'true'
    message: rook-clusterset may only write ConfigMaps in enabled namespaces. Label
      the namespace rook-clusterset.io/enabled=true
  - expression: variables.endpoints && request.operation != 'DELETE' || variables.reload
      && request.operation != 'UPDATE'
    message: rook-clusterset may only create and update ConfigMap rook-ceph-mon-endpoints,
      and create and delete rook-clusterset-reload
  - expression: '!variables.reload || request.operation == ''DELETE'' || (!has(object.data)
      && !has(object.binaryData))'
    message: ConfigMap rook-clusterset-reload must be empty
  - expression: |-
      !variables.endpoints || request.operation != 'UPDATE' || ['labels', 'ownerReferences', 'finalizers'].all(k,

        (k in dyn(object).metadata) == (k in dyn(oldObject).metadata) &&
        (!(k in dyn(object).metadata) || dyn(object).metadata[k] == dyn(oldObject).metadata[k]))
    message: rook-clusterset may not change labels, ownerReferences and finalizers
      of ConfigMap rook-ceph-mon-endpoints
  - expression: request.operation != 'UPDATE' || object.metadata.?annotations.orValue({})
      == oldObject.metadata.?annotations.orValue({})
    message: rook-clusterset may not change the annotations of ConfigMap rook-ceph-mon-endpoints
  - expression: request.operation != 'CREATE' || object.metadata.?finalizers.orValue([]).all(f,
      variables.endpoints && f == 'ceph.rook.io/disaster-protection') && object.metadata.?ownerReferences.orValue([]).all(o,
      o.kind == 'CephCluster' && o.apiVersion.startsWith('ceph.rook.io/'))
    message: rook-clusterset may only create a ConfigMap with the owner and the finalizer
      that Rook gives it
  - expression: request.operation != 'DELETE' || oldObject.metadata.?labels[?'rook-clusterset.io/managed'].orValue('')
      == 'true'
    message: rook-clusterset may only delete a ConfigMap with the label rook-clusterset.io/managed=true
  - expression: |-
      request.operation == 'DELETE' || dyn(object).all(k, k in ['apiVersion', 'kind', 'metadata', 'data'] ||

        request.operation == 'UPDATE' && k in dyn(oldObject) && dyn(object)[k] == dyn(oldObject)[k])
    message: rook-clusterset may only write the field data of a ConfigMap
  - expression: |-
      !variables.endpoints || request.operation == 'DELETE' || variables.dataBefore.all(k, k in variables.data) && variables.data.all(k, k in ['data', 'csi-cluster-config-json'] ||

        k in variables.dataBefore && variables.data[k] == variables.dataBefore[k])
    message: rook-clusterset may only change the keys data and csi-cluster-config-json
      of ConfigMap rook-ceph-mon-endpoints
  - expression: |-
      !variables.endpoints || request.operation == 'DELETE' || [[variables.data, variables.dataBefore].map(d, d[?'data'].orValue('').split(','))].all(mons,

        mons[0].all(mon, mon in mons[1] || mon.matches('^[a-z]+=' + variables.endpoint + '$')) &&
        mons[1].all(mon, !mon.matches('^[^=]+=' + variables.endpoint + '$') || mons[0].exists(m, m.startsWith(mon.split('=')[0] + '='))))
    message: rook-clusterset may only write mons as ID=IP:PORT into ConfigMap rook-ceph-mon-endpoints,
      and may not remove one
  - expression: |-
      !variables.endpoints || request.operation == 'DELETE' || [[variables.data, variables.dataBefore].map(d, d[?'csi-cluster-config-json'].orValue(''))].all(texts,

        texts[0].findAll('"[^"]*"').all(text, texts[1].contains(text) || text.matches('^"' + variables.endpoint + '"$')))
    message: rook-clusterset may only change the addresses of mons in the key csi-cluster-config-json
  variables:
  - expression: request.name == 'rook-ceph-mon-endpoints'
    name: endpoints
  - expression: request.name == 'rook-clusterset-reload'
    name: reload
  - expression: dyn(object).?data.orValue({})
    name: data
  - expression: |-
      request.operation != 'CREATE' ? dyn(oldObject).?data.orValue({}) : dyn({'maxMonId': '-1', 'mapping': '{"node":{}}', 'outOfQuorum': '', 'externalMons': '',

        'csi-cluster-config-json': '[{"clusterID":"' + request.namespace + '","monitors":[],"namespace":""}]'})
    name: dataBefore
  - expression: '''([0-9]{1,3}([.][0-9]{1,3}){3}|[[][0-9a-f]{0,4}(:[0-9a-f]{0,4}){2,7}[]]):[0-9]{1,5}'''
    name: endpoint
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-events
spec:
  failurePolicy: Fail
  matchConditions:
  - expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
    name: service-account
  matchConstraints:
    matchPolicy: Exact
    resourceRules:
    - apiGroups:
      - events.k8s.io
      apiVersions:
      - '*'
      operations:
      - CREATE
      - UPDATE
      resources:
      - events
      scope: Namespaced
  validations:
  - expression: object.reason in ['NamespaceDisabled', 'WriteDenied'] || has(namespaceObject.metadata.labels)
      && 'rook-clusterset.io/enabled' in namespaceObject.metadata.labels && namespaceObject.metadata.labels['rook-clusterset.io/enabled']
      == 'true'
    message: rook-clusterset may only create events in enabled namespaces. Label the
      namespace rook-clusterset.io/enabled=true
  - expression: |-
      [object, oldObject].all(e, e == null || e.reportingController == 'rook-clusterset' &&

        e.regarding.kind in ['CephCluster', 'ServiceExport'] && !has(e.metadata.finalizers) && !has(e.metadata.ownerReferences))
    message: rook-clusterset may only write its own events, about a CephCluster or
      a ServiceExport
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-exports
spec:
  failurePolicy: Fail
  matchConditions:
  - expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
    name: service-account
  matchConstraints:
    resourceRules:
    - apiGroups:
      - multicluster.x-k8s.io
      apiVersions:
      - '*'
      operations:
      - CREATE
      - UPDATE
      - DELETE
      resources:
      - serviceexports
      scope: Namespaced
  validations:
  - expression: request.name.matches('^rook-ceph-(mon-[a-z]+|osd-(0|[1-9][0-9]{0,8})|mds-.+-[a-z]+|mgr-[a-z])$')
    message: rook-clusterset may only export the Services of mons, OSDs, MDS daemons
      and mgrs
  - expression: request.operation == 'DELETE' || variables.enabled
    message: rook-clusterset may only export in enabled namespaces. Label the namespace
      rook-clusterset.io/enabled=true, for an MDS also rook-clusterset.io/cephfs=true,
      and for a mgr also rook-clusterset.io/mgr=true
  - expression: (variables.wasManaged || variables.createdByRook) && variables.isManaged
    message: rook-clusterset may only write ServiceExports with the label rook-clusterset.io/managed=true
  - expression: request.operation != 'CREATE' || (!has(object.metadata.ownerReferences)
      && !has(object.metadata.finalizers))
    message: rook-clusterset may not create ServiceExports with ownerReferences or
      finalizers
  - expression: request.operation != 'UPDATE' || object.metadata.?finalizers.orValue([])
      == oldObject.metadata.?finalizers.orValue([]) && object.metadata.?ownerReferences.orValue([]).all(o,
      o in oldObject.metadata.?ownerReferences.orValue([]))
    message: rook-clusterset may not change the finalizers of a ServiceExport, or
      add an owner
  - expression: 'request.operation == ''DELETE'' || dyn(object).?spec.orValue({})
      == (request.operation == ''CREATE'' ? dyn({}) : dyn(oldObject).?spec.orValue({}))'
    message: rook-clusterset may not set the spec of a ServiceExport
  variables:
  - expression: |-
      has(namespaceObject.metadata.labels) && (['enabled'] + (request.name.startsWith('rook-ceph-mds-') ? ['cephfs'] :

        request.name.startsWith('rook-ceph-mgr-') ? ['mgr'] : [])).all(l, 'rook-clusterset.io/' + l in namespaceObject.metadata.labels &&
        namespaceObject.metadata.labels['rook-clusterset.io/' + l] == 'true')
    name: enabled
  - expression: request.operation == 'CREATE' || has(oldObject.metadata.labels) &&
      'rook-clusterset.io/managed' in oldObject.metadata.labels && oldObject.metadata.labels['rook-clusterset.io/managed']
      == 'true'
    name: wasManaged
  - expression: request.operation == 'UPDATE' && has(oldObject.metadata.ownerReferences)
      && oldObject.metadata.ownerReferences.exists(o, o.kind == 'CephCluster' && o.apiVersion.startsWith('ceph.rook.io/'))
      && (!has(oldObject.metadata.labels) || !('app.kubernetes.io/managed-by' in oldObject.metadata.labels)
      || oldObject.metadata.labels['app.kubernetes.io/managed-by'] == 'rook-ceph-operator')
    name: createdByRook
  - expression: request.operation == 'DELETE' || has(object.metadata.labels) && 'rook-clusterset.io/managed'
      in object.metadata.labels && object.metadata.labels['rook-clusterset.io/managed']
      == 'true'
    name: isManaged
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-image
spec:
  failurePolicy: Fail
  matchConditions:
  - expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
    name: service-account
  - expression: |-
      object.spec.template.spec.?initContainers.orValue([]).exists(c, c.name == 'rook-clusterset-address' &&

        !oldObject.spec.template.spec.?initContainers.orValue([]).exists(b, b.name == c.name && b.image == c.image))
    name: new-image
  matchConstraints:
    objectSelector:
      matchExpressions:
      - key: app
        operator: In
        values:
        - rook-ceph-mds
        - rook-ceph-mgr
    resourceRules:
    - apiGroups:
      - apps
      apiVersions:
      - v1
      operations:
      - UPDATE
      resources:
      - deployments
      scope: Namespaced
  paramKind:
    apiVersion: apps/v1
    kind: Deployment
  validations:
  - expression: |-
      object.spec.template.spec.initContainers.all(c, c.name != 'rook-clusterset-address' ||

        params.spec.template.spec.containers.exists(m, c.image == m.image || variables.imagePrefixes.exists(prefix,
          c.image in [prefix + m.image, prefix + m.image.substring(m.image.indexOf('/') + 1)])))
    message: the container rook-clusterset-address must have the image of Deployment
      rook-clusterset/rook-clusterset. If a policy sends it to a mirror, set the annotation
      rook-clusterset.io/image-prefixes of the namespace to the prefix of the mirror
  variables:
  - expression: 'namespaceObject.metadata.?annotations[?''rook-clusterset.io/image-prefixes''].orValue('''').split('','')
      .map(p, p.trim()).filter(p, p != '''').map(p, p.endsWith(''/'') ? p : p + ''/'')'
    name: imagePrefixes
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-migration
spec:
  failurePolicy: Fail
  matchConditions:
  - expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
    name: service-account
  matchConstraints:
    resourceRules:
    - apiGroups:
      - apps
      apiVersions:
      - v1
      operations:
      - CREATE
      - UPDATE
      - DELETE
      resources:
      - deployments
      - deployments/scale
      - deployments/status
      scope: Namespaced
  validations:
  - expression: request.operation == 'UPDATE' && (variables.scaled || !has(request.subResource)
      || request.subResource == '')
    message: rook-clusterset may not create or delete Deployments, or write their
      status
  - expression: has(namespaceObject.metadata.labels) && 'rook-clusterset.io/enabled'
      in namespaceObject.metadata.labels && namespaceObject.metadata.labels['rook-clusterset.io/enabled']
      == 'true'
    message: rook-clusterset may only write Deployments in enabled namespaces. Label
      the namespace rook-clusterset.io/enabled=true
  - expression: 'request.name.matches(variables.scaled ? ''^rook-ceph-mon-[a-z]+$''
      : ''^rook-ceph-(osd-[0-9]+|mds-.+-[a-z]+|mgr-[a-z])$'')'
    message: rook-clusterset may only scale the Deployments of mons, and patch those
      of OSDs, MDS daemons and mgrs
  - expression: '!variables.scaled || !has(variables.now.spec) || !has(variables.now.spec.replicas)
      || variables.now.spec.replicas <= 1'
    message: rook-clusterset may only scale a mon to 0 or 1
  - expression: variables.scaled || variables.before.metadata.?labels.?app.orValue('')
      == 'rook-ceph-' + variables.daemonType && variables.before.metadata.?ownerReferences.orValue([]).all(o,
      !o.?controller.orValue(false) || o.apiVersion.startsWith('ceph.rook.io/'))
    message: rook-clusterset may only patch Deployments of Rook
  - expression: |-
      variables.scaled || variables.now.metadata.all(k, k in ['labels', 'annotations', 'generation', 'managedFields', 'resourceVersion'] ||

        k in variables.before.metadata && variables.now.metadata[k] == variables.before.metadata[k]) &&
      variables.before.metadata.all(k, k in variables.now.metadata || k in ['annotations', 'managedFields'])
    message: rook-clusterset may not change the metadata of a Deployment, except for
      labels and annotations
  - expression: |-
      variables.scaled || [{'now': variables.now.metadata.?labels.orValue({}), 'before': variables.before.metadata.?labels.orValue({})}].all(labels,

        labels.before.all(k, k in labels.now && labels.now[k] == labels.before[k]) &&
        labels.now.all(k, k in labels.before || !k.matches(variables.reservedKey)))
    message: rook-clusterset may only add labels to a Deployment, and none that Rook,
      Kubernetes or rook-clusterset read
  - expression: |-
      variables.scaled || [{'now': variables.now.metadata.?annotations.orValue({}), 'before': variables.before.metadata.?annotations.orValue({})}].all(notes,

        notes.before.all(k, k == 'rook-clusterset.io/asked' || k in notes.now && notes.now[k] == notes.before[k]) &&
        notes.now.all(k, k == 'rook-clusterset.io/asked' || k in notes.before || !k.matches(variables.reservedKey)))
    message: rook-clusterset may only change the annotation rook-clusterset.io/asked
      of a Deployment, and add annotations that Rook, Kubernetes and rook-clusterset
      do not read
  - expression: variables.scaled || variables.asked in ['', 'next-update', variables.askedBefore]
      || variables.asked.matches('^(pod-ip|' + variables.address + ')( [0-9T:-]{19}Z)?$')
    message: rook-clusterset may only set the annotation rook-clusterset.io/asked
      to next-update, or to an address and a time
  - expression: |-
      variables.scaled || variables.now.spec.all(k, k == 'template' || k in variables.before.spec && variables.now.spec[k] == variables.before.spec[k]) && variables.before.spec.all(k, k in variables.now.spec) && variables.now.spec.template.all(k, k == 'spec' ||

        k in variables.before.spec.template && variables.now.spec.template[k] == variables.before.spec.template[k]) &&
      variables.before.spec.template.all(k, k in variables.now.spec.template)
    message: rook-clusterset may only change spec.template.spec of a Deployment
  - expression: |-
      variables.scaled || variables.pod.all(k, k in ['containers', 'initContainers', 'securityContext'] ||

        k in variables.podBefore && variables.pod[k] == variables.podBefore[k]) &&
      variables.podBefore.all(k, k == 'initContainers' || k in variables.pod) && variables.pod.containers.map(c, c.name) == variables.podBefore.containers.map(c, c.name) && variables.initContainers.map(c, c.name) == variables.initContainersBefore.map(c, c.name) && variables.containers.all(c,

        c.now.all(k, k in ['args', 'env', 'image', 'securityContext'] || k in c.before && c.before[k] == c.now[k]) &&
        c.before.all(k, k in c.now))
    message: rook-clusterset may only change args and env of the containers of a Deployment
  - expression: |-
      variables.scaled || variables.containers.all(c, c.now.image == c.before.image || variables.imagePrefixes.exists(prefix,

        c.now.image in [prefix + c.before.image, prefix + c.before.image.substring(c.before.image.indexOf('/') + 1)]))
    message: rook-clusterset may not change the image of a container. If a policy
      sends it to a mirror, set the annotation rook-clusterset.io/image-prefixes of
      the namespace to the prefix of the mirror
  - expression: |-
      variables.scaled || variables.containers.all(c, [{'now': c.now.?args.orValue([]), 'before': c.before.?args.orValue([])}].all(args,

        args.now == args.before ||
        c.now.name == variables.daemonType &&
        args.now.filter(a, !a.matches(variables.addressFlag)) == args.before.filter(a, !a.matches(variables.addressFlag)) &&
        args.now.filter(a, a.startsWith('--public-addr=')).size() == 1 &&
        args.now.all(a, a in args.before || a.matches('^--public-addr=' + variables.address + '$') ||
          a in (variables.daemonType == 'osd' ? ['--public-bind-addr=$(ROOK_POD_IP)', '--cluster-addr=$(ROOK_POD_IP)'] :
            ['--public-addr=$(ROOK_POD_IP)']))))
    message: rook-clusterset may only change the address flags of the daemon's own
      container, to an IP address or to the pod IP
  - expression: |-
      variables.scaled || variables.containers.all(c, c.now.?env.orValue([]) == c.before.?env.orValue([]) ||

        c.now.name == variables.daemonType && c.now.?env.orValue([]) == c.before.?env.orValue([]) + [variables.podIP])
    message: rook-clusterset may only change the address flags of the daemon's own
      container, and add the variable ROOK_POD_IP
  - expression: |-
      variables.scaled || variables.added.all(c, variables.daemonType in ['mds', 'mgr'] &&

        c.args.size() == 2 && c.args[0] == 'add-address' && c.args[1].matches('^' + variables.address + '$') &&
        c.all(k, k in ['name', 'image', 'imagePullPolicy', 'args', 'securityContext'] ||
          variables.addedBefore.exists(b, k in b && b[k] == c[k]) ||
          k == 'resources' && variables.pod.containers.exists(d, d.name == variables.daemonType && d.resources == c.resources) ||
          k == 'terminationMessagePath' && c[k] == '/dev/termination-log' ||
          k == 'terminationMessagePolicy' && c[k] == 'File'))
    message: rook-clusterset may only add the container rook-clusterset-address to
      an MDS or mgr, with an IP address, the resources of the daemon and no volume
  - expression: |-
      variables.scaled || variables.securityContexts.all(s, s.before.all(k, k in s.now) && s.now.all(k,

        k in s.before && s.now[k] == s.before[k] ||
        k in ['allowPrivilegeEscalation', 'privileged'] && s.now[k] == false ||
        k in ['readOnlyRootFilesystem', 'runAsNonRoot'] && s.now[k] == true ||
        k == 'seccompProfile' && s.now[k].type == 'RuntimeDefault' && s.before.?seccompProfile.?type.orValue('') != 'Localhost' ||
        k == 'capabilities' &&
          s.now[k].?add.orValue([]).all(c, c in s.before.?capabilities.?add.orValue([])) &&
          s.before.?capabilities.?drop.orValue([]).all(c, c in s.now[k].?drop.orValue([]) || 'ALL' in s.now[k].?drop.orValue([]))))
    message: rook-clusterset may only make a securityContext stricter, and give its
      own container only the capability NET_ADMIN
  - expression: |-
      variables.scaled || variables.getsGlobalIP || variables.added.size() == 0 && variables.pod.containers.all(c,

        c.?args.orValue([]).all(a, a.endsWith('=$(ROOK_POD_IP)') || !a.matches(variables.addressFlag)))
    message: rook-clusterset may only give this daemon its pod IP. For a global IP,
      label the namespace rook-clusterset.io/cephfs=true for an MDS, or rook-clusterset.io/mgr=true
      for a mgr
  - expression: variables.scaled || variables.now.spec.template == variables.before.spec.template
      || !(variables.asked in ['', 'next-update', variables.askedBefore])
    message: rook-clusterset may only restart a daemon with a new address in the annotation
      rook-clusterset.io/asked
  variables:
  - expression: |-
      [['mds', 'cephfs'], ['mgr', 'mgr']].all(t, !request.name.startsWith('rook-ceph-' + t[0] + '-') ||

        has(namespaceObject.metadata.labels) && 'rook-clusterset.io/' + t[1] in namespaceObject.metadata.labels &&
        namespaceObject.metadata.labels['rook-clusterset.io/' + t[1]] == 'true')
    name: getsGlobalIP
  - expression: has(request.subResource) && request.subResource == 'scale'
    name: scaled
  - expression: dyn(object)
    name: now
  - expression: dyn(oldObject)
    name: before
  - expression: dyn(object).spec.template.spec
    name: pod
  - expression: dyn(oldObject).spec.template.spec
    name: podBefore
  - expression: request.name.substring(10, 13)
    name: daemonType
  - expression: variables.pod.?initContainers.orValue([]).filter(c, c.name == 'rook-clusterset-address')
    name: added
  - expression: variables.podBefore.?initContainers.orValue([]).filter(c, c.name ==
      'rook-clusterset-address')
    name: addedBefore
  - expression: variables.pod.?initContainers.orValue([]).filter(c, c.name != 'rook-clusterset-address')
    name: initContainers
  - expression: variables.podBefore.?initContainers.orValue([]).filter(c, c.name !=
      'rook-clusterset-address')
    name: initContainersBefore
  - expression: |-
      (variables.pod.containers + variables.initContainers).map(c, {'now': dyn(c),

        'before': dyn((variables.podBefore.containers + variables.initContainersBefore).filter(b, b.name == c.name)[0])})
    name: containers
  - expression: |-
      ([{'now': dyn(variables.pod), 'before': dyn(variables.podBefore)}] + variables.containers +

        variables.added.map(c, {'now': dyn(c), 'before': variables.addedBefore.size() > 0 ? dyn(variables.addedBefore[0]) :
          dyn({'securityContext': {'runAsUser': dyn(0), 'runAsNonRoot': dyn(false), 'allowPrivilegeEscalation': dyn(false),
            'readOnlyRootFilesystem': dyn(true), 'capabilities': dyn({'add': ['NET_ADMIN'], 'drop': ['ALL']})}})}))
      .map(c, {'now': dyn(c.now.?securityContext.orValue({})), 'before': dyn(c.before.?securityContext.orValue({}))})
    name: securityContexts
  - expression: 'namespaceObject.metadata.?annotations[?''rook-clusterset.io/image-prefixes''].orValue('''').split('','')
      .map(p, p.trim()).filter(p, p != '''').map(p, p.endsWith(''/'') ? p : p + ''/'')'
    name: imagePrefixes
  - expression: variables.now.metadata.?annotations[?'rook-clusterset.io/asked'].orValue('')
    name: asked
  - expression: variables.before.metadata.?annotations[?'rook-clusterset.io/asked'].orValue('')
    name: askedBefore
  - expression: '''([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-f]{0,4}(:[0-9a-f]{0,4}){2,7})'''
    name: address
  - expression: '''^--(public-addr|public-bind-addr|cluster-addr)='''
    name: addressFlag
  - expression: '''^(([a-z0-9.-]+[.])?(rook[.]io|rook-clusterset[.]io|banzaicloud[.]com)/|(deployment|kubectl)[.]kubernetes[.]io/|deprecated[.]deployment[.]|''
      + ''(rook|ceph|cephx|mon|mgr|mds|osd|pvc|device|topology-location)([-_][^/]*)?$|''
      + ''(app|instance|operator|portable|encrypted|zone|stretch-zone|failure-domain|do_not_reconcile)$)'''
    name: reservedKey
  - expression: 'dyn({''name'': dyn(''ROOK_POD_IP''), ''valueFrom'': dyn({''fieldRef'':
      {''apiVersion'': ''v1'', ''fieldPath'': ''status.podIP''}})})'
    name: podIP
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-pause
spec:
  failurePolicy: Fail
  matchConditions:
  - expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
    name: service-account
  matchConstraints:
    resourceRules:
    - apiGroups:
      - ceph.rook.io
      apiVersions:
      - '*'
      operations:
      - CREATE
      - UPDATE
      - DELETE
      resources:
      - cephclusters
      - cephclusters/*
      scope: Namespaced
  validations:
  - expression: |-
      request.operation == 'UPDATE' && (!has(request.subResource) || request.subResource == '') && variables.now.all(k, k == 'metadata' || k in variables.before && variables.now[k] == variables.before[k]) && variables.before.all(k, k in variables.now) && variables.now.metadata.all(k, k in ['labels', 'annotations', 'managedFields', 'resourceVersion'] ||

        k in variables.before.metadata && variables.now.metadata[k] == variables.before.metadata[k]) &&
      variables.before.metadata.all(k, k in variables.now.metadata || k in ['labels', 'managedFields']) && variables.labelsBefore.all(k, k == variables.pause || k in variables.labels && variables.labels[k] == variables.labelsBefore[k]) && variables.labels.all(k, k == variables.pause || k in variables.labelsBefore ||

        variables.endsPause && !k.matches(variables.reservedKey)) &&
      variables.annotationsBefore.all(k, k in variables.annotations && variables.annotations[k] == variables.annotationsBefore[k]) && variables.annotations.all(k, k in variables.annotationsBefore || variables.endsPause && !k.matches(variables.reservedKey))
    message: rook-clusterset may only change the label ceph.rook.io/do-not-reconcile
      of a CephCluster
  - expression: |-
      [variables.labels, variables.labelsBefore].all(l, !(variables.pause in l) ||

        l[variables.pause].matches('^rook-clusterset-[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{6}Z$'))
    message: rook-clusterset may only change its own value of the label ceph.rook.io/do-not-reconcile
  - expression: '!(variables.pause in variables.labels) || namespaceObject.metadata.?labels[?''rook-clusterset.io/enabled''].orValue('''')
      == ''true'''
    message: rook-clusterset may only pause Rook in enabled namespaces. Label the
      namespace rook-clusterset.io/enabled=true
  variables:
  - expression: dyn(object)
    name: now
  - expression: dyn(oldObject)
    name: before
  - expression: 'has(variables.now.metadata.labels) ? variables.now.metadata.labels
      : {}'
    name: labels
  - expression: 'has(variables.before.metadata.labels) ? variables.before.metadata.labels
      : {}'
    name: labelsBefore
  - expression: variables.now.metadata.?annotations.orValue({})
    name: annotations
  - expression: variables.before.metadata.?annotations.orValue({})
    name: annotationsBefore
  - expression: '''ceph.rook.io/do-not-reconcile'''
    name: pause
  - expression: variables.pause in variables.labelsBefore && !(variables.pause in
      variables.labels)
    name: endsPause
  - expression: '''rook|ceph|^do_not_reconcile$|^kubectl[.]kubernetes[.]io/'''
    name: reservedKey
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-services
spec:
  failurePolicy: Fail
  matchConditions:
  - expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
    name: service-account
  matchConstraints:
    resourceRules:
    - apiGroups:
      - ""
      apiVersions:
      - v1
      operations:
      - CREATE
      - UPDATE
      - DELETE
      resources:
      - services
      scope: Namespaced
  validations:
  - expression: request.operation == 'DELETE' || variables.enabled
    message: rook-clusterset may only write Services in enabled namespaces. Label
      the namespace rook-clusterset.io/enabled=true
  - expression: request.name.matches('^rook-ceph-(osd-(0|[1-9][0-9]{0,8})|mds-.+-[a-z]+|mgr-[a-z])$')
    message: rook-clusterset may only write the Services of OSDs, MDS daemons and
      mgrs
  - expression: (variables.wasManaged || variables.createdByRook) && variables.isManaged
    message: rook-clusterset may only write Services with the label rook-clusterset.io/managed=true
  - expression: variables.keepsSpec || (object.spec.type == 'ClusterIP' && (!has(object.spec.externalIPs)
      || object.spec.externalIPs.size() == 0) && !has(object.spec.externalName))
    message: the Service of a daemon must have the type ClusterIP, and neither externalIPs
      nor an externalName
  - expression: |-
      variables.keepsSpec || (has(object.spec.selector) && object.spec.selector == {'app': 'rook-ceph-' + variables.daemonType,

        (variables.daemonType == 'osd' ? 'ceph-osd-id' : variables.daemonType): request.name.substring(14)})
    message: the Service of a daemon must select exactly this daemon
  - expression: |-
      variables.keepsSpec || variables.spec.ports.all(p, p in variables.specBefore.?ports.orValue([]) ||

        p.protocol == 'TCP' && p.targetPort == p.port && (p.port in [6800, 6801] || variables.daemonType == 'osd' && p.port >= 1024))
    message: the Service of a daemon may only have TCP ports from 1024 that lead to
      the same port, and that of an MDS or mgr only 6800 and 6801
  - expression: |-
      variables.keepsSpec || variables.spec.all(k,

        k in ['type', 'selector', 'ports', 'clusterIPs', 'ipFamilies', 'ipFamilyPolicy'] ||
        k in variables.specBefore && variables.spec[k] == variables.specBefore[k] ||
        k == 'clusterIP' && variables.spec[k] != 'None' ||
        k == 'sessionAffinity' && variables.spec[k] == 'None' ||
        k == 'internalTrafficPolicy' && variables.spec[k] == 'Cluster' ||
        k == 'publishNotReadyAddresses' && variables.daemonType == 'osd')
    message: rook-clusterset may only set the selector and the ports of a Service,
      and publishNotReadyAddresses for an OSD
  - expression: request.operation != 'CREATE' || (!has(object.metadata.ownerReferences)
      && !has(object.metadata.finalizers))
    message: rook-clusterset may not create Services with ownerReferences or finalizers
  - expression: request.operation != 'UPDATE' || object.metadata.?finalizers.orValue([])
      == oldObject.metadata.?finalizers.orValue([]) && object.metadata.?ownerReferences.orValue([]).all(o,
      o in oldObject.metadata.?ownerReferences.orValue([]))
    message: rook-clusterset may not change the finalizers of a Service, or add an
      owner
  variables:
  - expression: |-
      has(namespaceObject.metadata.labels) && (['enabled'] + (request.name.startsWith('rook-ceph-mds-') ? ['cephfs'] :

        request.name.startsWith('rook-ceph-mgr-') ? ['mgr'] : [])).all(l, 'rook-clusterset.io/' + l in namespaceObject.metadata.labels &&
        namespaceObject.metadata.labels['rook-clusterset.io/' + l] == 'true')
    name: enabled
  - expression: request.operation == 'CREATE' || has(oldObject.metadata.labels) &&
      'rook-clusterset.io/managed' in oldObject.metadata.labels && oldObject.metadata.labels['rook-clusterset.io/managed']
      == 'true'
    name: wasManaged
  - expression: request.operation == 'UPDATE' && has(oldObject.metadata.ownerReferences)
      && oldObject.metadata.ownerReferences.exists(o, o.kind == 'CephCluster' && o.apiVersion.startsWith('ceph.rook.io/'))
      && (!has(oldObject.metadata.labels) || !('app.kubernetes.io/managed-by' in oldObject.metadata.labels)
      || oldObject.metadata.labels['app.kubernetes.io/managed-by'] == 'rook-ceph-operator')
    name: createdByRook
  - expression: request.operation == 'DELETE' || has(object.metadata.labels) && 'rook-clusterset.io/managed'
      in object.metadata.labels && object.metadata.labels['rook-clusterset.io/managed']
      == 'true'
    name: isManaged
  - expression: request.operation == 'DELETE' || variables.createdByRook && object.spec
      == oldObject.spec
    name: keepsSpec
  - expression: request.name.substring(10, 13)
    name: daemonType
  - expression: dyn(object).spec
    name: spec
  - expression: 'request.operation == ''CREATE'' ? dyn({}) : dyn(oldObject).spec'
    name: specBefore
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-addresses
spec:
  policyName: rook-clusterset-addresses
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-configmaps
spec:
  policyName: rook-clusterset-configmaps
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-events
spec:
  policyName: rook-clusterset-events
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-exports
spec:
  policyName: rook-clusterset-exports
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-image
spec:
  paramRef:
    name: rook-clusterset
    namespace: rook-clusterset
    parameterNotFoundAction: Allow
  policyName: rook-clusterset-image
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-migration
spec:
  policyName: rook-clusterset-migration
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-pause
spec:
  policyName: rook-clusterset-pause
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-services
spec:
  policyName: rook-clusterset-services
  validationActions:
  - Deny
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-ca
  namespace: rook-clusterset
spec:
  commonName: rook-clusterset-ca
  duration: 87600h
  isCA: true
  issuerRef:
    group: cert-manager.io
    kind: Issuer
    name: rook-clusterset-selfsigned
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Never
    size: 256
  renewBefore: 8760h
  secretName: rook-clusterset-ca
  usages:
  - cert sign
  - crl sign
  - digital signature
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-serving
  namespace: rook-clusterset
spec:
  dnsNames:
  - rook-clusterset-webhook.rook-clusterset.svc
  - rook-clusterset-metrics.rook-clusterset.svc
  duration: 2160h
  issuerRef:
    group: cert-manager.io
    kind: Issuer
    name: rook-clusterset-ca
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Always
    size: 256
  renewBefore: 720h
  secretName: rook-clusterset-serving-cert
  usages:
  - digital signature
  - server auth
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-ca
  namespace: rook-clusterset
spec:
  ca:
    secretName: rook-clusterset-ca
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset-selfsigned
  namespace: rook-clusterset
spec:
  selfSigned: {}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset
spec:
  distinguisherMethod:
    type: ByUser
  matchingPrecedence: 900
  priorityLevelConfiguration:
    name: rook-clusterset
  rules:
  - nonResourceRules:
    - nonResourceURLs:
      - '*'
      verbs:
      - '*'
    resourceRules:
    - apiGroups:
      - '*'
      clusterScope: true
      namespaces:
      - '*'
      resources:
      - '*'
      verbs:
      - '*'
    subjects:
    - kind: ServiceAccount
      serviceAccount:
        name: rook-clusterset
        namespace: rook-clusterset
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata:
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset
spec:
  limited:
    lendablePercent: 0
    limitResponse:
      queuing:
        handSize: 2
        queueLengthLimit: 100
        queues: 8
      type: Queue
    nominalConcurrencyShares: 30
  type: Limited
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  annotations:
    admissions.enforcer/disabled: "true"
    cert-manager.io/inject-ca-from: rook-clusterset/rook-clusterset-serving
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: rook-clusterset
webhooks:
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: rook-clusterset-webhook
      namespace: rook-clusterset
      path: /mutate-deployment
      port: 443
  failurePolicy: Fail
  matchConditions:
  - expression: '!object.spec.template.spec.?hostNetwork.orValue(false)'
    name: pod-network
  - expression: |-
      request.operation == 'CREATE' ? !(object.metadata.labels.app in ['rook-ceph-mds', 'rook-ceph-mgr']) : [[object, oldObject].map(o, o.metadata.?annotations[?'rook-clusterset.io/asked'].orValue('')) ].exists(asked, asked[0] != asked[1] && (asked[1] == 'next-update' || !(asked[0] in ['', 'next-update']))) || ([[object, oldObject].map(o, (o.spec.template.spec.containers + o.spec.template.spec.?initContainers.orValue([]))

        .filter(c, c.name in ['mds', 'mgr', 'mon', 'osd', 'init-mon-fs'])
        .map(c, c.?args.orValue([]).filter(a, a.matches('^--(public|cluster)[-_]') &&
          (!(c.name in ['mds', 'mgr']) || a.matches('^--public-addr=[0-9a-f:]')))))
      ].exists(flags, flags[0] != flags[1] || (!(object.metadata.?labels.?app.orValue('') in ['rook-ceph-mds', 'rook-ceph-mgr']) &&

        !flags[0].exists(c, c.exists(a, a.startsWith('--public-addr='))))) &&
      object.spec.template != oldObject.spec.template)
    name: address-can-change
  matchPolicy: Equivalent
  name: deployments.rook-clusterset.io
  namespaceSelector:
    matchExpressions:
    - key: rook-clusterset.io/enabled
      operator: In
      values:
      - "true"
    - key: control-plane
      operator: NotIn
      values:
      - "true"
    - key: kubernetes.azure.com/managedby
      operator: NotIn
      values:
      - aks
  objectSelector:
    matchExpressions:
    - key: app
      operator: In
      values:
      - rook-ceph-mds
      - rook-ceph-mgr
      - rook-ceph-mon
      - rook-ceph-osd
  reinvocationPolicy: IfNeeded
  rules:
  - apiGroups:
    - apps
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - deployments
    scope: Namespaced
  sideEffects: NoneOnDryRun
  timeoutSeconds: 30
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: rook-clusterset-webhook
      namespace: rook-clusterset
      path: /mutate-mon-endpoints
      port: 443
  failurePolicy: Fail
  matchConditions:
  - expression: has(request.name) && request.name == 'rook-ceph-mon-endpoints'
    name: mon-endpoints
  - expression: |-
      ['data', 'csi-cluster-config-json'].map(key, [object, oldObject].map(o, o.?data[?key].orValue(''))) .exists(texts, texts[0] != texts[1] && (texts.exists(text, text.size() > 2048) ||

        [texts.map(text, text.replace(',', '"').split('"').filter(mon, mon.matches('.:[0-9]+$')))
        ].exists(mons, !sets.contains(mons[1], mons[0]))))
    name: mons-differ
  matchPolicy: Equivalent
  name: mon-endpoints.rook-clusterset.io
  namespaceSelector:
    matchExpressions:
    - key: rook-clusterset.io/enabled
      operator: In
      values:
      - "true"
    - key: control-plane
      operator: NotIn
      values:
      - "true"
    - key: kubernetes.azure.com/managedby
      operator: NotIn
      values:
      - aks
  reinvocationPolicy: IfNeeded
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - v1
    operations:
    - UPDATE
    resources:
    - configmaps
    scope: Namespaced
  sideEffects: NoneOnDryRun
  timeoutSeconds: 30
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: rook-clusterset-webhook
      namespace: rook-clusterset
      path: /mutate-mon-endpoints
      port: 443
  failurePolicy: Ignore
  matchConditions:
  - expression: has(request.name) && request.name == 'rook-ceph-mon-endpoints'
    name: mon-endpoints
  matchPolicy: Equivalent
  name: created-mon-endpoints.rook-clusterset.io
  namespaceSelector:
    matchExpressions:
    - key: rook-clusterset.io/enabled
      operator: In
      values:
      - "true"
    - key: control-plane
      operator: NotIn
      values:
      - "true"
    - key: kubernetes.azure.com/managedby
      operator: NotIn
      values:
      - aks
  reinvocationPolicy: IfNeeded
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - v1
    operations:
    - CREATE
    resources:
    - configmaps
    scope: Namespaced
  sideEffects: NoneOnDryRun
  timeoutSeconds: 30
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: rook-clusterset-webhook
      namespace: rook-clusterset
      path: /mutate-ceph-config
      port: 443
  failurePolicy: Fail
  matchConditions:
  - expression: has(request.name) && request.name == 'rook-ceph-config'
    name: ceph-config
  - expression: |-
      request.operation == 'CREATE' || [[object, oldObject].map(o, o.?data[?'mon_host'].orValue('')) ].exists(texts, texts[0] != texts[1] && (texts.exists(text, text.size() > 2048) ||

        [texts.map(text, text.split('').filter(c, c != '=')
          .map(c, 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'.indexOf(c))
          .map(i, string(i / 32) + string(i / 16 % 2) + string(i / 8 % 2) + string(i / 4 % 2) + string(i / 2 % 2) + string(i % 2)).join(''))
          .map(bits, ('0101110100101100' + bits.substring(0, bits.size() / 8 * 8) + '0010110001011011').split('010111010010110001011011'))
        ].exists(mons, !sets.contains(mons[1], mons[0]))))
    name: mons-differ
  matchPolicy: Equivalent
  name: ceph-config.rook-clusterset.io
  namespaceSelector:
    matchExpressions:
    - key: rook-clusterset.io/enabled
      operator: In
      values:
      - "true"
    - key: control-plane
      operator: NotIn
      values:
      - "true"
    - key: kubernetes.azure.com/managedby
      operator: NotIn
      values:
      - aks
  reinvocationPolicy: IfNeeded
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - secrets
    scope: Namespaced
  sideEffects: None
  timeoutSeconds: 10
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: rook-clusterset-webhook
      namespace: rook-clusterset
      path: /mutate-active-mons
      port: 443
  failurePolicy: Fail
  matchConditions:
  - expression: has(request.name) && request.name in ['rook-ceph-active-mons-ipv4',
      'rook-ceph-active-mons-ipv6']
    name: active-mons
  - expression: |-
      [[object, oldObject].map(o, optional.ofNonZeroValue(o.endpoints).orValue([])) ].exists(e, e.exists(endpoints, endpoints.size() > 5) ||

        !e[0].all(now, now.addresses.all(a, e[1].exists(before, a in before.addresses))))
    name: mons-differ
  matchPolicy: Equivalent
  name: active-mons.rook-clusterset.io
  namespaceSelector:
    matchExpressions:
    - key: rook-clusterset.io/enabled
      operator: In
      values:
      - "true"
    - key: control-plane
      operator: NotIn
      values:
      - "true"
    - key: kubernetes.azure.com/managedby
      operator: NotIn
      values:
      - aks
  reinvocationPolicy: IfNeeded
  rules:
  - apiGroups:
    - discovery.k8s.io
    apiVersions:
    - v1
    operations:
    - UPDATE
    resources:
    - endpointslices
    scope: Namespaced
  sideEffects: None
  timeoutSeconds: 10
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: rook-clusterset-webhook
      namespace: rook-clusterset
      path: /mutate-active-mons
      port: 443
  failurePolicy: Ignore
  matchConditions:
  - expression: has(request.name) && request.name in ['rook-ceph-active-mons-ipv4',
      'rook-ceph-active-mons-ipv6']
    name: active-mons
  matchPolicy: Equivalent
  name: created-active-mons.rook-clusterset.io
  namespaceSelector:
    matchExpressions:
    - key: rook-clusterset.io/enabled
      operator: In
      values:
      - "true"
    - key: control-plane
      operator: NotIn
      values:
      - "true"
    - key: kubernetes.azure.com/managedby
      operator: NotIn
      values:
      - aks
  reinvocationPolicy: IfNeeded
  rules:
  - apiGroups:
    - discovery.k8s.io
    apiVersions:
    - v1
    operations:
    - CREATE
    resources:
    - endpointslices
    scope: Namespaced
  sideEffects: None
  timeoutSeconds: 10
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: rook-clusterset-webhook
      namespace: rook-clusterset
      path: /mutate-csi-config
      port: 443
  failurePolicy: Fail
  matchConditions:
  - expression: has(request.name) && request.name == 'rook-ceph-csi-config'
    name: csi-config
  - expression: |-
      [[object, oldObject].map(o, o == null ? '' : o.?data[?'csi-cluster-config-json'].orValue('')) ].exists(texts, texts[0] != texts[1] && (texts.exists(text, text.size() > 32768) ||

        [texts.map(text, text.findAll('[^"]+:[0-9]+"'))
        ].exists(mons, mons.exists(list, list.size() > 500) || !sets.contains(mons[1], mons[0]))))
    name: mons-differ
  matchPolicy: Equivalent
  name: csi-config.rook-clusterset.io
  namespaceSelector:
    matchExpressions:
    - key: rook-clusterset.io/enabled
      operator: In
      values:
      - "true"
    - key: control-plane
      operator: NotIn
      values:
      - "true"
    - key: kubernetes.azure.com/managedby
      operator: NotIn
      values:
      - aks
  reinvocationPolicy: IfNeeded
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - configmaps
    scope: Namespaced
  sideEffects: None
  timeoutSeconds: 10
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: rook-clusterset-webhook
      namespace: rook-clusterset
      path: /mutate-ceph-connection
      port: 443
  failurePolicy: Fail
  matchConditions:
  - expression: request.operation == 'CREATE' || [[object, oldObject].map(o, o.?spec.?monitors.orValue([]))
      ].exists(mons, mons.exists(list, list.size() > 500) || !sets.contains(mons[1],
      mons[0]))
    name: mons-differ
  matchPolicy: Equivalent
  name: ceph-connections.rook-clusterset.io
  namespaceSelector:
    matchExpressions:
    - key: rook-clusterset.io/enabled
      operator: In
      values:
      - "true"
    - key: control-plane
      operator: NotIn
      values:
      - "true"
    - key: kubernetes.azure.com/managedby
      operator: NotIn
      values:
      - aks
  reinvocationPolicy: IfNeeded
  rules:
  - apiGroups:
    - csi.ceph.io
    apiVersions:
    - '*'
    operations:
    - CREATE
    - UPDATE
    resources:
    - cephconnections
    scope: Namespaced
  sideEffects: None
  timeoutSeconds: 10
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: rook-clusterset-webhook
      namespace: rook-clusterset
      path: /mutate-mon-service
      port: 443
  failurePolicy: Ignore
  matchConditions:
  - expression: has(object.spec.clusterIP)
    name: requests-address
  matchPolicy: Equivalent
  name: mon-services.rook-clusterset.io
  namespaceSelector:
    matchExpressions:
    - key: rook-clusterset.io/enabled
      operator: In
      values:
      - "true"
    - key: control-plane
      operator: NotIn
      values:
      - "true"
    - key: kubernetes.azure.com/managedby
      operator: NotIn
      values:
      - aks
  objectSelector:
    matchLabels:
      app: rook-ceph-mon
  reinvocationPolicy: IfNeeded
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - v1
    operations:
    - CREATE
    resources:
    - services
    scope: Namespaced
  sideEffects: None
  timeoutSeconds: 10
