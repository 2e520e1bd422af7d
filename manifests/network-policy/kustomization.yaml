# Component for an overlay of the base, see docs/reference/security.md. Replace the address of the API servers. Otherwise, the API server cannot
# call the webhook, and Rook cannot create mons and OSDs.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy.yaml
