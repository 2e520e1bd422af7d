---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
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
