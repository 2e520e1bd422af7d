apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: rook-clusterset
spec:
  project: default
  source:
    repoURL: https://github.com/rook-clusterset/rook-clusterset.git
    # Name the commit that you have built the image from.
    targetRevision: main
    path: manifests/chart
    helm:
      valuesObject:
        image:
          repository: registry.example/rook-clusterset
        range:
          cidrs: [10.200.0.0/16]
        agent:
          cephImage: quay.io/ceph/ceph:v20.2.4 # the image of your CephCluster
  destination:
    server: https://kubernetes.default.svc
    namespace: rook-clusterset
  syncPolicy:
    automated:
      prune: true
      selfHeal: true
    syncOptions:
      - CreateNamespace=true
      - ServerSideApply=true
    retry:
      limit: -1
      refresh: true
