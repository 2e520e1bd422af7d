# The base for overlays. The directories fallback, keep-addresses and load-balancer are components for it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - install.yaml
  - fixed-namespace.yaml
