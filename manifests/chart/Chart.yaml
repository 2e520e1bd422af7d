apiVersion: v2
name: rook-clusterset
description: Disaster recovery between Rook Ceph clusters, with global IPs for their mons and OSDs
type: application
# `make generate` writes both versions from the file VERSION.
version: 0.1.0
appVersion: v0.1.0
kubeVersion: ">=1.32.0-0"
home: https://github.com/rook-clusterset/rook-clusterset
icon: https://raw.githubusercontent.com/rook-clusterset/rook-clusterset/main/manifests/chart/icon.svg
sources:
  - https://github.com/rook-clusterset/rook-clusterset
keywords: [rook, ceph, disaster-recovery, multicluster, submariner]
maintainers:
  - name: The rook-clusterset authors
    url: https://github.com/rook-clusterset/rook-clusterset
# Artifact Hub finds the image by rendering the chart, so no annotation repeats the version.
annotations:
  artifacthub.io/category: storage
  artifacthub.io/license: Apache-2.0
  artifacthub.io/links: |
    - name: Documentation
      url: https://rook-clusterset.github.io/rook-clusterset/
    - name: Changelog
      url: https://github.com/rook-clusterset/rook-clusterset/blob/main/CHANGELOG.md
    - name: support
      url: https://github.com/rook-clusterset/rook-clusterset/issues
  artifacthub.io/crds: |
    - kind: CephClusterAddresses
      version: v1alpha1
      name: cephclusteraddresses.rook-clusterset.io
      displayName: Addresses of a Ceph cluster
      description: The global IPs of the daemons of a CephCluster, and conditions that GitOps tools can wait for.
    - kind: MonMove
      version: v1alpha1
      name: monmoves.rook-clusterset.io
      displayName: Move of a mon
      description: The record of a mon that moves to another address. rook-clusterset creates and deletes it.
    - kind: StandbyClaims
      version: v1alpha1
      name: standbyclaims.rook-clusterset.io
      displayName: Standby PVCs of a cluster
      description: The PVCs for which the cluster has a standby copy. The volume agent keeps the list up to date.
  artifacthub.io/crdsExamples: |
    - apiVersion: rook-clusterset.io/v1alpha1
      kind: CephClusterAddresses
      metadata:
        name: my-cluster
        namespace: rook-ceph
