# No application depends on another Kustomization, so that nothing can hold it up in a disaster.
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: shop
  namespace: flux-system
spec:
  sourceRef:
    kind: GitRepository
    name: clusters
  path: ./sites/${SITE}/shop
  interval: 10m
  retryInterval: 1m
  prune: true
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: blog
  namespace: flux-system
spec:
  chart:
    spec:
      sourceRef:
        kind: GitRepository
        name: clusters
      chart: ./apps/blog
      valuesFiles:
        - ./apps/blog/values.yaml
        - ./sites/${SITE}/blog.yaml
      reconcileStrategy: Revision
  releaseName: blog
  targetNamespace: blog
  interval: 10m
  driftDetection:
    mode: enabled
  # In the standby site, Helm waits for the first copy of the PVC, which can take longer than any number of retries.
  install:
    remediation:
      retries: -1
  # The default remediation would roll back to the earlier number of replicas.
  upgrade:
    strategy:
      name: RetryOnFailure
