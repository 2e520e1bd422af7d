name: Proposal
description: rook-clusterset does not support your case, or the documentation does not explain it.
labels: [enhancement]
body:
  - type: textarea
    id: goal
    attributes:
      label: What do you want to do?
      description: Describe your clusters and their networks, and what stops you today.
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: What should change?
  - type: textarea
    id: gather
    attributes:
      label: Archive of gather
      description: >-
        If rook-clusterset already runs in your cluster, `kubectl rook-clusterset gather -n rook-ceph` writes an archive that describes the setup.
        Read the archive before you attach it: it contains addresses, names and logs, and `spec.cephConfig` of the CephCluster can contain
        a password.
