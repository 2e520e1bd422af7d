{{- /* Generated from manifests/base/addresses.yaml by `make manifests`. Do not edit. */}}
{{- if .Values.enabled }}
# Each CephCluster has an object of this kind with the same name, which stores the state of rook-clusterset. rook-clusterset creates it.
# An admin can also create it, so that GitOps tools can wait for it.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: cephclusteraddresses.rook-clusterset.io
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  group: rook-clusterset.io
  scope: Namespaced
  names:
    kind: CephClusterAddresses
    listKind: CephClusterAddressesList
    plural: cephclusteraddresses
    singular: cephclusteraddresses
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Daemons, type: integer, jsonPath: .status.total}
        - {name: At Global IPs, type: integer, jsonPath: .status.atGlobalIPs}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
        - {name: Message, type: string, priority: 1, jsonPath: '.status.conditions[?(@.type=="Ready")].message'}
      schema:
        openAPIV3Schema:
          description: CephClusterAddresses has the global IPs of the mons and OSDs of the CephCluster of the same name.
          type: object
          properties:
            status:
              description: The state that rook-clusterset observed. It is rebuilt if it is lost.
              type: object
              # Without a condition, some GitOps tools would treat a new object as healthy.
              default:
                conditions:
                  - type: Ready
                    status: Unknown
                    reason: Pending
                    message: rook-clusterset has not written the status yet
                    lastTransitionTime: "1970-01-01T00:00:00Z"
              properties:
                observedGeneration:
                  description: The generation of the object when the status was written.
                  type: integer
                  format: int64
                namespaceUID:
                  description: The UID of the namespace. A status with another UID, for example from a backup, is ignored.
                  type: string
                objectUID:
                  description: The UID of this object. A status with another UID is ignored too.
                  type: string
                total:
                  description: The number of daemons.
                  type: integer
                atGlobalIPs:
                  description: The number of daemons that advertise their global IPs, or are being removed.
                  type: integer
                # An atomic map has a single entry in managedFields, instead of one for each daemon.
                daemons:
                  description: "The global IP of each daemon, for example osd-7: 242.0.0.9."
                  type: object
                  x-kubernetes-map-type: atomic
                  additionalProperties: {type: string}
                unhealthy:
                  description: The state of each daemon that does not advertise its global IP.
                  type: object
                  x-kubernetes-map-type: atomic
                  additionalProperties: {type: string}
                details:
                  description: Other data about a daemon, for example the progress of its migration.
                  type: object
                  x-kubernetes-map-type: atomic
                  additionalProperties:
                    type: object
                    properties:
                      advertised: {type: string, description: The address that a mon was created with. It never changes.}
                      new: {type: boolean, description: True for a mon that is not created yet.}
                      refused: {type: string, description: Why the address that the sources report is not used.}
                      refusedDetail: {type: string, description: The details of this reason.}
                      orphanedSince: {type: string, format: date-time, description: When the daemon was first missing.}
                      migration:
                        description: The progress of a migration that lets Rook replace the mon. An MDS or mgr has only the last two fields.
                        type: object
                        properties:
                          since: {type: string, format: date-time, description: When the mon was stopped.}
                          generation: {type: integer, format: int64, description: The generation of its Deployment before that.}
                          newest: {type: string, description: The newest mon at that time.}
                          undone: {type: integer, description: How often Rook has started the mon again.}
                          failed: {type: integer, description: How often the migration failed.}
                          retryAt: {type: string, format: date-time, description: When the next attempt begins.}
                      asked:
                        description: The last attempt to change the address of an OSD, MDS or mgr.
                        type: object
                        properties:
                          for: {type: string, description: "The global IP, or none for the pod IP."}
                          at: {type: string, format: date-time, description: The time.}
                denied:
                  description: The writes of rook-clusterset that the API server denies, for example because of an admission policy.
                  type: array
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      kind: {type: string, description: The kind of the object.}
                      name: {type: string, description: The name of the object.}
                      message: {type: string, description: The message of the API server.}
                      since: {type: string, format: date-time, description: When the write was first denied.}
                rookMemory:
                  description: Outdated mon addresses in the memory of Rook's operator, and since when the peer token is correct.
                  type: object
                  additionalProperties: {type: string}
                conditions:
                  description: >-
                    AddressesComplete is True if the CephCluster has all its mons, and every mon and OSD advertises its global IP.
                    PeerTokenRight is True if the peer token is not known to contain wrong addresses. MonsReachable is
                    True if the mons answer at their global IPs. Ready is True if all others are.
                  type: array
                  maxItems: 8
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type: {type: string, maxLength: 316}
                      status: {type: string, enum: ["True", "False", "Unknown"]}
                      reason: {type: string, minLength: 1, maxLength: 1024}
                      message: {type: string, maxLength: 32768}
                      lastTransitionTime: {type: string, format: date-time}
                      observedGeneration: {type: integer, format: int64, minimum: 0}
{{- end }}
