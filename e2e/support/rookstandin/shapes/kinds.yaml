{{- /* CRDs of Rook and of the CSI operator. */ -}}
{{define "kinds"}}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinitionList
items:
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata:
    name: cephclusters.ceph.rook.io
  spec:
    group: ceph.rook.io
    scope: Namespaced
    names: {plural: cephclusters, singular: cephcluster, kind: CephCluster, listKind: CephClusterList, shortNames: [ceph]}
    versions:
      - name: v1
        served: true
        storage: true
        subresources: {status: {}}
        additionalPrinterColumns:
          - {name: Phase, type: string, jsonPath: .status.phase}
          - {name: Message, type: string, jsonPath: .status.message}
        schema:
          openAPIV3Schema:
            type: object
            required: [spec]
            properties:
              spec: {type: object, x-kubernetes-preserve-unknown-fields: true}
              status: {type: object, x-kubernetes-preserve-unknown-fields: true}
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata:
    name: cephconnections.csi.ceph.io
  spec:
    group: csi.ceph.io
    scope: Namespaced
    names: {plural: cephconnections, singular: cephconnection, kind: CephConnection, listKind: CephConnectionList}
    versions:
      - name: v1
        served: true
        storage: true
        subresources: {status: {}}
        schema:
          openAPIV3Schema:
            type: object
            properties:
              spec:
                type: object
                required: [monitors]
                properties:
                  monitors: {type: array, minItems: 1, items: {type: string}}
                  rbdMirrorDaemonCount: {type: integer, minimum: 1}
                  readAffinity:
                    type: object
                    properties:
                      crushLocationLabels: {type: array, items: {type: string}}
              status: {type: object, x-kubernetes-preserve-unknown-fields: true}
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata:
    name: clientprofiles.csi.ceph.io
  spec:
    group: csi.ceph.io
    scope: Namespaced
    names: {plural: clientprofiles, singular: clientprofile, kind: ClientProfile, listKind: ClientProfileList}
    versions: &anything
      - name: v1
        served: true
        storage: true
        subresources: {status: {}}
        schema:
          openAPIV3Schema:
            type: object
            properties:
              spec: {type: object, x-kubernetes-preserve-unknown-fields: true}
              status: {type: object, x-kubernetes-preserve-unknown-fields: true}
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: cephblockpools.ceph.rook.io}
  spec:
    group: ceph.rook.io
    scope: Namespaced
    names: {plural: cephblockpools, singular: cephblockpool, kind: CephBlockPool, listKind: CephBlockPoolList}
    versions: *anything
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: cephclients.ceph.rook.io}
  spec:
    group: ceph.rook.io
    scope: Namespaced
    names: {plural: cephclients, singular: cephclient, kind: CephClient, listKind: CephClientList}
    versions: *anything
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: cephrbdmirrors.ceph.rook.io}
  spec:
    group: ceph.rook.io
    scope: Namespaced
    names: {plural: cephrbdmirrors, singular: cephrbdmirror, kind: CephRBDMirror, listKind: CephRBDMirrorList}
    versions: *anything
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: cephfilesystems.ceph.rook.io}
  spec:
    group: ceph.rook.io
    scope: Namespaced
    names: {plural: cephfilesystems, singular: cephfilesystem, kind: CephFilesystem, listKind: CephFilesystemList}
    versions: *anything
{{end}}
