# The entry point for Argo CD in west.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: site
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example/clusters.git
    targetRevision: main
    path: argocd/site
    helm:
      valuesObject:
        site: west
  destination:
    server: https://kubernetes.default.svc
    namespace: argocd
  syncPolicy:
    automated:
      prune: true
      selfHeal: true
