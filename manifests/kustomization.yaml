# The base for overlays. The directories fallback, keep-addresses, load-balancer, monitoring and network-policy are components for it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - install.yaml
  - fixed-namespace.yaml
