---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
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
