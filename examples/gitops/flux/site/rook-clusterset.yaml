apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata:
  name: rook-clusterset
  namespace: flux-system
spec:
  url: https://github.com/rook-clusterset/rook-clusterset.git
  # Name the commit that you have built the image from.
  ref:
    branch: main
  interval: 1h
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: rook-clusterset
  namespace: flux-system
  annotations:
    # Pruning would uninstall the release without checking whether Ceph still needs it.
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  chart:
    spec:
      sourceRef:
        kind: GitRepository
        name: rook-clusterset
      chart: ./manifests/chart
  releaseName: rook-clusterset
  targetNamespace: rook-clusterset
  interval: 10m
  driftDetection:
    mode: enabled
  install:
    createNamespace: true
    strategy:
      name: RetryOnFailure
  upgrade:
    strategy:
      name: RetryOnFailure
  values:
    image:
      repository: registry.example/rook-clusterset
    range:
      cidrs: [10.200.0.0/16]
    agent:
      cephImage: quay.io/ceph/ceph:v20.2.4 # the image of your CephCluster
