# Component for an overlay of the base, since Kubernetes 1.36. It has the objects of ../keep-addresses.yaml, because kustomize reads no
# file outside of a component.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - policy.yaml
