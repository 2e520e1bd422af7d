# The volume agents protect every PVC in these namespaces.
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels:
    rook-clusterset.io/protect: "true"
  annotations:
    rook-clusterset.io/snapshot-interval: 1m
    kustomize.toolkit.fluxcd.io/prune: disabled
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
---
apiVersion: v1
kind: Namespace
metadata:
  name: blog
  labels:
    rook-clusterset.io/protect: "true"
  annotations:
    rook-clusterset.io/snapshot-interval: 1m
    kustomize.toolkit.fluxcd.io/prune: disabled
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
