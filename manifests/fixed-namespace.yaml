# The namespace is also part of policies and of the certificate, where kustomize cannot change it. Such an installation would block Rook.
# So an overlay with the field "namespace" has to fail: it moves these two objects to one namespace, which is a conflict. Other builds omit
# them from their output.
apiVersion: v1
kind: ConfigMap
metadata:
  name: remove-namespace-from-the-kustomization-or-use-the-helm-chart
  namespace: rook-clusterset
  annotations:
    config.kubernetes.io/local-config: "true"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: remove-namespace-from-the-kustomization-or-use-the-helm-chart
  namespace: default
  annotations:
    config.kubernetes.io/local-config: "true"
