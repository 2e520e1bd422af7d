# Generated from manifests/chart by `go generate`. Do not edit. Install cert-manager and create the namespace rook-ceph first.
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
  annotations:
    # The alerts in this namespace have to outlive the manager.
    argocd.argoproj.io/sync-options: Prune=false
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
    controller-gen.kubebuilder.io/version: v0.23.0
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
          CephClusterAddresses shows the global IPs and the state of the daemons of the CephCluster with the same name.
          rook-clusterset creates it, but an admin can also create it in advance, so that GitOps tools can wait for it.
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
              addressesComplete:
                description: |-
                  AddressesComplete is true if the CephCluster has all its mons and every daemon is healthy. It first becomes true
                  when Rook has finished a reconcile, and the manager stores it so that later reconciles don't make Ready False.
                type: boolean
              atGlobalIPs:
                description: AtGlobalIPs is the number of daemons that advertise their
                  global IPs and are not stopped.
                type: integer
              cidr:
                description: |-
                  CIDR is the range that the range provider uses. It differs from the namespace's annotation if the annotation was
                  changed while daemons still advertise addresses from this range.
                type: string
              conditions:
                description: |-
                  Conditions are Ready, Healthy and PeersUpToDate. Ready is True if a peer can use this cluster. Healthy is True if
                  there is nothing to do or to wait for. PeersUpToDate is False if a token that a peer has stored has to be
                  renewed.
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
                  description: DaemonDetails is what the manager stores about a daemon
                    besides its global IP.
                  properties:
                    advertised:
                      description: Advertised is the address that a mon was created
                        with.
                      type: string
                    asked:
                      description: |-
                        Asked is the manager's last request to change the daemon's address. For a mon, it is kept until the move is
                        confirmed.
                      properties:
                        at:
                          description: At is when the manager made the request.
                          format: date-time
                          type: string
                        for:
                          description: For is the requested address. It is empty if
                            the daemon returns to its pod IP.
                          type: string
                        stage:
                          description: |-
                            Stage is written, marking or marked. It is cleared once the manager has seen the OSD, MDS or mgr work at the new
                            address.
                          type: string
                      type: object
                    formerIP:
                      description: FormerIP is the address that the daemon still advertises,
                        if the provider once reported it and no longer does.
                      type: string
                    migration:
                      description: Migration is the progress of a mon's replacement.
                        For other daemons, only failed and retryAt are set.
                      properties:
                        failed:
                          description: Failed counts the failed attempts to migrate
                            the daemon.
                          type: integer
                        generation:
                          description: Generation is the generation of the mon's Deployment
                            before the mon was stopped.
                          format: int64
                          type: integer
                        newest:
                          description: Newest is the ID of the newest mon when this
                            one was stopped.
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
                          description: Undone counts how often Rook has scaled the
                            stopped mon back up.
                          type: integer
                      type: object
                    new:
                      description: New is true for a mon that is not created yet.
                      type: boolean
                    orphanedSince:
                      description: OrphanedSince is when the manager first found the
                        daemon missing.
                      format: date-time
                      type: string
                    refused:
                      description: Refused is why the address that the provider reports
                        is not used.
                      type: string
                    refusedDetail:
                      description: RefusedDetail has the details of the refusal. Only
                        the first ten daemons with the same refusal have them.
                      type: string
                    withdrawnIP:
                      description: |-
                        WithdrawnIP is the address of a mon that the last ServiceExport of this daemon got. The ServiceExport was
                        deleted, and isn't created again while it would get the same address.
                      type: string
                  type: object
                description: Details has additional state for the daemons that need
                  more than their global IP to be stored.
                type: object
                x-kubernetes-map-type: atomic
              globalnet:
                description: |-
                  Globalnet is true once Submariner's Globalnet has been seen. It stays true, so that the daemons still get
                  fallback Services after Submariner has been uninstalled.
                type: boolean
              guarded:
                description: |-
                  Guarded names the Services and ServiceExports that carry a global IP which a daemon advertises. The API server
                  refuses to delete them.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              migration:
                description: Migration is the state of the migration to global IPs.
                properties:
                  command:
                    description: Command is the kubectl command with which an admin
                      can end the wait, if there is one for this case.
                    type: string
                  daemon:
                    description: Daemon is the Deployment that the current step is
                      about. It is empty if the step is about the whole cluster.
                    type: string
                  message:
                    description: Message describes the reason in a sentence.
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
                description: |-
                  NamespaceUID is the UID of the namespace. If it doesn't match, for example after a backup was restored, the
                  status is ignored.
                type: string
              newAddressesUnreachable:
                description: |-
                  NewAddressesUnreachable is true if no mon has a global IP yet, and a mon can't be reached at the global IP that
                  it would get. New daemons then keep the addresses that Rook gives them.
                type: boolean
              objectUID:
                description: ObjectUID is the UID of this object. If it doesn't match,
                  the status is ignored too.
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation of the object when
                  the status was written.
                format: int64
                type: integer
              provider:
                description: 'Provider is where the global IPs come from: mcs or range.'
                type: string
              rejected:
                additionalProperties:
                  description: Rejection is a write by Rook that the webhook has rejected.
                  properties:
                    daemon:
                      description: Daemon is the name of the Deployment that Rook
                        was about to create.
                      type: string
                    message:
                      description: Message says why the write was rejected.
                      type: string
                    time:
                      description: Time is when the write was rejected.
                      format: date-time
                      type: string
                  type: object
                description: |-
                  Rejected has the last write by Rook that the webhook rejected, for each type of daemon that Rook was creating. An
                  entry is removed once that daemon exists, or when Rook has stopped trying.
                type: object
              rookMemory:
                description: RookMemory describes the mon addresses that Rook's operator
                  has in memory, as far as its writes have shown them.
                properties:
                  monHost:
                    description: MonHost tracks the restarts that are needed after
                      a migration has changed the addresses of all mons.
                    properties:
                      changing:
                        description: |-
                          Changing is true from when the first mon is migrated until Rook has written the new addresses of all mons into
                          the rook-ceph-config Secret.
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
                        description: Written is when Rook had written all new addresses.
                        format: date-time
                        type: string
                    type: object
                  monRestarts:
                    description: MonRestarts tracks the restarts of mons before and
                      after mons are replaced.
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
                        description: QuorumSince is when the manager first saw all
                          mons in quorum after the last eviction.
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
                    description: NamespaceUID is the UID of the namespace. If it doesn't
                      match, the other fields are ignored.
                    type: string
                  operatorNamespace:
                    description: OperatorNamespace is the namespace of the operator
                      that wrote them.
                    type: string
                  peerTokenCorrectSince:
                    description: |-
                      PeerTokenCorrectSince is when the peer token was first known to contain the addresses in the mon list. It is
                      missing if the token isn't known to be correct.
                    format: date-time
                    type: string
                  reconcileTook:
                    description: ReconcileTook is how long Rook took for the last
                      full reconcile that the manager observed.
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
                  Since records when each state began that becomes unhealthy if it lasts too long. The keys are daemons or states
                  of the cluster. The key "migration" has the time at which the migration last made progress.
                type: object
                x-kubernetes-map-type: atomic
              total:
                description: Total is the number of daemons, not counting removed
                  ones, or mgrs and MDS daemons on the host network.
                type: integer
              unchecked:
                description: |-
                  Unchecked describes the running mons and OSDs that the manager can't reach at any of their addresses. It can't
                  tell whether the global IPs of these daemons work.
                type: string
              unhealthy:
                additionalProperties:
                  description: Code is the stable snake_case name of a reason. The
                    empty Code means that there is nothing to report.
                  type: string
                description: Unhealthy has the state of each daemon that is not healthy.
                type: object
                x-kubernetes-map-type: atomic
              unreachableFrom:
                description: UnreachableFrom is the node from which the manager failed
                  to reach the daemons in the daemon_unreachable state.
                type: string
              unreachableMons:
                description: UnreachableMons is set while mons don't answer at their
                  global IPs. A mon stays in this list until it answers.
                properties:
                  message:
                    description: Message names the mons, and the node from which they
                      were checked.
                    type: string
                  mons:
                    description: Mons are the IDs of these mons.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  reason:
                    description: Reason is mons_unreachable, or quorum_endangered
                      if Ceph doesn't report all mons in quorum.
                    type: string
                type: object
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
    controller-gen.kubebuilder.io/version: v0.23.0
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
          MonMove records that a mon is moving to another address. rook-clusterset creates it, and deletes it when the move has
          ended. While it exists, an admission policy adds an init container to the mon's new pods, which changes the address
          in the monmap. A namespace has at most one MonMove, so that only one mon moves at a time.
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
                description: DeploymentUID is the UID of the mon's Deployment. The
                  manager only gives the new address to that Deployment.
                maxLength: 64
                type: string
              from:
                description: From is the IP address that the mon is leaving.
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
                  ObjectUID is the UID of this object, which the manager adds right after creating it. A MonMove whose real UID
                  differs, for example because it was restored from a backup, has no effect.
                maxLength: 64
                type: string
                x-kubernetes-validations:
                - message: objectUID cannot be changed
                  rule: self == oldSelf
              returnCause:
                description: ReturnCause is why the mon is going back to its original
                  address. It is empty unless the move has failed.
                maxLength: 1024
                type: string
              since:
                description: Since is when the move in this direction began.
                format: date-time
                type: string
              to:
                description: To is the IP address that the mon is moving to. Rook's
                  mon endpoints contain it from the start of the move.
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
# and change no object of Rook. docs/reference/security.md says what each command needs.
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
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    resourceNames: [rook-clusterset-writer]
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
  - apiGroups: [submariner.io]
    resources: [clusters]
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
  # Whether the PV of a mon ties it to a node, and whether a migration has left its budget behind.
  - apiGroups: [""]
    resources: [persistentvolumeclaims, persistentvolumes]
    verbs: [get]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    resourceNames: [rook-clusterset-mons]
    verbs: [get]
  # plan says whether the namespace has any. Some checks read them too.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list]
  # plan warns of fencing, and of clients that are configured with the old mon addresses.
  - apiGroups: [csi.ceph.io]
    resources: [cephconnections, drivers, operatorconfigs]
    verbs: [list]
  - apiGroups: [csiaddons.openshift.io]
    resources: [networkfences]
    verbs: [list]
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [list]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [list]
  - apiGroups: [""]
    resources: [podtemplates, replicationcontrollers]
    verbs: [list]
  - apiGroups: [apps]
    resources: [daemonsets, replicasets, statefulsets]
    verbs: [list]
  - apiGroups: [batch]
    resources: [cronjobs, jobs]
    verbs: [list]
  # Whether the quotas have room for the Services of all daemons.
  - apiGroups: [""]
    resources: [resourcequotas]
    verbs: [list]
  # Whether a pool has no redundancy, or is mirrored.
  - apiGroups: [ceph.rook.io]
    resources: [cephblockpools, cephfilesystems, cephobjectstores]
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
    resourceNames: [rook-clusterset-exporter, submariner-gateway-lock, submariner-globalnet-lock]
    verbs: [get]
  # The check volume-agent.
  - apiGroups: [ceph.rook.io]
    resources: [cephclients]
    resourceNames: [rook-clusterset-agent, rook-clusterset-agent-reader]
    verbs: [get]
  - apiGroups: [ceph.rook.io]
    resources: [cephblockpools]
    verbs: [get]
  # The check alerts.
  - apiGroups: [monitoring.coreos.com]
    resources: [prometheuses]
    verbs: [list]
  - apiGroups: [monitoring.coreos.com]
    resources: [prometheusrules, servicemonitors]
    resourceNames: [rook-clusterset, rook-clusterset-agent]
    verbs: [get]
  # The check rights.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles, roles]
    resourceNames: [rook-clusterset, rook-clusterset-writer]
    verbs: [get]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  # The checks external-ips and cilium.
  - apiGroups: [cilium.io]
    resources: [ciliumnetworkpolicies]
    verbs: [list]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [cilium-config, kube-proxy, kube-proxy-config]
    verbs: [get, list]
  # The check metallb.
  - apiGroups: [metallb.io]
    resources: [ipaddresspools, l2advertisements, bgpadvertisements, bgppeers, servicel2statuses]
    verbs: [list]
  # The check cephfs.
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
# This role applies to the whole cluster, and can't change any object. Its reads aren't limited to Rook's namespaces, so that a namespace
# that is missing or has lost its RoleBinding can't keep the pods from starting. There are no rights for Secrets: admission receives the
# only Secret that is corrected. docs/reference/security.md has an overview.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rook-clusterset
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
rules:
  # The settings of the namespaces, and the CephClusters and daemons in them.
  - apiGroups: [""]
    resources: [namespaces, services]
    verbs: [get, list, watch]
  - apiGroups: [ceph.rook.io]
    resources: [cephclusters]
    verbs: [list, watch]
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, list, watch]
  - apiGroups: [rook-clusterset.io]
    resources: [cephclusteraddresses]
    verbs: [list, watch]
  - apiGroups: [rook-clusterset.io]
    resources: [monmoves]
    verbs: [get, list, watch]
  # A namespace that was restored from a backup can lack this RoleBinding.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    resourceNames: [rook-clusterset-writer]
    verbs: [get, list, watch]
  # No move begins without the policy that adds the init container.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingadmissionpolicies, mutatingadmissionpolicybindings]
    resourceNames: [rook-clusterset-move-mon]
    verbs: [get]
  # Rook's prepare Jobs list the new OSDs of a node in ConfigMap rook-ceph-osd-<node>-status, so that all can be exported at once. RBAC
  # cannot restrict a watch by label. The watch selects app=rook-ceph-osd,status=provisioning.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list, watch]
  # Rook's mon endpoints, the settings that change where daemons listen, and the records of peer tokens.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-ceph-mon-endpoints, rook-ceph-operator-config, rook-config-override, rook-clusterset-peer-tokens]
    verbs: [get]
  # Exports, and the sources of global IPs, of their range, and of the ID of this cluster.
  - apiGroups: [multicluster.x-k8s.io]
    resources: [serviceexports, serviceimports]
    verbs: [get, list, watch]
  - apiGroups: [submariner.io]
    resources: [globalingressips]
    verbs: [get, list, watch]
  # A Cluster has the ID and the range of global IPs of one member of the clusterset.
  - apiGroups: [submariner.io]
    resources: [clusters]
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
  # A migration only restarts a daemon that has a node to start on. The range of a namespace must not contain a node or its pods.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list]
  # The PV of a mon can tie it to a node or a zone.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get]
  # The leader and check --uninstall look for the budget that a migration can have left behind.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    resourceNames: [rook-clusterset-mons]
    verbs: [get]
---
# This role has all writes outside of the namespace of rook-clusterset. It is only bound in the namespaces that the installation names.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rook-clusterset-writer
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
rules:
  # Each daemon is exported. The Services of mons belong to Rook, and only get publishNotReadyAddresses.
  - apiGroups: [""]
    resources: [services]
    verbs: [create, patch, delete]
  - apiGroups: [multicluster.x-k8s.io]
    resources: [serviceexports]
    verbs: [create, patch, delete]
  # The status stores the global IPs and all other state.
  - apiGroups: [rook-clusterset.io]
    resources: [cephclusteraddresses]
    verbs: [create]
  - apiGroups: [rook-clusterset.io]
    resources: [cephclusteraddresses/status]
    verbs: [patch]
  # Rook's mon endpoints are written for the first mon.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-ceph-mon-endpoints]
    verbs: [update]
  # Rook reconciles after the deletion of this ConfigMap.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-clusterset-reload]
    verbs: [delete]
  # For the two ConfigMaps above. RBAC cannot restrict a creation by name.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
  # Migration: a label pauses the reconciles of Rook.
  - apiGroups: [ceph.rook.io]
    resources: [cephclusters]
    verbs: [patch]
  # Migration: a mon is scaled to 0, so that Rook replaces it, or a daemon gets an annotation, so that the webhook is called.
  - apiGroups: [apps]
    resources: [deployments, deployments/scale]
    verbs: [patch]
  # The record of a mon that moves.
  - apiGroups: [rook-clusterset.io]
    resources: [monmoves]
    verbs: [create, patch, delete]
  # The pod of a mon has the result of its move, and other daemons are checked at their pod IPs. A migration restarts mons and mgrs.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  # The PVC of a mon names its PV.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get]
  # While a migration has taken a mon down, a budget keeps drains from evicting the others. RBAC cannot restrict a creation by name.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [create]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    resourceNames: [rook-clusterset-mons]
    verbs: [delete]
  # The CSI driver gets the new address of a mon that has moved while Rook is paused.
  - apiGroups: [csi.ceph.io]
    resources: [cephconnections]
    verbs: [get, update]
  # kube-proxy serves the address in the status of a fallback or routed Service. The policy rook-clusterset-services restricts this write.
  - apiGroups: [""]
    resources: [services/status]
    verbs: [patch]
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
  # The commands version and check read the images and the nodes of the replicas if they run in a pod.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rook-clusterset-writer
  namespace: "rook-ceph"
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rook-clusterset-writer
subjects:
  - kind: ServiceAccount
    name: rook-clusterset
    namespace: rook-clusterset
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
      port: 8082
      targetPort: metrics
      appProtocol: http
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
            - --rook-namespaces=rook-ceph
            - "--fallback-cidr=242.0.0.0/8"
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.namespace
            # A failed connection to a daemon is reported with the node from which it was made.
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: spec.nodeName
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
                  # Without a divisor, the API server stores "0", and Argo CD never considers the Deployment synced.
                  divisor: "1"
          ports:
            - name: webhook
              containerPort: 9443
            - name: metrics
              containerPort: 8082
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
# Except for the heartbeat, the webhooks only match objects with addresses of daemons, in namespaces that the installation names and
# that are enabled. Pods and ReplicaSets are not matched.
# Objects without a suitable label are matched by their name, which a request with generateName does not have.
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
    rook-clusterset.io/guard: "true"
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
        - key: kubernetes.io/metadata.name
          operator: In
          values: ["rook-ceph"]
    objectSelector:
      matchExpressions:
        - key: app
          operator: In
          values: [rook-ceph-mds, rook-ceph-mgr, rook-ceph-mon, rook-ceph-osd]
    matchConditions:
      - name: pod-network
        expression: "!object.spec.template.spec.?hostNetwork.orValue(false)"
      # kubectl-rook-ceph works on a stopped mon or OSD in a copy of its Deployment, which keeps the labels but only sleeps. The webhook would
      # let it pass, and `mons restore-quorum` creates it when the last good mon is already stopped. Older releases call it debug.
      - name: not-maintenance
        expression: "!object.metadata.?name.orValue('').matches('^rook-ceph-(mon|osd)-.+-(maintenance|debug)$')"
      # An update is sent if it changes the annotation "asked", except to next-update or by removing another value. It is also sent if it
      # changes the address flags. So labels, annotations and the updates of a daemon at its pod IP need no replica. exists() binds a name
      # to a value.
      - name: address-can-change
        expression: >-
          request.operation == 'CREATE' ? !(object.metadata.labels.app in ['rook-ceph-mds', 'rook-ceph-mgr']) :
          [[object, oldObject].map(o, o.metadata.?annotations[?'rook-clusterset.io/asked'].orValue(''))
          ].exists(asked, asked[0] != asked[1] && (asked[1] == 'next-update' || !(asked[0] in ['', 'next-update']))) ||
          [[object, oldObject].map(o, (o.spec.template.spec.containers + o.spec.template.spec.?initContainers.orValue([]))
            .filter(c, c.name in ['mds', 'mgr', 'mon', 'osd', 'init-mon-fs'])
            .map(c, c.?args.orValue([]).filter(a, a.matches('^--(public|cluster)[-_]') &&
              (!(c.name in ['mds', 'mgr']) || a.matches('^--public-addr=[0-9a-f:]')))))
          ].exists(flags, flags[0] != flags[1])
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
      # Rook never writes white space, quotes or an empty entry, and can't read them either.
      - name: mons-differ
        expression: >-
          object.?data[?'data'].orValue('').matches('[^]0-9A-Za-z_=:.,[-]|^,|,,|,$') ||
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
  # Each replica tests with a dry run whether the API server can call the webhook, for the alert RookClustersetManagerUnhealthy. With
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
  dnsNames: [rook-clusterset-webhook.rook-clusterset.svc]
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
# Deleting an object that carries a daemon's address cuts off its clients, and Globalnet gives the address to the next Service that it exports.
# The leader lists the names that daemons depend on in the status of CephClusterAddresses, which the API server also reads while no replica runs.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-deletion
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  # It sees the requests of all clients, so an error of its own must not block them.
  failurePolicy: Ignore
  paramKind:
    apiVersion: rook-clusterset.io/v1alpha1
    kind: CephClusterAddresses
  matchConstraints:
    matchPolicy: Equivalent
    # In a disabled namespace, nothing keeps the list up to date.
    namespaceSelector:
      matchLabels:
        rook-clusterset.io/enabled: "true"
    objectSelector: {}
    resourceRules:
      - apiGroups: ["", multicluster.x-k8s.io, submariner.io]
        apiVersions: ["*"]
        resources: [services, serviceexports, globalingressips]
        operations: [DELETE]
        scope: Namespaced
  variables:
    # The deletion of a collection has no name in the request.
    - name: name
      expression: dyn(oldObject).metadata.name
    # A GlobalIngressIP has the name of the export. Globalnet's internal Service, which has the address as its external IP, has it in a label.
    - name: export
      expression: dyn(oldObject).metadata.?labels[?'submariner.io/exportedServiceRef'].orValue(variables.name)
    # A status that was restored from a backup belongs to another object.
    - name: isListed
      expression: >-
        params.?status.?objectUID.orValue('') == dyn(params).metadata.uid && variables.export in params.status.?guarded.orValue([])
    # policy-mon-deletion.yaml decides about these.
    - name: isMonService
      expression: request.resource.resource == 'services' && variables.name.startsWith('rook-ceph-mon-')
    # Globalnet deletes its objects when an export is gone, to repair them, and when it is uninstalled. Its operator always runs it as
    # submariner-globalnet, in a namespace that the admin chooses.
    - name: isSubmariner
      expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:submariner')
    - name: isGuarded
      expression: variables.isListed && !variables.isMonService && !variables.isSubmariner
    - name: isIntended
      expression: dyn(oldObject).metadata.?annotations[?'rook-clusterset.io/allow-deletion'].orValue('') == 'true'
    - name: isManager
      expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
    # The name of the garbage collector depends on how the cluster was set up. Unlike kubectl, it always names the UID of the dependent.
    - name: isGarbageCollector
      expression: has(dyn(oldObject).metadata.ownerReferences) && request.options.?preconditions.?uid.hasValue()
  validations:
    - expression: >-
        !variables.isGuarded || variables.isIntended || variables.isManager || variables.isGarbageCollector ||
        has(namespaceObject.metadata.deletionTimestamp)
      reason: Forbidden
      message: >-
        a Ceph daemon advertises the global IP of this object. To delete it anyway, give it the annotation
        rook-clusterset.io/allow-deletion=true first
      messageExpression: >-
        'a Ceph daemon advertises the global IP of this ' + request.kind.kind + ', and deleting it would cut off the clients of that daemon. ' +
        'To delete it anyway, first run: kubectl -n ' + request.namespace + ' annotate --overwrite ' + request.resource.resource +
        (request.resource.group == '' ? '' : '.' + request.resource.group) + ' ' + variables.name + ' rook-clusterset.io/allow-deletion=true'
---
# The leader only patches metadata, but another admission policy can change more in the same write, and an admin can have written a moment
# before. Only the API server sees the object that is about to be stored, so these two checks can't be made in the manager.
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
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [apps, ceph.rook.io]
        apiVersions: [v1]
        resources: [deployments, cephclusters]
        operations: [UPDATE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
  variables:
    - name: versions
      expression: "[dyn(object), dyn(oldObject)]"
    - name: asked
      expression: variables.versions.map(o, o.metadata.?annotations[?'rook-clusterset.io/asked'].orValue(''))
  validations:
    # The leader marks many OSDs at once. If these writes changed their pods, all would restart without asking Ceph.
    - expression: >-
        request.kind.kind != 'Deployment' || variables.versions[0].spec.template == variables.versions[1].spec.template ||
        !(variables.asked[0] in ['', 'next-update']) && variables.asked[0] != variables.asked[1]
      reason: Forbidden
      message: this write would restart the daemon, although rook-clusterset doesn't mean to. Another admission policy has changed its pod
    - expression: >-
        request.kind.kind != 'CephCluster' ||
        variables.versions[1].metadata.?labels[?'ceph.rook.io/do-not-reconcile'].orValue('rook-clusterset-').startsWith('rook-clusterset-')
      reason: Forbidden
      message: another client has set the label ceph.rook.io/do-not-reconcile, so rook-clusterset may not change it
---
# Deleting the Service of a mon releases the global IP of its export. `kubectl rook-ceph mons restore-quorum` deletes the Services of lost mons as
# the admin, and has to work while no leader updates the status that policy-deletion.yaml reads. It takes those mons out of Rook's mon endpoints
# first, so this policy reads that ConfigMap instead. A policy can only have one kind of parameter.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-mon-deletion
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  # It sees the requests of all clients, so an error of its own must not block them.
  failurePolicy: Ignore
  paramKind:
    apiVersion: v1
    kind: ConfigMap
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector:
      matchLabels:
        rook-clusterset.io/enabled: "true"
    objectSelector: {}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [services]
        operations: [DELETE]
        scope: Namespaced
  variables:
    # The deletion of a collection has no name in the request.
    - name: name
      expression: oldObject.metadata.name
    # An entry is ID=IP:PORT, with brackets around an IPv6 address.
    - name: isListedAtGlobalIP
      expression: >-
        params.?data[?'data'].orValue('').split(',').map(entry, entry.replace('[', '').replace(']', '').split('=')).exists(mon,
          size(mon) == 2 && 'rook-ceph-mon-' + mon[0] == variables.name &&
          !(mon[1].substring(0, mon[1].lastIndexOf(':')) in oldObject.spec.?clusterIPs.orValue([])))
    # With the range provider, a Service of our own carries the address.
    - name: hasRange
      expression: dyn(namespaceObject).metadata.?annotations[?'rook-clusterset.io/cidr'].orValue('') != ''
    # Rook deletes the Service of a mon that it has removed sooner than the API server's cache of the list can follow, and doesn't try again. An
    # operator whose ServiceAccount has another name is recognized by the options of that request, which are the same from Rook 1.18 to 1.21.
    - name: isRook
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') && (request.userInfo.username.endsWith(':rook-ceph-system') ||
          request.options.?gracePeriodSeconds.orValue(-1) == 0 && request.options.?propagationPolicy.orValue('') == 'Foreground')
    - name: isGuarded
      expression: variables.isListedAtGlobalIP && !variables.hasRange && !variables.isRook
    - name: isIntended
      expression: dyn(oldObject).metadata.?annotations[?'rook-clusterset.io/allow-deletion'].orValue('') == 'true'
    - name: isManager
      expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
    # The name of the garbage collector depends on how the cluster was set up. Unlike kubectl, it always names the UID of the dependent.
    - name: isGarbageCollector
      expression: has(dyn(oldObject).metadata.ownerReferences) && request.options.?preconditions.?uid.hasValue()
  validations:
    - expression: >-
        !variables.isGuarded || variables.isIntended || variables.isManager || variables.isGarbageCollector ||
        has(namespaceObject.metadata.deletionTimestamp)
      reason: Forbidden
      message: >-
        a Ceph daemon advertises the global IP of this object. To delete it anyway, give it the annotation
        rook-clusterset.io/allow-deletion=true first
      messageExpression: >-
        'a Ceph daemon advertises the global IP of this ' + request.kind.kind + ', and deleting it would cut off the clients of that daemon. ' +
        'To delete it anyway, first run: kubectl -n ' + request.namespace + ' annotate --overwrite ' + request.resource.resource +
        (request.resource.group == '' ? '' : '.' + request.resource.group) + ' ' + variables.name + ' rook-clusterset.io/allow-deletion=true'
---
# Rook's design document turns global IPs on with spec.network.multiClusterService, but rook-clusterset skips such a CephCluster. This policy
# only warns, because a takeover and the switch back to Rook's mode both pass through this state.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-multi-cluster-service
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  failurePolicy: Ignore
  matchConstraints:
    matchPolicy: Equivalent
    objectSelector: {}
    namespaceSelector:
      matchExpressions:
        - key: rook-clusterset.io/enabled
          operator: In
          values: ["true"]
        - key: kubernetes.io/metadata.name
          operator: In
          values: ["rook-ceph"]
    resourceRules:
      - apiGroups: [ceph.rook.io]
        apiVersions: [v1]
        resources: [cephclusters]
        operations: [CREATE, UPDATE]
        scope: Namespaced
  validations:
    # The request doesn't show whether Ceph runs, because a CephCluster can be restored next to its daemons. So the message covers both cases.
    - expression: dyn(object).?spec.?network.?multiClusterService.?enabled.orValue(false) != true
      reason: Forbidden
      message: >-
        rook-clusterset doesn't give this CephCluster global IPs while spec.network.multiClusterService.enabled is true.
        If the cluster has no mons yet, set the field to false.
        If Ceph already runs, changing the field restarts each OSD, so keep the namespace enabled and follow the steps for a takeover,
        or those for switching back to Rook's mode:
        https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/set-up/submariner.md#take-over-from-rooks-multiclusterservice
---
# A wrong key would be ignored, and its default can be the opposite of what the admin means. So this policy denies the whole write. It only
# checks keys that change, so that a namespace with an older mistake can still be repaired and deleted. The leader reports such a mistake.
# It also denies the removal of a setting that daemons depend on, because Flux removes every key that isn't in Git.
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
        {
          "rook-clusterset.io/cephfs": {
            "allowed": "true or false",
            "default": "false",
            "effect": "would restart the MDS daemons without their global IPs",
            "pattern": "^(true|false)$",
            "place": "label"
          },
          "rook-clusterset.io/cidr": {
            "allowed": "one range, such as 10.200.1.0/24",
            "default": "",
            "effect": "could keep Rook from replacing a mon or adding an OSD",
            "pattern": "^(((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])(\\.(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3}/(3[0-2]|[12]?[0-9])|[0-9a-fA-F]{0,4}(:[0-9a-fA-F]{0,4}){2,7}/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))?)$",
            "place": "annotation"
          },
          "rook-clusterset.io/consistency-group": {
            "allowed": "true or false",
            "pattern": "^(true|false)$",
            "place": "annotation"
          },
          "rook-clusterset.io/enabled": {
            "allowed": "true or false",
            "default": "false",
            "effect": "would cost the OSDs their global IPs",
            "pattern": "^(true|false)$",
            "place": "label"
          },
          "rook-clusterset.io/flatten-clones": {
            "allowed": "true or false",
            "pattern": "^(true|false)$",
            "place": "annotation"
          },
          "rook-clusterset.io/ignore-nodes": {
            "allowed": "names of nodes separated by commas",
            "pattern": "^([-a-z0-9.,\\s]*)$",
            "place": "annotation"
          },
          "rook-clusterset.io/mgr": {
            "allowed": "true or false",
            "default": "false",
            "effect": "would restart the mgrs without their global IPs",
            "pattern": "^(true|false)$",
            "place": "label"
          },
          "rook-clusterset.io/migrate": {
            "allowed": "true or false",
            "default": "true",
            "effect": "would let a migration restart Ceph's daemons",
            "pattern": "^(true|false)$",
            "place": "label"
          },
          "rook-clusterset.io/mon-migration": {
            "allowed": "replace or move",
            "pattern": "^(replace|move)$",
            "place": "label"
          },
          "rook-clusterset.io/osd-migration": {
            "allowed": "roll",
            "pattern": "^(roll)$",
            "place": "label"
          },
          "rook-clusterset.io/protect": {
            "allowed": "true or false",
            "pattern": "^(true|false)$",
            "place": "label"
          },
          "rook-clusterset.io/reads-metrics": {
            "allowed": "true or false",
            "pattern": "^(true|false)$",
            "place": "label"
          },
          "rook-clusterset.io/recovery-points": {
            "allowed": "a list such as 24x1h,7x1d with up to 200 points in all, or 0, or hold",
            "pattern": "^( *(0|hold|(1?[0-9]{1,2}|200) *x *[1-9][0-9]{0,3}[smhd]([ ,]+(1?[0-9]{1,2}|200) *x *[1-9][0-9]{0,3}[smhd])*,?) *)$",
            "place": "annotation"
          },
          "rook-clusterset.io/rollback": {
            "allowed": "true or false",
            "default": "false",
            "effect": "would migrate the daemons to global IPs again",
            "pattern": "^(true|false)$",
            "place": "label"
          },
          "rook-clusterset.io/service-annotations": {
            "allowed": "a JSON object of strings, such as {\"owner\":\"storage\"}",
            "default": "",
            "effect": "could make a load balancer drop the daemons' addresses",
            "pattern": "^((\\s*\\{(\\s*|\\s*\"([^\"\\\\]|\\\\.)*\"\\s*:\\s*\"([^\"\\\\]|\\\\.)*\"\\s*(,\\s*\"([^\"\\\\]|\\\\.)*\"\\s*:\\s*\"([^\"\\\\]|\\\\.)*\"\\s*)*)\\}\\s*)?)$",
            "place": "annotation"
          },
          "rook-clusterset.io/service-labels": {
            "allowed": "a JSON object of strings, such as {\"owner\":\"storage\"}",
            "default": "",
            "effect": "could make a load balancer drop the daemons' addresses",
            "pattern": "^((\\s*\\{(\\s*|\\s*\"([^\"\\\\]|\\\\.)*\"\\s*:\\s*\"([^\"\\\\]|\\\\.)*\"\\s*(,\\s*\"([^\"\\\\]|\\\\.)*\"\\s*:\\s*\"([^\"\\\\]|\\\\.)*\"\\s*)*)\\}\\s*)?)$",
            "place": "annotation"
          },
          "rook-clusterset.io/snapshot-interval": {
            "allowed": "a number of minutes, hours or days, such as 5m",
            "pattern": "^([1-9][0-9]{0,4}[mhd])$",
            "place": "annotation"
          },
          "rook-clusterset.io/source-ranges": {
            "allowed": "ranges separated by commas, such as 192.168.0.0/24,10.244.0.0/16",
            "default": "",
            "effect": "would let any client connect to the daemons",
            "pattern": "^((\\s*((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])(\\.(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3}/(3[0-2]|[12]?[0-9])|[0-9a-fA-F]{0,4}(:[0-9a-fA-F]{0,4}){2,7}/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))\\s*(,\\s*|$))*)$",
            "place": "annotation"
          },
          "rook-clusterset.io/standby": {
            "allowed": "true or false",
            "pattern": "^(true|false)$",
            "place": "label"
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
    - name: before
      expression: >-
        {'label': dyn(oldObject).metadata.?labels.orValue({}), 'annotation': dyn(oldObject).metadata.?annotations.orValue({})}
    # The old label counts if the write removes it, so that one write can remove all keys of a disabled namespace.
    - name: isDisabled
      expression: >-
        variables.labels[?'rook-clusterset.io/enabled'].or(variables.before.label[?'rook-clusterset.io/enabled']).orValue('') == 'false'
    # An invalid value may be removed, because it has never been in effect. The list keeps the order of the message stable.
    - name: lost
      expression: >-
        ["rook-clusterset.io/cephfs","rook-clusterset.io/cidr","rook-clusterset.io/enabled","rook-clusterset.io/mgr","rook-clusterset.io/migrate","rook-clusterset.io/rollback","rook-clusterset.io/service-annotations","rook-clusterset.io/service-labels","rook-clusterset.io/source-ranges"]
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
    - expression: size(variables.wrongLabels) == 0
      reason: Forbidden
      message: the namespace has a wrong label of rook-clusterset
      messageExpression: >-
        [string(variables.wrongLabels[0])].map(key, 'label ' + key + (
          !(key in variables.keys) ? ' is unknown: use one of the labels cephfs, enabled, mgr, migrate, mon-migration, osd-migration, protect, reads-metrics, rollback, standby' :
          variables.keys[key].place != 'label' ? ' has no effect there: move it to the ' + variables.keys[key].place + 's' :
          ' must be ' + variables.keys[key].allowed))[0]
    - expression: size(variables.wrongAnnotations) == 0
      reason: Forbidden
      message: the namespace has a wrong annotation of rook-clusterset
      messageExpression: >-
        [string(variables.wrongAnnotations[0])].map(key, 'annotation ' + key + (
          !(key in variables.keys) ? ' is unknown: use one of the annotations cidr, consistency-group, flatten-clones, ignore-nodes, recovery-points, service-annotations, service-labels, snapshot-interval, source-ranges' :
          variables.keys[key].place != 'annotation' ? ' has no effect there: move it to the ' + variables.keys[key].place + 's' :
          ' must be ' + variables.keys[key].allowed))[0]
---
# rook-clusterset has no rights in a namespace that the installation doesn't name, and its webhook isn't called there. So this policy
# keeps such a namespace from being enabled. If one was enabled before the installation changed, it keeps Rook from restarting the daemons
# without their global IPs, until an admin names the namespace again or disables it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: rook-clusterset-other-namespaces
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  # It sees the writes of other clients, so an error of its own must not block them.
  failurePolicy: Ignore
  matchConstraints:
    matchPolicy: Equivalent
    objectSelector: {}
    # For the write of a Namespace, the selector applies to its new labels.
    namespaceSelector:
      matchExpressions:
        - key: rook-clusterset.io/enabled
          operator: In
          values: ["true"]
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: ["rook-ceph"]
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [namespaces]
        operations: [CREATE, UPDATE]
        scope: "*"
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments]
        operations: [UPDATE]
        scope: "*"
  variables:
    - name: isNamespace
      expression: request.kind.kind == 'Namespace'
    - name: isDaemon
      expression: >-
        !variables.isNamespace &&
        dyn(oldObject).metadata.?labels.?app.orValue('') in ['rook-ceph-mds', 'rook-ceph-mgr', 'rook-ceph-mon', 'rook-ceph-osd']
    # The fixed addresses of the daemon after the write and before it. A pod IP comes from a variable.
    - name: addresses
      expression: >-
        [dyn(object), dyn(oldObject)].map(o, o.spec.template.spec.containers.filter(c, c.name in ['mds', 'mgr', 'mon', 'osd'])
          .map(c, c.?args.orValue([]).filter(a, a.matches('^--public-addr=[^$]')).join(' ')).join(''))
  validations:
    - expression: >-
        !variables.isNamespace || oldObject != null && dyn(oldObject).metadata.?labels[?'rook-clusterset.io/enabled'].orValue('') == 'true'
      reason: Forbidden
      message: >-
        the installation of rook-clusterset doesn't name this namespace. Add it to the value namespaces of the chart,
        apply the installation again, and then set the label rook-clusterset.io/enabled
    - expression: "!variables.isDaemon || variables.addresses[1] in ['', variables.addresses[0]]"
      reason: Forbidden
      message: >-
        this daemon would lose its address, because its namespace is enabled and the installation of rook-clusterset doesn't name it. Add
        the namespace to the value namespaces of the chart, and apply the installation again. To give up the
        global IPs instead, set the label rook-clusterset.io/enabled of the namespace to false
---
# kube-proxy sends the traffic for the external IPs and the LoadBalancer addresses of a Service to its pods, from every namespace and on
# every node. RBAC can't limit these addresses, so this policy does.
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
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [services, services/status]
        operations: [CREATE, UPDATE]
        scope: Namespaced
  matchConditions:
    - name: service-account
      expression: request.userInfo.username == 'system:serviceaccount:rook-clusterset:rook-clusterset'
  variables:
    - name: isDelegated
      expression: "false"
    # The addresses that a LoadBalancer Service asks for, and those that a write of its status begins to serve.
    - name: addresses
      expression: >-
        object.spec.type != 'LoadBalancer' ? [] :
        [string(object.metadata.?annotations[?'rook-clusterset.io/address'].orValue(''))] +
        (has(object.spec.loadBalancerIP) ? [string(object.spec.loadBalancerIP)] : []) +
        (request.?subResource.orValue('') != 'status' ? [] :
        object.?status.?loadBalancer.?ingress.orValue([]).map(i, string(i.?ip.orValue(''))))
    - name: inAllowedRanges
      expression: "false"
    - name: inFallbackRanges
      expression: "variables.addresses.all(a, isIP(a) && '242.0.0.0/8'.split(',').exists(r, cidr(r).containsIP(a)))"
  validations:
    - expression: >-
        object.spec.?externalIPs.orValue([]).all(a, oldObject != null && a in oldObject.spec.?externalIPs.orValue([]))
      reason: Forbidden
      message: rook-clusterset may not give a Service external IPs
    # The load balancer of the cluster would give a Service of its class any address.
    - expression: >-
        object.spec.type != 'LoadBalancer' || oldObject != null && oldObject.spec.type == 'LoadBalancer' || variables.isDelegated ||
        object.spec.?loadBalancerClass.orValue('') == 'rook-clusterset.io/routed'
      reason: Forbidden
      message: rook-clusterset may only ask the load balancer of the cluster for an address in the delegated mode
    - expression: size(variables.addresses) == 0 || variables.inAllowedRanges || variables.inFallbackRanges
      reason: Forbidden
      message: >-
        rook-clusterset may only serve addresses in the ranges that its installation allows. Add the range to the value range.cidrs
        or fallback.cidrs of the chart
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-deletion
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
    rook-clusterset.io/guard: "true"
spec:
  policyName: rook-clusterset-deletion
  # This selects the CephClusterAddresses in the namespace of the request, whatever their names.
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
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
  name: rook-clusterset-mon-deletion
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
    rook-clusterset.io/guard: "true"
spec:
  policyName: rook-clusterset-mon-deletion
  paramRef:
    name: rook-ceph-mon-endpoints
    parameterNotFoundAction: Allow
  validationActions: [Deny]
---
# Before Kubernetes 1.38, an API server stops watching ConfigMaps for good once no bound policy has them as parameters, and later policies see
# outdated ones (kubernetes/kubernetes#130887). This binding refuses nothing, so it can stay when an admin deletes the guards.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-mon-deletion-audit
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-mon-deletion
  paramRef:
    name: rook-ceph-mon-endpoints
    parameterNotFoundAction: Allow
  validationActions: [Audit]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-multi-cluster-service
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
spec:
  policyName: rook-clusterset-multi-cluster-service
  validationActions: [Warn]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-namespace-settings
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
    rook-clusterset.io/guard: "true"
spec:
  policyName: rook-clusterset-namespace-settings
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: rook-clusterset-other-namespaces
  labels:
    app.kubernetes.io/name: rook-clusterset
    app.kubernetes.io/version: v0.1.0
    rook-clusterset.io/guard: "true"
spec:
  policyName: rook-clusterset-other-namespaces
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
