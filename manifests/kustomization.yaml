# The base for overlays. keep-addresses, monitoring and network-policy are components for it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - install.yaml
  - fixed-namespace.yaml
