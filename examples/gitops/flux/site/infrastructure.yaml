# Rook's Namespace has a Kustomization of its own, and nothing depends on it. If rook-clusterset refuses one of its settings, the commit
# of a failover is still applied.
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: rook-namespace
  namespace: flux-system
spec:
  sourceRef:
    kind: GitRepository
    name: clusters
  path: ./sites/${SITE}/rook-namespace
  interval: 10m
  retryInterval: 1m
  prune: true
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: infrastructure
  namespace: flux-system
spec:
  sourceRef:
    kind: GitRepository
    name: clusters
  path: ./infrastructure
  interval: 10m
  retryInterval: 1m
  prune: true
