# The default installation, for `kubectl apply -k`. keep-addresses.yaml needs Kubernetes 1.36 or later.
# See https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/set-up/install.md#with-kustomize
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - install.yaml
  - keep-addresses.yaml
