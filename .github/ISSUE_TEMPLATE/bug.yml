name: Bug report
description: rook-clusterset does not do what the documentation says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >-
        If your mons have lost their quorum, read
        [Recovery](https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/recovery.md) first.
        This issue is public, so do not paste Secrets, Ceph keys or peer tokens.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: List the steps that led to the problem, and copy the exact error messages.
    validations:
      required: true
  - type: textarea
    id: gather
    attributes:
      label: Archive of gather
      description: >-
        Run `kubectl rook-clusterset gather -n rook-ceph`, with the namespace of your CephCluster, and drag the archive into this field.
        If the problem concerns two clusters, attach one archive from each. The command changes nothing in the cluster and reads no Secrets.
        Read the archive before you attach it: it contains addresses, names and logs, and `spec.cephConfig` of the CephCluster can contain
        a password. If you cannot share the archive, paste the output of `kubectl rook-clusterset check -n rook-ceph` instead.
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: "`kubectl rook-clusterset version` prints the version of the plugin."
      value: |
        - rook-clusterset:
        - Kubernetes or OpenShift:
        - Rook:
        - Ceph:
        - Submariner or load balancer:
        - Network plugin:
    validations:
      required: true
  - type: dropdown
    id: provider
    attributes:
      label: Provider of the global IPs
      options:
        - Submariner with Globalnet
        - Another implementation of the MCS API
        - range, routed
        - range, delegated
        - I do not know
    validations:
      required: true
