# The entry point for Argo CD in east.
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
        site: east
  destination:
    server: https://kubernetes.default.svc
    namespace: argocd
  syncPolicy:
    automated:
      prune: true
      selfHeal: true
