# The entry point for Flux in east.
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata:
  name: clusters
  namespace: flux-system
spec:
  url: https://git.example/clusters.git
  ref:
    branch: main
  interval: 1m
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: site
  namespace: flux-system
spec:
  sourceRef:
    kind: GitRepository
    name: clusters
  path: ./flux/site
  interval: 10m
  prune: true
  postBuild:
    substitute:
      SITE: east
