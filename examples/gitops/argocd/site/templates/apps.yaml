apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: shop
spec:
  project: default
  source:
    repoURL: {{ .Values.repository }}
    targetRevision: main
    path: sites/{{ .Values.site }}/shop
  destination:
    server: https://kubernetes.default.svc
    namespace: shop
  syncPolicy:
    automated:
      prune: true
      selfHeal: true
    retry:
      limit: -1
      refresh: true
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: blog
spec:
  project: default
  source:
    repoURL: {{ .Values.repository }}
    targetRevision: main
    path: apps/blog
    helm:
      valueFiles:
        - /sites/{{ .Values.site }}/blog.yaml
  destination:
    server: https://kubernetes.default.svc
    namespace: blog
  syncPolicy:
    automated:
      prune: true
      selfHeal: true
    retry:
      limit: -1
      refresh: true
