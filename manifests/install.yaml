# Generated from manifests/chart by `go generate`. Do not edit. Install cert-manager first.
apiVersion: v1
kind: Namespace
metadata:
  name: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
    pod-security.kubernetes.io/audit: restricted
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
---
apiVersion: v1
kind: ResourceQuota
metadata:
  name: rook-clusterset
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  hard:
    pods: "16"
  scopeSelector:
    matchExpressions:
      - scopeName: PriorityClass
        operator: In
        values: [system-cluster-critical]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rook-clusterset
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: rook-clusterset
  # A replica that is not ready must not block the drain of a node.
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rook-clusterset
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
automountServiceAccountToken: false
---
# The leader writes its settings here, and the commands read them. A change has no effect.
apiVersion: v1
kind: ConfigMap
metadata:
  name: rook-clusterset-settings
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.22.0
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
    shortNames:
    - cephaddr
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
    - jsonPath: .status.conditions[?(@.type=="Healthy")].reason
      name: Health
      priority: 1
      type: string
    - jsonPath: .status.provider
      name: Provider
      priority: 1
      type: string
    - jsonPath: .status.cidr
      name: CIDR
      priority: 1
      type: string
    - jsonPath: .status.migration.reason
      name: Migration
      priority: 1
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          CephClusterAddresses has the global IPs of the daemons of the CephCluster with the same name. rook-clusterset creates
          it. An admin can also create it, so that GitOps tools can wait for it.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          status:
            default:
              conditions:
              - lastTransitionTime: "1970-01-01T00:00:00Z"
                message: rook-clusterset has not written the status yet
                reason: Pending
                status: Unknown
                type: Ready
            description: |-
              Status is the state that rook-clusterset observed. It is rebuilt if it is lost. A new object has the condition
              Ready with the status Unknown, because some GitOps tools treat an object without conditions as healthy.
            properties:
              atGlobalIPs:
                description: AtGlobalIPs is the number of daemons that advertise their
                  global IPs and are not stopped.
                type: integer
              cidr:
                description: |-
                  CIDR is the range that the provider loadbalancer uses. It differs from the annotation of the namespace if that
                  has changed while daemons advertise addresses of this range.
                type: string
              conditions:
                description: |-
                  Conditions has these types. AddressesComplete is True if the CephCluster has all its mons, and every daemon
                  advertises its global IP. PeerTokenRight is True if the peer token is not known to contain wrong addresses.
                  MonsReachable is True if the mons answer at their global IPs. Ready is True if these three are.
                  PeersUpToDate is False if a token that a peer has stored has to be renewed.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              daemons:
                additionalProperties:
                  type: string
                description: 'Daemons has the global IP of each daemon, for example
                  osd-7: 242.0.0.9.'
                type: object
                x-kubernetes-map-type: atomic
              denied:
                description: Denied has the writes of rook-clusterset that the API
                  server denies, for example because of an admission policy.
                items:
                  description: DeniedWrite is a write of rook-clusterset that the
                    API server denies.
                  properties:
                    kind:
                      description: Kind is the kind of the object.
                      type: string
                    message:
                      description: Message is the message of the API server.
                      type: string
                    name:
                      description: Name is the name of the object.
                      type: string
                    since:
                      description: Since is when the write was first denied.
                      format: date-time
                      type: string
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              details:
                additionalProperties:
                  description: DaemonDetails is what the leader stores about a daemon
                    besides its global IP.
                  properties:
                    advertised:
                      description: Advertised is the address that a mon was created
                        with.
                      type: string
                    asked:
                      description: Asked is the last attempt to change the address
                        of the daemon. A mon has it until its move is confirmed.
                      properties:
                        at:
                          description: At is the time of the write.
                          format: date-time
                          type: string
                        for:
                          description: For is the new global IP. It is empty for the
                            pod IP.
                          type: string
                        stage:
                          description: Stage is written, marking or marked until the
                            leader has seen that an OSD, MDS or mgr works at the new
                            address.
                          type: string
                      type: object
                    formerIP:
                      description: FormerIP is the address that the daemon still advertises,
                        if the provider once reported it and no longer does.
                      type: string
                    migration:
                      description: Migration is the progress of the replacement of
                        a mon. Another daemon has only failed and retryAt.
                      properties:
                        failed:
                          description: Failed is how often the migration failed.
                          type: integer
                        generation:
                          description: Generation is the generation of its Deployment
                            before that.
                          format: int64
                          type: integer
                        newest:
                          description: Newest is the ID of the newest mon at that
                            time.
                          type: string
                        retryAt:
                          description: RetryAt is when the next attempt begins.
                          format: date-time
                          type: string
                        since:
                          description: Since is when the mon was stopped.
                          format: date-time
                          type: string
                        undone:
                          description: Undone is how often Rook has started the mon
                            again.
                          type: integer
                      type: object
                    new:
                      description: New is true for a mon that is not created yet.
                      type: boolean
                    orphanedSince:
                      description: OrphanedSince is when the daemon was first missing.
                      format: date-time
                      type: string
                    refused:
                      description: Refused is why the address that the provider reports
                        is not used.
                      type: string
                    refusedDetail:
                      description: RefusedDetail has the details of this reason.
                      type: string
                  type: object
                description: Details has more about each daemon for which its global
                  IP does not say everything.
                type: object
                x-kubernetes-map-type: atomic
              migration:
                description: Migration is the state of the migration to global IPs.
                properties:
                  daemon:
                    description: Daemon is the Deployment that the current step is
                      about. It is empty if the step is about the whole cluster.
                    type: string
                  message:
                    description: Message is the same for people.
                    type: string
                  reason:
                    description: Reason is what the migration does or waits for, such
                      as mon_stopped, migration_off or migration_done.
                    type: string
                  remaining:
                    description: Remaining is the number of daemons that still have
                      to be migrated.
                    type: integer
                  since:
                    description: Since is when the current step began.
                    format: date-time
                    type: string
                type: object
              namespaceUID:
                description: NamespaceUID is the UID of the namespace. A status with
                  another UID, for example from a backup, is ignored.
                type: string
              objectUID:
                description: ObjectUID is the UID of this object. A status with another
                  UID is ignored too.
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation of the object when
                  the status was written.
                format: int64
                type: integer
              provider:
                description: 'Provider is where the global IPs come from: mcs or loadbalancer.'
                type: string
              rookMemory:
                description: RookMemory is what the writes of Rook's operator have
                  shown of the mon addresses in its memory.
                properties:
                  monHost:
                    description: MonHost is the progress after a migration that gives
                      all mons other addresses.
                    properties:
                      changing:
                        description: Changing is true from the first mon until Rook
                          has written the addresses of all into Secret rook-ceph-config.
                        type: boolean
                      mgrsRestarted:
                        description: MgrsRestarted is true if none of these pods exists
                          any more.
                        type: boolean
                      oldMgrs:
                        description: OldMgrs has the UIDs of the pods that the mgrs
                          had at that time.
                        items:
                          description: |-
                            UID is a type that holds unique ID values, including UUIDs.  Because we
                            don't ONLY use UUIDs, this is an alias to string.  Being a type captures
                            intent and helps make sure that UIDs and names do not get conflated.
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      written:
                        description: Written is when Rook had written them.
                        format: date-time
                        type: string
                    type: object
                  monRestarts:
                    description: MonRestarts is the progress of the restarts before
                      and after the replacement of mons.
                    properties:
                      evicted:
                        description: Evicted is the time of the last eviction.
                        format: date-time
                        type: string
                      isFinal:
                        description: IsFinal is true for the round after the last
                          replacement.
                        type: boolean
                      needsFinal:
                        description: NeedsFinal is true from the first replacement
                          until the final round has ended.
                        type: boolean
                      pods:
                        description: Pods has the UIDs of the pods that the mons had
                          at that time.
                        items:
                          description: |-
                            UID is a type that holds unique ID values, including UUIDs.  Because we
                            don't ONLY use UUIDs, this is an alias to string.  Being a type captures
                            intent and helps make sure that UIDs and names do not get conflated.
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      quorumSince:
                        description: QuorumSince is when the leader first saw all
                          mons in quorum after that.
                        format: date-time
                        type: string
                      since:
                        description: Since is when the round began.
                        format: date-time
                        type: string
                    type: object
                  mons:
                    description: Mons are the outdated entries that Rook last wrote,
                      each as ID=IP:PORT.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  namespaceUID:
                    description: NamespaceUID is the UID of the namespace. With another
                      UID, the other fields are ignored.
                    type: string
                  operatorNamespace:
                    description: OperatorNamespace is the namespace of the operator
                      that wrote them.
                    type: string
                  peerTokenCorrectSince:
                    description: |-
                      PeerTokenCorrectSince is since when the peer token has the addresses of the mon list. It is missing if that is
                      not known.
                    format: date-time
                    type: string
                  reconcileTook:
                    description: ReconcileTook is the duration of the last full reconcile
                      of Rook that the leader observed.
                    type: string
                  reloadRequested:
                    description: ReloadRequested is when Rook was last asked to read
                      its mon list again.
                    format: date-time
                    type: string
                  written:
                    description: Written is when it wrote them, to the minute.
                    format: date-time
                    type: string
                type: object
              since:
                additionalProperties:
                  format: date-time
                  type: string
                description: |-
                  Since has the start of each state that becomes unhealthy if it lasts. A key is a daemon or a state of the
                  cluster. The key migration has the last progress of a migration.
                type: object
                x-kubernetes-map-type: atomic
              total:
                description: |-
                  Total is the number of daemons, without those that were removed, and without mgrs and MDS daemons on the host
                  network.
                type: integer
              unhealthy:
                additionalProperties:
                  description: Code is a stable snake_case name of a reason. An empty
                    Code means that there is none.
                  type: string
                description: Unhealthy has the state of each daemon that is not healthy.
                type: object
                x-kubernetes-map-type: atomic
            type: object
        type: object
    served: true
    storage: true
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.22.0
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  name: monmoves.rook-clusterset.io
spec:
  group: rook-clusterset.io
  names:
    kind: MonMove
    listKind: MonMoveList
    plural: monmoves
    singular: monmove
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.mon
      name: Mon
      type: string
    - jsonPath: .spec.from
      name: From
      type: string
    - jsonPath: .spec.to
      name: To
      type: string
    - jsonPath: .spec.since
      name: Since
      type: date
    - jsonPath: .spec.returnCause
      name: Return Cause
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          MonMove is the record of a mon that moves to another address in place. rook-clusterset creates it, and deletes it
          when the move has ended. While it exists, an admission policy adds a container to new pods of this mon, which changes
          the address in the monmap. A namespace has at most one, so that only one mon moves at a time.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: Spec names the mon and its addresses.
            properties:
              deploymentUID:
                description: DeploymentUID is the UID of the Deployment of the mon.
                  The leader gives no other Deployment the new address.
                maxLength: 64
                type: string
              from:
                description: From is the IP address that the mon leaves.
                maxLength: 39
                pattern: ^([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-f]{0,4}(:[0-9a-f]{0,4}){2,7})$
                type: string
              mon:
                description: Mon is the ID of the mon, for example a.
                maxLength: 6
                pattern: ^[a-z]{1,6}$
                type: string
              objectUID:
                description: |-
                  ObjectUID is the UID of this object, which the leader adds after the creation. A MonMove with another UID, for
                  example from a backup, has no effect.
                maxLength: 64
                type: string
                x-kubernetes-validations:
                - message: objectUID cannot be changed
                  rule: self == oldSelf
              returnCause:
                description: ReturnCause is why the mon returns to the address that
                  it had. It is empty unless the move has failed.
                maxLength: 1024
                type: string
              since:
                description: Since is when the move in this direction began.
                format: date-time
                type: string
              to:
                description: To is the IP address that the mon takes. Rook's mon endpoints
                  have it from the beginning of the move.
                maxLength: 39
                pattern: ^([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-f]{0,4}(:[0-9a-f]{0,4}){2,7})$
                type: string
            type: object
        type: object
        x-kubernetes-validations:
        - message: the name must be current
          rule: self.metadata.name == 'current'
    served: true
    storage: true
    subresources: {}
---
# Bind the people who run the commands status, plan, check and version to this role, with a ClusterRoleBinding. It can read no Secret,
# and change no object of Rook. docs/security.md says what each command needs.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rook-clusterset-diagnose
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
rules:
  # The diagnosis of a namespace.
  - apiGroups: [""]
    resources: [namespaces, services]
    verbs: [get, list]
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, list]
  - apiGroups: [ceph.rook.io]
    resources: [cephclusters]
    verbs: [list]
  - apiGroups: [rook-clusterset.io]
    resources: [cephclusteraddresses, monmoves]
    verbs: [get, list]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-ceph-mon-endpoints, rook-ceph-operator-config, rook-config-override, rook-clusterset-peer-tokens, rook-clusterset-settings]
    verbs: [get]
  # The pods of a migration, of rook-clusterset and of kube-proxy.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  # Exports, the sources of global IPs, and the networks that a range must not overlap with.
  - apiGroups: [multicluster.x-k8s.io]
    resources: [serviceexports, serviceimports]
    verbs: [get, list]
  - apiGroups: [submariner.io]
    resources: [globalingressips]
    verbs: [get, list]
  # The Submariner object has the ID of this cluster. It can also have the token of the broker and the key of the tunnel.
  - apiGroups: [submariner.io]
    resources: [submariners, clusters]
    verbs: [list]
  - apiGroups: [about.k8s.io]
    resources: [clusterproperties]
    verbs: [list]
  - apiGroups: [networking.k8s.io]
    resources: [servicecidrs]
    verbs: [list]
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list]
  # The installation.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [rook-clusterset]
    verbs: [list]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingadmissionpolicies, mutatingadmissionpolicybindings]
    resourceNames: [rook-clusterset-move-mon, rook-clusterset-keep-addresses]
    verbs: [get, list]
  # The rest is only for check.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    verbs: [list]
  - apiGroups: [cert-manager.io]
    resources: [certificates]
    resourceNames: [rook-clusterset-serving]
    verbs: [get]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [rook-clusterset-exporter]
    verbs: [get]
  # The check rights.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles, roles]
    resourceNames: [rook-clusterset]
    verbs: [get]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  # The check external-ips.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [cilium-config, kube-proxy, kube-proxy-config]
    verbs: [get, list]
  # The check cephfs.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list]
  - apiGroups: [security.openshift.io]
    resources: [securitycontextconstraints]
    resourceNames: [rook-ceph]
    verbs: [get]
  # The check admission applies an OSD with this name as a dry run. No cluster has this OSD, and the role cannot create it.
  - apiGroups: [apps]
    resources: [deployments]
    resourceNames: [rook-ceph-osd-99999]
    verbs: [patch]
---
# An admin can enable any namespace later, so the rights apply to all namespaces. There are no rights for Secrets: admission receives the
# only Secret that is corrected. docs/security.md has an overview.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
rules:
  # Enabled namespaces, and the CephClusters and daemons in them.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
  - apiGroups: [ceph.rook.io]
    resources: [cephclusters]
    verbs: [list, watch]
  # Migration: a label pauses the reconciles of Rook. policy-migration.yaml restricts this write to the label.
  - apiGroups: [ceph.rook.io]
    resources: [cephclusters]
    verbs: [patch]
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, list, watch]
  # Migration: a mon is scaled to 0, so that Rook replaces it, or a daemon gets an annotation, so that the webhook is called.
  # policy-migration.yaml restricts these writes.
  - apiGroups: [apps]
    resources: [deployments, deployments/scale]
    verbs: [patch]
  # The record of a mon that moves in place. policy-mon-moves.yaml restricts these writes.
  - apiGroups: [rook-clusterset.io]
    resources: [monmoves]
    verbs: [get, list, watch, create, patch, delete]
  # No move begins without the policy that adds the init container.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingadmissionpolicies, mutatingadmissionpolicybindings]
    resourceNames: [rook-clusterset-move-mon]
    verbs: [get]
  # The pod of a mon has the result of its move, and other daemons are checked at their pod IPs. A migration restarts mons and mgrs, and
  # policy-evictions.yaml restricts the evictions to them.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  # The Services of mons belong to Rook, and only get publishNotReadyAddresses. Those of other daemons are written.
  # policy-exports.yaml restricts these writes.
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [multicluster.x-k8s.io]
    resources: [serviceexports]
    verbs: [get, list, watch, create, patch, delete]
  # Rook's mon endpoints are written for the first mon.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-ceph-mon-endpoints]
    verbs: [get, update]
  # Rook's prepare Jobs list the new OSDs of a node in ConfigMap rook-ceph-osd-<node>-status, so that all can be exported at once. RBAC
  # cannot restrict a watch by label. The watch selects app=rook-ceph-osd,status=provisioning.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list, watch]
  # Settings that change where daemons listen, and the records of peer tokens. The manager watches them, and a command that runs in its
  # pod reads them.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-ceph-operator-config, rook-config-override, rook-clusterset-peer-tokens]
    verbs: [get]
  # Rook reconciles after the deletion of this ConfigMap.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-clusterset-reload]
    verbs: [delete]
  # For the two named ConfigMaps above. RBAC cannot restrict a creation by name, but policy-exports.yaml does.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create]
  # The status stores the global IPs and all other state.
  - apiGroups: [rook-clusterset.io]
    resources: [cephclusteraddresses]
    verbs: [list, watch, create]
  - apiGroups: [rook-clusterset.io]
    resources: [cephclusteraddresses/status]
    verbs: [patch]
  # Sources of global IPs, of their range, and of the ID of this cluster.
  - apiGroups: [multicluster.x-k8s.io]
    resources: [serviceimports]
    verbs: [get, list, watch]
  - apiGroups: [submariner.io]
    resources: [globalingressips]
    verbs: [get, list, watch]
  - apiGroups: [submariner.io]
    resources: [submariners, clusters]
    verbs: [list, watch]
  - apiGroups: [about.k8s.io]
    resources: [clusterproperties]
    verbs: [list, watch]
  # An address in the range of Services is not global. Kubernetes before 1.33 does not have this kind.
  - apiGroups: [networking.k8s.io]
    resources: [servicecidrs]
    verbs: [list]
  # Installed kinds and their versions.
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    verbs: [list, watch]
  # The readiness check compares the CA in this configuration with the certificate.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [rook-clusterset]
    verbs: [list, watch]
  # Authentication and authorization of clients that read the metrics.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  # Events about CephClusters.
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
  # The last mon of a migration waits for nodes that are not Ready. The range of a namespace must not contain a node or its pods.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list]
---
# Bind the ServiceAccount of Prometheus to this role.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rook-clusterset-metrics-reader
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
---
# Users with the ClusterRole view, edit or admin can read CephClusterAddresses and MonMoves. Only the ServiceAccount above can write them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rook-clusterset-view
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [rook-clusterset.io]
    resources: [cephclusteraddresses, monmoves]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rook-clusterset
subjects:
  - kind: ServiceAccount
    name: rook-clusterset
    namespace: rook-clusterset
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rook-clusterset
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
rules:
  # Leader election. Its events use the core API group.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [rook-clusterset-exporter]
    verbs: [get, update]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  # The leader publishes its settings, and the commands read them if they run in a pod. The heartbeat is a dry run of a patch.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-clusterset-settings]
    verbs: [get, patch]
  # The commands status and check read the endpoints of the webhook if they run in a pod.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rook-clusterset
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rook-clusterset
subjects:
  - kind: ServiceAccount
    name: rook-clusterset
    namespace: rook-clusterset
---
apiVersion: v1
kind: Service
metadata:
  name: rook-clusterset-webhook
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  selector:
    app.kubernetes.io/name: rook-clusterset
  ports:
    - name: webhook
      port: 443
      targetPort: webhook
      appProtocol: https
---
apiVersion: v1
kind: Service
metadata:
  name: rook-clusterset-metrics
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
    # The ServiceMonitor selects this label, and so not the Service of the webhook.
    app.kubernetes.io/component: metrics
spec:
  selector:
    app.kubernetes.io/name: rook-clusterset
  ports:
    - name: metrics
      port: 8443
      targetPort: metrics
      appProtocol: https
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rook-clusterset
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: rook-clusterset
  strategy:
    type: RollingUpdate
    rollingUpdate:
      # On the host network, an additional replica might find no node with free ports.
      maxUnavailable: 0
      maxSurge: 1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: rook-clusterset
        app.kubernetes.io/version: v0.1.0
      annotations:
        kubectl.kubernetes.io/default-container: manager
    spec:
      serviceAccountName: rook-clusterset
      automountServiceAccountToken: true
      enableServiceLinks: false
      # Without a replica, Rook cannot create mons and OSDs.
      priorityClassName: system-cluster-critical
      # 10 s for preStop, and up to 30 s in which the manager stops.
      terminationGracePeriodSeconds: 45
      nodeSelector:
        kubernetes.io/os: linux
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/name: rook-clusterset
          matchLabelKeys:
          - pod-template-hash
          maxSkew: 1
          nodeTaintsPolicy: Honor
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
        - labelSelector:
            matchLabels:
              app.kubernetes.io/name: rook-clusterset
          matchLabelKeys:
          - pod-template-hash
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      securityContext:
        # There is no runAsUser, because OpenShift sets its own. The image has user 65532.
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: manager
          image: ghcr.io/rook-clusterset/rook-clusterset:v0.1.0
          imagePullPolicy: IfNotPresent
          args:
            - manager
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # The heap grows by half before the next collection, instead of doubling.
            - name: GOGC
              value: "50"
            # The process mostly waits. With a thread for each core of the node, it needs more CPU time and more memory.
            - name: GOMAXPROCS
              value: "1"
            # Near the memory limit, Go collects garbage more often, so that the container is not killed.
            - name: GOMEMLIMIT
              valueFrom:
                resourceFieldRef:
                  resource: limits.memory
          ports:
            - name: webhook
              containerPort: 9443
            - name: metrics
              containerPort: 8443
            - name: health
              containerPort: 8081
          # It does not check the certificate or the API server, because a restart would not solve such a problem.
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            initialDelaySeconds: 10
            periodSeconds: 20
            timeoutSeconds: 5
          # It checks the certificate, the caches and the CA in the webhook configuration.
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 5
            timeoutSeconds: 5
          lifecycle:
            preStop:
              # API servers still call the replica until all nodes have the new endpoints.
              sleep:
                seconds: 10
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 50m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: certs
              mountPath: /var/run/rook-clusterset/certs
              readOnly: true
      volumes:
        # The Secret is not optional. So the pod waits until cert-manager has issued the certificate.
        - name: certs
          secret:
            secretName: rook-clusterset-serving-cert
            items:
              - key: tls.crt
                path: tls.crt
              - key: tls.key
                path: tls.key
---
# Except for the heartbeat, the webhooks only match objects with addresses of daemons, in enabled namespaces. Pods and ReplicaSets are not
# matched. Objects without a suitable label are matched by their name, which a request with generateName does not have.
#
# An update that changes no address does not need a webhook, so Rook can also write it while no replica runs. Mons are compared as sets,
# because Rook writes them in random order. keep-addresses.yaml restores the addresses of existing daemons before these conditions.
#
# The cost of such a comparison is the product of the two sizes, and the API server rejects the write if it exceeds a limit. So a text that
# is unchanged is not compared, and one that is too long is sent without a comparison.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
  annotations:
    # The CA comes from the Secret of the serving certificate, so both always match.
    cert-manager.io/inject-ca-from: rook-clusterset/rook-clusterset-serving
    # AKS adds expressions to the namespaceSelector of each webhook without this annotation.
    admissions.enforcer/disabled: "true"
webhooks:
  # timeoutSeconds must be longer than --hold (20 s), for which a new daemon waits for its global IP.
  - name: deployments.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: rook-clusterset
        path: /mutate-deployment
        port: 443
    rules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments]
        operations: [CREATE, UPDATE]
        scope: Namespaced
    namespaceSelector: &enabled
      matchExpressions:
        - key: rook-clusterset.io/enabled
          operator: In
          values: ["true"]
        # AKS has added these expressions to earlier installations. Without them, a server-side apply would be a conflict.
        - key: control-plane
          operator: NotIn
          values: ["true"]
        - key: kubernetes.azure.com/managedby
          operator: NotIn
          values: [aks]
    objectSelector:
      matchExpressions:
        - key: app
          operator: In
          values: [rook-ceph-mds, rook-ceph-mgr, rook-ceph-mon, rook-ceph-osd]
    matchConditions:
      - name: pod-network
        expression: "!object.spec.template.spec.?hostNetwork.orValue(false)"
      # An update is sent if it changes the annotation "asked", except to next-update or by removing another value. It is also sent if it
      # changes the pod template, and either changes address flags or is of a mon or OSD without an address. So labels, annotations and
      # unchanged objects need no replica. MDS daemons and mgrs do not wait for the webhook: one at its pod IP is not sent until the leader
      # sets the annotation. exists() binds a name to a value.
      - name: address-can-change
        expression: >-
          request.operation == 'CREATE' ? !(object.metadata.labels.app in ['rook-ceph-mds', 'rook-ceph-mgr']) :
          [[object, oldObject].map(o, o.metadata.?annotations[?'rook-clusterset.io/asked'].orValue(''))
          ].exists(asked, asked[0] != asked[1] && (asked[1] == 'next-update' || !(asked[0] in ['', 'next-update']))) ||
          ([[object, oldObject].map(o, (o.spec.template.spec.containers + o.spec.template.spec.?initContainers.orValue([]))
            .filter(c, c.name in ['mds', 'mgr', 'mon', 'osd', 'init-mon-fs'])
            .map(c, c.?args.orValue([]).filter(a, a.matches('^--(public|cluster)[-_]') &&
              (!(c.name in ['mds', 'mgr']) || a.matches('^--public-addr=[0-9a-f:]')))))
          ].exists(flags, flags[0] != flags[1] || (!(object.metadata.?labels.?app.orValue('') in ['rook-ceph-mds', 'rook-ceph-mgr']) &&
            !flags[0].exists(c, c.exists(a, a.startsWith('--public-addr='))))) &&
          object.spec.template != oldObject.spec.template)
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    # The webhook can create the Service and the ServiceExport of a new daemon.
    sideEffects: NoneOnDryRun
    timeoutSeconds: 30
    admissionReviewVersions: [v1]
  - name: mon-endpoints.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: rook-clusterset
        path: /mutate-mon-endpoints
        port: 443
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [configmaps]
        operations: [UPDATE]
        scope: Namespaced
    namespaceSelector: *enabled
    matchConditions:
      - name: mon-endpoints
        expression: has(request.name) && request.name == 'rook-ceph-mon-endpoints'
      - name: mons-differ
        expression: >-
          ['data', 'csi-cluster-config-json'].map(key, [object, oldObject].map(o, o.?data[?key].orValue('')))
          .exists(texts, texts[0] != texts[1] && (texts.exists(text, text.size() > 2048) ||
            [texts.map(text, text.replace(',', '"').split('"').filter(mon, mon.matches('.:[0-9]+$')))
            ].exists(mons, !sets.contains(mons[1], mons[0]))))
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    # The webhook can store the endpoints of the first mon, and the status of CephClusterAddresses.
    sideEffects: NoneOnDryRun
    timeoutSeconds: 30
    admissionReviewVersions: [v1]
  # Rook creates the mon endpoints at each reconcile, and updates them if they exist. The first list is empty, and a mon is added by an
  # update. So without a replica, a creation does no harm.
  - name: created-mon-endpoints.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: rook-clusterset
        path: /mutate-mon-endpoints
        port: 443
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [configmaps]
        operations: [CREATE]
        scope: Namespaced
    namespaceSelector: *enabled
    matchConditions:
      - name: mon-endpoints
        expression: has(request.name) && request.name == 'rook-ceph-mon-endpoints'
    failurePolicy: Ignore
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    # The webhook can store the endpoints of the first mon, and the status of CephClusterAddresses.
    sideEffects: NoneOnDryRun
    timeoutSeconds: 30
    admissionReviewVersions: [v1]
  - name: ceph-config.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: rook-clusterset
        path: /mutate-ceph-config
        port: 443
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [secrets]
        operations: [CREATE, UPDATE]
        scope: Namespaced
    namespaceSelector: *enabled
    matchConditions:
      - name: ceph-config
        expression: has(request.name) && request.name == 'rook-ceph-config'
      # The update is sent if mon_host has an entry that the stored one lacks. _mon-host.tpl in the chart explains the expression.
      - name: mons-differ
        expression: >-
          request.operation == 'CREATE' ||
          [[object, oldObject].map(o, o.?data[?'mon_host'].orValue(''))
          ].exists(texts, texts[0] != texts[1] && (texts.exists(text, text.size() > 2048) ||
            [texts.map(text, text.split('').filter(c, c != '=').map(c, 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'.indexOf(c)).map(sextet, string(sextet / 32 % 2) + string(sextet / 16 % 2) + string(sextet / 8 % 2) + string(sextet / 4 % 2) + string(sextet / 2 % 2) + string(sextet / 1 % 2)).join(''))
              .map(bits, ('0101110100101100' + bits.substring(0, bits.size() / 8 * 8) + '0010110001011011').split('010111010010110001011011'))
            ].exists(mons, !sets.contains(mons[1], mons[0]))))
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 10
    admissionReviewVersions: [v1]
  - name: active-mons.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: rook-clusterset
        path: /mutate-active-mons
        port: 443
    rules:
      - apiGroups: [discovery.k8s.io]
        apiVersions: [v1]
        resources: [endpointslices]
        operations: [UPDATE]
        scope: Namespaced
    namespaceSelector: *enabled
    matchConditions:
      - name: active-mons
        expression: has(request.name) && request.name in ['rook-ceph-active-mons-ipv4', 'rook-ceph-active-mons-ipv6']
      - name: mons-differ
        expression: >-
          [[object, oldObject].map(o, optional.ofNonZeroValue(o.endpoints).orValue([]))
          ].exists(e, e.exists(endpoints, endpoints.size() > 5) ||
            !e[0].all(now, now.addresses.all(a, e[1].exists(before, a in before.addresses))))
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 10
    admissionReviewVersions: [v1]
  # Like the mon endpoints, which Rook writes before, they are created at each reconcile.
  - name: created-active-mons.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: rook-clusterset
        path: /mutate-active-mons
        port: 443
    rules:
      - apiGroups: [discovery.k8s.io]
        apiVersions: [v1]
        resources: [endpointslices]
        operations: [CREATE]
        scope: Namespaced
    namespaceSelector: *enabled
    matchConditions:
      - name: active-mons
        expression: has(request.name) && request.name in ['rook-ceph-active-mons-ipv4', 'rook-ceph-active-mons-ipv6']
    failurePolicy: Ignore
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 10
    admissionReviewVersions: [v1]
  - name: csi-config.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: rook-clusterset
        path: /mutate-csi-config
        port: 443
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [configmaps]
        operations: [CREATE, UPDATE]
        scope: Namespaced
    namespaceSelector: *enabled
    matchConditions:
      - name: csi-config
        expression: has(request.name) && request.name == 'rook-ceph-csi-config'
      # Rook creates it with an empty list at each start.
      - name: mons-differ
        expression: >-
          [[object, oldObject].map(o, o == null ? '' : o.?data[?'csi-cluster-config-json'].orValue(''))
          ].exists(texts, texts[0] != texts[1] && (texts.exists(text, text.size() > 32768) ||
            [texts.map(text, text.findAll('[^"]+:[0-9]+"'))
            ].exists(mons, mons.exists(list, list.size() > 500) || !sets.contains(mons[1], mons[0]))))
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 10
    admissionReviewVersions: [v1]
  - name: ceph-connections.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: rook-clusterset
        path: /mutate-ceph-connection
        port: 443
    rules:
      - apiGroups: [csi.ceph.io]
        # The webhook only reads one field, which all versions have.
        apiVersions: ["*"]
        resources: [cephconnections]
        operations: [CREATE, UPDATE]
        scope: Namespaced
    namespaceSelector: *enabled
    matchConditions:
      - name: mons-differ
        expression: >-
          request.operation == 'CREATE' ||
          [[object, oldObject].map(o, o.?spec.?monitors.orValue([]))
          ].exists(mons, mons.exists(list, list.size() > 500) || !sets.contains(mons[1], mons[0]))
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 10
    admissionReviewVersions: [v1]
  # Rook requests a ClusterIP only for a lost Service. If it is a global IP and no replica runs, the API server rejects the Service.
  - name: mon-services.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: rook-clusterset
        path: /mutate-mon-service
        port: 443
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [services]
        operations: [CREATE]
        scope: Namespaced
    namespaceSelector: *enabled
    objectSelector:
      matchLabels:
        app: rook-ceph-mon
    matchConditions:
      - name: requests-address
        expression: has(object.spec.clusterIP)
    failurePolicy: Ignore
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 10
    admissionReviewVersions: [v1]
  # Each replica tests with a dry run whether the API server can call the webhook, for the alert RookClustersetWebhookUnreachable. With
  # Fail, the replica gets the cause of a failed call. No write that is stored matches.
  - name: heartbeat.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: rook-clusterset
        path: /mutate-heartbeat
        port: 443
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [configmaps]
        operations: [UPDATE]
        scope: Namespaced
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: "rook-clusterset"
    objectSelector:
      matchLabels:
        rook-clusterset.io/heartbeat: sent
    matchConditions:
      - name: dry-run
        expression: request.dryRun
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 10
    admissionReviewVersions: [v1]
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: rook-clusterset-ca
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  isCA: true
  commonName: rook-clusterset-ca
  secretName: rook-clusterset-ca
  duration: 87600h
  renewBefore: 8760h
  privateKey:
    algorithm: ECDSA
    size: 256
    # A renewed CA keeps its key, so that existing serving certificates remain valid. With a new key, the API server would reject each
    # replica until the kubelet has updated the Secret in its pod.
    rotationPolicy: Never
  usages: [cert sign, crl sign, digital signature]
  issuerRef:
    name: rook-clusterset-selfsigned
    kind: Issuer
    group: cert-manager.io
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: rook-clusterset-serving
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  secretName: rook-clusterset-serving-cert
  dnsNames: [rook-clusterset-webhook.rook-clusterset.svc, rook-clusterset-metrics.rook-clusterset.svc]
  duration: 2160h
  renewBefore: 720h
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Always
  usages: [digital signature, server auth]
  issuerRef:
    name: rook-clusterset-ca
    kind: Issuer
    group: cert-manager.io
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  priorityLevelConfiguration:
    name: rook-clusterset
  # This must be less than 9000, the value of the FlowSchema service-accounts.
  matchingPrecedence: 900
  distinguisherMethod:
    type: ByUser
  rules:
    - subjects:
        - kind: ServiceAccount
          serviceAccount:
            namespace: rook-clusterset
            name: rook-clusterset
      resourceRules:
        - apiGroups: ["*"]
          resources: ["*"]
          verbs: ["*"]
          clusterScope: true
          namespaces: ["*"]
      nonResourceRules:
        - nonResourceURLs: ["*"]
          verbs: ["*"]
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: rook-clusterset-selfsigned
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: rook-clusterset-ca
  namespace: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  ca:
    secretName: rook-clusterset-ca
---
# While the webhook holds a write of Rook, the write occupies a seat of its priority level in the API server. rook-clusterset has its own
# level, because its requests end these holds and must not queue behind them.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata:
  name: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  type: Limited
  limited:
    # The controllers of Kubernetes have 40 (workload-high). With 10, each request of rook-clusterset waited for 0.4 s while 200 OSDs
    # were created. Seats are not lent, because a held write would occupy them until its hold ends.
    nominalConcurrencyShares: 30
    lendablePercent: 0
    limitResponse:
      type: Queue
      queuing:
        queues: 8
        handSize: 2
        queueLengthLimit: 100
---
# rook-clusterset may only create CephClusterAddresses in enabled namespaces, and write their status.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-addresses
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [rook-clusterset.io]
        apiVersions: ["*"]
        resources: [cephclusteraddresses, cephclusteraddresses/status]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
  validations:
    - expression: >-
        request.operation == 'CREATE' || request.operation == 'UPDATE' && has(request.subResource) && request.subResource == 'status'
      message: rook-clusterset may only create CephClusterAddresses and write their status
    - expression: >-
        request.operation != 'CREATE' || has(namespaceObject.metadata.labels) &&
        'rook-clusterset.io/enabled' in namespaceObject.metadata.labels &&
        namespaceObject.metadata.labels['rook-clusterset.io/enabled'] == 'true'
      message: rook-clusterset may only create CephClusterAddresses in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true
    - expression: >-
        request.operation != 'CREATE' || !has(object.metadata.finalizers) && !has(object.metadata.ownerReferences)
      message: rook-clusterset may not create CephClusterAddresses with ownerReferences or finalizers
---
# rook-clusterset restarts mons around their replacement, and the mgrs after all mons have new addresses. Admission does not see the labels
# of an evicted pod, so this policy goes by its name.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-evictions
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [pods/eviction]
        operations: [CREATE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
  validations:
    - expression: namespaceObject.metadata.?labels[?'rook-clusterset.io/enabled'].orValue('') == 'true'
      message: rook-clusterset may only evict pods in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true
    - expression: request.name.matches('^rook-ceph-(mgr-[a-z]|mon-[a-z]+)-')
      message: rook-clusterset may only evict the pods of mgrs and mons
    - expression: "!dyn(object).?deleteOptions.?gracePeriodSeconds.hasValue()"
      message: rook-clusterset may not change the grace period of a pod
---
# RBAC cannot restrict a right by label or by a part of the name, so the ServiceAccount has rights on all Services, ServiceExports and
# ConfigMaps. These policies restrict them to the objects of daemons in enabled namespaces. In disabled namespaces, managed
# ServiceExports and Services can still be deleted.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-exports
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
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
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-services
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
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
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-configmaps
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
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
    # RBAC restricts this write by the name, and nothing decides by its content.
    - name: not-the-settings
      expression: >-
        request.operation != 'UPDATE' || request.namespace != 'rook-clusterset' || request.name != 'rook-clusterset-settings'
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
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-events
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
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
# kube-proxy sends the traffic for the address of a LoadBalancer Service to its pods, on every node. So this policy restricts the Services
# rook-clusterset-TYPE-ID and all writes of a status to the allowed ranges. Without ranges, it only allows the deletion of such Services.
# Only an installation with ranges uses CEL's functions for addresses, because Kubernetes 1.30 rejects them.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-load-balancers
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [services, services/status]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
    # The policy rook-clusterset-services restricts all other writes.
    - name: load-balancer-or-status
      expression: request.?name.orValue('').startsWith('rook-clusterset-') || request.?subResource.orValue('') == 'status'
  variables:
    - name: deletes
      expression: request.operation == 'DELETE'
    - name: creates
      expression: request.operation == 'CREATE'
    - name: writesStatus
      expression: request.?subResource.orValue('') == 'status'
    # These writes begin to serve an address.
    - name: begins
      expression: variables.creates || variables.writesStatus
    - name: keepsSpec
      expression: variables.deletes || variables.writesStatus
    # Maps make it possible to compare all fields, also those that later versions of Kubernetes add.
    - name: metadata
      expression: dyn(object).metadata
    - name: metadataBefore
      expression: "variables.creates ? dyn({}) : dyn(oldObject).metadata"
    - name: spec
      expression: dyn(object).spec
    - name: specBefore
      expression: "variables.creates ? dyn({}) : dyn(oldObject).spec"
    - name: annotations
      expression: variables.metadata.?annotations.orValue({})
    - name: annotationsBefore
      expression: variables.metadataBefore.?annotations.orValue({})
    - name: namespaceAnnotations
      expression: namespaceObject.metadata.?annotations.orValue({})
    - name: daemonType
      expression: request.name.substring(16, 19)
    - name: daemonID
      expression: request.name.substring(20)
    - name: app
      expression: variables.metadata.?labels.?app.orValue('')
    - name: isFallback
      expression: variables.app == 'rook-clusterset-fallback'
    - name: class
      expression: variables.spec.?loadBalancerClass.orValue('')
    - name: isRouted
      expression: variables.class == 'rook-clusterset.io/routed'
    - name: address
      expression: variables.annotations[?'rook-clusterset.io/address'].orValue('')
    # The repair of a served Service must not depend on the annotations of the namespace.
    - name: updatesServed
      expression: >-
        !variables.begins && dyn(oldObject).?status.?loadBalancer.?ingress.orValue([]).exists(i, i.?ip.orValue('') == variables.address)
    - name: sourceRanges
      expression: variables.spec.?loadBalancerSourceRanges.orValue([])
    - name: namespaceSourceRanges
      expression: >-
        variables.namespaceAnnotations[?'rook-clusterset.io/source-ranges'].orValue('').split(',').map(r, r.trim()).filter(r, r != '')
    # The next variables follow from the values loadBalancer and fallback. The command check compares them with the flags of the manager.
    - name: inLoadBalancerRanges
      expression: "false"
    - name: inFallbackRanges
      expression: "false"
    # A malformed annotation must not keep Rook from replacing a mon. A new Service then gets the last good range and source ranges.
    - name: inNamespaceRange
      expression: "false"
    - name: hasNamespaceSourceRanges
      expression: "false"
    - name: configuredClass
      expression: '"rook-clusterset.io/routed"'
    - name: configuredTrafficPolicy
      expression: '"Cluster"'
    - name: configuredAnnotations
      expression: "dyn({})"
    - name: hasConfiguredRequest
      expression: >-
        variables.class == variables.configuredClass && variables.configuredAnnotations.all(k,
          k in variables.annotations && variables.annotations[k] == variables.configuredAnnotations[k].replace('{ip}', variables.address)) &&
        (variables.spec.?loadBalancerIP.orValue('') == variables.address ||
          variables.configuredAnnotations.exists(k, variables.configuredAnnotations[k].contains('{ip}')))
    # Ports that another client has added must not block an update, and must not be served.
    - name: newPorts
      expression: variables.spec.ports.filter(p, variables.writesStatus || !(p in variables.specBefore.?ports.orValue([])))
    # The keys of a JSON object, which CEL cannot parse. The pattern consumes each value, so that no part of a value counts as a key.
    - name: namespaceAnnotationKeys
      expression: >-
        variables.namespaceAnnotations[?'rook-clusterset.io/service-annotations'].orValue('')
        .findAll(r'"[^"]*"\s*:\s*"([^"\\]|\\.)*"').map(pair, pair.split('"')[1])
  validations:
    - expression: request.name.matches('^rook-clusterset-(mon-[a-z]+|osd-(0|[1-9][0-9]{0,8})|mds-.+-[a-z]+|mgr-[a-z])$')
      message: rook-clusterset may only write the LoadBalancer Services of mons, OSDs, MDS daemons and mgrs, and the status of no other Service
    - expression: >-
        [object, oldObject].all(s, s == null || s.metadata.?labels[?'rook-clusterset.io/managed'].orValue('') == 'true' &&
          s.metadata.?labels.?app.orValue('') in ['rook-clusterset-export', 'rook-clusterset-fallback'])
      message: >-
        rook-clusterset may only write LoadBalancer Services with the labels rook-clusterset.io/managed=true and
        app=rook-clusterset-export or app=rook-clusterset-fallback
    # MDS daemons and mgrs need a label of their own. They keep their address without it, so their status does not.
    - expression: >-
        variables.deletes ||
        (['enabled'] + (variables.writesStatus ? [] : {'mds': ['cephfs'], 'mgr': ['mgr']}[?variables.daemonType].orValue([]))).all(l,
          namespaceObject.metadata.?labels[?('rook-clusterset.io/' + l)].orValue('') == 'true')
      message: >-
        rook-clusterset may only write Services in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true, for an MDS also
        rook-clusterset.io/cephfs=true, and for a mgr also rook-clusterset.io/mgr=true
    - expression: >-
        variables.deletes || variables.creates ||
        (variables.address == variables.annotationsBefore[?'rook-clusterset.io/address'].orValue('') || variables.updatesServed) &&
        variables.app == variables.metadataBefore.labels.app &&
        variables.class == variables.specBefore.?loadBalancerClass.orValue('')
      message: rook-clusterset may not change the address, the label app or the class of a LoadBalancer Service
    - expression: >-
        variables.deletes || variables.isFallback || variables.address != '' && variables.inLoadBalancerRanges
      message: >-
        rook-clusterset may only serve addresses in the ranges that its installation allows. Add the range to the value
        loadBalancer.cidrs of the chart, or to the kustomize component load-balancer
    - expression: >-
        variables.deletes || !variables.isFallback || variables.address != '' && variables.inFallbackRanges
      message: >-
        rook-clusterset may only write fallback Services in the ranges that its installation allows. Add the range to the value
        fallback.cidrs of the chart, or to the kustomize component fallback
    - expression: variables.deletes || variables.isFallback || variables.updatesServed || variables.address != '' && variables.inNamespaceRange
      message: rook-clusterset may only write a Service whose address is in the annotation rook-clusterset.io/cidr of the namespace
    - expression: >-
        variables.keepsSpec || variables.spec.type == 'LoadBalancer' &&
        (variables.isFallback ? variables.isRouted : !variables.creates || variables.class == variables.configuredClass)
      message: the Service must have the type LoadBalancer, and the class that the installation of rook-clusterset names
    - expression: >-
        variables.deletes || variables.spec.?selector.orValue({}) == (variables.daemonType == 'mon' ?
          {'app': 'rook-ceph-mon', 'ceph_daemon_id': variables.daemonID, 'mon': variables.daemonID,
            'mon_cluster': string(request.namespace), 'rook_cluster': string(request.namespace)} :
          {'app': 'rook-ceph-' + variables.daemonType,
            (variables.daemonType == 'osd' ? 'ceph-osd-id' : variables.daemonType): variables.daemonID})
      message: the Service of a daemon must select exactly this daemon
    # An OSD can have other ports, if ms_bind_port_min is set.
    - expression: >-
        variables.deletes || variables.newPorts.all(p, p.protocol == 'TCP' && p.targetPort == p.port &&
          (variables.daemonType == 'mon' ? p.port in [3300, 6789] : variables.daemonType == 'osd' ? p.port >= 1024 : p.port in [6800, 6801]))
      message: >-
        the Service of a daemon may only have TCP ports that lead to the same port: 3300 and 6789 for a mon, 6800 and 6801 for an MDS or
        mgr, and ports from 1024 for an OSD
    - expression: >-
        variables.keepsSpec ||
        !variables.spec.?allocateLoadBalancerNodePorts.orValue(true) && variables.newPorts.all(p, !has(p.nodePort))
      message: the Service of a daemon may not have node ports
    # Local takes a node port for the health check. An existing Service keeps its policy if the installation changes.
    - expression: >-
        variables.keepsSpec || variables.spec.?externalTrafficPolicy.orValue('') == 'Cluster' || !variables.isRouted &&
        'Local' in [variables.configuredTrafficPolicy, string(variables.specBefore.?externalTrafficPolicy.orValue(''))]
      message: the Service of a daemon may only have externalTrafficPolicy Local in the delegated mode, if the installation names it
    - expression: >-
        variables.deletes || !variables.begins && variables.sourceRanges == variables.specBefore.?loadBalancerSourceRanges.orValue([]) ||
        (variables.isFallback ? size(variables.sourceRanges) == 0 : variables.hasNamespaceSourceRanges)
      message: >-
        the source ranges of a Service must be those in the annotation rook-clusterset.io/source-ranges of the namespace, and a fallback
        Service has none
    # The API server sets the ClusterIPs, the port of the health check and the defaults.
    - expression: >-
        variables.keepsSpec || variables.spec.all(k,
          k in ['type', 'selector', 'ports', 'clusterIP', 'clusterIPs', 'ipFamilies', 'allocateLoadBalancerNodePorts',
            'externalTrafficPolicy', 'healthCheckNodePort', 'loadBalancerClass', 'loadBalancerSourceRanges'] ||
          k in variables.specBefore && variables.spec[k] == variables.specBefore[k] ||
          k == 'loadBalancerIP' && !variables.isRouted && variables.spec[k] == variables.address ||
          k == 'ipFamilyPolicy' && variables.spec[k] == 'SingleStack' ||
          k == 'sessionAffinity' && variables.spec[k] == 'None' ||
          k == 'internalTrafficPolicy' && variables.spec[k] == 'Cluster' ||
          k == 'publishNotReadyAddresses' && variables.daemonType in ['mon', 'osd'])
      message: rook-clusterset may not set externalIPs, another loadBalancerIP than the address, or other fields that a daemon does not need
    # kube-proxy does not serve an address of another family.
    - expression: >-
        variables.keepsSpec || variables.spec.ipFamilies == [variables.address.contains(':') ? 'IPv6' : 'IPv4']
      message: the Service of a daemon must have the IP family of its address
    - expression: "!variables.creates || variables.isRouted || variables.hasConfiguredRequest"
      message: a new Service must request its address from the load balancer, with the annotations that the installation names
    # A Service can keep the request of earlier settings, which is in the annotations that contain the address.
    - expression: >-
        variables.keepsSpec || variables.isRouted || variables.hasConfiguredRequest ||
        (has(variables.spec.loadBalancerIP) || !has(variables.specBefore.loadBalancerIP)) &&
        variables.annotationsBefore.all(k, k.startsWith('rook-clusterset.io/') ||
          !(k in variables.configuredAnnotations) && !variables.annotationsBefore[k].contains(variables.address) ||
          k in variables.annotations && variables.annotations[k] == variables.annotationsBefore[k])
      message: rook-clusterset may not change or remove the request for the address of a Service
    - expression: >-
        variables.keepsSpec || variables.isRouted || variables.annotations.all(k, k.startsWith('rook-clusterset.io/') ||
          k in variables.annotationsBefore && variables.annotations[k] == variables.annotationsBefore[k] ||
          (k in variables.configuredAnnotations ?
            variables.annotations[k] == variables.configuredAnnotations[k].replace('{ip}', variables.address) :
            k in variables.namespaceAnnotationKeys))
      message: >-
        rook-clusterset may only give a delegated Service the annotations that its installation names. Add others to the annotation
        rook-clusterset.io/service-annotations of the namespace
    - expression: >-
        variables.deletes ||
        variables.metadata.?finalizers.orValue([]) == variables.metadataBefore.?finalizers.orValue([]) &&
        variables.metadata.?ownerReferences.orValue([]) == variables.metadataBefore.?ownerReferences.orValue([])
      message: rook-clusterset may not set or change the finalizers and owners of a LoadBalancer Service
    - expression: >-
        !variables.writesStatus || variables.isRouted &&
        dyn(object).status.?loadBalancer.?ingress.orValue([]) == [{'ip': string(variables.address), 'ipMode': 'VIP'}]
      message: rook-clusterset may only write the status of a routed Service, and only its address with ipMode VIP
    # A write of the status can also change the metadata.
    - expression: >-
        !variables.writesStatus || variables.annotations == variables.annotationsBefore &&
        variables.metadata.labels == variables.metadataBefore.labels &&
        dyn(object).status.?conditions.orValue([]) == dyn(oldObject).status.?conditions.orValue([])
      message: rook-clusterset may not change labels, annotations or conditions with the status of a Service
---
# The right to patch Deployments is enough to run any program, and RBAC cannot restrict a right by field. This policy restricts only the
# service account of rook-clusterset: it may scale mons and set one annotation on mons, OSDs, MDS daemons and mgrs, in enabled namespaces.
#
# The policy sees only the final object, and lists what may differ from the stored one:
# * what the webhook adds: the address flags, the variable that they need, and the init container of an MDS or mgr;
# * what other admission policies often add: labels and annotations of the Deployment, a stricter securityContext, and an image from a
#   mirror that the admin has named.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-migration
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments, deployments/scale, deployments/status]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
  variables:
    # MDS daemons and mgrs need a label of their own.
    - name: getsGlobalIP
      expression: >-
        [['mds', 'cephfs'], ['mgr', 'mgr']].all(t, !request.name.startsWith('rook-ceph-' + t[0] + '-') ||
          has(namespaceObject.metadata.labels) && 'rook-clusterset.io/' + t[1] in namespaceObject.metadata.labels &&
          namespaceObject.metadata.labels['rook-clusterset.io/' + t[1]] == 'true')
    - name: scaled
      expression: has(request.subResource) && request.subResource == 'scale'
    # Maps make it possible to compare all fields, also those that later versions of Kubernetes add.
    - name: now
      expression: dyn(object)
    - name: before
      expression: dyn(oldObject)
    - name: pod
      expression: dyn(object).spec.template.spec
    - name: podBefore
      expression: dyn(oldObject).spec.template.spec
    # The type of the daemon is also the name of its container.
    - name: daemonType
      expression: request.name.substring(10, 13)
    # The init container that adds the address to the pod, as a list of at most one. It is checked apart from Rook's containers.
    - name: added
      expression: variables.pod.?initContainers.orValue([]).filter(c, c.name == 'rook-clusterset-address')
    - name: addedBefore
      expression: variables.podBefore.?initContainers.orValue([]).filter(c, c.name == 'rook-clusterset-address')
    - name: initContainers
      expression: variables.pod.?initContainers.orValue([]).filter(c, c.name != 'rook-clusterset-address')
    - name: initContainersBefore
      expression: variables.podBefore.?initContainers.orValue([]).filter(c, c.name != 'rook-clusterset-address')
    # Each container of Rook, as it is written and as it is stored.
    - name: containers
      expression: >-
        (variables.pod.containers + variables.initContainers).map(c, {'now': dyn(c),
          'before': dyn((variables.podBefore.containers + variables.initContainersBefore).filter(b, b.name == c.name)[0])})
    # Each securityContext, as it is written and as it is stored. A new init container is compared with what the webhook writes.
    - name: securityContexts
      expression: >-
        ([{'now': dyn(variables.pod), 'before': dyn(variables.podBefore)}] + variables.containers +
          variables.added.map(c, {'now': dyn(c), 'before': variables.addedBefore.size() > 0 ? dyn(variables.addedBefore[0]) :
            dyn({'securityContext': {'runAsUser': dyn(0), 'runAsNonRoot': dyn(false), 'allowPrivilegeEscalation': dyn(false),
              'readOnlyRootFilesystem': dyn(true), 'capabilities': dyn({'add': ['NET_ADMIN'], 'drop': ['ALL']})}})}))
        .map(c, {'now': dyn(c.now.?securityContext.orValue({})), 'before': dyn(c.before.?securityContext.orValue({}))})
    - name: imagePrefixes
      expression: >-
        namespaceObject.metadata.?annotations[?'rook-clusterset.io/image-prefixes'].orValue('').split(',')
        .map(p, p.trim()).filter(p, p != '').map(p, p.endsWith('/') ? p : p + '/')
    - name: asked
      expression: variables.now.metadata.?annotations[?'rook-clusterset.io/asked'].orValue('')
    - name: askedBefore
      expression: variables.before.metadata.?annotations[?'rook-clusterset.io/asked'].orValue('')
    # The annotation without its time.
    - name: askedAddress
      expression: variables.asked.split(' ')[0]
    - name: rollsBackOSD
      expression: variables.daemonType == 'osd' && variables.askedAddress == 'pod-ip'
    # Without this label, Rook writes the Deployment in its next reconcile.
    - name: removableLabel
      expression: "variables.daemonType == 'osd' && variables.asked == 'next-update' ? 'app.kubernetes.io/created-by' : ''"
    # Patterns of an IP address, of the flags that the webhook writes, and of keys that Rook, Kubernetes or rook-clusterset read.
    - name: address
      expression: "'([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-f]{0,4}(:[0-9a-f]{0,4}){2,7})'"
    - name: addressFlag
      expression: "'^--(public-addr|public-bind-addr|cluster-addr)='"
    - name: reservedKey
      expression: >-
        '^(([a-z0-9.-]+[.])?(rook[.]io|rook-clusterset[.]io|banzaicloud[.]com)/|(deployment|kubectl)[.]kubernetes[.]io/|deprecated[.]deployment[.]|' +
        '(rook|ceph|cephx|mon|mgr|mds|osd|pvc|device|topology-location)([-_][^/]*)?$|' +
        '(app|instance|operator|portable|encrypted|zone|stretch-zone|failure-domain|do_not_reconcile)$)'
    - name: podIP
      expression: >-
        dyn({'name': dyn('ROOK_POD_IP'),
        'valueFrom': dyn({'fieldRef': {'apiVersion': 'v1', 'fieldPath': 'status.podIP'}})})
  validations:
    - expression: request.operation == 'UPDATE' && (variables.scaled || !has(request.subResource) || request.subResource == '')
      message: rook-clusterset may not create or delete Deployments, or write their status
    - expression: >-
        has(namespaceObject.metadata.labels) && 'rook-clusterset.io/enabled' in namespaceObject.metadata.labels &&
        namespaceObject.metadata.labels['rook-clusterset.io/enabled'] == 'true'
      message: rook-clusterset may only write Deployments in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true
    - expression: "request.name.matches(variables.scaled ? '^rook-ceph-mon-[a-z]+$' : '^rook-ceph-(mon-[a-z]+|osd-[0-9]+|mds-.+-[a-z]+|mgr-[a-z])$')"
      message: rook-clusterset may only scale the Deployments of mons, and patch those of mons, OSDs, MDS daemons and mgrs
    # A Scale with 0 replicas has no field replicas.
    - expression: >-
        !variables.scaled || !has(variables.now.spec) || !has(variables.now.spec.replicas) || variables.now.spec.replicas <= 1
      message: rook-clusterset may only scale a mon to 0 or 1
    # The owner is missing after a CephCluster was restored.
    - expression: >-
        variables.scaled ||
        variables.before.metadata.?labels.?app.orValue('') == 'rook-ceph-' + variables.daemonType &&
        variables.before.metadata.?ownerReferences.orValue([]).all(o, !o.?controller.orValue(false) || o.apiVersion.startsWith('ceph.rook.io/'))
      message: rook-clusterset may only patch Deployments of Rook
    - expression: >-
        variables.scaled ||
        variables.now.metadata.all(k, k in ['labels', 'annotations', 'generation', 'managedFields', 'resourceVersion'] ||
          k in variables.before.metadata && variables.now.metadata[k] == variables.before.metadata[k]) &&
        variables.before.metadata.all(k, k in variables.now.metadata || k in ['annotations', 'managedFields'])
      message: rook-clusterset may not change the metadata of a Deployment, except for labels and annotations
    - expression: >-
        variables.scaled ||
        [{'now': variables.now.metadata.?labels.orValue({}), 'before': variables.before.metadata.?labels.orValue({})}].all(labels,
          labels.before.all(k, k in labels.now ? labels.now[k] == labels.before[k] : k == variables.removableLabel) &&
          labels.now.all(k, k in labels.before || !k.matches(variables.reservedKey)))
      message: >-
        rook-clusterset may only add labels to a Deployment, and none that Rook, Kubernetes or rook-clusterset read. It may only remove
        app.kubernetes.io/created-by, from an OSD that it marks with next-update
    - expression: >-
        variables.scaled ||
        [{'now': variables.now.metadata.?annotations.orValue({}), 'before': variables.before.metadata.?annotations.orValue({})}].all(notes,
          notes.before.all(k, k == 'rook-clusterset.io/asked' || k in notes.now && notes.now[k] == notes.before[k]) &&
          notes.now.all(k, k == 'rook-clusterset.io/asked' || k in notes.before || !k.matches(variables.reservedKey)))
      message: >-
        rook-clusterset may only change the annotation rook-clusterset.io/asked of a Deployment, and add annotations that Rook, Kubernetes
        and rook-clusterset do not read
    - expression: >-
        variables.scaled || variables.asked in ['', 'next-update', variables.askedBefore] ||
        variables.asked.matches('^(pod-ip|' + variables.address + ')( [0-9T:-]{19}Z)?$')
      message: rook-clusterset may only set the annotation rook-clusterset.io/asked to next-update, or to an address and a time
    - expression: >-
        variables.scaled || variables.daemonType != 'mon' || variables.asked in ['', variables.askedBefore] ||
        variables.asked.matches('^' + variables.address + ' ')
      message: rook-clusterset may only set the annotation rook-clusterset.io/asked of a mon to an IP address and a time
    - expression: >-
        variables.scaled ||
        variables.now.spec.all(k, k == 'template' || k in variables.before.spec && variables.now.spec[k] == variables.before.spec[k]) &&
        variables.before.spec.all(k, k in variables.now.spec) &&
        variables.now.spec.template.all(k, k == 'spec' ||
          k in variables.before.spec.template && variables.now.spec.template[k] == variables.before.spec.template[k]) &&
        variables.before.spec.template.all(k, k in variables.now.spec.template)
      message: rook-clusterset may only change spec.template.spec of a Deployment
    - expression: >-
        variables.scaled ||
        variables.pod.all(k, k in ['containers', 'initContainers', 'securityContext'] ||
          k in variables.podBefore && variables.pod[k] == variables.podBefore[k]) &&
        variables.podBefore.all(k, k == 'initContainers' || k in variables.pod) &&
        variables.pod.containers.map(c, c.name) == variables.podBefore.containers.map(c, c.name) &&
        variables.initContainers.map(c, c.name) == variables.initContainersBefore.map(c, c.name) &&
        variables.containers.all(c,
          c.now.all(k, k in ['args', 'env', 'image', 'securityContext'] || k in c.before && c.before[k] == c.now[k]) &&
          c.before.all(k, k in c.now))
      message: rook-clusterset may only change args and env of the containers of a Deployment
    # A mirror either precedes the whole image, or replaces its registry.
    - expression: >-
        variables.scaled ||
        variables.containers.all(c, c.now.image == c.before.image || variables.imagePrefixes.exists(prefix,
          c.now.image in [prefix + c.before.image, prefix + c.before.image.substring(c.before.image.indexOf('/') + 1)]))
      message: >-
        rook-clusterset may not change the image of a container. If a policy sends it to a mirror, set the annotation
        rook-clusterset.io/image-prefixes of the namespace to the prefix of the mirror
    # The webhook compares the address with the MonMove. This policy cannot: to deny a write without a MonMove, it would need a parameter
    # whose absence also denies the writes of Rook.
    - expression: >-
        variables.scaled || variables.daemonType != 'mon' ||
        variables.containers.all(c, c.now.?env.orValue([]) == c.before.?env.orValue([])) &&
        (variables.containers.all(c, c.now.?args.orValue([]) == c.before.?args.orValue([])) ||
          variables.containers.all(c, c.now.?args.orValue([]) == c.before.?args.orValue([]).map(a,
            c.now.name in ['init-mon-fs', 'mon'] && a.startsWith('--public-addr=') ? '--public-addr=' + variables.askedAddress : a)))
      message: >-
        rook-clusterset may only change --public-addr of a mon, in both init-mon-fs and mon, to the address in the annotation
        rook-clusterset.io/asked
    - expression: >-
        variables.scaled || variables.daemonType == 'mon' ||
        variables.containers.all(c, [{'now': c.now.?args.orValue([]), 'before': c.before.?args.orValue([])}].all(args,
          args.now == args.before ||
          c.now.name == 'osd' && variables.rollsBackOSD && args.now == args.before.filter(a, !a.startsWith('--public-addr=') &&
            !(a in ['--public-bind-addr=$(ROOK_POD_IP)', '--cluster-addr=$(ROOK_POD_IP)'])) ||
          c.now.name == variables.daemonType &&
          args.now.filter(a, !a.matches(variables.addressFlag)) == args.before.filter(a, !a.matches(variables.addressFlag)) &&
          args.now.filter(a, a.startsWith('--public-addr=')).size() == 1 &&
          args.now.all(a, a in args.before || a.matches('^--public-addr=' + variables.address + '$') ||
            a in (variables.daemonType == 'osd' ? ['--public-bind-addr=$(ROOK_POD_IP)', '--cluster-addr=$(ROOK_POD_IP)'] :
              ['--public-addr=$(ROOK_POD_IP)']))))
      message: >-
        rook-clusterset may only change the address flags of the daemon's own container, to an IP address or to the pod IP. It may only
        remove those of an OSD, with pod-ip in the annotation rook-clusterset.io/asked
    - expression: >-
        variables.scaled ||
        variables.containers.all(c, c.now.?env.orValue([]) == c.before.?env.orValue([]) ||
          c.now.name == variables.daemonType && c.now.?env.orValue([]) == c.before.?env.orValue([]) + [variables.podIP])
      message: rook-clusterset may only change the address flags of the daemon's own container, and add the variable ROOK_POD_IP
    # The policy rook-clusterset-image checks the image.
    - expression: >-
        variables.scaled ||
        variables.added.all(c, variables.daemonType in ['mds', 'mgr'] &&
          c.args.size() == 2 && c.args[0] == 'add-address' && c.args[1].matches('^' + variables.address + '$') &&
          c.all(k, k in ['name', 'image', 'imagePullPolicy', 'args', 'securityContext'] ||
            variables.addedBefore.exists(b, k in b && b[k] == c[k]) ||
            k == 'resources' && variables.pod.containers.exists(d, d.name == variables.daemonType && d.resources == c.resources) ||
            k == 'terminationMessagePath' && c[k] == '/dev/termination-log' ||
            k == 'terminationMessagePolicy' && c[k] == 'File'))
      message: >-
        rook-clusterset may only add the container rook-clusterset-address to an MDS or mgr, with an IP address, the resources of the daemon
        and no volume
    - expression: >-
        variables.scaled ||
        variables.securityContexts.all(s, s.before.all(k, k in s.now) && s.now.all(k,
          k in s.before && s.now[k] == s.before[k] ||
          k in ['allowPrivilegeEscalation', 'privileged'] && s.now[k] == false ||
          k in ['readOnlyRootFilesystem', 'runAsNonRoot'] && s.now[k] == true ||
          k == 'seccompProfile' && s.now[k].type == 'RuntimeDefault' && s.before.?seccompProfile.?type.orValue('') != 'Localhost' ||
          k == 'capabilities' &&
            s.now[k].?add.orValue([]).all(c, c in s.before.?capabilities.?add.orValue([])) &&
            s.before.?capabilities.?drop.orValue([]).all(c, c in s.now[k].?drop.orValue([]) || 'ALL' in s.now[k].?drop.orValue([]))))
      message: rook-clusterset may only make a securityContext stricter, and give its own container only the capability NET_ADMIN
    - expression: >-
        variables.scaled || variables.getsGlobalIP || variables.added.size() == 0 && variables.pod.containers.all(c,
          c.?args.orValue([]).all(a, a.endsWith('=$(ROOK_POD_IP)') || !a.matches(variables.addressFlag)))
      message: >-
        rook-clusterset may only give this daemon its pod IP. For a global IP, label the namespace rook-clusterset.io/cephfs=true for an MDS,
        or rook-clusterset.io/mgr=true for a mgr
    # The leader marks many OSDs at once with next-update. If another policy changed their pods in that write, all would restart.
    - expression: >-
        variables.scaled || variables.now.spec.template == variables.before.spec.template ||
        !(variables.asked in ['', 'next-update', variables.askedBefore])
      message: rook-clusterset may only restart a daemon with a new address in the annotation rook-clusterset.io/asked
---
# The container that adds an address runs as root, so the service account of rook-clusterset may only add it with the image of the manager.
# An existing one keeps its image. The API server reads the parameter before it checks the conditions. So a missing parameter must not deny the
# updates of other clients, and the policy only selects MDS daemons and mgrs.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-image
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: apps/v1
    kind: Deployment
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments]
        operations: [UPDATE]
        scope: Namespaced
    objectSelector:
      matchExpressions:
        - {key: app, operator: In, values: [rook-ceph-mds, rook-ceph-mgr]}
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
    - name: new-image
      expression: >-
        object.spec.template.spec.?initContainers.orValue([]).exists(c, c.name == 'rook-clusterset-address' &&
          !oldObject.spec.template.spec.?initContainers.orValue([]).exists(b, b.name == c.name && b.image == c.image))
  variables:
    - name: imagePrefixes
      expression: >-
        namespaceObject.metadata.?annotations[?'rook-clusterset.io/image-prefixes'].orValue('').split(',')
        .map(p, p.trim()).filter(p, p != '').map(p, p.endsWith('/') ? p : p + '/')
    # After a policy was removed and installed again, an API server can keep an outdated parameter until it restarts (Kubernetes issue
    # 130887). So the policy has the image itself. The parameter is for an installation that changes only the Deployment.
    - name: images
      expression: >-
        ['ghcr.io/rook-clusterset/rook-clusterset:v0.1.0'] +
        params.spec.template.spec.containers.filter(m, m.name == 'manager').map(m, string(m.image))
  validations:
    - expression: >-
        object.spec.template.spec.initContainers.all(c, c.name != 'rook-clusterset-address' ||
          variables.images.exists(image, c.image == image || variables.imagePrefixes.exists(prefix,
            c.image in [prefix + image, prefix + image.substring(image.indexOf('/') + 1)])))
      message: >-
        the container rook-clusterset-address must have the image of Deployment rook-clusterset/rook-clusterset. If a policy sends it to a
        mirror, set the annotation rook-clusterset.io/image-prefixes of the namespace to the prefix of the mirror
---
# During a migration, rook-clusterset pauses the reconciles of Rook with a label on the CephCluster. With the right to do so, its service
# account could also change the spec. This policy prevents that, and does not restrict other clients.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-pause
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [ceph.rook.io]
        apiVersions: ["*"]
        resources: [cephclusters, cephclusters/*]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
  variables:
    - name: now
      expression: dyn(object)
    - name: before
      expression: dyn(oldObject)
    - name: labels
      expression: "has(variables.now.metadata.labels) ? variables.now.metadata.labels : {}"
    - name: labelsBefore
      expression: "has(variables.before.metadata.labels) ? variables.before.metadata.labels : {}"
    - name: annotations
      expression: variables.now.metadata.?annotations.orValue({})
    - name: annotationsBefore
      expression: variables.before.metadata.?annotations.orValue({})
    - name: pause
      expression: "'ceph.rook.io/do-not-reconcile'"
    # A pause must also end if another policy adds a label or an annotation to that write.
    - name: endsPause
      expression: variables.pause in variables.labelsBefore && !(variables.pause in variables.labels)
    - name: reservedKey
      expression: "'rook|ceph|^do_not_reconcile$|^kubectl[.]kubernetes[.]io/'"
  validations:
    - expression: >-
        request.operation == 'UPDATE' && (!has(request.subResource) || request.subResource == '') &&
        variables.now.all(k, k == 'metadata' || k in variables.before && variables.now[k] == variables.before[k]) &&
        variables.before.all(k, k in variables.now) &&
        variables.now.metadata.all(k, k in ['labels', 'annotations', 'managedFields', 'resourceVersion'] ||
          k in variables.before.metadata && variables.now.metadata[k] == variables.before.metadata[k]) &&
        variables.before.metadata.all(k, k in variables.now.metadata || k in ['labels', 'managedFields']) &&
        variables.labelsBefore.all(k, k == variables.pause || k in variables.labels && variables.labels[k] == variables.labelsBefore[k]) &&
        variables.labels.all(k, k == variables.pause || k in variables.labelsBefore ||
          variables.endsPause && !k.matches(variables.reservedKey)) &&
        variables.annotationsBefore.all(k, k in variables.annotations && variables.annotations[k] == variables.annotationsBefore[k]) &&
        variables.annotations.all(k, k in variables.annotationsBefore || variables.endsPause && !k.matches(variables.reservedKey))
      message: rook-clusterset may only change the label ceph.rook.io/do-not-reconcile of a CephCluster
    - expression: >-
        [variables.labels, variables.labelsBefore].all(l, !(variables.pause in l) ||
          l[variables.pause].matches('^rook-clusterset-[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{6}Z$'))
      message: rook-clusterset may only change its own value of the label ceph.rook.io/do-not-reconcile
    - expression: >-
        !(variables.pause in variables.labels) || namespaceObject.metadata.?labels[?'rook-clusterset.io/enabled'].orValue('') == 'true'
      message: rook-clusterset may only pause Rook in enabled namespaces. Label the namespace rook-clusterset.io/enabled=true
---
# A MonMove changes the monmap at the next start of a mon. So rook-clusterset may only create one where the admin has chosen this method. A
# move that has begun must end, so it may reverse and delete its MonMove in any namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-mon-moves
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [rook-clusterset.io]
        apiVersions: ["*"]
        resources: [monmoves]
        operations: [CREATE, UPDATE, DELETE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
  variables:
    - name: now
      expression: dyn(object)
    - name: before
      expression: dyn(oldObject)
  validations:
    - expression: >-
        [variables.now, variables.before].all(o, o == null ||
          o.metadata.name == 'current' && o.metadata.?labels[?'rook-clusterset.io/managed'].orValue('') == 'true')
      message: rook-clusterset may only write the MonMove current with the label rook-clusterset.io/managed=true
    - expression: >-
        request.operation != 'CREATE' ||
        namespaceObject.metadata.?labels[?'rook-clusterset.io/enabled'].orValue('') == 'true' &&
        namespaceObject.metadata.?labels[?'rook-clusterset.io/mon-migration'].orValue('') != 'replace'
      message: >-
        rook-clusterset may only create a MonMove in namespaces with the label rook-clusterset.io/enabled=true, and without
        rook-clusterset.io/mon-migration=replace
    - expression: >-
        request.operation == 'DELETE' || ['finalizers', 'ownerReferences'].all(k,
          variables.now.metadata[?k].orValue([]) == (variables.before == null ? [] : variables.before.metadata[?k].orValue([])))
      message: rook-clusterset may not set ownerReferences or finalizers of a MonMove
    # A write that is repeated after a lost answer changes nothing.
    - expression: >-
        request.operation != 'UPDATE' || variables.now.spec == variables.before.spec ||
        variables.before.spec.all(k, k in variables.now.spec && variables.now.spec[k] == variables.before.spec[k]) &&
        variables.now.spec.all(k, k == 'objectUID' || k in variables.before.spec) ||
        variables.now.spec.mon == variables.before.spec.mon &&
        variables.now.spec.from == variables.before.spec.to && variables.now.spec.to == variables.before.spec.from
      message: rook-clusterset may only swap the two addresses of a MonMove, and add its UID
---
# A wrong key would be ignored, and its default can be the opposite of what the admin means. So this policy denies the whole write. It only
# checks keys that change, so that a namespace with an older mistake can still be repaired and deleted. The leader reports such a mistake.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-namespace-settings
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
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
        {
          "rook-clusterset.io/cephfs": {
            "allowed": "true or false",
            "pattern": "^(true|false)$",
            "place": "label"
          },
          "rook-clusterset.io/cidr": {
            "allowed": "one range, such as 10.200.1.0/24",
            "pattern": "^(((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])(\\.(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3}/(3[0-2]|[12]?[0-9])|[0-9a-fA-F]{0,4}(:[0-9a-fA-F]{0,4}){2,7}/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))?)$",
            "place": "annotation"
          },
          "rook-clusterset.io/cleanup": {
            "allowed": "true or false",
            "pattern": "^(true|false)$",
            "place": "label"
          },
          "rook-clusterset.io/enabled": {
            "allowed": "true or false",
            "pattern": "^(true|false)$",
            "place": "label"
          },
          "rook-clusterset.io/ignore-nodes": {
            "allowed": "names of nodes separated by commas",
            "pattern": "^([-a-z0-9.,\\s]*)$",
            "place": "annotation"
          },
          "rook-clusterset.io/image-prefixes": {
            "allowed": "prefixes separated by commas, such as mirror.example/",
            "pattern": "^([-a-zA-Z0-9._:/,\\s]*)$",
            "place": "annotation"
          },
          "rook-clusterset.io/mgr": {
            "allowed": "true or false",
            "pattern": "^(true|false)$",
            "place": "label"
          },
          "rook-clusterset.io/migrate": {
            "allowed": "true or false",
            "pattern": "^(true|false)$",
            "place": "label"
          },
          "rook-clusterset.io/mon-migration": {
            "allowed": "replace or in-place",
            "pattern": "^(replace|in-place)$",
            "place": "label"
          },
          "rook-clusterset.io/osd-migration": {
            "allowed": "one-at-a-time or unchecked",
            "pattern": "^(one-at-a-time|unchecked)$",
            "place": "label"
          },
          "rook-clusterset.io/reads-metrics": {
            "allowed": "true or false",
            "pattern": "^(true|false)$",
            "place": "label"
          },
          "rook-clusterset.io/rollback": {
            "allowed": "true or false",
            "pattern": "^(true|false)$",
            "place": "label"
          },
          "rook-clusterset.io/service-annotations": {
            "allowed": "a JSON object of strings, such as {\"owner\":\"storage\"}",
            "pattern": "^((\\s*\\{(\\s*|\\s*\"([^\"\\\\]|\\\\.)*\"\\s*:\\s*\"([^\"\\\\]|\\\\.)*\"\\s*(,\\s*\"([^\"\\\\]|\\\\.)*\"\\s*:\\s*\"([^\"\\\\]|\\\\.)*\"\\s*)*)\\}\\s*)?)$",
            "place": "annotation"
          },
          "rook-clusterset.io/service-labels": {
            "allowed": "a JSON object of strings, such as {\"owner\":\"storage\"}",
            "pattern": "^((\\s*\\{(\\s*|\\s*\"([^\"\\\\]|\\\\.)*\"\\s*:\\s*\"([^\"\\\\]|\\\\.)*\"\\s*(,\\s*\"([^\"\\\\]|\\\\.)*\"\\s*:\\s*\"([^\"\\\\]|\\\\.)*\"\\s*)*)\\}\\s*)?)$",
            "place": "annotation"
          },
          "rook-clusterset.io/source-ranges": {
            "allowed": "ranges separated by commas, such as 192.168.0.0/24,10.244.0.0/16",
            "pattern": "^((\\s*((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])(\\.(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3}/(3[0-2]|[12]?[0-9])|[0-9a-fA-F]{0,4}(:[0-9a-fA-F]{0,4}){2,7}/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))\\s*(,\\s*|$))*)$",
            "place": "annotation"
          }
        }
    - name: labels
      expression: dyn(object).metadata.?labels.orValue({})
    - name: changedLabels
      expression: >-
        variables.labels.filter(key, key.startsWith('rook-clusterset.io/') &&
          (oldObject == null || dyn(oldObject).metadata.?labels[?key] != optional.of(variables.labels[key])))
    - name: wrongLabels
      expression: >-
        variables.changedLabels.filter(key, !(key in variables.keys) || variables.keys[key].place != 'label' ||
          !variables.labels[key].matches(variables.keys[key].pattern))
    - name: annotations
      expression: dyn(object).metadata.?annotations.orValue({})
    - name: changedAnnotations
      expression: >-
        variables.annotations.filter(key, key.startsWith('rook-clusterset.io/') &&
          (oldObject == null || dyn(oldObject).metadata.?annotations[?key] != optional.of(variables.annotations[key])))
    - name: wrongAnnotations
      expression: >-
        variables.changedAnnotations.filter(key, !(key in variables.keys) || variables.keys[key].place != 'annotation' ||
          !variables.annotations[key].matches(variables.keys[key].pattern))
  validations:
    - expression: size(variables.wrongLabels) == 0
      message: the namespace has a wrong label of rook-clusterset
      messageExpression: >-
        [string(variables.wrongLabels[0])].map(key, 'label ' + key + (
          !(key in variables.keys) ? ' is unknown: use one of the labels cephfs, cleanup, enabled, mgr, migrate, mon-migration, osd-migration, reads-metrics, rollback' :
          variables.keys[key].place != 'label' ? ' has no effect there: move it to the ' + variables.keys[key].place + 's' :
          ' must be ' + variables.keys[key].allowed))[0]
    - expression: size(variables.wrongAnnotations) == 0
      message: the namespace has a wrong annotation of rook-clusterset
      messageExpression: >-
        [string(variables.wrongAnnotations[0])].map(key, 'annotation ' + key + (
          !(key in variables.keys) ? ' is unknown: use one of the annotations cidr, ignore-nodes, image-prefixes, service-annotations, service-labels, source-ranges' :
          variables.keys[key].place != 'annotation' ? ' has no effect there: move it to the ' + variables.keys[key].place + 's' :
          ' must be ' + variables.keys[key].allowed))[0]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-addresses
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-addresses
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-evictions
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-evictions
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-exports
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-exports
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-services
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-services
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-configmaps
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-configmaps
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-events
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-events
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-load-balancers
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-load-balancers
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-migration
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-migration
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-image
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-image
  paramRef:
    name: rook-clusterset
    namespace: rook-clusterset
    parameterNotFoundAction: Allow
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-pause
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-pause
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-mon-moves
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-mon-moves
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-namespace-settings
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-namespace-settings
  validationActions: [Deny]
