apiVersion: v1
kind: Namespace
metadata:
  name: rook-ceph
  labels:
    rook-clusterset.io/enabled: "true"
    # Change this to "true" to restart the daemons of a running cluster at their global IPs.
    rook-clusterset.io/migrate: "false"
  annotations:
    rook-clusterset.io/cidr: 10.200.2.0/24
    # Deleting this namespace would delete Ceph.
    kustomize.toolkit.fluxcd.io/prune: disabled
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
