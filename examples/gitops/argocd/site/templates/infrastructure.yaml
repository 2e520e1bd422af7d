# Rook's Namespace has an Application of its own. If rook-clusterset refuses one of its settings, the commit of a failover is still applied.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: rook-namespace
spec:
  project: default
  source:
    repoURL: {{ .Values.repository }}
    targetRevision: main
    path: sites/{{ .Values.site }}/rook-namespace
  destination:
    server: https://kubernetes.default.svc
    namespace: rook-ceph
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
  name: infrastructure
spec:
  project: default
  source:
    repoURL: {{ .Values.repository }}
    targetRevision: main
    path: infrastructure
  destination:
    server: https://kubernetes.default.svc
    namespace: rook-ceph
  syncPolicy:
    automated:
      prune: true
      selfHeal: true
    retry:
      limit: -1
      refresh: true
