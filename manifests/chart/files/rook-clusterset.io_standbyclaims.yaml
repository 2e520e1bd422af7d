---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: standbyclaims.rook-clusterset.io
spec:
  group: rook-clusterset.io
  names:
    kind: StandbyClaims
    listKind: StandbyClaimsList
    plural: standbyclaims
    singular: standbyclaims
  scope: Namespaced
  versions:
  - name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          StandbyClaims lists the PVCs for which this cluster has a standby copy. The volume agent keeps one such object up to
          date, which has the agent's name and namespace. An admission policy reads it, and refuses a new PVC that would get an
          empty volume in place of its copy.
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
          volumes:
            additionalProperties:
              type: string
            description: Volumes maps the NAMESPACE/NAME of each PVC to the name of
              the PersistentVolume that holds its copy.
            type: object
        type: object
    served: true
    storage: true
